// The workload `recovery`: clients write items of a table with point-in-time recovery, singly and in transactions,
// while one of them occasionally restores it. At the end the table's archive (its snapshots and changes in the object
// store) is read as of many timestamps, and the restored tables are compared with it. Each must show what a strongly
// consistent read could have shown then, with atomic transactions, and indexes that agree with their table.
//
// One wrong clock excuses an error of a second, whatever its size (docs/reference/operations.md#wrong-clocks).
import { probe } from "@azimuth/foundation/probe.ts";
import { clockToleranceMs } from "@azimuth/model/archives/archive-time.ts";
import { dayMs, recoveryDaysMax } from "@azimuth/model/backup.ts";
import type { Client } from "../client.ts";
import { lines, scanAll, type Attributes } from "../scan-all.ts";
import { untilConverged } from "../until-converged.ts";
import { checkAfterCorrection } from "./corrected-clocks.ts";
import { WrittenVersions, type ClockError, type Version } from "./written-versions.ts";
import { callUntilKnown, createTable, record, untilActive, type Workload, type WorkloadContext } from "../workload.ts";

const table = "recovered";
const singles = 3;
const pairs = 3;
const timestampCount = 200;
const restoresMax = 2;

/** The writes to a table. `now` gives the times of their calls and responses. */
export interface Writes {
  readonly table: string;
  readonly written: WrittenVersions;
  versions: number;
  now(): number;
}

/** A restore to the latest time. */
interface Restore {
  /** The restore time in the response. */
  readonly time: number;
  readonly calledAt: number;
  /** Resolves to a time at which the new table was active. */
  readonly activeAt: Promise<number>;
}

interface State extends Writes {
  /** The restores by their new tables; undefined if the response was lost. */
  readonly restored: Map<string, Restore | undefined>;
  /** The table's id, which identifies its archive. */
  uuid: string;
  /** The earliest restorable time, in milliseconds since 1970. */
  from: number;
}

/** `pastRestores` tables are restored at the end, each to a random second of the history. */
export function createRecoveryWorkload(pastRestores = 2): Workload {
  const state: State = {
    table,
    written: new WrittenVersions(),
    restored: new Map(),
    uuid: "",
    from: 0,
    versions: 0,
    now: () => 0,
  };
  return {
    name: "recovery",
    async setUp(context) {
      await createTable(context, table, false, {
        AttributeDefinitions: ["id", "group"].map((AttributeName) => ({ AttributeName, AttributeType: "S" })),
        GlobalSecondaryIndexes: [
          {
            IndexName: "by-group",
            KeySchema: [{ AttributeName: "group", KeyType: "HASH" }],
            Projection: { ProjectionType: "ALL" },
          },
        ],
      });
      const { TableId } = (await untilActive(context, table)) as { readonly TableId: string };
      const PointInTimeRecoverySpecification = { PointInTimeRecoveryEnabled: true };
      await callUntilKnown(context, "UpdateContinuousBackups", { TableName: table, PointInTimeRecoverySpecification });
      state.now = () => context.time.wallNow();
      state.uuid = TableId;
      state.from = await earliest(context);
    },
    async run(context, client, number) {
      while (!context.isStopped()) {
        const mayRestore = number === 0 && state.restored.size < restoresMax && context.random.chance(0.03);
        if (mayRestore) await restore(context, client, state);
        else await write(context, client, number, state);
        await context.think();
      }
    },
    check: (context) => checkRestores(context, state, pastRestores),
  };
}

/** Returns the table's earliest restorable time, in milliseconds since 1970. */
async function earliest(context: WorkloadContext): Promise<number> {
  for (;;) {
    const response = await callUntilKnown(context, "DescribeContinuousBackups", { TableName: table });
    const {
      PointInTimeRecoveryDescription: { EarliestRestorableDateTime: seconds },
    } = response["ContinuousBackupsDescription"] as {
      PointInTimeRecoveryDescription: Record<string, number | undefined>;
    };
    if (seconds !== undefined) return seconds * 1000;
    await context.time.sleep(50);
  }
}

