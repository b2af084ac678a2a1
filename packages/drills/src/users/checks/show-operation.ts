// Writes one user's request for a report: its attempts, its DynamoDB calls, and the items that it has left.
import { itemText } from "@azimuth/harness/data/item.ts";
import { durationText } from "@azimuth/harness/duration.ts";
import type { UserRequest, VerifyingRead } from "@azimuth/zonal-service/evidence.ts";
import { outcomeText } from "@azimuth/zonal-service/traffic/exchange.ts";
import { showRequest } from "../../findings/show-request.ts";
import type { Timed } from "../../verdict/raised-latency.ts";
import { instanceOf, overlaps } from "./impairments.ts";
import type { ItemState, StoredItem } from "./item-states.ts";
import type { ItemWrite } from "./item-writes.ts";
import type { CheckContext } from "./check-context.ts";
import type { ShownOperation } from "./route-finding.ts";

export interface OperationParts {
  readonly attempts: readonly UserRequest[];
  /** What to show of the last response. */
  readonly content?: string;
  readonly reads?: readonly VerifyingRead[];
  readonly values?: readonly string[];
  readonly writes?: readonly ItemWrite[];
  readonly items?: readonly StoredItem[];
}

const linesMax = 12;

export function showOperation({ records, impairments }: CheckContext, parts: OperationParts): ShownOperation {
  const { attempts, content, reads = [], writes = [], items = [] } = parts;
  const [{ began }, last] = [attempts[0] as UserRequest, attempts.at(-1) as UserRequest];
  const { values = last.sent ?? [] } = parts;
  const at = (time: number): string => `+${durationText(Math.max(0, time - began))}`;
  const starts = new Set(writes.map((write) => write.began));
  const later = records.filter((record) => record.began >= began - 1);
  // Other requests may send the same values, such as a user's id, unless the trace has chosen them.
  const isInTime = (record: Timed): boolean =>
    parts.values !== undefined || [...attempts, ...reads].some((each) => overlaps(record, each));
  const own = later.filter((record) =>
    starts.has(record.began) || (isInTime(record) && values.some((value) => record.input?.includes(value))));
  // A call without the request's values is attributed by its instance and its time.
  const calls = own.length > 0 ? own : later.filter((record) =>
    attempts.some((attempt) =>
      (instanceOf(record) ?? attempt.instance) === attempt.instance && overlaps(record, attempt)));
  const ended = Math.max(last.ended, reads.at(-1)?.ended ?? 0, writes.at(-1)?.ended ?? 0);
  return {
    began, values,
    attempts: limited([
      ...attempts.map((attempt) =>
        `${at(attempt.began)} ${attempt.instance ?? "no instance"}: ${outcomeText(attempt)}` +
        `${attempt === last && content ? ` with ${content}` : ""}`),
      ...reads.map((read) =>
        `${at(read.began)} ${read.instance ?? "no instance"}: ${read.text ?? "the verification passed"}`),
    ]),
    calls: limited(calls.toSorted((one, other) => one.began - other.began).map((record) => {
      const { what, end } = showRequest(record);
      return `${at(record.began)} ${instanceOf(record) ?? "the service"}: ${what} on ${record.tables.join(", ")}: ` +
        `${end}`;
    })),
    items: limited(items.map(({ table, item }) => `${table} ${itemText(item ?? {})}`)),
    faults: impairments.faultsIn({ began, ended }).map(({ fault }) => fault),
  };
}

/** Shows a traced request with what it has left. */
export function showItemState(context: CheckContext, { trace, stateByTable }: ItemState): ShownOperation {
  const { attempts, values, writes } = trace;
  const items = [...stateByTable.values()].flatMap((state) => state.items);
  return showOperation(context, { attempts, values, writes, items });
}

function limited(lines: readonly string[]): readonly string[] {
  return lines.length <= linesMax ? lines
    : [...lines.slice(0, linesMax - 1), `and ${lines.length - linesMax + 1} more`];
}
