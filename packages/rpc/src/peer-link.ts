// The link to one peer process: its send queue, its connections, and when to redial. The transport supplies the
// connections. Messages are encoded as they are sent, into the frame of the current turn of the event loop; at the end
// of the turn the frame is written. While the connection has `unwrittenBytesMax` or more unwritten, messages are queued
// instead, so that a slow peer gets fewer and larger frames. Both sides may have opened a connection: both use the one
// opened by the process with the smaller name, and any other is a spare.
//
// Invariants: at most one dial or retry pause is in progress; without a connection or a dial nothing is queued; `down`
// is called whenever messages of the current connection may have been lost, so that no request waits for a lost
// response. If a connection becomes a spare and then breaks, only timeouts reveal the messages lost on it.
import type { Clock, Timer } from "@azimuth/foundation/clock.ts";
import type { Logger } from "@azimuth/foundation/logger.ts";
import { appendMessage } from "./encode-frame.ts";
import type { TransportLimits } from "./limits.ts";
import type { WireMessage } from "./messages.ts";
import { ProtobufWriter } from "./protobuf-writer.ts";

export interface Connection {
  /** The name of the process that opened the connection. */
  readonly opener: string;
  /** The id of the current run of the peer's process. */
  readonly incarnation: string;
  /** Writes a frame. Calls `written` once the socket has taken it, possibly synchronously. */
  write(frame: Buffer, written: () => void): void;
  /** Breaks the connection, which then reports no more events. */
  destroy(): void;
}

export interface PeerLinkDeps {
  readonly peer: string;
  readonly clock: Clock;
  readonly log: Logger;
  readonly limits: TransportLimits;
  /** Starts to connect. The attempt ends in `attach` or `dialFailed`. */
  dial(endpoint: string): void;
  up(): void;
  down(): void;
}

const silentChecksMax = 4;

export class PeerLink {
  readonly #deps: PeerLinkDeps;
  readonly #writer = new ProtobufWriter();
  #frames: Buffer[] = [];
  #frameBytes = 0;
  /** The bytes that the current connection has not written yet. Each change of connection starts a new count. */
  #window = { unwritten: 0 };
  #flushScheduled = false;
  #connections: Connection[] = [];
  #current: Connection | undefined;
  #endpoint: string | undefined;
  #state: "idle" | "dialing" | "pausing" | "closed" = "idle";
  #failedDials = 0;
  #pause: Timer | undefined;
  /** True if something was to be sent during the retry pause. */
  #isDialWanted = false;
  #downScheduled = false;
  #droppedMessages = 0;
  /** The timer that checks for silence while there is a connection. */
  #silenceWatch: Timer | undefined;
  /** True if a message that expects a response was sent, and nothing has arrived since. */
  #awaitsResponse = false;
  #silentChecks = 0;
  #checksSinceHeard = 0;
  /** True if the connection has completed a write since the last silence check. */
  #hasWritten = false;
  /** The time at which the peer became unreachable. */
  #lostAt: number | undefined;

  constructor(deps: PeerLinkDeps) {
    this.#deps = deps;
  }

  get isConnected(): boolean {
    return this.#current !== undefined;
  }

  /** The time for which the peer has been unreachable. It is undefined while connected, and before the first dial. */
  get lostMs(): number | undefined {
    return this.#lostAt === undefined ? undefined : this.#deps.clock.now() - this.#lostAt;
  }

  /** True if nothing has arrived for so long that the connection may be dead, although no response is due. */
  get isIdle(): boolean {
    return this.#checksSinceHeard >= silentChecksMax;
  }

  /** True if the link has no state worth keeping: no route, no connection and no dial. */
  get isForgettable(): boolean {
    return this.#endpoint === undefined && this.#connections.length === 0 && this.#state === "idle";
  }

  get queuedBytes(): number {
    return this.#window.unwritten + this.#frameBytes + this.#writer.length;
  }

