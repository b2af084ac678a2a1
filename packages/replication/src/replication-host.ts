// The multi-raft host: runs all replicas of one node on one event loop, one log and one storage engine.
//
// Raft itself is pure (packages/raft). The host gives it time (one timer ticks all groups that are awake), messages,
// disk and an applier, each shared by all groups:
//   turn.ts              feed messages to Raft, take every group's Ready (its batch of output)
//   append-pipeline.ts   one synced log write for all groups
//   apply-pipeline.ts    one engine batch for all groups
//   heartbeats.ts, quiescence.ts   cost per pair of nodes, none for idle groups
//   elections/           early elections after the loss of a node, and their order
//   health/              detection of a slow disk or network, after which this node leads nothing
//   snapshot-*.ts, compaction.ts   replicas that are too far behind; logs that would grow
//   healing/             which entries are kept for those replicas, and how fast they are sent
//   group-lifecycle.ts   creation, restart, destruction
// This file wires them and holds the timer and the interface for callers.
import { sameMembers } from "@azimuth/raft/membership/configuration.ts";
import { assert } from "@azimuth/foundation/assert.ts";
import type { Clock, Timer } from "@azimuth/foundation/clock.ts";
import type { Logger } from "@azimuth/foundation/logger.ts";
import type { Random } from "@azimuth/foundation/random.ts";
import { AwakeTime } from "@azimuth/foundation/awake-clock.ts";
import { buggify } from "@azimuth/foundation/buggify.ts";
import { probe } from "@azimuth/foundation/probe.ts";
import type { Span } from "@azimuth/foundation/tracing/tracer.ts";
import type { ConfigChange, ProposeResult, ReplicaId } from "@azimuth/raft/types.ts";
import type { WireMessage } from "@azimuth/rpc/messages.ts";
import type { Engine } from "@azimuth/storage/engine.ts";
import type { LogStore } from "@azimuth/storage/log-store.ts";
import { AppendPipeline } from "./append-pipeline.ts";
import { ApplyPipeline } from "./apply-pipeline.ts";
import { CampaignQueue } from "./elections/campaign-queue.ts";
import { CatchUpWindow } from "./healing/catch-up-window.ts";
import { Compaction } from "./compaction.ts";
import { maybeFailOver } from "./elections/failover.ts";
import { Flusher } from "./flusher.ts";
import { type Group, membersOf } from "./group.ts";
import { bootstrapTerm, GroupLifecycle } from "./group-lifecycle.ts";
import { HealthMonitor, type HealthListener, type MeasuredDelays, type SlowParts } from "./health/health-monitor.ts";
import { LeaderEviction } from "./health/leader-eviction.ts";
import { healthRanks, type AnnouncedHealth } from "./health/health-rank.ts";
import { bestOf, successorsOf } from "./health/successors.ts";
import type { AgreedClock } from "./agreed-clock.ts";
import { Heartbeats } from "./heartbeats.ts";
import {
  nodeOfReplica,
  type CreateGroupOptions,
  type GroupStatus,
  type ProposalResult,
  type ReadResult,
  type ReplicaEvents,
  type Degradation,
  type ReplicationHost,
} from "./host-api.ts";
import { newCounters, type HostContext, type HostCounters, type ReplicaListener } from "./host-context.ts";
import { defaultReplicationLimits, type ReplicationLimits } from "./limits.ts";
import { ActiveGroups, maybeQuiesce, maybeSkip, tickStride } from "./quiescence.ts";
import { ReplicaObserver } from "./replica-observer.ts";
import { ReplicationTracer, type ReplicationTracing } from "./replication-tracer.ts";
import { SnapshotReceiver } from "./snapshot-receiver.ts";
import { SnapshotSender } from "./snapshot-sender.ts";
import { captureState, type CapturedState } from "./state-capture.ts";
import type { StateMachine } from "./state-machine.ts";
import { Turn } from "./turn.ts";

/** The first pause before an initial member of a new group campaigns again. */
const founderPauseMsMin = 2;
/** The most that a pause of this process adds to the silence of a snapshot, beyond one tick. */
const pauseMsMax = 1000;
/** A member keeps up while it is at most one or two of these periods behind. */
const commitSampleMs = 1000;

