// Collects everything that is known about one request: its record and spans from its router, spans and events from the
// nodes, and the faults of that time from the host agents (each machine's supervisor). The console and `azimuth
// explain` both use it.
import { failure, type FetchJson, type Reply } from "@azimuth/operator/http.ts";
import { stringAt } from "@azimuth/operator/json-fields.ts";
import type { Member } from "@azimuth/operator/members.ts";
import { membersIn } from "@azimuth/operator/regions/region-sources.ts";
import type { FaultSources } from "@azimuth/operator/send-fault.ts";
import { splitQualifiedName } from "@azimuth/regions/region-names.ts";
import type { NodeTrace, NodeTraceQuery, RouterTrace, TracedWrite, WritesQuery } from "./admin-api.ts";
import { explainRequest } from "./explain/explain-request.ts";
import { collectFaultPeriods } from "./fault-periods.ts";
import { requestIdLengthMin } from "./limits.ts";
import type { RecordedSpan, StaleRead, Trace } from "./trace-types.ts";

/** How far beyond the request events are collected, because the clocks of two machines differ. */
const eventMarginMs = 2000;
/** The most reads of a batch or a scan that are checked for staleness. */
const checkedReadsMax = 25;

/** Returns 200 with a Trace, 400 for an invalid body, or 404 if no router knows the request. */
export async function collectTrace(fetchJson: FetchJson, sources: FaultSources, body: unknown): Promise<Reply<Trace>> {
  const requestId = stringAt(body, "requestId")?.toUpperCase() ?? "";
  if (!/^[0-9A-Z]{1,64}$/.test(requestId) || requestId.length < requestIdLengthMin) {
    return failure(
      400,
      "A request ID is the value of the response header x-amzn-RequestId, or at least its first " +
        `${requestIdLengthMin} characters.`,
    );
  }
  const ask: Ask = async <Body>({ http }: Member, path: string, query: object) => {
    const options = { method: "POST", body: query, timeoutMs: sources.timeoutMs } as const;
    const reply = await fetchJson(`http://${http}${path}`, options);
    if (reply.kind === "reply" && reply.status === 200) return reply.body as Body;
    return reply.kind === "reply" && reply.status === 404 ? null : undefined;
  };
  const replies = await Promise.all(sources.routers.map((router) => ask<RouterTrace>(router, "/trace", { requestId })));
  const router = replies.find((reply) => reply !== undefined && reply !== null);
  if (router === undefined) {
    const silent = sources.routers.filter((_, position) => replies[position] === undefined).map(({ name }) => name);
    const why =
      silent.length > 0
        ? `${silent.join(", ")} did not respond`
        : "routers keep only recent DynamoDB requests, and lose them when they restart";
    return failure(404, `The request ${requestId} was not found: ${why}.`);
  }
  const { began, ended } = router.request;
  const routerName = sources.routers[replies.indexOf(router)]?.name ?? "";
  const members = membersIn(sources, splitQualifiedName(routerName).region).nodes;
  const period = { from: began - eventMarginMs, to: ended + eventMarginMs };
  const partitions = [...new Set(router.spans.flatMap(({ attributes }) => attributes["partition"] ?? []))].map(Number);
  const query: NodeTraceQuery = { requestId: router.request.requestId, partitions, ...period };
  const [found, { periods: faults, problems }] = await Promise.all([
    Promise.all(
      (partitions.length === 0 ? [] : members).map(
        async (node) => [node.name, (await ask<NodeTrace>(node, "/trace", query)) ?? undefined] as const,
      ),
    ),
    collectFaultPeriods(fetchJson, sources),
  ]);
  const nodes = new Map(found);
  const responding = members.filter(({ name }) => nodes.get(name) !== undefined);
  const staleRead = await findStaleRead(ask, responding, { nodes, began });
  return { status: 200, body: explainRequest({ router, nodes, faults, staleRead, problems }) };
}

/** Calls an admin route. The result is null for a 404, and undefined if the process did not respond properly. */
type Ask = <Body>(member: Member, path: string, query: object) => Promise<Body | null | undefined>;

/** Asks the nodes for a write that an eventually consistent read should have seen, had it been strongly consistent. */
async function findStaleRead(
  ask: Ask,
  members: readonly Member[],
  { nodes, began }: { readonly nodes: ReadonlyMap<string, NodeTrace | undefined>; readonly began: number },
): Promise<StaleRead | null> {
  const isServed = ({ attributes }: RecordedSpan) => attributes["status"] === "ok" && "appliedIndex" in attributes;
  const reads = [...nodes.values()].flatMap(
    (node) =>
      node?.spans.filter(isServed).flatMap((span) => {
        const keys = node.keysBySpan[span.id];
        return keys === undefined ? [] : [{ span, keys }];
      }) ?? [],
  );
  for (const {
    span: { process: replica, attributes },
    keys,
  } of reads.slice(0, checkedReadsMax)) {
    const [partition, appliedIndex] = [Number(attributes["partition"]), Number(attributes["appliedIndex"])];
    const query: WritesQuery = { partition, keys, afterIndex: appliedIndex, before: began };
    const replies = await Promise.all(
      members.map((member) => ask<{ writes: readonly TracedWrite[] }>(member, "/trace/writes", query)),
    );
    const [newest] = replies.flatMap((reply) => reply?.writes ?? []).sort((left, right) => right.index - left.index);
    if (newest === undefined) continue;
    const { end, ...write } = newest;
    return { replica, partition, appliedIndex, write, ageMs: began - end };
  }
  return null;
}
