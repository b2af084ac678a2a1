// A whole cluster in one process: the real storage nodes, request routers and control plane, on virtual time,
// simulated network and simulated disks. The world starts, crashes, pauses and restarts processes; what a crash
// leaves on a disk is the disk's decision (storage/simulated-files.ts, memory-engine.ts). The same seed gives the
// same events.
import { createMemoryObjectStore } from "@azimuth/archive/memory-object-store.ts";
import type { ObjectStore } from "@azimuth/archive/object-store.ts";
import { ActiveFaults, type ToldFault } from "@azimuth/faults/active-faults.ts";
import { assert } from "@azimuth/foundation/assert.ts";
import type { Clock } from "@azimuth/foundation/clock.ts";
import type { Logger } from "@azimuth/foundation/logger.ts";
import type { Member } from "@azimuth/foundation/members.ts";
import type { Buckets } from "@azimuth/archive/object-store.ts";
import { createSilentMetrics } from "@azimuth/foundation/metrics.ts";
import type { Random } from "@azimuth/foundation/random.ts";
import { streamOperations } from "@azimuth/operations/registry.ts";
import type { ReplicationLimits } from "@azimuth/replication/limits.ts";
import type { ReadMode } from "@azimuth/operator/read-mode.ts";
import { createRequestRouter, type RequestRouter } from "@azimuth/request-router/request-router.ts";
import { createLogStore } from "@azimuth/storage/create-log-store.ts";
import type { DiskSpace } from "@azimuth/storage/disk.ts";
import type { Engine } from "@azimuth/storage/engine.ts";
import type { LogStore } from "@azimuth/storage/log-store.ts";
import { createMemoryEngineDisk, openMemoryEngine, type MemoryEngineDisk } from "@azimuth/storage/memory-engine.ts";
import { BufferingEngine, type WriteBufferLimits } from "@azimuth/storage/write-buffer/buffering-engine.ts";
import { CachingEngine } from "@azimuth/storage/read-cache/caching-engine.ts";
import { createSimulatedDisk, type SimulatedDisk } from "@azimuth/storage/simulated-files.ts";
import { withDiskFaults, withFileFaults } from "@azimuth/storage/faulty-disk.ts";
import { createStorageNode, type StorageNode } from "@azimuth/storage-node/storage-node.ts";
import type { WorkloadTime } from "@azimuth/workloads/workload.ts";
import { drainMicrotasks } from "./drain-microtasks.ts";
import { startOperator, type Operator } from "./operator.ts";
import { fromRest, restRequest } from "./rest-request.ts";
import { SimulatedFunctions } from "./simulated-functions.ts";
import { SimulatedNetwork } from "./simulated-network.ts";
import { ProcessClock, VirtualTime } from "./virtual-time.ts";

export interface WorldOptions {
  readonly random: Random;
  readonly zones: number;
  readonly nodesPerZone: number;
  readonly routers: number;
  /** Milliseconds that a synced write takes, drawn for each. */
  readonly syncLatencyMs?: (random: Random) => number;
  readonly engineLatencyMs?: (random: Random) => number;
  readonly segmentBytes?: number;
  /** Entries of the log kept in memory; small to have them read back from disk. */
  readonly cacheBytes?: number;
  readonly nodeDeadAfterMs?: number;
  readonly partitionsPerTable?: number;
  /** What all routers can export to and import from. */
  readonly buckets?: Buckets;
  /** Limits of replication that differ from the production ones, to reach rare states often. */
  readonly replication?: Partial<ReplicationLimits>;
  readonly routerDeadlineMs?: number;
  /** How old eventually consistent reads may be; "real" when left out. */
  readonly reads?: ReadMode;
  /** True: all attempts of a client's call are one write, by the router's flag for that. */
  readonly recognisesRetries?: boolean;
  /** What partitions may serve, and whether more than that is refused; the service's limits, counted, if left out. */
  readonly capacity?: SimulatedCapacity | undefined;
  readonly ttlSweepMs?: number;
  readonly recordSweepMs?: number;
  /** True: routers check signatures, as in production; simulated clients send none. */
  readonly authentication?: boolean;
  /** How much room each node sees on its disk; absent: none looks. */
  readonly spaceOf?: (node: string) => DiskSpace;
  /** True: processes can be told faults, as host agents do it (drill-faults.ts). */
  readonly canBeTold?: boolean;
  /** Called now and then between events, also in the middle of any work; throws when something is wrong. */
  readonly inspect?: (world: World) => void;
  /** For tests of what follows an unexpected exception. Absent: such an exception fails the run. */
  readonly onUnexpected?: (source: string, error: unknown) => void;
  /** Takes one line for everything worth telling. */
  readonly trace?: (line: string) => void;
}

