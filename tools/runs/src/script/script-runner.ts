// Runs a user's script as a load, on a real or a virtual clock: its setup, the actions of its clients, and its check.
// The first bug ends the load, because its figures would describe the script and not the cluster.
import type { Clock } from "@azimuth/foundation/clock.ts";
import type { Random } from "@azimuth/foundation/random.ts";
import { durationText } from "@azimuth/foundation/text/durations.ts";
import { Ending, sleep } from "@azimuth/harness/sleep.ts";
import { arrivalTimes } from "../loads/kv-distributions.ts";
import type { LoadSpec, ScriptOptions } from "../loads/load-spec.ts";
import type { LoadAudit } from "../loads/load.ts";
import type { RecordedRequest } from "../record/recorded-request.ts";
import type { UnpassedTest } from "./real-watch-tests.ts";
import {
  describeError,
  errorNameOf,
  findBug,
  findFailedAssertion,
  identifyError,
  isOfCall,
  ScriptError,
  scriptLimits,
} from "./script-errors.ts";
import { failureSentence, type ScriptFailure } from "./script-failure.ts";
import { zoneHeader, type Caller, type ClientLife, type ScriptLog } from "./script-log.ts";
import type { LoadScript, ScriptAction, ScriptContext } from "./script-types.ts";

/** Runs the check again, and returns whether it has passed. Returns undefined if a call of DynamoDB has failed. */
export type RepeatCheck = () => Promise<boolean | undefined>;

/** The modules of one run (modules/real-script-modules.ts). */
export interface ScriptModules {
  /** The user's own files of which each client has a copy. */
  readonly copiedFiles: readonly string[];
  /** The limits of what `findBug` has compared. */
  readonly notes: readonly string[];
  importScript(): Promise<Partial<LoadScript>>;
  /** Loads the copies of a client. Call it in that client's context. */
  startClient(life: ClientLife): Promise<void>;
  beginLoad(): void;
  /**
   * Returns an error if the script has relied on modules that the clients do not share. Call it after the check, and
   * give it a function that repeats the check if that has passed.
   */
  findBug(passes?: RepeatCheck): Promise<ScriptError | undefined>;
}

export interface ScriptDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly log: ScriptLog;
  readonly config: ScriptContext["config"];
  readonly zones: readonly string[];
  /** The limit on pending actions. Further ones are omitted. */
  readonly pendingMax: number;
  readonly modules: ScriptModules;
  /** Is called before each start of a client, which takes real time but no virtual time. */
  onStart?(): void;
  findUnpassedTest(): UnpassedTest | undefined;
  runExitListeners?(): UnpassedTest | undefined;
  /** Receives the first bug. */
  onBug(error: ScriptError): void;
  /** Ends the run. With this function, an error that a fault may have caused is a failure and no bug. */
  readonly stopAt?: ((failure: ScriptFailure) => void) | undefined;
  /** Returns a promise while the client is paused. */
  whenResumed?(life: ClientLife): Promise<void> | undefined;
}

interface Client {
  readonly life: ClientLife;
  /** Undefined until the client has started. */
  action?: ScriptAction;
}

interface PendingAction {
  readonly life: ClientLife;
  /** Records the end of the action, with the name of its error. */
  finish(error?: string): void;
}

const { actionsMax, waitMsMax } = scriptLimits;
const errorNotesMax = 5;
/** An attempt of this age shows that unfinished actions wait for the cluster, and not because of a bug. */
const unansweredMsMin = 60_000;
/** The pause before a client is started again whose fresh start has failed. */
const restartPauseMs = 1_000;
/** The error of an action whose client has crashed or is down. */
const crashError = "crash";

export class ScriptRunner {
  omitted = 0;
  readonly #deps: ScriptDeps;
  readonly #spec: LoadSpec;
  readonly #options: ScriptOptions;
  readonly #path: string;
  readonly #clients: Client[] = [];
  readonly #ending = new Ending();
  readonly #pending = new Map<Promise<void>, PendingAction>();
  /** The first error of each name with which an action has failed. */
  readonly #errorByName = new Map<string, string>();
  #script: Partial<LoadScript> = {};
  #arrivals: Iterable<number> | undefined;
  #hasLaterArrivals = false;
  #hasUnfinished = false;
  #hasBegun = false;
  #began = 0;
  #count = 0;
  #bug: ScriptError | undefined;
  #violation: ScriptFailure | undefined;

