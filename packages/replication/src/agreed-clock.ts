// The time of day on which a node and its peers agree, with which archives date their changes. One wrong clock does not
// change it. The readings travel on the heartbeats, so a leader that can commit also has recent ones.
//
// - A peer's clock is kept as an offset from this node's monotonic clock, which no jump affects.
// - A reading bounds that offset by its round trip, so a delayed message does not look like a slow clock.
// - With three or more clocks, the median decides.
// - Two clocks that differ are decided by the last reading of an absent peer. Without one they are in dispute, and the
//   control plane records that the period cannot be restored.
// - A jump of the median can begin a dispute too (time-jumps.ts).
import type { Clock } from "@azimuth/foundation/clock.ts";
import type { ClockSample } from "@azimuth/rpc/messages.ts";
import { TimeJumps } from "./time-jumps.ts";

/** This node uses its own clock while that is this close to the median. */
const ownErrorMsMax = 250;
/** Two clocks agree if they differ by no more than this. */
const agreementMs = 750;
const absentAfterMs = 1000;
/** The longest wait for the peers' readings after a start, a jump or a disagreement. */
const waitMsMax = 750;

export interface AgreedTime {
  /** Milliseconds since 1970. In a dispute it is the later clock, so that no change enters an earlier restore point. */
  readonly time: number;
  /** What the peers say of this node's clock. Those of earlier versions send no readings, and leave it unchecked. */
  readonly verdict: "confirmed" | "overruled" | "disputed" | "unchecked";
}

/** What the two clocks showed when their dispute began. */
export interface DisputedTimes {
  readonly earliest: number;
  readonly latest: number;
}

/** Offsets lead from Clock.now to a time of day. The other times are in Clock.now time. */
interface Reading {
  readonly sample: ClockSample;
  readonly offsetMs: number;
  readonly hasEcho: boolean;
  readonly sentAfter: number;
  readonly receivedAt: number;
}

interface Vote {
  readonly verdict: AgreedTime["verdict"];
  readonly offsetMs: number;
  /** The offset that most of at least three clocks support. */
  readonly majorityMs?: number | undefined;
  /** In a dispute, the distance between the two clocks. */
  readonly spreadMs?: number;
}

export class AgreedClock {
  readonly #clock: Clock;
  readonly #peers: () => ReadonlySet<number>;
  readonly #readingByNode = new Map<number, Reading>();
  readonly #jumps = new TimeJumps({ agreementMs, waitMs: waitMsMax });
  readonly #startedAt: number;
  #ownMs: number;
  #jumpedAt: number;
  #disagreement: { readonly since: number; readonly times: DisputedTimes } | undefined;
  #dispute: DisputedTimes | undefined;

  constructor(clock: Clock, peers: () => ReadonlySet<number>) {
    this.#clock = clock;
    this.#peers = peers;
    this.#startedAt = clock.now();
    this.#jumpedAt = clock.now();
    this.#ownMs = clock.wallNow() - clock.now();
  }