export interface ReplicationHostOptions {
  /** Number of this node; every replica id it is given must belong to it. */
  readonly node: number;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
  readonly engine: Engine;
  readonly logStore: LogStore;
  /** Best effort, like Transport.send. Messages of one turn of the event loop should travel together. */
  readonly send: (toNode: number, message: WireMessage) => void;
  readonly limits?: Partial<ReplicationLimits>;
  readonly background: HostContext["background"];
  readonly declaredBytesOf?: HostContext["declaredBytesOf"];
  /** Returns the approximate size of a group's state. */
  readonly bytesOf?: (group: number) => number;
  readonly spareBytes?: HostContext["spareBytes"];
  /** Absent if nothing is traced. */
  readonly tracing?: ReplicationTracing | undefined;
  /** Absent if no events are recorded. */
  readonly events?: ReplicaEvents | undefined;
  readonly listener?: ReplicaListener | undefined;
  /** Absent if gray failures are not detected. */
  readonly health?: HealthListener | undefined;
  /** Returns whether the host now reacts by itself: leaders leave it if it is degraded, and reads avoid slow links. */
  readonly isMasking?: (() => boolean) | undefined;
}

export interface HostStats extends HostCounters {
  readonly groups: number;
  readonly leaders: number;
  readonly quiet: number;
  readonly snapshotsUnderWay: number;
  /** Replicas whose stored state failed its checks: they take no part until they are replaced. */
  readonly closed: readonly { readonly group: number; readonly reason: string }[];
}

export interface NodeReplicationHost extends ReplicationHost {
  /** Starts the clock. Before it, messages are dropped. */
  start(): void;
  /** Takes a message of another node's host; false when its kind is not the host's. */
  handleMessage(fromNode: number, message: WireMessage): boolean;
  peerDown(node: number): void;
  peerUp(node: number): void;
  /** Captures a replica's state as of a log index (state-capture.ts). */
  capture(at: { readonly group: number; readonly index: number }, done: (state?: CapturedState) => void): void;
  /** Closes a damaged replica permanently: it stops leading, voting, serving and sending snapshots. */
  quarantine(group: number, reason: string): void;
  /** Called when another node has closed its replica of a group. If that replica led, an election begins. */
  replicaClosed(group: number, node: number): void;
  /** Stops the host; waiting proposals get `unknown`. `done` runs when no write is in flight. */
  stop(done: () => void): void;
  /** Hands all leaderships to other replicas, as far as that works within two election timeouts. */
  drain(done: () => void): void;
  stats(): HostStats;
  /** Returns `stats().closed` without visiting the groups. */
  closedReplicas(): HostStats["closed"];
  /**
   * Calls `changed` when something next happens to a quiet group, in place of an earlier watcher. Returns a test of
   * whether nothing has happened yet; undefined if the group is not quiet.
   */
  watchQuiet(group: number, changed: () => void): (() => boolean) | undefined;
  /** Returns why this node is degraded, if it is. */
  degradation(): Degradation | undefined;
  /** Returns undefined unless gray failures are detected. */
  delays(): MeasuredDelays | undefined;
  /** Returns this node's rank, unless it is healthy. */
  health(): AnnouncedHealth | undefined;
  /** Returns undefined unless gray failures are detected. */
  slowParts(): SlowParts | undefined;
  /** Returns the nodes that have sent a message within an election timeout. */
  heardNodes(): readonly number[];
  readonly agreedClock: AgreedClock;
  /** Throws if a group violates an invariant; for simulation, after any step. */
  checkInvariants(): void;
}

export function createReplicationHost(options: ReplicationHostOptions): NodeReplicationHost {
  return new Host(options);
}

class Host implements NodeReplicationHost {
  readonly #context: HostContext;
  readonly #appends: AppendPipeline;
  readonly #applies: ApplyPipeline;
  readonly #flusher: Flusher;
  readonly #heartbeats: Heartbeats;
  readonly #sender: SnapshotSender;
  readonly #receiver: SnapshotReceiver;
  readonly #lifecycle: GroupLifecycle;
  readonly #compaction: Compaction;
  readonly #turn: Turn;
  readonly #active = new ActiveGroups();
  readonly #eviction: LeaderEviction | undefined;
  readonly #healthListener: HealthListener | undefined;
  #timers: Timer[] = [];
  #ticks = 0;
  #tickedAt = 0;
  /** The number of groups that were not quiet at the last tick. */
  #awakeCount = 0;
  #running = false;
  #stopped = false;

