// Runs one fault during a manual drill of the console, beside the independent client, and lists each difference between
// the two. The header comes from the page's own module.
import { setTimeout as wait } from "node:timers/promises";
import type { ClusterHistory, ClusterNow } from "@azimuth/console/cluster-watch.ts";
import { pictureOf } from "@azimuth/console/page/cluster/picture.ts";
import type { DrillVerdict } from "@azimuth/drills/judge/drill-verdict.ts";
import { recentSeconds } from "@azimuth/operator/availability/assess-availability.ts";
import { outageText } from "@azimuth/drills/measure/calls/outages.ts";
import { until } from "../../wait.ts";
import type { Case, Controls } from "./cases.ts";
import { witnessTable, type Witness } from "./sdk-client.ts";

export interface CaseResult {
  readonly summary: string;
  readonly differences: readonly string[];
}

const headerLimitMs = 10_000;
/** The header counts a failed request for its whole window, and a router can take 5 s to fail one. */
const recoveryLimitMs = recentSeconds * 1_000 + 7_000;
const outageToleranceMs = 2_000;
const shareTolerancePoints = 10;
const steadyMs = 3_500;
const startsMax = 5;
const pollMs = 500;
const stateBySuccesses = { all: "available", some: "partial", none: "unavailable" } as const;

export async function runCase(controls: Controls, fault: Case, startWitness: () => Witness): Promise<CaseResult> {
  const { api } = controls;
  await startDrill(controls);
  const witness = startWitness();
  await untilShown(controls, "the client succeeds", () => witness.successes(0, Infinity) !== "none");
  const began = Date.now();
  const undo = await fault.inject(controls);
  const { header, differences } = await compareHeader(controls, fault, witness).finally(undo);
  const endedAt = Date.now();
  await untilShown(controls, "the client succeeds", () => witness.successes(endedAt, Infinity) !== "none");
  const recoveredAt = Date.now();
  await untilShown(controls, "the header has recovered", ({ status }) => status.availability?.state === "available");
  if (Date.now() - recoveredAt > recoveryLimitMs)
    differences.push(`the header recovered ${Date.now() - recoveredAt} ms late`);
  await untilShown(
    controls,
    "all writes succeed",
    () => !fault.partial || witness.successes(Date.now() - 3_000, Date.now() - 1_000) === "all",
  );
  await api("drills/check", {}).catch(() => differences.push("the drill had ended by itself"));
  const { verdict } = await api<{ verdict: DrillVerdict }>("drills/verdict", {});
  witness.stop();
  await untilGreen(controls);
  const outages = fault.partial
    ? comparePartialOutage(verdict, witness, fault.partial)
    : compareOutages(verdict, witness);
  differences.push(...outages.differences);
  if (witness.failed > 10 && verdict.stats.failed === 0) differences.push("the report has no failed call");
  differences.push(...(await compareRecords(controls, fault, { began, verdict })));
  return { summary: `${outages.summary}; "${header}"`, differences };
}

/** The worst partition is unavailable for at least as long as all writes stop, and at most as long as any is affected. */
function compareOutages({ stats, faults }: DrillVerdict, { outageMs, disruption }: Witness): CaseResult {
  const reported = [stats.outages[0]?.ms ?? 0, ...faults.flatMap(({ outside }) => outside?.outageMs ?? [])].map(
    Math.round,
  );
  const msMax = stats.outages[0]?.operations === undefined ? outageMs : Math.max(outageMs, disruption.ms);
  const agrees = reported.every((ms) => ms >= outageMs - outageToleranceMs && ms <= msMax + outageToleranceMs);
  return {
    summary: `outage ${reported.join(" and ")} ms, the client's ${outageMs} ms, or ${disruption.ms} ms for some writes`,
    differences: agrees ? [] : ["the outages differ"],
  };
}

function comparePartialOutage(
  { stats }: DrillVerdict,
  { disruption: { ms, percent } }: Witness,
  sentence: RegExp,
): CaseResult {
  const outage = stats.outages.find(({ table }) => table === witnessTable) ?? { table: witnessTable, ms: 0, since: 0 };
  return {
    summary: `${outageText(outage)} (${Math.round(outage.ms)} ms), the client's ${percent}% for ${ms} ms`,
    differences: [
      Math.abs(outage.ms - ms) > outageToleranceMs && "the outages differ",
      Math.abs((outage.keysPercent ?? 100) - percent) > shareTolerancePoints && "the shares differ",
      !sentence.test(outageText(outage)) && `the outage does not match ${sentence}`,
    ].filter((difference) => difference !== false),
  };
}

