// The Ring page: follows a key of a table to its nodes, and previews what a new node would take over. The fragment
// holds the choices, as in #locate/Music?key=Odetta&key2=Waterboy&join=az-1, where key2 is the second key attribute.
import { byId, element, patch } from "./dom.js";
import { keyPicture } from "./key-picture.js";
import { currentRoute, linkTo } from "./route.js";
import { isGuest, post } from "./server.js";

/** @typedef {import("./picture.js").Picture} Picture */

const movesListedMax = 12;

let isLoading = false;
/** The table and the fragment for which the fields of the further key attributes were drawn. */
let fieldsDrawnFor = "";

/** @param {import("./route.js").Route} route */
export function openLocate({ parameters }) {
  byId("locate-key").value = parameters["key"] ?? "";
}

/** @param {Picture} picture */
export async function drawLocate(picture) {
  const fragment = location.hash;
  const { name, parameters } = currentRoute();
  const { key, join } = parameters;
  const sortKey = [];
  while (`key${sortKey.length + 2}` in parameters) sortKey.push(parameters[`key${sortKey.length + 2}`]);
  const table = name || picture.tableNames[0];
  drawForm(picture, { table, join });
  if (table === undefined) {
    if (isGuest()) return patch(byId("location"), element("p", {}, "There is no table yet."));
    return patch(
      byId("location"),
      element(
        "p",
        {},
        "There is no table yet. ",
        element("a", { href: "#tables" }, "Create one"),
        ", or ",
        element("a", { href: "#tour" }, "take the tour"),
        ".",
      ),
    );
  }
  if (isLoading) return;
  isLoading = true;
  await drawMoreFields(table, sortKey, fragment);
  const parts = await post("locate", { table, key, sortKey, join })
    .then(
      (found) => [...keyPicture(found, picture), found.join && joinPart(found.join)],
      (error) => [element("p", { class: "bad" }, error.message)],
    )
    .finally(() => (isLoading = false));
  if (location.hash === fragment) patch(byId("location"), ...parts);
}

/**
 * Draws a field for each key attribute after the first. It asks without a key, because the given one may be invalid.
 * @param {string} table @param {string[]} values @param {string} fragment
 */
async function drawMoreFields(table, values, fragment) {
  if (fieldsDrawnFor === table + fragment) return;
  /** @type {import("./key-picture.js").KeyLocation | undefined} */
  const found = await post("locate", { table }).catch(() => undefined);
  if (found === undefined) return;
  fieldsDrawnFor = table + fragment;
  patch(
    byId("locate-more"),
    ...found.moreKeys.map(({ name }, at) =>
      element("label", {}, element("span", {}, name), element("input", { name: `key${at + 2}` })),
    ),
  );
  for (const [at, field] of moreFields().entries()) field.value = values[at] ?? "";
}

function moreFields() {
  return [.../** @type {HTMLElement} */ (byId("locate-more")).querySelectorAll("input")];
}

/** @param {Picture} picture @param {{ table: string | undefined, join: string | undefined }} chosen */
function drawForm({ tableNames, tables: shown, zones }, { table, join = "" }) {
  const [form, tables, joins] = ["locate-form", "locate-table", "locate-join"].map(byId);
  const option = (/** @type {string} */ value) => element("option", { key: value, value }, value || "none");
  form.hidden = table === undefined;
  const names = tableNames.flatMap((name) => [
    name,
    ...(shown.find((each) => each.name === name)?.partitions.map((partition) => partition.table) ?? []),
  ]);
  patch(tables, ...[...new Set(names)].map(option));
  patch(joins, ...["", ...zones.map(({ name }) => name)].map(option));
  // Setting a value resets a list that is open.
  if (tables.value !== table) tables.value = table;
  if (joins.value !== join) joins.value = join;
  form.onsubmit =
    tables.onchange =
    joins.onchange =
      (/** @type {Event} */ event) => {
        event.preventDefault();
        const more = Object.fromEntries(
          tables.value === table ? moreFields().map(({ name, value }) => [name, value]) : [],
        );
        location.hash = linkTo("locate", tables.value, { key: byId("locate-key").value, ...more, join: joins.value });
      };
}

/** @param {import("@azimuth/operator/locate/key-location.ts").Join} join */
function joinPart({ sentence, moves, zone }) {
  const listed = moves
    .slice(0, movesListedMax)
    .map(({ partition }) => partition)
    .join(", ");
  const more = moves.length > movesListedMax ? ` and ${moves.length - movesListedMax} more` : "";
  return element(
    "p",
    { id: "join", class: "join" },
    sentence,
    ` Amber marks the node${moves.length === 0 ? "" : ` and the partitions that would move: ${listed}${more}`}. `,
    element("code", {}, `azimuth add-node --zone ${zone}`),
    " adds it to a local cluster.",
  );
}
