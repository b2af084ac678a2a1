// Runs a script as the load of a simulated cluster, in the same process. Whenever the script has been resumed, virtual
// time waits until it has nothing left to do but wait for a timer or the cluster.
import type { Clock, Timer } from "@azimuth/foundation/clock.ts";
import { zoneNames } from "@azimuth/model/topology.ts";
import type { LoadAudit, RunningLoad, Tables } from "@azimuth/runs/loads/load.ts";
import { scriptConfig } from "@azimuth/runs/script/real-isolation.ts";
import { ScriptLog, type SendAttempt } from "@azimuth/runs/script/script-log.ts";
import { ScriptRunner } from "@azimuth/runs/script/script-runner.ts";
import { createGivenTables, findTables, type TableCapacity } from "@azimuth/runs/script/script-tables.ts";
import { ProcessClock } from "@azimuth/simulation/world/virtual-time.ts";
import { ScriptStop, type ScriptLoad, type ScriptSite } from "../run/script-load.ts";
import { CallHistory } from "./call-history.ts";
import { ClientFaults } from "./client-faults.ts";
import { CodeWatch } from "./code-watch.ts";
import type { ScriptHost } from "./real-script-host.ts";
import { TimerQueue } from "./timer-queue.ts";

export interface ScriptRunOptions {
  /** What the run records besides its measures: the whole trace, or the profile of the code. Both take time. */
  readonly records?: "trace" | "code" | undefined;
  /** Whether the script's output is left out, because the run only serves another. */
  readonly isQuiet?: boolean | undefined;
  /** Is called before each start of a client. */
  onStart(): void;
}

/** TCP and TLS 1.3 take one each. */
const handshakeRoundTrips = 2;

export class SimulatedScript implements ScriptLoad {
  readonly omitted = 0;
  readonly faults: ClientFaults;
  readonly history: CallHistory | undefined;
  readonly code: CodeWatch | undefined;
  tables: Tables = {};
  readonly #site: ScriptSite;
  readonly #host: ScriptHost;
  readonly #isQuiet: boolean;
  readonly #clock: Clock;
  readonly #log: ScriptLog;
  readonly #runner: ScriptRunner;
  readonly #provisionedTables = new Set<string>();
  readonly #timers: TimerQueue;
  #hasRun = false;

  constructor(site: ScriptSite, host: ScriptHost, { records, isQuiet = false, onStart }: ScriptRunOptions) {
    const { world, random, spec, zones } = site;
    const { path = "", shared, onError } = spec.script ?? {};
    this.#site = site;
    this.#host = host;
    this.#isQuiet = isQuiet;
    this.#clock = new ProcessClock(world.time, (run) => this.#resume(run));
    this.#log = new ScriptLog(this.#clock);
    this.#runner = new ScriptRunner(
      {
        clock: this.#clock,
        random,
        log: this.#log,
        config: scriptConfig,
        zones: zoneNames(zones),
        pendingMax: Infinity,
        modules: host.openModules(path, this.#log, shared),
        onStart,
        findUnpassedTest: host.findUnpassedTest,
        runExitListeners: host.runExitListeners,
        onBug: (error) => void (world.failure ??= error),
        stopAt: onError === "fail" ? (failure) => void (world.failure ??= new ScriptStop(failure)) : undefined,
        whenResumed: (life) =>
          this.faults.isPaused(life) ? new Promise((resolve) => this.#timers.hold(life, () => resolve())) : undefined,
      },
      spec,
    );
    this.history = records === "trace" ? new CallHistory(this.#clock, this.#log, path, site.ttlNameOf) : undefined;
    this.code = records === "code" ? new CodeWatch(this.#clock, this.#log) : undefined;
    this.#timers = new TimerQueue({
      now: () => world.now(),
      wakeAt: (time, callback) => void world.time.at(time, callback),
      currentLife: this.#currentLife,
      isPaused: (life) => this.faults.isPaused(life),
      ...(this.code && { onTimeout: this.code.noteTimeout }),
    });
    this.faults = new ClientFaults({
      clock: this.#clock,
      clients: this.#runner,
      timers: this.#timers,
      network: this.#send,
      history: this.history,
      log: this.#log,
    });
  }

  readonly #currentLife = () => this.#log.current.getStore()?.life;

  get requests(): RunningLoad["requests"] {
    return this.#log.actions;
  }

  get calls(): RunningLoad["calls"] {
    return this.#log.calls;
  }

  get values(): RunningLoad["values"] {
    return this.#log.values;
  }

  get isIdle(): boolean {
    return this.#runner.isIdle && this.faults.isIdle;
  }

  async setUp(): Promise<void> {
    const { world, random, spec, client } = this.#site;
    await createGivenTables(this.#clock, client, spec.script?.tables);
    this.#timers.start();
    this.#host.begin({
      timers: this.#timers,
      random: random.split("script"),
      wallMs: Math.floor(world.wallNow()),
      beganAt: world.now(),
      offsetMs: () => this.faults.offsetMs(),
      send: this.#log.recording(this.code?.watching(this.faults.send) ?? this.faults.send),
      abort: this.#runner.abort,
      currentLife: this.#currentLife,
      onOutput: (text) => {
        if (this.#log.isInRepetition) return false;
        this.#log.onEvent?.({ kind: "output", text }, this.#log.current.getStore());
        return !this.#isQuiet;
      },
    });
    world.holdTimeWith(() => (this.#hasRun || this.#timers.hasDue ? this.#settle() : undefined));
    this.#hasRun = true;
    await this.#runner.setUp();
    this.tables = this.#log.tables = await findTables(this.#clock, client, this.#noteCapacity);
  }

  start(durationMs?: number): void {
    this.#resume(() => this.#runner.start(durationMs));
  }

  stopFaults(): void {
    this.#resume(() => this.faults.stop());
  }

  stop(): Promise<void> {
    return this.#runner.stop();
  }

  audit(): Promise<LoadAudit> {
    this.#hasRun = true;
    return this.#runner.audit().then((audit) => ({ ...audit, provisionedTables: [...this.#provisionedTables] }));
  }

  readonly #noteCapacity = ({ TableName, ProvisionedThroughput }: TableCapacity): void => {
    if (TableName && ProvisionedThroughput?.WriteCapacityUnits) this.#provisionedTables.add(TableName);
  };

  /** Without the round trip, immediate retries after an error of the router would take no time. */
  readonly #send: SendAttempt = (attempt, done) => {
    if (attempt.operation === "CreateTable" || attempt.operation === "UpdateTable") this.#noteCapacity(attempt.input);
    const { send, roundTripMs } = this.#site;
    const delayMs = roundTripMs * (attempt.connects ? 1 + handshakeRoundTrips : 1);
    let timer: Timer | undefined;
    const abandon = send(attempt, (result) => (timer = this.#clock.after(delayMs, () => done(result))));
    return () => {
      abandon();
      timer?.cancel();
    };
  };

  #resume(run: () => void): void {
    this.#hasRun = true;
    try {
      run();
    } catch (error) {
      this.#runner.abort(error);
    }
  }

  async #settle(): Promise<void> {
    const { work } = this.#host;
    const fire = (): void => this.#timers.fireNext((error, life) => this.#runner.abort(error, life && { life }));
    if (this.#hasRun) await work.finish();
    // With a turn of the event loop for each timer, `nextTick` and promises follow it as they do in Node.js.
    while (this.#timers.hasDue && this.#site.world.failure === undefined) await work.finish(fire);
    this.#hasRun = false;
  }
}
