// The control plane on one node: a replica of Raft group 0, from which other processes follow the cluster map (tables,
// partitions and nodes). While it leads, it also decides commands (evaluates them to a response and effects, the record
// changes to replicate) and runs the autoadmin, which plans repairs, splits and balancing.
//
//   handle → queue → decide the whole queue on the applied state → propose one entry → applied → respond to all
//
// One entry is in flight at a time; commands that come meanwhile wait and share the next one. So a decision always sees
// everything before it, applied, and nothing that could still be lost: what a batch decides for its later commands is
// kept in a copy of the state that is dropped with the batch. Control commands are rare; a pipeline would buy nothing.
// A command on a table that is about to be ready may wait for that (wait-queue.ts).
//
// A batch without effects (reads, rejections) gets its responses once ReadIndex has confirmed that this replica still
// leads; a rejection in a batch with effects, once those have committed.
import type { Grants } from "@azimuth/capacity/lease.ts";
import { tableLimit } from "@azimuth/capacity/table-limit.ts";
import { rulesOfTable } from "@azimuth/capacity/table-limits.ts";
import { TokenBuckets } from "@azimuth/capacity/token-buckets.ts";
import { assert } from "@azimuth/foundation/assert.ts";
import { AwakeTime } from "@azimuth/foundation/awake-clock.ts";
import type { Clock, Timer } from "@azimuth/foundation/clock.ts";
import type { Logger } from "@azimuth/foundation/logger.ts";
import type { Random } from "@azimuth/foundation/random.ts";
import { probe } from "@azimuth/foundation/probe.ts";
import type { Role } from "@azimuth/raft/types.ts";
import { nodeOfReplica, type ProposalResult, type ReplicationHost } from "@azimuth/replication/host-api.ts";
import type { AppliedEntry, KeyRange, StateMachine, StoredState } from "@azimuth/replication/state-machine.ts";
import type { Engine, EngineReader, WriteOperation } from "@azimuth/storage/engine.ts";
import { controlRange } from "@azimuth/storage/keys/control-key.ts";
import { createAutoadmin, type Autoadmin, type AutoadminDeps, type AutoadminOptions } from "./autoadmin/autoadmin.ts";
import { controlGroup, type ClusterMap } from "@azimuth/cluster/map/cluster-map.ts";
import type {
  ControlResponse,
  ControlCommand,
  ControlOutcome,
  ControlRequest,
  DrawCapacityCommand,
  RootKey,
} from "@azimuth/cluster/control/commands.ts";
import { earliestTime } from "./autoadmin/cluster-time.ts";
import { pendingOperations } from "./autoadmin/pending-operations.ts";
import type { PendingOperation } from "@azimuth/cluster/control/blockers.ts";
import { archiveStuckAt, markedTime } from "./autoadmin/plan-archives.ts";
import { ClockJumpWatch } from "./clock-jump-watch.ts";
import { ReportedSpace } from "./reported-space.ts";
import { ControlMachine } from "./state/control-machine.ts";
import { encodeEffects, eventsIn, type ControlEffect } from "./state/control-records.ts";
import { checkInvariants, type ControlState } from "./state/control-state.ts";
import { internalError } from "@azimuth/model/exceptions.ts";
import { decide } from "./decide/decide.ts";
import { decideOnce, type CommandIdentity } from "./decide/idempotency.ts";
import { refused, type ControlDecision, type DecisionContext, type DecisionOptions } from "./decide/decision.ts";
import type { Instruction } from "@azimuth/cluster/control/instructions.ts";
import { describeArchives, type ArchiveDescriptions } from "./state/archive-descriptions.ts";
import { keptArchives, type KeptArchive } from "./state/kept-archives.ts";
import { clusterMapOf, deltaSince } from "./state/map-view.ts";
import type { NodeReport } from "@azimuth/cluster/control/node-report.ts";
import { planCapacity, type Traffic } from "./scaling/plan-capacity.ts";
import { waitTimeoutOf, WaitQueue, type WaitingCommand } from "./wait-queue.ts";
import type { MapDelta, MapSource } from "@azimuth/cluster/map/watch.ts";
import type { EventJournal } from "@azimuth/cluster/events/event-journal.ts";
import type { WaitingOperation } from "@azimuth/model/maintenance/stop-commands.ts";
import { StopKeeper } from "./stops/stop-keeper.ts";
import { withEvents } from "./decide/events.ts";

