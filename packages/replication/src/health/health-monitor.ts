// Decides this node's rank (health-rank.ts). A node is degraded if its disk or its network is much slower than those of
// most of its peers, the nodes with which it shares a group. The measurements travel on the heartbeats that nodes
// exchange anyway, so a healthy cluster sends no additional message.
//
// The rules that prevent overreaction (docs/internals/gray-failures.md):
// - Delays are compared with the peers', never with a limit alone, and a strict majority of the peers must be faster.
// - A node compares its lasting delay with its peers' recent ones, so a slowdown of all nodes singles out none.
// - Delays that the node's own event loop explains do not count, because that load would follow the leaders.
// - A node recovers only after a probation, which doubles with each relapse.
//
// The result only chooses among steps that Raft allows at any time, so safety does not depend on it.
import type { Clock } from "@azimuth/foundation/clock.ts";
import type { HealthSample } from "@azimuth/rpc/messages.ts";
import type { Degradation } from "../host-api.ts";
import { electionTimeoutMsOf, type ReplicationLimits } from "../limits.ts";
import { healthRanks, rankOf, type AnnouncedHealth } from "./health-rank.ts";
import { PeerAbsences } from "./peer-absences.ts";
import { isMuchLonger, lowerMedian, RecentDelays, windowPeriods } from "./recent-delays.ts";
import { RoundTripMeter, type RoundTrips } from "./round-trip-meter.ts";
import { SyncMeter } from "./sync-meter.ts";

export interface HealthListener {
  readonly zone: string;
  zoneOf(node: number): string | undefined;
  /** Returns the new number of a node that lost its disk. That process gets the samples for its old number too. */
  successorOf?(node: number): number | undefined;
  /** Called when this node becomes degraded, has another cause, or recovers. */
  changed(degradation: Degradation | undefined): void;
  /** Called when most peers begin or cease to find this node repeatedly absent. */
  changedStability?(isUnstable: boolean): void;
  /** Called when a peer has sent nothing for an election timeout, or the link to it alone is very slow. */
  suspectLink(node: number): void;
}

export interface HealthMonitorDeps {
  readonly clock: Clock;
  readonly limits: ReplicationLimits;
  readonly listener: HealthListener;
  peers(): ReadonlySet<number>;
  /** Syncs the log although nothing is to be stored. */
  probeDisk(): void;
}

/** The measurements for the node's metrics. Those of a peer begin anew after it has been silent. */
export interface MeasuredDelays {
  readonly syncs: { readonly count: number; readonly totalMs: number; readonly pendingMs: number };
  readonly roundTrips: readonly (RoundTrips & { readonly node: number })[];
}

/** What takes half an election timeout or more, so that an election which needs it may never end. */
export interface SlowParts {
  readonly isDiskSlow: boolean;
  readonly slowPeers: readonly number[];
}

interface Peer {
  sample: HealthSample;
  receivedAt: number;
  isEchoed: boolean;
  readonly roundTrips: RecentDelays;
  readonly meter: RoundTripMeter;
}

/** This node's delays, to be compared with those of its peers. */
interface OwnDelays {
  readonly syncMs: number;
  readonly roundTripMs: number;
}

const periodMsMin = 500;
const verySlowMsMin = 150;
/** The turns of the event loop that a sync or a round trip may wait for. */
const turnsPerDelay = 4;
/** The periods after which a silent peer's sample is ignored. */
const freshPeriods = 3;
const probationPeriodsMin = 8;
const probationPeriodsMax = 128;
/** The healthy periods after which a degradation no longer counts as a relapse. */
const relapsePeriods = 60;

export class HealthMonitor {
  readonly syncs: SyncMeter;
  degradation: Degradation | undefined;
  /** Whether a link to some peer is much slower than that to another. */
  hasSlowLink = false;
  readonly #deps: HealthMonitorDeps;
  readonly #periodTicks: number;
  readonly #peerByNode = new Map<number, Peer>();
  readonly #eventLoop = new RecentDelays();
  readonly #absences = new PeerAbsences();
  #isUnstable = false;
  /** The peers at the end of the last period. A degraded node keeps them when it has none left. */
  #lastPeers: ReadonlySet<number> = new Set();
  /** The delay that was evidence of a degradation in the latest period, or 0. */
  #evidenceMs = 0;
  #ticks = 0;
  #recentRoundTripMs = 0;
  /** Whether this node's disk seems slow, and whether a peer says so of its own. Idle disks are then measured too. */
  #suspectsDisk = false;
  #peerSuspectsDisk = false;
  #probationPeriods = probationPeriodsMin;
  #periodsWithoutEvidence = Infinity;

