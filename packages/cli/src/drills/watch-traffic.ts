// Watches what a test's application sees of its cluster, and judges it when the test has done its work: the part of
// `cluster.verdict()` that runs in the keeper process (keep-cluster.ts). It is a drill without steps, in which the test
// itself breaks things.
import { createRealClock } from "@azimuth/foundation/real-clock.ts";
import { createRealRandom } from "@azimuth/foundation/real-random.ts";
import { depsOfCluster } from "@azimuth/drills/cluster-deps.ts";
import type { Drill } from "@azimuth/drills/drill.ts";
import type { DrillVerdict } from "@azimuth/drills/drill-verdict.ts";
import { parseIgnoreRule, type IgnoreRule } from "@azimuth/drills/findings/group-findings.ts";
import type { Finding as DrillFinding } from "@azimuth/drills/findings/finding.ts";
import { legacyGuarantee, withLegacyFindingNames } from "@azimuth/drills/legacy-names.ts";
import { reportHtml } from "@azimuth/drills/report/report-html.ts";
import { startDrill, withSeed } from "@azimuth/drills/run-drill.ts";
import type { FaultSpec } from "@azimuth/faults/fault.ts";
import { seedMax } from "@azimuth/faults/catalog.ts";
import { isSeed } from "@azimuth/faults/parse-fault.ts";
import type { FetchJson } from "@azimuth/operator/http.ts";
import type { StartedCluster } from "@azimuth/local-cluster/local-cluster.ts";
import type { Finding, Verdict, VerdictOptions } from "../start-cluster.ts";

export interface WatchedTraffic {
  /** Gives the verdict's seed to a fault that chooses requests by chance. */
  seeded(fault: FaultSpec): FaultSpec;
  /** Ends what is broken, and gives the verdict. */
  judge(): Promise<Verdict>;
}

const drill: Drill = {
  name: "Test", description: "A test broke things while its application ran.", load: undefined,
  steadyMs: 0, steps: [], recoveryMs: 1_500, assertions: [{ kind: "findings", max: 0 }],
};

/** Resolves when everything that comes will be noted. */
export async function watchTraffic(
  fetchJson: FetchJson, { cluster }: StartedCluster, credentials: { accessKeyId: string; secretAccessKey: string },
  options: VerdictOptions,
): Promise<WatchedTraffic> {
  const chosen = { ...drill, ...readOptions(options) };
  let faults = 0;
  const service = { endpoint: cluster.endpoint, region: cluster.region, credentials };
  const outside = { clock: createRealClock(), random: createRealRandom(), fetchJson, runCommand: undefined };
  const worked = Promise.withResolvers<void>();
  const running = await new Promise<ReturnType<typeof startDrill>>((ready) => {
    const drilling = startDrill(depsOfCluster(outside, cluster, service), chosen, {
      meanwhile() {
        ready(drilling);
        return worked.promise;
      },
    });
  });
  return {
    seeded: (fault) => withSeed(fault, running.seed, faults++),
    async judge() {
      worked.resolve();
      return summaryOf(await running.verdict);
    },
  };
}

/** Throws one sentence for an invalid option. */
function readOptions({ seed, ignore = [] }: VerdictOptions): Pick<Drill, "seed" | "ignore"> {
  if (seed !== undefined && !isSeed(seed)) throw new Error(`"seed" is a whole number from 0 to ${seedMax}.`);
  const rules = [ignore].flat().map(parseIgnoreRule);
  const invalid = rules.find((rule) => typeof rule === "string");
  if (invalid !== undefined) throw new Error(`In "ignore", ${invalid}.`);
  return { seed, ignore: rules as readonly IgnoreRule[] };
}

function summaryOf(verdict: DrillVerdict): Verdict {
  const { outcome, why, seed, stats, faults, findings, warnings, guarantees } = verdict;
  const finding = ({ type, table, key, attributes, message, fix }: DrillFinding): Finding =>
    withLegacyFindingNames({ type, table, key, attributes, message, fix });
  return {
    outcome, why, seed, calls: stats.calls, failed: stats.failed, retried: stats.retried,
    longestOutageMs: stats.outages[0]?.ms ?? 0,
    faults: faults.map(({ fault, touched }) => ({ fault, touched })),
    mistakes: findings.map(finding), warnings: warnings.map(finding),
    promises: guarantees.map(legacyGuarantee),
    page: reportHtml(verdict),
  };
}
