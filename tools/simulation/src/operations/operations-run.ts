// The scenario `operations` tests that an operation never fails a request that would have succeeded without it. If a
// request fails, a control run repeats the seed with the same faults and requests at the same times, and no operation.
// A request that fails only with the operations is a violation. Once the faults have ended, every operation must
// finish, and the cluster must be fully replicated and have every acknowledged write.
//
// The limits of this comparison:
// - No check can foresee a fault. None begins between the request for a stop and the catch-up of its nodes, nor in
//   the 2 s before that request (maintenance.ts). Faults do begin at any step of a drain.
// - A request fails only with its third attempt, so an outage below three deadlines of a router may go unnoticed.
// - The runs differ from the first operation on, so the control run is one sample of what the faults do alone. If it
//   fails a request too, or two of its attempts, that excuses the failures of the same partition within 5 s.
import { probe } from "@azimuth/foundation/probe.ts";
import { createSeededRandom, type Random } from "@azimuth/foundation/random.ts";
import { checkCopies, waitForCopies } from "../checks/final-checks.ts";
import { describeReplicas, isFullyReplicated } from "../checks/health.ts";
import { Invariants } from "../checks/invariants.ts";
import { within } from "../checks/within.ts";
import { DrillFaults } from "../faults/drill-faults.ts";
import type { Findings } from "../findings.ts";
import type { Operator } from "../world/operator.ts";
import type { VirtualTime } from "../world/virtual-time.ts";
import { World } from "../world/world.ts";
import { Maintenance } from "./maintenance.ts";
import { randomOperationsPlan, type OperationsPlan, type PlannedFault } from "./operations-plan.ts";
import { SteadyLoad, type FailedRequest } from "./steady-load.ts";

export interface OperationsRequest {
  readonly seed: string;
  readonly forcesStops?: boolean | undefined;
}

/** When the faults began and ended and when the load ended, counted from the start of the load. */
interface Timeline {
  readonly faults: readonly PlannedFault[];
  readonly faultsEndMs: number;
  readonly loadEndMs: number;
}

const joinedWithinMs = 1500;
const setUpLimitMs = 60_000;
/** The time after the faults within which all operations must finish. Two rolling restarts take longest. */
const finishLimitMs = 120_000;
const responseLimitMs = 60_000;
/** The time for which the faults outlast the operations, so that a stalled request shows. */
const aftermathMs = 4500;
/** The time for which the load outlasts the faults and the operations. */
const recoveryMs = 1000;
/** The deadline of a router, by which the moment of a failure can differ between two runs. */
const sameOutageMs = 5000;
const pollMs = 200;

export const unsurvivedProbe = "the faults failed a request without any operation";

export class OperationsRun {
  readonly time: VirtualTime;
  readonly buggify = (): boolean => false;
  readonly #request: OperationsRequest;
  readonly #findings: Findings;
  readonly #plan: OperationsPlan;
  readonly #trial: Trial;
  #state: readonly string[] = [];

  constructor(request: OperationsRequest, findings: Findings) {
    this.#request = request;
    this.#findings = findings;
    this.#plan = randomOperationsPlan(createSeededRandom(request.seed).split("options"));
    this.#trial = new Trial(request, this.#plan, findings);
    this.time = this.#trial.world.time;
  }

  async execute(): Promise<void> {
    const findings = this.#findings;
    const timeline = await this.#trial.runWithOperations();
    const failures = [...this.#trial.load.failures];
    await this.#trial.checkEnd();
    if (failures.length === 0) return;
    const control = new Trial(this.#request, this.#plan, {
      note: (line) => findings.note(`control run: ${line}`),
      violated: (what) => findings.violated(`in the control run, ${what}`),
    });
    await control.runWithoutOperations(timeline);
    const { failures: alone, lastAttempts } = control.load;
    if (alone.length > 0) probe(unsurvivedProbe);
    // Whether the last attempt of a request outlasts a long outage depends on its random back-off.
    const excuses = [...alone, ...lastAttempts];
    const caused = failures.filter((failure) => !excuses.some((other) => isSameOutage(failure, other)));
    if (caused.length === 0) return;
    findings.violated(
      `${caused.length} of ${this.#trial.load.calls} requests failed only with the operations, and ${alone.length} ` +
        `failed without them. The first was ${caused[0]?.description}`,
    );
  }

  outcome() {
    const { load, faults } = this.#trial;
    return { options: this.#plan, calls: load.calls, faults: Object.fromEntries(faults.counts), state: this.#state };
  }

  /** Records the state of the cluster when the run is aborted. */
  describe(): void {
    this.#state = describeReplicas(this.#trial.world);
  }
}

function isSameOutage(one: FailedRequest, other: Omit<FailedRequest, "description">): boolean {
  return one.partition === other.partition && Math.abs(one.sentAt - other.sentAt) <= sameOutageMs;
}

/** One cluster from its start, with or without the operations. */
class Trial {
  readonly world: World;
  readonly load: SteadyLoad;
  readonly faults: DrillFaults;
  readonly #plan: OperationsPlan;
  readonly #findings: Pick<Findings, "note" | "violated">;
  readonly #operator: Operator;
  readonly #maintenance: Maintenance;
  #hasFaults = false;

