// Describes a call for a report: its keys and expressions, with the placeholders replaced by names and values.
import {
  isJson, itemText, shortened, valueText, type Item, type Json, type Value,
} from "@azimuth/operator/data/item.ts";
import type { ExploreCall } from "../explore-types.ts";
import type { Call } from "./call.ts";
import { itemOf, objectsIn, partsOf, type RequestPart } from "./request-parts.ts";

const partsShown = 4;
const detailLengthMax = 300;
const expressions = [
  ["KeyConditionExpression", "where "], ["UpdateExpression", ""], ["ConditionExpression", "if "],
  ["FilterExpression", "filter "],
] as const;

export function describeCall(call: Call): ExploreCall {
  const parts = call.access === "read" || call.access === "write" ? partsOf(call.operation, call.request) : [];
  const isSingle = !/^(Batch|Transact|ExecuteTransaction)/.test(call.operation);
  const details = parts.slice(0, partsShown).map((part) => {
    const keyNames = call.tables.find(({ name }) => name === part.table)?.keyNames ?? [];
    const head = isSingle || "Statement" in part.members ? [] : [part.action, part.table];
    return shortened([...head, ...partWords(part, keyNames)].join(" "), detailLengthMax);
  });
  if (parts.length > partsShown) details.push(`and ${parts.length - partsShown} more`);
  return {
    number: call.index + 1, title: callTitle(call), attempts: [...call.attempts],
    details: details.filter((detail) => detail !== ""),
  };
}

export function callTitle({ operation, tableNames, request }: Call): string {
  const index = typeof request["IndexName"] === "string" ? ` (index ${request["IndexName"]})` : "";
  return tableNames.length === 0 ? operation : `${operation} on ${tableNames.join(", ")}${index}`;
}

function partWords(part: RequestPart, keyNames: readonly string[]): readonly string[] {
  const { members } = part;
  if (typeof members["Statement"] === "string") {
    const parameters = [...objectsIn(members["Parameters"])];
    return [members["Statement"].replaceAll(/\s+/g, " ").replaceAll("?", () => valueText(parameters.shift() ?? {}))];
  }
  const item = itemOf(part);
  const start = members["ExclusiveStartKey"];
  return [
    ...(item === undefined ? [] : [itemText(item, keyNames)]),
    ...expressions.flatMap(([name, prefix]) =>
      (typeof members[name] === "string" ? [`${prefix}${resolved(members[name], members)}`] : [])),
    ...(isJson(start) ? [`after ${itemText(start as Item, keyNames)}`] : []),
    ...(members["Limit"] === undefined ? [] : [`limit ${String(members["Limit"])}`]),
    ...(members["ConsistentRead"] === true ? ["(consistent)"] : []),
  ];
}

function resolved(expression: string, { ExpressionAttributeNames: names, ExpressionAttributeValues: values }: Json) {
  return expression.replaceAll(/\s+/g, " ").trim().replaceAll(/[#:]\w+/g, (placeholder) => {
    if (isJson(names) && placeholder in names) return String(names[placeholder]);
    return isJson(values) && placeholder in values ? valueText(values[placeholder] as Value) : placeholder;
  });
}
