// The list of tables on the Partitions page. It shows a few tables at a time, so the page has the same height with any
// number of tables.
import { byId, element, patch } from "./dom.js";
import { partitionGroups } from "./partitions.js";
import { filterTables } from "./picture.js";

const tablesPerPage = 8;

const state = {
  /** The index of the first table in the list. */
  first: 0,
};

/** @param {import("./picture.js").Picture} picture */
export function drawPartitions(picture) {
  const change = (/** @type {Partial<typeof state>} */ changes) => {
    Object.assign(state, changes);
    drawPartitions(picture);
  };
  byId("filter").oninput = byId("system-tables").onchange = () => change({ first: 0 });
  // A system table without a leader is always listed, because the summary counts it.
  const listed = picture.tables.filter((one) => !one.isSystem || one.leaderless > 0 || byId("system-tables").checked);
  const tables = filterTables(listed, byId("filter").value);
  if (state.first >= tables.length) state.first = 0;
  const shown = tables.slice(state.first, state.first + tablesPerPage);
  patch(byId("partitions"), ...partitionGroups(shown, picture.accentOf));
  patch(byId("partition-pages"), ...pager(tables.length, (first) => change({ first })));
  patch(byId("background-work"), ...picture.background.map((text) => element("li", {}, text)));
}

/** @param {number} count @param {(first: number) => void} go */
function pager(count, go) {
  if (count <= tablesPerPage) return [];
  const { first } = state;
  const button = (/** @type {string} */ label, /** @type {number} */ to) =>
    element("button", { type: "button", disabled: to < 0 || to >= count, onclick: () => go(to) }, label);
  return [
    button("Previous", first - tablesPerPage),
    button("Next", first + tablesPerPage),
    element("span", { class: "quiet" }, `${first + 1} to ${Math.min(count, first + tablesPerPage)} of ${count}`),
  ];
}
