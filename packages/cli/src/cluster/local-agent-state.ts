// Asks the agent of a local cluster whether that cluster still runs.
import { timeoutReason, type FetchJson } from "@azimuth/operator/http.ts";
import { stringAt } from "@azimuth/operator/json-fields.ts";
import { CommandError } from "../command-error.ts";

/** Throws if the agent holds its port but does not respond, because its cluster may then be running. */
export async function isAgentRunning(
  fetchJson: FetchJson,
  { agents, run }: { readonly agents: readonly string[]; readonly run: string },
  timeoutMs: number,
): Promise<boolean> {
  const reply = await fetchJson(`http://${agents[0]}/processes`, { timeoutMs });
  if (reply.kind === "reply") return stringAt(reply.body, "run") === run;
  if (reply.reason !== timeoutReason(timeoutMs)) return false;
  throw new CommandError(`The local cluster's agent gave ${reply.reason}; it is paused, or the machine is busy.`);
}
