// Turns the requests recorded during a drill into operations that the checkers of packages/history can judge, for
// check-guarantees.ts: strong reads and writes by key, with what clients were told. A transaction is one operation on
// several items; each part of a batch is an operation of its own. Eventually consistent reads are left out, because
// the database promises nothing for them here, and so are requests that were refused before anything was tried.
import type { JsonObject } from "@azimuth/model/attribute-json.ts";
import type { Operation, Outcome } from "@azimuth/history/history.ts";
import type { PointReadCommand, WriteCommand } from "@azimuth/operations/operation.ts";
import type { RequestRecord } from "@azimuth/operator/request-record.ts";
import { happened } from "../traffic/item-histories.ts";
import type { ItemPart, ParsedRequest } from "../traffic/parsed-request.ts";
import { itemText, membersText, separator, type ItemText } from "../traffic/item-text.ts";
import { assignedBy } from "../traffic/written-attributes.ts";

/** What one request did to the items it names, at one moment. */
export interface HistoryOperation {
  readonly operation: Operation;
  readonly parts: readonly ItemPart[];
  readonly isRead: boolean;
  /** In the order of the parts: what the client was told of the item; undefined: nothing. */
  readonly returned: readonly (ItemText | undefined)[];
  /** In a refusal: whose condition did not hold. */
  readonly failedConditions: readonly boolean[];
}

/** `slackMs`: by how much the clocks of the routers may differ. */
export function historyOperationsOf(requests: readonly ParsedRequest[], slackMs: number): readonly HistoryOperation[] {
  const history: HistoryOperation[] = [];
  const add = (parsed: ParsedRequest, parts: readonly ItemPart[]): void => {
    const entry = historyOperationOf(parsed, parts, { id: history.length, slackMs });
    if (entry !== undefined) history.push(entry);
  };
  for (const parsed of requests) {
    if (parsed.plan.kind === "batch") for (const part of parsed.parts) add(parsed, [part]);
    else if (parsed.parts.length > 0) add(parsed, parsed.parts);
  }
  return history;
}

/** Leaves out writes without an answer that set an attribute to what no later answer has shown. */
export function withoutUnseen(history: readonly HistoryOperation[]): readonly HistoryOperation[] {
  const seen = new Set(history.flatMap(({ returned }) => returned.flatMap((text) => text?.split(separator) ?? [])));
  return history.filter(({ operation, parts }) => operation.outcome !== "unknown" ||
    parts.every(({ command }) => membersText(assignedBy(command as WriteCommand)).every((member) => seen.has(member))));
}

interface Place {
  readonly id: number;
  readonly slackMs: number;
}

function historyOperationOf(
  parsed: ParsedRequest, parts: readonly ItemPart[], { id, slackMs }: Place,
): HistoryOperation | undefined {
  const { request, plan } = parsed;
  const isRead = parts.every(({ command }) => command.kind === "point-read");
  const isStrong = plan.kind === "transact-get" || (parts[0]?.command as PointReadCommand | undefined)?.consistent;
  if (isRead && (request.status !== 200 || !isStrong || parts.some(({ isUnprocessed }) => isUnprocessed))) {
    return undefined;
  }
  const failedConditions = failedConditionsIn(parsed, parts.length);
  const outcome = isRead ? "ok" : outcomeOf(request, parts, failedConditions);
  const returned = outcome === "ok" ? returnedIn(parsed, parts)
    : outcome === "refused" ? returnedOnFailure(request, parts) : [];
  if (outcome === "failed" || (isRead && returned.some((text) => text === undefined))) return undefined;
  const returns = outcome !== "unknown";
  return {
    parts, isRead, returned, failedConditions,
    operation: {
      id, process: shortName(request.client), key: undefined, f: nameOf(request, isRead),
      input: isRead ? undefined : writtenText(parts), output: isRead ? returned.join(", ") : undefined, outcome,
      invokeIndex: request.began - slackMs, returnIndex: returns ? request.ended + slackMs : Infinity,
      invokeTime: request.began, returnTime: returns ? request.ended : Infinity,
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

/** A transaction tells of each part why it was cancelled; those that stood in the way of another one tell nothing. */
function failedConditionsIn({ request, plan }: ParsedRequest, count: number): readonly boolean[] {
  if (request.error === "ConditionalCheckFailedException" || request.error === "DuplicateItemException") return [true];
  if (request.error !== "TransactionCanceledException" || plan.kind !== "transact-write") return [];
  const { CancellationReasons = [] } = JSON.parse(request.output ?? "{}") as {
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

function returnedIn({ request, plan }: ParsedRequest, parts: readonly ItemPart[]): readonly (ItemText | undefined)[] {
  if (request.output === undefined || request.status !== 200) return [];
  const response = JSON.parse(request.output) as ResponseBody;
  if (plan.kind === "point-read") return [itemText(response.Item)];
  if (plan.kind === "transact-get") {
    return (response.Responses as readonly { readonly Item?: JsonObject }[]).map(({ Item }) => itemText(Item));
  }
  if (plan.kind === "batch") return parts.map((part) => foundInBatch(part, response));
  const command = parts[0]?.command ?? {};
  const returnsItem = "returnOld" in command ? command.returnOld === true
    : "returnValues" in command && command.returnValues !== "NONE";
  return returnsItem && request.operation !== "ExecuteStatement" ? [itemText(response.Attributes)] : [];
}

/** Undefined when the request left out the key, by which the items of an answer are told apart. */
function foundInBatch({ command, key, table }: ItemPart, { Responses }: ResponseBody): ItemText | undefined {
  if (command.kind !== "point-read" || command["projection"] !== undefined || key === "") return undefined;
  const members = Object.entries(JSON.parse(key) as JsonObject);
  const items = (Responses as Readonly<Record<string, readonly JsonObject[]>> | undefined)?.[table.name] ?? [];
  return itemText(items.find((item) =>
    members.every(([name, value]) => JSON.stringify(item[name]) === JSON.stringify(value))));
}

function returnedOnFailure({ output, operation }: RequestRecord, parts: readonly ItemPart[]): readonly ItemText[] {
  if (parts[0]?.command["returnItemOnFailure"] !== true || operation === "TransactWriteItems") return [];
  return [itemText((JSON.parse(output ?? "{}") as ResponseBody).Item)];
}

function nameOf({ operation }: RequestRecord, isRead: boolean): string {
  return isRead ? "read" : operation.replace(/^(Put|Update|Delete)Item$/, "$1").toLowerCase();
}

function writtenText(parts: readonly ItemPart[]): string {
  const textOf = ({ command }: ItemPart): string =>
    command.operation === "PutItem" ? itemText(command["item"] as Uint8Array) : String(command["update"] ?? "");
  return parts.map(textOf).join("; ");
}

/** The last word of the user agent, or what there is. */
function shortName(client: string): string {
  return client.split(" ").at(-1) ?? client;
}
