// The rows of the verdict matrix for drills that run in real time: each check, the damage that must fail it, and the
// verdicts that docs/reference/verdicts.md promises for that damage.
import type { DrillVerdict } from "@azimuth/drills/judge/drill-verdict.ts";
import type { Cell, Check, Expected, Judged } from "./matrix.ts";
import { alarmName } from "./mock-database.ts";
import type { CallDamage } from "./planted-application.ts";
import type { RequestDamage } from "./planted-service.ts";

interface Common {
  /** The assertion as a drill file has it; undefined if it cannot be written there. */
  readonly assertion?: string;
  /** Matches the name of the check in a verdict. */
  readonly name: RegExp;
  readonly expected: (cell: Cell) => Expected;
}

export interface CallRow extends Common {
  readonly damage: CallDamage;
  readonly hasRegions?: true;
  /** The time between calls, if the row needs more calls than the others. */
  readonly intervalMs?: number;
  /** Whether the fault must last the minute over which an alarm is evaluated. */
  readonly isLong?: true;
}

export interface UserRow extends Common {
  readonly damage: RequestDamage;
}

/** The expectation for each time. A pair has one for a single key, and one for a partition or all. */
type ByTime = Readonly<Record<Cell["time"], Expected | readonly [key: Expected, wider: Expected]>>;

function byTime(table: Partial<ByTime>): Common["expected"] {
  return ({ time, extent }) => {
    const expected = table[time] ?? "failed";
    return typeof expected === "string" ? expected : expected[extent === "key" ? 0 : 1];
  };
}

const failsAnyTime = byTime({});
/** Failed or slow calls of more than one key make the steady state unhealthy, and the drill then has no verdict. */
const unhealthy = ["failed", "not passed"] as const;
const failsIfSteady = byTime({ before: unhealthy, always: unhealthy });
/** Here even one key leaves the drill without a verdict, because it violates the assertion in the steady state. */
const needsSteadyState = byTime({ before: "not passed", always: "not passed" });

export const callRows = {
  errors: { assertion: "errors: 1%", name: /calls fail/, damage: "fails", expected: failsIfSteady },
  latency: { assertion: "latency: p99.5 300ms", name: /p99.5/, damage: "is slow", expected: failsIfSteady },
  // The outage of a key shows only in three or more calls of one kind.
  outage: { assertion: "outage: 1s", name: /is unavailable/, damage: "fails", intervalMs: 20, expected: failsIfSteady },
  recovery: {
    assertion: "recovery: 1s",
    name: /^calls recover/,
    damage: "fails",
    expected: byTime({ before: ["passed", "not passed"], during: "passed", always: unhealthy }),
  },
  amplification: {
    assertion: "amplification: 1.3",
    name: /^retries multiply/,
    damage: "is retried often",
    expected: byTime({ before: "any", after: "passed" }),
  },
  timeout: { assertion: "timeout: 500ms", name: /time out/, damage: "times out late", expected: failsIfSteady },
  backlog: {
    assertion: "backlog: 1s",
    name: /^the backlog/,
    damage: "is multiplied",
    expected: byTime({ before: "any", during: "passed", always: "baseline" }),
  },
  findings: { assertion: "findings: 0", name: /^no findings/, damage: "is applied twice", expected: failsAnyTime },
  warnings: { assertion: "warnings: 0", name: /^no warnings/, damage: "ignores a page", expected: failsAnyTime },
  measure: {
    assertion: "failedPercent: { max: 1% }",
    name: /failedPercent|failed.* at most/i,
    damage: "fails",
    // Measures count from the end of the steady state.
    expected: byTime({ before: ["any", "not passed"], always: unhealthy }),
  },
  discarded: {
    assertion: "discarded: 0",
    name: /is discarded/,
    damage: "conflicts",
    hasRegions: true,
    expected: failsAnyTime,
  },
  replicationLag: {
    assertion: "replicationLag: 1s",
    name: /reaches the other regions/,
    damage: "replicates late",
    hasRegions: true,
    expected: failsAnyTime,
  },
  alarm: {
    assertion: `alarm: ${alarmName}`,
    name: /not fire/,
    damage: "fails",
    isLong: true,
    expected: needsSteadyState,
  },
  "alarm-state": {
    name: /is OK at/,
    damage: "fails",
    isLong: true,
    expected: byTime({ before: "not passed", after: "any", always: "not passed" }),
  },
  query: {
    assertion: "{ query: SELECT id FROM Things WHERE wrong = true, rows: [] }",
    name: /^SELECT/,
    damage: "stores a wrong item",
    expected: failsAnyTime,
  },
  command: { assertion: "command: ./audit", name: /audit/, damage: "stores a wrong item", expected: failsAnyTime },
  exit: { name: /^the application runs/, damage: "crashes", expected: failsAnyTime },
  guarantees: { name: /linearizable/, damage: "is not stored", expected: failsAnyTime },
} as const satisfies Partial<Record<Check, CallRow>>;

