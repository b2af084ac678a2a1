// Converts the recorded requests of a drill into operations for the checkers of tools/history: writes and strongly
// consistent reads by key, with their results. A transaction is one operation on several items; each part of a batch is
// a separate operation. Eventually consistent reads are left out, because they have no guarantee to check here, and so
// are requests that were rejected before they were executed.
import type { JsonObject } from "@azimuth/model/attribute-json.ts";
import type { Operation, Outcome } from "@azimuth/history/history.ts";
import type { PointReadCommand, WriteCommand } from "@azimuth/operations/operation.ts";
import type { RequestRecord } from "@azimuth/operator/request-record.ts";
import { happened } from "../../evidence/traffic/item-histories.ts";
import { itemText, membersText, separator, type ItemText } from "../../evidence/traffic/item-text.ts";
import type { ItemPart, ParsedRequest } from "../../evidence/traffic/parsed-request.ts";
import { assignedBy } from "../../evidence/traffic/written-attributes.ts";

/** One atomic operation on one or more items. */
export interface HistoryOperation {
  readonly operation: Operation;
  readonly request: RequestRecord;
  readonly parts: readonly ItemPart[];
  readonly isRead: boolean;
  /** For each part, the item that the response contained; undefined if it says nothing about the item. */
  readonly returned: readonly (ItemText | undefined)[];
  /** For each part of a rejected write, whether its condition failed. */
  readonly failedConditions: readonly boolean[];
}

/** `slackMs` is the largest difference between the routers' clocks. */
export function historyOperationsOf(requests: readonly ParsedRequest[], slackMs: number): readonly HistoryOperation[] {
  const history: HistoryOperation[] = [];
  for (const parsed of requests.filter(({ parts }) => parts.length > 0)) {
    const { output, status } = parsed.request;
    const response = output && status === 200 ? (JSON.parse(output) as ResponseBody) : undefined;
    for (const parts of parsed.plan.kind === "batch" ? parsed.parts.map((part) => [part]) : [parsed.parts]) {
      const entry = historyOperationOf(parsed, parts, { id: history.length, slackMs, response });
      if (entry !== undefined) history.push(entry);
    }
  }
  return history;
}

/** Leaves out writes with an unknown outcome that set an attribute to a value which no response contains. */
export function withoutUnseen(history: readonly HistoryOperation[]): readonly HistoryOperation[] {
  const seen = new Set(history.flatMap(({ returned }) => returned.flatMap((text) => text?.split(separator) ?? [])));
  return history.filter(
    ({ operation, parts }) =>
      operation.outcome !== "unknown" ||
      parts.every(({ command }) =>
        membersText(assignedBy(command as WriteCommand)).every((member) => seen.has(member)),
      ),
  );
}

interface Context {
  readonly id: number;
  readonly slackMs: number;
  /** The body of a success, which the parts of a batch share. */
  readonly response: ResponseBody | undefined;
}

function historyOperationOf(
  parsed: ParsedRequest,
  parts: readonly ItemPart[],
  { id, slackMs, response }: Context,
): HistoryOperation | undefined {
  const { request, plan } = parsed;
  const isRead = parts.every(({ command }) => command.kind === "point-read");
  const isStrong = plan.kind === "transact-get" || (parts[0]?.command as PointReadCommand | undefined)?.consistent;
  if (isRead && (request.status !== 200 || !isStrong || parts.some(({ isUnprocessed }) => isUnprocessed))) {
    return undefined;
  }
  const failedConditions = failedConditionsIn(parsed, parts.length);
  const outcome = isRead ? "ok" : outcomeOf(request, parts, failedConditions);
  const returned =
    outcome === "ok"
      ? returnedIn(parsed, parts, response)
      : outcome === "refused"
        ? returnedOnFailure(request, parts)
        : [];
  if (outcome === "failed" || (isRead && returned.some((text) => text === undefined))) return undefined;
  const returns = outcome !== "unknown";
  return {
    request,
    parts,
    isRead,
    returned,
    failedConditions,
    operation: {
      id,
      process: shortName(request.client),
      key: undefined,
      f: nameOf(request, isRead),
      input: isRead ? undefined : writtenText(parts),
      output: isRead ? returned.join(", ") : undefined,
      outcome,
      invokeIndex: request.began - slackMs,
      returnIndex: returns ? request.ended + slackMs : Infinity,
      invokeTime: request.began,
      returnTime: returns ? request.ended : Infinity,
    },
  };
}

