// An application that writes and reads fifteen keys in turn, and the damage that can be planted in its calls.
import type { RunningProgram } from "@azimuth/harness/programs/program.ts";
import { connectionErrors } from "@azimuth/operator/request-record.ts";
import type { Cell } from "./matrix.ts";
import type { MockCluster } from "./mock-cluster.ts";
import { partitionOf, regionNames, TableName, type Attempt } from "./mock-database.ts";

export type CallDamage =
  | "fails"
  | "is slow"
  | "is retried often"
  | "times out late"
  | "is multiplied"
  | "is applied twice"
  | "ignores a page"
  | "is not stored"
  | "stores a wrong item"
  | "conflicts"
  | "replicates late"
  | "crashes";

export interface PlantedCalls {
  readonly damage: CallDamage;
  readonly cell: Cell | undefined;
  readonly intervalMs: number;
}

/** One key has less than the tenth of the calls that makes a steady state unhealthy, and one partition has more. */
const keyCount = 15;
/** Each of these at least doubles the call rate. */
const extraCallsByExtent = { key: 28, partition: 6, all: 2 } as const;
const callMs = 5;

type Outcome = Partial<Attempt>;

const gaveUpAfter = (ms: number): Outcome => ({ ms, status: 0, error: connectionErrors.gaveUp });
const serverError = { status: 500, error: "InternalServerError" };

export function startApplication(cluster: MockCluster, planted: PlantedCalls): RunningProgram {
  const { promise: exit, resolve } = Promise.withResolvers<Awaited<RunningProgram["exit"]>>();
  let count = 0;
  const timer = cluster.clock.every(planted.intervalMs, () => {
    const damages = damagesOf(count % keyCount, cluster.period, planted);
    act(cluster, count++, damages, planted.cell);
    if (damages.includes("crashes")) end(1);
  });
  const end = (code: number): void => {
    timer.cancel();
    resolve({ code, signal: null, stdout: "", output: "" });
  };
  return { exit, signal: () => end(0) };
}

/** The second bug is always present. It makes slow calls fail too, and otherwise affects another key. */
function damagesOf(key: number, period: MockCluster["period"], { damage, cell }: PlantedCalls): readonly CallDamage[] {
  if (cell === undefined) return [];
  const { extent, time, company } = cell;
  const isInExtent = extent === "all" || (extent === "key" ? key === 0 : partitionOf(`${key}`) === 0);
  const hasSecondBug = company === "second bug" && key === (damage === "is slow" ? 0 : keyCount - 1);
  return [
    ...(isInExtent && (time === "always" || time === period) ? [damage] : []),
    ...(hasSecondBug ? [damage === "fails" ? ("is slow" as const) : ("fails" as const)] : []),
  ];
}

function act(cluster: MockCluster, count: number, damages: readonly CallDamage[], cell: Cell | undefined): void {
  const has = (damage: CallDamage): boolean => damages.includes(damage);
  const id = { S: `key-${count % keyCount}` };
  const put = (more: object) => ({ operation: "PutItem", input: { TableName, Item: { id, ...more } } });
  const get = { operation: "GetItem", input: { TableName, Key: { id }, ConsistentRead: true } };
  const isWrite = Math.floor(count / keyCount) % 2 === 0;
  const last = {
    ...(has("fails") && serverError),
    ...(has("is slow") && { ms: 800 }),
    ...(has("is not stored") && { isDropped: true }),
    ...(has("replicates late") && { lagMs: 2_000 }),
  };
  // The fault makes a few first attempts time out soon, which is the evidence for a pass of `timeout`.
  const earlier = [
    ...(cluster.period === "during" && count % 11 === 0 ? [gaveUpAfter(100)] : []),
    ...(has("times out late") ? [gaveUpAfter(1_500)] : []),
    ...Array.from({ length: has("is retried often") ? 9 : 0 }, () => ({ ...serverError })),
  ];
  call(cluster, `call-${count}`, isWrite ? put({ note: { S: `east ${count}` } }) : get, [...earlier, last]);
  const also = (request: Attempt, outcomes: readonly Outcome[] = [{}], name = "more"): void =>
    call(cluster, `${name}-${count}`, request, outcomes);
  if (has("conflicts") && isWrite) {
    cluster.clock.after(10, () => also({ ...put({ note: { S: `west ${count}` } }), region: regionNames[1] }));
  }
  if (has("stores a wrong item")) also(put({ id: { S: `wrong-${count}` }, wrong: { BOOL: true } }));
  if (has("is applied twice")) {
    const addition = { UpdateExpression: "ADD visits :one", ExpressionAttributeValues: { ":one": { N: "1" } } };
    const Key = { id: { S: `visits-of-${id.S}` } };
    also({ operation: "UpdateItem", input: { TableName, Key, ...addition } }, [{ status: 0 }, {}]);
  }
  if (has("ignores a page")) {
    const condition = { KeyConditionExpression: "id = :id", ExpressionAttributeValues: { ":id": { S: "list" } } };
    also({ operation: "Query", input: { TableName, ...condition } });
  }
  const extraCalls = has("is multiplied") && cell !== undefined ? extraCallsByExtent[cell.extent] : 0;
  for (let at = 0; at < extraCalls; at++) also({ ...get, input: { TableName, Key: { id } } }, [{}], `more-${at}`);
}

/** Sends one attempt for each of the outcomes, in turn. */
function call(cluster: MockCluster, invocation: string, request: Attempt, outcomes: readonly Outcome[], at = 0): void {
  const attempt = { ms: callMs, ...request, ...outcomes[at], invocation, attempt: at + 1 };
  cluster.clock.after(attempt.ms, () => {
    cluster.database.execute(attempt);
    if (at + 1 < outcomes.length) call(cluster, invocation, request, outcomes, at + 1);
  });
}
