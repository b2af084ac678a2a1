// Runs `azimuth drill run` and `drill observe`: prints the progress and the verdict of a drill (a chaos experiment that
// passes or fails), and writes its reports. Ctrl-C ends the drill and heals (ends) its faults.
import { join } from "node:path";
import { concealed } from "@azimuth/drills/evidence/conceal.ts";
import { createRealClock } from "@azimuth/foundation/real-clock.ts";
import { createRealRandom } from "@azimuth/foundation/real-random.ts";
import { depsOfCluster, depsOfConsole, withClaim, type OutsideDeps } from "@azimuth/drills/run/cluster-deps.ts";
import { lastEndMs, type Drill } from "@azimuth/drills/spec/drill.ts";
import type { ClusterDeps, DrillDeps } from "@azimuth/drills/run/drill-deps.ts";
import type { TimedEvent } from "@azimuth/drills/evidence/drill-events.ts";
import type { DrillVerdict } from "@azimuth/drills/judge/drill-verdict.ts";
import { drillMsMax } from "@azimuth/drills/spec/file/drill-file.ts";
import { defaultTimeScale, type TemplateOptions } from "@azimuth/drills/spec/fis/template-drill.ts";
import { durationText } from "@azimuth/foundation/text/durations.ts";
import { usesGlobalTable } from "@azimuth/runs/loads/all-loads.ts";
import { verdictText, visibleLines } from "@azimuth/drills/report/report-text.ts";
import { runToEnd } from "@azimuth/drills/run/run-commands.ts";
import { startDrill, type DrillOptions, type RunningDrill } from "@azimuth/drills/run/timed/run-drill.ts";
import { Ending } from "@azimuth/harness/sleep.ts";
import { scaleTime } from "@azimuth/drills/spec/time-scale.ts";
import { allowsAws, type GuardSpec, type ProgramOptions } from "@azimuth/harness/guard/guard.ts";
import { outsideText } from "@azimuth/harness/guard/outside-hosts.ts";
import { commandText, type CommandLine } from "@azimuth/harness/programs/program.ts";
import { startRealProgram } from "@azimuth/harness/programs/real-program.ts";
import { isRunning, type ClusterChoice } from "./choose-cluster.ts";
import { eventsSince, nodeChangesOf, withCurrentNodes } from "./cluster-access.ts";
import { findDrill } from "./drill-files.ts";
import { planObservation, type Observed } from "./observe-plan.ts";
import { publishDrill, type ConsoleAddress } from "./publish-drill.ts";
import {
  exitCodes,
  fileNameOf,
  keepEarlierReports,
  reportsFolder,
  withReports,
  writeFiles,
  writeHistory,
  writeReports,
} from "./report-files.ts";
import { withService } from "./service-options.ts";
import { hostService, type ContainerOptions } from "./host-service.ts";
import { connect } from "../cluster/cluster-client.ts";
import { findComposeService } from "../compose/compose-service.ts";
import { findService, remoteService } from "../find-service.ts";
import { optimizeOnlyHotCode } from "@azimuth/local-cluster/installation.ts";
import { fetchJsonOf } from "@azimuth/local-cluster/local-agent.ts";
import { readLocalCluster } from "@azimuth/local-cluster/local-files.ts";
import { Claim } from "@azimuth/operator/agents/claim.ts";
import { loginHeaders, withKeptConnections } from "@azimuth/operator/http.ts";
import { timelineOfConsole } from "@azimuth/operator/operations/operation-timeline.ts";
import { readCpu } from "@azimuth/zonal-service/real-cpu.ts";
import { requestsCsv } from "@azimuth/runs/record/requests-csv.ts";
import { consoleLogin } from "../cluster/console-access.ts";
import { CommandError } from "../command-error.ts";
import type { ServiceOptions } from "../commands/service-flags.ts";
import { dataDirectory } from "../invocation.ts";
import { onInterrupt } from "../terminal/on-interrupt.ts";
import { watchWrapper } from "../terminal/watch-wrapper.ts";
import type { CommandContext, Environment } from "../context.ts";
import { checkProgram, explainOutcome, withGuard } from "../launcher/guarded-program.ts";
import { consoleOf, withConsoleLogin } from "../where.ts";
import { ScriptProcess } from "../experiments/script-process.ts";
import { projectSecrets } from "../project-secrets.ts";

