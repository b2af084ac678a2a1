// The client of the container agent (protocol.ts). It holds the claim, follows the containers' states, and presents a
// run of a container as a RunningProgram, so that an Instance supervises it like a process. The containers outlive the
// claim: once it has ended, signals reach nothing.
import type { Clock } from "@azimuth/foundation/clock.ts";
import {
  isStopSignal,
  type ProgramExit,
  type ProgramSignal,
  type RunningProgram,
  type StopSignal,
} from "@azimuth/harness/programs/program.ts";
import { Ending, sleep } from "@azimuth/harness/sleep.ts";
import { ServiceError } from "../spec.ts";
import type { Claim, ContainerAction, ContainersReply, ContainerState } from "./protocol.ts";

/** Sends a POST to the agent. It resolves to undefined if the agent does not respond. */
export type CallAgent = (
  path: string,
  body: object,
) => Promise<{ readonly status: number; readonly body: unknown } | undefined>;

const pollMs = 200;
/** The time in which the connections that the agent has closed for a kill reach their links. */
const closeMs = 50;
/** Only the parent of a process learns its exit code, and only Docker has its output. */
const unknownExit: ProgramExit = { code: null, signal: null, stdout: "", output: "" };
const actionBySignal = { SIGSTOP: "pause", SIGCONT: "start", SIGKILL: "kill" } as const;

export class ContainerClaim {
  /** The containers that may not reach outside hosts, and the hosts that the agent has refused. */
  readonly confined = new Set<string>();
  readonly refusedHosts = new Set<string>();
  readonly #clock: Clock;
  readonly #call: CallAgent;
  readonly #listeners = new Set<() => void>();
  #id = "";
  /** The requests are sent one at a time, so that no old state overtakes a newer one. */
  #lastRequest: Promise<unknown> = Promise.resolve();
  readonly ending = new Ending();
  containers: readonly ContainerState[] = [];
  working: readonly string[] = [];
  /** The agent's reason, if it has refused the claim because no call may be repeated. */
  refusal: string | undefined;
  /** Whether the claim has ended without `release`. */
  isLost = false;
  /** A clause, if the agent may not have applied a fault. */
  gap: string | undefined;

  constructor(clock: Clock, call: CallAgent) {
    this.#clock = clock;
    this.#call = call;
  }

  /**
   * Takes the claim, and repeats it until it ends. Throws a ServiceError if it cannot be had. `listStarted` returns
   * the containers whose start is complete.
   */
  async acquire(claim: Claim, listStarted: () => readonly string[] = () => []): Promise<void> {
    this.#id = claim.id;
    const status = await this.#send("/claim", claim);
    if (status === undefined) {
      throw new ServiceError("The containers' agent does not respond: run `docker compose up`.");
    }
    if (status !== 200) throw new ServiceError(this.refusal ?? "Another drill is using the service's containers.");
    void (async () => {
      while (!this.ending.isOver) {
        await sleep(this.#clock, pollMs, this.ending);
        if (this.ending.isOver) return;
        const startedRuns = listStarted().flatMap((name) => this.stateOf(name)?.run ?? []);
        await this.#send("/claim", { ...claim, isRepeated: true, startedRuns });
      }
    })();
  }

  /** Ends the claim. The agent then lets all containers run. */
  async release(): Promise<void> {
    this.ending.end();
    await this.#lastRequest;
    if (this.#id !== "") await this.#call("/release", { id: this.#id });
  }

  stateOf(name: string): ContainerState | undefined {
    return this.containers.find((each) => each.name === name);
  }

  /** Calls the listener after each response of the agent. Returns a function that removes it. */
  onChange(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  async act(name: string, action: ContainerAction, signal?: StopSignal): Promise<void> {
    if (!this.ending.isOver) await this.#send("/act", { id: this.#id, name, action, ...(signal && { signal }) });
  }

  /** Lets a container run. The program is its current run, or else the next. */
  async launch(name: string): Promise<RunningProgram> {
    await this.act(name, "start");
    const { promise: exit, resolve } = Promise.withResolvers<ProgramExit>();
    let run = this.stateOf(name)?.run ?? null;
    let hasExited = false;
    const finish = (): void => {
      hasExited = true;
      unsubscribe();
      resolve(unknownExit);
    };
    const unsubscribe = this.onChange(() => {
      const current = this.stateOf(name)?.run ?? null;
      if (run !== null && current !== run) finish();
      run ??= current;
    });
    const signal = async (given: ProgramSignal): Promise<void> => {
      const ends = given === "SIGKILL" || (isStopSignal(given) && (run === null || this.ending.isOver));
      if (ends) unsubscribe();
      await (isStopSignal(given) ? this.act(name, "stop", given) : this.act(name, actionBySignal[given]));
      if (ends) this.#clock.after(closeMs, finish);
    };
    return { exit, signal: (given) => void (hasExited || signal(given)) };
  }

  /** Returns the status of the response. */
  #send(path: string, body: object): Promise<number | undefined> {
    const result = this.#lastRequest.then(async () => {
      const reply = await this.#call(path, { ...body, confined: [...this.confined] });
      if (reply?.status === 403) this.refusal = (reply.body as { readonly error?: string }).error;
      if (reply?.status === 403 || reply?.status === 409) {
        this.isLost ||= !this.ending.isOver;
        this.ending.end();
      } else if (reply?.status === 200) {
        const { containers, failure, refusedHosts = [], working = [] } = reply.body as ContainersReply;
        for (const host of refusedHosts) this.refusedHosts.add(host);
        [this.containers, this.working] = [containers, working];
        if (failure !== undefined) this.gap ??= `the agent could not control the service's containers (${failure})`;
        for (const listener of this.#listeners) listener();
      }
      return reply?.status;
    });
    this.#lastRequest = result;
    return result;
  }
}