/** A drill ends by itself if the machine stalls during its steady state. */
async function startDrill(controls: Controls): Promise<void> {
  for (let attempt = 1; ; attempt++) {
    await controls.api("drills", { load: "counter", perSecond: 5 });
    await untilShown(controls, "the load runs", ({ drill }) => drill?.phase !== "preparing");
    await wait(steadyMs);
    if ((await controls.api<ClusterNow>("now")).drill?.phase === "steady") return;
    const { text } = await controls.api<{ text: string }>("drills/verdict", {});
    if (attempt === startsMax) throw new Error(text);
  }
}

export function untilGreen(controls: Controls): Promise<void> {
  return untilShown(controls, "the header is green", (now) => pictureOf(now).summary.severity === "good");
}

/** Polls as the page does, and judges the header that it shows at the limit. One that counts failures has the later limit. */
async function compareHeader({ api }: Controls, fault: Case, witness: Witness) {
  const began = Date.now();
  let limit = began;
  let shown = await api<ClusterNow>("now");
  for (const limitMs of [headerLimitMs, recoveryLimitMs]) {
    limit = began + limitMs;
    while (Date.now() < limit) {
      await wait(pollMs);
      const next = await api<ClusterNow>("now");
      if (Date.now() <= limit) shown = next;
    }
    if (!shown.status.availability?.sentence.includes(`in the last ${recentSeconds} s`)) break;
  }
  const { text, severity } = pictureOf(shown).summary;
  const successes = witness.successes(limit - 4_000, limit - 2_000);
  const differences: string[] = [];
  if (
    shown.status.availability?.state !== (fault.state ?? stateBySuccesses[successes]) ||
    (severity === "bad") === (successes === "all")
  ) {
    differences.push(`${successes} of the client's writes succeeded`);
  }
  if (!fault.header.test(text)) differences.push(`the header does not match ${fault.header}`);
  return { header: text, differences };
}

async function compareRecords(
  { api, run }: Controls,
  { outside, down = [], partial }: Case,
  { began, verdict }: { began: number; verdict: DrillVerdict },
): Promise<readonly string[]> {
  const differences: string[] = [];
  const { outsideFaults, faults } = await api<ClusterHistory>("history");
  const isOfCase = ({ ended }: { ended: number | null }): boolean => (ended ?? Infinity) > began;
  // A process that starts much more slowly than the rest of its zone has a further fault.
  const late = outsideFaults.filter((fault) => isOfCase(fault) && fault.splitFrom !== undefined && down.length > 1);
  const listed = {
    timeline: outsideFaults.filter((fault) => isOfCase(fault) && !late.includes(fault)),
    report: verdict.faults.flatMap(({ outside: found, fault }) =>
      found && !late.some(({ sentence }) => sentence === fault) ? [{ cause: found.cause, sentence: fault }] : [],
    ),
  };
  for (const [place, found] of Object.entries(listed)) {
    const isRight =
      found.length === (outside ? 1 : 0) &&
      found.every(({ cause, sentence }) => cause === outside?.cause && outside.sentence.test(sentence));
    if (!isRight)
      differences.push(`the ${place} has the outside faults [${found.map(({ sentence }) => sentence).join("; ")}]`);
  }
  for (const sentences of [
    verdict.faults.map(({ fault }) => fault),
    faults.filter(isOfCase).map(({ sentence }) => sentence),
  ]) {
    if (new Set(sentences).size < sentences.length)
      differences.push(`a fault is listed twice: ${sentences.join("; ")}`);
  }
  // Which nodes a partial outage stops depends on the placement.
  if (partial) return differences;
  const log = await run(`docker compose logs --since ${new Date(began).toISOString()} console`);
  const lines = (log.match(/[\w-]+ is (down|back)(?=")/g) ?? []).toSorted().join();
  if (
    lines !==
    down
      .flatMap((name) => [`${name} is down`, `${name} is back`])
      .toSorted()
      .join()
  ) {
    differences.push(`the log has [${lines}]`);
  }
  return differences;
}

async function untilShown({ api }: Controls, what: string, isTrue: (now: ClusterNow) => boolean): Promise<void> {
  let now: ClusterNow;
  await until(
    () => `${what}: ${pictureOf(now).summary.text}`,
    async () => {
      now = await api<ClusterNow>("now");
      return isTrue(now);
    },
    { pollMs },
  );
}
