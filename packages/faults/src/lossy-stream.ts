// One direction of a TCP connection under packet loss, for real and simulated clusters. A message is one packet.
//
// As on Linux (RACK, RFC 8985), a lost packet is retransmitted one round trip after any later packet that gets through,
// because the acknowledgement of that one reveals the gap. Otherwise it waits for a timeout, which doubles each time.
// A busy connection therefore recovers much sooner than a quiet one. Messages leave in order, so a lost one blocks
// those behind it. There is no congestion control.
import type { Clock, Timer } from "@azimuth/foundation/clock.ts";

/** The least retransmission timeout of Linux, to which it adds the round trip. */
export const timeoutMinMs = 200;
/** Linux continues for 15 minutes, but the cluster's transport gives up after the 3 s that these timeouts take. */
export const timeoutsMax = 4;

export interface LossyStreamDeps {
  readonly clock: Pick<Clock, "now" | "after">;
  /** Decides whether a packet that is sent now is lost. */
  isLost(): boolean;
  roundTripMs(): number;
  /** Is called when the connection breaks. No waiting message is delivered after that. */
  broken(): void;
}

interface Packet {
  readonly deliver: () => void;
  hasArrived: boolean;
  timeouts: number;
  retransmission?: Timer;
}

export class LossyStream {
  readonly #deps: LossyStreamDeps;
  readonly #waiting: Packet[] = [];
  /** The lost packets that no later packet has revealed, each with the time at which its timeout ends. */
  readonly #timeoutAtByPacket = new Map<Packet, number>();

  constructor(deps: LossyStreamDeps) {
    this.#deps = deps;
  }

  /** The number of messages that wait. */
  get length(): number {
    return this.#waiting.length;
  }

  /** Runs `deliver` when this message and all before it have got through, which may be immediately. */
  send(deliver: () => void): void {
    const packet = { deliver, hasArrived: false, timeouts: 0 };
    this.#waiting.push(packet);
    this.#transmit(packet);
  }

  /** Delivers all waiting messages now. */
  flush(): void {
    for (const packet of this.#waiting) {
      packet.retransmission?.cancel();
      packet.hasArrived = true;
    }
    this.#timeoutAtByPacket.clear();
    this.#deliverInOrder();
  }

  /** Discards all waiting messages. */
  close(): void {
    for (const { retransmission } of this.#waiting.splice(0)) retransmission?.cancel();
    this.#timeoutAtByPacket.clear();
  }

  #transmit(packet: Packet): void {
    this.#timeoutAtByPacket.delete(packet);
    if (this.#deps.isLost()) return this.#awaitTimeout(packet);
    packet.hasArrived = true;
    this.#revealLosses();
    this.#deliverInOrder();
  }

  #awaitTimeout(packet: Packet): void {
    const { clock, roundTripMs, broken } = this.#deps;
    if (packet.timeouts === timeoutsMax) {
      this.close();
      return broken();
    }
    const timeoutMs = (timeoutMinMs + roundTripMs()) * 2 ** packet.timeouts;
    this.#timeoutAtByPacket.set(packet, clock.now() + timeoutMs);
    packet.retransmission = clock.after(timeoutMs, () => {
      packet.timeouts++;
      this.#transmit(packet);
    });
  }

  #revealLosses(): void {
    const { clock, roundTripMs } = this.#deps;
    for (const [packet, timeoutAt] of this.#timeoutAtByPacket) {
      const waitMs = roundTripMs();
      if (clock.now() + waitMs >= timeoutAt) continue;
      packet.retransmission?.cancel();
      packet.retransmission = clock.after(waitMs, () => this.#transmit(packet));
    }
    this.#timeoutAtByPacket.clear();
  }

  #deliverInOrder(): void {
    while (this.#waiting[0]?.hasArrived === true) this.#waiting.shift()?.deliver();
  }
}
