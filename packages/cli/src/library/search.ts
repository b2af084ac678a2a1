// Runs a fault search (many runs of a program, each with one fault) in a keeper, a child process that ends the search
// when the caller exits.
import { resolve } from "node:path";
import type { ExploreOptions } from "@azimuth/explore/explore-types.ts";
import type { SearchEvent, SearchResult } from "../explore/kept-search.ts";
import { startKeeper } from "./keeper.ts";

export async function runSearch(options: ExploreOptions): Promise<SearchResult> {
  const { onFinding, onProgress, signal, cwd = ".", env = process.env, ...rest } = options;
  let thrown: { readonly error: unknown } | undefined;
  const stop = (): void => void keeper.ask("stop", undefined).catch(() => undefined);
  const keeper = startKeeper((event) => {
    const { finding, progress } = event as SearchEvent;
    try {
      if (finding !== undefined) onFinding?.(finding);
      if (progress !== undefined) onProgress?.(progress);
    } catch (error) {
      thrown ??= { error };
      stop();
    }
  });
  try {
    const searching = keeper.ask("explore", { ...rest, cwd: resolve(cwd), env });
    signal?.addEventListener("abort", stop);
    if (signal?.aborted === true) stop();
    const result = (await searching) as SearchResult;
    if (thrown !== undefined) throw thrown.error;
    return result;
  } finally {
    await keeper.end().catch(() => undefined);
  }
}
