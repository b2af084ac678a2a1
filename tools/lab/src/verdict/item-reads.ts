// Translates a read's response into an observation of each item: the whole item, or its absence. Projections, and items
// that a filter, an index or an incomplete page omits, yield no observation. A `Plan` is a request as a router has
// parsed it: the commands that it sends to the nodes.
import { compareBytes } from "@azimuth/foundation/bytes.ts";
import type { JsonObject } from "@azimuth/model/attribute-json.ts";
import { keyOfJsonItem } from "@azimuth/model/key.ts";
import type { TableDefinition } from "@azimuth/model/table.ts";
import type { PointReadCommand, RangeReadCommand } from "@azimuth/operations/operation.ts";
import type { Plan } from "@azimuth/operations/plan.ts";
import { positionOf } from "@azimuth/operations/request/position.ts";
import { valueAt } from "../run/requests.ts";
import type { ItemPlace, KnownTables } from "./known-tables.ts";

export interface ItemRead extends ItemPlace {
  /** The item as JSON, or undefined if it was absent. */
  readonly item: unknown;
  readonly isStrong: boolean;
}

const keyOf = (table: TableDefinition, item: JsonObject): Uint8Array => positionOf(keyOfJsonItem(table.key, item)).key;

/**
 * Returns the observations in the JSON response of a successful call. `written` lists every item that a call has tried
 * to write.
 */
export function itemReads(
  tables: KnownTables,
  plan: Plan,
  response: unknown,
  written: readonly ItemPlace[],
): readonly ItemRead[] {
  const isChecked = ({ tableId, projection }: PointReadCommand | RangeReadCommand): boolean =>
    !projection && !tables.leftOut.has(tables.withId(tableId).name);
  const read = (command: PointReadCommand, response: unknown): readonly ItemRead[] => {
    if (!isChecked(command) || valueAt(response, "Error") !== undefined) return [];
    const {
      tableId,
      position: { key },
      consistent,
    } = command;
    return [{ table: tables.withId(tableId), key, item: valueAt(response, "Item"), isStrong: consistent }];
  };
  switch (plan.kind) {
    case "point-read":
      return read(plan.command, response);
    case "transact-get":
      return plan.parts.flatMap((command, place) => read(command, valueAt(response, "Responses", String(place))));
    case "batch":
      return plan.parts.flatMap(({ command, place }) => {
        if (command.kind === "write" || !isChecked(command)) return [];
        if (place !== undefined) return read(command, valueAt(response, "Responses", String(place)));
        const table = tables.withId(command.tableId);
        const items = valueAt(response, "Responses", table.name) as readonly JsonObject[] | undefined;
        // A table that was named by its ARN appears under the ARN in the response.
        if (items === undefined || JSON.stringify(response).includes(`:table/${table.name}"`)) return [];
        const Item = items.find((item) => compareBytes(keyOf(table, item), command.position.key) === 0);
        return Item || valueAt(response, "UnprocessedKeys", table.name) === undefined ? read(command, { Item }) : [];
      });
    case "range-read": {
      const { command } = plan;
      return isChecked(command) ? readsOfPage(tables.withId(command.tableId), command, response, written) : [];
    }
    default:
      return [];
  }
}

/** Returns whether a successful call has read items of which its response shows only a part, or only the number. */
export function isPartialRead(tables: KnownTables, plan: Plan, response: unknown): boolean {
  switch (plan.kind) {
    case "point-read":
      return Boolean(plan.command["projection"]);
    case "transact-get":
      return plan.parts.some(({ projection }) => projection);
    case "batch":
      return plan.parts.some(({ command }) => command.kind !== "write" && command["projection"]);
    case "range-read": {
      const { command } = plan;
      return Boolean(command["projection"]) || !wholeItemsOf(tables.withId(command.tableId), command, response);
    }
    default:
      return false;
  }
}

/** Returns undefined for a count, and for an index that lacks some attributes. */
function wholeItemsOf(table: TableDefinition, { indexId }: RangeReadCommand, response: unknown) {
  const { kind = "ALL" } = table.indexes?.find((one) => one.indexId === indexId)?.projection ?? {};
  return kind === "ALL" ? (valueAt(response, "Items") as readonly JsonObject[] | undefined) : undefined;
}

function readsOfPage(
  table: TableDefinition,
  command: RangeReadCommand,
  response: unknown,
  written: readonly ItemPlace[],
): readonly ItemRead[] {
  const { indexId, start, end, filter, consistent: isStrong } = command;
  const index = table.indexes?.find((one) => one.indexId === indexId);
  const items = wholeItemsOf(table, command, response);
  if (items === undefined) return [];
  const found = items.map((item) => ({ table, key: keyOf(table, item), item, isStrong }));
  if (index !== undefined || filter || valueAt(response, "LastEvaluatedKey") !== undefined) return found;
  const missing = written.filter(
    ({ table: { tableId }, key }) =>
      tableId === table.tableId &&
      compareBytes(start, key) <= 0 &&
      (end.length === 0 || compareBytes(key, end) < 0) &&
      !found.some((one) => compareBytes(one.key, key) === 0),
  );
  return [...found, ...missing.map(({ key }) => ({ table, key, item: undefined, isStrong }))];
}