export interface RunDrill
  extends
    Pick<Drill, "consistency" | "globalTables">,
    ProgramOptions,
    TemplateOptions,
    ServiceOptions,
    ContainerOptions,
    ClusterChoice {
  /** A path, or the name of a built-in drill. */
  readonly file: string;
  /** The folder for the reports; undefined for the default. */
  readonly reports: string | undefined;
  /** The application to run instead of the drill's own workload. */
  readonly run: string | readonly string[] | undefined;
  /** This field and the next two override those of the same name in the file. */
  readonly setup: string | undefined;
  readonly seed: number | undefined;
  readonly mayExit: boolean | undefined;
  /** Whether a CSV file gets a row for each request of the load. */
  readonly writesRequests?: boolean | undefined;
  /** Receives that file, if the run writes no reports of its own. */
  readonly onRequests?: ((csv: string) => void) | undefined;
  /** The factor for the times and durations of the steps. */
  readonly timeScale?: number;
  /** Whether AZIMUTH_ALLOW_AWS is disregarded, and the commands of a drill without an application are guarded too. */
  readonly isolate?: boolean;
}

export type ObserveTraffic = Pick<RunDrill, "reports" | "where"> & Observed;

/** What differs between a drill with a schedule and an observation. */
interface Plan extends Pick<RunDrill, "writesRequests" | "onRequests"> {
  /** The path of the reports without an extension, whose name this drill has taken. */
  readonly path?: string;
  readonly drill: Drill;
  readonly options: DrillOptions;
  readonly interrupt: (running: RunningDrill) => void;
  readonly report?: ((verdict: DrillVerdict, historyLines: () => Iterable<string>) => void) | undefined;
  /** Whether Ctrl-C has reached the caller, which it may do before the drill handles it. */
  readonly isInterrupted?: () => boolean;
  /** Whether the console shows nothing of it. */
  readonly isUnwatched?: boolean;
  /** Runs instead of the drill, with its commands and its service. Returns the exit code. */
  readonly replacement?: (cluster: OpenedCluster) => Promise<number>;
}

/** Returns the exit code. */
export async function runDrill(context: CommandContext, command: RunDrill): Promise<number> {
  const drill = findDrill(context.invocation.folder, command.file, command);
  return runOnce(context, withCommandLine(drill, command), command);
}

/** Adds the service of the Compose project, unless the command line names an application or another cluster. */
export async function inComposeProject<Command extends RunDrill>(
  { environment }: CommandContext,
  command: Command,
): Promise<Command> {
  const { run, service, serviceUrl, where } = command;
  const isElsewhere = (run ?? service ?? serviceUrl ?? where.console ?? where.data) !== undefined;
  return isElsewhere ? command : { ...command, composed: await findComposeService(environment) };
}

/** Applies the command line's application, time scale and other flags to a drill. */
export function withCommandLine(drill: Drill, command: RunDrill): Drill {
  return withService(withFlags(withTimeScale(drill, command), command), command);
}

/** Returns the commands of a drill that get the cluster's variables. */
export function programsOf({ setup, run, service }: Drill): readonly CommandLine[] {
  return [setup, run, service?.run, ...(service?.backends?.map((each) => each.run) ?? [])].filter(
    (program) => program !== undefined,
  );
}

/** Runs a drill, and returns the exit code. With `given.report` and no path, no verdict is printed or written. */
export async function runOnce(
  outer: CommandContext,
  drill: Drill,
  command: Omit<RunDrill, "file">,
  given: Partial<Plan> = {},
): Promise<number> {
  const secrets = projectSecrets(outer, { drill, variables: command.env });
  const context = { ...outer, warn: (message: string) => outer.warn(secrets.removeFrom(message)) };
  checkDrill(context, drill, command);
  if (drill.service !== undefined && command.run !== undefined) {
    context.warn(`The drill has a service, so ${commandText(command.run)} is not run.`);
  }
  if ((given.report ?? given.replacement ?? given.path) !== undefined)
    return claimAndRun(context, drill, command, given);
  return withReports(reportPathOf(context, drill, command), {}, (path) =>
    claimAndRun(context, drill, command, { ...given, path }),
  );
}

/** Throws a CommandError if the drill cannot run with this command line. */
export function checkDrill(context: CommandContext, drill: Drill, command: Omit<RunDrill, "file">): void {
  const secrets = projectSecrets(context, { drill, variables: command.env });
  if (drill.service?.compose !== undefined && (command.env ?? []).length > 0) {
    throw new CommandError(
      `A drill cannot change the variables of ${drill.service.compose}'s containers. Set them ` +
        "in the compose file, run `docker compose up` again, and use `drill compare` on the reports.",
    );
  }
  const address = command.env?.find((variable) => variable.includes("{services."));
  if (address !== undefined) {
    throw new CommandError(
      `${secrets.removeFrom(address)} must be in the "env" of the service that calls that address.`,
    );
  }
  const { allowAws } = isolationOf(context, drill, command);
  for (const program of programsOf(drill)) checkProgram(context, program, allowAws);
}

