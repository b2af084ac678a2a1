// The interface by which the host agent starts operating-system processes and signals them. real-processes.ts
// implements it; tests have a fake. A handle belongs to one started process. After its exit a signal does nothing, so a
// process ID that the system has reused is never signalled.

export interface ProcessSpec {
  /** The name within the cluster, such as "node-1". */
  readonly name: string;
  /** The zone whose failure takes the process down; null if there is none. */
  readonly zone: string | null;
  /** The region whose failure takes the process down, in a cluster with several. */
  readonly region?: string;
  /** The kind of process, such as "storage-node", which determines the shutdown order. */
  readonly kind: string;
  readonly command: string;
  readonly arguments: readonly string[];
  /** The host:port of its admin API, which has GET /health and POST /faults. */
  readonly admin?: string;
  /** The HOST:PORTs of a router that its clients use directly, which a planned restart keeps open. */
  readonly clientPorts?: readonly string[];
  /** Variables that are added to the agent's own environment. */
  readonly environment?: Readonly<Record<string, string>>;
  /** The file to which its output is appended. By default it goes to the agent's own output. */
  readonly logFile?: string;
  /** The file that holds its process ID while it runs, so that it can be found if the agent dies. */
  readonly pidFile?: string;
  /** "on-crash" restarts the process after an unexpected exit. */
  readonly restart?: "never" | "on-crash";
}

export type Signal = "SIGKILL" | "SIGTERM" | "SIGSTOP" | "SIGCONT";

export interface ProcessExit {
  readonly code: number | null;
  readonly signal: string | null;
  /** The reason why it could not be started, or had to be killed immediately. */
  readonly failure?: string;
  /** The last error line of its output, if there is one. */
  readonly lastErrorLine?: string | null;
}

export interface ProcessHandle {
  /** The process ID; undefined if the process could not be started, in which case `exited` is still called. */
  readonly pid: number | undefined;
  /** Sends a signal. Returns false if the process has already exited. */
  signal(signal: Signal): boolean;
  /** Only a process of its own with `clientPorts` has one. */
  readonly channel?: Channel;
}

/** Node's IPC channel to a process. A message can carry the handle of a socket. */
export interface Channel {
  send(message: object, handle: unknown, sent: (error: Error | null) => void): unknown;
  on(event: "message", listener: (message: unknown, handle: unknown) => void): this;
  on(event: "disconnect" | "exit", listener: () => void): this;
  off(event: "message", listener: (message: unknown, handle: unknown) => void): this;
  off(event: "disconnect" | "exit", listener: () => void): this;
}

/** The part of a storage node's data that a fault destroys or damages. */
export type DiskDamage = "everything" | "log" | "database";

/** The client ports of a router during its restart (real-held-ports.ts). */
export interface HeldPorts {
  /** The further arguments of the new process, with which it leaves the ports alone until `release`. */
  readonly arguments: readonly string[];
  /** `successor` is undefined if the new process has already ended. */
  release(successor: ProcessHandle | undefined): Promise<void>;
}

export interface Processes {
  /** False on Windows, which has no SIGSTOP and SIGCONT. */
  readonly canPause: boolean;
  /** Starts a process. `exited` is called exactly once, and never before `start` has returned. */
  start(spec: ProcessSpec, exited: (exit: ProcessExit) => void): ProcessHandle;
  /** Damages the data of a storage node that is down, and says how. Throws an Error that says why it could not. */
  damageDisk(spec: ProcessSpec, damage: DiskDamage): string;
}
