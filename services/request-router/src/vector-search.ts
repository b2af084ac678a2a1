// Sends a vector search to all partitions of the index concurrently. Each is asked for its range of tokens (partition
// key hashes) according to the cluster map; if it has split since, the remainder of the range is requested from the new
// partition.
import { partitionEndOf, type DispatchContext, type DispatchResult } from "@azimuth/cluster/delivery/dispatch.ts";
import type { PartitionRecord } from "@azimuth/cluster/map/cluster-map.ts";
import { fromHex } from "@azimuth/foundation/bytes.ts";
import type { Outcome } from "@azimuth/operations/operation.ts";
import type { SearchPlan } from "@azimuth/operations/plan.ts";
import { firstToken, lastToken, nextToken } from "@azimuth/placement/token.ts";
import { outcomeOf, promised } from "@azimuth/cluster/client/outcomes.ts";
import type { PipelineDeps } from "./pipeline-deps.ts";

type Range = Pick<PartitionRecord, "firstToken" | "lastToken">;

const everything: Range = { firstToken, lastToken };
const noKey = new Uint8Array(0);

export async function executeSearch(
  { dispatcher, partitionsOf }: Pick<PipelineDeps, "dispatcher" | "partitionsOf">,
  { command, isEverywhere, reply }: SearchPlan,
  context: DispatchContext,
  noted: (result: DispatchResult) => DispatchResult,
): Promise<string> {
  const send = (sent: typeof command): Promise<DispatchResult> =>
    promised((done) => dispatcher.read(sent, sent.token, context, done));
  if (!isEverywhere) return reply([outcomeOf(noted(await send(command)))]);

  const searchRange = async (range: Range): Promise<readonly Outcome[]> => {
    const outcomes: Outcome[] = [];
    const after = nextToken(range.lastToken);
    for (let token: string | undefined = range.firstToken; token !== undefined && token <= range.lastToken;) {
      const end = after === undefined ? noKey : fromHex(after);
      const result = noted(await send({ ...command, token, start: fromHex(token), end }));
      outcomes.push(outcomeOf(result));
      const reached = partitionEndOf(result);
      token = reached === undefined ? undefined : nextToken(reached);
    }
    return outcomes;
  };
  const known = partitionsOf(command.tableId);
  return reply((await Promise.all((known.length === 0 ? [everything] : known).map(searchRange))).flat());
}
