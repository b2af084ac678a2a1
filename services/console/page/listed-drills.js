// Combines the two sources of the Drills page. The list of drills is read only while that page is shown, and its
// responses can overtake each other, so it may be much older than the drill of the latest poll.

/** @typedef {import("./drill.js").DrillView} DrillView */

/**
 * Returns the listed drills with the polled state of a running one. The list lacks a drill that the console runs
 * itself, until that has ended.
 * @param {readonly DrillView[]} listed @param {DrillView | null} polled
 * @returns {readonly DrillView[]}
 */
export function withPolledDrill(listed, polled) {
  if (polled === null) return listed;
  if (!listed.some(({ id }) => id === polled.id)) return [polled, ...listed];
  if (polled.outcome !== null) return listed;
  return listed.map((each) => (each.id === polled.id && each.outcome === null ? { ...each, ...polled } : each));
}
