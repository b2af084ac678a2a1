// The form that injects a fault, and the list of active faults. The form is built from the fault catalog, which the
// console serves at /api/fault-kinds, so it has a field for every parameter of every kind.
import { act } from "./actions.js";
import { element } from "./dom.js";
import { durationText } from "./words.js";

/** @typedef {import("./picture.js").Picture} Picture */
/** @typedef {import("@azimuth/faults/catalog.ts").CatalogEntry} Kind */
/** @typedef {import("@azimuth/faults/fault-definition.ts").Parameter} Parameter */

/** The durations on offer, in seconds; 0 means until healed. */
const durations = /** @type {const} */ ([
  [10, "10 s"],
  [30, "30 s"],
  [60, "1 min"],
  [300, "5 min"],
  [0, "until healed"],
]);

/**
 * Builds the form for the kind named `chosen`, with `target` selected. It calls `choose` when the user selects another
 * kind, and `inject` when the user submits it.
 * @param {Picture} picture
 * @param {{ kinds: readonly Kind[], chosen: string, target: string, choose: (kind: string) => void,
 *   inject: (fault: object, title: string) => void }} options
 */
export function faultForm(picture, { kinds, chosen, target, choose, inject }) {
  const kind = kinds.find(({ name }) => name === chosen);
  if (kind === undefined) return null;
  const fields = (/** @type {true | undefined} */ advanced) =>
    Object.entries(kind.parameters)
      .filter(([, parameter]) => parameter.advanced === advanced)
      .map(([name, parameter]) => field(parameter.label, inputOf(picture, kind, { name, parameter, target })));
  const advanced = fields(true);
  const isEndless = kind.defaultForMs === null;
  const isBrief = kind.defaultForMs === 0;
  const isInstant = kind.duration === "none";
  const onsubmit = (/** @type {any} */ event) => {
    event.preventDefault();
    const fault = faultOf(event.target, kind);
    const question = kind.confirmation?.replace("TARGET", () => `${fault.target}`);
    if (question === undefined || confirm(question)) inject(fault, kind.title);
  };
  return element(
    "form",
    { key: "fault", id: "fault-form", class: "fields", onsubmit },
    field(
      "Fault",
      element(
        "select",
        {
          name: "kind",
          onchange: (/** @type {any} */ event) => choose(event.target.value),
        },
        ...[...new Set(kinds.map(({ category }) => category))].map((label) =>
          element(
            "optgroup",
            { label },
            ...kinds
              .filter(({ category }) => category === label)
              .map(({ name, title }) => element("option", { value: name, selected: name === chosen }, title)),
          ),
        ),
      ),
    ),
    ...fields(undefined),
    field(
      "Duration",
      element(
        "select",
        { key: isBrief ? "brief" : isEndless ? "endless" : "timed", name: "seconds" },
        isBrief ? element("option", { value: "0", selected: true }, "none") : null,
        ...durations
          .filter(([seconds]) => !isInstant && (seconds > 0 || isEndless))
          .map(([value, label]) =>
            element("option", { value: String(value), selected: value === 30 && !isBrief }, label),
          ),
      ),
    ),
    element("button", { key: "submit", class: "primary", type: "submit" }, "Inject fault"),
    element("p", { key: "description", class: "quiet whole-row" }, kind.description),
    advanced.length === 0
      ? null
      : element(
          "details",
          { key: `more ${chosen}`, class: "whole-row" },
          element("summary", {}, "More parameters"),
          element("div", { class: "fields" }, ...advanced),
        ),
  );
}

/** @param {string} label @param {any} input */
function field(label, input) {
  return element("label", { key: label }, element("span", {}, label), input);
}

