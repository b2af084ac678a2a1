// Supervises the processes of one host and executes commands on them: start, kill (a crash), pause and
// resume (a hang), stop (SIGTERM, then SIGKILL) and restart. Commands on one process run one after another, except
// kill, which never waits for anything. State changes to "killed", "stopped" or "exited" only when the operating
// system has reported the end of the process.
//
// A power loss is the exception. The operating system would reset the connections of a killed process, so the process
// is frozen instead, and counts as killed. It never runs again: the next start, stop or kill ends it with SIGKILL.
//
//   running --pause--> paused --resume--> running
//   running|paused --kill--> killed, --stop--> stopped, --by itself--> exited;  any of the three --restart--> running
import { assert } from "@azimuth/foundation/assert.ts";
import type { Clock, Timer } from "@azimuth/foundation/clock.ts";
import type { Logger } from "@azimuth/foundation/logger.ts";
import { powerLossExit, type ProcessReport, type ProcessState } from "@azimuth/operator/agent-commands.ts";
import type { ProcessExit, Processes, ProcessHandle, ProcessSpec } from "./processes.ts";

export interface SupervisorDeps {
  readonly clock: Clock;
  readonly log: Logger;
  readonly processes: Processes;
}

export interface SupervisorConfig {
  readonly specs: readonly ProcessSpec[];
  /** How long a process may take to end after SIGTERM before it gets SIGKILL. */
  readonly stopLimitMs: number;
  /** The delay before a crashed process is restarted. It doubles each time the process crashes again soon. */
  readonly restartDelayMs: number;
  /** Returns additional environment variables for a process that is being started. */
  readonly environmentOf?: (name: string) => Readonly<Record<string, string>>;
}

export interface Supervisor {
  list(): readonly ProcessReport[];
  report(name: string): ProcessReport;
  /** Returns whether the process exists, even if it is paused. */
  isRunning(name: string): boolean;
  handleOf(name: string): ProcessHandle | undefined;
  /** Returns the names of the processes that a target denotes: one process, or all of a zone or region. */
  resolve(target: string): readonly string[];
  start(name: string): Promise<void>;
  kill(name: string): Promise<void>;
  /** Kills the process without a sign to its peers. It needs a system that can pause. */
  powerOff(name: string): Promise<void>;
  pause(name: string): Promise<void>;
  resume(name: string): Promise<void>;
  stop(name: string): Promise<void>;
  /** `furtherArguments` apply to this start only. */
  restart(name: string, furtherArguments?: readonly string[]): Promise<void>;
  /** Kills or stops the process, and runs `work` before any other command can start it again. */
  whileDown<Result>(name: string, ending: "kill" | "stop", work: (spec: ProcessSpec) => Result): Promise<Result>;
  /** Adds a process in the state "stopped", or replaces the spec with which a known one is next started. */
  adopt(spec: ProcessSpec): void;
  /** Stops the process and forgets it. */
  dismiss(name: string): Promise<void>;
}

interface Entry {
  spec: ProcessSpec;
  state: ProcessState;
  since: number;
  starts: number;
  lastExit: string | null;
  /** The last error line of a process that exited by itself. */
  lastWords: string | null;
  lastCrash?: ProcessReport["lastCrash"];
  handle: ProcessHandle | undefined;
  /** The state that the next exit leads to, set by the command that causes it. */
  endsAs: "exited" | "killed" | "stopped";
  waiters: (() => void)[];
  queue: Promise<unknown>;
  restartTimer: Timer | undefined;
  /** The number of consecutive early crashes after the first one, which is the exponent of the backoff. */
  failures: number;
}

const stopCheckMs = 250;
/** Limits the backoff to 32 times the first delay, so that a process restarts soon after a full disk is cleared. */
const pauseDoublingsMax = 5;

