// Follows a partition key to its replicas, for `azimuth locate` and the console. The key's hash selects a partition by
// its range, and the partition's position on the ring selects the nodes. The hash comes from the router's own code, the
// ranges and members from the newest cluster map, and the roles from the replicas.
import { DynamoDbException } from "@azimuth/model/exceptions.ts";
import { keyOfJsonKey } from "@azimuth/model/key.ts";
import type { KeyAttribute } from "@azimuth/model/table.ts";
import { positionOf } from "@azimuth/operations/request/position.ts";
import { angleOf, layOutRing } from "@azimuth/placement/ring.ts";
import { firstToken, previousToken, tokenInRange } from "@azimuth/placement/token.ts";
import type { ClusterStatus } from "../cluster-status.ts";
import type { Sources } from "../collect-status.ts";
import { failure, type FetchJson, type HttpReply } from "../http.ts";
import { explainWalk } from "./explain-walk.ts";
import type { KeyLocation, LocatedPartition, MapPartition, TableMap } from "./key-location.ts";
import { predictJoin } from "./predict-join.ts";

export interface LocateDeps {
  readonly fetchJson: FetchJson;
  readonly status: () => Promise<ClusterStatus>;
}

export interface LocateRequest {
  readonly table: string;
  /** The partition key's value as in DynamoDB's JSON, so a binary one is in base64. */
  readonly key?: string | undefined;
  /** The zone of a node whose joining is to be predicted. */
  readonly join?: string | undefined;
}

const tableNameLengthMax = 255;
const wordsByType = { S: "a string", N: "a number", B: "binary data in base64" };

/** Returns 200 with a KeyLocation, or an error message. `body` is a LocateRequest. */
export async function locateKey(deps: LocateDeps, sources: Sources, body: unknown): Promise<HttpReply> {
  const { table, key, join } = (body ?? {}) as LocateRequest;
  if (typeof table !== "string" || [key, join].some((value) => value !== undefined && typeof value !== "string")) {
    return failure(400, 'The body must be like { "table": "Music", "key": "Nina Simone" }, with strings as values.');
  }
  if (table.length > tableNameLengthMax) {
    return failure(400, `A table's name has at most ${tableNameLengthMax} characters.`);
  }
  const status = await deps.status();
  const map = await readMap(deps.fetchJson, sources, status, table);
  if (map === undefined) return failure(502, "No storage node responds with the cluster map.");
  return locateInMap(map, status, { table, key, join });
}

/** Returns the hash of a partition key. Throws DynamoDB's exception if the text is not a key of that type. */
export function hashOfKey(attribute: KeyAttribute, text: string): string {
  const key = { [attribute.name]: { [attribute.type]: text } };
  return positionOf(keyOfJsonKey({ partition: attribute, sort: undefined }, key)).token;
}

/** Asks the node with the newest map first, because one that is cut off may not know of a split. */
async function readMap(fetchJson: FetchJson, { nodes, timeoutMs }: Sources, status: ClusterStatus, table: string) {
  const newestFirst = status.nodes.filter(({ revision }) => (revision ?? 0) > 0)
    .toSorted((left, right) => right.revision! - left.revision!);
  for (const { http } of newestFirst.flatMap(({ name }) => nodes.filter((node) => node.name === name))) {
    const reply = await fetchJson(`http://${http}/map?${new URLSearchParams({ table }).toString()}`, { timeoutMs });
    if (reply.kind === "reply" && reply.status === 200) return reply.body as TableMap;
  }
  return undefined;
}

export function locateInMap(
  map: TableMap, status: Pick<ClusterStatus, "nodes" | "partitions">, { table, key, join: zone }: LocateRequest,
): HttpReply {
  if (map.table === null) return failure(404, `There is no table ${table}.`);
  const { tableId, keyAttribute } = map.table;
  const zones = [...new Set(map.nodes.map((node) => node.zone))].toSorted();
  if (zone !== undefined && !zones.includes(zone)) {
    return failure(404, `There is no zone ${zone}; there are ${zones.join(", ")}.`);
  }
  let hash: string | null;
  try {
    hash = key === undefined ? null : hashOfKey(keyAttribute, key);
  } catch (error) {
    if (!(error instanceof DynamoDbException)) throw error;
    const { name, type } = keyAttribute;
    return failure(400, `The partition key of ${table} is ${name}, ${wordsByType[type]}: ${error.message}`);
  }
  const viewByGroup = new Map(status.partitions.map((view) => [view.group, view]));
  const records = map.partitions.filter((record) => record.tableId === tableId)
    .flatMap((record) => withUnrecordedSplit(record, viewByGroup))
    .toSorted((left, right) => (left.firstToken < right.firstToken ? -1 : 1));
  const record = records.find((one) => tokenInRange(hash ?? firstToken, one.firstToken, one.lastToken));
  if (record === undefined) return failure(409, `${table} has no partitions now.`);
  const join = zone === undefined ? null : predictJoin(map, { tableId, zone });
  const members = [...map.nodes, ...(join === null ? [] : [{ name: join.node, zone: join.zone }])];
  const layout = layOutRing(members);
  const located = ({ partition, firstToken, lastToken }: MapPartition): LocatedPartition => {
    const { leader = null, term = null, items = null, bytes = null } = viewByGroup.get(partition) ?? {};
    const position = layout.positionOf(angleOf(tableId, firstToken));
    return { partition, firstToken, lastToken, position, leader, term, items, bytes };
  };
  const location: KeyLocation = {
    table, keyAttribute, key: key ?? null, hash, partition: located(record), join,
    walk: explainWalk(map.nodes, record, status), partitions: records.map(located),
    ring: members.map((node) => ({ node: node.name, zone: node.zone, points: layout.pointsOf(node) })),
  };
  return { status: 200, body: location };
}

/** A new partition serves its keys as soon as its replicas exist, which is before the map has it. */
function withUnrecordedSplit(record: MapPartition, existing: ReadonlyMap<number, unknown>): readonly MapPartition[] {
  if (record.splitting === undefined || !existing.has(record.splitting.child)) return [record];
  const { child, at } = record.splitting;
  const replicas = record.replicas.map(({ node }) => ({ node, origin: "split" as const }));
  return [{ ...record, lastToken: previousToken(at)! }, { ...record, partition: child, firstToken: at, replicas }];
}
