// The problems of a service, as the verdict of one drill has them, and as `azimuth drill all` lists them.
import type { AcceptedEntry } from "@azimuth/problems/accepted-file.ts";
import type { Problem, SourceLine } from "@azimuth/problems/problem.ts";
import type { ShownOperation } from "../measure/routes/route-finding.ts";

/** The gravest comes first. */
export const severities = ["wrong data", "lasting failure", "outage", "waiting"] as const;

export interface DrillProblem extends Omit<Problem, "check" | "isAccepted"> {
  readonly severity: (typeof severities)[number];
  /** One word that labels the summary, such as "Lost". */
  readonly effect: string;
  /** Whether it also occurred where no fault had a part in it. */
  readonly needsNoFault: boolean;
  /** Sentences that call its cause probable, if only timed scenarios have inferred it. */
  readonly doubt?: string | undefined;
  /** The number of requests or calls that showed it, and their routes as far as those are known. */
  readonly count: number;
  readonly routes: readonly string[];
  /** The routes that only create the item concerned. A recheck must learn their calls too. */
  readonly setupRoutes?: readonly string[] | undefined;
  /** The calls at which the scenario `calls` has shown it. */
  readonly calls?: readonly RouteCall[] | undefined;
  /** The callers of its line, if that line is shared and any of them may handle the error. */
  readonly callers?: readonly SourceLine[] | undefined;
  /** Tells it from the problems with the same key at other lines, if the run has any. */
  readonly part?: string | undefined;
  /** Set if responses have only shown the lag of a global index, and all stored data is right. */
  readonly isLag?: boolean | undefined;
  /** Set if stored data is wrong, in a kind that may also affect only a response. */
  readonly hasWrongData?: boolean | undefined;
  /** A request that shows it, and one of the same route that does not. */
  readonly faulty: ShownOperation | null;
  readonly normal: ShownOperation | null;
  /** The last output of an instance that has crashed or has not returned. */
  readonly output?: string | undefined;
}

export interface RouteCall {
  readonly route: string;
  /** For example "GetItem on Users", or "GetItem on Users (2)" for the request's second such call. */
  readonly operation: string;
}

/** Returns what identifies the problem within one run. */
export function idOf({ key, part }: Pick<DrillProblem, "key" | "part">): string {
  return part === undefined ? key : `${key}-${part}`;
}

export function routeCallText({ route, operation }: RouteCall): string {
  return `${route}: ${operation}`;
}

export interface ListedProblem extends DrillProblem, Problem {
  /** Its position in the list, from 1. */
  readonly number: number;
  /** `key`, and those of the same problem on other routes. */
  readonly keys: readonly string[];
  /** What --accept stores for each of the keys. The reports of earlier releases lack it. */
  readonly scopes?: readonly Scope[];
  /** The scenarios that showed it. The summary and the requests are those of the first. */
  readonly scenarios: readonly { readonly only: string; readonly title: string; readonly seed: number }[];
  /** The lowest rate at which it showed, in requests per second. */
  readonly rate?: number | undefined;
}

export type Scope = Pick<AcceptedEntry, "key" | "routes" | "calls">;
