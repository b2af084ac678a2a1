// Detects outside faults: hosts that are shut down, stop responding or start again without an injected fault. An
// injected fault never ends a host agent (the supervisor of a host's processes), so the agent is the evidence. Each has
// a poll of its own, which a silent host cannot delay. A process is polled only while its agent does not respond for it
// or it is down. A process whose agent has never responded has no fault, because the cluster may be starting.
// The agent also reports a crash of its process, and the CPU limit of its container.
//
// The console's other requests go through `fetchJson`, which does not wait for an address that is known to be silent.
//
// An agent that supervises the console has the whole cluster on this machine, so the watch ends when it meets one.
import type { Clock, Timer } from "@azimuth/foundation/clock.ts";
import type { Logger } from "@azimuth/foundation/logger.ts";
import { watcherHeader, type ProcessesReply } from "@azimuth/operator/agent-commands.ts";
import type { Sources } from "@azimuth/operator/collect-status.ts";
import type { FetchJson, FetchResult } from "@azimuth/operator/http.ts";
import { fieldOf, listAt, numberAt, stringAt } from "@azimuth/operator/json-fields.ts";
import type { Member } from "@azimuth/operator/members.ts";
import type { OutsideFault } from "@azimuth/faults/outside-fault.ts";
import { OutsideFaultLog } from "./outside/outside-fault-log.ts";
import { Starvation } from "./outside/starvation.ts";

export interface HostWatchDeps {
  readonly clock: Clock;
  readonly fetchJson: FetchJson;
}

/** An agent's or a process's HTTP server. */
interface Server {
  readonly address: string;
  /** The number of polls in a row that have failed, and the reason of the last. */
  failures: number;
  reason: string;
  /** Ends the other requests to it that are in progress. */
  readonly waiting: Set<(result: FetchResult) => void>;
}

interface Agent extends Server {
  run?: string;
  isShuttingDown: boolean;
  readonly starvation: Starvation;
}

interface Process extends Server {
  readonly member: Member;
  agent?: Agent;
  /** The time at which it or its agent last responded, in milliseconds since 1970. */
  respondedAt: number;
  /** The time of its last crash, by its agent's clock. */
  crashedAt?: number | null;
  /** The number of polls in a row to which it has responded while its agent did not. */
  responsesAlone: number;
}

const pollMs = 500;
/** One failed poll proves nothing, because the console itself may have been busy. */
const failuresMin = 2;
/** A starved host responds now and then. After this long without a response, something else has happened to it. */
const starvedSilenceMsMax = 30_000;
/** The agent may yet tell the cause of a silence, so the process alone ends it only after this many responses. */
const responsesAloneMin = 10;
/** A pod's former address can be given to another pod. */
const addressTaken = "another host has its address";

export class HostWatch {
  readonly #deps: HostWatchDeps;
  readonly #timeoutMs: number;
  readonly #agents: readonly Agent[];
  readonly #processes: readonly Process[];
  readonly log: OutsideFaultLog;
  readonly #timers = new Map<Server, Timer>();
  #isWatching = false;

