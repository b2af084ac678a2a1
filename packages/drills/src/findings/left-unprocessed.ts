// Finds parts of a batch that the service handed back as unprocessed and that the application never sent again, one
// of the mistakes that a drill reports. The answer is HTTP 200, so an application that does not look into it loses
// these writes, or takes these items for absent.
import type { Traffic } from "../traffic/traffic.ts";
import type { ItemPart, Understood } from "../traffic/understood.ts";
import type { Finding } from "./finding.ts";
import { keyText, showRequest, timeText } from "./show-request.ts";

/** An application may wait so long before it sends them again. */
const patienceMs = 1_000;

export function findLeftUnprocessed(traffic: Traffic): readonly Finding[] {
  const again = new Map<string, Understood[]>();
  for (const understood of traffic.requests) {
    for (const { item } of understood.parts) {
      const list = again.get(item);
      if (list === undefined) again.set(item, [understood]);
      else list.push(understood);
    }
  }
  return traffic.requests.flatMap((understood) => judge(understood, again, traffic.ended) ?? []);
}

function judge(
  { request, plan, parts }: Understood, again: ReadonlyMap<string, readonly Understood[]>, ended: number,
): Finding | undefined {
  if (plan.kind !== "batch" || request.operation === "BatchExecuteStatement") return undefined;
  if (request.status !== 200) return undefined;
  if (request.ended + patienceMs > ended) return undefined;
  const dropped = parts.filter(({ isLeft, item }) => isLeft &&
    !(again.get(item) as readonly Understood[]).some((other) => other.request.began >= request.ended));
  const [first] = dropped;
  if (first === undefined) return undefined;
  const isWrite = first.command.kind === "write";
  const field = isWrite ? "UnprocessedItems" : "UnprocessedKeys";
  return {
    kind: "left unprocessed", level: isWrite ? "error" : "warning", table: first.table.name, key: first.key,
    attributes: [],
    sentence: `${request.operation} at ${timeText(request.began)} handed back ${countText(dropped)} of ` +
      `${parts.length} as ${field}, and the application never sent ${dropped.length === 1 ? "it" : "them"} ` +
      `again: ${isWrite ? "what it meant to write is not there" : "it takes them for absent"} (${keyText(first.key)}).`,
    mend: `Send what is in ${field} again, after a pause that grows, until nothing is left.`,
    requests: [showRequest(request)],
  };
}

function countText({ length }: readonly ItemPart[]): string {
  return length === 1 ? "one part" : `${length} parts`;
}
