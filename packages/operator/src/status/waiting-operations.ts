// Reads the planned operations that wait for a safe moment from the status of the node that leads the control plane.
import { describeBlockers, type PendingOperation } from "@azimuth/cluster/control/blockers.ts";
import type { WaitingOperation } from "@azimuth/cluster/control/stop-commands.ts";
import { listAt } from "../json-fields.ts";

export function waitingOperationsIn(leaderStatus: unknown): readonly WaitingOperation[] {
  const moves = (listAt(leaderStatus, "pendingOperations") as readonly PendingOperation[])
    .filter(({ blockers }) => blockers.length > 0)
    .map(({ operation, node, blockers }) => ({
      operation,
      target: node,
      reason: describeBlockers(blockers).join(" "),
    }));
  return [...moves, ...(listAt(leaderStatus, "waitingStops") as readonly WaitingOperation[])];
}

export function waitingText({ operation, target, reason }: WaitingOperation): string {
  const subject = operation === "rebalance" ? "move of replicas to" : `${operation} of`;
  return `The ${subject} ${target} is waiting. ${reason}`;
}
