// The tables and request logs of the mock cluster. Every table has the key `id`. With two regions, the table Things is
// global and eventually consistent. The only alarm fires for a minute after a call has failed.
import assert from "node:assert/strict";
import { crc32 } from "node:zlib";
import type { Clock } from "@azimuth/foundation/clock.ts";
import { encodeItemFromJson } from "@azimuth/model/item-codec.ts";
import type { FetchOptions, HttpReply } from "@azimuth/operator/http.ts";
import type { Arrival, ReplicationBacklog } from "@azimuth/operator/replication-report.ts";
import type { RequestRecord, VersionedWrite } from "@azimuth/operator/request-record.ts";
import { tableInputOf } from "@azimuth/runs/loads/load.ts";
import { tablesIn } from "@azimuth/runs/loads/service-client.ts";

// oxlint-disable-next-line typescript/no-explicit-any -- the mock reads its requests without checking them
export type Document = Record<string, any>;

export const regionNames = ["us-east-1", "us-west-2"] as const;
export const TableName = "Things";
export const alarmName = "failures";
const partitionCount = 3;
const usualLagMs = 50;

interface Stored {
  readonly item: Document;
  readonly version: Arrival["version"];
}

interface Region {
  readonly requests: RequestRecord[];
  readonly arrivals: Arrival[];
  readonly storedById: Map<string, Stored>;
  /** The writes that have not arrived in the other region. */
  readonly unsent: Set<{ readonly at: number }>;
}

/** One attempt of a call, and what happens to it. */
export interface Attempt extends Partial<
  Pick<RequestRecord, "client" | "invocation" | "attempt" | "status" | "error">
> {
  readonly operation: string;
  readonly input: Document;
  readonly region?: string;
  /** How long the request has taken. */
  readonly ms?: number;
  /** Whether a write is acknowledged, but not stored. */
  readonly isDropped?: boolean;
  readonly lagMs?: number | undefined;
}

export class MockDatabase {
  readonly #clock: Clock;
  readonly #tables = new Set([TableName]);
  readonly regions: ReadonlyMap<string, Region>;
  #count = 0;
  #failedAt = -Infinity;

  constructor(clock: Clock, regions: readonly string[]) {
    this.#clock = clock;
    const empty = (): Region => ({ requests: [], arrivals: [], storedById: new Map(), unsent: new Set() });
    this.regions = new Map(regions.map((name) => [name, empty()]));
  }