/** Puts or deletes one of the client's items, or a pair of them in a transaction. */
export async function write(context: WorkloadContext, client: Client, number: number, state: Writes): Promise<void> {
  const { random } = context;
  const which = random.integer(singles + pairs);
  const isPair = which >= singles;
  const version = random.chance(0.25) ? undefined : ++state.versions;
  const keys = isPair ? ["left", "right"].map((side) => `${number}-${which}-${side}`) : [`${number}-${which}`];
  const parts = keys.map((id) => transactItemOf(state, id, version));
  const [single] = parts;
  const { target, input } = isPair
    ? { target: "TransactWriteItems", input: { TransactItems: parts } }
    : "Put" in single!
      ? { target: "PutItem", input: single.Put }
      : { target: "DeleteItem", input: single!.Delete };
  const open = context.history.invoke(client.name, "write", version ?? null, keys[0]);
  const ends = keys.map((key) => state.written.begin(key, version, state.now()));
  const result = await client.call(target, input as object);
  const isNotApplied = result.kind === "unreachable" || (result.kind === "refused" && conflicts.has(result.type));
  if (isNotApplied) ends.forEach((end) => end("refused"));
  else if (result.kind === "ok") ends.forEach((end) => end(state.now()));
  if (result.kind !== "refused") record(context, open, result, () => null);
  else if (isNotApplied) open.fail(result.type);
  else open.info(result.type);
}

const conflicts: ReadonlySet<string> = new Set(["TransactionConflictException", "TransactionCanceledException"]);

function transactItemOf(
  { table: TableName }: Writes,
  id: string,
  version: Version,
): { readonly Put?: object; readonly Delete?: object } {
  if (version === undefined) return { Delete: { TableName, Key: { id: { S: id } } } };
  const Item = { id: { S: id }, version: { N: String(version) }, group: { S: `group-${version % 3}` } };
  return { Put: { TableName, Item } };
}

/**
 * Returns whether the restore time is known. Only the response has it, because an ACTIVE table has no RestoreSummary.
 */
async function restore(
  context: WorkloadContext,
  client: Client,
  { restored, now }: State,
  refused?: (why: string) => void,
): Promise<boolean> {
  const calledAt = now();
  const TargetTableName = `${table}-${restored.size + 1}`;
  restored.set(TargetTableName, undefined);
  const result = await client.call("RestoreTableToPointInTime", {
    SourceTableName: table,
    TargetTableName,
    UseLatestRestorableTime: true,
  });
  if (result.kind === "refused" && !isNameTaken(result.type)) refused?.(`${result.type}: ${result.message}`);
  if (result.kind !== "ok") return false;
  const { RestoreSummary } = result.body["TableDescription"] as { RestoreSummary: { RestoreDateTime: number } };
  const activeAt = untilActive(context, TargetTableName).then(now);
  restored.set(TargetTableName, { time: Math.round(RestoreSummary.RestoreDateTime * 1000), calledAt, activeAt });
  return true;
}

/** Whether the error means that an earlier attempt has created the table. */
function isNameTaken(type: string): boolean {
  return type === "TableAlreadyExistsException" || type === "TableInUseException";
}

async function checkRestores(context: WorkloadContext, state: State, pastRestores: number): Promise<void> {
  const { time } = context;
  // This restore completes the archive up to its own time, in case no other restore was executed.
  const refused = (why: string): void => context.violated(`a restore was rejected: ${why}`);
  while (!(await restore(context, context.clients[0]!, state, refused))) await time.sleep(100);
  const tolerance = toleranceOf(context);
  let until = 0;
  for (const [TableName, restored] of state.restored) {
    if (restored !== undefined) {
      await checkLatest(context, state, { TableName, ...restored }, tolerance);
      until = Math.max(state.from, Math.min(restored.time, Math.floor(time.wallNow())));
    } else if ((await context.clients[0]!.call("DescribeTable", { TableName })).kind === "ok") {
      await untilActive(context, TableName);
    }
  }
  await checkPast(context, state, { until, pastRestores }, tolerance);
  if (tolerance.wrongClocks === "none") return;
  await checkAfterCorrection(context, table, (target, when) => callUntilRestored(context, target, when));
}

/** The error that a restore time may have, and the clocks that were wrong at once. */
interface Tolerance extends ClockError {
  readonly wrongClocks: "none" | "one" | "several";
}

function toleranceOf({ time }: WorkloadContext): Tolerance {
  const aheadMs = time.latestWallSince(0) - time.wallNow();
  // Clocks round down to whole milliseconds.
  const behindMs = time.clocksBehindMsMax() + 1;
  if (aheadMs + behindMs <= clockToleranceMs / 2) return { aheadMs, behindMs, wrongClocks: "none" };
  const wrongClocks = time.hadSeveralWrongClocks?.() === true ? "several" : "one";
  return { aheadMs: clockToleranceMs, behindMs: clockToleranceMs, wrongClocks };
}

