// Sends the idempotent control commands of recoveries and of restores from another region.
import { failureOf, promised } from "@azimuth/cluster/client/outcomes.ts";
import type { ControlCommand, ControlOutcome } from "@azimuth/cluster/control/commands.ts";
import type { ControlClient, ControlResult } from "@azimuth/cluster/control/control-client.ts";
import { throwIfRejected } from "@azimuth/operations/request/reply-text.ts";

const options = { trace: "restores", deadlineMs: 5000, isIdempotent: true };

/** Throws a DynamoDbException if the control plane is unavailable, or rejects the command. */
export async function sendControl(client: ControlClient, command: ControlCommand): Promise<ControlOutcome> {
  const result = await promised<ControlResult>((done) => client.send(command, options, done));
  if (result.status !== "ok") {
    throw failureOf({ kind: result.mayHaveHappened ? "unknown" : "unavailable", reason: result.reason });
  }
  throwIfRejected(result.outcome);
  return result.outcome;
}
