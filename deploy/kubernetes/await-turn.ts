// Delays the stop of a storage node until its partitions can spare it. Kubernetes updates the three zones' StatefulSets
// at the same time, and disruption budgets do not apply to updates. So a node that was told to terminate keeps serving
// until the other replicas of its partitions have caught up and none of them is about to stop (POST /prepare-stop).
import { AwakeTime } from "@azimuth/foundation/awake-clock.ts";
import type { Logger } from "@azimuth/foundation/logger.ts";
import { stringAt } from "@azimuth/operator/json-fields.ts";
import type { Supervised } from "./probes.ts";

export interface TurnDeps extends Supervised {
  readonly log: Logger;
  /** Returns monotonic milliseconds. */
  now(): number;
  wait(ms: number): Promise<unknown>;
  /** Returns whether the release's Services are deleted, in which case no stopped node will return. */
  isUninstalled(): Promise<boolean>;
}

/** Why the wait has ended. */
export type Turn = "granted" | "not running" | "uninstalled" | "timed out";

const pollMs = 1000;
/** A node that responds to nothing for this long serves no client either. */
const unresponsiveMsMax = 30_000;

export async function awaitTurn(deps: TurnDeps, timeoutMs: number): Promise<Turn> {
  const turn = await poll(deps, deps.now() + timeoutMs);
  if (turn === "timed out") deps.log.warn("stopping although other replicas are not ready", { timeoutMs });
  else deps.log.info("stopping", { reason: turn });
  return turn;
}

async function poll({ report, ask, log, now, wait, isUninstalled }: TurnDeps, deadline: number): Promise<Turn> {
  const awake = new AwakeTime({ now }, unresponsiveMsMax / 3);
  let respondedAt = now();
  let lastReason: string | null = null;
  for (; now() < deadline; await wait(pollMs)) {
    awake.tick();
    if (report().state !== "running" || awake.since(respondedAt) > unresponsiveMsMax) return "not running";
    const result = await ask("POST", "/prepare-stop");
    if (result.kind === "reply") {
      if ((result.body as { readonly mayStop?: unknown } | null)?.mayStop === true) return "granted";
      respondedAt = now();
    }
    if (await isUninstalled()) return "uninstalled";
    const reason = result.kind === "reply" ? stringAt(result.body, "reason") : result.reason;
    if (reason !== lastReason) log.info("waiting for its turn to stop", { reason });
    lastReason = reason;
  }
  return "timed out";
}
