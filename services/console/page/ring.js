// The ring: one circle for each table, the first outermost, an arc for each of its partitions in its leader's colour.
import { element } from "./dom.js";
import { arcPath } from "./geometry.js";

/** @typedef {import("./picture.js").ShownTable} ShownTable */
/** @typedef {import("./picture.js").ShownPartition} ShownPartition */

/** @param {ShownTable[]} tables */
export function ringShapes(tables) {
  const circles = tables.flatMap(({ name, partitions }) =>
    [...Map.groupBy(partitions.filter(({ firstToken }) => firstToken !== null), ({ index }) => index)]
      .map(([index, members]) => ({ name: index === null ? name : `${name}, index ${index}`, members })));
  const step = Math.min(16, 78 / Math.max(1, circles.length));
  const shapes = circles.flatMap(({ name, members }, place) =>
    members.map((partition) => arc(partition, { name, radius: 98 - place * step, width: step * 0.62 })));
  if (shapes.length > 0) return shapes;
  return [
    element("circle", { r: "98", fill: "none", stroke: "var(--line)", "stroke-width": "10" }),
    element("text", { y: "3" }, "no table"),
  ];
}

/** @param {ShownPartition} partition @param {{ name: string, radius: number, width: number }} circle */
function arc({ group, firstToken, lastToken, leader, accent }, { name, radius, width }) {
  const share = (/** @type {string} */ token) => Number.parseInt(token.slice(0, 8), 16) / 2 ** 32;
  const gap = 0.004;
  const from = share(firstToken) + gap;
  const to = (lastToken.startsWith("ffffffff") ? 1 : share(lastToken)) - gap;
  return element("path", {
    key: String(group),
    d: arcPath({ radius, from, to }),
    fill: "none", stroke: accent, "stroke-width": String(width), "stroke-dasharray": leader === null ? "3 3" : null,
  }, element("title", {}, `${name}, partition ${group}, leader ${leader ?? "none"}`));
}
