// Puts a node of this host back into service after the claim of the drill that drained it has expired. The drill's
// faults end at the same time, so the node or the control plane may need some seconds before it can respond.
import type { Clock } from "@azimuth/foundation/clock.ts";
import type { Logger } from "@azimuth/foundation/logger.ts";
import type { FetchJson } from "@azimuth/operator/http.ts";

export interface UndoDrainDeps {
  readonly clock: Clock;
  readonly log: Logger;
  readonly fetchJson: FetchJson;
  /** Returns host:port of a process's admin server, or undefined if it is not running. */
  readonly adminAddressOf: (name: string) => string | undefined;
}

const requestTimeoutMs = 15_000;
const retryMs = 1_000;
/** A later undo could cancel a drain that an operator has begun since. */
const retriesMsMax = 60_000;

/** Repeats the request until the node accepts or refuses it, or `isCancelled` returns true. */
export async function undoDrain(deps: UndoDrainDeps, name: string, isCancelled: () => boolean): Promise<void> {
  const { clock, log, fetchJson, adminAddressOf } = deps;
  const path = `/nodes?${new URLSearchParams({ name, action: "use" }).toString()}`;
  const deadline = clock.now() + retriesMsMax;
  while (clock.now() < deadline) {
    if (isCancelled()) return;
    const address = adminAddressOf(name);
    if (address !== undefined) {
      const result = await fetchJson(`http://${address}${path}`, { method: "POST", timeoutMs: requestTimeoutMs });
      if (result.kind === "reply" && result.status === 200) return log.info("a drill's drain ends", { node: name });
      if (result.kind === "reply" && result.status < 500) break;
    }
    await new Promise<void>((resolve) => void clock.after(retryMs, resolve));
  }
  log.warn("a drill's drain could not be undone", { node: name });
}
