// Follows a key of a table or an index to its replicas, for `azimuth locate` and the console. The key's hash selects a
// partition by its range, together with the sort key if the partition key is split. The partition's position on the
// ring selects the nodes. The ranges and members come from the newest cluster map, and the roles from the replicas.
import { keyRangeText } from "@azimuth/operations/key-ranges.ts";
import { overlaps } from "@azimuth/placement/boundary.ts";
import { angleOf, layOutRing } from "@azimuth/placement/ring.ts";
import { firstToken, previousToken, tokenInRange } from "@azimuth/placement/token.ts";
import type { ClusterStatus } from "../cluster-status.ts";
import type { Sources } from "../collect-status.ts";
import { failure, type FetchJson, type Reply } from "../http.ts";
import { explainWalk } from "./explain-walk.ts";
import type { KeyLocation, LocatedPartition, MapPartition, TableMap } from "./key-location.ts";
import { predictJoin } from "./predict-join.ts";
import { readKey } from "./read-key.ts";

export interface LocateDeps {
  readonly fetchJson: FetchJson;
  readonly status: () => Promise<ClusterStatus>;
}

export interface LocateRequest {
  /** A table, or an index as "table/index". */
  readonly table: string;
  /** The partition key's value as in DynamoDB's JSON, so a binary one is in base64. */
  readonly key?: string | undefined;
  /** The sort key's value. For a key of more attributes, these are all further values in the order of its schema. */
  readonly sortKey?: string | readonly string[] | undefined;
  /** The zone of a node whose joining is to be predicted. */
  readonly join?: string | undefined;
}

const tableNameLengthMax = 255;

/** Returns 200 with a KeyLocation, or an error message. */
export async function locateKey(
  deps: LocateDeps,
  sources: Sources,
  request: LocateRequest,
): Promise<Reply<KeyLocation>> {
  const { table } = request;
  if (table.split(/\/(.*)/s).some((name) => name.length > tableNameLengthMax)) {
    return failure(400, `A table's name has at most ${tableNameLengthMax} characters.`);
  }
  const status = await deps.status();
  const map = await readMap(deps.fetchJson, sources, status, table);
  if (map === undefined)
    return failure(502, "No storage node responds with the cluster map. The cluster may still be starting.");
  return locateInMap(map, status, request);
}

/** Asks the node with the newest map first, because one that is cut off may not know of a split. */
async function readMap(fetchJson: FetchJson, { nodes, timeoutMs }: Sources, status: ClusterStatus, table: string) {
  const newestFirst = status.nodes
    .filter(({ revision }) => (revision ?? 0) > 0)
    .toSorted((left, right) => right.revision! - left.revision!);
  for (const { http } of newestFirst.flatMap(({ name }) => nodes.filter((node) => node.name === name))) {
    const reply = await fetchJson(`http://${http}/map?${new URLSearchParams({ table }).toString()}`, { timeoutMs });
    if (reply.kind === "reply" && reply.status === 200) return reply.body as TableMap;
  }
  return undefined;
}

export function locateInMap(
  map: TableMap,
  status: Pick<ClusterStatus, "nodes" | "partitions">,
  { table, key, sortKey, join: zone }: LocateRequest,
): Reply<KeyLocation> {
  if (map.table === null) return failure(404, `There is no ${table.includes("/") ? "index" : "table"} ${table}.`);
  const { tableId, keyAttribute, layout: keys = { partition: [keyAttribute], sort: [], isIndex: false } } = map.table;
  const zones = [...new Set(map.nodes.map((node) => node.zone))].toSorted();
  if (zone !== undefined && !zones.includes(zone)) {
    return failure(404, `There is no zone ${zone}; there are ${zones.join(", ")}.`);
  }
  const more = [sortKey ?? []].flat();
  if (key === undefined && more.length > 0) return failure(400, "A sort key needs a partition key.");
  const given = key === undefined ? undefined : readKey(table, keys, [key, ...more]);
  if (typeof given === "string") return failure(400, given);
  const { hash = null, prefix = firstToken, isWhole = true } = given ?? {};
  const viewByGroup = new Map(status.partitions.map((view) => [view.group, view]));
  const records = map.partitions
    .filter((record) => record.tableId === tableId)
    .flatMap((record) => withUnrecordedSplit(record, viewByGroup))
    .toSorted((left, right) => (left.firstToken < right.firstToken ? -1 : 1));
  const holders = records.filter((one) =>
    isWhole
      ? tokenInRange(prefix, one.firstToken, one.lastToken)
      : overlaps(one, { firstToken: prefix, lastToken: prefix }),
  );
  const [record] = holders;
  if (record === undefined) return failure(409, `${table} has no partitions now.`);
  const join = zone === undefined ? null : predictJoin(map, { tableId, zone });
  const members = [...map.nodes, ...(join === null ? [] : [{ name: join.node, zone: join.zone }])];
  const layout = layOutRing(members);
  const located = ({ partition, firstToken, lastToken }: MapPartition): LocatedPartition => {
    const { leader = null, term = null, items = null, bytes = null, cannotSplit } = viewByGroup.get(partition) ?? {};
    const position = layout.positionOf(angleOf(tableId, firstToken));
    const keyRange = keyRangeText(keys, { firstToken, lastToken });
    return { partition, firstToken, lastToken, keyRange, cannotSplit, position, leader, term, items, bytes };
  };
  const location: KeyLocation = {
    table,
    keyAttribute,
    key: key ?? null,
    hash,
    partition: located(record),
    join,
    moreKeys: [...keys.partition, ...keys.sort].slice(1).map((each, at) => ({ ...each, value: more[at] ?? null })),
    holders: holders.map(({ partition }) => partition),
    walk: explainWalk(map.nodes, record, status),
    partitions: records.map(located),
    ring: members.map((node) => ({ node: node.name, zone: node.zone, points: layout.pointsOf(node) })),
  };
  return { status: 200, body: location };
}

/** A new partition serves its keys as soon as its replicas exist, which is before the map has it. */
function withUnrecordedSplit(record: MapPartition, existing: ReadonlyMap<number, unknown>): readonly MapPartition[] {
  if (record.splitting === undefined || !existing.has(record.splitting.child)) return [record];
  const { child, at } = record.splitting;
  const replicas = record.replicas.map(({ node }) => ({ node, origin: "split" as const }));
  return [
    { ...record, lastToken: previousToken(at)! },
    { ...record, partition: child, firstToken: at, replicas },
  ];
}
