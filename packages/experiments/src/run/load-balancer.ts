// The endpoint of a simulated cluster: a load balancer that sends each attempt to a random healthy router, or to any
// running one if none is healthy. It checks their health once a second, and adds no latency.
import type { Random } from "@azimuth/foundation/random.ts";
import type { FetchJson, FetchResult } from "@azimuth/operator/http.ts";
import type { World } from "@azimuth/simulation/world/world.ts";

const healthCheckPeriodMs = 1_000;

export class LoadBalancer {
  readonly #world: World;
  readonly #random: Random;
  readonly #attempts = new Set<{ readonly router: string; reset(): void }>();
  #healthy: ReadonlySet<string> = new Set();

  constructor(world: World, random: Random) {
    this.#world = world;
    this.#random = random;
    this.#checkHealth();
  }

  readonly fetchJson: FetchJson = (_url, { body, headers = {}, timeoutMs }) => new Promise((resolve) => {
    const world = this.#world;
    const router = this.#chooseRouter();
    if (router === undefined) return resolve({ kind: "unreachable", reason: "connection refused" });
    const client = { isGone: false };
    const end = (result: FetchResult): void => {
      timer.cancel();
      client.isGone = true;
      this.#attempts.delete(attempt);
      resolve(result);
    };
    const timer = world.wake(timeoutMs, () => end({ kind: "unreachable", reason: "timeout" }));
    const attempt = { router, reset: () => end({ kind: "unreachable", reason: "connection reset" }) };
    this.#attempts.add(attempt);
    const operation = headers["x-amz-target"]?.split(".").at(-1) ?? "";
    world.request(router, operation, body, headers, undefined, client)
      .then(({ status, body: text }) => end({ kind: "reply", status, body: JSON.parse(text) })).catch(attempt.reset);
  });

  /** Resets the connections to the routers that have crashed. */
  noteCrashes(): void {
    for (const attempt of this.#attempts) if (!this.#world.isUp(attempt.router)) attempt.reset();
  }

  #chooseRouter(): string | undefined {
    const running = [...this.#world.routers.keys()].filter((name) => this.#world.isUp(name));
    const healthy = running.filter((name) => this.#healthy.has(name));
    return running.length === 0 ? undefined : this.#random.pick(healthy.length > 0 ? healthy : running);
  }

  #checkHealth(): void {
    const healthy = [...this.#world.routers.values()]
      .filter(({ life }) => life !== undefined && !life.clock.isPaused && life.router.isReady());
    this.#healthy = new Set(healthy.map(({ name }) => name));
    this.#world.wake(healthCheckPeriodMs, () => this.#checkHealth());
  }
}
