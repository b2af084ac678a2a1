// The part of the library's `explore()` that runs in the keeper process (keep-cluster.ts).
import type { ExploreFinding, ExploreProgress, ExploreReport } from "@azimuth/explore/explore-types.ts";
import { explore, type ExploreRequest } from "@azimuth/explore/explore.ts";
import { realExploreDeps } from "./real-explore-deps.ts";

export type SearchRequest = Omit<ExploreRequest, "onFinding" | "onProgress" | "signal">;

export interface SearchEvent {
  readonly finding?: ExploreFinding;
  readonly progress?: ExploreProgress;
}

export interface KeptSearch {
  readonly report: Promise<ExploreReport>;
  /** Resolves when the search has removed its clusters and processes. */
  stop(): Promise<void>;
}

export function startSearch(request: SearchRequest, send: (event: SearchEvent) => void): KeptSearch {
  const stopping = new AbortController();
  const report = explore(realExploreDeps(request.env), {
    ...request, signal: stopping.signal,
    onFinding: (finding) => send({ finding }), onProgress: (progress) => send({ progress }),
  });
  return {
    report,
    async stop() {
      stopping.abort();
      await report.catch(() => undefined);
    },
  };
}
