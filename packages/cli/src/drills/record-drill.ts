// Runs `azimuth drill record`. The service starts twice: for the recording, and for the rehearsal, which on a temporary
// cluster finds the tables as `drill all` will. Whatever can be refused is refused before the user records.
import { concealedOptions } from "@azimuth/drills/evidence/conceal.ts";
import { setupFailure } from "@azimuth/drills/run/application.ts";
import type { Drill } from "@azimuth/drills/spec/drill.ts";
import type { DrillDeps } from "@azimuth/drills/run/drill-deps.ts";
import { databaseOf } from "@azimuth/drills/run/load/client-database.ts";
import { ServiceClient } from "@azimuth/runs/loads/service-client.ts";
import { checkerName } from "@azimuth/operator/request-record.ts";
import { CallWatcher } from "@azimuth/drills/run/record/call-watcher.ts";
import { draftJourneys } from "@azimuth/drills/run/record/draft.ts";
import { findBypass, Recorder, RecordingError, type Recording } from "@azimuth/drills/run/record/recording.ts";
import { Rehearsal, type RehearsalDeps } from "@azimuth/drills/run/record/rehearsal.ts";
import { rehearsalText } from "@azimuth/drills/run/record/rehearsal-report.ts";
import type { Draft } from "@azimuth/drills/run/record/steps.ts";
import { visibleLines } from "@azimuth/drills/report/report-text.ts";
import { runToEnd } from "@azimuth/drills/run/run-commands.ts";
import { describeError, describeStart, rejectCommand } from "@azimuth/drills/run/timed/run-drill.ts";
import { Ending } from "@azimuth/harness/sleep.ts";
import type { OpenDeployment } from "@azimuth/zonal-service/deployment.ts";
import { ServiceEvidence } from "@azimuth/zonal-service/evidence.ts";
import { placePrograms, programOf } from "@azimuth/zonal-service/programs.ts";
import type { ServiceSpec } from "@azimuth/zonal-service/spec.ts";
import { Secrets } from "@azimuth/zonal-service/traffic/secrets.ts";
import { CommandError } from "../command-error.ts";
import type { CommandContext } from "../context.ts";
import { projectSecrets } from "../project-secrets.ts";
import { onInterrupt } from "../terminal/on-interrupt.ts";
import { inMemory, onSomeCluster } from "./choose-cluster.ts";
import { findServiceDrill } from "./drill-files.ts";
import { keepRecording, openOutput, readHarFile, reviewAdvice, type Output, type RecordDrill } from "./record-files.ts";
import { exitCodes } from "./report-files.ts";
import { lineOf } from "./run-all.ts";
import { inComposeProject, runOnce } from "./run-drill.ts";
import { serviceOf } from "./service-options.ts";

interface Plan {
  readonly context: CommandContext;
  readonly command: RecordDrill;
  readonly drill: Drill & { readonly service: ServiceSpec };
  /** It gets the user's requests, if this start is for the recording. */
  readonly recorder?: Recorder;
}

type Work = (running: RehearsalDeps & { readonly url: string; readonly watcher: CallWatcher }) => Promise<void>;

/** The first request to a development server may compile the application. */
const recordingIdleMs = 60_000;

/** Returns the exit code. */
export async function recordDrill(context: CommandContext, given: RecordDrill): Promise<number> {
  const command = inMemory(await inComposeProject(context, given));
  const found = findServiceDrill(context.invocation.folder, command);
  const service = serviceOf(found.service, command);
  if (service === undefined || service.url !== undefined) {
    throw new CommandError("`drill record` needs a service that it can start: give --service or --service-from FILE.");
  }
  const plan = { context, command, drill: { ...found, service, setup: command.setup ?? found.setup } };
  const secrets = projectSecrets(context, { drill: plan.drill, variables: command.env });
  const output = await openOutput(context, command, service);
  const recorder = new Recorder();
  let isDone = false;
  try {
    const recording =
      command.har === undefined
        ? await record({ ...plan, recorder })
        : { requests: readHarFile(context, command.har, command.origin) };
    isDone =
      recording !== undefined &&
      (await rehearse(plan, draftJourneys(recording.requests, recording.otherCalls, secrets), output));
    return isDone ? exitCodes.passed : exitCodes.none;
  } catch (error) {
    throw error instanceof RecordingError ? new CommandError(visibleLines(error.message)) : error;
  } finally {
    if (!isDone && recorder.requests.length > 0) keepRecording(context, command, recorder.requests);
  }
}

/** Returns undefined if the service did not start. */
async function record(plan: Required<Plan>): Promise<Recording | undefined> {
  const {
    context: { print },
    command,
    drill,
    recorder,
  } = plan;
  const { balancer: own, compose, port } = drill.service;
  // The user stays logged in even if each instance has its own sessions. The rehearsal finds that out.
  const balancer = { ...own, sticky: true, idleTimeoutMs: recordingIdleMs, port: command.listen ?? own.port };
  let recording: Recording | undefined;
  const hasRun = await withService(
    { ...plan, drill: { ...drill, service: { ...drill.service, balancer } } },
    async ({ url, ending, watcher }) => {
      const address =
        compose === undefined
          ? url
          : `the usual address of ${compose}: the port that your compose file publishes, or http://${compose}:${port}`;
      print(
        `\nRecording at ${address}\nUse the service there as a new user would, in a browser or with your tests. ` +
          "Then press Ctrl-C once.\n",
      );
      await ending.over;
      recording = recorder.finish(watcher.calls);
      const [{ length }, isFull] = [recording.requests, recorder.isFull || watcher.isFull];
      print(`\nRecorded ${length} request${length === 1 ? "" : "s"}${isFull ? ", the limit" : ""}.\n`);
    },
  );
  return hasRun ? recording : undefined;
}

