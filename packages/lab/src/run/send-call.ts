// Sends one request to a router and says what became of it. Unlike an SDK it never tries again, so that every attempt
// is a bar of its own on the page, and a throttled request or a lost answer is seen as that.
import { nothingChanged } from "@azimuth/cluster/client/outcomes.ts";
import type { World } from "@azimuth/simulation/world/world.ts";
import type { Request } from "./experiment.ts";
import { textAt } from "./requests.ts";

export interface Answer {
  /** After "refused" and "failed" nothing has changed; after "unknown" a write may have happened. */
  readonly outcome: "ok" | "refused" | "failed" | "unknown";
  /** The exception's name, or what happened instead of an answer. */
  readonly error: string;
  /** JSON. */
  readonly body: string;
}

const patienceMs = 8000;

/** The zone's own router if it runs, else another, as a load balancer would choose. */
export function routerFor(world: World, zone: string): string | undefined {
  const running = [...world.routers.values()].filter(({ life }) => life !== undefined);
  return (running.find((router) => router.zone === zone) ?? running[0])?.name;
}

/** `id` is the trace of the messages that the request causes. */
export function sendCall(world: World, router: string | undefined, request: Request, id: string): Promise<Answer> {
  if (router === undefined) return Promise.resolve({ outcome: "failed", error: "no router runs", body: "{}" });
  return new Promise((resolve) => {
    const unanswered = (error: string) => (): void => resolve({ outcome: "unknown", error, body: "{}" });
    const timer = world.wake(patienceMs, unanswered("no answer came"));
    world.request(router, request.operation, request.input, {}, id).then(({ status, body }) => {
      timer.cancel();
      resolve(answerOf(status, body || "{}"));
    }, unanswered("the connection broke"));
  });
}

function answerOf(status: number, body: string): Answer {
  if (status < 300) return { outcome: "ok", error: "", body };
  const error = textAt(JSON.parse(body), "__type")?.split("#").at(-1) ?? `HTTP ${status}`;
  return { outcome: status < 500 ? "refused" : body.includes(nothingChanged) ? "failed" : "unknown", error, body };
}