function outcomeOf(request: RequestRecord, parts: readonly ItemPart[], failedConditions: readonly boolean[]): Outcome {
  const [part] = parts;
  const did = part === undefined ? "no" : happened({ part, request });
  if (did === "yes") return "ok";
  if (did === "maybe") return "unknown";
  return failedConditions.some(Boolean) ? "refused" : "failed";
}

/** Returns which conditions failed. A transaction that was cancelled by a conflict gives no such information. */
function failedConditionsIn({ request, plan }: ParsedRequest, count: number): readonly boolean[] {
  if (request.error === "ConditionalCheckFailedException" || request.error === "DuplicateItemException") return [true];
  if (request.error !== "TransactionCanceledException" || plan.kind !== "transact-write") return [];
  const { CancellationReasons = [] } = JSON.parse(request.output || "{}") as {
    readonly CancellationReasons?: readonly { readonly Code?: string }[];
  };
  const codes = CancellationReasons.map(({ Code }) => Code);
  const isClear = codes.length === count && codes.every((code) => code === "None" || code === "ConditionalCheckFailed");
  return isClear ? codes.map((code) => code === "ConditionalCheckFailed") : [];
}

interface ResponseBody {
  readonly Item?: JsonObject;
  readonly Attributes?: JsonObject;
  readonly Responses?: readonly { readonly Item?: JsonObject }[] | Readonly<Record<string, readonly JsonObject[]>>;
}

function returnedIn(
  { request, plan }: ParsedRequest,
  parts: readonly ItemPart[],
  response: ResponseBody | undefined,
): readonly (ItemText | undefined)[] {
  if (response === undefined) return [];
  if (plan.kind === "point-read") return [itemText(response.Item)];
  if (plan.kind === "transact-get") {
    return (response.Responses as readonly { readonly Item?: JsonObject }[]).map(({ Item }) => itemText(Item));
  }
  if (plan.kind === "batch") return parts.map((part) => foundInBatch(part, response));
  const command = parts[0]?.command ?? {};
  const returnsItem =
    "returnOld" in command ? command.returnOld === true : "returnValues" in command && command.returnValues !== "NONE";
  return returnsItem && request.operation !== "ExecuteStatement" ? [itemText(response.Attributes)] : [];
}

/** Returns undefined if the request has a projection, which may omit the key that identifies the item. */
function foundInBatch({ command, key, table }: ItemPart, { Responses }: ResponseBody): ItemText | undefined {
  if (command.kind !== "point-read" || command["projection"] !== undefined || key === "") return undefined;
  const members = Object.entries(JSON.parse(key) as JsonObject).map(
    ([name, value]) => [name, JSON.stringify(value)] as const,
  );
  const items = (Responses as Readonly<Record<string, readonly JsonObject[]>> | undefined)?.[table.name] ?? [];
  return itemText(items.find((item) => members.every(([name, text]) => JSON.stringify(item[name]) === text)));
}

function returnedOnFailure({ output, operation }: RequestRecord, parts: readonly ItemPart[]): readonly ItemText[] {
  if (parts[0]?.command["returnItemOnFailure"] !== true || operation === "TransactWriteItems") return [];
  return [itemText((JSON.parse(output || "{}") as ResponseBody).Item)];
}

function nameOf({ operation }: RequestRecord, isRead: boolean): string {
  return isRead ? "read" : operation.replace(/^(Put|Update|Delete)Item$/, "$1").toLowerCase();
}

function writtenText(parts: readonly ItemPart[]): string {
  const textOf = ({ command }: ItemPart): string =>
    command.operation === "PutItem" ? itemText(command["item"] as Uint8Array) : String(command["update"] ?? "");
  return parts.map(textOf).join("; ");
}

/** Returns the last word of the user agent. */
function shortName(client: string): string {
  return client.split(" ").at(-1) ?? client;
}
