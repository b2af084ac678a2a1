// Sends one health check. As with an Application Load Balancer, it has a connection of its own and only its status
// counts.
import { durationText } from "@azimuth/harness/duration.ts";
import { sendHttp } from "../traffic/real-client.ts";

/** Returns a clause that says why the check failed, or undefined if it passed. */
export async function checkHealth(
  base: URL, ready: string | undefined, timeoutMs: number,
): Promise<string | undefined> {
  const path = ready ?? "/";
  const message = { method: "GET", path, headers: { "user-agent": "azimuth-health-check" }, body: undefined };
  const { status, failure } = await sendHttp(base, message, { timeoutMs, isHeadEnough: true });
  if (failure === "timeout") return `GET ${path} got no response within ${durationText(timeoutMs)}`;
  if (failure !== null) return "it refused or closed the connection";
  return status >= 200 && status < (ready === undefined ? 500 : 400) ? undefined : `GET ${path} got HTTP ${status}`;
}