  constructor(request: OperationsRequest, plan: OperationsPlan, findings: Pick<Findings, "note" | "violated">) {
    const random = createSeededRandom(request.seed);
    const { nodesPerZone, partitionsPerTable, nodeDeadAfterMs, syncMeanMs } = plan;
    const invariants = new Invariants();
    const world = new World({
      random: random.split("world"),
      zones: 3,
      routers: 3,
      nodesPerZone,
      partitionsPerTable,
      nodeDeadAfterMs,
      segmentBytes: 1 << 16,
      acceptsFaults: true,
      syncLatencyMs: (stream: Random) => -Math.log(1 - stream.next()) * syncMeanMs,
      trace: (line) => findings.note(line),
      inspect: (inspected) => invariants.inspect(inspected),
    });
    this.world = world;
    this.#plan = plan;
    this.#findings = findings;
    this.#operator = world.startOperator();
    this.load = new SteadyLoad(world, random.split("load"), (what) => findings.violated(what));
    this.faults = new DrillFaults(world, random.split("faults"), { reconnectsOneWay: true });
    this.#maintenance = new Maintenance({
      world,
      operator: this.#operator,
      random: random.split("maintenance"),
      load: this.load,
      effects: this.faults,
      forcesStops: request.forcesStops === true,
      hasFaults: () => this.#hasFaults,
    });
  }

  async runWithOperations(): Promise<Timeline> {
    const { world, load } = this;
    const { faults: planned, operators, operationsAtMs, faultsMsMax } = this.#plan;
    const maintenance = this.#maintenance;
    const startedAt = await this.#setUp();
    const elapsed = (): number => world.now() - startedAt;
    const faults: PlannedFault[] = [];
    const endFaults: (() => void)[] = [];
    let [faultsEndMs, finishedMs, loadEndMs] = [Infinity, Infinity, Infinity];
    const loading = load.run(() => elapsed() >= loadEndMs);
    for (const { fault, atMs } of planned) {
      const begin = (): void => {
        if (elapsed() >= faultsEndMs) return;
        faults.push({ fault, atMs: elapsed() });
        endFaults.push(this.#inject(fault));
      };
      world.wake(atMs, () => void maintenance.betweenStops(begin));
    }
    await world.advance(startedAt + operationsAtMs);
    const operating = Promise.all(operators.map((tasks) => maintenance.perform(tasks)));
    operating.then(
      () => (finishedMs = elapsed()),
      (error: unknown) => (world.failure ??= error as Error),
    );
    const isCalm = (): boolean =>
      faults.length === planned.length &&
      elapsed() >= Math.max(finishedMs, ...faults.map(({ atMs }) => atMs)) + aftermathMs &&
      !load.isStalled;
    await this.#advanceUntil(() => isCalm() || elapsed() >= operationsAtMs + faultsMsMax);
    faultsEndMs = elapsed();
    this.#hasFaults = false;
    for (const end of endFaults) end();
    await this.#advanceUntil(() => finishedMs < Infinity || elapsed() >= faultsEndMs + finishLimitMs);
    for (const [task, reason] of maintenance.waitingByTask) {
      throw new Error(`${finishLimitMs} ms after the faults, ${JSON.stringify(task)} still waits for: ${reason}`);
    }
    loadEndMs = elapsed() + recoveryMs;
    await within(world, responseLimitMs, loading, "clients got no responses");
    return { faults, faultsEndMs, loadEndMs };
  }

  async runWithoutOperations({ faults, faultsEndMs, loadEndMs }: Timeline): Promise<void> {
    const { world } = this;
    const startedAt = await this.#setUp();
    const loading = this.load.run(() => world.now() - startedAt >= loadEndMs);
    for (const { fault, atMs } of faults) world.wake(atMs, () => this.#inject(fault));
    world.wake(faultsEndMs, () => this.faults.stop());
    await within(world, loadEndMs + responseLimitMs, loading, "clients got no responses in the control run");
  }

  async checkEnd(): Promise<void> {
    const { world } = this;
    await within(world, responseLimitMs, this.load.checkWrites(), "the final reads got no responses");
    const missing = await waitForCopies(world, this.#operator, false);
    const found = missing.length > 0 ? missing : await checkCopies(world, this.#operator);
    for (const what of found) this.#findings.violated(what);
  }

  /** Starts the cluster and creates the table. Returns the time at which it is ready for the load. */
  async #setUp(): Promise<number> {
    const { world } = this;
    const { spare } = this.#plan;
    world.startAll();
    await world.advance(joinedWithinMs);
    const setUp = async (): Promise<void> => {
      if (spare !== undefined) await this.#maintenance.perform([{ kind: "drain", node: spare }]);
      await this.load.setUp(this.#operator);
      while (!isFullyReplicated(world, this.#operator)) await world.sleep(pollMs);
    };
    await within(world, setUpLimitMs, setUp(), "the table is not usable");
    return world.now();
  }

  /** Begins a fault, and returns the function that ends it. */
  #inject(fault: PlannedFault["fault"]): () => void {
    const { world, faults } = this;
    const { target = "" } = fault;
    // The disk of a node that an operator will add is full from its first start.
    const isOfNewNode = target.startsWith("node-") && !world.nodes.has(target);
    const injected = isOfNewNode ? faults.injectInto({ processes: [target] }, fault) : faults.inject(fault);
    this.#hasFaults = true;
    this.load.balancer.noteCrashes();
    return () => injected?.end();
  }

  async #advanceUntil(isMet: () => boolean): Promise<void> {
    while (!isMet()) await this.world.advance(this.world.now() + pollMs);
  }
}