/** Limits so low that the load of a simulated run meets them. */
export interface SimulatedCapacity {
  readonly capacity: "count" | "enforce";
  readonly partitionUnits: { readonly readUnits: number; readonly writeUnits: number };
  readonly heatWindowMs: number;
  readonly colocatesLeaders?: boolean;
}

const eventsPerInspection = 1000;
const restartDelayMs = 1000;
const largeDisk: DiskSpace = { freeBytes: 2 ** 40, totalBytes: 2 ** 40 };

/** One life of a storage node's process. */
export interface NodeLife {
  readonly clock: ProcessClock;
  readonly node: StorageNode;
  readonly logStore: LogStore;
  readonly engine: Engine;
  readonly faults?: ActiveFaults | undefined;
}

export interface NodeMachine {
  readonly member: Member;
  disk: SimulatedDisk;
  engineDisk: MemoryEngineDisk;
  /** The life under way; undefined while the machine is off. */
  life: NodeLife | undefined;
  lives: number;
  /** Taken out of the cluster for good. */
  isRemoved: boolean;
}

interface RouterMachine {
  readonly name: string;
  readonly zone: string;
  life: {
    readonly clock: ProcessClock;
    readonly router: RequestRouter;
    readonly faults: ActiveFaults | undefined;
  } | undefined;
}

export class World implements WorkloadTime {
  readonly time = new VirtualTime();
  readonly network: SimulatedNetwork;
  /** Where all nodes archive tables; nothing happens to it. */
  readonly archive: ObjectStore = createMemoryObjectStore();
  readonly random: Random;
  readonly functions: SimulatedFunctions;
  readonly nodes = new Map<string, NodeMachine>();
  readonly routers = new Map<string, RouterMachine>();
  readonly #options: WorldOptions;
  readonly #founders: readonly Member[];
  /** Processes that ended without being killed: a failed disk, a broken invariant. */
  readonly deaths: { readonly name: string; readonly at: number; readonly reason: string }[] = [];
  /** A broken invariant anywhere: the run has failed. */
  failure: Error | undefined;
  #inspectAt = 0;
  /** What strikes each process, over all its lives. */
  readonly #told = new Map<string, readonly ToldFault[]>();

  constructor(options: WorldOptions) {
    this.#options = options;
    this.random = options.random;
    this.network = new SimulatedNetwork(this.time, options.random.split("network"));
    this.functions = new SimulatedFunctions(this.time, options.random.split("functions"));
    const founders: Member[] = [];
    for (let each = 0; each < options.nodesPerZone; each++) {
      for (let zone = 1; zone <= options.zones; zone++) {
        const number = each * options.zones + zone;
        founders.push({ name: `node-${number}`, zone: `az-${zone}`, endpoint: `node-${number}:1` });
      }
    }
    this.#founders = founders;
    for (const member of founders) this.addNode(member);
    for (let number = 1; number <= options.routers; number++) {
      const zone = `az-${((number - 1) % options.zones) + 1}`;
      this.routers.set(`router-${number}`, { name: `router-${number}`, zone, life: undefined });
    }
  }

  /** A machine with an empty disk; it is off until started. */
  addNode(member: Member): void {
    assert(!this.nodes.has(member.name), `${member.name} exists`);
    const machine: NodeMachine = {
      member,
      disk: this.#newDisk(member.name),
      engineDisk: createMemoryEngineDisk(),
      life: undefined,
      lives: 0,
      isRemoved: false,
    };
    this.nodes.set(member.name, machine);
  }

  /**
   * The founding nodes that others ask for the map when they start without one, except those that were switched off.
   */
  get foundersInService(): readonly string[] {
    return this.#founders.map(({ name }) => name).filter((name) => !this.#node(name).isRemoved);
  }

  startAll(): void {
    for (const name of this.nodes.keys()) this.startNode(name);
    for (const name of this.routers.keys()) this.startRouter(name);
  }

  startNode(name: string): void {
    const machine = this.#node(name);
    if (machine.life === undefined && !machine.isRemoved) this.#boot(name, machine);
  }

  /** Somebody starts the process of a removed node again, on the disk that it had. */
  startRemovedNode(name: string): void {
    const machine = this.#node(name);
    assert(machine.isRemoved, `${name} is a part of the cluster`);
    if (machine.life === undefined) this.#boot(name, machine);
  }

