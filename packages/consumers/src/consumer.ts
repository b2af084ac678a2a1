// The interface of a consumer: something that receives every change of a table, such as a function or another stream.
// Workers (worker.ts) read for it, with these guarantees:
//
//   - each record is delivered at least once; after a failure the last ones may be delivered again;
//   - the records of one item are delivered in order, because a shard is read after its parent.
import type { Entry, StreamSource } from "./stream-source.ts";

export interface Consumer {
  /** The name under which the consumer's checkpoints are stored. */
  readonly id: string;
  readonly source: StreamSource;
  /** Called when this process begins to read a shard. */
  open(shard: string): ShardHandler;
}

export interface ShardHandler {
  /** The preferred number of records per call of `take`. */
  readonly wanted: number;
  /**
   * Handles one or more records, and returns how many of the first ones are finished. Those are checkpointed and not
   * delivered again; the rest are redelivered, followed by newer ones. 0 means that the handler is waiting for more
   * records or will retry later.
   */
  take(entries: readonly Entry[], given: Given): Promise<number>;
  /** Called when this process no longer reads the shard. */
  close?(): void;
}

/** The context of one delivery. */
export interface Given {
  /** Whether these are the shard's last records. */
  readonly isEnd: boolean;
  /** Returns false if another worker may have taken the shard, in which case no new work should start. */
  isHeld(): boolean;
}
