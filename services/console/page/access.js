// The access page: a form that simulates a request by a user or role, and the latest denials. Both show which policy
// statement decided, and why each other one does not apply.
import { byId, element, patch } from "./dom.js";
import { post } from "./server.js";

/**
 * @typedef {{ name: string, effect: string, decides: boolean, finding: string }} Finding
 * @typedef {{ principal: string, action: string, resource: string, decision: string, sentence: string,
 *   statements: Finding[], time?: string }} Explanation
 */

export async function showAccess() {
  try {
    /** @type {{ Principals: string[], Denials: Explanation[] }} */
    const { Principals, Denials } = await post("requests", { operation: "DescribeAccess", input: {} });
    patch(byId("principals"), ...Principals.map((name) => element("option", { key: name }, name)));
    const none = element("p", { class: "none" }, "The router has denied nothing since it started.");
    patch(byId("denials"), ...(Denials.length === 0 ? [none] : Denials.map(explanationPart)));
  } catch (error) {
    patch(byId("denials"), element("p", { class: "bad" }, error.message));
  }
}

/** @param {any} event */
export async function explainAccess(event) {
  event.preventDefault();
  const field = (/** @type {string} */ name) => String(new FormData(event.target).get(name)).trim();
  try {
    const request = field("request") || "{}";
    const input = {
      Principal: field("principal"), Operation: field("operation"),
      Request: request.startsWith("{") ? JSON.parse(request) : { TableName: request },
      Context: Object.fromEntries(field("context").split(/\s+/).map((word) => word.split(/=(.*)/, 2))),
    };
    const { Explanations } = await post("requests", { operation: "ExplainAccess", input });
    patch(byId("explanation"), ...Explanations.map(explanationPart));
  } catch (error) {
    patch(byId("explanation"), element("p", { class: "bad" }, error.message));
  }
}

/** @param {Explanation} explanation */
function explanationPart({ principal, action, resource, decision, sentence, statements, time }) {
  const when = time === undefined ? "" : `${new Date(time).toLocaleTimeString("en-GB")} `;
  return element("article", { class: "explanation" },
    element("p", {}, `${when}${principal.split(":").at(-1)}: ${action} on ${resource}`),
    element("strong", { class: decision === "allowed" ? "good" : "bad" }, sentence),
    element("ul", {}, ...statements.map(({ name, effect, decides, finding }) =>
      element("li", { class: decides ? null : "quiet" }, `${effect}: ${name} ${finding}`))));
}
