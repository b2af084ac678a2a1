// What the control plane's leader does for permissions to stop, besides deciding them (decide-stop.ts):
//
// - It holds an operator's command until every node has reported again, because a node that has just crashed, or a
//   router that has just stopped, still looks healthy.
// - It releases a node's permission when the node has returned and caught up, and any permission when it has expired.
//   A new leader starts each permission's time again, so no clock of one node is compared with another's.
// - It remembers who waits for a permission, for the status.
import type { ControlResponse } from "@azimuth/cluster/control/commands.ts";
import type {
  AskToStopCommand,
  ReleaseStopCommand,
  WaitingOperation,
} from "@azimuth/model/maintenance/stop-commands.ts";
import { replicaOn } from "@azimuth/cluster/map/replica-fate.ts";
import type { Clock } from "@azimuth/foundation/clock.ts";
import type { ClusterView } from "../autoadmin/observations.ts";
import { defectsOfReplica } from "../safety/defects.ts";
import { isUnusable } from "../safety/quorums.ts";
import type { StopGrant } from "../state/control-records.ts";
import { grantsOf } from "./decide-stop.ts";

/** How long a permission holds after it was last given. By then a process that has stopped counts as down anyway. */
export const grantMs = 60_000;
/** The longest wait for reports, which come twice a second. */
const reportsMsMax = 1000;
const pollMs = 50;
/** How long an operation counts as waiting after its last question. */
const waitingMs = 4000;
const waitingMax = 100;

export class StopKeeper {
  readonly #clock: Clock;
  readonly #view: () => ClusterView;
  #grantedAtByName = new Map<string, number>();
  readonly #waitingByHolder = new Map<string, WaitingOperation & { readonly askedAt: number }>();

  constructor(clock: Clock, view: () => ClusterView) {
    this.#clock = clock;
    this.#view = view;
  }

  /** Forgets what an earlier leadership has observed. */
  reset(): void {
    this.#grantedAtByName.clear();
    this.#waitingByHolder.clear();
  }

  /** Passes a command to `decide` when the reports are newer than it, and its response to `done`. */
  handle(
    command: AskToStopCommand | ReleaseStopCommand,
    decide: (command: AskToStopCommand | ReleaseStopCommand, done: (response: ControlResponse) => void) => void,
    done: (response: ControlResponse) => void,
  ): void {
    const askedAt = this.#clock.now();
    const poll = (): void => {
      if (this.#clock.now() - askedAt < reportsMsMax && !this.#hasReportsSince(askedAt)) {
        return void this.#clock.after(pollMs, poll);
      }
      if (command.operation === "ReleaseStop") return decide(command, done);
      decide({ ...command, askedAt }, (response) => {
        if (response.status === "ok") this.#noteAnswer(command, response.outcome.refused?.message);
        done(response);
      });
    };
    poll();
  }

  /** Returns the commands that release the permissions which have ended. */
  plan(): readonly ReleaseStopCommand[] {
    const view = this.#view();
    const grants = grantsOf(view.state);
    const before = this.#grantedAtByName;
    this.#grantedAtByName = new Map(grants.map(({ name }) => [name, before.get(name) ?? view.now]));
    return grants
      .filter((grant) => view.awakeMsSince(before.get(grant.name) ?? view.now) >= grantMs || hasReturned(view, grant))
      .map(({ name, holder }) => ({ operation: "ReleaseStop", holder, names: [name] }));
  }

  waiting(): readonly WaitingOperation[] {
    this.#forgetSilentHolders();
    return [...this.#waitingByHolder.values()].map(({ askedAt: _, ...operation }) => operation);
  }

  #hasReportsSince(time: number): boolean {
    const view = this.#view();
    return [...view.state.nodes.keys()].every(
      (node) => view.isSilent(node) || (view.observations.reports.get(node)?.receivedAt ?? -Infinity) >= time,
    );
  }

  #noteAnswer({ nodes, routers, holder, isDryRun, waitsAs }: AskToStopCommand, reason: string | undefined): void {
    const now = this.#clock.now();
    this.#waitingByHolder.delete(holder);
    this.#forgetSilentHolders();
    if (reason === undefined && isDryRun !== true) {
      for (const name of [...nodes, ...routers]) this.#grantedAtByName.set(name, now);
    } else if (reason !== undefined && waitsAs !== undefined && this.#waitingByHolder.size < waitingMax) {
      this.#waitingByHolder.set(holder, { operation: waitsAs.operation, target: waitsAs.target, reason, askedAt: now });
    }
  }

  #forgetSilentHolders(): void {
    for (const [holder, { askedAt }] of this.#waitingByHolder) {
      if (this.#clock.now() - askedAt > waitingMs) this.#waitingByHolder.delete(holder);
    }
  }
}

/** Returns whether a later process of the node reports, and each of its voters has caught up. */
function hasReturned(view: ClusterView, { name, session }: StopGrant): boolean {
  const node = view.state.nodeByName(name)?.number;
  if (node === undefined || session === undefined || view.isSilent(node)) return false;
  if ((view.observations.reports.get(node)?.report.session ?? session) === session) return false;
  const situation = { view: { ...view, isStopping: () => false } };
  return view.state.groups().every((record) => {
    const replica = replicaOn(record, node);
    const isVoter = replica !== undefined && record.voters.includes(replica);
    return !isVoter || !defectsOfReplica(situation, record.partition, replica).some(isUnusable);
  });
}
