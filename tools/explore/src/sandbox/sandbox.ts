// A sandbox is what one job of the search runs on: a temporary cluster, the proxy in front of it, and the means to run
// the user's commands against them, to read what they changed and to reset the data.
import { leniencyAdvice, leniencyWarnings } from "@azimuth/harness/guard/diagnosis.ts";
import { sleep, type Ending } from "@azimuth/harness/sleep.ts";
import type { Guard, GuardEvents, ProgramOptions } from "@azimuth/harness/guard/guard.ts";
import type { DirectConnection, OutsideHosts } from "@azimuth/harness/guard/outside-hosts.ts";
import {
  exitText,
  lastLines,
  type CommandLine,
  type Environment,
  type ProgramExit,
  type RunningProgram,
} from "@azimuth/harness/programs/program.ts";
import { createTables } from "@azimuth/harness/tables/create-tables.ts";
import type { TableSetup } from "@azimuth/harness/tables/table-setup.ts";
import type { Call } from "@azimuth/problems/calls/call.ts";
import { ChangeTracker } from "../data/change-tracker.ts";
import type { Change, Database } from "@azimuth/harness/data/database.ts";
import { openDatabase } from "../data/open-database.ts";
import type { ExploreDeps, Proxy, ServiceRelay, TemporaryCluster } from "../explore-deps.ts";
import type { HttpResponse } from "@azimuth/harness/http-messages.ts";
import { ExploreError, SearchStopped } from "../explore-error.ts";
import { folderVariable, type Selection, type TestChannel } from "../runners/protocol.ts";
import { TestLog } from "../runners/test-log.ts";
import type { Budget } from "./budget.ts";
import { causesOf, seenCallOf } from "./causes.ts";
import { startCopies } from "./copies.ts";
import { readInitialData, restore, type SetupResult } from "./reset.ts";
import { Service } from "./service.ts";
import { Session } from "./session.ts";

export interface SandboxSettings extends ProgramOptions {
  readonly folder: string;
  readonly environment: Environment;
  readonly command: CommandLine;
  readonly results: readonly string[];
  readonly setup: string | undefined;
  readonly check?: string | undefined;
  readonly service: string | undefined;
  readonly ready: string | undefined;
  readonly tables: readonly TableSetup[];
  readonly otherServices: string | undefined;
  readonly lenientTables?: boolean | undefined;
  readonly rejectGet?: boolean | undefined;
  /** The sandbox adds the guard's warnings and the hosts that it has refused here. */
  readonly guarded: { readonly warnings: Set<string>; readonly refusedHosts: Set<string> };
  /** The guard refuses outside hosts once `isRepeating` is set, except during the setup and a start of the service. */
  readonly repetition: { readonly outside: OutsideHosts; isRepeating: boolean };
  /** Is told if a program has a connection that the guard cannot refuse. */
  readonly onDirect: (connection: DirectConnection) => void;
  /** Ends when the search is stopped. */
  readonly stopping: Ending;
  /** The sandbox adds its times here. */
  readonly times: { commandMs: number; overheadMs: number };
  /** The sandbox pauses it during compilation. */
  readonly budget?: Budget;
}

export interface ExecutionSpec {
  readonly command: CommandLine;
  readonly variables?: Environment;
  readonly copies?: number;
  readonly selection?: Selection | undefined;
  readonly isInteractive?: boolean;
  /** Installs interceptors. `kill` kills the service, or without one the command, with all its processes. */
  readonly prepare?: (session: Session, kill: () => void) => void;
  /** Returns the time, by the monotonic clock, at which the command is killed as hung. */
  readonly deadline: (session: Session, began: number) => number;
}

export interface Execution extends ProgramExit {
  readonly calls: readonly Call[];
  readonly otherRequests: number;
  readonly tests: TestLog;
  readonly events: GuardEvents;
  readonly redirect?: boolean | undefined;
  /** How many calls came before the second copy began, and how many copies failed. */
  readonly copies: { readonly firstCalls: number; readonly failed: number };
  readonly hasHung: boolean;
  readonly durationMs: number;
}

