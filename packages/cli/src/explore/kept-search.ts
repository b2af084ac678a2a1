// The part of the library's `explore()` that runs in the keeper, a child process of the caller (keep-cluster.ts). The
// search reruns a program with one fault at each of its calls; a finding is a bug that this reveals.
import { concealed, concealedAccepted } from "@azimuth/drills/evidence/conceal.ts";
import type { ExploreFinding, ExploreProgress, ExploreReport } from "@azimuth/explore/explore-types.ts";
import { explore, type ExploreRequest } from "@azimuth/explore/explore.ts";
import { findingText, summaryText } from "@azimuth/explore/report/explore-text.ts";
import { isCheckout, root } from "@azimuth/local-cluster/installation.ts";
import { findInvocation } from "../invocation.ts";
import { replayCommand, searchSecrets } from "./explore-command.ts";
import { realExploreDeps } from "./real-explore-deps.ts";

export type SearchRequest = Omit<ExploreRequest, "onFinding" | "onProgress" | "signal" | "maskAccepted">;

export interface SearchEvent {
  readonly finding?: ExploreFinding;
  readonly progress?: ExploreProgress;
}

export interface SearchResult {
  readonly report: ExploreReport;
  /** The findings and the summary, as `azimuth explore` prints them. */
  readonly text: string;
}

export interface KeptSearch {
  readonly result: Promise<SearchResult>;
  /** Resolves when the search has removed its clusters and processes. */
  stop(): Promise<void>;
}

export function startSearch(request: SearchRequest, send: (event: SearchEvent) => void): KeptSearch {
  const stopping = new AbortController();
  const report = explore(realExploreDeps(request.env), {
    ...request,
    signal: stopping.signal,
    maskAccepted: (change) => concealedAccepted(change, secretsOfSearch(request).secrets),
    onFinding: (finding) => send({ finding }),
    onProgress: (progress) => send({ progress }),
  });
  return {
    result: report.then((finished) => ({ report: finished, text: reportText(request, finished) })),
    async stop() {
      stopping.abort();
      await report.catch(() => undefined);
    },
  };
}

function secretsOfSearch(request: SearchRequest) {
  const invocation = findInvocation({ root, isCheckout, workingDirectory: request.cwd, environment: request.env });
  return { invocation, secrets: searchSecrets({ invocation, environment: request.env }, request) };
}

/** A test runner puts this text into its own reports. */
function reportText(request: SearchRequest, found: ExploreReport): string {
  const { invocation, secrets } = secretsOfSearch(request);
  const report = concealed(found, secrets);
  const options = {
    colour: false,
    replayCommand: (id: string) => secrets.removeFrom(replayCommand(invocation, request, id)),
  };
  const findings = report.findings.filter(({ isAccepted }) => !isAccepted).map((each) => findingText(each, options));
  return [...findings, report.error ?? summaryText(report, options)].join("\n");
}