  setRoute(endpoint: string): void {
    if (endpoint === (this.#endpoint ?? "")) return;
    this.#endpoint = endpoint === "" ? undefined : endpoint;
    this.#failedDials = 0;
    if (this.#state === "pausing") this.#endPause();
  }

  send(message: WireMessage): void {
    if (this.#state === "closed") return;
    if (this.#current === undefined && !this.#ensureDialing()) {
      this.#lose(message);
      return;
    }
    if (this.#rejects(message)) return;
    if (message.kind === "request" || message.kind === "heartbeats") this.#awaitsResponse = true;
    appendMessage(this.#writer, message);
    if (this.#writer.length >= this.#deps.limits.frameBytes) this.#finishFrame();
    if (!this.#flushScheduled) {
      this.#flushScheduled = true;
      this.#deps.clock.defer(this.#flushLater);
    }
  }

  /** Adds an established connection, which either side may have opened. */
  attach(connection: Connection): void {
    if (this.#state === "closed") {
      connection.destroy();
      return;
    }
    // A connection that the peer opened does not end our own dial.
    if (this.#state === "pausing") this.#endPause();
    else if (connection.opener !== this.#deps.peer) this.#state = "idle";
    this.#failedDials = 0;
    this.#lostAt = undefined;
    this.#checksSinceHeard = 0;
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
      this.#silenceWatch ??= clock.every(limits.silenceMsMax / silentChecksMax, () => this.#checkSilence());
      this.#deps.up();
    }
    const preferred = this.#preferred();
    if (preferred !== this.#current) this.#window = { unwritten: 0 };
    this.#current = preferred;
    this.#flush();
  }

  /** Records that something arrived from the peer. */
  heard(): void {
    this.#checksSinceHeard = 0;
    this.#awaitsResponse = false;
    this.#silentChecks = 0;
  }

  /** Removes a connection that broke. */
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
      this.#stopSilenceWatch();
    }
    this.#deps.down();
    if (this.#current !== undefined || this.#connections.length === 0) return;
    this.#current = this.#preferred();
    this.#deps.up();
  }

  /** Breaks every connection. A new one is dialed when there is something to send. */
  disconnect(): void {
    const sparesFirst = this.#connections.toSorted((left, right) => this.#isCurrent(left) - this.#isCurrent(right));
    for (const connection of sparesFirst) {
      connection.destroy();
      this.detach(connection);
    }
  }

  /** Dials even though there is nothing to send, so that `lostMs` stays current. */
  probe(): void {
    if (this.#current === undefined) this.#ensureDialing();
  }

  dialFailed(): void {
    if (this.#state !== "dialing") return;
    this.#state = "idle";
    if (this.#current !== undefined) return;
    const { clock, limits } = this.#deps;
    this.#state = "pausing";
    this.#isDialWanted = false;
    const pauseMs = Math.min(limits.retryPauseMaxMs, limits.retryPauseMinMs * 2 ** this.#failedDials);
    this.#failedDials++;
    this.#lostAt ??= clock.now();
    this.#pause = clock.after(pauseMs, () => {
      this.#endPause();
      if (this.#isDialWanted) this.#ensureDialing();
    });
    this.#discard();
    this.#deps.down();
  }

  close(): void {
    this.#flush();
    this.#pause?.cancel();
    this.#stopSilenceWatch();
    this.#state = "closed";
    this.#discard();
    this.#current = undefined;
    for (const connection of this.#connections.splice(0)) connection.destroy();
  }

  /**
   * Disconnects a silent peer. Silence is counted in checks, not by the clock: after this process has stalled, only one
   * check runs before the input is read. A peer that is still consuming a backlog of writes does not count as silent.
   */
  #checkSilence(): void {
    this.#checksSinceHeard++;
    if (this.#hasWritten && this.#window.unwritten > 0) this.#silentChecks = 0;
    this.#hasWritten = false;
    if (!this.#awaitsResponse || ++this.#silentChecks <= silentChecksMax) return;
    this.#deps.log.warn("a peer does not respond: breaking the connection", { peer: this.#deps.peer });
    this.heard();
    this.disconnect();
  }

  #stopSilenceWatch(): void {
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
      if (this.#frames.length === 0) this.#finishFrame();
      const frame = this.#frames.shift() as Buffer;
      this.#frameBytes -= frame.length;
      window.unwritten += frame.length;
      connection.write(frame, () => {
        this.#writer.giveBack(frame);
        if (this.#window !== window) return;
        this.#hasWritten = true;
        window.unwritten -= frame.length;
        if (!this.#flushScheduled) this.#flush();
      });
    }
  }

  #finishFrame(): void {
    const frame = this.#writer.take();
    this.#frames.push(frame);
    this.#frameBytes += frame.length;
  }

  #discard(): void {
    this.#writer.take();
    this.#frames = [];
    this.#frameBytes = 0;
  }

  /** Starts a dial if none is in progress and one may start now. Returns false if a message sent now would be lost. */
  #ensureDialing(): boolean {
    if (this.#state === "dialing") return true;
    if (this.#state === "pausing") this.#isDialWanted = true;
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

  /** Returns true if the queue is too long for this message. Above `queueBytesMax` it also breaks the connection. */
  #rejects(message: WireMessage): boolean {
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

  /** Drops a message because there is no connection. For a request, `down` is called at the end of the turn. */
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
