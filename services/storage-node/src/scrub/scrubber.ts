// Finds silent corruption by comparing replicas (docs/internals/decisions/0026-scrubbing.md). This file connects the
// parts on one node:
//
//   scrub-schedule.ts      when a leader scrubs          scrub-participant.ts   a replica's digest, and its closing
//   scrub-coordinator.ts   index, digests, verdict       damaged-replicas.ts    the findings, for the status
//   idle-replicas.ts       which scrubs can wait
//
// A closed replica is reported to the control plane like one with a damaged log, and is replaced in the same way.
// Without `scrubSeconds`, as in most simulations, nothing here runs until a scrub is requested.
import { AwakeTime } from "@azimuth/foundation/awake-clock.ts";
import type { BackgroundScheduler } from "@azimuth/foundation/background/scheduler.ts";
import type { Clock, Timer } from "@azimuth/foundation/clock.ts";
import type { Logger } from "@azimuth/foundation/logger.ts";
import { controlGroup } from "@azimuth/cluster/map/cluster-map.ts";
import type { MapFollower } from "@azimuth/cluster/map/map-follower.ts";
import type { ScrubRequest, ScrubResult, ScrubStatus } from "@azimuth/operator/scrub/scrub-report.ts";
import { nodeOfReplica } from "@azimuth/replication/host-api.ts";
import type { NodeReplicationHost } from "@azimuth/replication/replication-host.ts";
import type { Files } from "@azimuth/storage/files.ts";
import { tableOfGroup } from "../status.ts";
import { CopySources } from "./copy-sources.ts";
import { DamagedReplicas } from "./damaged-replicas.ts";
import { IdleReplicas } from "./idle-replicas.ts";
import { ScrubCoordinator } from "./scrub-coordinator.ts";
import type { ScrubMessage, SendScrubMessage } from "./scrub-messages.ts";
import { ScrubParticipant } from "./scrub-participant.ts";
import { ScrubSchedule } from "./scrub-schedule.ts";
import { DigestReader } from "./state-digest.ts";

export interface ScrubConfig {
  /** The time between two scrubs of a group. With 0, only new replicas are scrubbed without a request. */
  readonly scrubSeconds?: number | undefined;
  /** The rate at which this node reads for background scrubs. */
  readonly scrubMbPerSecond?: number | undefined;
  /** The error for which this node's database was set aside at its start, if it was. */
  readonly databaseDamage?: string | undefined;
}

export interface ScrubberDeps {
  readonly clock: Clock;
  readonly log: Logger;
  readonly files: Files;
  readonly host: NodeReplicationHost;
  readonly background: BackgroundScheduler;
  readonly follower: MapFollower;
  readonly send: SendScrubMessage;
  /** Returns the size of a partition's items on this node; 0 for the control plane. */
  readonly bytesOf: (group: number) => number;
}

const tickMs = 1000;
const megabyte = 2 ** 20;
const defaultMbPerSecond = 4;
/** The rate for a scrub that an operator waits for, which is that of a snapshot. */
const urgentMbPerSecond = 64;

export class Scrubber {
  readonly #deps: ScrubberDeps;
  readonly #config: ScrubConfig;
  readonly #readers: { readonly background: DigestReader; readonly urgent: DigestReader };
  readonly #coordinator: ScrubCoordinator;
  readonly #schedule: ScrubSchedule;
  readonly #awake: AwakeTime;
  readonly #idle: IdleReplicas;
  readonly #damaged: DamagedReplicas;
  readonly participant: ScrubParticipant;
  #timer: Timer | undefined;
  #isStopped = false;