export interface ControlPlaneDeps {
  readonly clock: Clock;
  readonly agreedClock?: AutoadminDeps["agreedClock"];
  readonly random: Random;
  readonly log: Logger;
  readonly engine: Engine;
  readonly host: ReplicationHost;
  /** Absent if no events are recorded. */
  readonly journal?: EventJournal | undefined;
  /** Sends an instruction to a node (it may be this one); it may be lost. */
  instruct(node: number, instruction: Instruction): void;
  /** Returns whether this node has written a description that lists the backup to the archive. */
  readonly isBackupDescribed?: ((id: string) => boolean) | undefined;
}

export interface ControlPlaneConfig extends DecisionOptions {
  readonly autoadmin: AutoadminOptions;
  /** The node numbers reserved for the cluster's founding nodes. */
  readonly foundingNodes?: readonly number[];
  /** Whether this node has a cluster key. */
  readonly isEncrypted?: boolean;
  /** The root key of a new cluster. If absent, one is generated. */
  readonly rootKey?: RootKey | undefined;
}

export interface ControlPlane extends StateMachine, MapSource {
  /** Handles a command; `done` runs exactly once. With an identity, a repeated command is executed only once. */
  handle(command: ControlRequest, done: (response: ControlResponse) => void, identity?: CommandIdentity): void;
  /** Records a node's report. A follower keeps only whether the node has space. */
  report(report: NodeReport): void;
  map(): ClusterMap;
  isLeading(): boolean;
  /** Returns the drains and the rebalancing that are not finished; undefined on a replica that does not lead. */
  pendingOperations(): readonly PendingOperation[] | undefined;
  /** Returns the stops and restarts that wait for permission; none on a replica that does not lead. */
  waitingStops(): readonly WaitingOperation[];
  /** Lists the restore points that archives must keep now; `done` never runs on a replica that does not lead. */
  archives(done: (archives: readonly KeptArchive[]) => void): void;
  archiveDescriptions(): ArchiveDescriptions;
  changesSince(revision: number): MapDelta | undefined;
  /** Calls `listener` after each change of the map; returns a function that unsubscribes. */
  subscribe(listener: () => void): () => void;
  checkInvariants(): void;
  /** Stops the timers; waiting commands get "unavailable". */
  close(): void;
}

/** The limit on queued commands; further ones get "unavailable". */
const queueMax = 1000;
/** How often auto scaling evaluates the traffic. */
const scalePeriodMs = 10_000;
const clockPollMs = 50;
/** Commands decided into one entry. */
const batchMax = 64;

interface Waiting extends WaitingCommand {
  readonly identity: CommandIdentity | undefined;
  readonly done: (response: ControlResponse) => void;
}

interface Decided {
  readonly waiting: Waiting;
  readonly outcome: ControlOutcome;
}

export function createControlPlane(deps: ControlPlaneDeps, config: ControlPlaneConfig): ControlPlane {
  return new GroupZero(deps, config);
}

class GroupZero implements ControlPlane {
  readonly #deps: ControlPlaneDeps;
  readonly #config: ControlPlaneConfig;
  readonly #machine: ControlMachine;
  readonly #autoadmin: Autoadmin;
  readonly #tokenBuckets = new TokenBuckets();
  readonly #clockJumps: ClockJumpWatch;
  readonly #space: ReportedSpace;
  readonly #stops: StopKeeper;
  readonly #timer: Timer;
  readonly #scaleTimer: Timer;
  readonly #listeners = new Set<() => void>();
  #queue: Waiting[] = [];
  readonly #waitQueue: WaitQueue<Waiting>;
  #inFlight = false;
  #pumpScheduled = false;
  #planScheduled = false;
  /** Whether the state or a report has changed since the tables were last planned. */
  #isTablePlanDue = false;
  #leading = false;
  #leadingSince = 0;
  #closed = false;
  #announcedRevision = 0;