  #boot(name: string, machine: NodeMachine): void {
    const clock = this.#processClock(name);
    const random = this.random.split(`${name}/${machine.lives++}`);
    const log = this.#logger(name);
    const onFatal = (error: Error): void => this.#die(name, error.message);
    const faults = this.#faultsOf(name, clock);
    const life: { clock: ProcessClock } & Partial<NodeLife> = { clock, faults };
    machine.life = life as NodeLife;
    this.note(name, "starts");
    clock.run(() => {
      const plainFiles = machine.disk.open(onFatal);
      const files = faults === undefined ? plainFiles : withFileFaults(plainFiles, { clock, faults });
      const { segmentBytes, cacheBytes } = this.#options;
      const logStore = createLogStore({
        files,
        log,
        onFatal,
        ...(segmentBytes === undefined ? {} : { segmentBytes }),
        ...(cacheBytes === undefined ? {} : { cacheBytes }),
      });
      const latency = this.#options.engineLatencyMs;
      const database = openMemoryEngine(machine.engineDisk, {
        clock,
        onFatal,
        ...(latency === undefined ? {} : { latencyMs: () => latency(random) }),
      });
      const engine = new CachingEngine(new BufferingEngine(database, clock, randomWriteBufferLimits(random)));
      const transport = this.network.transport(name, clock);
      const metrics = createSilentMetrics();
      const { nodeDeadAfterMs, partitionsPerTable, replication, ttlSweepMs, recordSweepMs } = this.#options;
      const { zone, endpoint } = machine.member;
      const { spaceOf } = this.#options;
      const room = spaceOf ?? (faults === undefined ? undefined : () => largeDisk);
      const plainDisk = room && { measure: (done: (rooms: readonly DiskSpace[]) => void) => done([room(name)]) };
      const disk = plainDisk && faults ? withDiskFaults(plainDisk, faults) : plainDisk;
      const node = createStorageNode(
        {
          clock, random: random.split("node"), log, metrics, engine, files, logStore, transport, disk, faults,
          archive: this.archive,
        },
        {
          cluster: "simulation",
          name,
          zone,
          advertise: endpoint,
          members: this.#founders,
          accountId: "000000000000",
          nodeDeadAfterMs,
          partitionsPerTable,
          replication,
          ttlSweepMs,
          recordSweepMs,
          ...this.#options.capacity,
        },
      );
      Object.assign(life, { node, logStore, engine });
      node.start();
    });
  }

  /** The operator's own process, which nothing ever happens to. */
  get recognisesRetries(): boolean {
    return this.#options.recognisesRetries === true;
  }

  startOperator(): Operator {
    const clock = this.#processClock("operator");
    const random = this.random.split("operator");
    const nodes = (): readonly string[] => [...this.nodes.keys()];
    return startOperator({ clock, random, transport: this.network.transport("operator", clock), nodes });
  }

  startRouter(name: string): void {
    const machine = this.#router(name);
    if (machine.life !== undefined) return;
    const clock = this.#processClock(name);
    const random = this.random.split(`${name}/${this.time.now()}`);
    const faults = this.#faultsOf(name, clock);
    const router = createRequestRouter(
      {
        ...(faults === undefined ? {} : { faults }),
        clock,
        random,
        log: this.#logger(name),
        metrics: createSilentMetrics(),
        transport: this.network.transport(name, clock),
        archive: this.archive,
        ...(this.#options.buckets === undefined ? {} : { buckets: this.#options.buckets }),
        functions: this.functions.invokerOf(clock),
      },
      {
        name,
        zone: machine.zone,
        members: this.#founders,
        region: "us-east-1",
        accountId: "000000000000",
        authentication: this.#options.authentication === true,
        deadlineMs: this.#options.routerDeadlineMs,
        recognisesRetries: this.recognisesRetries,
        capacity: this.#options.capacity?.capacity ?? "count",
        ...(this.#options.reads === undefined ? {} : { reads: this.#options.reads }),
      },
    );
    machine.life = { clock, router, faults };
    clock.run(() => router.start());
  }

  /** Power loss: the process ends at once, and the disk keeps what it keeps. */
  crashNode(name: string): void {
    const machine = this.#node(name);
    if (machine.life === undefined) return;
    this.note(name, "crashes");
    machine.life.clock.die();
    machine.life = undefined;
    this.network.detach(name);
    const random = this.random.split(`crash/${name}/${machine.lives}`);
    machine.disk.crash(random);
    machine.engineDisk.crash(random);
  }

  /** The node's flushed and unflushed data stay; one byte of what its log holds is no more what was written. */
  flipLogByte(name: string, file: string, offset: number): void {
    this.note(name, `has byte ${offset} of ${file} flipped`);
    this.#node(name).disk.flipByte(file, offset);
  }

  /** The machine is off and its disk is empty from now on. */
  loseDisk(name: string): void {
    this.crashNode(name);
    const machine = this.#node(name);
    this.note(name, "loses its disk");
    machine.disk = this.#newDisk(name);
    machine.engineDisk = createMemoryEngineDisk();
  }

  /** The node is no part of the cluster any more; once its process ends, nothing starts it again. */
  retireNode(name: string): void {
    this.#node(name).isRemoved = true;
  }

  removeNode(name: string): void {
    this.retireNode(name);
    this.crashNode(name);
  }

  crashRouter(name: string): void {
    const machine = this.#router(name);
    if (machine.life === undefined) return;
    this.note(name, "crashes");
    machine.life.clock.die();
    machine.life = undefined;
    this.network.detach(name);
  }

  pause(name: string): void {
    this.#clockOf(name)?.pause();
    this.note(name, "pauses");
  }

  resume(name: string): void {
    this.#clockOf(name)?.resume();
    this.note(name, "resumes");
  }

  /** Replaces what strikes a process, in this life and those to come; only with the option `canBeTold`. */
  tell(name: string, told: readonly ToldFault[]): void {
    assert(this.#options.canBeTold === true, "no process listens");
    this.#told.set(name, told);
    const life = (this.nodes.get(name) ?? this.routers.get(name))?.life;
    life?.clock.run(() => life.faults?.set(told));
  }

  #faultsOf(name: string, clock: Clock): ActiveFaults | undefined {
    if (this.#options.canBeTold !== true) return undefined;
    const faults = new ActiveFaults(clock);
    faults.set(this.#told.get(name) ?? []);
    return faults;
  }

  isUp(name: string): boolean {
    return this.#clockOf(name) !== undefined;
  }

  clockOf(name: string): ProcessClock | undefined {
    return this.#clockOf(name);
  }

  now(): number {
    return this.time.now();
  }

  /** Milliseconds since 1970, by a clock that is right. */
  wallNow(): number {
    return this.time.wallStartMs + this.time.now();
  }

  /** How far the wall clock of any running node is behind. */
  clocksBehindMs(): number {
    let behind = 0;
    for (const { life } of this.nodes.values()) behind = Math.max(behind, -(life?.clock.aheadMs ?? 0));
    return behind;
  }

  clocksBehindMsMax(): number {
    this.#noteClockErrors();
    return this.time.clockErrors.behindMsMax;
  }

  #noteClockErrors(): void {
    for (const { life } of [...this.nodes.values(), ...this.routers.values()]) life?.clock.noteError();
  }

  /** The latest time that any process's clock can have shown since virtual time `since`. */
  latestWallSince(since: number): number {
    this.#noteClockErrors();
    return this.wallNow() + this.time.clockErrors.aheadMsMax(since);
  }

  /** Sends an HTTP request to a router; the promise never settles when the router dies first. */
  request(
    router: string,
    target: string,
    input: unknown,
    headers: Record<string, string>,
    requestId?: string,
  ): Promise<{ status: number; body: string; replicas: string | undefined }> {
    const life = this.#router(router).life;
    if (life === undefined) return Promise.reject(new Error("connection refused"));
    return new Promise((resolve, reject) => {
      life.clock.run(() => {
        const id = requestId ?? `${router}-${this.time.events}`;
        const rest = restRequest(id, target, input);
        const answered = rest !== undefined ? life.router.handleOther(rest)!.then(fromRest) : life.router
          .handle({
            method: "POST",
            id,
            target: { api: streamOperations.has(target) ? "DynamoDBStreams" : "DynamoDB", operation: target },
            path: "/",
            query: "",
            headers,
            body: Buffer.from(JSON.stringify(input)),
          });
        answered.then(({ status, body, replicas }) => {
          const fate = status === 0 ? "reset" : this.network.fateOfAnswer();
          if (fate === "arrives") resolve({ status, body: String(body), replicas });
          else if (fate === "reset") reject(new Error("connection reset"));
        }, (error: unknown) => {
          this.failure ??= error as Error;
          reject(error as Error);
        });
      });
    });
  }

  /** Settles after `milliseconds` of virtual time. */
  sleep(milliseconds: number): Promise<void> {
    return new Promise((resolve) => this.wake(milliseconds, resolve));
  }

  /** Calls something that settles a promise, after `milliseconds`. */
  wake(milliseconds: number, callback: () => void): { cancel(): void } {
    return this.time.after(milliseconds, callback);
  }

  /** Runs everything up to and including virtual time `until`. Stops early when the run has failed. */
  async advance(until: number): Promise<void> {
    for (;;) {
      const next = this.time.nextAt();
      if (next === undefined || next > until || this.failure !== undefined) break;
      do this.time.step();
      while (this.time.nextAt() === next && this.failure === undefined);
      this.#maybeInspect();
      await drainMicrotasks();
    }
    await drainMicrotasks();
    if (this.failure !== undefined) throw this.failure;
    this.time.at(until, () => {});
    while ((this.time.nextAt() ?? Infinity) <= until) this.time.step();
  }

  #maybeInspect(): void {
    const { inspect } = this.#options;
    if (inspect === undefined || this.failure !== undefined || this.time.events < this.#inspectAt) return;
    this.#inspectAt = this.time.events + eventsPerInspection;
    try {
      inspect(this);
    } catch (error) {
      this.note("world", `is broken: ${(error as Error).message}`);
      this.failure = error as Error;
    }
  }

  #newDisk(name: string): SimulatedDisk {
    const random = this.random.split(`disk/${name}/${this.time.now()}`);
    const latency = this.#options.syncLatencyMs;
    const clock: Clock = {
      now: () => this.time.now(),
      wallNow: () => this.time.now(),
      after: (delayMs, callback) =>
        this.time.after(delayMs, () => (this.#clockOf(name) as ProcessClock | undefined)?.run(callback)),
      every() {
        throw new Error("a disk has no periods");
      },
      defer: (callback) => void this.time.after(0, () => this.#clockOf(name)?.run(callback)),
    };
    return createSimulatedDisk({ clock, ...(latency === undefined ? {} : { latencyMs: () => latency(random) }) });
  }

  #processClock(name: string): ProcessClock {
    const clock: ProcessClock = new ProcessClock(this.time, (run) => {
      try {
        run();
      } catch (error) {
        // What a process throws on its way down, after a failed write for instance, is its own affair.
        if (clock.isDead) return;
        this.note(name, `breaks: ${(error as Error).message}`);
        this.failure ??= error as Error;
      }
    });
    return clock;
  }

  /** Called when the process ended without being killed; its supervisor starts it again after a while. */
  #die(name: string, reason: string): void {
    this.deaths.push({ name, at: this.time.now(), reason });
    this.note(name, `dies: ${reason}`);
    this.crashNode(name);
    const { lives } = this.#node(name);
    this.time.after(restartDelayMs, () => {
      if (this.#node(name).lives === lives) this.startNode(name);
    });
  }

  #node(name: string): NodeMachine {
    const machine = this.nodes.get(name);
    assert(machine !== undefined, `no node ${name}`);
    return machine;
  }

  #router(name: string): RouterMachine {
    const machine = this.routers.get(name);
    assert(machine !== undefined, `no router ${name}`);
    return machine;
  }

  #clockOf(name: string): ProcessClock | undefined {
    return (this.nodes.get(name) ?? this.routers.get(name))?.life?.clock;
  }

  /** Puts a line into the trace. */
  note(name: string, what: string): void {
    this.#options.trace?.(`${this.time.now().toFixed(3)} ${name} ${what}`);
  }

  #logger(name: string): Logger {
    const write = (level: string) => (message: string, fields?: object): void => {
      if (this.#options.trace === undefined) return;
      this.note(name, `${level} ${message}${fields === undefined ? "" : ` ${JSON.stringify(fields)}`}`);
    };
    const logger: Logger = {
      isDebugging: false,
      debug() {},
      info: write("info"),
      warn: write("warn"),
      error: write("error"),
      unexpected: (source, error) => {
        this.note(name, `has an unexpected exception in ${source}: ${String(error)}`);
        if (this.#options.onUnexpected === undefined) this.failure ??= error as Error;
        else this.#options.onUnexpected(source, error);
      },
      child: () => logger,
    };
    return logger;
  }
}

/** From writes that each wait for the engine, as behind a stalled disk, to batches as large as a real node's. */
function randomWriteBufferLimits(random: Random): WriteBufferLimits {
  return random.split("gathering").pick([
    { batchBytes: 1, batchMs: 1, sealedBatchesMax: 0 },
    { batchBytes: 2048, batchMs: 20, sealedBatchesMax: 1 },
    { batchBytes: 1 << 20, batchMs: 250, sealedBatchesMax: 2 },
  ]);
}
