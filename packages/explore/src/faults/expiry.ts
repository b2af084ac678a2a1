// Faults about time to live. DynamoDB removes an expired item within a few days, and returns it to reads until then. A
// correct program behaves the same whether the item is still there or not, so both faults compare those two cases.
import { mayShareItem, type Call } from "../calls/call.ts";
import { objectsIn, partsOf } from "@azimuth/harness/data/request-parts.ts";
import { resultOf } from "../calls/responses.ts";
import { expiryOf, type Table } from "@azimuth/harness/data/database.ts";
import { canonical, isJson, keyOf, type Item, type Json } from "@azimuth/harness/data/item.ts";
import { agedItem } from "../data/timestamps.ts";
import type { Interceptor } from "../sandbox/session.ts";
import type { FaultContext, FaultDefinition } from "./fault.ts";

/** A longer time to live is a retention period, and programs may rightly use such items until they are removed. */
const lifetimeMsMax = 7 * 86_400_000;
const expiredForMs = 60_000;

const fix = (): string => "Time to live removes items up to a few days after they expire. Compare the TTL attribute " +
  "with the current time in the code, in a FilterExpression or in the ConditionExpression.";

/** Runs without faults remove expired items immediately, so this fault only stops the removal. */
export const expiredItem: FaultDefinition = {
  description: "an item has expired, and time to live has not removed it yet",
  visibility: "response",
  appliesTo: ({ followsExpiry }) => followsExpiry,
  fix,
  inject: ({ isTarget, injected, session }) => (call, next) => {
    if (isTarget(call)) {
      session.removesExpired = false;
      injected(call);
    }
    return next();
  },
};

/**
 * This fault is for programs whose items do not expire during a run. Its reference run is `expiringItems(context,
 * true)`.
 */
export const earlyExpiry: FaultDefinition = {
  description: "the items that the read returns have just expired, and time to live has not removed them yet",
  visibility: "response",
  appliesTo: (call, calls) => /^(GetItem|Query|Scan)$/.test(call.operation) &&
    !calls.some(({ followsExpiry }) => followsExpiry) &&
    itemsIn(call.response).some((item) => call.tables.some((table) => expiryOf(table, item) < Infinity)) &&
    // A record that guards conditional writes, such as an idempotency key, may have a TTL for cleanup only.
    !calls.some((other) => isConditionalWrite(other) && mayShareItem(other, call)),
  fix,
  inject: (context) => expiringItems(context, false),
};

/** Moves every timestamp of the items that the targeted call would return, so that they expired a minute ago. */
export function expiringItems(context: FaultContext, isRemoved: boolean): Interceptor {
  const { isTarget, injected, skipped, database, tracker, session, clock } = context;
  return async (call, next, attempt) => {
    const [table] = call.tables;
    if (!isTarget(call) || attempt > 1 || table === undefined) return next();
    const reply = await next();
    const now = clock.wallNow();
    const returned = keysIn(table, call, reply === "reset" ? undefined : resultOf(reply));
    const items = [...(await database.get(table, returned)).values()]
      .filter((item) => expiryOf(table, item) - now < lifetimeMsMax);
    if (items.length === 0) {
      skipped("the items live for more than a week");
      return reply;
    }
    const writes = items.map((item) => ({
      key: keyOf(item, table.keyNames),
      item: isRemoved ? undefined : agedItem(item, expiryOf(table, item) - now + expiredForMs, now, table.keyNames),
    }));
    session.removesExpired = false;
    for (const { key } of writes) tracker.noteWrite(table.name, key);
    await database.write(table.name, writes);
    injected(call);
    return next();
  };
}

function itemsIn(response: Json | undefined): readonly Item[] {
  return (isJson(response?.["Item"]) ? [response["Item"]] : objectsIn(response?.["Items"])) as readonly Item[];
}

function keysIn({ keyNames }: Table, call: Call, response: Json | undefined): readonly Item[] {
  const keys = call.items?.map(({ key }) => key) ?? itemsIn(response).map((item) => keyOf(item, keyNames));
  const whole = keys.filter((key) => Object.keys(key).length === keyNames.length);
  return [...new Map(whole.map((key) => [canonical(key), key])).values()];
}

function isConditionalWrite({ access, operation, request }: Call): boolean {
  return access === "write" && partsOf(operation, request).some(({ members }) => "ConditionExpression" in members);
}