  constructor(deps: ScriptDeps, spec: LoadSpec) {
    this.#deps = deps;
    this.#spec = spec;
    this.#options = spec.script as ScriptOptions;
    this.#path = this.#options.path as string;
  }

  get isIdle(): boolean {
    return this.#pending.size === 0;
  }

  /** Ends the load for a bug, also for one that the script has caught. */
  readonly abort = (error: unknown, caller = this.#deps.log.current.getStore()): void => {
    if (this.#bug !== undefined) return;
    // Repeated code gets empty responses to its writes, and its new objects have no listeners.
    if (this.#deps.log.isInRepetition && !(error instanceof ScriptError)) return;
    if (this.#deps.stopAt && this.#hasBegun && !(error instanceof ScriptError)) {
      return this.#fail(this.#failureOf("the script threw", error, caller));
    }
    const text = describeError(error, this.#path);
    this.#bug = new ScriptError(error instanceof ScriptError ? text : `the script threw ${text}`);
    this.#ending.end();
    this.#deps.onBug(this.#bug);
  };

  async setUp(): Promise<void> {
    await this.#limited("the script's setup", () => this.#prepare()).catch(this.abort);
  }

  async #prepare(): Promise<void> {
    const { zones, random } = this.#deps;
    const { file, rate } = this.#options;
    const script = (this.#script = await this.#deps.modules.importScript());
    if (typeof script.default !== "function") throw new ScriptError(`${file} needs a function as its default export`);
    if (rate && script.arrivals) throw new ScriptError(`${file} exports arrivals, so the load cannot have a rate`);
    await script.setup?.(this.#context());
    this.#arrivals = rate ? arrivalTimes(rate, random.split("arrivals")) : await script.arrivals?.(this.#context());
    if (script.arrivals && this.#arrivals?.[Symbol.iterator] === undefined) {
      throw new ScriptError("arrivals must return a list of milliseconds");
    }
    for (let index = 0; index < (this.#spec.clients ?? zones.length); index++) {
      await this.#startClient({ life: { index, zone: zones[index % zones.length] as string, isDead: false } });
    }
  }

  async #startClient(client: Client): Promise<void> {
    const { life } = client;
    const { index, zone } = life;
    const create = this.#script.default;
    this.#clients[index] = client;
    this.#deps.onStart?.();
    const action = await this.#deps.log.current.run({ life }, async () => {
      await this.#deps.modules.startClient(life);
      return create?.({ ...this.#context(zone), index, zone });
    });
    if (typeof action !== "function") {
      throw new ScriptError(`the default export of ${this.#options.file} must return a function`);
    }
    client.action = action;
  }

  lifeOf(index: number): ClientLife | undefined {
    return this.#clients[index]?.life;
  }

  /** Fails the client's actions. The caller must see to it that none of its code runs again. */
  crash(life: ClientLife): void {
    life.isDead = true;
    for (const pending of [...this.#pending.values()]) if (pending.life === life) pending.finish(crashError);
  }

  /** Loads the client's modules and calls the script's default export again, and as often as that fails. */
  async restart({ index, zone }: ClientLife): Promise<void> {
    if (this.#ending.isOver) return;
    const client: Client = { life: { index, zone, isDead: false } };
    try {
      await this.#startClient(client);
      if (this.#arrivals === undefined) await this.#repeat(client);
    } catch (error) {
      if (client.life.isDead) return;
      this.#noteFailure(error, { life: client.life });
      this.crash(client.life);
      this.#deps.clock.after(restartPauseMs, () => void this.restart(client.life));
    }
  }

  start(durationMs = Infinity): void {
    const { clock, log } = this.#deps;
    this.#began = clock.now();
    this.#hasBegun = log.isRecording = true;
    this.#deps.modules.beginLoad();
    if (durationMs < Infinity) clock.after(durationMs, () => void this.stop());
    if (this.#arrivals !== undefined) this.#follow(this.#arrivals).catch(this.abort);
    else for (const client of this.#clients) void this.#repeat(client);
  }

  async stop(): Promise<void> {
    this.#ending.end();
    await this.#limited("the last action", () => Promise.all(this.#pending.keys())).catch((error: unknown) =>
      this.#giveUp(error),
    );
    this.#deps.log.stopRecording();
  }

  /** An SDK has no timeout by default, so a correct script can wait forever for a router without power. */
  #giveUp(error: unknown): void {
    if (this.#deps.log.longestWaitMs >= unansweredMsMin) {
      this.#hasUnfinished = true;
      for (const pending of [...this.#pending.values()]) pending.finish("timeout");
    } else if (this.#deps.stopAt === undefined) {
      this.abort(error);
    } else {
      const message = describeError(error, this.#path);
      const [waiting] = this.#pending.values();
      this.#fail({ message, cause: message, client: waiting?.life.index });
    }
  }

  async #follow(arrivals: Iterable<number>): Promise<void> {
    const { clock, random, pendingMax } = this.#deps;
    let lastMs = 0;
    for (const atMs of arrivals) {
      if (!Number.isFinite(atMs) || atMs < lastMs) {
        throw new ScriptError(`arrivals must be ascending milliseconds, but ${String(atMs)} follows ${lastMs}`);
      }
      lastMs = atMs;
      const waitMs = this.#began + atMs - clock.now();
      if (waitMs > 0) await sleep(clock, waitMs, this.#ending);
      if (this.#ending.isOver) {
        this.#hasLaterArrivals = true;
        return;
      }
      // A random client gives each a Poisson process, whereas turns would space its actions evenly.
      if (this.#pending.size < pendingMax) void this.#act(random.pick(this.#clients));
      else this.omitted++;
    }
  }

  async #repeat(client: Client): Promise<void> {
    const { clock, random } = this.#deps;
    const { pauseMs = 0 } = this.#options;
    await sleep(clock, random.next() * pauseMs, this.#ending);
    while (!this.#ending.isOver && !client.life.isDead) {
      const began = clock.now();
      await this.#act(client);
      // An action that takes no time, as at an open circuit breaker, must not stop the clock.
      const waitMs = Math.max(pauseMs, clock.now() - began < 0.1 ? 1 : 0);
      if (waitMs > 0) await sleep(clock, waitMs, this.#ending);
    }
  }

  /** Resolves when the action has ended or timed out. */
  #act({ life, action }: Client): Promise<void> {
    const { clock, log } = this.#deps;
    const { timeoutMs } = this.#spec;
    if (this.#count === actionsMax) this.abort(new ScriptError(`the script began over ${actionsMax} actions`));
    const request = { ...log.openRequest(), client: life.index, zone: life.zone };
    const label = (name: string): void => log.label(request, name);
    // An omitted action keeps its number, so that the later ones still match their arrivals.
    const number = this.omitted + this.#count++;
    const context = { number, atMs: request.began - this.#began, label, record: log.record, trace: log.trace };
    const { promise, resolve } = Promise.withResolvers<void>();
    let hasEnded = false;
    const end = (error?: string): void => {
      if (hasEnded) return;
      hasEnded = true;
      timer?.cancel();
      log.actions.push(Object.assign(request, { ended: clock.now(), hasSucceeded: error === undefined, error }));
      resolve();
    };
    const timer = timeoutMs === undefined ? undefined : clock.after(timeoutMs, () => end("timeout"));
    // The check must also wait for an action that has timed out, because it may still write.
    const running = Promise.withResolvers<void>();
    const finish = (error?: string): void => {
      end(error);
      this.#pending.delete(running.promise);
      running.resolve();
    };
    this.#pending.set(running.promise, { life, finish });
    const caller = { life, action: request, number };
    if (action === undefined || life.isDead) finish(crashError);
    else {
      const resumed = this.#deps.whenResumed?.(life);
      log.current
        .run(caller, async () => resumed?.then(() => action(context)) ?? action(context))
        .then(
          () => {
            if (!life.isDead) log.onEvent?.({ kind: "success", text: "" }, caller);
            finish();
          },
          (error: unknown) => life.isDead || finish(this.#noteFailure(error, caller)),
        );
    }
    return promise;
  }

  /** Returns the name of the error. */
  #noteFailure(error: unknown, caller: Caller): string {
    const [bug, assertion, name] = [findBug(error), findFailedAssertion(error), errorNameOf(error)];
    if (!bug && !assertion) this.#deps.log.onEvent?.({ kind: "error", text: describeError(error, this.#path) }, caller);
    if (bug !== undefined) this.abort(bug, caller);
    else if (assertion !== undefined) this.#fail(this.#failureOf("an action threw", assertion, caller));
    else if (!this.#errorByName.has(name)) this.#errorByName.set(name, describeError(error, this.#path));
    return name;
  }

  #failureOf(subject: string, error: unknown, caller?: Caller): ScriptFailure {
    return {
      message: `${subject} ${describeError(error, this.#path)}`,
      client: caller?.life.index,
      cause: `${subject} ${identifyError(error, this.#path)}`,
      action: caller?.number,
    };
  }

  #fail(failure: ScriptFailure): void {
    this.#violation ??= failure;
    this.#deps.stopAt?.(failure);
  }

  async audit(): Promise<LoadAudit> {
    const { modules } = this.#deps;
    const audit = { ...(await this.#judge()), copiedFiles: modules.copiedFiles };
    const passes = audit.passed ? () => this.#passesAgain() : undefined;
    const bug = await this.#limited("the script's check", () => modules.findBug(passes)).catch(
      (error: ScriptError) => error,
    );
    const notes = [...(audit.notes ?? []), ...modules.notes];
    if (bug === undefined) return audit.passed ? this.#judgeExit({ ...audit, notes }) : audit;
    this.abort(bug);
    const { failure: _failure, ...rest } = audit;
    const { message } = bug;
    return { ...rest, passed: false, isUntested: true, message, problems: [failureSentence({ message, cause: "" })] };
  }

  /** Comes after the repetitions of the check, because an exit listener may close what the check uses. */
  #judgeExit(audit: LoadAudit): LoadAudit {
    const test = this.#deps.runExitListeners?.();
    if (test === undefined) return audit;
    const failure = this.#failureOf(`${testSubject(test)} failed:`, test.error);
    const [{ message }, problems] = [failure, [failureSentence(failure)]];
    return { ...audit, passed: false, isUntested: false, message, problems, failure };
  }

  async #passesAgain(): ReturnType<RepeatCheck> {
    try {
      return (await this.#script.check?.(this.#context())) !== false;
    } catch (error) {
      return isOfCall(error) ? undefined : false;
    }
  }

  async #judge(): Promise<LoadAudit> {
    const { actions, calls } = this.#deps.log;
    const hasCheck = this.#script.check !== undefined;
    const name = hasCheck ? "the script's check passes" : "the script runs without a bug";
    const common = { name, hasCheck, ...(this.#script.arrivals && { hasArrivals: true }), notes: this.#notes() };
    const unpassed = (reason: string | ScriptFailure, isUntested: boolean): LoadAudit => {
      const failure = typeof reason === "string" ? { message: reason, cause: reason } : reason;
      const [{ message }, problems] = [failure, [failureSentence(failure)]];
      return { ...common, passed: false, isUntested, message, problems, ...(!isUntested && { failure }) };
    };
    if (this.#violation !== undefined) return unpassed(this.#violation, false);
    try {
      const result = await this.#limited("the script's check", async () => this.#script.check?.(this.#context()));
      // An unfinished action may write while the check reads.
      if (result === false) return unpassed("the script's check returned false", this.#hasUnfinished);
    } catch (error) {
      const bug = findBug(error);
      const isBug = bug !== undefined && (this.#deps.stopAt === undefined || bug instanceof ScriptError);
      const isUntested = isBug || isOfCall(error) || this.#hasUnfinished;
      return unpassed(this.#failureOf("the script's check threw", error), isUntested);
    }
    if (this.#bug !== undefined) return unpassed(this.#bug.message, true);
    const test = this.#deps.findUnpassedTest();
    if (test !== undefined) {
      const subject = testSubject(test);
      return test.error === undefined
        ? unpassed(`${subject} did not end`, true)
        : unpassed(this.#failureOf(`${subject} failed:`, test.error), false);
    }
    if (!actions.some(({ hasSucceeded }) => hasSucceeded)) return unpassed("no action succeeded", true);
    if (calls.length === 0) return unpassed("no action called DynamoDB", true);
    return { ...common, passed: true, message: hasCheck ? "it passed" : "it has no check of its data" };
  }

  #notes(): readonly string[] {
    const notes = [...this.#errorByName.values()].slice(0, errorNotesMax).map((text) => `Actions failed with ${text}.`);
    if (this.#script.arrivals && this.#hasLaterArrivals) {
      notes.push(
        "The load ended before the script's arrivals did, so the later ones began no action. " +
          'A longer "recovery" includes them.',
      );
    }
    if (this.#hasUnfinished) {
      notes.push(
        `Actions that had no response ${durationText(waitMsMax)} after the load count as failed at that ` +
          "time. An AWS SDK has no timeout by default.",
      );
    }
    const callers = this.#deps.log.actions.filter(({ attempts }) => attempts.length > 0);
    if (callers.length > 0 && callers.every(endedBeforeItsCalls)) {
      notes.push(
        "No action waited for its DynamoDB calls, so their times and failures are not in those of the " +
          'actions. An "await" may be missing.',
      );
    }
    if (hasMisattributedCalls(this.#deps.log.actions)) {
      notes.push(
        "Some actions waited without a call of their own, while calls outlasted other actions. That is normal if " +
          "they share a call. If a queue runs calls in another action's context, the attempts by label or zone are " +
          "unreliable; wrap each queued function in AsyncResource.bind().",
      );
    }
    return notes;
  }

  #context(zone?: string): ScriptContext {
    const { config, log } = this.#deps;
    // Nothing reads a script's signature, which would be a large part of the cost of a call.
    const sign = async (request: { headers: Record<string, string> }) => {
      if (zone !== undefined) request.headers[zoneHeader] = zone;
      return request;
    };
    const unsigned = { ...structuredClone(config), signer: { sign } };
    return { config: unsigned, params: this.#options.params, record: log.record, trace: log.trace };
  }

  #limited<Result>(what: string, work: () => Promise<Result>): Promise<Result> {
    return new Promise((resolve, reject) => {
      const timer = this.#deps.clock.after(waitMsMax, () =>
        reject(new ScriptError(`${what} did not end within ${waitMsMax / 60_000} minutes`)),
      );
      work()
        .then(resolve, reject)
        .finally(() => timer.cancel());
    });
  }
}

function endedBeforeItsCalls({ ended, attempts }: RecordedRequest): boolean {
  return attempts.every(({ began }) => ended <= began);
}

/**
 * Returns whether calls seem to count for the action that released them from a queue: an attempt outlasted its
 * successful action, and another action succeeded without an attempt, but took at least as long.
 */
function hasMisattributedCalls(actions: readonly RecordedRequest[]): boolean {
  const succeeded = actions.filter(({ hasSucceeded }) => hasSucceeded);
  const shortestMs = succeeded
    .flatMap((action) =>
      action.attempts.filter(({ ended, outcome }) => outcome === "completed" && ended > action.ended),
    )
    .reduce((least, { began, ended }) => Math.min(least, ended - began), Infinity);
  return succeeded.some(({ attempts, began, ended }) => attempts.length === 0 && ended - began >= shortestMs);
}

function testSubject({ name }: UnpassedTest): string {
  return `the script's test "${name}"`;
}
