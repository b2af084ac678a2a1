// The interface of a three-node cluster whose failover is measured, and the settings that all such clusters share.

export interface FailoverCluster {
  readonly label: string;
  /** Waits until every node takes part in replication, and returns the node to kill: one that leads. */
  chooseVictim(): Promise<Victim>;
  stop(): Promise<void>;
}

export interface Victim {
  /** Ends the node with SIGKILL. It stays down until `restart`. */
  kill(): Promise<void>;
  /** Connects one of the writers through a process that survives the kill. */
  openWriter(writer: number): Writer;
  /** Restarts the node and waits until it has caught up, so that its start slows no measurement. */
  restart(): Promise<void>;
}

export interface Writer {
  /** Writes one item, and retries until the write is acknowledged. */
  write(): Promise<void>;
  close(): void;
}

/** The number of concurrent writers. In Azimuth each has its own table. */
export const writerCount = 9;
/** The limit on any wait: for a start, a recovery or a write. */
export const waitMsMax = 60_000;
