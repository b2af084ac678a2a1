// Runs one simulation, for `npm run sim` and for the tests. A seed generates a cluster, its network, its faults and its
// load. The load runs under the faults (safety), then a quorum or everything is healed and must make progress within a
// bounded time (liveness), and the workloads check what their clients saw. Finally, all replicas must be present and
// identical, and the cluster must converge (convergence.ts).
import type { DrillStep } from "@azimuth/drills/drill.ts";
import { createSeededRandom, type Random } from "@azimuth/foundation/random.ts";
import { setBuggifyDecider } from "@azimuth/foundation/buggify.ts";
import { setProbeSink } from "@azimuth/foundation/probe.ts";
import { explainAsText, explainVerdictAsText } from "@azimuth/history/explain-text.ts";
import type { HistoryEvent } from "@azimuth/history/history.ts";
import { HistoryRecorder, type OpenOperation } from "@azimuth/history/recorder.ts";
import { anomaliesMax, type Anomaly, type Verdict } from "@azimuth/history/verdict.ts";
import { checkCopies, waitForCopies } from "./checks/final-checks.ts";
import { createWorkload, randomOptions, type RandomOptions } from "./random-options.ts";
import { Splits } from "./faults/splits.ts";
import { Nemesis } from "./faults/faults.ts";
import { DrillFaults } from "./faults/drill-faults.ts";
import { canDoWithout, describeReplicas, isFullyReplicated } from "./checks/health.ts";
import { Invariants } from "./checks/invariants.ts";
import { createBuggify } from "./faults/seeded-buggify.ts";
import type { Operator } from "./world/operator.ts";
import { checkConvergence } from "./faults/convergence.ts";
import { SimulatedClient } from "./world/simulated-client.ts";
import { Trace } from "./world/trace.ts";
import { within } from "./checks/within.ts";
import { archivedItems } from "./checks/archived-items.ts";
import type { Workload, WorkloadContext } from "@azimuth/workloads/workload.ts";
import { World } from "./world/world.ts";

export interface SimulationOptions {
  readonly seed: string;
  /** The duration of the load under faults, in virtual milliseconds. */
  readonly loadMs: number;
  /** Ends the load at this virtual time. Unlike a smaller `loadMs`, it leaves the run unchanged until then. */
  readonly stopAtMs?: number | undefined;
  /** The scenario, which decides the kinds of faults; see fault-plan.ts. */
  readonly scenario: string;
  /** The faults to inject at fixed times instead of random ones. The scenario is then "calm". */
  readonly steps?: readonly DrillStep[] | undefined;
  /** The workloads to run instead of those that the seed chooses. */
  readonly workloads?: readonly string[] | undefined;
  readonly trace?: ((line: string) => void) | undefined;
}

export interface SimulationResult {
  readonly seed: string;
  readonly verdict: "ok" | "violated";
  readonly violations: readonly string[];
  /** The checkers whose result was inconclusive. */
  readonly undecided: readonly string[];
  readonly options: RandomOptions;
  readonly virtualMs: number;
  readonly events: number;
  readonly calls: number;
  readonly faults: Readonly<Record<string, number>>;
  /** How often each rare state was reached (checks/coverage.ts). */
  readonly probes: Readonly<Record<string, number>>;
  /** The trace around the first counterexample. */
  readonly linesAround: readonly string[];
  /** The last lines of the trace. */
  readonly lastLines: readonly string[];
  /** The state of every replica, if the run was aborted. */
  readonly state: readonly string[];
}

export interface SimulationRun {
  readonly result: SimulationResult;
  readonly historyByWorkload: ReadonlyMap<string, readonly HistoryEvent[]>;
  readonly anomaliesByWorkload: ReadonlyMap<string, readonly Anomaly[]>;
}

const setUpLimitMs = 60_000;
const generousDeadlineMs = 5000;
const livenessLimitMs = 90_000;
const linesKept = 60;

