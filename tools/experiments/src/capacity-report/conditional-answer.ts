// Runs the other readings of what an experiment leaves unknown, and leads with the condition if they disagree on
// whether the table throttles. An all-clear must hold in every unfavourable reading and the worst placement of the
// keys, and an alarm in the favourable reading and the best placement. A condition names only what the throttling
// needs, and the answer also names what would throttle if that condition were false.
import { valueText } from "@azimuth/runs/measures/units.ts";
import { rankPlacements } from "@azimuth/simulation/capacity-model/rank-placements.ts";
import type { ModelInput } from "@azimuth/simulation/capacity-model/types.ts";
import type { HeavierReadings } from "../capacity-plan/heavier-readings.ts";
import { secondsText, shareText } from "../capacity-plan/input-text.ts";
import type { CapacityPoint } from "../capacity-plan/plan-capacity.ts";
import type { Alternative, Condition, Reading } from "../capacity-plan/readings.ts";
import { allClear, answerOf, type Answer } from "./answer.ts";
import { isClear, isWorse, performModelRun, runReadings, throttledShare, type ModelRun } from "./model-run.ts";
import { fewestOf, riskOf, type Candidate, type Risk, type Trigger } from "./risks.ts";

export interface ConditionalAnswer extends Answer {
  readonly verdict: "clear" | "throttled" | "conditional";
  /** The fields on which the answer depends. */
  readonly dependsOn: readonly string[];
}

/** Sentences on another reading, and the fields that settle it. */
interface Finding {
  readonly sentences: readonly string[];
  readonly fields: readonly string[];
}

/** The runs of the input in the median, the best and the worst placement. */
interface PlacedRuns {
  readonly run: ModelRun;
  readonly lucky: ModelRun;
  readonly unlucky: ModelRun;
  /** The share of the placements that overload a partition. */
  readonly overloaded: number;
}

interface Judgement {
  readonly verdict: ConditionalAnswer["verdict"];
  readonly findings: readonly Finding[];
  readonly risks: readonly Risk[];
}

/** The readings whose cause is given in full, if the input itself has none. Others get only their condition. */
const explainedMax = 2;

/** Returns the run of the input in the median placement, the run that throttles most, and the answer. */
export function answerPoint(point: CapacityPoint, seed: number) {
  const placements = rankPlacements(point.input);
  const input = { ...point.input, seed, placement: placements.median };
  const run = performModelRun(input);
  const placed = (placement: number): ModelRun =>
    placement === input.placement ? run : performModelRun({ ...input, placement });
  const [lucky, unlucky] = [isClear(run) ? run : placed(placements.best), placed(placements.worst)];
  const { answer, causes } = answerOf(input, run);
  const judge = isClear(run) ? judgeAllClear : judgeAlarm;
  const { verdict, findings, risks } = judge(point, { run, lucky, unlucky, overloaded: placements.overloaded }, answer);
  const result: ConditionalAnswer = {
    causes,
    verdict,
    dependsOn: [...new Set(findings.flatMap(({ fields }) => fields))],
    answer: [
      ...new Set(findings.flatMap(({ sentences }) => sentences)),
      ...(isClear(run) && point.averagedSeconds > 1 ? [averagesText(point.averagedSeconds)] : []),
    ],
  };
  const worst = [run, lucky, unlucky, ...risks.map((risk) => risk.run)].reduce((one, other) =>
    throttledShare(other.periods) > throttledShare(one.periods) ? other : one,
  );
  return { run, worst, answer: result };
}

function averagesText(seconds: number): string {
  return (
    `This holds for averages over ${secondsText(seconds)}, which are all that the rates show. ` +
    "A shorter burst may be throttled."
  );
}

