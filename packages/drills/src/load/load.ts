// The interface of a drill's built-in loads (shop, counter, bank), and the helpers that they share. A load is a small
// application that uses the database correctly, so whatever a drill finds wrong with it is the cluster's fault.
import type { Clock } from "@azimuth/foundation/clock.ts";
import { sleep } from "../sleep.ts";
import type { Answer, ServiceClient, ServiceDeps } from "./service-client.ts";

export interface Load {
  /** Makes its tables and what has to be in them; what an earlier drill has left there does not matter. */
  setUp(client: ServiceClient): Promise<void>;
  /** One thing that a customer does, of one to three calls. */
  act(client: ServiceClient): Promise<void>;
  /** Whether its books are right at the end, in a sentence. */
  audit(client: ServiceClient): Promise<LoadAudit>;
}

export interface LoadAudit {
  readonly passed: boolean;
  readonly message: string;
}

/** The body of an answer; throws for what nothing can go on after. */
export function bodyOf(response: Answer): Readonly<Record<string, unknown>> {
  if (response.kind === "ok") return response.body;
  throw new LoadError(response.kind === "refused" ? `${response.error}: ${response.message}` : response.reason);
}

export class LoadError extends Error {
  override readonly name = "LoadError";
}

const tablePollMs = 200;

/** A table whose key attributes are texts; one that is there already will do. */
export async function makeTable(
  clock: Clock, client: ServiceClient, TableName: string, keys: readonly [string, string?],
): Promise<void> {
  const names = keys.filter((name) => name !== undefined);
  const made = await client.call("CreateTable", {
    TableName,
    BillingMode: "PAY_PER_REQUEST",
    AttributeDefinitions: names.map((AttributeName) => ({ AttributeName, AttributeType: "S" })),
    KeySchema: names.map((AttributeName, at) => ({ AttributeName, KeyType: at === 0 ? "HASH" : "RANGE" })),
  });
  if (made.kind !== "refused" || made.error !== "ResourceInUseException") bodyOf(made);
  for (;;) {
    const { Table } = bodyOf(await client.call("DescribeTable", { TableName }));
    if ((Table as { readonly TableStatus: string }).TableStatus === "ACTIVE") return;
    await sleep(clock, tablePollMs);
  }
}

/** TransactWriteItems that lets others go first when they hold an item: done, refused by a condition, or unknown. */
export async function transact(
  { clock, random }: ServiceDeps, client: ServiceClient, TransactItems: readonly object[],
): Promise<"done" | "refused" | "unknown"> {
  const ClientRequestToken = Buffer.from(random.bytes(16)).toString("hex");
  for (let round = 1; ; round++) {
    const response = await client.call("TransactWriteItems", { TransactItems, ClientRequestToken });
    if (response.kind === "ok") return "done";
    if (response.kind === "failed") return "unknown";
    const isConflict = /TransactionConflict|TransactionInProgress/.test(`${response.error} ${response.message}`);
    if (!isConflict) return "refused";
    if (round === conflictRoundsMax) return response.error === "TransactionInProgressException" ? "unknown" : "refused";
    await sleep(clock, random.next() * conflictPauseMs * 2 ** round);
  }
}

const conflictRoundsMax = 6;
const conflictPauseMs = 20;