interface Load {
  readonly workload: Workload;
  readonly context: WorkloadContext;
}

export async function runSimulation(options: SimulationOptions): Promise<SimulationRun> {
  const run = new Run(options);
  setProbeSink((name) => run.probes.set(name, (run.probes.get(name) ?? 0) + 1));
  setBuggifyDecider(run.buggify);
  try {
    await run.execute();
  } catch (error) {
    run.violated((error as Error).stack ?? String(error));
    run.describe();
  } finally {
    setProbeSink(undefined);
    setBuggifyDecider(undefined);
  }
  return run.outcome();
}

/** Returns the workloads that a seed chooses. */
export function drawnWorkloads(seed: string, scenario: string): readonly string[] {
  return randomOptions(createSeededRandom(seed).split("options"), { scenario, loadMs: 0 }).workloads;
}

class Run {
  readonly probes = new Map<string, number>();
  readonly buggify: (site: string) => boolean;
  readonly #options: SimulationOptions;
  readonly #generated: RandomOptions;
  readonly #random: Random;
  readonly #violations: string[] = [];
  readonly #undecided: string[] = [];
  readonly #anomaliesByWorkload = new Map<string, Anomaly[]>();
  readonly #trace: Trace;
  #linesAround: readonly string[] = [];
  #state: readonly string[] = [];
  readonly #clients: SimulatedClient[] = [];
  readonly #loads: Load[];
  readonly #world: World;
  readonly #drillFaults: DrillFaults;
  #nemesis: Nemesis | undefined;
  #stopped = false;

  constructor(options: SimulationOptions) {
    this.#options = options;
    this.#trace = new Trace(options.trace);
    this.#random = createSeededRandom(options.seed);
    // The labels of random streams seed them: renaming one would change the run of every seed.
    this.#generated = randomOptions(this.#random.split("options"), options);
    this.buggify = createBuggify(this.#random.split("mischief"), this.#generated.buggifyShare);
    this.#world = this.#createWorld();
    this.#drillFaults = new DrillFaults(this.#world, this.#random.split("wished-faults"));
    this.#loads = this.#generated.workloads.map((name) => {
      const workload = createWorkload(name);
      return { workload, context: this.#contextOf(workload) };
    });
  }