function judgeAllClear(point: CapacityPoint, runs: PlacedRuns, answer: readonly string[]): Judgement {
  const {
    run: { input },
    unlucky,
    overloaded,
  } = runs;
  const { premises, heavier } = point;
  let risks = candidatesOf(point).flatMap((candidate) => {
    const worse = riskOf(candidate, { input, luck: "worst", counts: (run) => isWorse(run, unlucky) });
    // If a placement alone throttles, a reading may throttle no more than that, but in any placement.
    const other = isClear(unlucky) ? undefined : riskWithout([], candidate, input);
    return other === undefined ? (worse ?? []) : { ...other, run: worse?.run ?? other.run };
  });
  if (risks.length === 0 && isClear(unlucky)) risks = jointRisks(input, heavier);
  const conditions = risks.flatMap((risk, at) => [
    ...riskFindings(risk, "Throttles"),
    stated(at < explainedMax ? [`At worst, ${mainCauseText(risk.run)}`] : []),
  ]);
  if (!isClear(unlucky)) conditions.push(placementFinding(overloaded, unlucky));
  if (conditions.length > 0) {
    const findings = [...conditions, stated(afterCondition(answer)), ...premiseFindings(premises)];
    return { verdict: "conditional", risks, findings };
  }
  const assumed = [...premises, ...sizeConditions(input, heavier)];
  if (assumed.length === 0) return { verdict: "clear", risks, findings: [stated(answer)] };
  const lead = settled(`No request is throttled if ${clausesText(assumed, "and")}`, assumed);
  return { verdict: "conditional", risks, findings: [lead, stated(answer.slice(1))] };
}

function judgeAlarm(point: CapacityPoint, runs: PlacedRuns, answer: readonly string[]): Judgement {
  const { run, lucky, unlucky, overloaded } = runs;
  const { input } = run;
  const doubt = isClear(lucky)
    ? { finding: placementFinding(overloaded), readings: [] }
    : doubtOf(input, point.favourable);
  const counts = (other: ModelRun): boolean => isWorse(other, unlucky) && isWorse(other, run);
  const [risks, notes]: [Risk[], Finding[]] = [[], []];
  for (const candidate of candidatesOf(point)) {
    const worse = riskOf(candidate, { input, luck: "worst", counts });
    const other = doubt && riskWithout(doubt.readings, candidate, input);
    if (worse !== undefined) risks.push(worse);
    if (other !== undefined) notes.push(...riskFindings(other, "Even otherwise, requests are throttled"));
    else if (worse !== undefined) notes.push(...riskFindings(worse, "More requests are throttled"));
  }
  notes.push(...pastFindings(input, point.asExisting));
  if (isWorse(unlucky, lucky)) notes.push(rangeFinding([lucky, run, unlucky]));
  const premises = point.premises.filter(({ isOfAlarm }) => isOfAlarm);
  if (doubt !== undefined) notes.push(...premiseFindings(premises));
  const lead =
    doubt?.finding ??
    (premises.length > 0 ? settled(`Throttles if ${clausesText(premises, "and")}`, premises) : undefined);
  if (lead === undefined) return { verdict: "throttled", risks, findings: [stated(answer), ...notes] };
  return { verdict: "conditional", risks, findings: [lead, stated(afterCondition(answer)), ...notes] };
}

function throttles(run: ModelRun): boolean {
  return !isClear(run);
}

function candidatesOf({ unfavourable, heavier }: CapacityPoint): readonly Candidate[] {
  return [...unfavourable, ...heavier.alternatives.map((alternative) => ({ parts: [alternative] }))];
}

/** Returns how the candidate throttles although the doubted assumptions are false, unless it only restates one. */
function riskWithout(doubts: readonly Alternative[], candidate: Candidate, input: ModelInput): Risk | undefined {
  const isDoubted = ({ field }: Condition): boolean => doubts.some((doubt) => doubt.field === field);
  if (candidate.limit === undefined && candidate.parts.every(isDoubted)) return undefined;
  return riskOf(candidate, { input, before: doubts, luck: "best", counts: throttles });
}

/** Returns the first combination of heavier loads and unfavourable keys that throttles. */
function jointRisks(input: ModelInput, { alternatives, keys }: HeavierReadings): Risk[] {
  const assumedKeys: Candidate = { parts: [] };
  for (const { parts, premises = [] } of alternatives.length > 1 ? [assumedKeys, ...keys] : keys) {
    const risk = riskOf({ parts: [...alternatives, ...parts], premises }, { input, luck: "worst", counts: throttles });
    if (risk !== undefined) return [risk];
  }
  return [];
}

/** Names the largest tried size at which no reading throttles, unless that is the largest that DynamoDB allows. */
function sizeConditions(input: ModelInput, { alternatives, sizes }: HeavierReadings): readonly Condition[] {
  const first = sizes.findIndex((size) =>
    [...size.keys, { parts: [] }].some(({ parts }) =>
      throttles(runReadings(input, [...alternatives, size, ...parts], "worst")),
    ),
  );
  if (first === -1) return [];
  const clause = `an item has at most ${valueText("bytes", sizes[first - 1]?.bytes ?? input.table.itemBytes)}`;
  return [{ clause, field: "table.itemSize" }];
}

