// A client for a system table: a table that holds the routers' shared state and is hidden from clients. The table is
// created on first use. Its requests bypass admission control and the router's log of requests, because they are not
// client traffic.
//
// Every item has a partition key `of` and a sort key `at`, both strings.
import { enforcementTag } from "@azimuth/capacity/enforcement.ts";
import type { Dispatcher, DispatchResult } from "../delivery/dispatch.ts";
import type { Attributes } from "@azimuth/consumers/state-table.ts";
import type { Random } from "@azimuth/foundation/random.ts";
import type { NewTable } from "@azimuth/model/table-commands.ts";
import type { TableDefinition } from "@azimuth/model/table.ts";
import type { Outcome, ParseContext, RangeReadCommand, WriteCommand } from "@azimuth/operations/operation.ts";
import { routerOperations } from "@azimuth/operations/registry.ts";
import { ensureSystemTable, type EnsureTableDeps } from "./ensure-table.ts";
import { outcomeOf, promised, readAlong } from "./outcomes.ts";
import { newIdentity } from "./request-identity.ts";

export interface SystemTableDeps extends EnsureTableDeps {
  readonly random: Random;
  readonly dispatcher: Dispatcher;
  readonly parseContext: Omit<ParseContext, "findTable">;
}

export interface SystemTableConfig {
  /** The table name. It begins with `$`, which a client's table name cannot. */
  readonly name: string;
  /** The TTL attribute: the time, in seconds since 1970, after which an item is deleted. */
  readonly timeToLive?: string;
}

interface Page {
  readonly Items?: readonly Attributes[];
  readonly LastEvaluatedKey?: Attributes;
  readonly Attributes?: Attributes;
}

const key = { partition: { name: "of", type: "S" }, sort: { name: "at", type: "S" } } as const;
const deadlineMs = 5000;
/** A placeholder name: operations validate the table name first, and would reject that of a system table. */
const nameForOperations = "hidden";

export class SystemTable {
  readonly #deps: SystemTableDeps;
  readonly #definition: NewTable;

  constructor(deps: SystemTableDeps, config: SystemTableConfig) {
    this.#deps = deps;
    this.#definition = {
      attributes: [key.partition, key.sort],
      key,
      billingMode: "PAY_PER_REQUEST",
      throughput: { readUnits: 0, writeUnits: 0 },
      deletionProtection: true,
      tableClass: "STANDARD",
      // System tables are never throttled.
      tags: { [enforcementTag]: "count" },
      ...config,
    };
  }

  /** The table's definition. Undefined if the table has not been created, or this router does not know it yet. */
  get table(): TableDefinition | undefined {
    return this.#deps.catalog.find(this.#definition.name);
  }

  /** Creates the table if it does not exist. */
  async make(): Promise<void> {
    const deadline = this.#deps.clock.now() + deadlineMs;
    const wanted = { definition: this.#definition, partitions: 1 };
    await ensureSystemTable(this.#deps, wanted, { trace: this.#definition.name, deadline });
  }

  async put(of: string, at: string, attributes: Attributes, condition: object = {}): Promise<void> {
    await this.#run("PutItem", { Item: { of: { S: of }, at: { S: at }, ...attributes }, ...condition });
  }

  async delete(of: string, at: string, condition: object = {}): Promise<void> {
    await this.#run("DeleteItem", { Key: { of: { S: of }, at: { S: at } }, ...condition });
  }

  /** Adds one to the attribute `name`, from 0, and returns the item. `expires` is the value of its TTL attribute. */
  async increment(of: string, at: string, change: { name: string; expires: number }): Promise<Attributes> {
    const { Attributes: item = {} } = await this.#run("UpdateItem", {
      Key: { of: { S: of }, at: { S: at } },
      UpdateExpression: "ADD #name :one SET #expires = :expires",
      ExpressionAttributeNames: { "#name": change.name, "#expires": this.#definition.timeToLive },
      ExpressionAttributeValues: { ":one": { N: "1" }, ":expires": { N: String(change.expires) } },
      ReturnValues: "ALL_NEW",
    });
    return item;
  }

  /** Returns all items of one partition key in sort key order, with strongly consistent reads. */
  async read(of: string): Promise<readonly Attributes[]> {
    const items: Attributes[] = [];
    let from: Attributes | undefined;
    do {
      const page = await this.#run("Query", { ...queryOf(of), ...(from && { ExclusiveStartKey: from }) });
      items.push(...(page.Items ?? []));
      from = page.LastEvaluatedKey;
    } while (from !== undefined);
    return items;
  }

  /** Returns the item of one partition key with the greatest sort key, with a strongly consistent read. */
  async readLast(of: string): Promise<Attributes | undefined> {
    return (await this.#run("Query", { ...queryOf(of), ScanIndexForward: false, Limit: 1 })).Items?.[0];
  }

  async #run(operation: "PutItem" | "UpdateItem" | "DeleteItem" | "Query", input: object): Promise<Page> {
    const plan = routerOperations
      .get(operation)!
      .parse({ TableName: nameForOperations, ...input }, { ...this.#deps.parseContext, findTable: () => this.table });
    if (plan.kind === "write") return JSON.parse(plan.reply(await this.write(plan.command))) as Page;
    if (plan.kind !== "range-read") throw new Error(`${operation} is neither a write nor a query`);
    const outcomes = await readAlong(plan, (command, done) => this.#read(command, done));
    return JSON.parse(plan.reply(outcomes)) as Page;
  }

  /** Executes a write. Throws if it cannot be delivered; a rejection is returned as an outcome. */
  protected async write(command: WriteCommand): Promise<Outcome> {
    return outcomeOf(
      await promised<DispatchResult>((done) => this.#deps.dispatcher.write(command, this.#context(), done)),
    );
  }

  /** Reads one page of a range within one partition. Throws if the read cannot be delivered. */
  protected async readPage(command: RangeReadCommand): Promise<Outcome> {
    return outcomeOf(await promised<DispatchResult>((done) => this.#read(command, done)));
  }

  #read(command: RangeReadCommand, done: (result: DispatchResult) => void): void {
    this.#deps.dispatcher.read(command, command.token, this.#context(), done);
  }

  #context() {
    const { clock, random } = this.#deps;
    return {
      trace: this.#definition.name,
      deadline: clock.now() + deadlineMs,
      requestToken: newIdentity(random).token,
      firstAttempt: 0,
    };
  }
}

function queryOf(of: string): object {
  return {
    KeyConditionExpression: "#of = :of",
    ExpressionAttributeNames: { "#of": "of" },
    ExpressionAttributeValues: { ":of": { S: of } },
    ConsistentRead: true,
  };
}
