// Runs the other readings of what an experiment leaves unknown, and leads with the condition if they disagree on
// whether the table throttles. An all-clear must hold in every unfavourable reading and the worst placement of the
// keys, and an alarm in the favourable reading and the best placement.
import { rankPlacements } from "@azimuth/simulation/capacity-model/rank-placements.ts";
import type { ModelInput } from "@azimuth/simulation/capacity-model/types.ts";
import { shareText } from "../capacity-plan/input-text.ts";
import type { CapacityPoint } from "../capacity-plan/plan-capacity.ts";
import {
  withReading, type Condition, type FavourableReading, type Reading, type UnfavourableReading,
} from "../capacity-plan/readings.ts";
import { allClear, answerOf, type Answer } from "./answer.ts";
import { isClear, isWorse, performModelRun, throttledShare, type ModelRun } from "./model-run.ts";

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

/** The readings whose cause is given in full, if the input itself has none. Others get only their condition. */
const explainedMax = 2;

/** Returns the run of the input in the median placement, the run that throttles most, and the answer. */
export function answerPoint(point: CapacityPoint, seed: number) {
  const placements = rankPlacements(point.input);
  const input = { ...point.input, seed, placement: placements.median };
  const run = performModelRun(input);
  const placed = (placement: number): ModelRun =>
    (placement === input.placement ? run : performModelRun({ ...input, placement }));
  const [lucky, unlucky] = [isClear(run) ? run : placed(placements.best), placed(placements.worst)];
  const risks = point.unfavourable.map((reading) => ({ reading, other: runReadings(input, [reading], "worst") }))
    .filter(({ other }) => isWorse(other, unlucky) && isWorse(other, run));
  const worse = risks.map(({ reading, other }, at) => riskFinding(reading, other, isClear(run) && at < explainedMax));
  const { answer, causes } = answerOf(input, run);

  const leading = isClear(run) ? [...worse] : doubtFindings(input, isClear(lucky) ? [] : point.favourable);
  const isLuck = isClear(lucky) && !(isClear(run) && isClear(unlucky));
  if (isLuck) leading.push(placementFinding(placements.overloaded, isClear(run) ? unlucky : undefined));
  const following = [...(isClear(run) ? [] : worse), ...pastFindings(run, point.otherPast)];
  if (!isClear(run) && isWorse(unlucky, lucky)) following.push(rangeFinding([lucky, run, unlucky]));
  const plainVerdict = isClear(run) ? "clear" : "throttled";
  const result: ConditionalAnswer = {
    causes, verdict: leading.length > 0 ? "conditional" : plainVerdict,
    dependsOn: [...new Set([...leading, ...following].flatMap(({ fields }) => fields))],
    answer: [...new Set([
      ...leading.flatMap(({ sentences }) => sentences), ...(leading.length > 0 ? afterCondition(answer) : answer),
      ...following.flatMap(({ sentences }) => sentences),
    ])],
  };
  const worst = [run, lucky, unlucky, ...risks.map(({ other }) => other)]
    .reduce((one, other) => (throttledShare(other.periods) > throttledShare(one.periods) ? other : one));
  return { run, worst, answer: result };
}

function runReadings(input: ModelInput, readings: readonly Reading[], luck: "best" | "median" | "worst"): ModelRun {
  const changed = readings.reduce<ModelInput>(withReading, input);
  return performModelRun({ ...changed, placement: rankPlacements(changed)[luck] });
}

function riskFinding(reading: UnfavourableReading, run: ModelRun, isExplained: boolean): Finding {
  const { limit, hotKeys, conditions } = reading;
  const all = [...hotKeys, ...conditions];
  let lead = `Throttles if ${clausesText(all, "and")}`;
  if (run.causes.length === 0) lead = `Writes fail if ${clausesText(hotKeys.length > 0 ? hotKeys : all, "and")}`;
  else if (run.causes.some(({ kind }) => kind === "hot-key")) {
    lead = `Throttles above ${limit}, if ${clausesText(conditions, "and") || "any gets that many"}`;
  }
  const { sentences, fields } = settled(lead, all);
  return { fields, sentences: isExplained ? [...sentences, `At worst, ${mainCauseText(run)}`] : sentences };
}

/** Returns the assumptions without which nothing is throttled, if there are any. */
function doubtFindings(input: ModelInput, readings: readonly FavourableReading[]): Finding[] {
  const clears = (chosen: readonly Reading[]): boolean =>
    chosen.length > 0 && isClear(runReadings(input, chosen, "best"));
  if (!clears(readings)) return [];
  const necessary = readings.length === 1 ? readings : readings.filter((reading) => clears([reading]));
  if (necessary.length > 0) return [settled(`Throttles if ${clausesText(necessary, "and")}`, necessary)];
  let sufficient = readings;
  for (const reading of readings) {
    const others = sufficient.filter((other) => other !== reading);
    if (clears(others)) sufficient = others;
  }
  return [settled(`Throttles if ${clausesText(sufficient, "or")}`, sufficient)];
}

function placementFinding(overloaded: number, worst: ModelRun | undefined): Finding {
  const odds = overloaded === 1 ? ""
    : `, as in ${shareText(overloaded)} of random placements before any split for heat`;
  const lead = `Throttles if DynamoDB's hash puts too many busy keys into one partition${odds}. ` +
    "More shards or pre-warming make such a placement less likely.";
  return { fields: [], sentences: worst ? [lead, `At worst, ${mainCauseText(worst)}`] : [lead] };
}

function rangeFinding(runs: readonly ModelRun[]): Finding {
  const shares = runs.map(({ periods }) => throttledShare(periods));
  const range = `${shareText(Math.min(...shares))} to ${shareText(Math.max(...shares))}`;
  return { fields: [], sentences: [`Other placements of the keys in partitions throttle ${range} of all requests.`] };
}

/** Says so if the answer would be the opposite for a new load, or for one that the table already has. */
function pastFindings(run: ModelRun, reading: Reading | undefined): readonly Finding[] {
  if (reading === undefined) return [];
  const isNewer = run.input.traffic
    .some(({ previousPeak = 0 }, at) => previousPeak > (reading.traffic?.[at]?.previousPeak ?? 0));
  if (isNewer !== isClear(run)) return [];
  const other = runReadings(run.input, [reading], "median");
  if (isClear(other) === isClear(run)) return [];
  const sentence = isNewer
    ? 'This assumes that the table already has its initial load. If that load is new, give "existing: false" in table.'
    : 'This assumes that the load is new. If the table already has it, give "existing: true" in table.';
  return [{ fields: ["table.existing"], sentences: [sentence] }];
}

function afterCondition([first = "", ...rest]: readonly string[]): readonly string[] {
  if (first !== allClear) return [`In that case, ${lowerFirst(first)}`, ...rest];
  return ["The favourable case, which the measures and plots show, has no throttling.", ...rest];
}

function settled(lead: string, conditions: readonly Condition[]): Finding {
  const fields = [...new Set(conditions.map(({ field }) => field))];
  return { fields, sentences: [`${lead}. Give ${new Intl.ListFormat("en-GB").format(fields)} to settle this.`] };
}

function clausesText(conditions: readonly Condition[], conjunction: "and" | "or"): string {
  return conditions.map(({ clause }) => clause).join(` ${conjunction} `);
}

function mainCauseText(run: ModelRun): string {
  return lowerFirst(answerOf(run.input, run).answer[0] ?? "");
}

function lowerFirst(sentence: string): string {
  return sentence.charAt(0).toLowerCase() + sentence.slice(1);
}
