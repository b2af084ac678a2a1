// The state of the open challenge: its answer, its check in a worker, and the run that the timeline shows for it.
import { confirmed } from "@azimuth/console/page/components/confirm.tsx";
import { scenarioOf, startingAnswer } from "../src/challenges/answer.ts";
import { parseChallenge, type Challenge } from "../src/challenges/challenge.ts";
import type { CheckResult } from "../src/challenges/check-answer.ts";
import type { Judgement } from "../src/challenges/goals.ts";
import { parseStudent, variantOf } from "../src/challenges/variant.ts";
import { parseScenario, type Scenario } from "../src/group/scenario.ts";
import type { KeyRun } from "../src/keys/run-workload.ts";
import { ExperimentError } from "../src/run/experiment.ts";
import { reviewChallenges } from "./challenge-review.tsx";
import type { CheckerReport } from "./checker.ts";
import { adoptFile, fetchFile, forgetFile, keptFile, type OwnChallenges } from "./own-challenges.ts";
import { save, savedWork } from "./saved-work.ts";
import { bundled, change, sendCommand } from "./store.ts";

const builtIn = bundled.challenges.map(parseChallenge);
/** The built-in challenges, and then a teacher's own. */
export const challenges = [...builtIn];

export const work = {
  own: undefined as OwnChallenges | undefined,
  open: undefined as Challenge | undefined,
  /** The number of runs of the check in progress. */
  runs: undefined as number | undefined,
  result: undefined as CheckResult | undefined,
  /** The goal whose run the timeline shows. */
  shown: undefined as Judgement | undefined,
  /** The run of the key that was checked last. */
  keyRun: undefined as KeyRun | undefined,
};

/** The time at which a run without faults is opened. Its write and its read have ended by then. */
const previewAtMs = 200;
let checker: Worker | undefined;

setOwn(keptFile(builtIn));
// The page waits for this file, because the URL may name one of its challenges.
const hosted = new URLSearchParams(location.search).get("challenges");
if (hosted !== null) await loadOwn(hosted, fetchFile(hosted));

/** Adds the challenges of a file in place of the previous file's, reviews them, and opens the first. */
export async function openChallengeFile(file: File): Promise<void> {
  const own = await loadOwn(file.name, file);
  if (own === undefined) return;
  reviewChallenges(own.challenges);
  openChallenge(own.challenges[0] as Challenge);
}

export function removeChallengeFile(): void {
  forgetFile();
  reviewChallenges([]);
  setOwn(undefined);
  change({});
}

async function loadOwn(file: string, content: Blob | Promise<Blob>): Promise<OwnChallenges | undefined> {
  try {
    setOwn(await adoptFile(file, await content, builtIn));
    return work.own;
  } catch (error) {
    if (!(error instanceof ExperimentError)) throw error;
    // The page's first command would clear an earlier notice.
    setTimeout(() => change({ notice: error.message }));
    return undefined;
  }
}

function setOwn(own: OwnChallenges | undefined): void {
  work.own = own;
  challenges.splice(builtIn.length, Infinity, ...(own?.challenges ?? []));
}

export function openChallenge(challenge: Challenge): void {
  history.replaceState(null, "", `#challenge=${challenge.name}`);
  leaveChallenge();
  work.open = challenge;
  if (challenge.kind === "key") {
    // A key has no timeline. A new, paused run ends whatever lesson or run was open.
    sendCommand({ kind: "start", settings: {} });
    sendCommand({ kind: "pause" });
  } else if (!preview(challenge, answerTo(challenge))) preview(challenge, startingAnswer(challenge));
}

export function leaveChallenge(): void {
  cancelCheck();
  work.open = work.result = work.shown = work.keyRun = undefined;
}

export function answerTo(challenge: Challenge): unknown {
  const { drafts, answers } = savedWork();
  return drafts[challenge.name] ?? answers[challenge.name] ?? startingAnswer(challenge);
}

/** Stores an answer that has not been checked. Beside a kept answer it is a draft. */
export function setAnswer({ name }: Challenge, answer: unknown): void {
  const { answers, drafts, kept } = savedWork();
  cancelCheck();
  work.result = undefined;
  if (!kept.includes(name)) return save({ answers: { ...answers, [name]: answer } });
  const isChanged = JSON.stringify(answer) !== JSON.stringify(answers[name]);
  save({ drafts: { ...drafts, [name]: isChanged ? answer : undefined } });
}