/** Returns the path of a drill's reports, without an extension. */
export function reportPathOf(context: CommandContext, drill: Drill, { reports }: Pick<RunDrill, "reports">): string {
  return join(reportsFolder(context, reports), fileNameOf(projectSecrets(context, { drill }).removeFrom(drill.name)));
}

async function claimAndRun(
  context: CommandContext,
  drill: Drill,
  command: Omit<RunDrill, "file">,
  given: Partial<Plan>,
): Promise<number> {
  const secrets = projectSecrets(context);
  const { deps, console } = await openDeps(context, command);
  projectSecrets(context, {
    keys: [deps.service.credentials.secretAccessKey],
    environment: { CONSOLE_URL: command.temporary?.controlUrl ?? console.url, CONSOLE_LOGIN: console.login },
  });
  const name = given.replacement ? "a drill of a service" : `the drill "${secrets.removeFrom(drill.name)}"`;
  const claim = await Claim.take(deps, `${name} in ${console.drillId === undefined ? "a terminal" : "the console"}`);
  if (typeof claim === "string") throw new CommandError(visibleLines(claim));
  const opened = { deps: { ...withClaim(deps, claim), secrets }, console };
  const watch = watchWrapper(deps.clock, context.environment);
  try {
    return await runOnCluster(context, opened, { drill, command, given });
  } finally {
    watch?.cancel();
    await claim.release();
  }
}

/** An application on a running cluster that may reach AWS also keeps the endpoints of the other services. */
function isolationOf({ environment }: CommandContext, { service }: Drill, command: Omit<RunDrill, "file">) {
  const allowAws = !command.isolate && allowsAws({ allowAws: command.allowAws, environment });
  return { allowAws, keepsOtherEndpoints: allowAws && command.temporary === undefined && service === undefined };
}

async function runOnCluster(
  context: CommandContext,
  opened: OpenedCluster,
  { drill, command, given }: { drill: Drill; command: Omit<RunDrill, "file">; given: Partial<Plan> },
): Promise<number> {
  const { print } = context;
  const { allowAws, keepsOtherEndpoints } = isolationOf(context, drill, command);
  const programs = programsOf(drill);
  if (drill.service !== undefined) optimizeOnlyHotCode();
  // No data directory in this folder leads `azimuth status` to a temporary cluster.
  if (command.temporary !== undefined && !given.isUnwatched) {
    const { controlUrl: url } = command.temporary;
    const status = context.invocation.line(`status --console ${url}`, context.invocation.defaultData);
    print(`Watch the drill at ${url}, or with \`${status}\`.\n`);
  }
  const interrupt = (running: RunningDrill): void => {
    print("\nEnding the drill and healing its faults.\n");
    void running.stop();
  };
  const { writesRequests, onRequests } = command;
  const plan = { drill, options: {}, interrupt, writesRequests, onRequests, ...given };
  const runWith = (environment: Environment, own?: Pick<DrillDeps, "openDeployment">): Promise<number> => {
    const deps = { ...withCommands(opened.deps, { ...context, environment }), ...own };
    return plan.replacement?.({ ...opened, deps }) ?? runAndReport(context, { ...opened, deps }, plan);
  };
  const { env, port, redirect, isolate, temporary } = command;
  const hasCommands = [...drill.steps.map(({ fault }) => fault), ...drill.assertions].some(
    ({ kind }) => kind === "command",
  );
  const needsGuard = programs.length > 0 || (hasCommands && !allowAws);
  // If the drill starts no application, commands that may reach AWS keep the user's environment.
  if (!needsGuard && (env ?? port ?? isolate ?? drill.service) === undefined) {
    return runWith(context.environment);
  }
  const target = temporary ?? (await targetOf(opened.deps));
  const spec = { target, allowAws, keepsOtherEndpoints, env, port, redirect };
  const planned = { commands: programs, folder: context.invocation.folder };
  return withGuard(context, { ...spec, programs: planned }, async (guard) => {
    const since = opened.deps.clock.wallNow();
    const { openDeployment, takeEvents, hasFailedStart, hasTraffic, outside } = hostService(context, opened.deps, {
      command,
      target,
      guard,
      planned,
    });
    const code = await runWith(guard.environment, { openDeployment });
    const { url: controlUrl, login } = opened.console;
    const hasFailed = code !== exitCodes.passed;
    // A running cluster may have --lenient-tables, so the requests are read after a success too.
    const hasApplication = programs.length > 0 || (port ?? drill.service) !== undefined;
    const source = { control: hasApplication ? { controlUrl, login } : undefined, isLenient: true };
    const tableFlags = `${temporary === undefined ? "" : "--tables FILE or "}--setup COMMAND`;
    const noRequestText =
      drill.service?.compose &&
      "The cluster received no DynamoDB request. " +
        `\`docker compose logs ${drill.service.compose}-1\` shows the output of an instance.`;
    const isSystem = drill.service?.backends !== undefined;
    const hasStarted = drill.service !== undefined && code === exitCodes.failed && !hasFailedStart();
    const advice = { tableFlags, redirect, noRequestText, isSystem, hasStarted, hasFailedStart: hasFailedStart() };
    const hasNoTraffic = drill.service !== undefined && hasFailed && !hasTraffic();
    await explainOutcome(context, { ...source, ...advice, hasNoTraffic, since, hasFailed, events: takeEvents() });
    if (outside.all.length > 0) context.warn(outsideText(outside.all));
    return code;
  });
}

