// The link to one peer process: the queue of messages to it, its connections, and when to dial again. What carries
// the bytes is up to the transport. Messages are encoded as they are sent, into the frame of the current turn; at
// the end of the turn the frame goes to the connection. While the connection has more than a window unwritten,
// frames are gathered instead, so that a slow peer gets fewer and larger ones. Both sides may have opened a
// connection: the one opened by the smaller name is used by both, any other stays as a spare.
//
// Invariants: at most one dial or retry pause is under way; without a connection and without a dial nothing is
// queued; `down` is called whenever messages of the current connection may have been lost, so that no request waits
// for an answer that was lost. Messages left on a connection that became a spare and then broke are noticed by
// timeouts only.
import type { Clock, Timer } from "@azimuth/foundation/clock.ts";
import type { Logger } from "@azimuth/foundation/logger.ts";
import { appendMessage } from "./encode-frame.ts";
import type { TransportLimits } from "./limits.ts";
import type { WireMessage } from "./messages.ts";
import { ProtobufWriter } from "./protobuf-writer.ts";

export interface Connection {
  /** Name of the process that opened it. */
  readonly opener: string;
  /** Identifies one run of the peer's process. */
  readonly incarnation: string;
  /** Hands over a frame; `written` is called once the socket has taken it, perhaps at once. */
  write(frame: Buffer, written: () => void): void;
  /** Breaks the connection. It reports no more. */
  destroy(): void;
}

export interface PeerLinkDeps {
  readonly peer: string;
  readonly clock: Clock;
  readonly log: Logger;
  readonly limits: TransportLimits;
  /** Begins to connect; ends in `attach` or `dialFailed`. */
  dial(endpoint: string): void;
  up(): void;
  down(): void;
}

const silentLooksMax = 4;

export class PeerLink {
  readonly #deps: PeerLinkDeps;
  readonly #writer = new ProtobufWriter();
  #frames: Buffer[] = [];
  #frameBytes = 0;
  /** Bytes the current connection has not taken yet; a new count begins with every change of connection. */
  #window = { unwritten: 0 };
  #flushScheduled = false;
  #connections: Connection[] = [];
  #current: Connection | undefined;
  #endpoint: string | undefined;
  #state: "idle" | "dialing" | "pausing" | "closed" = "idle";
  #failedDials = 0;
  #pause: Timer | undefined;
  /** Something was to be sent during the pause. */
  #wanted = false;
  #downScheduled = false;
  #droppedMessages = 0;
  /** Runs while there is a connection. */
  #silenceWatch: Timer | undefined;
  /** Something was sent that is answered, and nothing has come since. */
  #isAwaited = false;
  #silentLooks = 0;
  /** The connection has taken something since the last look. */
  #isMoving = false;
  /** Since when it cannot be reached, though it was before or should be. */
  #lostAt: number | undefined;

  constructor(deps: PeerLinkDeps) {
    this.#deps = deps;
  }

  get isConnected(): boolean {
    return this.#current !== undefined;
  }

  /** For how long the peer has been out of reach; undefined while connected, and before the first dial. */
  get lostMs(): number | undefined {
    return this.#lostAt === undefined ? undefined : this.#deps.clock.now() - this.#lostAt;
  }

  /** Nothing to remember it by: no route, no connection, no dial. */
  get isForgettable(): boolean {
    return this.#endpoint === undefined && this.#connections.length === 0 && this.#state === "idle";
  }

  get queuedBytes(): number {
    return this.#window.unwritten + this.#frameBytes + this.#writer.length;
  }

