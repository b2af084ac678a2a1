// Tests which state the Drills page shows when its list of drills and the latest poll disagree.
import assert from "node:assert/strict";
import { test } from "node:test";
import { withPolledDrill } from "../page/drills/listed-drills.ts";
import type { DrillView } from "../src/drill-view.ts";

const drill = (id: string, state: string, more: object = {}) =>
  ({ id, outcome: null, stages: [{ state }], ...more }) as unknown as DrillView;

test("an old list does not show a running scenario as waiting", () => {
  const listed = [drill("a", "waiting", { hasReport: true }), drill("b", "waiting")];
  assert.deepEqual(withPolledDrill(listed, drill("a", "running")), [
    drill("a", "running", { hasReport: true }),
    listed[1],
  ]);
});

test("an old poll does not show a finished drill as running", () => {
  const listed = [drill("a", "done", { outcome: "passed" })];
  assert.deepEqual(withPolledDrill(listed, drill("a", "running")), listed);
});

test("a polled drill that the list lacks comes first", () => {
  assert.deepEqual(
    withPolledDrill([drill("a", "done")], drill("b", "running")).map(({ id }) => id),
    ["b", "a"],
  );
});