/** boto3 backs off for 25 s over its default ten attempts. Two attempts show the same behaviour. */
export const sdkAttempts = "2";
const setupMsMax = 600_000;
const watchEveryMs = 50;

export class Sandbox {
  readonly #deps: ExploreDeps;
  readonly #settings: SandboxSettings;
  readonly #proxy: Proxy;
  #channel: TestChannel | undefined;
  #service: Service | undefined;
  #relay: ServiceRelay | undefined;
  #guard: Guard | undefined;
  readonly cluster: TemporaryCluster;
  readonly database: Database;
  tracker: ChangeTracker;
  #session: Session | undefined;
  #setup: SetupResult | undefined;
  /** The setup may leave a server running for the command to call. */
  #setupProgram: RunningProgram | undefined;
  #unwatch: (() => void) | undefined;
  #resets = 0;
  /** The commands that have run, and have therefore been compiled. */
  readonly #compiled = new Set<CommandLine>();

  static async open(deps: ExploreDeps, settings: SandboxSettings): Promise<Sandbox> {
    const { otherServices, lenientTables, rejectGet } = settings;
    const cluster = await deps.startCluster({ otherServices, lenientTables, rejectGet });
    let sandbox: Sandbox | undefined;
    try {
      const proxy: Proxy = await deps.startProxy(
        cluster.endpoint,
        (request) => (sandbox && sandbox.#session?.handle(request)) ?? proxy.send(request),
      );
      sandbox = new Sandbox(deps, settings, cluster, proxy);
      await sandbox.#openGuard();
      return sandbox;
    } catch (error) {
      await (sandbox?.close() ?? cluster.stop());
      throw error;
    }
  }

  private constructor(deps: ExploreDeps, settings: SandboxSettings, cluster: TemporaryCluster, proxy: Proxy) {
    this.#deps = deps;
    this.#settings = settings;
    this.#proxy = proxy;
    this.cluster = cluster;
    this.database = openDatabase(proxy.send);
    this.tracker = new ChangeTracker(this.database, new Map());
  }

  /** Brings the data to the state after the setup. `runsSetup` runs the setup again instead of restoring its result. */
  async reset(runsSetup: boolean): Promise<void> {
    const { database } = this;
    const setup = runsSetup ? undefined : this.#setup;
    this.#resets++;
    if (setup === undefined) this.#service?.stop();
    else await this.#startService();
    await this.timed(async () => {
      if (setup !== undefined) return restore(database, this.tracker, setup, String(this.#resets));
      await Promise.all((await database.listTables()).map((name) => database.deleteTable(name)));
    });
    this.#setup = setup ?? (await this.#runSetup());
    this.tracker = new ChangeTracker(database, this.#setup.initial);
  }

  /** Gives this sandbox the data that the setup left in another one, by repeating its requests. */
  adopt(other: Sandbox): void {
    this.#setup = other.#setup;
    for (const name of other.#setup?.initial.keys() ?? []) this.tracker.redefined.add(name);
  }

  get outside(): OutsideHosts {
    return this.#settings.repetition.outside;
  }

  /** Returns what has changed since the last reset. */
  snapshot(): Promise<readonly Change[]> {
    return this.timed(() => this.tracker.changes());
  }

  /** Counts the duration of `work` as overhead. */
  async timed<Result>(work: () => Result | Promise<Result>): Promise<Result> {
    const began = this.#deps.clock.now();
    try {
      return await work();
    } finally {
      this.#settings.times.overheadMs += this.#deps.clock.now() - began;
    }
  }

  /** Runs a command to its end, and kills what it left running. Throws SearchStopped if the search is stopped. */
  async execute(spec: ExecutionSpec): Promise<Execution> {
    await this.#startService();
    return (await this.#execute(spec, false)).execution;
  }

  async close(): Promise<void> {
    this.#setupProgram?.signal("SIGKILL");
    this.#service?.stop();
    this.#channel?.close();
    this.#unwatch?.();
    await Promise.all([this.#guard?.close(), this.#relay?.close(), this.#proxy.close(), this.cluster.stop()]);
  }

  async #runSetup(): Promise<SetupResult> {
    const { setup } = this.#settings;
    this.tracker = new ChangeTracker(this.database, new Map());
    const calls = [...(await this.#createTables()), ...(setup === undefined ? [] : await this.#runSetupCommand(setup))];
    // The tables that a service creates at its start belong to the setup.
    calls.push(...(await this.#startService()));
    this.#warnOfCorrections(calls);
    return { initial: await this.timed(() => readInitialData(this.database)), calls };
  }

  /** The requests pass through a session, because a reset repeats its calls. */
  async #createTables(): Promise<readonly Call[]> {
    const session = this.#newSession();
    session.removesExpired = false;
    const { call } = openDatabase((request) => session.handle(request) as Promise<HttpResponse>);
    await createTables(this.#settings.tables, call).catch((error: Error) => {
      const advice = leniencyAdvice(session.log.calls.map(seenCallOf));
      throw advice.length === 0 ? error : new ExploreError([error.message, ...advice].join("\n"));
    });
    return session.log.calls;
  }

  /** Starts the service unless it is running, and returns the calls that it made meanwhile. */
  async #startService(): Promise<readonly Call[]> {
    if (this.#service === undefined) return [];
    const session = (this.#session = this.#newSession());
    session.removesExpired = false;
    await this.#service.ensureRunning().catch((error: unknown) => {
      const causes = causesOf({ code: 1, calls: session.log.calls, events: (this.#guard as Guard).takeEvents() });
      throw error instanceof ExploreError ? new ExploreError([error.message, ...causes].join("\n")) : error;
    });
    await session.close();
    return session.log.calls;
  }

  #newSession(selection?: Selection): Session {
    const { database, tracker } = this;
    const { clock } = this.#deps;
    const channel = this.#channel as TestChannel;
    channel.prepare(selection);
    const tests = new TestLog(this.#settings.folder, channel.poll, channel.sourceOf);
    return new Session({ clock, database, tracker, tests, send: this.#proxy.send, tokenSalt: String(this.#resets) });
  }

  async #runSetupCommand(setup: string): Promise<readonly Call[]> {
    this.#setupProgram?.signal("SIGKILL");
    const { execution, program } = await this.#execute(
      {
        command: setup,
        deadline: (_session, began) => began + setupMsMax,
        prepare: (session) => void (session.removesExpired = false),
      },
      true,
    );
    this.#setupProgram = program;
    if (execution.code !== 0) {
      const end = execution.hasHung ? "did not exit within ten minutes" : exitText(execution);
      const sentences = [`The setup \`${setup}\` ${end}.`, ...causesOf(execution)];
      throw new ExploreError(`${sentences.join(" ")}\n${lastLines(execution.output, 20)}`.trim());
    }
    return execution.calls;
  }

  async #execute(spec: ExecutionSpec, keepsChildren: boolean) {
    const { clock, startProgram } = this.#deps;
    const { folder, stopping, times } = this.#settings;
    if (stopping.isOver) throw new SearchStopped();
    const [session, guard] = [this.#newSession(spec.selection), this.#guard as Guard];
    this.#refuseOutside(!keepsChildren);
    const kill = (): void => program.signal("SIGKILL");
    spec.prepare?.(session, () => (this.#service === undefined ? kill() : this.#service.restart()));
    this.#session = session;
    const began = clock.now();
    const copies = { firstCalls: 0, failed: 0 };
    const program = startCopies(
      () =>
        startProgram({
          command: spec.command,
          folder,
          environment: { ...guard.environment, ...spec.variables },
          isInteractive: spec.isInteractive ?? false,
        }),
      spec.copies ?? 1,
      () => (copies.firstCalls = session.log.calls.length),
    );
    session.runOtherCopies = program.runOthers;
    const compiles = this.#channel?.compiles === true && !this.#compiled.has(spec.command);
    const resumeBudget = compiles ? this.#settings.budget?.pause() : undefined;
    this.#compiled.add(spec.command);
    let hasHung = false;
    const watch = clock.every(watchEveryMs, () => {
      if (session.log.calls.length > 0) resumeBudget?.();
      hasHung ||= clock.now() > spec.deadline(session, began);
      if (hasHung || stopping.isOver) kill();
    });
    const exit = await program.exit;
    watch.cancel();
    resumeBudget?.();
    const durationMs = clock.now() - began;
    times.commandMs += durationMs;
    if (!keepsChildren || stopping.isOver) kill();
    // A request that a killed process had already sent must not count for the next session.
    if (exit.code === null) await sleep(clock, watchEveryMs);
    await this.#service?.settled;
    await session.close();
    copies.failed = program.exits.filter(({ code }) => code !== 0).length;
    const events = guard.takeEvents();
    for (const host of events.refusedHosts) this.#settings.guarded.refusedHosts.add(host);
    if (stopping.isOver) throw new SearchStopped();
    if (session.failure !== undefined) throw session.failure;
    const {
      log: { calls },
      tests,
      otherRequests,
    } = session;
    tests.update(true);
    for (const note of tests.notes) this.#settings.guarded.warnings.add(note);
    this.#warnOfCorrections(calls);
    const { redirect } = this.#settings;
    const execution = { ...exit, calls, tests, copies, otherRequests, events, redirect, hasHung, durationMs };
    return { program, execution };
  }

  #refuseOutside(isWanted: boolean): void {
    this.#guard?.outside?.refuse(isWanted && this.#settings.repetition.isRepeating);
  }

  #warnOfCorrections(calls: readonly Call[]): void {
    const { lenientTables, guarded } = this.#settings;
    const describe = lenientTables === true ? leniencyWarnings : leniencyAdvice;
    for (const warning of describe(calls.map(seenCallOf))) guarded.warnings.add(warning);
  }

  async #openGuard(): Promise<void> {
    const { environment: inherited, folder, command, results, allowAws, env, port, guarded } = this.#settings;
    const context = { projectFolder: folder, command, results, environment: inherited };
    // The adapters for Go and the JVM are compiled here.
    const resumeBudget = this.#settings.budget?.pause();
    this.#channel = await this.#deps.openTestChannel(context).finally(resumeBudget);
    const environment = { ...inherited, ...this.#channel.variables };
    const credentials = { accessKeyId: "explore", secretAccessKey: "explore" };
    const target = { endpoint: this.#proxy.endpoint, region: this.cluster.region, credentials };
    const variables = {
      AWS_MAX_ATTEMPTS: environment["AWS_MAX_ATTEMPTS"] ?? sdkAttempts,
      // Under this variable, Node's test runner reports to a parent runner and does not print its results.
      NODE_TEST_CONTEXT: undefined,
      // A test's fixture must use the proxy, and neither start a cluster nor control an enclosing one.
      AZIMUTH_FAULT_SEARCH: "1",
      AZIMUTH_CONTROL_URL: undefined,
      [folderVariable]: this.#channel.folder,
      // Kinesis clients speak HTTP/2, which the proxy does not.
      AWS_ENDPOINT_URL_KINESIS: this.cluster.endpoint,
    };
    const { setup, check, service, ready, redirect, stopping } = this.#settings;
    const programs = { commands: [command, setup, check, service].filter((each) => each !== undefined), folder };
    this.#guard = await this.#deps.openGuard({
      environment,
      target,
      variables,
      allowAws,
      env,
      port,
      redirect,
      programs,
    });
    for (const warning of this.#guard.warnings) guarded.warnings.add(warning);
    this.#unwatch = this.#guard.outside && this.outside.watch(this.#guard.outside.takeHosts);
    void this.#guard.outside?.direct.then(this.#settings.onDirect);
    if (service === undefined || ready === undefined) return;
    const relay = (this.#relay = await this.#deps.openRelay(
      ready,
      this.#channel.folder,
      async (request, actions) => void (await (this.#session?.relay(request, actions) ?? actions.pass())),
    ));
    this.#service = new Service(this.#deps, {
      command: service,
      ready,
      relay,
      folder,
      stopping,
      onStarting: (isStarting) => this.#refuseOutside(!isStarting),
      environment: { ...this.#guard.environment, ...relay.variables },
    });
  }
}