export function createSupervisor(deps: SupervisorDeps, config: SupervisorConfig): Supervisor {
  const { clock, log } = deps;
  const entries = new Map<string, Entry>();
  const adopt = (spec: ProcessSpec): void => {
    const known = entries.get(spec.name);
    if (known !== undefined) {
      known.spec = spec;
      return;
    }
    entries.set(spec.name, {
      spec,
      state: "stopped",
      since: clock.wallNow(),
      starts: 0,
      lastExit: null,
      lastWords: null,
      handle: undefined,
      endsAs: "exited",
      waiters: [],
      queue: Promise.resolve(),
      restartTimer: undefined,
      failures: -1,
    });
  };
  for (const spec of config.specs) {
    assert(!entries.has(spec.name), `two processes are named ${spec.name}`);
    adopt(spec);
  }

  const entryOf = (name: string): Entry => {
    const entry = entries.get(name);
    assert(entry !== undefined, `no process is named ${name}`);
    return entry;
  };

  /** Runs commands on one process in the order they came. */
  const enqueue = <Result>(name: string, command: (entry: Entry) => Promise<Result>): Promise<Result> => {
    const entry = entryOf(name);
    const result = entry.queue.then(() => command(entry));
    entry.queue = result.catch(() => undefined);
    return result;
  };

  const setState = (entry: Entry, state: ProcessState): void => {
    entry.state = state;
    entry.since = clock.wallNow();
    log.info(`process ${state}`, { process: entry.spec.name, pid: entry.handle?.pid ?? null, exit: entry.lastExit });
  };

  const launch = async (entry: Entry, furtherArguments: readonly string[] = []): Promise<void> => {
    entry.restartTimer?.cancel();
    if (isPoweredOff(entry)) await kill(entry);
    if (entry.handle !== undefined) return;
    entry.endsAs = "exited";
    entry.starts++;
    const environment = { ...entry.spec.environment, ...config.environmentOf?.(entry.spec.name) };
    const spec = { ...entry.spec, environment, arguments: [...entry.spec.arguments, ...furtherArguments] };
    entry.handle = deps.processes.start(spec, (exit) => ended(entry, exit));
    setState(entry, "running");
  };

  const ended = (entry: Entry, exit: ProcessExit): void => {
    entry.lastExit = exit.failure ?? exit.signal ?? `code ${exit.code}`;
    entry.lastWords = entry.endsAs === "exited" ? (exit.lastErrorLine ?? null) : null;
    if (entry.endsAs === "exited" && exit.signal) entry.lastCrash = { at: clock.wallNow(), signal: exit.signal };
    entry.handle = undefined;
    const ranForMs = clock.wallNow() - entry.since;
    setState(entry, entry.endsAs);
    for (const waiter of entry.waiters.splice(0)) waiter();
    if (entry.endsAs === "exited" && entry.spec.restart === "on-crash") {
      const longestPauseMs = config.restartDelayMs * 2 ** pauseDoublingsMax;
      entry.failures = ranForMs > longestPauseMs ? 0 : Math.min(entry.failures + 1, pauseDoublingsMax);
      const pauseMs = config.restartDelayMs * 2 ** entry.failures;
      entry.restartTimer = clock.after(pauseMs, () => void enqueue(entry.spec.name, launch));
    }
  };

  const whenEnded = (entry: Entry): Promise<void> =>
    entry.handle === undefined ? Promise.resolve() : new Promise((resolve) => entry.waiters.push(resolve));

  const kill = (entry: Entry): Promise<void> => {
    entry.restartTimer?.cancel();
    if (awaitsRestart(entry)) setState(entry, "killed");
    if (entry.handle === undefined) return Promise.resolve();
    entry.endsAs = "killed";
    entry.handle.signal("SIGKILL");
    return whenEnded(entry);
  };

  const powerOff = async (entry: Entry): Promise<void> => {
    if (isPoweredOff(entry)) return;
    // A command that is already ending the process waits for its exit.
    if (entry.endsAs !== "exited" || entry.handle?.signal("SIGSTOP") !== true) return kill(entry);
    entry.endsAs = "killed";
    entry.lastExit = powerLossExit;
    entry.lastWords = null;
    setState(entry, "killed");
  };

  const stop = async (entry: Entry): Promise<void> => {
    if (isPoweredOff(entry)) return kill(entry);
    entry.restartTimer?.cancel();
    if (awaitsRestart(entry)) setState(entry, "stopped");
    if (entry.handle === undefined) return;
    entry.endsAs = "stopped";
    entry.handle.signal("SIGTERM");
    if (entry.state === "paused") entry.handle.signal("SIGCONT");
    // The timeout is a count of short timers, so that a pause of this agent uses up only one of them.
    let limit: Timer;
    const killAfter = (leftMs: number): void => {
      limit = clock.after(Math.min(leftMs, stopCheckMs), () => {
        if (leftMs > stopCheckMs) return killAfter(leftMs - stopCheckMs);
        log.warn("did not exit in time, killing it", { process: entry.spec.name, limitMs: config.stopLimitMs });
        entry.handle?.signal("SIGKILL");
      });
    };
    killAfter(config.stopLimitMs);
    await whenEnded(entry);
    limit!.cancel();
  };

  const pause = async (entry: Entry): Promise<void> => {
    if (entry.state === "running" && entry.handle?.signal("SIGSTOP") === true) setState(entry, "paused");
  };

  const resume = async (entry: Entry): Promise<void> => {
    if (entry.state === "paused" && entry.handle?.signal("SIGCONT") === true) setState(entry, "running");
  };

  return {
    list: () => [...entries.values()].map(reportOf),
    report: (name) => reportOf(entryOf(name)),
    isRunning: (name) => entryOf(name).handle !== undefined && !isPoweredOff(entryOf(name)),
    handleOf: (name) => entryOf(name).handle,
    resolve: (target) =>
      [...entries.values()]
        .map(({ spec }) => spec)
        .filter((spec) => [spec.name, spec.zone, spec.region].includes(target))
        .map((spec) => spec.name),
    start: (name) => enqueue(name, launch),
    kill: (name) => kill(entryOf(name)),
    powerOff: (name) => powerOff(entryOf(name)),
    pause: (name) => enqueue(name, pause),
    resume: (name) => enqueue(name, resume),
    stop: (name) => enqueue(name, stop),
    restart: (name, furtherArguments) =>
      enqueue(name, async (entry) => {
        await stop(entry);
        await launch(entry, furtherArguments);
      }),
    whileDown: (name, ending, work) =>
      enqueue(name, async (entry) => {
        await (ending === "kill" ? kill(entry) : stop(entry));
        // The automatic restart of a crashed process has just been cancelled.
        if (entry.state === "exited") setState(entry, "killed");
        return work(entry.spec);
      }),
    adopt,
    dismiss: (name) =>
      enqueue(name, async (entry) => {
        await stop(entry);
        entries.delete(name);
      }),
  };
}

function isPoweredOff({ state, handle }: Entry): boolean {
  return state === "killed" && handle !== undefined;
}

function awaitsRestart({ state, spec }: Entry): boolean {
  return state === "exited" && spec.restart === "on-crash";
}

function reportOf(entry: Entry): ProcessReport {
  const {
    spec: { name, zone, kind, clientPorts },
    state,
    since,
    starts,
    lastExit,
    lastWords,
    lastCrash,
  } = entry;
  const pid = isPoweredOff(entry) ? null : (entry.handle?.pid ?? null);
  return {
    name,
    zone,
    kind,
    pid,
    state,
    since,
    starts,
    lastExit,
    lastWords,
    ...(lastCrash && { lastCrash }),
    ...(clientPorts && { clientPorts }),
  };
}
