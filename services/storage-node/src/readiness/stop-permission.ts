// Asks the control plane for permission to stop: on behalf of an operator (POST /stops), and for this node itself (POST
// /prepare-stop). The control plane's leader decides (packages/control-plane/src/stops), and without its answer the
// answer is no.
import type { ControlClient } from "@azimuth/cluster/control/control-client.ts";
import { replicaOn } from "@azimuth/cluster/map/replica-fate.ts";
import type { AskToStopCommand, ReleaseStopCommand } from "@azimuth/model/maintenance/stop-commands.ts";
import { grantMs } from "@azimuth/control-plane/stops/stop-keeper.ts";
import type { Logger } from "@azimuth/foundation/logger.ts";
import type { StopPermission } from "@azimuth/operator/hosting/readiness.ts";
import { heldGroups, type StopFlag } from "./peer-state.ts";
import { takeTurn, type TurnDeps } from "./turns-during-upgrade.ts";

/** The first `protocolVersion` that asks the control plane. */
const askingVersion = 2;
const ownDeadlineMs = 2800;
const operatorDeadlineMs = 4000;

export interface StopPermissionDeps extends Omit<TurnDeps, "setAsking"> {
  readonly log: Logger;
  readonly name: string;
  readonly controlClient: ControlClient;
  isRemoved(): boolean;
}

type Done = (permission: StopPermission) => void;

export class StopCoordinator {
  readonly #deps: StopPermissionDeps;
  /** The callers of the attempt in progress. */
  #waiting: Done[] = [];
  #isAsking = false;
  #grantedUntil = -Infinity;

  constructor(deps: StopPermissionDeps) {
    this.#deps = deps;
  }

  /** The state of this node's own request, which its peers and its reports tell. */
  get flag(): StopFlag {
    if (this.#deps.clock.now() < this.#grantedUntil) return "granted";
    return this.#isAsking ? "asking" : "none";
  }

  /** Asks once whether this node may stop, and calls `done` within three seconds. Concurrent callers share that. */
  request(done: Done): void {
    if (this.#waiting.push(done) > 1) return;
    const { name, view, isRemoved } = this.#deps;
    if (isRemoved() || heldGroups(view).length === 0) return this.#finish({ mayStop: true });
    if (this.#outdatedNode() !== undefined) {
      return takeTurn({ ...this.#deps, setAsking: () => (this.#isAsking = true) }, (reason) =>
        this.#finish(reason === undefined ? { mayStop: true } : { mayStop: false, reason }),
      );
    }
    const waitsAs = { operation: "stop", target: name } as const;
    const command = { operation: "AskToStop", nodes: [name], routers: [], holder: name, waitsAs } as const;
    this.#send(command, ownDeadlineMs, (permission) => this.#finish(permission));
  }

  /** Forwards an operator's command. */
  forward(command: AskToStopCommand | ReleaseStopCommand, done: Done): void {
    const outdated = this.#outdatedNode();
    if (outdated === undefined) return this.#send(command, operatorDeadlineMs, done);
    const reason = `${outdated} runs an earlier version, so the control plane cannot check a stop. Upgrade it first.`;
    done({ mayStop: false, reason });
  }

  #send(command: AskToStopCommand | ReleaseStopCommand, deadlineMs: number, done: Done): void {
    this.#deps.controlClient.send(command, { trace: "", deadlineMs, isIdempotent: true }, (response) => {
      if (response.status === "ok") {
        const { refused } = response.outcome;
        return done(refused === undefined ? { mayStop: true } : { mayStop: false, reason: refused.message });
      }
      const reason = `The control plane does not respond (${response.reason}). Restore its quorum first.`;
      done({ mayStop: false, reason, isUndecided: true });
    });
  }

  /** A drained node does not count. It is never marked as down, even if it has been switched off permanently. */
  #outdatedNode(): string | undefined {
    const { follower } = this.#deps.view;
    const holdsReplica = (node: number): boolean =>
      [...follower.groups()].some((record) => replicaOn(record, node) !== undefined);
    return [...follower.nodes()].find(
      ({ number, state, protocol = 0 }) =>
        protocol < askingVersion && (state === "up" || (state === "draining" && holdsReplica(number))),
    )?.name;
  }

  #finish(permission: StopPermission): void {
    const { clock, log } = this.#deps;
    if (permission.mayStop) {
      if (this.flag !== "granted") log.info("this node may stop");
      this.#grantedUntil = clock.now() + grantMs;
    }
    this.#isAsking = false;
    for (const done of this.#waiting.splice(0)) done(permission);
  }
}
