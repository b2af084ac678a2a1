// Runs one simulation, for `npm run sim` and for the tests. A seed generates a cluster, its network, its faults and its
// load. The load runs under the faults (safety), then a quorum or everything is healed and must make progress within a
// bounded time (liveness), and the workloads check what their clients saw. Finally, all replicas must be present and
// identical, and the cluster must converge (convergence.ts). The scenario `lasting` heals nothing (lasting/).
import type { DrillStep } from "@azimuth/drills/spec/drill.ts";
import { createSeededRandom, type Random } from "@azimuth/foundation/random.ts";
import { setBuggifyDecider } from "@azimuth/foundation/buggify.ts";
import { setProbeSink } from "@azimuth/foundation/probe.ts";
import type { HistoryEvent } from "@azimuth/history/history.ts";
import type { Anomaly } from "@azimuth/history/verdict.ts";
import { Findings, type FindingsSummary } from "./findings.ts";
import { randomElectionRules } from "./faults/election-rules.ts";
import { heal } from "./faults/heal.ts";
import { HealingRun, type HealingDeps } from "./healing/healing-run.ts";
import { keySplitScenario, pagingWorkload, withFewKeys } from "./key-splits/key-split-options.ts";
import { KeySplits } from "./key-splits/key-splits.ts";
import { encryptionSettings } from "./world/encryption.ts";
import { checkProgress } from "./lasting/check-progress.ts";
import { lastingLoadMsMax, zoneOfClient, type LastingPlan } from "./lasting/lasting-options.ts";
import { operationsScenario, type OperationsPlan } from "./operations/operations-plan.ts";
import { OperationsRun } from "./operations/operations-run.ts";
import type { PeakPlan } from "./overload/peak-options.ts";
import { offerPeak } from "./overload/peaks.ts";
import { regionScenarios, type RegionOptions } from "./regions/region-options.ts";
import { RegionRun } from "./regions/region-run.ts";
import { checkCopies, waitForCopies } from "./checks/final-checks.ts";
import { createWorkload, randomOptions, type RandomOptions } from "./random-options.ts";
import { SilentCorruption } from "./faults/silent-corruption.ts";
import { Splits } from "./faults/splits.ts";
import { Nemesis } from "./faults/faults.ts";
import { DrillFaults } from "./faults/drill-faults.ts";
import { canDoWithout, describeReplicas, isFullyReplicated } from "./checks/health.ts";
import { Invariants } from "./checks/invariants.ts";
import { createBuggify } from "./faults/seeded-buggify.ts";
import type { Operator } from "./world/operator.ts";
import { checkConvergence } from "./faults/convergence.ts";
import { SimulatedClient } from "./world/simulated-client.ts";
import { within } from "./checks/within.ts";
import { restorableItems } from "./checks/archived-items.ts";
import { withoutTenants } from "@azimuth/workloads/collections/tenants.ts";
import type { Workload, WorkloadContext } from "@azimuth/workloads/workload.ts";
import type { VirtualTime } from "./world/virtual-time.ts";
import { World } from "./world/world.ts";

export interface SimulationOptions {
  readonly seed: string;
  /** The duration of the load under faults, in virtual milliseconds. */
  readonly loadMs: number;
  /** Ends the load at this virtual time. Unlike a smaller `loadMs`, it leaves the run unchanged until then. */
  readonly stopAtMs?: number | undefined;
  /** The scenario, which decides the kinds of faults; see fault-plan.ts and regions/region-options.ts. */
  readonly scenario: string;
  /** The faults to inject at fixed times instead of random ones. The scenario is then "calm". */
  readonly steps?: readonly DrillStep[] | undefined;
  /** The workloads to run instead of those that the seed chooses. */
  readonly workloads?: readonly string[] | undefined;
  /** False turns the detection of degraded nodes and the relays off, in a run with one region. */
  readonly maskGrayFailures?: boolean | undefined;
  /** False turns load shedding off, in a run with one region. */
  readonly loadShedding?: boolean | undefined;
  /** True lets nodes stop without permission, in the scenario `operations`. */
  readonly forcesStops?: boolean | undefined;
  readonly trace?: ((line: string) => void) | undefined;
}