  constructor(deps: ControlPlaneDeps, config: ControlPlaneConfig) {
    this.#deps = deps;
    this.#config = config;
    this.#machine = new ControlMachine(deps.engine);
    this.#clockJumps = new ClockJumpWatch(deps.clock);
    this.#space = new ReportedSpace(config.autoadmin.nodeLiveWithinMs);
    const awake = new AwakeTime(deps.clock, 1.5 * config.autoadmin.planPeriodMs);
    this.#autoadmin = createAutoadmin(
      {
        clock: deps.clock,
        agreedClock: deps.agreedClock,
        log: deps.log,
        awakeMsSince: (time) => awake.since(time),
        previousPeak: (owner) => this.#tokenBuckets.previousPeak(owner, deps.clock.now()),
        run: (command, done) => this.#runPlanned(command, done),
        instruct: (node, instruction) => deps.instruct(node, instruction),
      },
      config.autoadmin,
    );
    this.#stops = new StopKeeper(deps.clock, () => this.#autoadmin.view(this.#machine.state));
    this.#timer = deps.clock.every(config.autoadmin.planPeriodMs, () => {
      awake.tick();
      this.#plan();
    });
    this.#scaleTimer = deps.clock.every(scalePeriodMs, () => this.#scale());
    this.#waitQueue = new WaitQueue(deps.clock, (waiting) => this.#enqueue(waiting));
  }

  apply(entry: AppliedEntry, batch: WriteOperation[]): unknown {
    const events = eventsIn(this.#machine.apply(entry, batch));
    for (const event of events) this.#deps.journal?.keep(this.#machine.state.meta?.clusterId ?? "", event);
    return undefined;
  }

  appliedThrough(): void {
    this.#announce();
  }

  roleChanged(role: Role, _leader: number, term: number): void {
    if (role === "leader" || !this.#leading) return;
    this.#deps.log.info("no longer leads the control plane", { term });
    this.#leading = false;
    this.#autoadmin.stop();
    if (this.#inFlight) probe("the control plane's leader changed with commands under way");
    for (const { done } of this.#takeAll()) done(this.#notLeader());
  }

  leaderReady(term: number): void {
    this.#deps.log.info("leads the control plane", { term });
    this.#leading = true;
    this.#leadingSince = this.#deps.clock.now();
    this.#tokenBuckets.clear();
    this.#stops.reset();
    this.#autoadmin.start();
    this.#bootstrapIfNew();
  }

  #bootstrapIfNew(): void {
    if (this.#machine.state.meta !== undefined || this.#queue.length > 0) return;
    const voters = this.#deps.host.status(controlGroup)?.config.voters;
    assert(voters !== undefined, "a leader knows its group's members");
    const { foundingNodes = [], isEncrypted = false, rootKey } = this.#config;
    this.handle({ operation: "Bootstrap", voters, foundingNodes, isEncrypted, rootKey }, () => {});
  }

  remainsIn(_reader: EngineReader, done: (ranges: readonly KeyRange[]) => void): void {
    done([controlRange()]);
  }

  stateIn(_reader: EngineReader, done: (state: StoredState) => void): void {
    done({ ranges: [controlRange()], extent: "" });
  }

  mayReceive(): boolean {
    return true;
  }

  load(done: () => void): void {
    this.#machine.load(() => {
      this.#announce();
      done();
    });
  }

  handle(command: ControlRequest, done: (response: ControlResponse) => void, identity?: CommandIdentity): void {
    const concernsStop = command.operation === "AskToStop" || command.operation === "ReleaseStop";
    if (!concernsStop || !this.#leading) return this.#accept(command, done, identity);
    this.#stops.handle(command, (asked, decided) => this.#accept(asked, decided), done);
  }

  #accept(command: ControlRequest, done: (response: ControlResponse) => void, identity?: CommandIdentity): void {
    if (this.#closed) return done({ status: "unavailable", reason: "shutting down" });
    if (!this.#leading) return done(this.#notLeader());
    if (command.operation === "DrawCapacity") {
      // The buckets refill, so a leader that never steps down would grant the capacity beside its successor.
      if (this.#deps.host.status(controlGroup)?.lacksQuorum === true) return done(this.#notLeader());
      return done({ status: "ok", outcome: { grants: this.#lease(command) } });
    }
    if (this.#queue.length + this.#waitQueue.size >= queueMax) {
      return done({ status: "unavailable", reason: "too many commands wait" });
    }
    if (this.#machine.state.meta === undefined && command.operation !== "Bootstrap") {
      return done({ status: "unavailable", reason: "the cluster is being set up" });
    }
    this.#enqueue({ command, done, identity, waitUntil: this.#deps.clock.now() + waitTimeoutOf(command) });
  }

  /** A backup becomes AVAILABLE only when the archive describes it, so that it then survives the cluster. */
  #runPlanned(command: ControlCommand, done: (response: ControlResponse) => void): void {
    const completesBackup = command.operation === "ArchiveEvent" && command.event === "backup-made";
    if (!completesBackup || this.#deps.isBackupDescribed?.(command.backup) !== false) return this.handle(command, done);
    done({ status: "unavailable", reason: "the archive does not describe the backup yet" });
  }

  /** Leases capacity without confirming leadership: a deposed leader grants at most what its buckets hold. */
  #lease({ router, draws }: DrawCapacityCommand): Grants {
    const { state } = this.#machine;
    return this.#tokenBuckets.lease(
      router,
      draws,
      ({ tableId, owner, direction }) => {
        const table = state.tables.get(tableId);
        return table && tableLimit(table, owner, direction, rulesOfTable(table, this.#config.autoadmin.partitionUnits));
      },
      this.#deps.clock.now(),
    );
  }

  #scale(): void {
    if (!this.#leading || this.#closed) return;
    const { clock } = this.#deps;
    const traffic: Traffic = (owner, direction, ageMs) =>
      this.#tokenBuckets.traffic(owner, direction, clock.now(), Math.max(this.#leadingSince, clock.now() - ageMs));
    const { state } = this.#machine;
    for (const command of planCapacity(state.tables.values(), traffic, this.#autoadmin.time(state).now)) {
      this.handle(command, () => {});
    }
  }

  report(report: NodeReport): void {
    this.#space.note(report, this.#deps.clock.now());
    if (!this.#leading || this.#closed) return;
    if (this.#autoadmin.report(report)) this.#schedulePlan();
  }

  map(): ClusterMap {
    return clusterMapOf(this.#machine.state, this.#machine.history.revision);
  }

  isLeading(): boolean {
    return this.#leading;
  }

  pendingOperations(): readonly PendingOperation[] | undefined {
    return this.#leading ? pendingOperations(this.#autoadmin.view(this.#machine.state)) : undefined;
  }

  waitingStops(): readonly WaitingOperation[] {
    return this.#leading ? this.#stops.waiting() : [];
  }

  archives(done: (archives: readonly KeptArchive[]) => void): void {
    if (!this.#leading || this.#closed) return;
    this.#deps.host.readIndex(controlGroup, (result) => {
      const { state } = this.#machine;
      if (result.kind === "confirmed") done(keptArchives(state, earliestTime(this.#autoadmin.time(state))));
    });
  }

  archiveDescriptions(): ArchiveDescriptions {
    const { state, history } = this.#machine;
    return { revision: history.revision, byTable: describeArchives(state, this.#autoadmin) };
  }

  changesSince(revision: number): MapDelta | undefined {
    return deltaSince(this.#machine.state, this.#machine.history, revision);
  }

  subscribe(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  checkInvariants(): void {
    checkInvariants(this.#machine.state);
  }

  close(): void {
    this.#closed = true;
    this.#timer.cancel();
    this.#scaleTimer.cancel();
    for (const { done } of this.#takeAll()) done({ status: "unavailable", reason: "shutting down" });
  }

  #enqueue(waiting: Waiting): void {
    this.#queue.push(waiting);
    this.#schedulePump();
  }

  /** Removes and returns all undecided commands. */
  #takeAll(): readonly Waiting[] {
    return [...this.#waitQueue.empty(), ...this.#queue.splice(0)];
  }

  /** Decides at the end of this turn of the event loop, so that commands which arrive together share an entry. */
  #schedulePump(): void {
    if (this.#pumpScheduled || this.#inFlight) return;
    this.#pumpScheduled = true;
    this.#deps.clock.defer(() => {
      this.#pumpScheduled = false;
      this.#pump();
    });
  }

  /** Decides the next batch of queued commands and proposes its effects. */
  #pump(): void {
    if (this.#inFlight || !this.#leading) return;
    if (this.#clockJumps.isUndecided(() => this.#autoadmin.time(this.#machine.state).now)) {
      return void this.#deps.clock.after(clockPollMs, () => this.#schedulePump());
    }
    const batch = this.#takeBatch();
    if (this.#shouldPlanTables()) this.#isTablePlanDue = !this.#autoadmin.runTables(this.#machine.state);
    if (batch.length === 0) return;
    this.#inFlight = true;
    const { decided, effects } = this.#decideAll(batch);
    if (effects.length === 0) {
      this.#deps.host.readIndex(controlGroup, (result) =>
        this.#finish(decided, result.kind === "confirmed" ? undefined : this.#notLeader()),
      );
      return;
    }
    this.#deps.host.propose(controlGroup, encodeEffects(effects), (result) => {
      if (result.kind === "applied") for (const { event } of eventsIn(effects)) this.#deps.journal?.announce(event);
      this.#finish(decided, this.#failureOf(result));
    });
  }

  /** A change that a client waits for is planned at once. All others share one plan after a short delay. */
  #shouldPlanTables(): boolean {
    return this.#isTablePlanDue && this.#waitQueue.size > 0;
  }

  #takeBatch(): readonly Waiting[] {
    const { state } = this.#machine;
    const batch: Waiting[] = [];
    while (batch.length < batchMax) {
      const next = this.#queue.shift();
      if (next === undefined) break;
      const outcomeNow = (): ControlOutcome =>
        this.#decideFor(next, () => decide(state, next.command, this.#decisionContext())).outcome;
      if (!this.#waitQueue.takes(next, state, outcomeNow)) batch.push(next);
    }
    return batch;
  }

  #decisionContext(): DecisionContext {
    const { random } = this.#deps;
    const { state } = this.#machine;
    return {
      now: this.#autoadmin.time(state).now,
      random,
      options: this.#config,
      viewOf: (decided) => this.#autoadmin.view(decided),
      spaceOf: (node) => this.#space.of(node, this.#deps.clock.now()),
      sizesOf: (table) => this.#autoadmin.tableSizes(state, table),
      restorableTo: (table) => this.#autoadmin.restorableTo(state, table),
      archivedThrough: (table) => this.#autoadmin.archivedThrough(state, table),
      archiveStuckAt: (table) => archiveStuckAt(this.#autoadmin.view(state), table),
      markedTime: (table, mark) => markedTime(this.#autoadmin.view(state), table, mark),
    };
  }

  #decideAll(batch: readonly Waiting[]): { decided: readonly Decided[]; effects: readonly ControlEffect[] } {
    const context = this.#decisionContext();
    const { journal } = this.#deps;
    const effects: ControlEffect[] = [];
    let state: ControlState = this.#machine.state;
    const decided = batch.map((waiting, position) => {
      const decision = this.#decideFor(waiting, () => decideOnce(state, waiting.command, waiting.identity, context));
      const own = journal ? withEvents(state, waiting.command, decision.effects, journal) : decision.effects;
      if (own.length > 0 && position < batch.length - 1) {
        if (state === this.#machine.state) state = state.clone();
        state.apply(own);
      }
      effects.push(...own);
      return { waiting, outcome: this.#complete(decision.outcome, waiting.command) };
    });
    return { decided, effects };
  }

  /**
   * A decision changes nothing, so an unexpected exception while deciding a client's command fails only the command.
   * The cluster's own commands rely on invariants of the replicated state, and end the process.
   */
  #decideFor({ command, identity }: Waiting, decision: () => ControlDecision): ControlDecision {
    try {
      return decision();
    } catch (error) {
      if (identity === undefined && !("patienceMs" in command)) throw error;
      this.#deps.log.unexpected("request", error, { operation: command.operation });
      const { type, message } = internalError();
      return refused(type, message);
    }
  }

  /** Adds what only the leader knows to an outcome: the map's revision, the latest restorable time or the sizes. */
  #complete(outcome: ControlOutcome, command: ControlCommand): ControlOutcome {
    if (command.operation === "ListTables" && command.withRevision === true) {
      return { ...outcome, mapRevision: this.#machine.history.revision };
    }
    if (outcome.table === undefined) return outcome;
    if (command.operation === "DescribeRecovery" || command.operation === "SetRecovery") {
      return { ...outcome, restorableTo: this.#autoadmin.restorableTo(this.#machine.state, outcome.table) };
    }
    if (command.operation !== "DescribeTable") return outcome;
    return { ...outcome, sizes: this.#autoadmin.tableSizes(this.#machine.state, outcome.table) };
  }

  /** Returns the failure response for a proposal; undefined if its effects are applied. */
  #failureOf(result: ProposalResult): ControlResponse | undefined {
    switch (result.kind) {
      case "applied":
        return undefined;
      case "not-leader":
        return { status: "not-leader", leader: nodeOfReplica(result.leader) };
      case "dropped":
        return { status: "unavailable", reason: result.reason };
      case "unknown":
        return { status: "unavailable", reason: "leadership changed while the command was in flight" };
    }
  }

  #finish(decided: readonly Decided[], failure: ControlResponse | undefined): void {
    this.#inFlight = false;
    for (const { waiting, outcome } of decided) waiting.done(failure ?? { status: "ok", outcome });
    if (this.#queue.length > 0 || this.#shouldPlanTables()) this.#schedulePump();
  }

  #notLeader(): ControlResponse {
    const leader = this.#deps.host.status(controlGroup)?.leader ?? 0;
    return { status: "not-leader", leader: nodeOfReplica(leader) };
  }

  /** If the cluster map has changed, retries the waiting commands, notifies subscribers and schedules a plan. */
  #announce(): void {
    const { revision } = this.#machine.history;
    if (revision === this.#announcedRevision) return;
    this.#announcedRevision = revision;
    for (const waiting of this.#waitQueue.empty()) this.#enqueue(waiting);
    for (const listener of [...this.#listeners]) listener();
    if (this.#leading) this.#schedulePlan();
  }

  #schedulePlan(): void {
    this.#isTablePlanDue = true;
    if (this.#shouldPlanTables()) this.#schedulePump();
    if (this.#planScheduled) return;
    this.#planScheduled = true;
    this.#deps.clock.after(this.#config.autoadmin.planDelayMs, () => {
      this.#planScheduled = false;
      this.#plan();
    });
  }

  #plan(): void {
    this.#clockJumps.observe();
    if (!this.#leading || this.#closed || this.#inFlight) return;
    if (this.#machine.state.meta === undefined) return this.#bootstrapIfNew();
    this.#autoadmin.run(this.#machine.state);
    if (this.#machine.state.meta.stops === undefined) return;
    // A release that is queued behind a request would end the permission which that request renews.
    if (this.#queue.some(({ command }) => command.operation === "AskToStop")) return;
    for (const release of this.#stops.plan()) this.#accept(release, () => {});
  }
}
