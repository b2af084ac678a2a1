// The endpoint of a simulated cluster: a load balancer that sends each attempt to a random router among those in the
// best state (packages/operator, router-choice.ts). It checks their health once a second, and adds no latency. It skips
// a crashed router at once, which refuses connections, but learns of one without power only from a health check.
import type { Random } from "@azimuth/foundation/random.ts";
import type { FetchJson, FetchResult } from "@azimuth/operator/http.ts";
import { preferredRouters, type RouterState } from "@azimuth/operator/router-choice.ts";
import type { World } from "./world.ts";
import type { SendAttempt } from "@azimuth/runs/script/script-log.ts";

const healthCheckPeriodMs = 1_000;

interface Attempt {
  readonly router: string;
  reset(): void;
}

export class LoadBalancer {
  readonly #world: World;
  readonly #random: Random;
  readonly #attempts = new Set<Attempt>();
  /** The attempts at routers without power, which the next health check resets. */
  readonly #unanswered = new Set<Attempt>();
  readonly #stateByRouter = new Map<string, RouterState>();

  constructor(world: World, random: Random) {
    this.#world = world;
    this.#random = random;
    this.#checkHealth();
  }

  readonly fetchJson: FetchJson = (_url, { body, headers = {}, timeoutMs }) =>
    new Promise((resolve) => {
      const timer = this.#world.wake(timeoutMs, () => {
        abandon();
        resolve({ kind: "unreachable", reason: "timeout" });
      });
      const operation = headers["x-amz-target"]?.split(".").at(-1) ?? "";
      const abandon = this.send({ operation, input: body as object, headers }, (result) => {
        timer.cancel();
        resolve(result);
      });
    });

  readonly send: SendAttempt = ({ operation, input, headers, zone }, done) => {
    const world = this.#world;
    const router = this.#chooseRouter(zone);
    if (router === undefined) {
      const timer = world.wake(0, () => done({ kind: "unreachable", reason: "connection refused" }));
      return () => timer.cancel();
    }
    const client = { isGone: false };
    const abandon = (): void => {
      client.isGone = true;
      this.#attempts.delete(attempt);
    };
    const end = (result: FetchResult): void => {
      if (client.isGone) return;
      abandon();
      done(result);
    };
    const attempt = { router, reset: () => end({ kind: "unreachable", reason: "connection reset" }) };
    this.#attempts.add(attempt);
    if (world.isUp(router)) {
      world
        .request(router, operation, input, headers, undefined, client)
        .then(({ status, body: text }) => end({ kind: "reply", status, body: JSON.parse(text) }))
        .catch(attempt.reset);
    } else {
      this.#unanswered.add(attempt);
    }
    return abandon;
  };

  /** Resets the connections to the routers that have crashed. */
  noteCrashes(): void {
    for (const attempt of this.#attempts) {
      if (this.#world.network.isPoweredOff(attempt.router)) this.#unanswered.add(attempt);
      else if (!this.#world.isUp(attempt.router)) attempt.reset();
    }
  }

  /** A client with a zone stays in it, if a router there is among the best. */
  #chooseRouter(zone: string | undefined): string | undefined {
    const world = this.#world;
    const stateOf = (name: string): RouterState => this.#stateByRouter.get(name) ?? "unhealthy";
    const candidates = [...world.routers.keys()].filter(
      (name) => world.isUp(name) || (world.network.isPoweredOff(name) && stateOf(name) !== "unhealthy"),
    );
    if (candidates.length === 0) return undefined;
    const best = preferredRouters(candidates, stateOf);
    const local = best.filter((name) => world.routers.get(name)?.zone === zone);
    return this.#random.pick(local.length > 0 ? local : best);
  }

  #checkHealth(): void {
    for (const { name, life } of this.#world.routers.values()) {
      this.#stateByRouter.set(name, life === undefined || life.clock.isPaused ? "unhealthy" : life.router.state());
    }
    for (const attempt of this.#unanswered) attempt.reset();
    this.#unanswered.clear();
    this.#world.wake(healthCheckPeriodMs, () => this.#checkHealth());
  }
}
