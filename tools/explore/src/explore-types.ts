// The public types of fault search: its options, its progress and its report. The JSON report is an ExploreReport. This
// file imports nothing, because it is copied into the declarations of the npm package. A clean run is a run without a
// fault.

export type ExploreFaultKind =
  | "lost-response"
  | "lost-responses"
  | "errors"
  | "throttling"
  | "kill"
  | "partial-batch"
  | "partial-batches"
  | "short-page"
  | "empty-page"
  | "stale-read"
  | "conflict"
  | "hold"
  | "duplicate-records"
  | "expired-item"
  | "early-expiry"
  | "failover"
  | "persistent-errors"
  | "persistent-throttling"
  | "persistent-conflicts"
  | "table-creating"
  | "interleave"
  | "race"
  | "concurrent-write";

export interface ExploreOptions {
  /** The program under test: an executable with its arguments, or a command line for the shell. */
  readonly command: string | readonly string[];
  /** A shell command that creates the tables and their first items. */
  readonly setup?: string | undefined;
  /** A shell command for an HTTP application that keeps running while the command drives it. It needs `ready`. */
  readonly service?: string | undefined;
  /** A URL that responds with a status below 500 once the service is ready. */
  readonly ready?: string | undefined;
  /** Runs so many copies of a script, interleaves their calls, and compares that with running them in turn. */
  readonly copies?: number | undefined;
  /** Files that define tables, such as a CloudFormation template. The tables are created before the setup. */
  readonly tables?: string | readonly string[] | undefined;
  /** The values that those files cannot resolve by themselves. */
  readonly parameters?: Readonly<Record<string, string>> | undefined;
  /** A port of both loopback addresses at which the commands also reach the cluster. */
  readonly port?: number | undefined;
  /** More variables for the commands, such as "DYNAMO_URL={endpoint}". */
  readonly variables?: readonly string[] | undefined;
  /** The URL of an emulator for the AWS services that Azimuth lacks. */
  readonly otherServices?: string | undefined;
  /** Accepts, with a note, table definitions that DynamoDB rejects and emulators accept. */
  readonly lenientTables?: boolean | undefined;
  /** Responds to GET / with status 400, which health checks for DynamoDB Local expect. */
  readonly rejectGet?: boolean | undefined;
  /** Sends the commands' DynamoDB calls to the cluster, whichever local endpoint they name. */
  readonly redirect?: boolean | undefined;
  /** Lets the commands read the user's AWS profiles and connect to AWS. */
  readonly allowAws?: boolean | undefined;
  /** A shell command that exits with 0 if the data is correct. */
  readonly check?: string | undefined;
  /** Runs `setup` before every run instead of restoring its result, for programs that keep state in files. */
  readonly setupEachRun?: boolean | undefined;
  /** The working directory of the three commands; the current one by default. */
  readonly cwd?: string | undefined;
  /** The environment of the three commands, before the AWS variables are set; that of this process by default. */
  readonly env?: Readonly<Record<string, string | undefined>> | undefined;
  /** Stops the search after this time, and reports the remaining faults as untested. A cluster's start is awaited. */
  readonly budgetMs?: number | undefined;
  /** How many runs happen at the same time, each on its own cluster; 1 by default. */
  readonly jobs?: number | undefined;
  /** A run hangs if it has not exited this long after its fault; 30 s plus five clean runs by default. */
  readonly timeoutMs?: number | undefined;
  /** Tries only these kinds of fault; all by default. */
  readonly faults?: readonly ExploreFaultKind[] | undefined;
  /**
   * The search has no result if it has tried less than this percentage of the planned faults. Unless this is 0, it
   * also has none if a call site received no fault, or if no application code was searched.
   */
  readonly minCoverage?: number | undefined;
  /** Whether the command is a test suite or a script. By default it is a suite if it starts a known test runner. */
  readonly suite?: boolean | undefined;
  /** Searches a test suite like a script: each fault gets a run of the whole command. */
  readonly oneAtATime?: boolean | undefined;
  /** Searches only the calls from files that have changed since this commit or branch of git. */
  readonly since?: string | undefined;
  /** Searches only one part of the call sites, for example "1/4". */
  readonly shard?: string | undefined;
  /** Globs for the helpers of the tests, whose calls receive no faults. A leading "!" names the application. */
  readonly testCode?: readonly string[] | undefined;
  /** The files or folders of JUnit XML that the command writes, for a test runner that the search does not know. */
  readonly results?: readonly string[] | undefined;
  /** Numeric attributes that may end higher than in a clean run, each as "name" or "Table.name". */
  readonly versionAttributes?: readonly string[] | undefined;
  /** Attributes that must equal those of a clean run, although conditions use them as versions. */
  readonly exactAttributes?: readonly string[] | undefined;
  /** Regular expressions for text in a line of output that is not compared. */
  readonly ignoreOutput?: readonly string[] | undefined;
  /** Repeats only the run of the finding with this id. */
  readonly replay?: string | undefined;
  /** Records the differences that are found in `acceptedFile`. */
  readonly accept?: boolean | undefined;
  /** The file of accepted differences, relative to `cwd`; azimuth-accepted.json by default. */
  readonly acceptedFile?: string | undefined;
  /** Receives each finding as soon as a second run has confirmed it. */
  readonly onFinding?: ((finding: ExploreFinding) => void) | undefined;
  readonly onProgress?: ((progress: ExploreProgress) => void) | undefined;
  /** Stops the search. The report then has what was found so far. */
  readonly signal?: { readonly aborted: boolean; addEventListener(type: "abort", listener: () => void): void };
}

