// Kills, stops and freezes containers by signalling their processes, without access to Docker. A container's restart
// policy starts it again as soon as its main process exits, so a container that must stay down is kept frozen:
//
// - A kill freezes the old run, which then flushes and answers nothing, as after a power loss. It is killed at the end.
// - A stop lets the old run exit, and freezes the next.
import type { Clock, Timer } from "@azimuth/foundation/clock.ts";
import type { StopSignal } from "@azimuth/harness/programs/program.ts";
import type { ContainerAction, ContainerState } from "@azimuth/zonal-service/containers/protocol.ts";
import type { ContainerProcess, ProcessTable } from "./process-table.ts";
import type { Peer } from "./tcp-peers.ts";

interface Container {
  /** Undefined until it has been seen. */
  zone?: string;
  processes: readonly ContainerProcess[];
  /** The id of its main process. */
  run: string | null;
  addresses: readonly string[];
  isFrozen: boolean;
  /** Whether it waits for its first start. Only that start lets it run. */
  isNew: boolean;
  /** The run that is shutting down, and the run that has been killed. */
  stopping?: string | null;
  killed?: string | null;
  /** The last run whose start was complete. */
  started?: string;
}

export interface ContainerRun {
  readonly name: string;
  readonly run: string;
  /** Its main process. */
  readonly pid: number;
}

/** The time for which a new run of a stopped container may get the CPU. */
const watchMs = 20;
/** A container that stays away for longer, as after `docker kill`, is looked for only at each request. */
const watchMsMax = 120_000;

export class Containers {
  readonly #clock: Clock;
  readonly #table: ProcessTable;
  readonly #byName = new Map<string, Container>();
  #watch: Timer | undefined;
  #actedAt: number;
  /** The first error of the process table since this was cleared. A fault may then have missed its container. */
  failure: string | undefined;

  /** The containers of `held` are frozen until their first start, so that the first instance can start alone. */
  constructor(clock: Clock, table: ProcessTable, held: readonly string[]) {
    this.#clock = clock;
    // The containers share the agent's PID namespace, so an exception that ended the agent would end them all.
    this.#table = {
      list: () => this.#attempt(() => table.list()) ?? [...this.#byName.values()].flatMap(({ processes }) => processes),
      signal: (pid, signal) => this.#attempt(() => table.signal(pid, signal)),
      addressesOf: (pid) => this.#attempt(() => table.addressesOf(pid)) ?? [],
      peersOf: (pid) => this.#attempt(() => table.peersOf(pid)) ?? [],
    };
    this.#actedAt = clock.now();
    for (const name of held) Object.assign(this.#container(name), { isFrozen: true, isNew: true });
    this.#scan();
  }

  list(): readonly ContainerState[] {
    this.#scan();
    return [...this.#byName].flatMap(
      ([
        name,
        {
          zone,
          run,
          killed,
          started,
          addresses: [address = null],
        },
      ]) =>
        zone === undefined
          ? []
          : [{ name, zone, address, run: run === killed ? null : run, hasStarted: run === started }],
    );
  }

  noteStarted(runs: readonly unknown[]): void {
    for (const container of this.#byName.values()) {
      if (container.run !== null && runs.includes(container.run)) container.started = container.run;
    }
  }

  /** Returns the container that has this IP address now. */
  runAt(address: string): ContainerRun | undefined {
    this.#scan();
    for (const [name, { run, addresses, processes }] of this.#byName) {
      const main = processes.find(({ id }) => id === run);
      if (main !== undefined && addresses.includes(address)) return { name, run: main.id, pid: main.pid };
    }
    return undefined;
  }

  /** Returns the TCP connections of the run that the last scan has found. */
  peersOf(name: string): readonly Peer[] {
    const main = this.#byName.get(name)?.processes.find(({ isTop }) => isTop);
    return main === undefined ? [] : this.#table.peersOf(main.pid);
  }

  /** Unlike `runAt`, it also knows a second container with the same name, such as one of `compose run`. */
  hasAddress(address: string): boolean {
    return this.#table.list().some(({ isTop, pid }) => isTop && this.#table.addressesOf(pid).includes(address));
  }

  act(name: string, action: ContainerAction, stopSignal: StopSignal = "SIGTERM"): void {
    this.#scan();
    const container = this.#container(name);
    const { processes, run } = container;
    this.#actedAt = this.#clock.now();
    container.isFrozen = action !== "start";
    container.stopping = action === "stop" ? run : null;
    if (action === "kill") container.killed = run;
    if (action === "start") container.isNew = false;
    if (action === "start" || action === "stop") {
      const signal = run !== null && run === container.killed ? "SIGKILL" : "SIGCONT";
      for (const { pid } of processes) this.#table.signal(pid, signal);
    }
    const main = processes.find(({ id }) => id === container.stopping);
    if (main !== undefined) this.#table.signal(main.pid, stopSignal);
    this.#scan();
  }

  /** Ends every fault. */
  releaseAll(): void {
    for (const [name, { isFrozen, isNew }] of this.#byName) if (isFrozen && !isNew) this.act(name, "start");
  }

  #scan(): void {
    const byName = Map.groupBy(this.#table.list(), ({ name }) => name);
    for (const name of byName.keys()) this.#container(name);
    for (const [name, container] of this.#byName) {
      const processes = (container.processes = byName.get(name) ?? []);
      const main = processes.find(({ isTop }) => isTop);
      if (main !== undefined && (main.id !== container.run || container.addresses.length === 0)) {
        Object.assign(container, { zone: main.zone, addresses: this.#table.addressesOf(main.pid) });
      }
      container.run = main?.id ?? null;
      if (!container.isFrozen || isAwaited(container)) continue;
      for (const { pid } of processes) this.#table.signal(pid, "SIGSTOP");
    }
    this.#watch?.cancel();
    const isWaiting = [...this.#byName.values()].some((container) => container.isFrozen && isAwaited(container));
    if (isWaiting && this.#clock.now() - this.#actedAt < watchMsMax) {
      this.#watch = this.#clock.after(watchMs, () => this.#scan());
    }
  }

  #attempt<Result>(call: () => Result): Result | undefined {
    try {
      return call();
    } catch (error) {
      this.failure ??= (error as Error).message;
      return undefined;
    }
  }

  #container(name: string): Container {
    const container = this.#byName.get(name) ?? {
      processes: [],
      run: null,
      addresses: [],
      isFrozen: false,
      isNew: false,
    };
    this.#byName.set(name, container);
    return container;
  }
}

/** Whether the container's next run is still to come. */
function isAwaited({ run, stopping }: Container): boolean {
  return run === null || run === stopping;
}
