// Handles an operator's request to split a partition: POST /split?partition=7&at=8000 responds with the new partition's
// number or with one sentence that says why not. Any node takes the request and passes it to the control plane, which
// decides; the partition's leader executes the split. The request specifies the range that this node's cluster map
// shows. So a request that is repeated, or comes after another one, cannot split one of the new halves.
import type { ControlClient } from "@azimuth/cluster/control/control-client.ts";
import type { ControlOutcome } from "@azimuth/cluster/control/commands.ts";
import { controlGroup } from "@azimuth/cluster/map/cluster-map.ts";
import type { MapFollower } from "@azimuth/cluster/map/map-follower.ts";
import type { SplitReply } from "@azimuth/operator/split-partition.ts";
import { tokenBeginningWith } from "@azimuth/placement/token.ts";

export interface SplitRequest {
  readonly partition: number;
  /** The first token or boundary of the second half; the middle of the range when undefined. */
  readonly at: string | undefined;
}

/** The HTTP response. */
export type SplitResponse = { readonly status: number } & {
  readonly json: SplitReply | { readonly error: string };
};

const deadlineMs = 5000;

export const unreadableSplit: SplitResponse = failure(
  400,
  "Say which partition, by its number, and perhaps at which token: 1 to 16 hexadecimal digits, or a longer boundary.",
);

/** Parses the query; returns undefined if it is invalid. */
export function splitRequestIn(query: URLSearchParams): SplitRequest | undefined {
  const partition = query.get("partition") ?? "";
  const at = query.get("at");
  const token = at === null ? undefined : tokenBeginningWith(at);
  if (!/^\d{1,15}$/.test(partition) || (at !== null && token === undefined)) return undefined;
  return { partition: Number(partition), at: token };
}

export function requestSplit(
  deps: { readonly controlClient: ControlClient; readonly follower: MapFollower },
  { partition, at }: SplitRequest,
  done: (response: SplitResponse) => void,
): void {
  const record = deps.follower.group(partition);
  if (record === undefined || partition === controlGroup) {
    return done(failure(404, `There is no partition ${partition}.`));
  }
  const command = { operation: "StartSplit", partition, at, epoch: record.epoch } as const;
  deps.controlClient.send(command, { trace: "", deadlineMs, isIdempotent: true }, (response) =>
    done(
      response.status === "ok"
        ? responseOf(partition, response.outcome)
        : failure(503, `The split may not have started: ${response.reason}.`),
    ),
  );
}

function responseOf(partition: number, { refused, child, at, ignored = false }: ControlOutcome): SplitResponse {
  if (refused !== undefined) {
    const message = `${refused.message.charAt(0).toUpperCase()}${refused.message.slice(1)}.`;
    return failure(refused.type === "PartitionNotFound" ? 404 : 409, message);
  }
  if (child !== undefined && at !== undefined) return { status: 200, json: { partition, child, at, already: ignored } };
  return failure(409, `The range of partition ${partition} has just changed; check it and try again.`);
}

function failure(status: number, error: string): SplitResponse {
  return { status, json: { error } };
}
