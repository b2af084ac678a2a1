// Short names for what the lab shows, the same on the page, in explanations and on the command line.
import type { Message } from "../recording/recording.ts";
import type { Request } from "../run/experiment.ts";
import { idIn, textAt, valueAt } from "../run/requests.ts";
import type { Answer } from "../run/send-call.ts";

/** Virtual time by real time. No machine reaches the last, so it is the fastest possible. */
export const speeds: readonly number[] = [0.002, 0.01, 0.03, 0.1, 0.3, 1, 3, 10, 1000];

export function groupName(group: number): string {
  return group === 0 ? "the control plane" : `P${group}`;
}

export function seconds(ms: number): string {
  return `${(ms / 1000).toFixed(3)} s`;
}

export function counted(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? "" : "s"}`;
}

/** "PutItem cart = 3". */
export function requestLabel({ operation, input }: Request): string {
  const value = textAt(input, "Item", "v", "N");
  const readMode = operation === "GetItem" && (input["ConsistentRead"] === true ? "(strong)" : "(eventual)");
  return [operation, idIn(input), value && `= ${value}`, readMode].filter(Boolean).join(" ");
}

/** What an answer holds: "3", "2 items", "nothing". */
export function resultOf({ body }: Answer): string {
  const json: unknown = JSON.parse(body);
  const items = valueAt(json, "Items");
  if (Array.isArray(items)) return counted(items.length, "item");
  const item = valueAt(json, "Item") ?? valueAt(json, "Attributes");
  return item === undefined ? "nothing" : textAt(item, "v", "N") ?? "1 item";
}

export function answerLabel({ operation }: Request, answer: Answer | undefined): string {
  if (answer === undefined) return "waiting";
  if (answer.outcome !== "ok") return `${answer.outcome}: ${answer.error}`;
  const result = resultOf(answer);
  return result === "nothing" && operation !== "GetItem" ? "ok" : `ok: ${result}`;
}

export function messageLabel({ kind, type, index, entries, refuses }: Message): string {
  switch (kind) {
    case "append": return entries === 0 ? "commit mark" : `entry ${index}`;
    case "stored": return refuses ? "does not fit" : `have ${index}`;
    case "vote": return type.endsWith("response") ? (refuses ? "no" : "yes") : `${type}?`;
    case "confirm": return type === "confirm" ? "still leader?" : "you lead";
    default: return type;
  }
}
