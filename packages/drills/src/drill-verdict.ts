// The type of a drill's verdict: everything that was found out, with passed or failed. verdict/judge.ts makes it, the
// files in report/ show it as text, HTML and JUnit's XML, and as JSON it is a report of its own.
import type { ApplicationResult } from "./application.ts";
import type { Drill } from "./drill.ts";
import type { TimedEvent } from "./drill-events.ts";
import type { Finding } from "./findings/finding.ts";
import type { AssertionResult } from "./verdict/assertions.ts";
import type { Guarantee } from "./guarantees/guarantee.ts";
import type { DrillTimes } from "./verdict/drill-times.ts";
import type { CallStats } from "./verdict/call-stats.ts";
import type { TimeBucket } from "./verdict/time-buckets.ts";

export interface InjectedFault {
  /** In words: "kill az-2". */
  readonly fault: string;
  readonly processes: readonly string[];
  /** Milliseconds since 1970. */
  readonly began: number;
  readonly ended: number;
  /** How many requests it affected. With 0 the fault is untested; null if the drill was not judged. */
  readonly touched: number | null;
}

export interface DrillVerdict {
  readonly version: 1;
  readonly drill: Drill;
  /** The same seed repeats the drill's random choices. */
  readonly seed: number;
  /** "none": the drill was ended early, or a fault or an assertion is untested; `why` says what. */
  readonly outcome: "passed" | "failed" | "none";
  readonly why: string | null;
  readonly times: DrillTimes;
  readonly faults: readonly InjectedFault[];
  readonly stats: CallStats;
  /** Findings that certainly happened and changed data. */
  readonly findings: readonly Finding[];
  /** Findings that only look suspicious. */
  readonly warnings: readonly Finding[];
  /** Null if the drill did not run the application. */
  readonly application: ApplicationResult | null;
  readonly guarantees: readonly Guarantee[];
  readonly assertions: readonly AssertionResult[];
  readonly timeline: readonly TimeBucket[];
  readonly events: readonly TimedEvent[];
  /** Sentences on what limits the verdict. */
  readonly notes: readonly string[];
}
