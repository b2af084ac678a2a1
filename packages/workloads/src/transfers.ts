// The workload `transfers`: a bank whose transfers are transactions over several tables. Each consists of the debit, if
// the account has the money, the credit, and a receipt. Whenever all accounts are read in one transaction, their total
// must be the initial one, and no account may be overdrawn. A receipt must exist exactly if its transfer was applied.
import type { OpenOperation } from "@azimuth/history/recorder.ts";
import type { CallResult, Client } from "./client.ts";
import {
  callUntilKnown, createTable, itemOf, recordUntilKnown, type Workload, type WorkloadContext,
} from "./workload.ts";

const tables = ["transfer-accounts-1", "transfer-accounts-2"] as const;
const receipts = "transfer-receipts";
const accounts = 6;
const initial = 100;

interface Account {
  readonly balance?: { readonly N: string };
}

interface TransactGetResponse {
  readonly Responses: readonly { readonly Item?: Account }[];
}

interface Transfer {
  readonly open: OpenOperation;
  /** True if the transfer was acknowledged, false if it was not applied, and undefined if unknown. */
  readonly done: boolean | undefined;
}

const balancesIn = (body: Record<string, unknown>): readonly number[] =>
  (body as unknown as TransactGetResponse).Responses.map(({ Item }) => Number(Item?.balance?.N));

const accountKeys = Array.from({ length: accounts }, (_, number) => ({
  TableName: tables[number % tables.length] as string,
  Key: { id: { S: `account-${number}` } },
}));

export function createTransfersWorkload(): Workload {
  let transfers = 0;
  const known = new Map<string, Transfer>();

  async function transfer(context: WorkloadContext, client: Client): Promise<void> {
    const { random, history } = context;
    const [from, to] = random.shuffle(accountKeys) as [(typeof accountKeys)[number], (typeof accountKeys)[number]];
    const id = `transfer-${++transfers}`;
    const amount = { N: String(random.between(1, 60)) };
    const value = { id, from: from.Key.id.S, to: to.Key.id.S, amount: amount.N };
    const open = history.invoke(client.name, "transfer", value);
    known.set(id, { open, done: undefined });
    const update = (account: (typeof accountKeys)[number], sign: "+" | "-") => ({
      Update: {
        ...account,
        UpdateExpression: `SET balance = balance ${sign} :amount`,
        ExpressionAttributeValues: { ":amount": amount },
        ...(sign === "-" ? { ConditionExpression: "balance >= :amount" } : {}),
      },
    });
    const receipt = {
      Put: {
        TableName: receipts,
        Item: { id: { S: id }, amount },
        ConditionExpression: "attribute_not_exists(id)",
      },
    };
    const TransactItems = random.shuffle([update(from, "-"), update(to, "+"), receipt]);
    const token = random.chance(0.5) ? { ClientRequestToken: id } : {};
    const result = await client.call("TransactWriteItems", { TransactItems, ...token });
    known.set(id, { open, done: recordResult(context, open, result, () => value) });
  }

  async function readTogether(context: WorkloadContext, client: Client): Promise<boolean> {
    const open = context.history.invoke(client.name, "read-all", null);
    const result = await client.call("TransactGetItems", { TransactItems: accountKeys.map((name) => ({ Get: name })) });
    recordResult(context, open, result, balancesIn);
    if (result.kind === "ok") audit(context, balancesIn(result.body), open);
    return result.kind === "ok";
  }

  function audit(context: WorkloadContext, balances: readonly number[], open: OpenOperation): void {
    const total = balances.reduce((sum, balance) => sum + balance, 0);
    if (total === accounts * initial && balances.every((balance) => balance >= 0)) return;
    context.violated(`one read returned the balances ${balances.join(", ")}: ${total}`, open);
  }

  return {
    name: "transfers",
    async setUp(context) {
      for (const table of [...tables, receipts]) await createTable(context, table, false);
      for (const { TableName, Key } of accountKeys) {
        await callUntilKnown(context, "PutItem", { TableName, Item: { ...Key, balance: { N: String(initial) } } });
      }
    },
    async run(context, client) {
      while (!context.isStopped()) {
        if (context.random.chance(0.6)) await transfer(context, client);
        else await readTogether(context, client);
        await context.think();
      }
    },
    async check(context) {
      while (!(await readTogether(context, context.clients[0] as Client))) await context.time.sleep(500);
      for (const [id, { done, open }] of known) {
        if (done === undefined) continue;
        const input = { TableName: receipts, Key: { id: { S: id } }, ConsistentRead: true };
        const what = { f: "read", key: id, target: "GetItem", input };
        const receipt = await recordUntilKnown(context, what, (body) => itemOf<object>(body) ?? null);
        if ((itemOf<object>(receipt.body) !== undefined) === done) continue;
        const problem = done ? "acknowledged and is lost" : "rejected but was applied";
        context.violated(`${id} was ${problem}`, open, receipt.open);
      }
    },
  };
}

/** Records the result. Returns true if the call was applied, false if it was not, and undefined if unknown. */
function recordResult(
  context: WorkloadContext,
  open: OpenOperation,
  result: CallResult,
  valueOf: (body: Record<string, unknown>) => unknown,
): boolean | undefined {
  switch (result.kind) {
    case "ok":
      open.ok(valueOf(result.body));
      return true;
    case "unreachable":
      open.fail("unreachable");
      return false;
    case "unknown":
      open.info(result.reason);
      return undefined;
    case "refused":
      open.fail(result.type);
      if (result.type === "TransactionCanceledException") return false;
      if (result.type === "TransactionInProgressException") return undefined;
      context.violated(`rejected with ${result.type}: ${result.message}`, open);
      return false;
  }
}