/** Returns to the kept answer, if the student agrees. */
export async function discardDraft(challenge: Challenge): Promise<void> {
  const text = "Your changes since the answer that is handed in will be lost.";
  if (!(await confirmed({ title: "Discard your draft?", text, action: "Discard" }))) return;
  setAnswer(challenge, savedWork().answers[challenge.name]);
  check(challenge);
}

/** Sets the student's name. It selects the variant of each run to break, so those must be checked again. */
export function setStudent(typed: string): void {
  const student = orNotice(() => parseStudent(typed));
  if (student === undefined || student === savedWork().student) return;
  const { student: before, passed, answers } = savedWork();
  const kept = challenges.filter(({ name, kind }) => kind !== "break" && passed.includes(name));
  if (work.open === undefined) change({ notice: "" });
  save({ student, passed: kept.map(({ name }) => name) });
  if (work.open !== undefined) openChallenge(work.open);
  const isLost = (challenge: Challenge): boolean =>
    challenge.kind === "break" &&
    ownRun(challenge, before, answers[challenge.name]) !== undefined &&
    ownRun(challenge, student, answers[challenge.name]) === undefined;
  if (!challenges.some(isLost)) return;
  change({ notice: `Your runs to break hold only for the name ${before}. Enter it again, or make new ones.` });
}

/** Shows an answer's own run. Returns whether the answer is valid. */
export function preview(challenge: Challenge, answer: unknown): boolean {
  const scenario = ownRun(challenge, savedWork().student, answer);
  if (scenario === undefined) return false;
  work.shown = undefined;
  sendCommand({ kind: "open-scenario", scenario, at: previewAtMs });
  return true;
}

function ownRun(challenge: Challenge, student: string, answer: unknown): Scenario | undefined {
  if (challenge.kind === "key") return undefined;
  try {
    return parseScenario(scenarioOf(challenge, variantOf(challenge, student, answer), answer));
  } catch (error) {
    if (error instanceof ExperimentError) return undefined;
    throw error;
  }
}

export function check(challenge: Challenge): void {
  const answer = answerTo(challenge);
  setAnswer(challenge, answer);
  const worker = (checker = new Worker("checker.js", { type: "module" }));
  worker.addEventListener("error", ({ message = "checker.js was not loaded" }) => {
    cancelCheck();
    change({ notice: `The check did not run: ${message}` });
  });
  worker.addEventListener("message", ({ data }: MessageEvent<CheckerReport>) => {
    if (worker !== checker) return;
    if (typeof data === "number") work.runs = data;
    else finishCheck(challenge, answer, data);
    change({});
  });
  worker.postMessage({ challenge, student: savedWork().student, answer });
  work.runs = 0;
  change({});
}

function finishCheck(challenge: Challenge, answer: unknown, result: CheckResult): void {
  cancelCheck();
  work.result = result;
  if (result.kind === "invalid") return;
  work.keyRun = result.keyRun;
  saveMark(challenge, answer, result.kind === "passed");
  const goal = result.goals.find(({ shown }) => shown !== undefined);
  if (goal === undefined) preview(challenge, answerTo(challenge));
  else show(goal);
}

function saveMark({ name }: Challenge, answer: unknown, isPassed: boolean): void {
  const { answers, drafts, passed, kept } = savedWork();
  // Only a failure of the stored answer itself takes its mark away.
  if (!isPassed && JSON.stringify(answer) !== JSON.stringify(answers[name])) return;
  const marked = (names: readonly string[]) => [
    ...names.filter((other) => other !== name),
    ...(isPassed ? [name] : []),
  ];
  save({
    answers: { ...answers, [name]: answer },
    drafts: { ...drafts, [name]: undefined },
    passed: marked(passed),
    kept: marked(kept),
  });
}

export function show(goal: Judgement): void {
  work.shown = goal;
  if (goal.shown !== undefined) sendCommand({ kind: "open-scenario", ...goal.shown });
}

export function cancelCheck(): void {
  checker?.terminate();
  checker = work.runs = undefined;
}

/** Returns the result of parsing the user's input, or shows why it is invalid. */
export function orNotice<Result>(parse: () => Result): Result | undefined {
  try {
    return parse();
  } catch (error) {
    if (!(error instanceof ExperimentError)) throw error;
    change({ notice: error.message });
    return undefined;
  }
}
