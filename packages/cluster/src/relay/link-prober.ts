// Chooses the path to one peer whose direct link is suspect. In each round it sends a probe directly, and through other
// nodes. A relay wins the round if its acknowledgement arrives long before the direct one. It is used after two wins,
// and until the direct link has been good for several seconds. The prober then ends.
//
// A peer that is dead, paused or slow itself responds no better through a relay, so it gets none.
import type { Clock, Timer } from "@azimuth/foundation/clock.ts";

export interface LinkProberDeps {
  readonly clock: Clock;
  /** Returns the nodes to try as relays in a round, or undefined if the peer has left the cluster. */
  candidates(round: number): readonly string[] | undefined;
  /** Sends a probe through a relay, or directly. */
  send(round: number, relay: string | undefined): void;
  relayChanged(): void;
  ended(): void;
}

interface Round {
  readonly sentAt: number;
  hasDirectResponse: boolean;
  hasRelayedResponse: boolean;
}

const roundMs = 250;
/** The rounds without any response after which a peer is probably dead, and the pause between rounds from then on. */
const unansweredRoundsMax = 8;
const deadRoundMs = 2000;
/** A relay wins if the direct round trip takes this much more than twice the relayed one. */
export const slowLinkMarginMs = 100;
const winsMin = 2;
/** The consecutive direct responses that clear a link against which no relay has won, and any other link. */
const goodRoundsMin = 4;
const goodRoundsAfterWinMin = 20;
/** The rounds without a response through the chosen relay after which it is given up. */
const relaySilentRoundsMax = 4;
/** The traffic in one round that may by itself delay a probe. A relay would be delayed by it just as much. */
const busyBytesMin = 256 << 10;

export class LinkProber {
  /** The node through which messages go now, if any. */
  relay: string | undefined;
  /** Whether the path has changed, and no direct probe has been acknowledged since. */
  isUnproven = false;
  readonly #deps: LinkProberDeps;
  readonly #roundByNumber = new Map<number, Round>();
  #timer: Timer | undefined;
  #round = 0;
  /** The rounds during which the last response arrived directly, and through a relay. */
  #lastDirectRound = 0;
  #lastRelayedRound = 0;
  #wins = 0;
  #goodRounds = 0;
  #bytes = 0;
  #lastBusyRound = -Infinity;

  constructor(deps: LinkProberDeps) {
    this.#deps = deps;
    this.#schedule(0);
  }

  /** Whether the peer responds directly, so that it can be a relay to others. */
  get respondsDirectly(): boolean {
    return this.relay === undefined && this.#goodRounds > 0 && this.#round - this.#lastDirectRound <= 1;
  }

  /** Counts bytes that have crossed the direct link. */
  noteTraffic(bytes: number): void {
    this.#bytes += bytes;
    if (this.#bytes >= busyBytesMin) this.#lastBusyRound = this.#round;
  }

  acknowledged(number: number, relay: string | undefined): void {
    const round = this.#roundByNumber.get(number);
    if (round === undefined) return;
    if (this.#seemsDead()) this.#schedule(roundMs);
    if (relay === undefined) {
      round.hasDirectResponse = true;
      this.isUnproven = false;
      this.#lastDirectRound = this.#round;
      this.#goodRounds++;
    } else if (!round.hasRelayedResponse) {
      round.hasRelayedResponse = true;
      this.#lastRelayedRound = this.#round;
      const { clock } = this.#deps;
      clock.after(clock.now() - round.sentAt + slowLinkMarginMs, () => this.#judge(number, relay));
    }
  }

  /** Returns to the direct link, and discards the evidence against it. */
  reset(): void {
    this.#wins = 0;
    this.#roundByNumber.clear();
    this.#use(undefined);
  }

  stop(): void {
    this.#timer?.cancel();
    this.#roundByNumber.clear();
  }

  #schedule(delayMs: number): void {
    this.#timer?.cancel();
    this.#timer = this.#deps.clock.after(delayMs, () => this.#beginRound());
  }

  #beginRound(): void {
    const round = ++this.#round;
    const candidates = this.#deps.candidates(round);
    const isCleared = this.#goodRounds >= (this.#wins === 0 ? goodRoundsMin : goodRoundsAfterWinMin);
    if (isCleared || candidates === undefined) {
      this.reset();
      return this.#deps.ended();
    }
    if (round - this.#lastRelayedRound > relaySilentRoundsMax) this.#use(undefined);
    this.#bytes = 0;
    this.#roundByNumber.delete(round - unansweredRoundsMax);
    const sentAt = this.#deps.clock.now();
    this.#roundByNumber.set(round, { sentAt, hasDirectResponse: false, hasRelayedResponse: false });
    this.#deps.send(round, undefined);
    for (const relay of this.relay === undefined ? candidates : [this.relay]) this.#deps.send(round, relay);
    this.#schedule(this.#seemsDead() ? deadRoundMs : roundMs);
  }

  #seemsDead(): boolean {
    return this.#round - Math.max(this.#lastDirectRound, this.#lastRelayedRound) > unansweredRoundsMax;
  }

  #judge(number: number, relay: string): void {
    const round = this.#roundByNumber.get(number);
    if (round === undefined || round.hasDirectResponse) return;
    const isBusy = this.#lastBusyRound >= number - 1 && this.#round - this.#lastDirectRound <= goodRoundsMin;
    if (isBusy) return;
    this.#goodRounds = 0;
    if (++this.#wins >= winsMin) this.#use(this.relay ?? relay);
  }

  #use(relay: string | undefined): void {
    if (relay === this.relay) return;
    this.relay = relay;
    this.isUnproven = true;
    this.#deps.relayChanged();
  }
}