  read(): AgreedTime {
    const { verdict, offsetMs } = this.#update();
    return { verdict, time: this.#clock.wallNow() + Math.round(offsetMs - this.#ownMs) };
  }

  /** Returns this node's time of day, unless a majority has overruled it. */
  wallNow(): number {
    const { verdict, time } = this.read();
    return verdict === "overruled" ? time : this.#clock.wallNow();
  }

  /** Returns whether the next readings may change the time. All clocks jump together when a laptop wakes. */
  isUndecided(): boolean {
    const { verdict } = this.#update();
    const now = this.#clock.now();
    if (this.#disagreement !== undefined) return now - this.#disagreement.since < waitMsMax;
    if (verdict === "confirmed" || now - this.#jumpedAt >= waitMsMax) return false;
    const newer = this.#readings().filter(({ sentAfter }) => sentAfter >= this.#jumpedAt);
    const { size } = this.#peers();
    return size > 0 && 2 * newer.length <= size;
  }

  /**
   * Returns whether this node's clock has jumped, and readings from before the jump overrule it. The monotonic clock
   * stands still during a suspension, so they may show the time at which one began.
   */
  isStale(): boolean {
    if (this.#update().verdict !== "overruled") return false;
    const voters = votersAmong(this.#readings(), this.#clock.now());
    return 2 * voters.filter(({ sentAfter }) => sentAfter >= this.#jumpedAt).length < voters.length;
  }

  /** Returns the dispute to report. One that has ended is reported until `isRecorded`. Call it periodically. */
  dispute(isRecorded: () => boolean): DisputedTimes | undefined {
    const jumpedAt = this.#observeJumps(this.#update());
    if (jumpedAt !== undefined) this.#dispute ??= { earliest: jumpedAt, latest: jumpedAt };
    else if (this.#dispute !== undefined && this.#disagreement === undefined && isRecorded()) this.#dispute = undefined;
    return this.#dispute;
  }

  sampleFor(node: number): ClockSample {
    const { majorityMs } = this.#update();
    const now = this.#clock.now();
    const last = this.#readingByNode.get(node);
    return {
      sentAt: onWire(now),
      echo: last === undefined ? 0 : onWire(last.sample.sentAt + now - last.receivedAt),
      wallTime: onWire(now + this.#ownMs),
      majorityTime: majorityMs === undefined ? 0 : onWire(now + majorityMs),
    };
  }

  received(node: number, sample: ClockSample): void {
    const now = this.#clock.now();
    // An echo from the future is that of an earlier process.
    const hasEcho = sample.echo > 0 && sample.echo <= now + ownErrorMsMax;
    const sentAfter = hasEcho ? clamp(sample.echo, this.#startedAt, now) : this.#startedAt;
    const last = this.#readingByNode.get(node);
    const expectedMs = last?.hasEcho === true ? last.offsetMs : this.#presumedOffsetMs(now);
    const offsetMs = clamp(expectedMs, sample.wallTime - now, sample.wallTime - sentAfter);
    this.#readingByNode.set(node, { sample, offsetMs, hasEcho, sentAfter, receivedAt: now });
  }

  /**
   * Returns the offset that a peer is presumed to have, within the bounds of its reading. Without an echo those bounds
   * are as wide as this node's uptime, so a clock that is overruled must not pull the reading toward itself.
   */
  #presumedOffsetMs(now: number): number {
    const ownMs = this.#clock.wallNow() - now;
    const { verdict, offsetMs } = vote(ownMs, this.#readings(), now);
    return verdict === "overruled" ? offsetMs : ownMs;
  }

  /** Counts the clocks, and notes a jump of this node's and the start or end of a disagreement. */
  #update(): Vote {
    const now = this.#clock.now();
    const ownMs = this.#clock.wallNow() - now;
    if (!agree(ownMs, this.#ownMs)) this.#jumpedAt = now;
    this.#ownMs = ownMs;
    const result = vote(ownMs, this.#readings(), now);
    if (result.spreadMs === undefined) {
      this.#disagreement = undefined;
      return result;
    }
    const latest = Math.floor(now + result.offsetMs);
    this.#disagreement ??= { since: now, times: { earliest: Math.floor(latest - result.spreadMs), latest } };
    if (now - this.#disagreement.since >= waitMsMax) this.#dispute ??= this.#disagreement.times;
    return result;
  }

  #observeJumps({ verdict, offsetMs }: Vote): number | undefined {
    const at = this.#clock.now();
    // A reading without an echo may only repeat this node's own clock.
    const isVague = ({ hasEcho, receivedAt }: Reading): boolean => !hasEcho && at - receivedAt < absentAfterMs;
    if (verdict === "unchecked" || verdict === "disputed" || this.#readings().some(isVague)) return undefined;
    const peers = this.#peers();
    return this.#jumps.observe({ at, offsetMs }, new Map([...this.#readingByNode].filter(([node]) => peers.has(node))));
  }

  #readings(): Reading[] {
    const readings: Reading[] = [];
    for (const node of this.#peers()) {
      const reading = this.#readingByNode.get(node);
      if (reading !== undefined) readings.push(reading);
    }
    return readings;
  }
}

function vote(ownMs: number, readings: readonly Reading[], now: number): Vote {
  if (readings.length === 0) return { verdict: "unchecked", offsetMs: ownMs };
  const voters = votersAmong(readings, now);
  if (voters.length === 1) {
    const [peer, absent] = readings.toSorted((one, other) => other.receivedAt - one.receivedAt);
    return voteOfTwo(ownMs, peer!, absent);
  }
  const sorted = [ownMs, ...voters.map(({ offsetMs }) => offsetMs)].sort((one, other) => one - other);
  const middle = (sorted.length - 1) / 2;
  return decided(ownMs, clamp(ownMs, sorted[Math.floor(middle)]!, sorted[Math.ceil(middle)]!));
}

function votersAmong(readings: readonly Reading[], now: number): readonly Reading[] {
  const present = readings.filter(({ receivedAt }) => now - receivedAt < absentAfterMs);
  return present.length > 0 ? present : readings;
}

function voteOfTwo(ownMs: number, { offsetMs: peerMs, sample }: Reading, absent: Reading | undefined): Vote {
  const majorityMs = absent && [ownMs, peerMs].find((offsetMs) => agree(offsetMs, absent.offsetMs));
  if (agree(ownMs, peerMs)) return { verdict: "confirmed", offsetMs: ownMs, majorityMs };
  // An old reading drifts with the clock of the node that keeps it, so both nodes must come to the same result.
  const peerMajorityMs = peerMs + sample.majorityTime - sample.wallTime;
  if (majorityMs !== undefined && agree(majorityMs, peerMajorityMs)) return decided(ownMs, majorityMs);
  return { verdict: "disputed", offsetMs: Math.max(ownMs, peerMs), majorityMs, spreadMs: Math.abs(ownMs - peerMs) };
}

function decided(ownMs: number, majorityMs: number): Vote {
  if (Math.abs(ownMs - majorityMs) <= ownErrorMsMax) return { verdict: "confirmed", offsetMs: ownMs, majorityMs };
  return { verdict: "overruled", offsetMs: majorityMs, majorityMs };
}

function agree(oneMs: number, otherMs: number): boolean {
  return Math.abs(oneMs - otherMs) <= agreementMs;
}

function onWire(time: number): number {
  return clamp(Math.round(time), 0, Number.MAX_SAFE_INTEGER);
}

function clamp(value: number, least: number, greatest: number): number {
  return Math.min(Math.max(value, least), greatest);
}
