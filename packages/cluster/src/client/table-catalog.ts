// Finds tables for requests: in this router's copy of the cluster map, and if a name is not there, by asking the
// control plane. So a table can be used through every router as soon as any router shows it as ACTIVE. Earlier
// requests wait a moment for that, like the table operations (table-requests.ts).
import type { Clock } from "@azimuth/foundation/clock.ts";
import { probe } from "@azimuth/foundation/probe.ts";
import type { ControlClient, ControlResult } from "../control/control-client.ts";
import type { MapFollower } from "../map/map-follower.ts";
import { DynamoDbException } from "@azimuth/model/exceptions.ts";
import type { TableDefinition } from "@azimuth/model/table.ts";
import { promised } from "./outcomes.ts";

export interface TableCatalog {
  /**
   * Makes sure that the tables of these names (or ARNs), or the stream of this ARN, are known here if they exist;
   * throws if that cannot be told.
   */
  prepare(names: readonly string[], context: LookUpContext, indexName?: string): Promise<void>;
  /** A table whose items can be used; undefined while it is being created. */
  find(name: string): TableDefinition | undefined;
  /** True when the table is known to be no more, not merely unknown here. */
  wasDeleted(tableId: number): boolean;
}

export interface LookUpContext {
  /** The request id of the log lines. */
  readonly trace: string;
  /** By Clock.now: of the request that needs the tables. */
  readonly deadline: number;
  /** Is told that the request waits for its tables first. */
  readonly onRetry?: () => void;
}

export interface TableCatalogDeps {
  readonly clock: Clock;
  readonly follower: MapFollower;
  readonly controlClient: ControlClient;
  refreshMap(done: () => void): void;
  /** How long the control plane holds a question for a table to be ready; 0: what is being made is not waited for. */
  readonly tableWaitMs: number;
}

/** One question to the control plane, which may hold it for a moment until the table is ready. */
/** No valid request names more tables. An invalid one may name thousands, and must not flood the control plane. */
const lookUpsPerRequestMax = 100;
const lookUpWithinMs = 2000;
/** How long requests wait for a table or an index that is being made, if they wait for tables at all. */
const comesUpWithinMs = 3000;
const pauseMs = 10;
const prepared = Promise.resolve();

export function createTableCatalog(deps: TableCatalogDeps): TableCatalog {
  const { clock, follower, controlClient, tableWaitMs } = deps;

  const find = (name: string): TableDefinition | undefined => {
    const table = follower.tableByName(name);
    return table === undefined || table.status === "CREATING" ? undefined : table;
  };

  const hasIndex = (table: TableDefinition | undefined, name: string | undefined): boolean =>
    name === undefined ||
    table?.indexes?.some((index) => index.name === name && index.status === "ACTIVE") === true;

  /** Of a table that is being deleted another may exist by now under the same name. */
  const isKnown = (name: string, indexName: string | undefined): boolean => {
    const table = find(name);
    return table !== undefined && table.status !== "DELETING" && hasIndex(table, indexName);
  };

  const hasStream = (arn: string): boolean => {
    const [, name, label] = /:table\/([^/]+)\/stream\/(.+)$/.exec(arn) ?? [];
    return [...follower.tables()].some((table) =>
      (table.formerName ?? table.name) === name && table.streams?.some((each) => each.label === label) === true);
  };

  const isBeingMade = (table: TableDefinition, indexName: string | undefined): boolean =>
    table.status === "CREATING" ||
    table.indexes?.some((index) => index.name === indexName && index.status === "CREATING") === true;

  /** The table as the control plane knows it now; undefined when there is none. `isNeeded`: an answer must come. */
  const ask = async (name: string, trace: string, isNeeded = false): Promise<TableDefinition | undefined> => {
    const command = { operation: "DescribeTable", name, patienceMs: tableWaitMs } as const;
    const result = await promised<ControlResult>((done) =>
      controlClient.send(command, { trace, deadlineMs: lookUpWithinMs, repeatable: true }, done));
    if (result.status === "ok") return result.outcome.table;
    // It is unknown here and no process can be asked. The answer must not be that it does not exist.
    if (isNeeded || find(name) === undefined) {
      probe("a router without a map could not ask for a table");
      throw cannotTell(result.reason);
    }
    return undefined;
  };

  /** Waits until the map here shows the table as it is there. */
  const follow = async (table: TableDefinition, indexName: string | undefined): Promise<void> => {
    const deadline = clock.now() + lookUpWithinMs;
    for (;;) {
      const known = find(table.name);
      const isSame = known?.tableId === table.tableId && latestStream(known) >= latestStream(table);
      if (isSame && (hasIndex(known, indexName) || !hasIndex(table, indexName))) return;
      if (clock.now() >= deadline) {
        if (isSame) return;
        throw cannotTell("the map that says where its partitions are did not come in time");
      }
      await promised<void>((done) => deps.refreshMap(() => void clock.after(pauseMs, done)));
    }
  };

  const lookUp = async (name: string, context: LookUpContext, indexName?: string): Promise<void> => {
    const { trace, deadline, onRetry } = context;
    onRetry?.();
    let waitUntil = tableWaitMs === 0 ? 0 : Math.min(deadline, clock.now() + comesUpWithinMs);
    for (;;) {
      const table = await ask(name, trace);
      if (table === undefined) return;
      if (!isBeingMade(table, indexName)) return follow(table, indexName);
      // That may take hours.
      if (table.filling !== undefined) waitUntil = 0;
      // A vector index that is added refuses searches for some seconds, as on the service.
      const isAdded = table.indexes?.some((index) => index.name === indexName && index.addedAt !== undefined);
      if (isAdded === true && table.status !== "CREATING") waitUntil = 0;
      if (clock.now() >= waitUntil) return table.status === "CREATING" ? undefined : follow(table, indexName);
    }
  };

  /** Of a table that is there, or of one that was deleted: only the map knows those. */
  const lookForStream = async (arn: string, { trace }: LookUpContext): Promise<void> => {
    if (hasStream(arn)) return;
    const table = await ask(tableNameOf(arn), trace, true);
    await promised<void>((done) => deps.refreshMap(done));
    if (table !== undefined) await follow(table, undefined);
  };

  return {
    find,
    wasDeleted: (tableId) => follower.wasDeleted(tableId),
    prepare(names, context, indexName) {
      const stream = names.find((name) => name.includes("/stream/"));
      if (stream !== undefined) return lookForStream(stream, context);
      if (names.every((name) => isKnown(name, indexName))) return prepared;
      const missing = names.map(tableNameOf).filter((name) => name !== "" && !isKnown(name, indexName));
      const asked = [...new Set(missing)].slice(0, lookUpsPerRequestMax);
      return Promise.all(asked.map((name) => lookUp(name, context, indexName))).then(() => {});
    },
  };
}

function latestStream({ streams }: TableDefinition): number {
  return streams?.at(-1)?.number ?? 0;
}

function cannotTell(reason: string): DynamoDbException {
  return new DynamoDbException("InternalServerError", `The table could not be looked up in time (${reason}).`, 500);
}

function tableNameOf(nameOrArn: string): string {
  return nameOrArn.startsWith("arn:") ? (/:table\/([^/]+)/.exec(nameOrArn)?.[1] ?? "") : nameOrArn;
}
