// Decides what the operations of a drill mean for its verdict. One that was refused or did not finish has not shown
// that it is harmless, so the drill cannot pass.
import { describeProgress } from "@azimuth/operator/operations/operation.ts";
import { affectsRouters } from "@azimuth/runs/cluster/node-steps.ts";
import type { LoggedFault } from "../evidence/logged-fault.ts";
import { noVerdict, type Check } from "./outcome.ts";

/** The times of a host agent and of the console may differ by this much. */
const clockErrorMs = 500;

export function checkOperations(faults: readonly LoggedFault[]): readonly Check[] {
  const open = faults.flatMap(({ spec, operation }) => {
    if (operation === undefined || spec.kind !== "node" || spec.change === "lose") return [];
    if (operation.state === "finished" || operation.isUndoneByStep) return [];
    const state = operation.state === "refused" ? "refused" : "abandoned";
    return [`${describeProgress({ ...spec, change: spec.change }, { ...operation, state })}.`];
  });
  return noVerdict(open.length === 0 ? undefined : open.join(" "));
}

/** Returns the operation that has stopped or restarted processes in this way, if there is one. */
export function operationBehind(fault: LoggedFault, all: readonly LoggedFault[]): LoggedFault | undefined {
  const { spec, began, isByHand } = fault;
  if (isByHand !== true || (spec.kind !== "stop" && spec.kind !== "restart")) return undefined;
  return all.find(
    (other) =>
      other.spec.kind === "node" &&
      affectsRouters(other.spec) &&
      (other.spec.change === "stop") === (spec.kind === "stop") &&
      (other.spec.change === "rolling-restart" ||
        other.spec.target?.split(/, | and /).includes(spec.target) === true) &&
      began >= other.began - clockErrorMs &&
      began <= other.ended + clockErrorMs,
  );
}
