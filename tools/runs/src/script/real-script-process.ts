// The process in which a script runs during a real drill. Its parent sends its DynamoDB calls to the cluster, so the
// script is as isolated as in a simulation. It exits when its parent does.
import { createSeededRandom } from "@azimuth/foundation/random.ts";
import { createRealClock } from "@azimuth/foundation/real-clock.ts";
import { defaultZones } from "@azimuth/model/topology.ts";
import type { FetchResult } from "@azimuth/operator/http.ts";
import type { LoadSpec } from "../loads/load-spec.ts";
import type { LoadAudit } from "../loads/load.ts";
import type { Evidence } from "../record/run-record.ts";
import { prepareModules } from "./modules/real-script-modules.ts";
import { isolateScript, scriptConfig } from "./real-isolation.ts";
import { watchTests } from "./real-watch-tests.ts";
import { ScriptLog, type Attempt, type SendAttempt } from "./script-log.ts";
import { ScriptRunner } from "./script-runner.ts";

export type ToScript =
  | { readonly kind: "set-up"; readonly spec: LoadSpec; readonly seed: number; readonly pendingMax: number }
  | { readonly kind: "start" | "stop" | "audit" }
  | { readonly kind: "result"; readonly id: number; readonly result: FetchResult };

export type FromScript =
  | { readonly kind: "alive" }
  | { readonly kind: "bug"; readonly message: string }
  | { readonly kind: "attempt"; readonly id: number; readonly attempt: Attempt }
  | { readonly kind: "abandon"; readonly id: number }
  | { readonly kind: "done"; readonly outcome: ScriptOutcome };

/** The state after a phase. Its times are those of this process, on whose clock the load started at `began`. */
export interface ScriptOutcome extends Pick<Evidence, "requests" | "values"> {
  readonly omitted: number;
  readonly began: number;
  readonly audit?: LoadAudit | undefined;
}

const clock = createRealClock();
const log = new ScriptLog(clock);
const doneById = new Map<number, (result: FetchResult) => void>();
let runner: ScriptRunner;
let attempts = 0;
let began = 0;

function tell(message: FromScript): void {
  // The callback takes the error of a closed channel, after which this process exits anyway.
  process.send?.(message, () => {});
}

const send: SendAttempt = (attempt, done) => {
  const id = attempts++;
  doneById.set(id, done);
  tell({ kind: "attempt", id, attempt });
  return () => {
    if (doneById.delete(id)) tell({ kind: "abandon", id });
  };
};

async function setUp({ spec, seed, pendingMax }: Extract<ToScript, { kind: "set-up" }>): Promise<void> {
  const random = createSeededRandom(seed);
  const own = random.split("script");
  // UUIDs stay random, because the cluster may remember the idempotency tokens of an earlier drill.
  Math.random = () => own.next();
  isolateScript({
    send: log.recording(send),
    abort: (error) => runner.abort(error),
    currentLife: () => log.current.getStore()?.life,
  });
  const modules = (await prepareModules(spec.script?.path as string)).open(log, spec.script?.shared);
  const tests = watchTests();
  runner = new ScriptRunner(
    {
      clock,
      random,
      log,
      pendingMax,
      modules,
      onStart: () => tell({ kind: "alive" }),
      config: scriptConfig,
      zones: defaultZones,
      findUnpassedTest: tests.findUnpassed,
      runExitListeners: tests.runExitListeners,
      onBug: ({ message }) => tell({ kind: "bug", message }),
    },
    spec,
  );
  return runner.setUp();
}

function failSetUp(error: Error): void {
  if (runner === undefined) tell({ kind: "bug", message: `the script could not be loaded: ${error.message}` });
  else runner.abort(error);
}

function finishPhase(audit?: LoadAudit): void {
  tell({ kind: "done", outcome: { requests: log.actions, values: log.values, omitted: runner.omitted, began, audit } });
}

process.on("message", (message: ToScript) => {
  switch (message.kind) {
    case "set-up":
      return setUp(message).then(() => finishPhase(), failSetUp);
    case "start":
      began = clock.now();
      return runner.start();
    case "stop":
      return runner.stop().then(() => finishPhase());
    case "audit":
      // A drill stores the audit in its history, and only a simulation needs the details of a failure.
      return runner.audit().then(({ failure: _failure, copiedFiles: _files, ...audit }) => finishPhase(audit));
    case "result":
      doneById.get(message.id)?.(message.result);
      return doneById.delete(message.id);
  }
});
// The parent watches from the first message on, and the script may never yield after its import.
tell({ kind: "alive" });
clock.every(1_000, () => tell({ kind: "alive" }));
// A terminal sends Ctrl-C to this process too, but the parent decides what becomes of the drill.
process.on("SIGINT", () => {});
process.on("disconnect", () => process.exit());
