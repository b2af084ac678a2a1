// Builds the history of a service from a script of its requests, for the checks of responses and items. There are 300
// requests, ten a second and to three instances in turn. A fault lasts from the 60th to the 120th.
import type { Item } from "@azimuth/harness/data/item.ts";
import type { RequestRecord } from "@azimuth/operator/request-record.ts";
import type { InstancePeriod, UserRequest, VerifyingRead } from "@azimuth/zonal-service/evidence.ts";
import { OperationRecorder } from "@azimuth/zonal-service/traffic/operations.ts";
import { Secrets } from "@azimuth/zonal-service/traffic/secrets.ts";
import type { StoredItem } from "../src/evidence/service-record.ts";
import type { IgnoreRule } from "../src/spec/ignore-rules.ts";
import type { TableDescription } from "../src/evidence/traffic/table-definitions.ts";
import { checkRoutes } from "../src/judge/check-routes.ts";
import { lostThenRepeated, request, start } from "./fixtures.ts";

interface Plain {
  readonly [name: string]: string | number | readonly string[] | Plain;
}
interface CallOptions {
  /** Milliseconds after the request's arrival; it is acknowledged after 10. */
  readonly after?: number;
  readonly fate?: "failed" | "lost" | "late";
  readonly by?: string;
}

export interface Step {
  readonly n: number;
  readonly id: string;
  readonly instance: string;
  readonly isFaulty: boolean;
  put(table: string, item: Plain & { readonly id: string }, options?: CallOptions): void;
  remove(table: string, id: string, options?: CallOptions): void;
  get(options?: CallOptions): void;
  /** Scans the tasks of a worker. */
  poll(options?: CallOptions): void;
  /** Updates an item that all requests share, with none of their values. */
  updateShared(expression: string, options?: CallOptions): void;
  /** Increments a counter. If the response is lost, the SDK's retry increments it again. */
  add(isLost: boolean, returns: string): void;
  respond(status: number, body?: unknown, more?: { readonly line?: string; readonly sent?: readonly string[] }): void;
}

export interface Options {
  readonly line?: string;
  readonly ignore?: readonly IgnoreRule[];
  readonly periods?: readonly InstancePeriod[];
  readonly isSettled?: boolean;
  readonly blindSpans?: readonly { began: number; ended: number }[];
  /** Gives each request of the route `line` a verification, which passes if this returns true for its position. */
  readonly isVerified?: (n: number) => boolean;
  /** Changes the tables after the last request, as TTL does. */
  readonly expires?: (item: StoredItem) => boolean;
}

export const idOf = (n: number): string =>
  `5f0c${String(n).padStart(4, "0")}-aaaa-4bbb-8ccc-${String(n * 7919).padStart(12, "d")}`;
export const timeOf = (n: number): number => start + 100 * n;