  constructor(deps: HealthMonitorDeps) {
    this.#deps = deps;
    this.syncs = new SyncMeter(deps.clock);
    this.#periodTicks = Math.ceil(Math.max(periodMsMin, electionTimeoutMsOf(deps.limits)) / deps.limits.tickMs);
  }

  get rank(): number {
    if (this.degradation === undefined) return this.#isUnstable ? healthRanks.unstable : healthRanks.healthy;
    if (this.syncs.isStalled) return healthRanks.stalled;
    if (this.#evidenceMs === 0) return healthRanks.unstable;
    return this.#evidenceMs < verySlowMsMin ? healthRanks.slow : healthRanks.verySlow;
  }

  /** What routers and the control plane are told; undefined for a healthy node. */
  get announced(): AnnouncedHealth | undefined {
    const { rank } = this;
    return rank === healthRanks.healthy ? undefined : { rank, isDegraded: this.degradation !== undefined };
  }

  delays(): MeasuredDelays {
    const roundTrips = [...this.#peerByNode].map(([node, { meter }]) => ({ node, ...meter.read() }));
    const syncs = { ...this.syncs.completed, pendingMs: this.syncs.pendingMs };
    return { syncs, roundTrips: roundTrips.filter(({ count }) => count > 0) };
  }

  /** Compares with a limit, unlike the rank, because it must also hold when most peers are slow or silent. */
  slowParts(): SlowParts {
    const limitMs = electionTimeoutMsOf(this.#deps.limits) / 2 + turnsPerDelay * this.#eventLoop.lastingMs;
    const slowPeers = [...this.#peerByNode].filter(([, { roundTrips }]) => roundTrips.lastingMs >= limitMs);
    return { isDiskSlow: this.syncs.delays.repeatedMs >= limitMs, slowPeers: slowPeers.map(([node]) => node) };
  }

  /**
   * Returns the nodes that need samples even if they share no group with this one. A degraded node that was drained
   * goes on measuring against its last peers, and they respond.
   */
  correspondents(): readonly number[] {
    const nodes = this.degradation === undefined ? [] : [...this.#peers()];
    for (const [node, { sample }] of this.#peerByNode) if (sample.isDegraded) nodes.push(node);
    return nodes;
  }

  #peers(): ReadonlySet<number> {
    const peers = this.#deps.peers();
    return peers.size === 0 && this.degradation !== undefined ? this.#lastPeers : peers;
  }

  /** Returns the sample to send to a peer now. */
  sampleFor(node: number): HealthSample {
    const now = this.#deps.clock.now();
    const peer = this.#peerByNode.get(node);
    const echo = peer === undefined || peer.isEchoed ? 0 : peer.sample.sentAt + Math.round(now - peer.receivedAt);
    if (peer !== undefined) peer.isEchoed = true;
    return {
      sentAt: Math.round(now),
      echo: Math.min(echo, Number.MAX_SAFE_INTEGER),
      syncMs: Math.ceil(Math.max(this.syncs.delays.recentMs, this.syncs.pendingMs)),
      roundTripMs: Math.ceil(this.#recentRoundTripMs),
      suspectsDisk: this.#suspectsDisk,
      isDegraded: this.degradation !== undefined,
      rank: this.rank,
      isReceiverUnstable: this.#absences.isUnstable(this.#deps.listener.successorOf?.(node) ?? node),
    };
  }

  received(node: number, sample: HealthSample): void {
    const now = this.#deps.clock.now();
    let peer = this.#peerByNode.get(node);
    if (peer === undefined) {
      peer = { sample, receivedAt: now, isEchoed: false, roundTrips: new RecentDelays(), meter: new RoundTripMeter() };
      this.#peerByNode.set(node, peer);
    }
    peer.sample = sample;
    peer.receivedAt = now;
    peer.isEchoed = false;
    if (sample.echo > 0) {
      peer.roundTrips.note(now - sample.echo);
      peer.meter.note(now - sample.echo);
    }
    if (sample.suspectsDisk) this.#peerSuspectsDisk = true;
    this.#absences.heard(node);
    // A node that has just returned must know this before it is given any leadership.
    if (sample.isReceiverUnstable && !this.#isUnstable) this.#judgeStability();
  }

  rankOfPeer(node: number): number {
    return rankOf(this.#peerByNode.get(node)?.sample);
  }

  /** It takes a majority, because a peer that was itself cut off has missed all others. */
  #judgeStability(): void {
    const peers = [...this.#deps.peers()];
    const votes = peers.filter((node) => this.#peerByNode.get(node)?.sample.isReceiverUnstable === true).length;
    // Silent peers do not end the state, because this node may be the absent one again.
    const denials = peers.filter((node) => this.#peerByNode.get(node)?.sample.isReceiverUnstable === false).length;
    const isUnstable = this.#isUnstable ? peers.length > 0 && 2 * denials < peers.length : 2 * votes > peers.length;
    if (isUnstable === this.#isUnstable) return;
    this.#isUnstable = isUnstable;
    this.#deps.listener.changedStability?.(isUnstable);
  }

  /** Advances by one tick of the host, whose timer fired `lateMs` late. */
  tick(lateMs: number): void {
    this.#eventLoop.note(lateMs);
    if (++this.#ticks % this.#periodTicks === 0) this.#endPeriod();
    const hasDegradedDisk = this.degradation !== undefined && this.degradation.cause !== "slow-network";
    const needsMeasurement = hasDegradedDisk || this.#suspectsDisk || this.#peerSuspectsDisk;
    if (needsMeasurement && this.syncs.isIdle) this.#deps.probeDisk();
  }

  #endPeriod(): void {
    const lateMs = this.#eventLoop.currentMs;
    this.#lastPeers = this.#peers();
    this.#eventLoop.endPeriod();
    this.syncs.endPeriod();
    const { samples, links } = this.#endPeriodOfPeers();
    this.#recentRoundTripMs = roundTripMsOf(links, "recentMs");
    this.#absences.endPeriod(this.#deps.peers());
    if (this.#isUnstable) this.#judgeStability();
    const peerCount = this.#peers().size;
    const measure = this.degradation === undefined ? "lastingMs" : "repeatedMs";
    const own = { syncMs: this.syncs.delays[measure], roundTripMs: roundTripMsOf(links, measure) };
    // A silent peer counts against a degradation, but not in favour of a recovery.
    const evidence =
      this.#findEvidence(own, samples, this.degradation === undefined ? peerCount : samples.length) ??
      this.#continuedEvidence(own, samples);
    this.#evidenceMs = evidence?.ms ?? 0;
    if (evidence === undefined) this.#noteNoEvidence();
    else this.#becomeDegraded(evidence);
    this.#suspectSlowLinks();
    this.#peerSuspectsDisk = false;
    this.#suspectsDisk =
      this.degradation === undefined &&
      isOutlier(
        this.syncs.latestMs - lateMs,
        samples.map(({ syncMs }) => syncMs),
        peerCount,
      );
  }

  /** Returns the samples of the peers that were heard recently, and the links that judge this node, by zone. */
  #endPeriodOfPeers(): { readonly samples: HealthSample[]; readonly links: RecentDelays[][] } {
    const { clock, limits, listener } = this.#deps;
    const peers = this.#peers();
    const samples: HealthSample[] = [];
    const linksByZone = new Map<string | undefined, RecentDelays[]>();
    for (const [node, { sample, receivedAt, roundTrips }] of this.#peerByNode) {
      roundTrips.endPeriod();
      const silentPeriods = (clock.now() - receivedAt) / (this.#periodTicks * limits.tickMs);
      if (silentPeriods > windowPeriods) this.#peerByNode.delete(node);
      if (silentPeriods > freshPeriods || !peers.has(node)) continue;
      samples.push(sample);
      const zone = listener.zoneOf(node);
      if (!linksByZone.has(zone)) linksByZone.set(zone, []);
      linksByZone.get(zone)?.push(roundTrips);
    }
    const delays = [...linksByZone.values()].flat().map(({ repeatedMs }) => repeatedMs);
    this.hasSlowLink = isMuchLonger(Math.max(...delays), Math.min(...delays));
    // Links within a zone are left out, or a node that is alone in its zone would seem slower than the others.
    if (linksByZone.size > 1) linksByZone.delete(listener.zone);
    return { samples, links: [...linksByZone.values()] };
  }

  /** Reports the links between healthy nodes that are too slow for a transfer of leadership. */
  #suspectSlowLinks(): void {
    if (!this.hasSlowLink || this.degradation !== undefined) return;
    const limitMs = electionTimeoutMsOf(this.#deps.limits) / 2;
    for (const [
      node,
      {
        sample,
        roundTrips: { lastingMs },
      },
    ] of this.#peerByNode) {
      const usualMs = Math.min(this.#recentRoundTripMs, sample.roundTripMs);
      const isSlow = lastingMs > limitMs && isMuchLonger(lastingMs, usualMs);
      if (isSlow && !sample.isDegraded) this.#deps.listener.suspectLink(node);
    }
  }

  #findEvidence(own: OwnDelays, peers: readonly HealthSample[], peerCount: number): Degradation | undefined {
    // A late event loop can excuse a delay, but it is no evidence that a fault has ended.
    const explainedMs = this.degradation === undefined ? turnsPerDelay * this.#eventLoop.lastingMs : 0;
    const compare = (cause: Degradation["cause"], ms: number, field: keyof OwnDelays): Degradation | undefined => {
      const others = peers.map((sample) => sample[field]);
      if (!isOutlier(ms - explainedMs, others, peerCount)) return undefined;
      return { cause, ms: Math.round(ms), peersMs: lowerMedian(others) };
    };
    // An idle disk keeps `isStalled` after the stall has ended, and the peers may forget their own stalls first.
    const disk =
      this.syncs.isStalled && this.syncs.latestMs > 0
        ? compare("stalled-disk", this.syncs.delays.recentMs, "syncMs")
        : compare("slow-disk", own.syncMs, "syncMs");
    return disk ?? compare("slow-network", own.roundTripMs, "roundTripMs");
  }

  /** While another node is faulty too, a degraded one is compared with what its peers took before. */
  #continuedEvidence(own: OwnDelays, peers: readonly HealthSample[]): Degradation | undefined {
    const { degradation } = this;
    const isOnlyFault = peers.filter(({ isDegraded }) => !isDegraded).length === this.#peers().size;
    if (degradation === undefined || isOnlyFault) return undefined;
    const ms = degradation.cause === "slow-network" ? own.roundTripMs : own.syncMs;
    const isExplained = ms <= turnsPerDelay * this.#eventLoop.lastingMs;
    return isMuchLonger(ms, degradation.peersMs) && !isExplained ? { ...degradation, ms: Math.round(ms) } : undefined;
  }

  #becomeDegraded(evidence: Degradation): void {
    const before = this.degradation;
    if (before === undefined) {
      const isRelapse = this.#periodsWithoutEvidence < this.#probationPeriods + relapsePeriods;
      const doubled = Math.min(2 * this.#probationPeriods, probationPeriodsMax);
      this.#probationPeriods = isRelapse ? doubled : probationPeriodsMin;
    }
    this.#periodsWithoutEvidence = 0;
    // A stall that has ended stays in the window for a while, but is not a new cause.
    if (before?.cause === "stalled-disk" && evidence.cause === "slow-disk") return;
    this.degradation = evidence;
    if (before?.cause !== evidence.cause) this.#deps.listener.changed(evidence);
  }

  #noteNoEvidence(): void {
    this.#periodsWithoutEvidence++;
    const hasServedProbation = this.#periodsWithoutEvidence >= this.#probationPeriods;
    if (this.degradation === undefined || !hasServedProbation || this.syncs.isStalled) return;
    this.degradation = undefined;
    this.#deps.listener.changed(undefined);
  }
}

/** Returns the lower median over the links, or over the zones, because most links may lead to one slow zone. */
function roundTripMsOf(zones: readonly RecentDelays[][], measure: "recentMs" | "lastingMs" | "repeatedMs"): number {
  const delays = zones.map((links) => links.map((link) => link[measure]));
  return Math.min(lowerMedian(delays.flat()), lowerMedian(delays.map((ofZone) => Math.max(...ofZone))));
}

/** Returns whether a delay is much longer than those of a strict majority of `peerCount` peers. */
function isOutlier(ms: number, others: readonly number[], peerCount: number): boolean {
  return 2 * others.filter((other) => isMuchLonger(ms, other)).length > peerCount;
}