  constructor(options: ReplicationHostOptions) {
    const { node, clock, random, log, engine, logStore, send, isMasking } = options;
    const limits = { ...defaultReplicationLimits, ...options.limits };
    const health =
      options.health &&
      new HealthMonitor({
        clock,
        limits,
        listener: options.health,
        peers: () => this.#heartbeats.recentPeers,
        probeDisk: () => this.#appends.probe(),
      });
    const touch = (group: Group): void => this.#turn.touch(group);
    const responsiveNodes = (): readonly number[] =>
      this.heardNodes().filter((peer) => health?.rankOfPeer(peer) !== healthRanks.stalled);
    const context: HostContext = {
      node,
      clock,
      random,
      log,
      engine,
      logStore,
      send,
      limits,
      health,
      isMasking,
      background: options.background,
      awake: new AwakeTime(clock, limits.tickMs + pauseMsMax),
      declaredBytesOf: options.declaredBytesOf,
      snapshotBytesOf: (group) => (options.bytesOf?.(group) ?? 0) + (options.declaredBytesOf?.(group) ?? 0),
      spareBytes: options.spareBytes,
      catchUpWindow: new CatchUpWindow(clock, limits.catchUpWindowBytes),
      campaigns: new CampaignQueue({ node, clock, limits, touch, responsiveNodes }),
      groups: new Map(),
      counters: newCounters(),
      listener: options.listener,
      tracer: options.tracing && new ReplicationTracer(clock, options.tracing),
      observer: options.events && new ReplicaObserver(clock, options.events),
      touch,
      wake: (group) => this.#wake(group),
      membersChanged: () => this.#heartbeats.membersChanged(),
    };
    this.#context = context;
    const appends = (this.#appends = new AppendPipeline(context));
    const applies = (this.#applies = new ApplyPipeline(context));
    const heartbeats = (this.#heartbeats = new Heartbeats(context));
    const flusher = (this.#flusher = new Flusher(context));
    const lifecycle = (this.#lifecycle = new GroupLifecycle(context, {
      appends,
      applies,
      flusher,
      released: (group) => {
        this.#receiver.forget(group);
        context.catchUpWindow.forget(group);
        this.#sender.sweep();
      },
    }));
    const sender = (this.#sender = new SnapshotSender(context));
    const receiver = (this.#receiver = new SnapshotReceiver(context, {
      appends,
      applies,
      flusher,
      drain: (group) => this.#turn.drain(group),
      load: (group, loaded) => lifecycle.load(group, loaded),
    }));
    const pinnedIndex = (group: Group): number => sender.pinnedIndex(group);
    this.#compaction = new Compaction(context, { appends, applies, flusher }, pinnedIndex);
    this.#turn = new Turn(context, { active: this.#active, appends, applies, heartbeats, sender, receiver });
    this.#eviction = health && new LeaderEviction(context, health, (group, to) => this.#requestTransfer(group, to));
    this.#healthListener = options.health;
  }

  start(): void {
    assert(!this.#running && !this.#stopped, "the replication host was started before");
    this.#running = true;
    const { clock, limits } = this.#context;
    this.#tickedAt = clock.now();
    this.#lifecycle.deleteUnfinished(() => this.#running);
    this.#timers = [
      clock.every(limits.tickMs, () => this.#tick()),
      clock.every(limits.compactionPeriodMs, () => this.#compaction.run()),
    ];
  }

  createGroup(options: CreateGroupOptions, done: () => void): void {
    this.#lifecycle.create(options, () => {
      done();
      const founders = options.bootstrap?.voters ?? [];
      if (options.stands ?? founders[options.group % founders.length] === options.replica) {
        this.#campaignAsFounder(options.group, 0);
      }
    });
  }

  openGroup(options: { group: number; machine: StateMachine }): void {
    this.#lifecycle.open(options.group, options.machine);
  }

  destroyGroup(group: number, done: () => void): void {
    this.#lifecycle.destroy(group, done);
  }

  propose(id: number, data: Uint8Array, waiter: (result: ProposalResult) => void, span?: Span): number {
    assert(data.length > 0, "an empty proposal");
    const group = this.#open(id);
    if (group === undefined) return this.#reject(waiter, { kind: "not-leader", leader: 0 });
    const { proposalBytesMax, waitersPerGroupMax } = this.#context.limits;
    if (data.length > proposalBytesMax) return this.#reject(waiter, { kind: "dropped", reason: "too-large" });
    if (group.waiters.size >= waitersPerGroupMax) {
      return this.#reject(waiter, { kind: "dropped", reason: "too-many-waiting" });
    }
    return this.#accept(group, group.raft.propose(data), waiter, span);
  }

  proposeConfigChange(id: number, change: ConfigChange, waiter: (result: ProposalResult) => void): void {
    const group = this.#open(id);
    if (group === undefined) this.#reject(waiter, { kind: "not-leader", leader: 0 });
    else this.#accept(group, group.raft.proposeConfigChange(change), waiter);
  }

  readIndex(id: number, done: (result: ReadResult) => void, span?: Span): void {
    const group = this.#open(id);
    if (group === undefined) return done({ kind: "not-leader", leader: 0 });
    if (!group.leads || group.reads.size >= this.#context.limits.readsPerGroupMax) {
      this.#doubtLeader(group);
      return done({ kind: "not-leader", leader: group.raft.leader });
    }
    this.#context.counters.reads++;
    group.reads.ask((span && this.#context.tracer?.confirming(group, span, done)) ?? done);
    group.idleTicks = 0;
    this.#wake(group);
  }

  hasUnreportedChange(id: number): boolean {
    const group = this.#open(id);
    if (group === undefined) return false;
    const [current, settled] = [group.raft.config, group.settledConfig];
    return !sameMembers(current.voters, settled.voters) || !sameMembers(current.learners, settled.learners);
  }

  transferLeadership(id: number, to: ReplicaId, mayBeUnstable = false): void {
    const group = this.#open(id);
    if (group === undefined || this.#hasHealthierSuccessor(group, to, mayBeUnstable)) return;
    this.#requestTransfer(group, to);
    this.#eviction?.noteRequest(group, to);
  }

  status(id: number): GroupStatus | undefined {
    const group = this.#context.groups.get(id);
    if (group === undefined) return this.#lifecycle.statusOfAbsent(id);
    const healing = this.#receiver.healingOf(group) ?? this.#context.observer?.healingOf(group);
    return healing === undefined ? group.status() : { ...group.status(), healing };
  }

  watchQuiet(id: number, changed: () => void): (() => boolean) | undefined {
    const group = this.#open(id);
    if (group === undefined || !group.quiet || group.isTouched || group.busy) return undefined;
    const { touchCount, incarnation } = group;
    group.watcher = changed;
    return () => group.touchCount === touchCount && group.incarnation === incarnation && !group.resetting;
  }

  groups(): readonly number[] {
    return this.#lifecycle.known();
  }

  handleMessage(fromNode: number, message: WireMessage): boolean {
    switch (message.kind) {
      case "raft":
      case "heartbeats":
      case "snapshot-chunk":
      case "snapshot-reply":
        if (!this.#running) return true;
        this.#heartbeats.heard(fromNode);
        if (message.kind === "heartbeats" && message.health) this.#context.health?.received(fromNode, message.health);
        if (message.kind === "heartbeats" && message.clock) this.agreedClock.received(fromNode, message.clock);
        // An empty message is only a keepalive.
        if (message.kind === "heartbeats" && message.beats.length === 0) return true;
        this.#turn.receive(fromNode, message);
        return true;
      default:
        return false;
    }
  }

  peerUp(node: number): void {
    this.#heartbeats.heard(node);
  }

  /**
   * Called when the connection to a node breaks: most likely its process died, so its groups need not wait for a
   * timeout.
   */
  peerDown(node: number): void {
    if (!this.#running) return;
    this.#sender.sweep(node);
    this.#receiver.sweep(node);
    // The node's last messages may still wait for the next turn. If they came second, it would seem to be alive again.
    this.#context.clock.defer(() => this.#connectionLost(node));
  }

  #connectionLost(node: number): void {
    if (!this.#running) return;
    this.#heartbeats.disconnected(node);
    for (const group of this.#context.groups.values()) {
      if (group.resetting) continue;
      if (group.leads) {
        for (const replica of membersOf(group.raft.config)) {
          if (nodeOfReplica(replica) === node) group.raft.reportUnreachable(replica);
        }
        this.#context.touch(group);
      } else this.#leaderNodeLost(node, group);
    }
  }

  noteRequest(id: number): void {
    const group = this.#open(id);
    if (group !== undefined) this.#context.campaigns.noteRequest(group);
  }

  capture(at: { readonly group: number; readonly index: number }, done: (state?: CapturedState) => void): void {
    captureState(this.#context, at, done);
  }

  quarantine(group: number, reason: string): void {
    this.#lifecycle.quarantine(group, reason);
  }

  replicaClosed(id: number, node: number): void {
    const group = this.#open(id);
    if (group !== undefined && !group.leads) this.#leaderNodeLost(node, group);
  }

  drain(done: () => void): void {
    const { clock, limits } = this.#context;
    let left = 2 * limits.electionTimeoutTicks;
    const handedOver = new Set<Group>();
    const noLongerLed = new Set<Group>();
    const round = (): void => {
      const groups = [...this.#context.groups.values()];
      for (const group of handedOver) if (!group.leads) noLongerLed.add(group);
      // A leadership that comes back was sent by a node that is also draining. It stays here, or the two nodes would
      // pass it back and forth.
      const led = groups.filter((group) => group.leads && !noLongerLed.has(group));
      if (led.length === 0 || left-- <= 0 || this.#stopped) return done();
      for (const group of led) {
        handedOver.add(group);
        this.#handOver(group);
      }
      clock.after(limits.tickMs, round);
    };
    round();
  }

  stop(done: () => void): void {
    if (this.#stopped) return done();
    this.#running = false;
    this.#stopped = true;
    for (const timer of this.#timers) timer.cancel();
    this.#turn.stop();
    this.#sender.closeAll();
    for (const group of this.#context.groups.values()) {
      group.waiters.abandon();
      group.reads.dropAll(0);
    }
    this.#flusher.close();
    this.#applies.close();
    this.#appends.whenIdle(() => {
      this.#appends.close();
      this.#applies.whenIdle(done);
    });
  }

  stats(): HostStats {
    const groups = [...this.#context.groups.values()];
    return {
      ...this.#context.counters,
      groups: groups.length,
      leaders: groups.filter((group) => group.leads).length,
      quiet: groups.filter((group) => group.quiet).length,
      snapshotsUnderWay: this.#sender.active + this.#receiver.active,
      closed: this.#lifecycle.closed,
    };
  }

  closedReplicas(): HostStats["closed"] {
    return this.#lifecycle.closed;
  }

  degradation(): Degradation | undefined {
    return this.#context.health?.degradation;
  }

  get agreedClock(): AgreedClock {
    return this.#heartbeats.agreedClock;
  }

  delays(): MeasuredDelays | undefined {
    return this.#context.health?.delays();
  }

  health(): AnnouncedHealth | undefined {
    return this.#context.health?.announced;
  }

  slowParts(): SlowParts | undefined {
    return this.#context.health?.slowParts();
  }

  heardNodes(): readonly number[] {
    return this.#heartbeats.recentlyHeard();
  }

  checkInvariants(): void {
    this.#heartbeats.checkInvariants();
    for (const group of this.#context.groups.values()) {
      if (group.resetting) continue;
      group.checkInvariants();
      assert(group.quiet || group.isActive, "a group is not ticked, although it is not quiet");
      const { transferee } = group.raft;
      assert(
        transferee === 0 || this.#heartbeats.hasRespondedSince(nodeOfReplica(transferee), group.transferRequestedAt),
        "a leader blocks writes for a transfer to a node that has not responded or is disconnected",
      );
    }
  }

  #open(id: number): Group | undefined {
    const group = this.#context.groups.get(id);
    return group === undefined || group.resetting || !this.#running ? undefined : group;
  }

  #accept(group: Group, result: ProposeResult, waiter: (result: ProposalResult) => void, span?: Span): number {
    if (result.kind !== "accepted") {
      this.#doubtLeader(group);
      return this.#reject(waiter, result);
    }
    this.#context.counters.proposals++;
    const traced = span && this.#context.tracer?.proposed(group, result.index, span, waiter);
    group.waiters.add(result.index, result.term, traced ?? waiter);
    this.#wake(group);
    return result.index;
  }

  /**
   * Wakes a quiet group, because a request came here in search of its leader: perhaps that leader has died unnoticed.
   */
  #doubtLeader(group: Group): void {
    if (group.quiet && !group.leads) this.#wake(group);
  }

  /** Rejects on a later turn: a caller may rely on its waiter not running within the call. */
  #reject(waiter: (result: ProposalResult) => void, result: ProposalResult): number {
    this.#context.clock.defer(() => waiter(result));
    return 0;
  }

  #wake(group: Group): void {
    if (group.quiet) {
      probe("a quiet group woke");
      group.quiet = false;
      group.idleTicks = 0;
    }
    this.#turn.touch(group);
  }

  #tick(): void {
    this.#compaction.maybeRunEarly();
    this.#ticks++;
    this.#detectStall();
    this.#context.observer?.tick();
    this.#eviction?.tick();
    for (const node of this.#heartbeats.newlySilent()) {
      if (this.#heartbeats.recentPeers.has(node)) this.#healthListener?.suspectLink(node);
      this.#nodeFellSilent(node);
    }
    const samplesCommits = this.#ticks % Math.ceil(commitSampleMs / this.#context.limits.tickMs) === 0;
    const stride = tickStride(this.#awakeCount);
    this.#awakeCount = 0;
    for (const group of this.#active.list()) {
      if (samplesCommits) group.sampleCommit();
      if (group.quiet || group.resetting) continue;
      this.#awakeCount++;
      group.waiters.tick();
      if (maybeQuiesce(this.#context, this.#heartbeats, group) || maybeSkip(group, this.#ticks, stride)) continue;
      group.raft.tick();
      this.#turn.touch(group);
      if (group.leads && buggify("a leader hands over without need")) this.#handOver(group);
    }
    if (this.#ticks % this.#context.limits.heartbeatTicks === 0) this.#heartbeats.beat();
    if (this.#ticks % this.#context.limits.electionTimeoutTicks === 0) {
      this.#sender.sweep();
      this.#receiver.sweep();
      this.#context.tracer?.sweep();
    }
    this.#turn.schedule();
  }

  /**
   * After a pause of this process (a stopped machine, a stalled loop) the other nodes do not count as silent for that
   * time.
   */
  #detectStall(): void {
    const { clock, limits } = this.#context;
    const late = clock.now() - this.#tickedAt - limits.tickMs;
    this.#tickedAt = clock.now();
    this.#context.awake.tick();
    if (late > limits.tickMs) this.#heartbeats.discountStall(late);
    this.#context.health?.tick(late);
  }

  /** An awake follower has its own election timeout, unless so many groups are awake that it skips ticks. */
  #nodeFellSilent(node: number): void {
    const groups = [...this.#context.groups.values()];
    const awake = groups.filter(({ quiet, leads, resetting }) => !quiet && !leads && !resetting);
    for (const group of groups) if (group.quiet && !group.leads) this.#leaderNodeLost(node, group);
    if (tickStride(groups.filter(({ quiet }) => !quiet).length) === 1) return;
    for (const group of awake) this.#leaderNodeLost(node, group);
  }

  #leaderNodeLost(node: number, group: Group): void {
    maybeFailOver(this.#context, group, { lostNode: node, isRunning: () => this.#running });
  }

  /**
   * A new group's first election need not wait for a timeout: one founder, which varies by group, campaigns
   * immediately, and again after each pause while the others may still be creating their replicas.
   */
  #campaignAsFounder(id: number, waitedMs: number): void {
    const { clock, limits } = this.#context;
    const group = this.#open(id);
    if (group === undefined || waitedMs >= limits.electionTimeoutTicks * limits.tickMs) return;
    const { raft } = group;
    if (raft.term !== bootstrapTerm || raft.leader !== 0 || raft.role === "candidate") return;
    // A request for a vote that finds no replica yet would leave the election to the timeout.
    raft.campaignWithPreVote();
    this.#wake(group);
    // The other founders are usually ready a moment later, so the pauses start short and double.
    const pauseMs = Math.min(limits.tickMs, Math.max(founderPauseMsMin, waitedMs));
    clock.after(pauseMs, () => this.#campaignAsFounder(id, waitedMs + pauseMs));
  }

  #handOver(group: Group): void {
    const [best] = bestOf(successorsOf(group, this.#context.health));
    if (best !== undefined && best.rank < healthRanks.stalled) this.#requestTransfer(group, best.replica);
  }

  /** The control plane chooses a successor from reports, which may be older than what the peers have said here. */
  #hasHealthierSuccessor(group: Group, to: ReplicaId, mayBeUnstable: boolean): boolean {
    const { health } = this.#context;
    const rank = health?.rankOfPeer(nodeOfReplica(to)) ?? healthRanks.healthy;
    if (mayBeUnstable && rank === healthRanks.unstable) return false;
    return rank === healthRanks.stalled || successorsOf(group, health).some((other) => other.rank < rank);
  }

  #requestTransfer(group: Group, to: ReplicaId): void {
    if (!group.raft.hasTransfer) group.transferRequestedAt = this.#context.clock.now();
    group.raft.requestTransfer(to);
    this.#wake(group);
  }
}
