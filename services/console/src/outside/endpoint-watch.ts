// Checks the endpoint as a client reaches it: GET /health through the load balancer, on a new connection each time.
// A router answers that route before its pipeline, so no table, metric, request log or injected fault sees the check.
// The checks overlap, so that a silent endpoint does not make their times coarser.
//
// Silence is an outside fault of the endpoint only if it has responded before, and if the routers do not explain it.
import type { Clock } from "@azimuth/foundation/clock.ts";
import type { Logger } from "@azimuth/foundation/logger.ts";
import type { EndpointHealth } from "@azimuth/operator/availability/assess-availability.ts";
import type { FetchJson } from "@azimuth/operator/http.ts";
import type { Member } from "@azimuth/operator/members.ts";
import type { OutsideFaultLog } from "./outside-fault-log.ts";

export interface EndpointWatchDeps {
  readonly clock: Clock;
  readonly fetchJson: FetchJson;
  readonly faults: OutsideFaultLog;
}

export interface WatchedEndpoint {
  readonly url: string;
  readonly routers: readonly Member[];
  readonly timeoutMs: number;
}

/** A check without a response. Times are in milliseconds since 1970. */
interface Miss {
  readonly sentAt: number;
  readonly reason: string;
}

const checkEveryMs = 500;
const recentMs = 2_500;
/** One check may have gone to a router that the balancer has not removed yet. */
const missesMin = 3;
/** The balancer removes a silent router within this many checks. */
const missesWithRouterDownMin = 7;

export class EndpointWatch {
  readonly #deps: EndpointWatchDeps;
  readonly #endpoint: WatchedEndpoint;
  #recent: { readonly at: number; readonly isHealthy: boolean }[] = [];
  /** The first unanswered checks that were sent after the last response. */
  #misses: Miss[] = [];
  #respondedAt = -Infinity;
  /** The last time at which no router was healthy. */
  #routersDownAt = -Infinity;

  constructor(deps: EndpointWatchDeps, endpoint: WatchedEndpoint) {
    this.#deps = deps;
    this.#endpoint = endpoint;
  }

  get health(): EndpointHealth {
    const silence = this.#misses.length >= missesMin ? this.#misses.at(-1)?.reason : undefined;
    return { silence, checks: this.#recent.length, failed: this.#recent.filter(({ isHealthy }) => !isHealthy).length };
  }

  /** Starts the checks. They run until the signal aborts. */
  start(log: Pick<Logger, "unexpected">, signal: AbortSignal): void {
    const timer = this.#deps.clock.every(
      checkEveryMs,
      () => void this.#check().catch((error: unknown) => log.unexpected("endpoint watch", error)),
    );
    signal.addEventListener("abort", () => timer.cancel());
  }

  async #check(): Promise<void> {
    const { clock, fetchJson, faults } = this.#deps;
    const { url, timeoutMs } = this.#endpoint;
    const sentAt = clock.wallNow();
    const result = await fetchJson(`${url}/health`, { timeoutMs, isPublic: true, keepAlive: false });
    const at = clock.wallNow();
    const isHealthy = result.kind === "reply" && result.status === 200;
    this.#recent = [...this.#recent.filter((check) => check.at > at - recentMs), { at, isHealthy }];
    if (result.kind === "reply") {
      this.#respondedAt = at;
      this.#misses = [];
      for (const fault of faults.activeOf("endpoint")) faults.put({ ...fault, ended: at });
    } else if (sentAt >= this.#respondedAt) {
      this.#misses = [...this.#misses.slice(0, missesWithRouterDownMin), { sentAt, reason: result.reason }];
      await this.#maybeBeginFault();
    }
  }

  async #maybeBeginFault(): Promise<void> {
    const { clock, fetchJson, faults } = this.#deps;
    const { routers, timeoutMs } = this.#endpoint;
    if (this.#respondedAt === -Infinity || faults.activeOf("endpoint").length > 0) return;
    const replies = await Promise.all(routers.map(({ http }) => fetchJson(`http://${http}/health`, { timeoutMs })));
    const healthy = replies.filter((reply) => reply.kind === "reply" && reply.status === 200).length;
    if (healthy === 0) this.#routersDownAt = clock.wallNow();
    if (this.#misses.length < (healthy === routers.length ? missesMin : missesWithRouterDownMin)) return;
    const isExplained = clock.wallNow() - this.#routersDownAt < timeoutMs + missesWithRouterDownMin * checkEveryMs;
    if (isExplained || faults.activeOf("endpoint").length > 0) return;
    const since = Math.max(this.#routersDownAt, Math.min(...this.#misses.map(({ sentAt }) => sentAt)));
    faults.put({
      id: `endpoint ${since}`,
      cause: "endpoint",
      processes: [],
      since,
      ended: null,
      hasRestarted: false,
      sentence: "The endpoint stopped responding (not injected)",
    });
  }
}
