// The damage that a simulation's clients see, for the assertions and the measures of requests and calls.
import type { SimulatedRun } from "@azimuth/experiments/run/run-result.ts";
import { serializeEffect } from "@azimuth/faults/legacy-names.ts";
import type { RequestRecord } from "@azimuth/operator/request-record.ts";
import { allCells, type Cell, type Expected } from "./matrix.ts";
import {
  attempting,
  changing,
  fails,
  failsIn,
  hasKey,
  healing,
  hidden,
  inSteadyState,
  isSelected,
  isSlow,
  periodOf,
  randomErrors,
  silent,
  type Covered,
  type Row,
} from "./simulation-damage.ts";

const othersAreSlow = changing(isSlow, (record, cell, request) => {
  return request.hasSucceeded && request.attempts.length === 1 && !isSelected(record, cell, request);
});

export function failures(period: Covered, toleratedPercent = 0): Row {
  return { damage: changing(fails), secondBug: othersAreSlow, expected: failsIn(period, toleratedPercent) };
}

/** With the second bug, the slow requests fail at once. */
export function latency(period: Covered, percentile: number): Row {
  const expected = failsIn(period, 100 - percentile);
  return {
    damage: changing(isSlow),
    secondBug: changing(fails),
    expected: hidden(expected),
    // Near the percentile, a cell may fail alone and be untested with the second bug.
    cells: allCells.filter((cell) => cell.company === "alone" || expected({ ...cell, company: "alone" }) !== "any"),
  };
}

export const latencyWhileCopying: Row = {
  ...latency("measured", 99),
  base: healing,
  cells: allCells.filter(({ time }) => time !== "during"),
};

/** Among random errors, the few calls of one key may be unable to show an outage. */
export function outage(period: Covered): Row {
  return {
    // The run's own random errors would be a second bug in every cell.
    prepare: (record) => ({
      ...record,
      requests: record.requests.map((request) => ({ ...request, attempts: request.attempts.slice(-1) })),
    }),
    damage: changing(fails),
    secondBug: randomErrors,
    expected: (cell) => (cell.extent === "key" ? hidden(failsIn(period)) : failsIn(period))(cell),
  };
}

function failsAfter({ time, company }: Cell): Expected {
  if (time === "after" || time === "always") return "failed";
  return time === "during" && company === "alone" ? "passed" : "any";
}

export const lastingFailures: Row = {
  damage: changing(fails),
  secondBug: changing(fails, inSteadyState),
  expected: failsAfter,
};

/** A steady state that is as slow cannot show a recovery. */
export const lastingSlowness: Row = {
  damage: changing(isSlow),
  secondBug: changing(isSlow, inSteadyState),
  expected: (cell) => (cell.time === "always" ? "not passed" : hidden(failsAfter)(cell)),
};

export function retries(period: Covered): Row {
  const failed = Array.from({ length: 9 }, () => ["error", 1] as const);
  return {
    damage: changing(attempting(...failed, ["completed", 1])),
    secondBug: changing(attempting(...failed, ["error", 1])),
    expected: failsIn(period),
  };
}

export const throttling: Row = {
  damage: changing(attempting(["throttled", 1], ["completed", 1])),
  secondBug: changing(attempting(["throttled", 1], ["error", 1])),
  expected: failsIn("measured"),
};

export const staleReads: Row = {
  damage: changing((request) => ({ ...request, stalenessMs: request.kind === "read" ? 500 : 0 })),
  secondBug: randomErrors,
  expected: failsIn("measured"),
};

/** With the second bug, the client never gives up. */
export const longWaits: Row = {
  base: silent,
  damage: changing(attempting(["timeout", 3_000], ["completed", 1])),
  secondBug: changing(attempting(["disconnected", 4_000])),
  expected: failsIn("run"),
};

export const flood: Row = {
  damage: changing((request) => Array.from({ length: 10 }, () => request)),
  secondBug: changing(attempting(["completed", 200])),
  expected: ({ time }) => ({ before: "passed", during: "passed", after: "failed", always: "baseline" } as const)[time],
};

export const appliedTwice = inRouterLog((put, Key) => {
  const Values = { ":one": { N: "1" } };
  const input = { TableName: "Items", Key, UpdateExpression: "ADD visits :one", ExpressionAttributeValues: Values };
  const update = { ...put, operation: "UpdateItem", input: JSON.stringify(input) };
  const retry = { requestId: `${put.requestId}-2`, attempt: 2, began: put.ended + 1, ended: put.ended + 2 };
  return [
    { ...update, status: 0, ...serializeEffect("lost") },
    { ...update, ...retry },
  ];
});

export const ignoredPages = inRouterLog((put, Key) => {
  const input = {
    TableName: "Items",
    KeyConditionExpression: "id = :id",
    ExpressionAttributeValues: { ":id": Key.id },
  };
  const output = JSON.stringify({ Items: [], Count: 0, LastEvaluatedKey: Key });
  return [{ ...put, operation: "Query", keys: [], input: JSON.stringify(input), output }];
});

/** Adds calls beside the first put of each of the cell's keys. The second bug loses the log of the fault's time. */
function inRouterLog(callsOf: (put: RequestRecord, key: { id: { S: string } }) => readonly RequestRecord[]): Row {
  const withLog = (record: SimulatedRun, log: Partial<SimulatedRun["routerLog"]>): SimulatedRun => ({
    ...record,
    routerLog: { ...record.routerLog, ...log },
  });
  return {
    damage(record, cell) {
      const { requests } = record.routerLog;
      const puts = requests.filter(
        ({ operation, status, began }) =>
          operation === "PutItem" && status === 200 && periodOf(record, cell).has(began),
      );
      const added = [...Map.groupBy(puts, ({ keys }) => keys[0] as string)].flatMap(([text, [put]]) => {
        const key = JSON.parse(text) as { id: { S: string } };
        const own = { ...put!, requestId: `planted ${text}`, invocation: text, attempt: 1, client: "planted" };
        return hasKey(record, cell, key.id.S) ? callsOf(own, key) : [];
      });
      return withLog(record, { requests: [...requests, ...added].sort((one, other) => one.began - other.began) });
    },
    secondBug(record) {
      const { from, until } = periodOf(record, { time: "during" });
      return withLog(record, { gaps: [{ began: from, ended: until }] });
    },
    expected: ({ time, company }) => (time === "during" && company === "second bug" ? "not passed" : "failed"),
  };
}

/** The script records 0 for each request, and `copies` large values for a damaged one. The second bug stops it. */
export function scriptValues(toleratedPercent: number, copies = 1): Row {
  const expected = failsIn("measured", toleratedPercent);
  const valuesOf = (record: SimulatedRun, cell?: Cell) =>
    record.requests.flatMap((request) => {
      const value = { name: "lag", value: 0, at: request.began };
      return cell && isSelected(record, cell, request)
        ? Array.from({ length: copies }, () => ({ ...value, value: 1_000 }))
        : value;
    });
  return {
    prepare: (record) => ({ ...record, values: valuesOf(record) }),
    damage: (record, cell) => ({ ...record, values: valuesOf(record, cell) }),
    secondBug: (record) => ({ ...record, values: record.values?.filter(({ at }) => at < record.times.measuredFrom) }),
    expected: (cell) => (cell.company === "second bug" ? "not passed" : expected(cell)),
  };
}