/** A few failures, each of them alone, are no outage and do not delay the recovery. */
const failsIfWide = ["any", "failed"] as const;
/** Up to 5% of a healthy steady state may fail, and an outage or a recovery is a change from that share. */
const comparesUsers = { before: ["any", "not passed"], always: ["baseline", "not passed"] } as const;

export const userRows = {
  userErrors: { assertion: "user errors: 0.1%", name: /requests fail/, damage: "fails", expected: needsSteadyState },
  userTimeouts: {
    assertion: "user timeouts: 1%",
    name: /no response in time/,
    damage: "hangs",
    expected: byTime({ before: ["any", "not passed"], after: "passed", always: unhealthy }),
  },
  userLatency: { assertion: "user latency: p99.9 300ms", name: /p99.9/, damage: "is slow", expected: needsSteadyState },
  userOutage: {
    assertion: "user outage: 1s",
    name: /^users fail for/,
    damage: "fails",
    expected: byTime({ ...comparesUsers, during: failsIfWide, after: failsIfWide }),
  },
  userRecovery: {
    assertion: "user recovery: 1s",
    name: /^users recover/,
    damage: "fails",
    expected: byTime({ ...comparesUsers, during: "any", after: failsIfWide }),
  },
  lost: { assertion: "lost: 0", name: /request is lost/, damage: "is not stored", expected: needsSteadyState },
  noHealthyInstance: {
    assertion: "no healthy instance: 0",
    name: /no healthy instance/,
    damage: "fails health checks",
    // The other instances serve all users, and one that left the rotation before the fault counts as a standby.
    expected: (cell) => (cell.extent === "all" ? needsSteadyState(cell) : cell.time === "always" ? "baseline" : "any"),
  },
  crashes: { assertion: "crashes: 0", name: /crashes/, damage: "crashes", expected: needsSteadyState },
  routes: {
    name: /as in the steady state/,
    damage: "hides an error",
    expected: needsSteadyState,
  },
} as const satisfies Partial<Record<Check, UserRow>>;

/** The parts of a verdict that every way of running a drill shows. */
export interface Shown extends Pick<DrillVerdict, "outcome" | "why"> {
  readonly assertions: readonly Pick<DrillVerdict["assertions"][number], "name" | "result" | "actual">[];
  readonly guarantees: readonly Pick<DrillVerdict["guarantees"][number], "name" | "result">[];
}

export function judgedOf({ outcome, why, assertions, guarantees }: Shown, { name }: Common): Judged {
  const assertion = assertions.find((each) => name.test(each.name));
  const guarantee = guarantees.find((each) => name.test(each.name));
  const ofGuarantee =
    guarantee && ({ held: "passed", violated: "failed", unknown: "untested" } as const)[guarantee.result];
  const unpassed = assertions.filter(({ result }) => result !== "passed").map((each) => `${each.name}: ${each.actual}`);
  const detail = why ?? (unpassed.join("; ") || assertion?.actual);
  return { outcome, result: assertion?.result ?? ofGuarantee, detail };
}

/** Returns an entry for each of the rows. */
export function mapRows<Name extends Check, Row, Entry>(
  rows: Readonly<Record<Name, Row>>,
  entryOf: (row: Row, check: NoInfer<Name>) => Entry,
): Record<Name, Entry> {
  const entries = Object.entries<Row>(rows).map(([check, row]) => [check, entryOf(row, check as Name)]);
  return Object.fromEntries(entries) as Record<Name, Entry>;
}