export function judgeScript(script: (step: Step) => void, options: Options = {}) {
  const recorder = new OperationRecorder(new Secrets());
  const [requests, records] = [[] as UserRequest[], [] as RequestRecord[]];
  const changes: (StoredItem & { at: number })[] = [];
  let arrivals = 0;
  for (let n = 0; n < 300; n++) {
    const [id, instance] = [idOf(n), `instance-${(n % 3) + 1}`];
    const call = (
      operation: string,
      table: string,
      input: object,
      { after = 2, fate, by = instance }: CallOptions = {},
    ): number => {
      const at = 100 * n + after;
      records.push(
        request(
          at,
          operation,
          { TableName: table, ...input },
          {
            tables: [table],
            client: `key host ${by} sdk`,
            began: start + at,
            ended: start + at + 3,
            status: fate === "failed" ? 500 : fate === "lost" ? 0 : 200,
            error: fate === "failed" ? "InternalServerError" : null,
            disturbance: fate === "failed" ? "InternalServerError" : (fate ?? null),
          },
        ),
      );
      return at;
    };
    const write = (table: string, key: string, item: Plain | null, own?: CallOptions): void => {
      const [Key, Item] = [{ id: { S: key } }, item && attributesOf(item)];
      const at = Item === null ? call("DeleteItem", table, { Key }, own) : call("PutItem", table, { Item }, own);
      changes.push({
        table,
        key: JSON.stringify(Key),
        ...(own?.fate === "failed" ? { item: null, at: -1 } : { item: Item, at }),
      });
    };
    const attemptByLine = new Map<string, { arrival: number; attempt: number }>();
    script({
      n,
      id,
      instance,
      isFaulty: n >= 60 && n < 120,
      put: (table, item, own) => write(table, item.id, item, own),
      remove: (table, key, own) => write(table, key, null, own),
      get: (own) => void call("GetItem", "Orders", {}, own),
      poll: (own) => void call("Scan", "Outbox", {}, own),
      updateShared: (UpdateExpression, own) =>
        void call("UpdateItem", "Stock", { Key: { id: { S: "tea" } }, UpdateExpression }, own),
      add(isLost, ReturnValues) {
        const input = { TableName: "Orders", Key: { id: { S: id } }, UpdateExpression: "ADD likes :one", ReturnValues };
        const attempts = lostThenRepeated(0, "UpdateItem", input).slice(isLost ? 0 : 1);
        for (const [position, attempt] of attempts.entries()) {
          const began = timeOf(n) + 2 + 3 * position;
          const own = { tables: ["Orders"], client: `key host ${instance} sdk`, invocation: id, attempt: position + 1 };
          records.push({ ...attempt, ...own, began, ended: began + 2 });
        }
      },
      respond(
        status,
        body = "",
        { line = options.line ?? "PUT /orders/{id}", sent = line.includes("{id}") ? [id] : [] } = {},
      ) {
        const { arrival = ++arrivals, attempt = 0 } = attemptByLine.get(line) ?? {};
        attemptByLine.set(line, { arrival, attempt: attempt + 1 });
        const began = timeOf(n) + 20 * attempt;
        requests.push(
          recorder.record(
            {
              began,
              ended: began + 10,
              message: { method: line.split(" ")[0]!, path: "/", headers: {}, body: undefined },
              outcome: {
                instance,
                status,
                failure: null,
                headers: {},
                body: typeof body === "string" ? body : JSON.stringify(body),
              },
            },
            {
              name: line,
              arrival,
              attempt: attempt + 1,
              placeholderByValue: new Map(sent.map((value) => [value, "{id}"])),
            },
          ),
        );
      },
    });
  }
  const items = [
    ...new Map(
      changes.toSorted((one, other) => one.at - other.at).map((each) => [each.table + each.key, each]),
    ).values(),
  ].map((each) => (options.expires?.(each) ? { ...each, item: null } : each));
  const descriptions = [...new Set(changes.map(({ table }) => table))].map((TableName): TableDescription => ({
    TableName,
    AttributeDefinitions: [],
    KeySchema: [{ AttributeName: "id", KeyType: "HASH" }],
    timeToLive: options.expires && "ttl",
  }));
  const own = options.isVerified ? requests.filter(({ name }) => name === options.line) : [];
  const reads = own.map(({ name, arrival, instance }, n): VerifyingRead => {
    const [answer, status] = options.isVerified?.(n) ? (["kept", 200] as const) : (["missing", 404] as const);
    const [began, ended] = [timeOf(310), timeOf(311)];
    return { name, arrival, instance, began, ended, status, answer, purpose: "final", text: `it got ${status}` };
  });
  for (const each of own) Object.assign(each, { hasVerification: true });
  const tolerated: string[] = [];
  const result = checkRoutes(
    {
      drill: options,
      records,
      tolerate: (name) => void tolerated.push(name),
      record: { requests, reads, calls: [], periods: options.periods ?? [] },
      faults: [
        {
          fault: "a fault",
          spec: { kind: "pause", target: "az-1" },
          processes: [],
          began: timeOf(60),
          ended: timeOf(120),
          until: timeOf(120),
        },
      ],
      times: { began: start, faultsBegan: timeOf(60), faultsEnded: timeOf(120), ended: timeOf(300) },
    },
    {
      items,
      descriptions,
      readAt: timeOf(400),
      isSettled: options.isSettled ?? true,
      blindSpans: options.blindSpans ?? [],
    },
  );
  return {
    ...result,
    tolerated: [...new Set(tolerated)],
    unchecked: result.checks.flatMap((each) => each.unchecked).join("; "),
    found: result.findings.map(({ level, type, count }) => `${level}: ${count} ${type}`),
  };
}

function attributesOf(item: Plain): Item {
  const attributeOf = (value: Plain[string]): Item[string] => {
    if (typeof value === "string") return { S: value };
    if (typeof value === "number") return { N: `${value}` };
    return Array.isArray(value) ? { L: value.map(attributeOf) } : { M: attributesOf(value as Plain) };
  };
  return Object.fromEntries(Object.entries(item).map(([name, value]) => [name, attributeOf(value)]));
}
