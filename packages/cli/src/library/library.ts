// What `import … from "azimuth-db"` provides. This code runs in other people's test processes, so it imports nothing
// but Node's own modules. The work happens in a keeper process, which ends when the caller does.
import { resolve } from "node:path";
import type { ExploreOptions, ExploreReport } from "@azimuth/explore/explore-types.ts";
import type { SearchEvent } from "../explore/kept-search.ts";
import { startKeeper } from "./keeper.ts";

export { startCluster } from "../start-cluster.ts";

/**
 * Runs a command many times on a temporary cluster, each time with one fault at one call, and resolves with the report.
 * A search that cannot run resolves too, with the outcome "error". No report files are written.
 */
export async function explore(options: ExploreOptions): Promise<ExploreReport> {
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
    const report = (await searching) as ExploreReport;
    if (thrown !== undefined) throw thrown.error;
    return report;
  } finally {
    await keeper.end().catch(() => undefined);
  }
}
