// Tells whether responses that differ from the steady state may only show that a worker had fallen behind. A list of
// orders then rightly lacks what the worker adds, and a timed drill cannot tell that from a fallback.
import { listText } from "@azimuth/foundation/text/words.ts";
import { explainedCountMin } from "../../spec/thresholds.ts";
import type { CheckContext, Symptom } from "./check-context.ts";
import { isAnswered } from "./check-responses.ts";
import type { Undecided } from "./route-finding.ts";

const samplesMax = 30;

/** Returns the reason for no verdict if a worker writes what the route reads, and the route's own calls succeeded. */
export function findUnfinishedWork(context: CheckContext, { route, examples, count }: Symptom): Undecided | undefined {
  const { calls, requests } = context;
  const differing = examples.flatMap(({ attempts }) => attempts.slice(-1));
  const [first] = differing;
  // A worker's call may coincide with a request, and then looks like one of its own. If the route makes that call too,
  // it counts as the route's.
  const usual = first === undefined ? [] : calls.usualCallsOf(first);
  const hasOwnFailure = differing.some((request) => {
    const failed = calls.failedCallOf(request);
    return (
      failed !== undefined && (!calls.isBackground(failed) || usual.some(({ origin }) => origin === failed.origin))
    );
  });
  if (first === undefined || hasOwnFailure) return undefined;
  // A response that has not waited for the route's usual calls is a fallback.
  const unread = differing.filter((request) => calls.callsOf(request).length < usual.length);
  if (2 * unread.length > differing.length) return undefined;
  // All instances see the same stored data.
  const isOfOneInstance =
    differing.length >= explainedCountMin &&
    differing.every(({ instance }) => instance === first.instance) &&
    requests.some(
      (each) => each.name === route && isAnswered(each) && each.instance !== first.instance && each.began > first.began,
    );
  if (isOfOneInstance) return undefined;
  // A route with a cache has no usual call, and may show any table.
  const read = usual.flatMap(({ tables }) => tables);
  const tables = tablesOfWorkers(context).filter((table) => read.length === 0 || read.includes(table));
  if (tables.length === 0) return undefined;
  const reason =
    `${count} ${route} got another response than usual, which may show a worker's unfinished work on ` +
    `${listText(tables)}; if it does, add a rule to \`ignore\`, and otherwise give the request \`contains\``;
  return { missing: 0, reason };
}

/** Returns the tables that the service writes outside its requests. A busy instance shows that only by the values. */
function tablesOfWorkers({ calls, requests, times }: CheckContext): readonly string[] {
  const steady = requests.filter(
    ({ isRead, result, ended }) => !isRead && result === "ok" && ended < times.faultsBegan,
  );
  const writes = [
    ...calls.all.filter((call) => call.isWrite && calls.isBackground(call)),
    ...steady.slice(0, samplesMax).flatMap((request) => calls.laterWritesOf(request)),
  ];
  return [...new Set(writes.flatMap(({ tables }) => tables))];
}