/** Gives the triggers that have the same effect one sentence, in which they are alternatives. */
function riskFindings({ limit, premises = [], triggers }: Risk, verb: string): readonly Finding[] {
  const isAboveLimit = ({ run }: Trigger): boolean =>
    limit !== undefined && run.causes.some(({ kind }) => kind === "hot-key");
  const leadOf = (trigger: Trigger): string => {
    if (trigger.run.causes.length === 0) return "Writes fail if";
    return isAboveLimit(trigger) ? `${verb} above ${limit}, if` : `${verb} if`;
  };
  return [...Map.groupBy(triggers, leadOf)].map(([lead, group]) => {
    const texts = group.map((trigger) => {
      const named = trigger.parts.filter(({ role }) => role !== "hot-key" || !isAboveLimit(trigger));
      return clausesText([...named, ...premises], "and") || "any gets that many";
    });
    const separator = texts.some((text) => text.includes(" and ")) ? ", or if " : " or ";
    return settled(`${lead} ${texts.join(separator)}`, [...group.flatMap(({ parts }) => parts), ...premises]);
  });
}

/** Returns the assumptions without which nothing is throttled, if there are any. */
function doubtOf(input: ModelInput, all: readonly Alternative[]) {
  const clears = (chosen: readonly Reading[]): boolean =>
    chosen.length > 0 && isClear(runReadings(input, chosen, "best"));
  if (!clears(all)) return undefined;
  const necessary = all.length === 1 ? all : all.filter((reading) => clears([reading]));
  const readings = necessary.length > 0 ? necessary : fewestOf(all, clears);
  const clauses = clausesText(readings, necessary.length > 0 ? "and" : "or");
  return { finding: settled(`Throttles if ${clauses}`, readings), readings };
}

function premiseFindings(premises: readonly Condition[]): readonly Finding[] {
  return premises.length === 0 ? [] : [settled(`This assumes that ${clausesText(premises, "and")}`, premises)];
}

function placementFinding(overloaded: number, worst?: ModelRun): Finding {
  const odds =
    overloaded === 1 ? "" : `, as in ${shareText(overloaded)} of random placements before any split for heat`;
  const lead =
    `Throttles if DynamoDB's hash puts too many busy keys into one partition${odds}. ` +
    "More shards or pre-warming make such a placement less likely.";
  return { fields: [], sentences: worst ? [lead, `In the worst placement, ${mainCauseText(worst)}`] : [lead] };
}

function rangeFinding(runs: readonly ModelRun[]): Finding {
  const shares = runs.map(({ periods }) => throttledShare(periods));
  const range = `${shareText(Math.min(...shares))} to ${shareText(Math.max(...shares))}`;
  return { fields: [], sentences: [`Other placements of the keys in partitions throttle ${range} of all requests.`] };
}

/** Says so if a table that already has the load would not throttle. */
function pastFindings(input: ModelInput, asExisting: Reading | undefined): readonly Finding[] {
  if (asExisting === undefined || !isClear(runReadings(input, [asExisting], "median"))) return [];
  const sentence = 'This assumes that the load is new. If the table already has it, give "existing: true" in table.';
  return [{ fields: ["table.existing"], sentences: [sentence] }];
}

function afterCondition([first = "", ...rest]: readonly string[]): readonly string[] {
  if (first !== allClear) return [`In that case, ${lowerFirst(first)}`, ...rest];
  return ["The plotted run, with the given or assumed values and the median placement, has no throttling.", ...rest];
}

function stated(sentences: readonly string[]): Finding {
  return { fields: [], sentences };
}

function settled(lead: string, conditions: readonly Condition[]): Finding {
  const fields = [...new Set(conditions.map(({ field }) => field))];
  return { fields, sentences: [`${lead}. Give ${new Intl.ListFormat("en-GB").format(fields)} to settle this.`] };
}

function clausesText(conditions: readonly Condition[], conjunction: "and" | "or"): string {
  return [...new Set(conditions.map(({ clause }) => clause))].join(` ${conjunction} `);
}

function mainCauseText(run: ModelRun): string {
  return lowerFirst(answerOf(run.input, run).answer[0] ?? "");
}

function lowerFirst(sentence: string): string {
  return sentence.charAt(0).toLowerCase() + sentence.slice(1);
}