  async execute(): Promise<void> {
    const world = this.#world;
    const operator = world.startOperator();
    world.startAll();
    const setUp = Promise.all(this.#loads.map(({ workload, context }) => workload.setUp(context)));
    await within(world, setUpLimitMs, setUp, "the tables are not usable");
    const { steps = [] } = this.#options;
    const isFaultFree = this.#generated.faults.kinds.length === 0 && steps.length === 0;
    if (isFaultFree && this.#hasGenerousLimits()) this.#expectNoFailures();
    this.#drillFaults.start(steps);
    const nemesis = new Nemesis(world, operator, this.#random.split("nemesis"), this.#generated.faults);
    this.#nemesis = nemesis;
    nemesis.start();
    const splitting = this.#random.split("splits");
    const splits = new Splits(world, operator, splitting, this.#generated.splitMeanMs, () => nemesis.needsQuiet);
    splits.start();
    const running = Promise.all(this.#loads.flatMap(({ workload, context }) =>
      context.clients.map((client, number) => workload.run(context, client, number))));
    const { loadMs, stopAtMs = Infinity } = this.#options;
    await world.advance(Math.max(world.time.now(), Math.min(world.time.now() + loadMs, stopAtMs)));
    nemesis.stop();
    this.#drillFaults.stop();
    splits.stop();
    setBuggifyDecider(undefined);
    const zoneLeftDown = this.#zoneToLeaveDown(nemesis, operator);
    this.#heal(zoneLeftDown);
    this.#stopped = true;
    await within(world, livenessLimitMs, running, "clients got no responses after a quorum was healed");
    const checked = Promise.all(this.#loads.map(({ workload, context }) => workload.check(context)));
    await within(world, livenessLimitMs, checked, "the final reads got no responses after a quorum was healed");
    const missing = await waitForCopies(world, operator, zoneLeftDown > 0);
    for (const what of missing) this.violated(what);
    if (missing.length > 0) this.describe();
    if (missing.length > 0) return;
    for (const what of await checkCopies(world, operator)) this.violated(what);
    for (const what of nemesis.departures.findReturned(operator.map())) this.violated(what);
    await this.#checkConvergence(operator, zoneLeftDown > 0);
  }

  outcome(): SimulationRun {
    const result: SimulationResult = {
      seed: this.#options.seed,
      verdict: this.#violations.length === 0 ? "ok" : "violated",
      violations: this.#violations,
      undecided: this.#undecided,
      options: this.#generated,
      virtualMs: this.#world.time.now(),
      events: this.#world.time.events,
      calls: this.#clients.reduce((sum, client) => sum + client.calls, 0),
      faults: Object.fromEntries([...this.#nemesis?.counts ?? [], ...this.#drillFaults.counts]),
      probes: Object.fromEntries(this.probes),
      linesAround: this.#linesAround,
      lastLines: this.#trace.last(linesKept),
      state: this.#state,
    };
    const historyByWorkload = new Map(this.#loads.map(({ workload, context }) =>
      [workload.name, context.history.events] as const));
    return { result, historyByWorkload, anomaliesByWorkload: this.#anomaliesByWorkload };
  }

  /** Records the state of the cluster when the run is aborted. */
  describe(): void {
    this.#state = describeReplicas(this.#world);
  }

  violated(what: string): void {
    this.#violations.push(what);
    this.#note(`VIOLATED ${what}`);
  }

  #reportVerdict(name: string, history: HistoryRecorder, verdict: Verdict): void {
    if (verdict.verdict === "unknown") this.#undecided.push(`${name}: ${verdict.explanation}`);
    if (verdict.verdict !== "violated") return;
    for (const anomaly of verdict.anomalies) this.#keepAnomaly(name, history, anomaly);
    this.violated(`${name}: ${explainVerdictAsText(verdict)}`);
  }

  /** Records a violation that a workload found, with a diagram of the operations involved. */
  #addViolation(
    name: string, history: HistoryRecorder, what: string, shownBy: readonly (OpenOperation | undefined)[],
  ): void {
    const ids = new Set(shownBy.map((open) => open?.index));
    const operations = ids.size === 0 ? [] : history.operations().filter(({ id }) => ids.has(id));
    const kept = this.#anomaliesByWorkload.get(name)?.length ?? 0;
    const culprit = operations.at(-1);
    if (culprit === undefined || kept === anomaliesMax) return this.violated(`${name}: ${what}`);
    const { key } = culprit;
    const isOfOneKey = key !== undefined && operations.every((operation) => operation.key === key);
    const of = isOfOneKey ? { key } : {};
    const anomaly: Anomaly = { kind: name, ...of, explanation: `${what}.`, operations, culprit };
    this.#keepAnomaly(name, history, anomaly);
    this.violated(`${name}: ${what}\n${explainAsText({ ...anomaly, explanation: "" })}`);
  }

  #keepAnomaly(name: string, history: HistoryRecorder, anomaly: Anomaly): void {
    const kept = this.#anomaliesByWorkload.get(name) ?? [];
    this.#anomaliesByWorkload.set(name, kept);
    kept.push(anomaly);
    if (this.#linesAround.length === 0) this.#linesAround = this.#trace.around(anomaly, history.events);
  }

  async #checkConvergence(operator: Operator, zoneIsDown: boolean): Promise<void> {
    const world = this.#world;
    const random = this.#random.split("peace");
    const client = new SimulatedClient(world, random.split("client"), "final", 1);
    this.#clients.push(client);
    const mayFail = zoneIsDown || !this.#hasGenerousLimits();
    for (const what of await checkConvergence({ world, operator, random, client, zoneIsDown,
      mayFail })) this.violated(what);
  }

  /**
   * Returns whether the limits are generous. With a short deadline or small queues, some requests fail without any
   * fault.
   */
  #hasGenerousLimits(): boolean {
    const { routerDeadlineMs, replication } = this.#generated;
    return routerDeadlineMs >= generousDeadlineMs && replication.inboxMessagesMax === undefined;
  }

  /** Makes every failed attempt a violation, for runs without faults. */
  #expectNoFailures(): void {
    for (const client of this.#clients) client.onFailedAttempt = (what) => this.violated(`without any fault: ${what}`);
  }

  #contextOf(workload: Workload): WorkloadContext {
    const world = this.#world;
    const random = this.#random.split(workload.name);
    const clients = Array.from({ length: this.#generated.clientsPerWorkload }, (_, number) =>
      new SimulatedClient(world, random.split(`client-${number}`), `${workload.name}-${number}`, (number % 3) + 1));
    this.#clients.push(...clients);
    const thinking = random.split("think");
    const isTraced = this.#options.trace !== undefined;
    const history: HistoryRecorder = new HistoryRecorder(
      () => world.time.now(), isTraced ? (event) => this.#trace.addOperation(event) : undefined,
    );
    return {
      time: world,
      random: random.split("load"),
      clients,
      history,
      isStopped: () => this.#stopped,
      serveFunction: (name, handler) => world.functions.serve(name, handler),
      think: () => world.sleep(-Math.log(1 - thinking.next()) * this.#generated.thinkMeanMs),
      violated: (what, ...shownBy) => this.#addViolation(workload.name, history, what, shownBy),
      reportVerdict: (verdict) => this.#reportVerdict(workload.name, history, verdict),
      itemsAt: (table, timestamp) => archivedItems(world.archive, table, timestamp),
    };
  }

  #createWorld(): World {
    const { syncMeanMs, engineMeanMs, ...rest } = this.#generated;
    const exponential = (mean: number) => (stream: Random) => -Math.log(1 - stream.next()) * mean;
    const invariants = new Invariants();
    return new World({
      ...rest,
      random: this.#random.split("world"),
      zones: 3,
      acceptsFaults: this.#options.steps !== undefined,
      syncLatencyMs: exponential(syncMeanMs),
      ...(engineMeanMs === 0 ? {} : { engineLatencyMs: exponential(engineMeanMs) }),
      trace: (line) => this.#note(line),
      inspect: (world) => invariants.inspect(world),
    });
  }

  #zoneToLeaveDown(nemesis: Nemesis, operator: Operator): number {
    const { zoneLeftDown } = this.#generated;
    const isReplicated = zoneLeftDown !== 0 && !nemesis.isDamaged && isFullyReplicated(this.#world, operator);
    return isReplicated && canDoWithout(operator, `az-${zoneLeftDown}`) ? zoneLeftDown : 0;
  }

  /** Ends all faults, except that one zone may stay down. */
  #heal(zoneLeftDown: number): void {
    const world = this.#world;
    world.note("nemesis", `heals all${zoneLeftDown === 0 ? "" : ` but az-${zoneLeftDown}, which stays down`}`);
    world.network.healAll();
    world.functions.isHealthy = true;
    for (const [name, { disk, engineDisk, member }] of world.nodes) {
      disk.setFull(false);
      engineDisk.setFull(false);
      disk.stallUntil(0);
      world.resume(name);
      if (member.zone === `az-${zoneLeftDown}`) world.removeNode(name);
      else world.startNode(name);
    }
    for (const name of world.routers.keys()) {
      world.resume(name);
      world.startRouter(name);
    }
  }

  #note(line: string): void {
    this.#trace.add(this.#world.time.now(), line);
  }
}