/** @param {Picture} picture @param {Kind} kind @param {{ name: string, parameter: Parameter, target: string }} input */
function inputOf(picture, kind, { name, parameter, target }) {
  const { required, help: title } = parameter;
  const select = (/** @type {readonly string[]} */ values, /** @type {string} */ omitted) =>
    element(
      "select",
      { name, title, key: `${required}` },
      required ? null : element("option", { key: "", value: "" }, omitted),
      ...values.map((value) =>
        element("option", { key: value, value, selected: name === "target" && value === target }, value),
      ),
    );
  switch (parameter.type) {
    case "target":
      return select(targetsOf(picture, kind), String(parameter.default));
    case "choice":
      return select(
        parameter.choices.map((choice) => choice.name),
        "default",
      );
    case "boolean":
      return select(["yes"], "no");
    case "string":
      return element("input", { key: kind.name, name, title, required });
    default:
      return element("input", {
        key: kind.name,
        name,
        title,
        required,
        type: "number",
        min: parameter.min,
        max: parameter.max,
        value: parameter.suggested,
        step: parameter.type === "integer" ? 1 : "any",
      });
  }
}

/** @param {Picture} picture @param {Kind} kind @returns {string[]} */
function targetsOf(picture, kind) {
  const regions = picture.regions.map(({ name }) => name);
  if (kind.category === "Replication") return regions;
  const further = picture.regions.slice(1).flatMap((one) => targetsInRegion({ ...one.picture, tables: [] }, kind));
  return [...targetsInRegion(picture, kind), ...regions, ...further];
}

/** @param {import("./picture.js").RegionPicture} picture @param {Kind} kind @returns {string[]} */
function targetsInRegion({ zones, processes, tables }, { eligible }) {
  const routers =
    eligible === "any" || eligible.includes("request-router")
      ? processes.filter((one) => one.kind === "request-router").map((one) => one.name)
      : [];
  if (eligible !== "any" && !eligible.includes("storage-node")) return routers;
  const nodes = zones.flatMap(({ members }) => members.map((one) => one.name));
  const leaders = tables.filter((table) => !table.isControl && !table.isSystem).map(({ name }) => `leader of ${name}`);
  return [...zones.map(({ name }) => name), ...nodes, ...routers, ...leaders];
}

/** @param {HTMLFormElement} form @param {Kind} kind */
function faultOf(form, kind) {
  const fields = Object.fromEntries(new FormData(form));
  /** @type {Record<string, unknown>} */
  const fault = { kind: kind.name };
  for (const [name, parameter] of Object.entries(kind.parameters)) {
    if (fields[name] === "") continue;
    fault[name] = "min" in parameter ? Number(fields[name]) : parameter.type === "boolean" ? true : fields[name];
  }
  if (fields.seconds !== "0") fault.forMs = Number(fields.seconds) * 1000;
  return fault;
}

/** @param {Picture} picture */
export function currentFaults({ faults, outsideFaults, at, isMystery }) {
  const outside = outsideFaults
    .filter(({ ended }) => ended === null)
    .map(({ id, cause, sentence, since }) =>
      element(
        "li",
        { key: id },
        element(
          "span",
          { class: "fault-text" },
          sentence,
          " ",
          element(
            "span",
            { class: "rest" },
            `for ${durationText(Math.max(0, at - since))}; `,
            cause === "crash" ? "Heal all starts it, unless its agent does so first" : "it cannot be healed here",
          ),
        ),
      ),
    );
  const none = isMystery ? "The faults of the incident are hidden." : "No faults are active.";
  if (faults.length + outside.length === 0) return [element("p", { class: "quiet" }, none)];
  return [
    element(
      "ul",
      { class: "faults" },
      ...outside,
      ...faults.map(({ id, sentence, fault, processes, until }) =>
        element(
          "li",
          { key: id },
          element(
            "span",
            { class: "fault-text" },
            sentence,
            " ",
            element("span", { class: "quiet" }, processes.filter((name) => name !== fault.target).join(", ")),
            element("span", { class: "rest" }, until === null ? "until healed" : `${durationText(until - at)} left`),
          ),
          element(
            "button",
            {
              type: "button",
              "aria-label": `Heal: ${sentence}`,
              onclick: () => act("heal", { id }, "Heal"),
            },
            "Heal",
          ),
        ),
      ),
    ),
  ];
}
