// Describes the result of a command on processes (kill, pause, cut, heal, …) as lines for the terminal: the state of
// each process and whether it is new. After a heal that joined nothing it also says what would help, because the cut
// may have been made on the other side, or in the network itself, which no command of the cluster can mend.
import type { ClusterStatus, ProcessView } from "@azimuth/operator/cluster-status.ts";
import { stringAt, textsAt } from "@azimuth/operator/json-fields.ts";
import type { ProcessAction } from "./cluster-client.ts";

/** `process`: an ActedReport of the host agent. */
export function outcomeOf(action: ProcessAction, process: unknown): string {
  const name = stringAt(process, "name") ?? "?";
  const state = stringAt(process, "state") ?? "?";
  const isNew = !isUnchanged(process);
  if (action === "cut" || action === "heal") {
    return linkText(name, action, { from: textsAt(process, "cutFrom", ""), isNew });
  }
  if (state !== "exited") return isNew ? `${name} ${state}` : `${name} is ${state}: nothing changed`;
  const lastWords = stringAt(process, "lastWords");
  return `${name} ended by itself (${stringAt(process, "lastExit")})${lastWords === null ? "" : `: ${lastWords}`}`;
}

export function isUnchanged(process: unknown): boolean {
  return (process as { readonly changed?: unknown } | null)?.changed === false;
}

function linkText(
  name: string, action: "cut" | "heal", { from, isNew }: { readonly from: readonly string[]; readonly isNew: boolean },
): string {
  const others = from.join(", ");
  if (from.length === 0) {
    return isNew ? `${name} joined again` : `${name} was not cut off by a command: nothing changed`;
  }
  if (!isNew) return `${name} is cut off from ${others}: nothing changed`;
  return action === "cut" ? `${name} cut off from ${others}` : `${name} joined again, but not with ${others}`;
}

/** What joins a target that is cut off although no command has cut it; undefined for one that is not. */
export function healAdvice(target: string, { nodes, routers }: ClusterStatus): string | undefined {
  const processes = [...nodes, ...routers];
  const within = (place: string): readonly ProcessView[] =>
    processes.filter(({ name, zone }) => name === place || zone === place);
  const apart = within(target).filter(({ state, isCut, cutOffFrom }) =>
    state === "running" && !isCut && cutOffFrom.length > 0);
  if (apart.length === 0) return undefined;
  const others = [...new Set(apart.flatMap(({ cutOffFrom }) => cutOffFrom))];
  const cut = others.filter((other) => within(other).some(({ isCut }) => isCut));
  if (cut.length > 0) return `The cut was made on the other side: \`azimuth heal ${cut.join(" ")}\` ends it.`;
  const zone = apart[0]?.zone ?? target;
  return `${target} is cut off by the network itself: in containers \`deploy/partition heal ${zone}\` joins it again.`;
}
