// Every limit of the connections between processes: sizes of frames and queues, periods of pings, dials and retries.

export interface TransportLimits {
  /** A frame is closed once it holds this many bytes; a message is never divided, so one frame may be larger. */
  readonly frameBytes: number;
  /** The largest frame that is accepted. */
  readonly frameBytesMax: number;
  /** Bytes given to a stream and not yet taken by its socket, before later messages are gathered instead. */
  readonly unwrittenBytesMax: number;
  /** Bytes queued for one peer before Raft messages, which are repeated anyway, are dropped. */
  readonly queueBytesForRaftMax: number;
  /** Bytes queued for one peer before its connection is broken. */
  readonly queueBytesMax: number;
  readonly dialTimeoutMs: number;
  /** The first pause after a failed dial; it doubles up to the longest. */
  readonly retryPauseMinMs: number;
  readonly retryPauseMaxMs: number;
  /**
   * A peer that owes us something and says nothing for this long is given up. Only time counts in which this process
   * runs: one that stood still itself has others' messages to read first.
   */
  readonly silenceMsMax: number;
  /**
   * Connections on which no answer is awaited are pinged this often, and given up when a ping is unanswered this
   * long.
   */
  readonly pingPeriodMs: number;
  readonly pingTimeoutMs: number;
  /** A connection without a stream is closed after this. */
  readonly idleMs: number;
  /** How long an ended connection may take to hand over what was written last. */
  readonly closeTimeoutMs: number;
  /** Bytes that a peer may send before this process has taken them. */
  readonly windowBytes: number;
  /** The longest HTTP/2 frame that is accepted; frames between our own processes mostly fit into one. */
  readonly dataFrameBytesMax: number;
  readonly headerBytesMax: number;
  /** Answers to a peer's pings and settings that its socket has not taken. */
  readonly waitingAnswersMax: number;
}

export const defaultTransportLimits: TransportLimits = {
  frameBytes: 1 << 20,
  frameBytesMax: 64 << 20,
  unwrittenBytesMax: 2 << 20,
  queueBytesForRaftMax: 32 << 20,
  queueBytesMax: 128 << 20,
  dialTimeoutMs: 3000,
  retryPauseMinMs: 50,
  retryPauseMaxMs: 1000,
  silenceMsMax: 3000,
  pingPeriodMs: 5000,
  pingTimeoutMs: 15_000,
  idleMs: 10_000,
  closeTimeoutMs: 1000,
  windowBytes: 2 << 20,
  dataFrameBytesMax: 512 << 10,
  headerBytesMax: 16 << 10,
  waitingAnswersMax: 1000,
};
