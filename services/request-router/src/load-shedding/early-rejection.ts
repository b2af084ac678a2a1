// Decides which requests a busy router rejects before it parses them (decision 37). A request that waits in a queue
// until its client gives up costs the parsing and a new connection. Node.js accepts only one connection in each turn
// of its event loop, so the clients then wait in the kernel, where nothing is shed. A prompt rejection keeps their
// connections. It applies only to the operations and tables whose clients have just been seen to give up.
import type { AwakeClock } from "@azimuth/foundation/awake-clock.ts";
import type { RouterRequest } from "@azimuth/aws-protocol/router-request.ts";
import { busyLagMs } from "./concurrency-limit.ts";

type Request = Pick<RouterRequest, "target" | "body">;

/** How long a client that gave up is remembered. While requests are rejected in time, no other gives up. */
const rememberedMs = 10_000;
/** The number of queued requests from which further ones are rejected. */
const queuedMax = 256;
/** Only the request's own member matches: an attribute has an object as its value, and a string escapes quotes. */
const tableMember = /"TableName"\s*:\s*"([^"]*)"/;

export class EarlyRejection {
  readonly #clock: Pick<AwakeClock, "now" | "lagMs">;
  /** When a client last gave up, by operation and table, oldest first. */
  readonly #abandonedAtByKind = new Map<string, number>();

  constructor(clock: Pick<AwakeClock, "now" | "lagMs">) {
    this.#clock = clock;
  }

  noteAbandoned(request: Request): void {
    const kind = this.#clock.lagMs() > busyLagMs ? kindOf(request) : undefined;
    if (kind === undefined) return;
    this.#forgetOld();
    this.#abandonedAtByKind.delete(kind);
    this.#abandonedAtByKind.set(kind, this.#clock.now());
  }

  rejects(request: Request, queued: number): boolean {
    if (queued < queuedMax) return false;
    this.#forgetOld();
    const kind = this.#abandonedAtByKind.size > 0 ? kindOf(request) : undefined;
    return kind !== undefined && this.#abandonedAtByKind.has(kind);
  }

  #forgetOld(): void {
    for (const [kind, at] of this.#abandonedAtByKind) {
      if (this.#clock.now() - at < rememberedMs) return;
      this.#abandonedAtByKind.delete(kind);
    }
  }
}

/** Returns undefined for a PartiQL statement, whose table only the parser can find. */
function kindOf({ target, body }: Request): string | undefined {
  const table = tableMember.exec(body.toString("latin1"))?.[1];
  return table === undefined ? undefined : `${target.operation} ${table}`;
}