  constructor(deps: HostWatchDeps, { agents, nodes, routers, timeoutMs }: Omit<Sources, "cluster">) {
    const server = (address: string): Server => ({ address, failures: 0, reason: "", waiting: new Set() });
    this.#deps = deps;
    this.#timeoutMs = timeoutMs;
    this.#agents = agents.map((address) => ({
      ...server(address),
      isShuttingDown: false,
      starvation: new Starvation(),
    }));
    this.#processes = [...nodes, ...routers].map((member) => ({
      ...server(member.http),
      member,
      respondedAt: 0,
      responsesAlone: 0,
    }));
    this.log = new OutsideFaultLog([...nodes, ...routers]);
  }

  get faults(): readonly OutsideFault[] {
    return this.log.faults;
  }

  /** Whether the processes are known to have hosts of their own. */
  get hasSeparateHosts(): boolean {
    return this.#isWatching && this.#agents.some(({ run }) => run !== undefined);
  }

  readonly fetchJson: FetchJson = (url, options) => {
    const server =
      this.#isWatching &&
      [...this.#agents, ...this.#processes].find(({ address }) => url.startsWith(`http://${address}/`));
    if (!server) return this.#deps.fetchJson(url, options);
    if (isSilent(server)) return Promise.resolve({ kind: "unreachable", reason: server.reason });
    return new Promise((resolve, reject) => {
      server.waiting.add(resolve);
      this.#deps
        .fetchJson(url, options)
        .finally(() => server.waiting.delete(resolve))
        .then(resolve, reject);
    });
  };

  /** Starts the polls. They run until the signal aborts. */
  start(log: Pick<Logger, "unexpected">, signal: AbortSignal): void {
    const { clock } = this.#deps;
    const repeat = (server: Server, delayMs: number, poll: () => Promise<void>): void => {
      if (!this.#isWatching) return;
      this.#timers.set(
        server,
        clock.after(delayMs, () => {
          const began = clock.now();
          void poll()
            .catch((error: unknown) => log.unexpected("host watch", error))
            .then(() => repeat(server, Math.max(0, began + pollMs - clock.now()), poll));
        }),
      );
    };
    this.#isWatching = this.#agents.length > 0;
    for (const agent of this.#agents) repeat(agent, 0, () => this.#pollAgent(agent));
    for (const process of this.#processes) repeat(process, pollMs, () => this.#pollProcess(process));
    signal.addEventListener("abort", () => this.#stop());
  }

  #stop(): void {
    this.#isWatching = false;
    for (const timer of this.#timers.values()) timer.cancel();
  }

  async #pollAgent(agent: Agent): Promise<void> {
    // The first poll may show that there is nothing to watch, and then the agent must not wait for another.
    const headers: Record<string, string> = agent.run === undefined ? {} : { [watcherHeader]: "1" };
    // The kept connection may lead to another host that has taken the agent's address.
    if (agent.failures > 0) headers["connection"] = "close";
    const url = `http://${agent.address}/processes`;
    const result = await this.#deps.fetchJson(url, { timeoutMs: this.#timeoutMs, headers, keepAlive: true });
    if (result.kind === "unreachable") return this.#fail(agent, result.reason);
    const [name, run] = [stringAt(result.body, "agent"), stringAt(result.body, "run")];
    const reports = listAt(result.body, "processes");
    if (this.#isOfOtherHost(agent, reports)) return this.#fail(agent, addressTaken);
    agent.failures = 0;
    if (name === null || run === null) return;
    if (reports.some((report) => stringAt(report, "kind") === "console")) return this.#stop();
    const now = this.#deps.clock.wallNow();
    const hasRestarted = agent.run !== undefined && agent.run !== run;
    const shuttingDownForMs = numberAt(result.body, "shuttingDownForMs");
    Object.assign(agent, { run, isShuttingDown: shuttingDownForMs !== null });
    const starvedSince = agent.starvation.observe((result.body as ProcessesReply).cpu, now);
    for (const process of this.#processes) {
      const { member } = process;
      const report = reports.find((each) => stringAt(each, "name") === member.name);
      if (report === undefined) continue;
      if (hasRestarted && process.agent !== undefined) {
        this.log.begin(member, "restart", process.respondedAt);
        this.log.noteRestart(member.name);
      }
      // The fault may be that of an earlier console, and this one does not know the agent's earlier run.
      if (process.agent === undefined) this.log.noteRestart(member.name, numberAt(report, "since") ?? -Infinity);
      const crashedAt = numberAt(fieldOf(report, "lastCrash"), "at");
      const hasCrashed = crashedAt !== null && process.agent !== undefined && crashedAt !== process.crashedAt;
      if (hasCrashed && !agent.isShuttingDown) this.log.begin(member, "crash", process.respondedAt);
      if (starvedSince === undefined && this.log.causeOf(member.name) === "starved") this.log.end(member.name, now);
      Object.assign(process, { agent, crashedAt, respondedAt: now });
      if (shuttingDownForMs !== null) this.log.begin(member, "shutdown", now - shuttingDownForMs);
      // From now on an injected fault explains the silence.
      else if (/^(killed|paused)$/.test(stringAt(report, "state") ?? "")) this.log.end(member.name, now);
      else if (starvedSince !== undefined) this.log.begin(member, "starved", starvedSince);
    }
  }

  /** Decides by the configured host names, because even an agent's first response may come from a former address. */
  #isOfOtherHost(agent: Agent, reports: readonly unknown[]): boolean {
    const isAtAgent = ({ address }: Server): boolean => hostOf(address) === hostOf(agent.address);
    const names = reports.map((report) => stringAt(report, "name"));
    const reported = this.#processes.filter(({ member }) => names.includes(member.name));
    return this.#processes.some(isAtAgent) && reported.length > 0 && !reported.some(isAtAgent);
  }

  async #pollProcess(process: Process): Promise<void> {
    const {
      member: { name },
      address,
    } = process;
    this.log.settle(this.#deps.clock.wallNow());
    const isDown = (): boolean => ![undefined, "starved"].includes(this.log.causeOf(name));
    if (process.agent?.failures === 0 && !isDown()) return void (process.failures = 0);
    const result = await this.#deps.fetchJson(`http://${address}/health`, { timeoutMs: this.#timeoutMs });
    const { agent } = process;
    process.responsesAlone = result.kind === "reply" && agent?.failures !== 0 ? process.responsesAlone + 1 : 0;
    if (result.kind === "unreachable") return this.#fail(process, result.reason);
    if (agent !== undefined && agent.failures > 0 && agent.reason === addressTaken) {
      return this.#fail(process, addressTaken);
    }
    process.failures = 0;
    process.respondedAt = this.#deps.clock.wallNow();
    if (process.responsesAlone > 0 && process.responsesAlone < responsesAloneMin) return;
    if (isDown() && agent?.isShuttingDown !== true) this.log.end(name, process.respondedAt);
  }

  #fail(server: Server, reason: string): void {
    server.failures++;
    server.reason = reason;
    for (const { agent, failures, member, respondedAt } of this.#processes) {
      const silentMs = this.#deps.clock.wallNow() - respondedAt;
      if (this.log.causeOf(member.name) === "starved" && silentMs < starvedSilenceMsMax) continue;
      if (failures > 0 && (agent?.failures ?? 0) >= failuresMin) this.log.begin(member, "no-response", respondedAt);
    }
    if (!isSilent(server)) return;
    for (const resolve of server.waiting) resolve({ kind: "unreachable", reason });
    server.waiting.clear();
  }
}

function hostOf(address: string): string {
  return address.slice(0, address.lastIndexOf(":"));
}

/** A refused connection costs no time, and the next one may succeed. */
function isSilent({ failures, reason }: Server): boolean {
  return failures >= failuresMin && reason !== "ECONNREFUSED";
}