  constructor(deps: ScrubberDeps, config: ScrubConfig) {
    const { clock, files, host } = deps;
    const { scrubSeconds, scrubMbPerSecond = defaultMbPerSecond } = config;
    this.#deps = deps;
    this.#config = config;
    const readers = (this.#readers = {
      background: new DigestReader(deps, "scrub", scrubMbPerSecond * megabyte),
      urgent: new DigestReader(deps, "requested-scrub", Math.max(scrubMbPerSecond, urgentMbPerSecond) * megabyte),
    });
    const sources = scrubSeconds === undefined ? undefined : new CopySources(files);
    const awake = (this.#awake = new AwakeTime(clock, 1.5 * tickMs));
    this.participant = new ScrubParticipant({ ...deps, awake, readers, sources });
    const coordinator = (this.#coordinator = new ScrubCoordinator({ ...deps, awake, nameOf: this.#nameOf }));
    const idle = (this.#idle = new IdleReplicas(deps.bytesOf));
    const intervalMs = (scrubSeconds || Infinity) * 1000;
    this.#schedule = new ScrubSchedule({ ...deps, coordinator, idle, reader: readers.background, intervalMs });
    this.#damaged = new DamagedReplicas(() => new Set(host.closedReplicas().map(({ group }) => group)));
  }

  /** Call it before the replicas are opened. */
  start(): void {
    for (const { group, reason } of this.#deps.host.closedReplicas()) this.noteClosed(group, reason, false);
    if (this.#config.scrubSeconds !== undefined) this.#startTicking();
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
    this.#schedule.stop();
    this.participant.stop();
  }

  /** Records that a replica was closed. `wasRunning` is false if it could not be opened. */
  noteClosed(group: number, reason: string, wasRunning: boolean): void {
    const { clock, follower } = this.#deps;
    const cause = wasRunning ? reason : (this.#config.databaseDamage ?? reason);
    this.#damaged.add({ group, table: tableOfGroup(follower, group), reason: cause, foundAt: clock.wallNow() });
    if (wasRunning) this.#announceClosed(group);
  }

  /** Records that a replica is in use, so that its next scrub is not postponed. */
  noteUse(group: number): void {
    this.#idle.remove(group);
  }

  /** Returns whether a partition must refuse requests, because its replicas differ and any of them may be damaged. */
  isDisputed(group: number): boolean {
    return group !== controlGroup && this.participant.sidesByGroup.has(group);
  }

  request(request: ScrubRequest): readonly ScrubResult[] {
    if (this.#isStopped) return [];
    this.#startTicking();
    return this.#schedule.request(request);
  }

  receive(from: number, message: ScrubMessage): void {
    if (this.#isStopped) return;
    this.#startTicking();
    switch (message.kind) {
      case "begin":
        this.#schedule.noteBegin(message.group);
        return this.participant.begin(from, message);
      case "poll":
        return this.participant.poll(from, message);
      case "report":
        return this.#coordinator.receive(message);
      case "request":
        return this.#schedule.advance(message.group, { isPeriodic: message.isPeriodic === true });
      case "closed":
        return this.#deps.host.replicaClosed(message.group, from);
      case "verdict":
        this.#schedule.noteVerdict(message.group, message.verdict.outcome === "equal");
        return this.participant.obey(message, message.verdict);
    }
  }

  status(): ScrubStatus {
    const { background, urgent } = this.#readers;
    return {
      comparisons: this.#coordinator.comparisons,
      bytesRead: background.bytesRead + urgent.bytesRead,
      damagedCount: this.#damaged.count,
      damaged: this.#damaged.list(),
      disputed: [...this.participant.sidesByGroup].map(([group, sides]) => ({
        group,
        sides: sides.map((side) => side.map(this.#nameOf)),
      })),
    };
  }

  readonly #nameOf = (replica: number): string =>
    this.#deps.follower.node(nodeOfReplica(replica))?.name ?? `node number ${nodeOfReplica(replica)}`;

  #startTicking(): void {
    this.#timer ??= this.#deps.clock.every(tickMs, () => {
      for (const { group, isRemoved } of this.#damaged.list()) if (!isRemoved) this.#announceClosed(group);
      this.#awake.tick();
      this.participant.tick();
      this.#coordinator.tick();
      this.#schedule.tick();
    });
  }

  #announceClosed(group: number): void {
    const { follower, send } = this.#deps;
    for (const voter of follower.group(group)?.voters ?? []) send(nodeOfReplica(voter), { kind: "closed", group });
  }
}