  setRoute(endpoint: string): void {
    if (endpoint === this.#endpoint) return;
    this.#endpoint = endpoint;
    this.#failedDials = 0;
    if (this.#state === "pausing") this.#endPause();
  }

  send(message: WireMessage): void {
    if (this.#state === "closed") return;
    if (this.#current === undefined && !this.#connecting()) {
      this.#lose(message);
      return;
    }
    if (this.#refuses(message)) return;
    if (message.kind === "request" || message.kind === "heartbeats") this.#isAwaited = true;
    appendMessage(this.#writer, message);
    if (this.#writer.length >= this.#deps.limits.frameBytes) this.#cutFrame();
    if (!this.#flushScheduled) {
      this.#flushScheduled = true;
      this.#deps.clock.defer(this.#flushLater);
    }
  }

  /** A connection with the peer, opened by either side, is ready. */
  attach(connection: Connection): void {
    if (this.#state === "closed") {
      connection.destroy();
      return;
    }
    // A connection opened by the peer leaves our own dial under way.
    if (this.#state === "pausing") this.#endPause();
    else if (connection.opener !== this.#deps.peer) this.#state = "idle";
    this.#failedDials = 0;
    this.#lostAt = undefined;
    const superseded = this.#connections.filter(
      (other) => other.incarnation !== connection.incarnation || other.opener === connection.opener,
    );
    this.#connections.push(connection);
    for (const other of superseded) {
      other.destroy();
      this.detach(other);
    }
    if (this.#current === undefined) {
      this.#current = this.#preferred();
      const { clock, limits } = this.#deps;
      this.#silenceWatch ??= clock.every(limits.silenceMsMax / silentLooksMax, () => this.#look());
      this.#deps.up();
    }
    const preferred = this.#preferred();
    if (preferred !== this.#current) this.#window = { unwritten: 0 };
    this.#current = preferred;
    this.#flush();
  }

  /** Something came from the peer. */
  heard(): void {
    this.#isAwaited = false;
    this.#silentLooks = 0;
  }

  /** A connection broke. */
  detach(connection: Connection): void {
    const position = this.#connections.indexOf(connection);
    if (position < 0) return;
    this.#connections.splice(position, 1);
    if (this.#current !== connection) return;
    this.#current = undefined;
    this.#window = { unwritten: 0 };
    this.#discard();
    if (this.#connections.length === 0) {
      this.#lostAt = this.#deps.clock.now();
      this.#endWatch();
    }
    this.#deps.down();
    if (this.#current !== undefined || this.#connections.length === 0) return;
    this.#current = this.#preferred();
    this.#deps.up();
  }

  /** Breaks every connection; a new one is made when there is something to send. */
  disconnect(): void {
    const sparesFirst = this.#connections.toSorted((left, right) => this.#isCurrent(left) - this.#isCurrent(right));
    for (const connection of sparesFirst) {
      connection.destroy();
      this.detach(connection);
    }
  }

  /** Connects without anything to send, so that `lostMs` tells of now. */
  probe(): void {
    if (this.#current === undefined) this.#connecting();
  }

  dialFailed(): void {
    if (this.#state !== "dialing") return;
    this.#state = "idle";
    if (this.#current !== undefined) return;
    const { clock, limits } = this.#deps;
    this.#state = "pausing";
    this.#wanted = false;
    const pauseMs = Math.min(limits.retryPauseMaxMs, limits.retryPauseMinMs * 2 ** this.#failedDials);
    this.#failedDials++;
    this.#lostAt ??= clock.now();
    this.#pause = clock.after(pauseMs, () => {
      this.#endPause();
      if (this.#wanted) this.#connecting();
    });
    this.#discard();
    this.#deps.down();
  }

  close(): void {
    this.#flush();
    this.#pause?.cancel();
    this.#endWatch();
    this.#state = "closed";
    this.#discard();
    this.#current = undefined;
    for (const connection of this.#connections.splice(0)) connection.destroy();
  }

  /**
   * Silence is counted in looks, not by the clock: after this process has stood still one look follows, and then what
   * has come meanwhile is read. Nor is a peer silent that still takes what has long been waiting for it.
   */
  #look(): void {
    if (this.#isMoving && this.#window.unwritten > 0) this.#silentLooks = 0;
    this.#isMoving = false;
    if (!this.#isAwaited || ++this.#silentLooks <= silentLooksMax) return;
    this.#deps.log.warn("a peer does not answer: breaking the connection", { peer: this.#deps.peer });
    this.heard();
    this.disconnect();
  }

  #endWatch(): void {
    this.#silenceWatch?.cancel();
    this.#silenceWatch = undefined;
    this.heard();
  }

  readonly #flushLater = (): void => {
    this.#flushScheduled = false;
    this.#flush();
  };

  #flush(): void {
    const connection = this.#current;
    if (connection === undefined) return;
    const unwrittenBytesMax = this.#deps.limits.unwrittenBytesMax;
    const window = this.#window;
    while (this.queuedBytes > window.unwritten && window.unwritten < unwrittenBytesMax) {
      if (this.#frames.length === 0) this.#cutFrame();
      const frame = this.#frames.shift() as Buffer;
      this.#frameBytes -= frame.length;
      window.unwritten += frame.length;
      connection.write(frame, () => {
        this.#writer.giveBack(frame);
        if (this.#window !== window) return;
        this.#isMoving = true;
        window.unwritten -= frame.length;
        if (!this.#flushScheduled) this.#flush();
      });
    }
  }

  #cutFrame(): void {
    const frame = this.#writer.take();
    this.#frames.push(frame);
    this.#frameBytes += frame.length;
  }

  #discard(): void {
    this.#writer.take();
    this.#frames = [];
    this.#frameBytes = 0;
  }

  /** Starts a dial if none is under way and one may start now; false when what is sent now would be lost. */
  #connecting(): boolean {
    if (this.#state === "dialing") return true;
    if (this.#state === "pausing") this.#wanted = true;
    if (this.#state !== "idle" || this.#endpoint === undefined) return false;
    this.#state = "dialing";
    this.#deps.dial(this.#endpoint);
    return true;
  }

  #endPause(): void {
    this.#pause?.cancel();
    this.#pause = undefined;
    this.#state = "idle";
  }

  /** True when the queue is too long for this message; far too long, and the connection is broken. */
  #refuses(message: WireMessage): boolean {
    const { limits, log, peer } = this.#deps;
    const queuedBytes = this.queuedBytes;
    if (queuedBytes < limits.queueBytesForRaftMax) {
      this.#droppedMessages = 0;
      return false;
    }
    if (message.kind === "raft" || message.kind === "heartbeats") {
      if (this.#droppedMessages++ === 0) log.warn("a peer is slow: dropping Raft messages", { peer, queuedBytes });
      return true;
    }
    if (queuedBytes < limits.queueBytesMax) return false;
    log.warn("a peer is too slow: breaking the connection", { peer, queuedBytes });
    const connection = this.#current;
    if (connection === undefined) {
      this.#discard();
      this.#lose(message);
      return true;
    }
    connection.destroy();
    this.detach(connection);
    return true;
  }

  /** Drops a message for want of a connection. A request that waits for an answer is told at the end of the turn. */
  #lose(message: WireMessage): void {
    if (message.kind !== "request" || this.#downScheduled) return;
    this.#downScheduled = true;
    this.#deps.clock.defer(() => {
      this.#downScheduled = false;
      if (this.#state !== "closed") this.#deps.down();
    });
  }

  #isCurrent(connection: Connection): number {
    return Number(connection === this.#current);
  }

  #preferred(): Connection | undefined {
    let best: Connection | undefined;
    for (const connection of this.#connections) {
      if (best === undefined || connection.opener < best.opener) best = connection;
    }
    return best;
  }
}
