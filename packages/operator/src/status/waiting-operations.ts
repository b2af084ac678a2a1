// Describes a planned operation that waits for a safe moment, as the node that leads the control plane lists it.
import type { WaitingOperation } from "@azimuth/model/maintenance/stop-commands.ts";

export function waitingText({ operation, target, reason }: WaitingOperation): string {
  const subjects = {
    stop: "stop of",
    restart: "restart of",
    drain: "drain of",
    rebalance: "move of replicas to",
    shift: "move of leaders away from",
  };
  return `The ${subjects[operation] ?? operation} ${target} is waiting. ${reason}`;
}
