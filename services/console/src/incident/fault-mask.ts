// Hides the faults of a mystery incident from the rest of the console. Every view derives from the responses of the
// agents and routers, so this one filter removes what only the injector can know, and leaves what monitoring would see:
// a killed process refuses connections, and a frozen one does not respond. It is no access control.
import type { CurrentFault } from "@azimuth/faults/fault.ts";
import { deserializeRecord, type SerializedRecord } from "@azimuth/faults/legacy-names.ts";
import { powerLossExit, type AgentReport } from "@azimuth/operator/agent-commands.ts";
import type { Sources } from "@azimuth/operator/collect-status.ts";
import { timeoutReason, type FetchJson } from "@azimuth/operator/http.ts";
import { listAt, numberAt } from "@azimuth/operator/json-fields.ts";
import type { RouterTrace } from "@azimuth/tracing/admin-api.ts";
import type { RequestLog } from "@azimuth/tracing/trace-types.ts";

type Cluster = Pick<Sources, "agents" | "nodes" | "routers">;

export class FaultMask {
  readonly unmasked: FetchJson;
  readonly #cluster: Cluster;
  readonly #hiddenIds = new Set<string>();
  readonly #activeByAgent = new Map<string, readonly CurrentFault[]>();
  readonly #frozen = new Set<string>();

  constructor(unmasked: FetchJson, cluster: Cluster) {
    this.unmasked = unmasked;
    this.#cluster = cluster;
  }

  /** The hidden faults that the agents listed last. */
  get active(): readonly CurrentFault[] {
    return [...this.#activeByAgent.values()].flat();
  }

  /** Must be called before the fault is injected. */
  hide(id: string): void {
    this.#hiddenIds.add(id);
  }

  reveal(): void {
    this.#hiddenIds.clear();
    this.#activeByAgent.clear();
    this.#frozen.clear();
  }

  readonly fetchJson: FetchJson = async (url, options) => {
    const isAt = (address: string): boolean => url.startsWith(`http://${address}/`);
    // The request would time out, and every poll of the page would wait for that.
    if (this.#frozenAddresses().some(isAt)) {
      return { kind: "unreachable", reason: timeoutReason(options.timeoutMs) };
    }
    const result = await this.unmasked(url, options);
    if (this.#hiddenIds.size === 0 || result.kind !== "reply" || result.status !== 200) return result;
    const { pathname } = new URL(url);
    const agent = this.#cluster.agents.find(isAt);
    if (agent !== undefined) return { ...result, body: this.#maskAgent(agent, pathname, result.body as object) };
    const isOfRouter = this.#cluster.routers.some(({ http }) => isAt(http));
    return isOfRouter ? { ...result, body: maskRouter(pathname, result.body) } : result;
  };

  #frozenAddresses(): readonly string[] {
    if (this.#frozen.size === 0) return [];
    const { nodes, routers } = this.#cluster;
    return [...nodes, ...routers].filter(({ name }) => this.#frozen.has(name)).map(({ http }) => http);
  }

  #maskAgent(agent: string, path: string, body: object): object {
    if ("processes" in body) {
      return { ...body, processes: listAt(body, "processes").map((report) => this.#maskReport(report as AgentReport)) };
    }
    const all = listAt(body, "faults") as readonly SerializedRecord<CurrentFault>[];
    const faults = all.filter(({ id }) => !this.#hiddenIds.has(id));
    const endedCount = numberAt(body, "endedCount");
    if (path !== "/faults" || endedCount === null) return { ...body, faults };
    this.#activeByAgent.set(
      agent,
      all.filter(({ id }) => this.#hiddenIds.has(id)).map(deserializeRecord<CurrentFault>),
    );
    // A reader fetches the ended faults when this count changes, and must do so again after `reveal`.
    return { faults, endedCount: -endedCount };
  }

  #maskReport(report: AgentReport): object {
    const { name, state, lastExit } = report;
    if (state === "paused" || (state === "killed" && lastExit === powerLossExit)) this.#frozen.add(name);
    else this.#frozen.delete(name);
    if (state !== "paused" && state !== "killed") return { ...report, cutFrom: [] };
    return { ...report, cutFrom: [], state: "running", since: null, pid: null, lastExit: null };
  }
}

function maskRouter(path: string, body: unknown): unknown {
  if (path === "/request-log") {
    const log = body as RequestLog;
    return { ...log, requests: log.requests.map((request) => ({ ...request, fault: null })) };
  }
  if (path !== "/trace") return body;
  const trace = body as RouterTrace;
  const spans = trace.spans.map(({ attributes: { faultEffect: _, ...attributes }, ...span }) => ({
    ...span,
    attributes,
  }));
  return { ...trace, spans, request: { ...trace.request, fault: null } };
}