/** With any clocks, a restore to the latest time has a state from between its call and its end. */
async function checkLatest(
  context: WorkloadContext,
  state: State,
  restored: Restore & { readonly TableName: string },
  tolerance: Tolerance,
): Promise<void> {
  const { TableName, time, calledAt } = restored;
  const activeAt = await restored.activeAt;
  const items = await scanAll(context, { TableName, ConsistentRead: true });
  const isDated = tolerance.wrongClocks !== "several" && time <= activeAt + clockToleranceMs;
  const archived = isDated ? await itemsAt(context, state, time) : undefined;
  await checkRestored(context, TableName, tolerance.wrongClocks === "none" ? (archived ?? []) : items);
  const found = versionsOf(items);
  const during = { aheadMs: clockToleranceMs, behindMs: activeAt - calledAt };
  const problems = [...state.written.problemsAt(calledAt, found, during), ...halfTransactions(found)];
  if (archived !== undefined) problems.push(...state.written.problemsAt(time, found, tolerance));
  for (const problem of problems) context.violated(`${TableName}: ${problem}`);
}

/** Reads the archive as of random times up to `until`, and restores some of them. */
async function checkPast(
  context: WorkloadContext,
  state: State,
  { until, pastRestores }: { readonly until: number; readonly pastRestores: number },
  tolerance: Tolerance,
): Promise<void> {
  // The manual promises only backups and the latest time while several clocks are wrong.
  if (tolerance.wrongClocks === "several") return;
  // In the scenario `days`, the history can be longer than the recovery period.
  const from = Math.max(state.from, until - (recoveryDaysMax - 1) * dayMs);
  const times = Array.from({ length: timestampCount }, () => from + context.random.integer(until - from + 1));
  for (let number = 0; number < pastRestores; number++) {
    const TableName = `${table}-past-${number}`;
    const RestoreDateTime = Math.floor(times[number % timestampCount]! / 1000);
    times.push(RestoreDateTime * 1000);
    const archived = await itemsAt(context, state, RestoreDateTime * 1000);
    if (archived === undefined) continue;
    await callUntilRestored(context, TableName, { RestoreDateTime });
    await untilActive(context, TableName);
    await checkRestored(context, TableName, archived);
    await context.clients[0]!.call("DeleteTable", { TableName });
  }
  for (const time of [from, ...times, until]) {
    const archived = await itemsAt(context, state, time);
    if (archived === undefined) {
      if (tolerance.wrongClocks === "none") context.violated(`${time} cannot be restored, although no clock was wrong`);
      probe("a time could not be restored because of a wrong clock");
      continue;
    }
    const found = versionsOf(archived);
    for (const problem of state.written.problemsAt(time, found, tolerance)) context.violated(problem);
    for (const problem of halfTransactions(found)) context.violated(`as of ${time} ${problem}`);
  }
}

/** Returns a message for each item that differs from the other item of its pair. */
export function halfTransactions(found: ReadonlyMap<string, Version>): readonly string[] {
  const otherOf = (key: string): string => key.replace(/left$|right$/, (side) => (side === "left" ? "right" : "left"));
  return [...found]
    .filter(([key, version]) => found.get(otherOf(key)) !== version)
    .map(([key]) => `half of a transaction is there: ${key}`);
}

async function callUntilRestored(context: WorkloadContext, TargetTableName: string, when: object): Promise<void> {
  for (;;) {
    const input = { SourceTableName: table, TargetTableName, ...when };
    const result = await context.clients[0]!.call("RestoreTableToPointInTime", input);
    if (result.kind === "ok" || (result.kind === "refused" && isNameTaken(result.type))) return;
    if (result.kind === "refused") context.violated(`a restore was rejected: ${result.type}: ${result.message}`);
    await context.time.sleep(100);
  }
}

async function checkRestored(
  context: WorkloadContext,
  TableName: string,
  archived: readonly Attributes[],
): Promise<void> {
  const expected = lines(archived).join("\n");
  const found = lines(await scanAll(context, { TableName, ConsistentRead: true })).join("\n");
  if (found !== expected) context.violated(`${TableName} has\n${found}\nand not\n${expected}`);
  // An index is read from any replica, which may have to catch up.
  const versions = (items: readonly Attributes[]): readonly number[] =>
    items.map(({ version }) => Number(version?.N)).sort((left, right) => left - right);
  await untilConverged(
    context,
    `what ${TableName} has by its index`,
    async () => versions(archived),
    async () => versions(await scanAll(context, { TableName, IndexName: "by-group" })),
  );
}

async function itemsAt(
  { itemsAt: read }: WorkloadContext,
  { uuid }: State,
  timestamp: number,
): Promise<readonly Attributes[] | undefined> {
  if (read === undefined) throw new Error("this workload needs to read archives");
  return read(uuid, timestamp) as Promise<readonly Attributes[] | undefined>;
}

export function versionsOf(items: readonly Attributes[]): ReadonlyMap<string, Version> {
  return new Map(items.map(({ id, version }) => [id?.S ?? "", Number(version?.N)]));
}