export interface SimulationResult extends FindingsSummary {
  readonly seed: string;
  readonly options: RandomOptions | RegionOptions | OperationsPlan;
  readonly virtualMs: number;
  readonly events: number;
  readonly calls: number;
  readonly faults: Readonly<Record<string, number>>;
  /** How often each rare state was reached (checks/coverage.ts). */
  readonly probes: Readonly<Record<string, number>>;
  /** The state of every replica, if the run was aborted. */
  readonly state: readonly string[];
}

export interface SimulationRun {
  readonly result: SimulationResult;
  readonly historyByWorkload: ReadonlyMap<string, readonly HistoryEvent[]>;
  readonly anomaliesByWorkload: ReadonlyMap<string, readonly Anomaly[]>;
}

const joinedWithinMs = 1500;
const setUpLimitMs = 60_000;
const unhookedSetUpMs = 15_000;
const generousDeadlineMs = 5000;
const livenessLimitMs = 90_000;
/** The longest time by which the scenario `key-splits` exceeds `loadMs`. */
const prolongedMsMax = 20_000;
/** The least time for which the load runs after the last fault of the scenario `compound` must be masked. */
const maskedLoadMsMin = 3000;

interface Load {
  readonly workload: Workload;
  readonly context: WorkloadContext;
}

export async function runSimulation(options: SimulationOptions): Promise<SimulationRun> {
  const findings: Findings = new Findings(() => run.time.now(), options.trace);
  const run = createRun(options, findings);
  const probes = new Map<string, number>();
  setProbeSink((name) => probes.set(name, (probes.get(name) ?? 0) + 1));
  setBuggifyDecider(run.buggify);
  try {
    await run.execute();
  } catch (error) {
    findings.violated((error as Error).stack ?? String(error));
    run.describe();
  } finally {
    setProbeSink(undefined);
    setBuggifyDecider(undefined);
  }
  const result: SimulationResult = {
    seed: options.seed,
    ...findings.summary(),
    ...run.outcome(),
    virtualMs: run.time.now(),
    events: run.time.events,
    probes: Object.fromEntries(probes),
  };
  return { result, historyByWorkload: findings.historyByWorkload, anomaliesByWorkload: findings.anomaliesByWorkload };
}

function createRun(options: SimulationOptions, findings: Findings): Run | RegionRun | OperationsRun {
  if (options.scenario === operationsScenario) return new OperationsRun(options, findings);
  return options.scenario in regionScenarios ? new RegionRun(options, findings) : new Run(options, findings);
}

/** Returns the workloads that a seed chooses. */
export function drawnWorkloads(seed: string, scenario: string): readonly string[] {
  return randomOptions(createSeededRandom(seed).split("options"), { scenario, loadMs: 0 }).workloads;
}

class Run {
  readonly time: VirtualTime;
  readonly buggify: (site: string) => boolean;
  readonly #options: SimulationOptions;
  readonly #generated: RandomOptions;
  readonly #random: Random;
  readonly #findings: Findings;
  #state: readonly string[] = [];
  readonly #clients: SimulatedClient[] = [];
  readonly #loads: Load[];
  readonly #world: World;
  readonly #drillFaults: DrillFaults;
  readonly #corruption: SilentCorruption | undefined;
  readonly #healing: HealingRun | undefined;
  #nemesis: Nemesis | undefined;
  #operator: Operator | undefined;
  #stopped = false;