  /** The items that the application has marked as wrong. */
  get wrongItems(): readonly Document[] {
    return [...this.#region().storedById.values()].map(({ item }) => item).filter((item) => "wrong" in item);
  }

  /** Serves a request of the drill's own clients at once. */
  serve({ headers = {}, body }: FetchOptions): HttpReply {
    const operation = headers["x-amz-target"]?.split(".").at(-1) ?? "";
    const region = regionNames.find((name) => headers["authorization"]?.includes(name)) ?? regionNames[0];
    const input = body as Document;
    if (operation.endsWith("Item")) {
      return {
        status: 200,
        body: this.execute({ operation, input, region, client: `a host ${headers["user-agent"]}` }),
      };
    }
    const isMissing = operation === "DescribeTable" && !this.#tables.has(input["TableName"]);
    return isMissing
      ? { status: 400, body: { __type: "dynamodb#ResourceNotFoundException" } }
      : { status: 200, body: this.#administer(operation, input, region) };
  }

  /** Executes and records a request for items at its end, and returns its output. */
  execute(attempt: Attempt): Document {
    const { operation, input, region = regionNames[0], ms = 0, error = null, status = 200 } = attempt;
    const [id, ended, { requests }] = [`${++this.#count}`, this.#clock.wallNow(), this.#region(region)];
    const [tables, versions] = [tablesIn(input), [] as VersionedWrite[]];
    const table = tables[0] as string;
    const output = error === null ? this.#apply(attempt, versions) : {};
    const named: Document[] = input["RequestItems"]?.[table].Keys ?? [input["Key"] ?? input["Item"] ?? []].flat();
    if (status >= 500) this.#failedAt = this.#clock.now();
    requests.push({
      number: requests.length + 1,
      requestId: id,
      invocation: attempt.invocation ?? id,
      attempt: attempt.attempt ?? 1,
      client: attempt.client ?? "a host application",
      operation,
      tables,
      keys: named.map(keyOf),
      partitions: named.map((key) => ({ table, partition: partitionOf(key["id"].S) })),
      began: ended - ms,
      ended,
      status,
      error,
      replicas: "node-1",
      hindrances: 0,
      disturbance: null,
      input: JSON.stringify(input),
      output: JSON.stringify(output),
      ...(this.regions.size > 1 && { region, versions }),
    });
    return output;
  }

  backlogsOf(region: string): readonly ReplicationBacklog[] {
    const [oldest] = this.#region(region).unsent;
    const arrivedThrough = oldest === undefined ? this.#clock.wallNow() : oldest.at - 1;
    const known = { unsent: 0, oldestAgeMs: 0, isCopying: false, isComplete: true, arrivedThrough };
    return [{ table: TableName, destination: otherThan(region), ...known }];
  }

  #apply(attempt: Attempt, versions: VersionedWrite[]): Document {
    const { operation, input, region } = attempt;
    const [table = ""] = tablesIn(input);
    const read = (key: Document) => this.#region(region).storedById.get(`${table} ${keyOf(key)}`)?.item;
    switch (operation) {
      case "GetItem":
        return { Item: read(input["Key"]) };
      case "BatchGetItem":
        return {
          Responses: { [table]: input["RequestItems"][table].Keys.flatMap((key: Document) => read(key) ?? []) },
        };
      case "Query": {
        const id = input["ExpressionAttributeValues"][":id"];
        return { Items: [], Count: 0, LastEvaluatedKey: { id } };
      }
      case "PutItem":
        if (!attempt.isDropped) versions.push(...this.#write(attempt, input["Item"]));
        return {};
      case "UpdateItem": {
        const count = Number(read(input["Key"])?.["visits"]?.N ?? 0) + 1;
        this.#write(attempt, { ...input["Key"], ...read(input["Key"]), visits: { N: `${count}` } });
        return {};
      }
      default:
        return assert.fail(operation);
    }
  }

  /** Stores an item, and replicates it if its table is global. */
  #write({ input, region = regionNames[0], lagMs = usualLagMs }: Attempt, item: Document): readonly VersionedWrite[] {
    const [table, key, own] = [input["TableName"] as string, keyOf(item), this.#region(region)];
    const id = `${table} ${key}`;
    const version = { time: this.#clock.wallNow() * 1_000, region };
    const replaced = own.storedById.get(id)?.version ?? null;
    own.storedById.set(id, { item, version });
    if (this.regions.size === 1 || table !== TableName) return [];
    const change = { at: this.#clock.wallNow() };
    own.unsent.add(change);
    this.#clock.after(lagMs, () => {
      const { storedById, arrivals } = this.#region(otherThan(region));
      const found = storedById.get(id)?.version ?? null;
      const result = found !== null && found.time > version.time ? "lost" : "applied";
      if (result === "applied") storedById.set(id, { item, version });
      const [number, at, checksum] = [arrivals.length + 1, this.#clock.wallNow(), crc32(encodeItemFromJson(item))];
      arrivals.push({ number, table, key, from: region, version, isDeletion: false, checksum, at, result, found });
      own.unsent.delete(change);
    });
    return [{ table, key, created: version, replaced, isDeletion: false }];
  }

  #administer(operation: string, input: Document, region: string): object {
    const name = input["TableName"];
    switch (operation) {
      case "CreateTable":
        this.#tables.add(name);
        return {};
      case "DescribeTable": {
        const isGlobal = this.regions.size > 1 && name === TableName;
        const replicas = isGlobal && { Replicas: [{ RegionName: otherThan(region), ReplicaStatus: "ACTIVE" }] };
        return { Table: { ...tableInputOf(name, ["id"]), TableStatus: "ACTIVE", TableArn: name, ...replicas } };
      }
      case "DescribeTimeToLive":
        return { TimeToLiveDescription: {} };
      case "ExecuteStatement":
        return { Items: this.wrongItems.map(({ id }) => ({ id })) };
      case "DescribeAlarms": {
        const StateValue = this.#clock.now() - this.#failedAt < 60_000 ? "ALARM" : "OK";
        const metric = { Namespace: "AWS/DynamoDB", MetricName: "SystemErrors", Dimensions: [] };
        return { MetricAlarms: [{ AlarmName: alarmName, StateValue, Period: 60, EvaluationPeriods: 1, ...metric }] };
      }
      case "GetMetricStatistics":
        return { Datapoints: [{ SampleCount: 1 }] };
      default:
        return assert.fail(operation);
    }
  }

  #region(name: string = regionNames[0]): Region {
    return this.regions.get(name) as Region;
  }
}

/** The partition of an item follows from the number at the end of its id. */
export function partitionOf(id: string): number {
  return Number(/\d*$/.exec(id)?.[0]) % partitionCount;
}

function keyOf({ id }: Document): string {
  return JSON.stringify({ id });
}

function otherThan(region: string): string {
  return regionNames.find((name) => name !== region) as string;
}
