// Makes the network between this process and some of its peers slow, lossy or deaf in one direction, as the faults that
// strike this process say. A lane is one direction of one connection. Frames leave it in the order in which they came,
// as on TCP: a frame that is late holds up those behind it. A lost frame is sent again after a pause that doubles each
// time, and the connection breaks when that has happened too often. While no fault concerns the peer, a frame passes at
// once. A cut in both directions is the work of network-partition.ts.
import type { ActiveFaults } from "@azimuth/faults/active-faults.ts";
import type { Clock, Timer } from "@azimuth/foundation/clock.ts";
import type { Random } from "@azimuth/foundation/random.ts";
import type { Address } from "./transport.ts";

/** As Linux does it: the first pause before a packet is sent again. */
const firstRepeatMs = 200;
/** Linux repeats for a quarter of an hour. Here a peer that is silent for seconds is given up anyway. */
const repeatsMax = 4;

export interface FaultyNetworkDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly faults: ActiveFaults;
}

interface LateFrame {
  readonly at: number;
  readonly deliver: () => void;
}

/** How long a frame waits that is given up. */
const lostForGoodMs = firstRepeatMs * (2 ** repeatsMax - 1);

export class FaultyNetwork {
  readonly #deps: FaultyNetworkDeps;
  readonly #lanes = new Set<Lane>();

  constructor(deps: FaultyNetworkDeps) {
    this.#deps = deps;
    deps.faults.onChange(() => {
      for (const lane of this.#lanes) lane.changed();
    });
  }

  /** `broken` runs when too much was lost. */
  lane(peer: Address, broken: () => void): Lane {
    const lane = new Lane(this.#deps, peer, broken, () => this.#lanes.delete(lane));
    this.#lanes.add(lane);
    return lane;
  }

  /** Peers that this process hears, but that do not hear it. */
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

  /** Frames that are on their way. */
  get length(): number {
    return this.#late.length;
  }

  /** Runs `deliver` at once, or when the frame has come through; never, when the lane is closed before. */
  pass(deliver: () => void): void {
    const { clock, faults } = this.#deps;
    if (!faults.anyActive && this.#late.length === 0) return deliver();
    const pauseMs = this.#delayMs();
    const repeatedMs = this.#repeatedMs();
    if (pauseMs === 0 && repeatedMs === 0 && this.#late.length === 0) return deliver();
    const at = Math.max(this.#late.at(-1)?.at ?? 0, clock.now() + pauseMs + (repeatedMs ?? lostForGoodMs));
    this.#late.push({ at, deliver: repeatedMs === undefined ? this.#broken : deliver });
    if (this.#late.length === 1) this.#wait();
  }

  /** What is on its way arrives at once when its fault has ended. */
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

  /** How long it takes until a copy arrives; undefined: none does. */
  #repeatedMs(): number | undefined {
    const { faults, random } = this.#deps;
    let waitMs = 0;
    for (const { fault: { percent }, peers } of faults.of("loss")) {
      if (!peers?.includes(this.#peer)) continue;
      for (let repeats = 0; random.chance(percent / 100); repeats++) {
        if (repeats === repeatsMax) return undefined;
        waitMs += firstRepeatMs * 2 ** repeats;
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
      // A timer of Node may come a moment early.
      const now = clock.now() + 1;
      while (this.#late[0] !== undefined && this.#late[0].at <= now) this.#late.shift()?.deliver();
      this.#wait();
    });
  }
}