/** Returns whether the file has rehearsed journeys. */
async function rehearse(plan: Plan, draft: Draft, output: Output): Promise<boolean> {
  const {
    context,
    context: { print },
    command: { file, options, har },
  } = plan;
  // This version remains even if the process is killed.
  if (har === undefined) output.write(draft, { isRehearsed: false });
  let warnings: readonly string[] | undefined;
  await withService(plan, async (running) => {
    print("Rehearsing the journeys.\n");
    const result = await new Rehearsal(running, draft).run();
    if (!running.ending.isOver) warnings = result;
  });
  if (warnings === undefined) throw new CommandError("The journeys were not rehearsed.");
  const descriptionByVariable = output.write(draft, { isRehearsed: true });
  const secrets = projectSecrets(context);
  print(secrets.removeFrom(rehearsalText(draft, warnings)));
  if (descriptionByVariable === undefined) return false;
  print(`Wrote ${file}.\n${reviewAdvice}\n\n`);
  const place = plan.drill.service.compose === undefined ? "" : ", and pass it to `run` with -e";
  for (const [variable, description] of descriptionByVariable) {
    print(visibleLines(`First set the environment variable ${variable} to ${description}${place}.\n`));
  }
  const next = lineOf(context, concealedOptions({ "service-from": file, ...options, only: "calls" }, secrets));
  print(
    `Next: ${next}\n` + "When that passes, run it without --only for the outages under load, which take much longer.\n",
  );
  return true;
}

/** Returns whether the service became ready, so that `work` has run. */
async function withService(plan: Plan, work: Work): Promise<boolean> {
  const { context, command, drill, recorder } = plan;
  return (
    (await onSomeCluster(context, drill, command, (own) => {
      const isSetUp = own.temporary === undefined && recorder === undefined && command.har === undefined;
      const once = { ...plan, drill: { ...drill, setup: isSetUp ? undefined : drill.setup } };
      return runOnce(context, drill, own, { isUnwatched: true, replacement: ({ deps }) => serve(deps, once, work) });
    })) === exitCodes.passed
  );
}

async function serve(deps: DrillDeps, { context, drill, recorder }: Plan, work: Work): Promise<number> {
  const {
    clock,
    random,
    service: { region },
    startApplication: start = rejectCommand,
  } = deps;
  const { service, setup } = drill;
  const [ending, secrets, evidence] = [new Ending(), deps.secrets ?? new Secrets(), new ServiceEvidence(clock)];
  const report = (message: string): void => context.print(`${visibleLines(secrets.removeFrom(message))}\n`);
  const removeHandlers = onInterrupt(() => ending.end());
  try {
    if (setup !== undefined) {
      const { exit } = await runToEnd({ clock, start, ending }, setup);
      if (exit.code !== 0) throw setupFailure(setup, exit);
    }
    const placements = placePrograms(service, [region], region);
    report(describeStart(drill, placements));
    const namesOf = (matches: (program: ServiceSpec) => boolean): readonly string[] =>
      placements.map(({ name }) => name).filter((name) => matches(programOf(service, name)));
    const client = new ServiceClient(deps, deps.service, checkerName);
    const watcher = new CallWatcher(
      databaseOf(client),
      namesOf((each) => each !== service && !each.protocol),
    );
    const bypasses = new Set<string>();
    let isReady = false;
    const deployment = await (deps.openDeployment as OpenDeployment)({
      service,
      placements,
      evidence,
      report,
      isRecording: recorder !== undefined,
      onLost: () => ending.end(),
      currentInterception: () => (isReady ? watcher.intercept : undefined),
      onRequest() {
        const readCalls = watcher.watch();
        return (exchange) => {
          if (recorder === undefined) return;
          recorder.add(exchange, readCalls(exchange.outcome.instance));
          const bypass = findBypass(exchange);
          if (bypass !== undefined && !bypasses.has(bypass)) report(bypass);
          if (bypass !== undefined) bypasses.add(bypass);
          if (recorder.isFull || watcher.isFull) ending.end();
        };
      },
    });
    try {
      await deployment.start(ending);
      if (ending.isOver) {
        report(
          "The command was stopped before the service was ready. If the service never becomes ready, the " +
            "command gives the reason at the end of its startup time.",
        );
        return exitCodes.none;
      }
      isReady = true;
      const [names, { send, url }] = [namesOf((each) => each === service), deployment];
      const instances = service.balancer.sticky ? names.slice(0, 1) : names;
      await work({ clock, random, ending, report, instances, send, url, watcher, watchCalls: watcher.watch });
      return exitCodes.passed;
    } finally {
      await deployment.close();
    }
  } catch (error) {
    const message = describeError(error, drill);
    if (message === undefined) throw error;
    report(message);
    return exitCodes.none;
  } finally {
    removeHandlers();
  }
}
