// Recognises work that a killed service left half done: the function that made the last write makes another one in the
// clean runs, and the two keep a total or share a generated id (partial-work.ts).
import type { Call } from "../calls/call.ts";
import { DataModel, type ItemDifference } from "../compare/data-model.ts";
import { findPartialWork } from "../compare/partial-work.ts";
import type { SuiteFault } from "./plan.ts";
import type { TestRun } from "./test-runs.ts";

/** Returns the items that lack their second write, or none. `killed` is the call of `run` that received the fault. */
export function halfDoneItems({ test, call }: SuiteFault, run: TestRun, killed: Call): readonly ItemDifference[] {
  const position = test.writes.findIndex((write) => write.call === call);
  const next = test.writes[position + 1]?.call;
  const last = run.writes.at(-1);
  if (next === undefined || last?.call !== killed || !continuesFunction(call, next)) return [];
  const both =
    test.references.map(({ writes }) => writes.slice(position, position + 2).flatMap((each) => each.changes));
  const model = new DataModel(both, { naming: "schema", workers: 1, isVersion: () => false });
  return findPartialWork(model, last.changes) === undefined ? [] : model.differences(last.changes);
}

function continuesFunction(first: Call, second: Call): boolean {
  return first.origin.frames.some((one) => one.function !== undefined && second.origin.frames.some((other) =>
    other.file === one.file && other.function === one.function && other.line > one.line));
}