export interface ExploreProgress {
  readonly phase: "starting" | "baseline" | "search";
  /** What happens now, for example "lost-response at UpdateItem on Orders". */
  readonly activity: string;
  readonly done: number;
  /** This number grows when error handling makes new calls. */
  readonly total: number;
  readonly remainingMs: number | null;
  /** The budget, and what remains of it. It may end before `done` reaches `total`. */
  readonly budget?: { readonly totalMs: number; readonly leftMs: number };
  /** After a clean run: how long the search will take, and what to do if the budget is too short. */
  readonly estimate?: string;
}

export interface ExploreCall {
  readonly site?: Pick<ExploreSite, "id" | "file" | "line">;
  /** The position in its run, from 1. */
  readonly number: number;
  /** For example "UpdateItem on Accounts". */
  readonly title: string;
  /** Keys and expressions, with the placeholders replaced by their values. */
  readonly details: readonly string[];
  /** What happened to each attempt, for example "applied, response lost". */
  readonly attempts: readonly string[];
  /** What the program received for each attempt. Reports before version 0.3.0 lack this and the next two members. */
  readonly outcomes?: readonly ExploreCallOutcome[];
  readonly operation?: string;
  /** The name of the secondary index that the call reads. */
  readonly index?: string | null;
}

/** "rejected": a condition was false, or an INSERT found its item. "lost": no response arrived. */
export type ExploreCallOutcome = "ok" | "rejected" | "error" | "lost";

/** The calls of one operation from one line of the application, or with one shape if their line is unknown. */
export interface ExploreSite extends Pick<ExploreCall, "title" | "details"> {
  readonly id: string;
  /** The path is relative to the working directory. */
  readonly file: string | null;
  readonly line: number | null;
  readonly source: { readonly firstLine: number; readonly lines: readonly string[] } | null;
  readonly calls: number;
  /** Each fault that applies, with its most significant result. */
  readonly faults: readonly ({ readonly kind: ExploreFaultKind } & Pick<ExploreAttempt, "result" | "reason">)[];
  /** The faults that can occur here, but were not planned, had no effect or could not have shown a difference. */
  readonly unchecked?: readonly { readonly kind: ExploreFaultKind; readonly reason: string }[];
  /** "survived" does not cover `unchecked`. "noted": it has no finding, but only because a tolerance applied. */
  readonly result: "survived" | "noted" | "findings" | "partly-tried" | "untried";
}

export interface ExploreItemChange {
  readonly table: string;
  /** The item after a clean run; null if there is none. `*` stands for a value that differs between clean runs. */
  readonly expected: string | null;
  readonly found: string | null;
}

export type ExploreSymptom =
  | "check-failed"
  | "hang"
  | "data-differs"
  | "output-differs"
  | "command-failed"
  | "not-recoverable";

/** One order of the calls of two requests, and its outcome. */
export interface ExploreSchedule {
  /** The calls, or the essential ones of many. "own" are the application's, and "other" those of the added request. */
  readonly steps: readonly { readonly by: "own" | "other"; readonly call: ExploreCall }[];
  readonly stepCount: number;
  /** The first items that the requests have changed. */
  readonly items: readonly string[];
  readonly itemCount: number;
  /** The responses of a service, the end of a script's output, or the result of the test. */
  readonly results: readonly string[];
}

export interface ExploreRace {
  /** The name of the rule that decided, for example "lost-update". */
  readonly rule: string;
  /** The read on which the write depends. */
  readonly read: ExploreCall;
  readonly other: "Second request" | "Concurrent write";
  readonly serial: ExploreSchedule;
  readonly interleaved: ExploreSchedule;
}

