// Counts the attempts of an incident's clients where they are sent, because the routers' records lack those that reach
// no router. It leaves out retries: a client stops them when it has no quota left, which looks like a recovery.
import type { Clock } from "@azimuth/foundation/clock.ts";
import type { FetchJson } from "@azimuth/operator/http.ts";
import { classifyResponse, isRetryable } from "@azimuth/operator/signed-client.ts";
import type { ClientSecond } from "./incident-record.ts";

/** Returns a FetchJson that adds each first attempt, when it ends, to the second in which it began. */
export function countingAttempts(
  { clock, fetchJson }: { readonly clock: Pick<Clock, "now" | "wallNow">; readonly fetchJson: FetchJson },
  seconds: ClientSecond[],
): FetchJson {
  return async (url, options) => {
    if (!/\battempt=1\b/.test(options.headers?.["amz-sdk-request"] ?? "")) return fetchJson(url, options);
    const from = Math.floor(clock.wallNow() / 1_000) * 1_000;
    const began = clock.now();
    const result = await fetchJson(url, options);
    const response = classifyResponse(result);
    const second = seconds.findLast((each) => each.from === from) ?? { from, attempts: 0, failed: 0, totalMs: 0 };
    if (second.attempts++ === 0) seconds.push(second);
    const ms = Math.round(clock.now() - began);
    second.totalMs += ms;
    if (response.kind === "unreachable" || (response.kind === "error" && isRetryable(response))) {
      second.failed++;
      second.failedMs = (second.failedMs ?? 0) + ms;
    }
    return result;
  };
}
