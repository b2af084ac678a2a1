// A request of the router's own to a change stream, in the terms of the API. It passes by authentication, admission and
// the record, since no client sent it.
import { newIdentity } from "@azimuth/cluster/client/request-identity.ts";
import type { Dispatcher } from "@azimuth/cluster/delivery/dispatch.ts";
import type { Clock } from "@azimuth/foundation/clock.ts";
import type { Random } from "@azimuth/foundation/random.ts";
import type { ParseContext } from "@azimuth/operations/operation.ts";
import { streamOperations } from "@azimuth/operations/registry.ts";
import { readAlong } from "@azimuth/cluster/client/outcomes.ts";

export interface StreamRequestDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly dispatcher: Dispatcher;
}

export interface StreamRequest {
  readonly operation: "DescribeStream" | "GetShardIterator" | "GetRecords";
  readonly input: object;
  readonly context: ParseContext;
  /** What the log lines call it. */
  readonly trace: string;
  /** By the doors' clock. */
  readonly deadline: number;
}

/** The answer as a client would have it; throws the DynamoDbException that a client would be told. */
export async function askStream<Answer>(
  { random, dispatcher }: StreamRequestDeps, { operation, input, context, trace, deadline }: StreamRequest,
): Promise<Answer> {
  const sending = { trace, deadline, requestToken: newIdentity(random).token, firstAttempt: 0 };
  const plan = streamOperations.get(operation)!.parse(input, context);
  if (plan.kind !== "stream-read") throw new Error(`${operation} reads no stream`);
  const outcomes = await readAlong(plan, (command, done) => dispatcher.read(command, command.token, sending, done));
  return JSON.parse(plan.reply(outcomes)) as Answer;
}