async function targetOf(deps: DrillDeps): Promise<GuardSpec["target"]> {
  const { regions = [] } = (await deps.regions?.layout()) ?? {};
  return { ...deps.service, ...(regions.length > 0 && { regions }) };
}

/** Runs a drill without steps, whose verdict comes when its time is over or at Ctrl-C. Returns the exit code. */
export async function observeTraffic(context: CommandContext, command: ObserveTraffic): Promise<number> {
  const { where, reports } = command;
  const isElsewhere = (where.console ?? where.data) !== undefined;
  const composed = isElsewhere ? undefined : await findComposeService(context.environment);
  const { drill, options, interrupt } = planObservation(createRealClock(), command, composed);
  const unset = { run: undefined, setup: undefined, seed: undefined, mayExit: undefined };
  return runOnce(context, drill, { ...unset, where, reports, composed }, { options, interrupt });
}

async function runAndReport(context: CommandContext, { deps, console }: OpenedCluster, plan: Plan): Promise<number> {
  const { invocation, print } = context;
  if (plan.isInterrupted?.()) return exitCodes.none;
  let publishing: Promise<void> | undefined;
  let history: RunningDrill["history"];
  let historyLines: RunningDrill["historyLines"];
  const verdict = await watchDrill(context, deps, plan, (running) => {
    ({ history, historyLines } = running);
    publishing = publishDrill(deps, console, deps.secrets ? concealed(plan.drill, deps.secrets) : plan.drill, running);
  });
  const csv = plan.writesRequests && requestsCsv(history?.()?.observed?.requests ?? [], verdict.times.began);
  if (csv) plan.onRequests?.(csv);
  const { path } = plan;
  if (path !== undefined) {
    print(verdictText(verdict, context));
    keepEarlierReports(context, path);
    print(`Report: ${invocation.shown(writeReports(context, path, verdict))}\n`);
    if (csv) writeFiles(context, path, { "requests.csv": csv });
    writeHistory(path, historyLines?.() ?? []);
  }
  plan.report?.(verdict, () => historyLines?.() ?? []);
  await publishing;
  return exitCodes[verdict.outcome];
}

export interface OpenedCluster {
  readonly deps: DrillDeps;
  readonly console: ConsoleAddress;
}

