// Injects network faults between this process and some of its peers: delay, packet loss and one-way partitions. A lane
// is one direction of one connection. Frames leave it in the order in which they entered, as on TCP, so a late frame
// blocks those behind it. A lost frame is retransmitted with exponential backoff, and the connection breaks after too
// many retransmissions. While no fault applies to the peer, a frame passes immediately. Partitions in both directions
// are in network-partition.ts.
import type { ActiveFaults } from "@azimuth/faults/active-faults.ts";
import type { Clock, Timer } from "@azimuth/foundation/clock.ts";
import type { Random } from "@azimuth/foundation/random.ts";
import type { Address } from "./transport.ts";

/** The first retransmission timeout, as on Linux. */
const firstRetransmitMs = 200;
/**
 * The limit of retransmissions. Linux continues for 15 minutes, but here a peer is disconnected after seconds of
 * silence.
 */
const retransmitsMax = 4;

export interface FaultyNetworkDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly faults: ActiveFaults;
}

interface LateFrame {
  readonly at: number;
  readonly deliver: () => void;
}

/** The time after which a frame that is never delivered breaks its connection. */
const giveUpMs = firstRetransmitMs * (2 ** retransmitsMax - 1);

export class FaultyNetwork {
  readonly #deps: FaultyNetworkDeps;
  readonly #lanes = new Set<Lane>();

  constructor(deps: FaultyNetworkDeps) {
    this.#deps = deps;
    deps.faults.onChange(() => {
      for (const lane of this.#lanes) lane.changed();
    });
  }

  /** Creates a lane. `broken` runs when a frame has exhausted its retransmissions. */
  lane(peer: Address, broken: () => void): Lane {
    const lane = new Lane(this.#deps, peer, broken, () => this.#lanes.delete(lane));
    this.#lanes.add(lane);
    return lane;
  }

  /** The peers that this process can receive from but not send to. */
  get deafPeers(): readonly Address[] {
    return this.#deps.faults.of("cut").flatMap(({ fault, peers = [] }) => (fault.oneWay === true ? peers : []));
  }
}

export class Lane {
  readonly #deps: FaultyNetworkDeps;
  readonly #peer: Address;
  readonly #broken: () => void;
  readonly #closed: () => void;
  #late: LateFrame[] = [];
  #timer: Timer | undefined;

  constructor(deps: FaultyNetworkDeps, peer: Address, broken: () => void, closed: () => void) {
    this.#deps = deps;
    this.#peer = peer;
    this.#broken = broken;
    this.#closed = closed;
  }

  /** The number of delayed frames. */
  get length(): number {
    return this.#late.length;
  }

  /** Runs `deliver` immediately or after the frame's delay. It never runs if the lane is closed first. */
  pass(deliver: () => void): void {
    const { clock, faults } = this.#deps;
    if (!faults.anyActive && this.#late.length === 0) return deliver();
    const pauseMs = this.#delayMs();
    const retransmitMs = this.#retransmitMs();
    if (pauseMs === 0 && retransmitMs === 0 && this.#late.length === 0) return deliver();
    const at = Math.max(this.#late.at(-1)?.at ?? 0, clock.now() + pauseMs + (retransmitMs ?? giveUpMs));
    this.#late.push({ at, deliver: retransmitMs === undefined ? this.#broken : deliver });
    if (this.#late.length === 1) this.#wait();
  }

  /** Delivers the delayed frames immediately if their fault has ended. */
  changed(): void {
    if (this.#late.length === 0 || this.#isFaulty()) return;
    this.#timer?.cancel();
    for (const { deliver } of this.#late.splice(0)) deliver();
  }

  close(): void {
    this.#timer?.cancel();
    this.#late = [];
    this.#closed();
  }

  #isFaulty(): boolean {
    const { faults } = this.#deps;
    return [...faults.of("delay"), ...faults.of("loss")].some(({ peers }) => peers?.includes(this.#peer));
  }

  #delayMs(): number {
    const { faults, random } = this.#deps;
    let delayMs = 0;
    for (const { fault: { ms, jitterMs = 0 }, peers } of faults.of("delay")) {
      if (peers?.includes(this.#peer)) delayMs += Math.max(0, ms + (2 * random.next() - 1) * jitterMs);
    }
    return delayMs;
  }

  /** Returns the time until a transmission succeeds, or undefined if none does. */
  #retransmitMs(): number | undefined {
    const { faults, random } = this.#deps;
    let waitMs = 0;
    for (const { fault: { percent }, peers } of faults.of("loss")) {
      if (!peers?.includes(this.#peer)) continue;
      for (let retransmits = 0; random.chance(percent / 100); retransmits++) {
        if (retransmits === retransmitsMax) return undefined;
        waitMs += firstRetransmitMs * 2 ** retransmits;
      }
    }
    return waitMs;
  }

  #wait(): void {
    this.#timer?.cancel();
    const next = this.#late[0];
    if (next === undefined) return;
    const { clock } = this.#deps;
    this.#timer = clock.after(Math.max(0, next.at - clock.now()), () => {
      // Node's timers may fire slightly early.
      const now = clock.now() + 1;
      while (this.#late[0] !== undefined && this.#late[0].at <= now) this.#late.shift()?.deliver();
      this.#wait();
    });
  }
}