export interface ExploreFinding {
  /** The argument of `--replay`. */
  readonly id: string;
  readonly level: "violation" | "difference";
  readonly symptom: ExploreSymptom;
  /** One sentence that says what went wrong. */
  readonly summary: string;
  /** This list is empty if the finding needs no fault. */
  readonly faults: readonly {
    readonly kind: ExploreFaultKind;
    readonly description: string;
    readonly call: ExploreCall;
  }[];
  /** The project's frames of the call that received the last fault, innermost first. */
  readonly stack?: readonly { readonly file: string; readonly line: number; readonly function?: string }[];
  /** In a suite, the test that confirmed the finding and others that the same fault broke, each as "file::name". */
  readonly tests?: readonly string[];
  /** Present for the faults "race" and "concurrent-write". */
  readonly race?: ExploreRace;
  /** The first calls after the first fault. */
  readonly following: readonly ExploreCall[];
  readonly followingCount: number;
  readonly items: readonly ExploreItemChange[];
  readonly itemCount: number;
  /** Lines of standard output that only the clean runs printed, and lines that only this run printed. */
  readonly lines: { readonly expected: readonly string[]; readonly found: readonly string[] };
  /** The end of the command's output. */
  readonly output: string;
  /** The end of the check's output, if the check failed. */
  readonly checkOutput: string | null;
  readonly fix: string;
  /** The ids of other runs in which a fault at such a call had the same effect. */
  readonly sameEffect: readonly string[];
  /** Identifies the finding in the file of accepted differences. */
  readonly key: string;
  readonly isAccepted: boolean;
}

export interface ExploreAttempt {
  readonly id: string;
  readonly faults: readonly ExploreFaultKind[];
  /**
   * "clean-failure": the command failed without doing harm. "set-aside": a difference that is not reported as a
   * finding, for `reason`.
   */
  readonly result: "passed" | "clean-failure" | "set-aside" | "violation" | "difference" | "untested";
  /** Why the fault is untested, what was set aside, or why a run that passed could not have shown a difference. */
  readonly reason: string | null;
  /** Present on an untested fault that cannot affect its call, or whose result is already known. */
  readonly isNeedless?: true;
  /** Present on a fault that was set aside because only the user can tell whether the application handled it. */
  readonly needsReview?: true;
}

/** A rule by which runs that differ from the clean runs were no findings. */
export interface ExploreTolerance {
  readonly name: string;
  readonly description: string;
  /** The first attributes, tables or lines that it applied to. */
  readonly subjects: readonly string[];
}

/** Each recorded test or call is searched, or is counted under one reason. */
export interface ExploreAccount {
  readonly recorded: number;
  readonly searched: number;
  /** The subjects are the ids of the tests, or the lines of the calls. */
  readonly omitted: readonly {
    readonly reason: string;
    readonly count: number;
    readonly subjects: readonly string[];
  }[];
}

export interface ExploreReport {
  readonly version: 1;
  readonly command: string;
  /** "error": the search could not run, tested nothing, or tested less than `minCoverage`. */
  readonly outcome: "passed" | "violations" | "differences" | "error";
  readonly exitCode: 0 | 1 | 2 | 3;
  readonly error: string | null;
  readonly stopped: "budget" | "interrupt" | null;
  /** The sentence that suggests a larger budget, if the given one ran out. `error` or `notes` has it too. */
  readonly advice?: string;
  readonly findings: readonly ExploreFinding[];
  /** Each call of a clean run, with the faults that were planned for it. */
  readonly coverage: readonly { readonly call: ExploreCall; readonly attempts: readonly ExploreAttempt[] }[];
  readonly sites: readonly ExploreSite[];
  /** Present if a test suite was searched with many faults in each run. */
  readonly suite?: {
    readonly runners: readonly string[];
    readonly tests: number;
    /** The duration of its first run. */
    readonly durationMs: number;
    readonly leftOut: readonly { readonly test: string; readonly reason: string }[];
    readonly accounts?: { readonly tests: ExploreAccount; readonly calls: ExploreAccount };
  };
  /** Needless faults do not count as planned. */
  readonly faultCounts: { readonly planned: number; readonly tried: number };
  readonly tolerances: readonly ExploreTolerance[];
  /** Values that were left out of the comparison, because they differ between clean runs. */
  readonly masked: readonly string[];
  /** How the search was adapted to the program, and what it could not check. */
  readonly notes: readonly string[];
  /** With `since`: the changed files on no call's stack, if that option has left out a call that they may affect. */
  readonly unreachedFiles?: readonly string[];
  /** The AWS hosts that a command tried to reach. */
  readonly refusedHosts: readonly string[];
  /** How often the command was started. */
  readonly runs: number;
  readonly durationMs: number;
  /** The time spent in the user's three commands, summed over all jobs. */
  readonly commandMs: number;
  /** The time spent on resets, snapshots and comparisons, summed over all jobs. */
  readonly overheadMs: number;
}
