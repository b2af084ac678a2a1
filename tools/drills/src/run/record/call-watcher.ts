// Observes the DynamoDB calls of a service during a recording or a rehearsal, and passes them on unchanged. It reads
// the items of a write before that write, because the response does not say whether they existed.
import type { Database } from "@azimuth/harness/data/database.ts";
import { canonical, isJson, keyOf, type Json } from "@azimuth/harness/data/item.ts";
import { accessOf, itemOf, partsOf, type RequestPart } from "@azimuth/harness/data/request-parts.ts";
import { shapeOf } from "@azimuth/problems/calls/call-shape.ts";
import { isRetryable, itemsIn, parseJson, resultOf } from "@azimuth/problems/calls/responses.ts";
import type { Interception } from "@azimuth/zonal-service/network/interception.ts";
import { leavesOf } from "@azimuth/zonal-service/traffic/json.ts";

export interface ObservedCall {
  /** Such as "PutItem on Notes". */
  readonly name: string;
  readonly instance: string;
  readonly isWrite: boolean;
  /** What stays the same with other values. The signature also has the stack, if the process sends one. */
  readonly shape: string;
  readonly signature: string;
  /** The start of each value in the request, in lower case. */
  readonly values: string;
  /** One for each item of a write, and one for a read. There are none until the cluster has responded. */
  effects: readonly Effect[];
}

export interface Effect {
  /** Such as "Put" or "Query". */
  readonly action: string;
  /** The table and the key, if the request names one, and the key's values in lower case. */
  readonly item?: string;
  readonly keyValues?: readonly string[];
  /** "present" means that a read has returned an item, or that the item of a write existed before. */
  readonly outcome: "present" | "absent" | "refused" | "unknown";
}

/** Begins to watch a request. The result returns the calls since then that its instance or a backend has made. */
export type WatchCalls = () => (instance: string | null) => readonly ObservedCall[];

const callsMax = 500_000;
const valuesMax = 200;
const valueLengthMax = 200;

export class CallWatcher {
  readonly calls: ObservedCall[] = [];
  readonly #database: Pick<Database, "describe" | "forget" | "get">;
  readonly #backends: readonly string[];

  /** `backends` are the instances of the HTTP services that may make calls for another's request. */
  constructor(database: Pick<Database, "describe" | "forget" | "get">, backends: readonly string[]) {
    [this.#database, this.#backends] = [database, backends];
  }

  get isFull(): boolean {
    return this.calls.length >= callsMax;
  }

  readonly watch: WatchCalls = () => {
    const start = this.calls.length;
    return (own) => this.calls.slice(start).filter(({ instance }) => [own, ...this.#backends].includes(instance));
  };

  readonly intercept: Interception = async ({ operation, instance, stack, body, pass }) => {
    const request = parseJson(body) ?? {};
    const parts = partsOf(operation, request);
    const [access, tables] = [accessOf(operation, parts), [...new Set(parts.flatMap(({ table }) => table ?? []))]];
    if (access === "definition") for (const table of tables) this.#database.forget(table);
    const isWrite = access === "write" || operation === "DeleteTable";
    if ((access !== "read" && !isWrite) || tables.length === 0 || this.isFull) return pass();
    const shape = shapeOf(operation, parts, (table) => table);
    const call: ObservedCall = {
      name: `${operation} on ${tables.join(" and ")}`,
      instance,
      isWrite,
      shape,
      effects: [],
      signature: JSON.stringify([shape, stack]),
      values: valuesIn(request).join("\n"),
    };
    this.calls.push(call);
    const effects = await Promise.all(
      isWrite
        ? parts.map((part) => this.#effectOf(part, true))
        : [parts.length === 1 ? this.#effectOf(parts[0] as RequestPart, false) : unknownEffect("Get")],
    );
    const reply = await pass();
    if (reply === "reset" || isRetryable(reply)) return reply;
    const result = resultOf(reply);
    const outcome = result === undefined ? "refused" : isWrite ? undefined : readOutcomeOf(result, tables);
    call.effects = effects.map((effect) => ({ ...effect, outcome: outcome ?? effect.outcome }));
    return reply;
  };

  async #effectOf(part: RequestPart, isWrite: boolean): Promise<Effect> {
    const [{ action, table: name = "" }, item] = [part, itemOf(part)];
    const table = item && (await this.#database.describe(name));
    if (item === undefined || !table?.keyNames.every((each) => isJson(item[each]))) return unknownEffect(action);
    const key = keyOf(item, table.keyNames);
    const before = isWrite ? await this.#database.get(table, [key]).catch(() => undefined) : undefined;
    return {
      action,
      item: `${name} ${canonical(key)}`,
      keyValues: valuesIn(key),
      outcome: before === undefined ? "unknown" : before.size > 0 ? "present" : "absent",
    };
  }
}

function unknownEffect(action: string): Effect {
  return { action, outcome: "unknown" };
}

function readOutcomeOf(result: Json, tables: readonly string[]): Effect["outcome"] {
  if (Number(result["Count"]) > 0 || tables.some((table) => itemsIn(result, table).length > 0)) return "present";
  return "LastEvaluatedKey" in result ? "unknown" : "absent";
}

function valuesIn(json: Json): readonly string[] {
  return leavesOf(json)
    .filter(({ path }) => path.some((name) => /^([SN]S?|Statement)$/.test(String(name))))
    .slice(0, valuesMax)
    .map(({ value }) => String(value).slice(0, valueLengthMax).toLowerCase());
}
