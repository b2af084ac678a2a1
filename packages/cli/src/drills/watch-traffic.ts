// Records the traffic of a test's application and checks it when the test is done. This is the part of
// `cluster.verdict()` that runs in the child process that owns the cluster (keep-cluster.ts). It uses a drill (a chaos
// experiment) without steps, because the test itself injects the faults.
import { createRealClock } from "@azimuth/foundation/real-clock.ts";
import { createRealRandom } from "@azimuth/foundation/real-random.ts";
import { depsOfCluster } from "@azimuth/drills/cluster-deps.ts";
import type { Drill } from "@azimuth/drills/drill.ts";
import type { DrillVerdict } from "@azimuth/drills/drill-verdict.ts";
import type { IgnoreRule } from "@azimuth/drills/findings/finding.ts";
import { parseIgnoreRule } from "@azimuth/drills/findings/group-findings.ts";
import type { Finding as DrillFinding } from "@azimuth/drills/findings/finding.ts";
import { legacyGuarantee, withLegacyFindingNames } from "@azimuth/drills/legacy-names.ts";
import { reportHtml } from "@azimuth/drills/report/report-html.ts";
import { verdictText } from "@azimuth/drills/report/report-text.ts";
import { startDrill } from "@azimuth/drills/run-drill.ts";
import { withSeed } from "@azimuth/drills/run-steps.ts";
import type { FaultSpec } from "@azimuth/faults/fault.ts";
import { seedMax } from "@azimuth/faults/catalog.ts";
import { isSeed } from "@azimuth/faults/parse-fault.ts";
import type { FetchJson } from "@azimuth/operator/http.ts";
import type { StartedCluster } from "@azimuth/local-cluster/local-cluster.ts";
import type { Finding, Verdict, VerdictOptions } from "../start-cluster.ts";

export interface WatchedTraffic {
  /** Adds the verdict's seed to a fault that selects requests randomly. */
  seeded(fault: FaultSpec): FaultSpec;
  /** Ends all faults and returns the verdict: whether the traffic shows a bug. */
  verdict(): Promise<Verdict>;
}

const drill: Drill = {
  name: "Test", description: "A test injected faults while its application ran.", load: undefined,
  steadyMs: 0, steps: [], recoveryMs: 1_500, assertions: [{ kind: "findings", max: 0 }],
};

/** Resolves when recording has begun. */
export async function watchTraffic(
  fetchJson: FetchJson, { cluster }: StartedCluster, credentials: { accessKeyId: string; secretAccessKey: string },
  options: VerdictOptions,
): Promise<WatchedTraffic> {
  const chosen = { ...drill, ...readOptions(options) };
  let faults = 0;
  const service = { endpoint: cluster.endpoint, region: cluster.region, credentials };
  const outside = { clock: createRealClock(), random: createRealRandom(), fetchJson, runCommand: undefined };
  const finished = Promise.withResolvers<void>();
  const running = await new Promise<ReturnType<typeof startDrill>>((ready) => {
    const started = startDrill(depsOfCluster(outside, cluster, service), chosen, {
      meanwhile() {
        ready(started);
        return finished.promise;
      },
    });
  });
  return {
    seeded: (fault) => withSeed(fault, running.seed, faults++),
    async verdict() {
      finished.resolve();
      return summaryOf(await running.verdict);
    },
  };
}

/** Throws an Error for an invalid option. */
function readOptions({ seed, ignore = [] }: VerdictOptions): Pick<Drill, "seed" | "ignore"> {
  if (seed !== undefined && !isSeed(seed)) throw new Error(`"seed" is a whole number from 0 to ${seedMax}.`);
  const rules = [ignore].flat().map(parseIgnoreRule);
  const invalid = rules.find((rule) => typeof rule === "string");
  if (invalid !== undefined) throw new Error(`In "ignore", ${invalid}.`);
  return { seed, ignore: rules as readonly IgnoreRule[] };
}

function summaryOf(verdict: DrillVerdict): Verdict {
  const { outcome, why, seed, stats, faults, findings, warnings, guarantees, regions } = verdict;
  const { retries, timedOut, stillWaiting } = verdict.resilience;
  const waitsMs = [timedOut, stillWaiting].flatMap((waits) => waits?.longestMs ?? []);
  const finding = ({ type, table, key, attributes, message, fix }: DrillFinding): Finding =>
    withLegacyFindingNames({ type, table, key, attributes, message, fix });
  return {
    outcome, why, seed, calls: stats.calls, failed: stats.failed, retried: stats.retried,
    longestOutageMs: stats.outages[0]?.ms ?? 0,
    retryAmplification: retries?.factor ?? null,
    longestUnansweredMs: waitsMs.length === 0 ? null : Math.max(...waitsMs),
    faults: faults.map(({ fault, touched }) => ({ fault, touched })),
    findings: findings.map(finding), warnings: warnings.map(finding),
    guarantees: guarantees.map(({ name, result, message }) => ({ name, result, message })),
    ...(regions && { regions }),
    mistakes: findings.map(finding), promises: guarantees.map(legacyGuarantee),
    text: verdictText(verdict, { colour: false }).trim(), page: reportHtml(verdict),
  };
}