  constructor(options: SimulationOptions, findings: Findings) {
    this.#options = options;
    this.#findings = findings;
    this.#random = createSeededRandom(options.seed);
    // The labels of random streams seed them: renaming one would change the run of every seed.
    this.#generated = randomOptions(this.#random.split("options"), options);
    this.buggify = createBuggify(this.#random.split("mischief"), this.#generated.buggifyShare);
    this.#healing = this.#generated.healing && new HealingRun(this.#generated.healing);
    this.#world = this.#createWorld();
    this.time = this.#world.time;
    this.#drillFaults = new DrillFaults(this.#world, this.#random.split("wished-faults"));
    this.#corruption = this.#generated.scrub && new SilentCorruption(this.#world);
    this.#loads = [
      ...this.#generated.workloads.map(createWorkload),
      ...(this.#corruption ? [this.#corruption] : []),
    ].map((workload) => ({ workload, context: this.#contextOf(workload.name) }));
  }

  async execute(): Promise<void> {
    const world = this.#world;
    const operator = world.startOperator();
    this.#operator = operator;
    world.startAll();
    // A table that is created before all nodes have joined has too few replicas at first to survive any fault.
    if ((this.#generated.lasting ?? this.#generated.overload) !== undefined) await world.advance(joinedWithinMs);
    const setUp = Promise.all(this.#loads.map(({ workload, context }) => workload.setUp(context)));
    // A hook that postpones work at random has no time limit, so it must not decide whether the setup meets its own.
    const unhooking = world.time.after(setUpLimitMs - unhookedSetUpMs, () => setBuggifyDecider(undefined));
    await within(world, setUpLimitMs, setUp, "the tables are not usable");
    unhooking.cancel();
    setBuggifyDecider(this.buggify);
    if (this.#generated.lasting !== undefined) return this.#executeLasting(this.#generated.lasting, operator);
    if (this.#generated.overload !== undefined) return this.#executePeak(this.#generated.overload, operator);
    if (this.#healing !== undefined) return this.#executeHealing(this.#healing, operator);
    const { steps = [] } = this.#options;
    const isFaultFree = this.#generated.faults.kinds.length === 0 && steps.length === 0;
    if (isFaultFree && this.#hasGenerousLimits()) this.#expectNoFailures();
    this.#drillFaults.start(steps);
    const { faults: plan } = this.#generated;
    const nemesis = new Nemesis(world, operator, this.#random.split("nemesis"), plan, this.#corruption);
    this.#nemesis = nemesis;
    nemesis.start();
    const splitting = this.#random.split("splits");
    const splits = new Splits(world, operator, splitting, this.#generated.splitMeanMs, () => nemesis.needsQuiet);
    splits.start();
    const keySplits =
      this.#generated.keySplits &&
      new KeySplits(
        world,
        operator,
        this.#random.split(keySplitScenario),
        this.#generated.keySplits,
        () => nemesis.needsQuiet,
      );
    keySplits?.start();
    if (this.#generated.recognisesRetries) for (const client of this.#clients) keySplits?.delayRetriesOf(client);
    const running = this.#runLoads();
    const { loadMs, stopAtMs = Infinity } = this.#options;
    await world.advance(Math.max(world.time.now(), Math.min(world.time.now() + loadMs, stopAtMs)));
    if (keySplits !== undefined) await keySplits.untilRepeated(Math.min(world.now() + prolongedMsMax, stopAtMs));
    nemesis.stop();
    this.#drillFaults.stop();
    splits.stop();
    keySplits?.stop();
    setBuggifyDecider(undefined);
    const zoneLeftDown = this.#zoneToLeaveDown(nemesis, operator);
    heal(world, zoneLeftDown);
    this.#stopped = true;
    await within(world, livenessLimitMs, running, "clients got no responses after a quorum was healed");
    const checked = Promise.all(this.#loads.map(({ workload, context }) => workload.check(context)));
    await within(world, livenessLimitMs, checked, "the final reads got no responses after a quorum was healed");
    const paged = keySplits?.check(this.#contextOf(pagingWorkload));
    if (paged !== undefined) await within(world, livenessLimitMs, paged, "the requests to split keys did not end");
    const missing = await waitForCopies(world, operator, zoneLeftDown > 0);
    for (const what of missing) this.violated(what);
    if (missing.length > 0) this.describe();
    if (missing.length > 0) return;
    for (const what of await checkCopies(world, operator)) this.violated(what);
    for (const what of nemesis.departures.findReturned(operator.map())) this.violated(what);
    await this.#checkConvergence(operator, zoneLeftDown > 0);
  }

  /** Runs the load and all checks under a fault that never ends. */
  async #executeLasting(plan: LastingPlan, operator: Operator): Promise<void> {
    const world = this.#world;
    const faults = [...plan.earlier, plan];
    const starts = faults.map(({ atMs }) => world.now() + atMs);
    const loadUntil = Math.max(...starts) + plan.maskedWithinMs + (plan.earlier.length > 0 ? maskedLoadMsMin : 0);
    for (const client of this.#clients) {
      client.onFailedAttempt = (what, sentAt) => {
        const metNewFault = starts.some((start) => start <= world.now() && sentAt < start + plan.maskedWithinMs);
        if (!metNewFault) this.violated(`during a lasting fault: ${what}`);
      };
    }
    for (const { atMs, fault } of faults) world.time.after(atMs, () => this.#drillFaults.inject(fault));
    const splits = new Splits(world, operator, this.#random.split("splits"), this.#generated.splitMeanMs, () => false);
    splits.start();
    const running = this.#runLoads();
    const { loadMs, stopAtMs = Infinity } = this.#options;
    await world.advance(Math.max(loadUntil, Math.min(world.now() + Math.min(loadMs, lastingLoadMsMax), stopAtMs)));
    splits.stop();
    this.#stopped = true;
    await within(world, livenessLimitMs, running, "clients got no responses during a lasting fault");
    await checkProgress({ world, operator, context: (this.#loads[0] as Load).context }, plan);
    const checked = Promise.all(this.#loads.map(({ workload, context }) => workload.check(context)));
    await within(world, livenessLimitMs, checked, "the final reads got no responses during a lasting fault");
  }

  /** Runs the load and its checks beside a peak of other requests. */
  async #executePeak(plan: PeakPlan, operator: Operator): Promise<void> {
    if (plan.failure.scope === "none") this.#expectNoFailures();
    await this.#loadBeside("the peak of load", livenessLimitMs, (deps) =>
      offerPeak({ ...deps, operator, faults: this.#drillFaults, random: this.#random.split("peaks") }, plan),
    );
  }

  /** Runs the load and its checks while a node catches up. */
  async #executeHealing(healing: HealingRun, operator: Operator): Promise<void> {
    const world = this.#world;
    await this.#loadBeside("the repair", 2 * livenessLimitMs, (deps) =>
      healing.execute({ ...deps, operator, random: this.#random.split("healing") }),
    );
    const missing = await waitForCopies(world, operator, false);
    for (const what of missing.length > 0 ? missing : await checkCopies(world, operator)) this.violated(what);
  }

  async #loadBeside(
    activity: string,
    limitMs: number,
    run: (deps: Omit<HealingDeps, "operator" | "random">) => Promise<void>,
  ): Promise<void> {
    const world = this.#world;
    const running = this.#runLoads();
    const { context } = this.#loads[0] as Load;
    const ended = run({ world, context, violated: (what) => this.violated(what) });
    await within(world, limitMs, ended, `${activity} did not end`);
    this.#stopped = true;
    await within(world, livenessLimitMs, running, `clients got no responses after ${activity}`);
    const checked = Promise.all(this.#loads.map((load) => load.workload.check(load.context)));
    await within(world, livenessLimitMs, checked, `the final reads got no responses after ${activity}`);
  }

  #runLoads(): Promise<unknown> {
    return Promise.all(
      this.#loads.flatMap(({ workload, context }) =>
        context.clients.map((client, number) => workload.run(context, client, number)),
      ),
    );
  }

  outcome(): Pick<SimulationResult, "options" | "calls" | "faults" | "state"> {
    return {
      options: this.#generated,
      calls: this.#clients.reduce((sum, client) => sum + client.calls, 0),
      faults: Object.fromEntries([...(this.#nemesis?.counts ?? []), ...this.#drillFaults.counts]),
      state: this.#state,
    };
  }

  /** Records the state of the cluster when the run is aborted. */
  describe(): void {
    this.#state = describeReplicas(this.#world);
  }

  violated(what: string): void {
    this.#findings.violated(what);
  }

  async #checkConvergence(operator: Operator, zoneIsDown: boolean): Promise<void> {
    const world = this.#world;
    const random = this.#random.split("peace");
    const client = new SimulatedClient(world, random.split("client"), "final", 1);
    this.#clients.push(client);
    const mayFail = !this.#hasGenerousLimits();
    for (const what of await checkConvergence({ world, operator, random, client, zoneIsDown, mayFail }))
      this.violated(what);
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

  #contextOf(workload: string): WorkloadContext {
    const world = this.#world;
    const random = this.#random.split(workload);
    const { keySplits, lasting } = this.#generated;
    const clients = Array.from({ length: this.#generated.clientsPerWorkload }, (_, number) =>
      withFewKeys(
        keySplits,
        workload,
        new SimulatedClient(
          world,
          random.split(`client-${number}`),
          `${workload}-${number}`,
          zoneOfClient(number, lasting),
        ),
      ),
    );
    this.#clients.push(...clients);
    const thinking = random.split("think");
    return {
      time: world,
      random: random.split("load"),
      clients,
      partitionKeys: keySplits?.partitionKeys,
      ...this.#findings.addWorkload(workload),
      isStopped: () => this.#stopped,
      serveFunction: (name, handler) => world.functions.serve(name, handler),
      think: () => world.sleep(-Math.log(1 - thinking.next()) * this.#generated.thinkMeanMs),
      itemsAt: async (table, time) => {
        const clock = this.#operator?.map().tables.find(({ uuid }) => uuid === table)?.recovery;
        const items = await restorableItems(world.archive, table, clock, time);
        return keySplits === undefined ? items : items && withoutTenants(items);
      },
    };
  }

  #createWorld(): World {
    const { syncMeanMs, engineMeanMs, electionRuleChances, ...rest } = this.#generated;
    const exponential = (mean: number) => (stream: Random) => -Math.log(1 - stream.next()) * mean;
    const invariants = new Invariants();
    return new World({
      ...rest,
      ...(rest.keySplits?.isEncrypted === true && encryptionSettings(this.#random.split("encryption"))),
      random: this.#random.split("world"),
      zones: 3,
      declaredBytesOf: (partition) => this.#healing?.declaredBytesOf(partition) ?? 0,
      acceptsFaults: this.#options.steps !== undefined || (rest.lasting ?? rest.overload) !== undefined,
      maskGrayFailures: this.#options.maskGrayFailures,
      loadShedding: this.#options.loadShedding,
      ...(electionRuleChances && { electionRules: (random) => randomElectionRules(random, electionRuleChances) }),
      syncLatencyMs: exponential(syncMeanMs),
      ...(engineMeanMs === 0 ? {} : { engineLatencyMs: exponential(engineMeanMs) }),
      trace: (line) => this.#findings.note(line),
      inspect: (world) => invariants.inspect(world),
    });
  }

  #zoneToLeaveDown(nemesis: Nemesis, operator: Operator): number {
    const { zoneLeftDown } = this.#generated;
    // A partition whose replicas differed without a majority serves again only after a scrub of all three.
    const isDisputed = (): boolean =>
      [...this.#world.nodes.values()].some(({ life }) => (life?.node.status().scrub?.disputed.length ?? 0) > 0);
    const isReplicated =
      zoneLeftDown !== 0 && !nemesis.isDamaged && !isDisputed() && isFullyReplicated(this.#world, operator);
    return isReplicated && canDoWithout(operator, `az-${zoneLeftDown}`) ? zoneLeftDown : 0;
  }
}
