// The access page: a form that simulates a request by a user or role, and the latest denials. Both show which policy
// statement decided, and why each other one does not apply. Requests that failed authentication never reach a
// policy, so they come from the request log.
import { byId, element, patch } from "./dom.js";
import { linkTo } from "./route.js";
import { post } from "./server.js";
import { clockText } from "./words.js";

/**
 * @typedef {{ name: string, effect: string, decides: boolean, finding: string }} Finding
 * @typedef {{ principal: string, action: string, resource: string, decision: string, sentence: string,
 *   statements: Finding[], time?: string }} Explanation
 */

const failuresListed = 10;

export function showAccess() {
  return Promise.all([showAuthenticationFailures(), showDenials()]);
}

async function showAuthenticationFailures() {
  try {
    /** @type {import("@azimuth/tracing/trace-types.ts").RequestLog} */
    const { requests, problems } = await post("request-log", { outcome: "unauthenticated", limit: failuresListed });
    const none = element("p", { class: "none" }, "No request in the routers' logs has a wrong signature or key.");
    patch(
      byId("unauthenticated"),
      requests.length === 0 ? none : null,
      ...requests.map(({ requestId, began, operation, router, error }) =>
        element(
          "p",
          { key: requestId },
          `${clockText(began)} ${router} refused `,
          element("a", { href: linkTo("requests", requestId) }, operation),
          ": ",
          element("strong", { class: "bad" }, error),
        ),
      ),
      ...problems.map((problem) => element("p", { class: "quiet" }, problem)),
    );
  } catch (error) {
    patch(byId("unauthenticated"), element("p", { class: "bad" }, error.message));
  }
}

async function showDenials() {
  try {
    /** @type {{ Principals: string[], Denials: Explanation[] }} */
    const { Principals, Denials } = await post("requests", { operation: "DescribeAccess", input: {} });
    patch(byId("principals"), ...Principals.map((name) => element("option", { key: name }, name)));
    const none = element("p", { class: "none" }, "No policy has denied a request since the router started.");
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
      Principal: field("principal"),
      Operation: field("operation"),
      Request: request.startsWith("{") ? JSON.parse(request) : { TableName: request },
      Context: contextOf(field("context")),
    };
    const { Explanations } = await post("requests", { operation: "ExplainAccess", input });
    patch(byId("explanation"), ...Explanations.map(explanationPart));
  } catch (error) {
    patch(byId("explanation"), element("p", { class: "bad" }, error.message));
  }
}

/** Parses words of the form KEY=VALUE. @param {string} text */
function contextOf(text) {
  const words = text.match(/\S+/g) ?? [];
  const invalid = words.find((word) => word.indexOf("=") < 1);
  if (invalid !== undefined) throw new Error(`"${invalid}" is not a context key with a value, as in KEY=VALUE.`);
  return Object.fromEntries(words.map((word) => word.split(/=(.*)/, 2)));
}

/** @param {Explanation} explanation */
function explanationPart({ principal, action, resource, decision, sentence, statements, time }) {
  const when = time === undefined ? "" : `${new Date(time).toLocaleTimeString("en-GB")} `;
  return element(
    "article",
    { class: "explanation" },
    element("p", {}, `${when}${principal.split(":").at(-1)}: ${action} on ${resource}`),
    element("strong", { class: decision === "allowed" ? "good" : "bad" }, sentence),
    element(
      "ul",
      {},
      ...statements.map(({ name, effect, decides, finding }) =>
        element("li", { class: decides ? null : "quiet" }, `${effect}: ${name} ${finding}`),
      ),
    ),
  );
}