async function openDeps(
  context: CommandContext,
  { where, temporary, keepsData }: ClusterChoice,
): Promise<OpenedCluster & { readonly deps: ClusterDeps }> {
  const { invocation, environment } = context;
  const directory = dataDirectory(invocation, where.data);
  const own: OutsideDeps = {
    clock: createRealClock(),
    random: createRealRandom(),
    runCommand: undefined,
    fetchJson: temporary?.fetchJson ?? withKeptConnections(fetchJsonOf(directory)),
    readCpu,
  };
  const readEvents = (since: number) => eventsSince(connect(context, where), since);
  const url = consoleOf(where, environment);
  if (url !== undefined) {
    const service = remoteService(environment);
    // A wrong address or login ends the command here, with its cause.
    await connect(context, where).status();
    const fetchJson = withConsoleLogin(own.fetchJson, url, environment);
    const drillId = environment["AZIMUTH_DRILL_ID"];
    return { deps: { ...depsOfConsole({ ...own, fetchJson }, url, service), readEvents }, console: { url, drillId } };
  }
  const cluster = readLocalCluster(directory);
  if (cluster === undefined) {
    throw new CommandError(`No local cluster was started here: \`${invocation.line("start", directory)}\` starts one.`);
  }
  if (!(await isRunning(directory))) {
    throw new CommandError(`The local cluster is not running; \`${invocation.line("start", directory)}\` starts it.`);
  }
  const login = consoleLogin(cluster, directory, environment);
  const timeline = timelineOfConsole(
    (address, options) => own.fetchJson(address, { ...options, headers: loginHeaders(login) }),
    cluster.console,
  );
  const sources = withCurrentNodes(cluster, directory);
  const deps = depsOfCluster({ ...own, timeline }, sources, findService(invocation, environment, where));
  const nodes = nodeChangesOf(context, directory);
  const discardsData = temporary !== undefined && !keepsData;
  return { deps: { ...deps, readEvents, nodes, discardsData }, console: { url: cluster.console, login } };
}

async function watchDrill(
  { print, columns }: CommandContext,
  deps: DrillDeps,
  plan: Plan,
  onStart: (running: RunningDrill) => void,
): Promise<DrillVerdict> {
  const isTerminal = columns !== undefined;
  const watch = ({ at, event }: TimedEvent, began: number | undefined): void => {
    const time = (began === undefined ? "" : `${((at - began) / 1_000).toFixed(0)} s  `).padStart(8);
    const erase = isTerminal ? "\r\u001b[K" : "";
    if (event.kind === "phase") return print(`${erase}${time}${visibleLines(event.message)}\n`);
    if (event.kind === "note") return print(`${erase}${time}  ${visibleLines(event.message)}\n`);
    const { answered, failed, p99Ms } = event.users ?? event;
    const latency = p99Ms === null ? "" : `, p99 ${durationText(p99Ms)}`;
    return isTerminal ? print(`${erase}${time}  ${answered} completed, ${failed} failed${latency}`) : undefined;
  };
  const running = startDrill(deps, plan.drill, { ...plan.options, watch });
  onStart(running);
  const removeHandlers = onInterrupt(() => plan.interrupt(running));
  try {
    return await running.verdict;
  } finally {
    removeHandlers();
  }
}

function withTimeScale(drill: Drill, command: RunDrill): Drill {
  const { timeScale = drill.template && defaultTimeScale(drill) } = command;
  if (timeScale === undefined) return drill;
  if (timeScale < (drill.minTimeScale ?? 0)) {
    throw new CommandError(
      `The drill ${drill.name} needs --time-scale ${drill.minTimeScale} or more: ` +
        "with shorter faults, a faulty application would pass.",
    );
  }
  const scaled = scaleTime(drill, timeScale);
  const totalMs = scaled.steadyMs + lastEndMs(scaled.steps) + scaled.recoveryMs;
  if (totalMs <= drillMsMax) return scaled;
  throw new CommandError(
    `With --time-scale ${timeScale} the drill lasts ${durationText(totalMs)}; the limit is an hour.`,
  );
}

/** The command line's application replaces the workload of the file. */
function withFlags(drill: Drill, command: RunDrill): Drill {
  const { run, setup, seed, mayExit, consistency, globalTables, writesRequests } = command;
  const overrides = { setup, seed, mayExit, consistency, globalTables };
  const chosen = {
    ...(writesRequests && { measures: [] }),
    ...drill,
    ...(run === undefined ? {} : { run, load: undefined }),
    ...Object.fromEntries(Object.entries(overrides).filter(([, value]) => value !== undefined)),
  };
  if (writesRequests && chosen.load === undefined) throw new CommandError('--requests needs a drill with a "load".');
  const createsGlobalTable = chosen.globalTables !== undefined || usesGlobalTable(chosen.load?.name);
  if (consistency === undefined || createsGlobalTable) return chosen;
  throw new CommandError("--consistency applies to the drill's global tables: name one with --global-table.");
}

/** Lets the drill run the user's commands. */
function withCommands(deps: DrillDeps, { invocation: { folder }, environment }: CommandContext): DrillDeps {
  const start = (command: CommandLine) => startRealProgram({ command, folder, environment });
  return {
    ...deps,
    startApplication: start,
    openScript: (run) => new ScriptProcess(deps, run),
    runCommand(command) {
      const ending = new Ending();
      return runToEnd({ clock: deps.clock, start, ending }, command).finally(onInterrupt(() => ending.end()));
    },
  };
}
