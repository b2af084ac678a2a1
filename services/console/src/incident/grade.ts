// Grades the answers of an incident against the steps that began, and its actions by their measured effects. Places are
// compared as sets of processes, so the zone of a router stands for that router.
import { judgmentOf, type ActionEffect, type Judgment } from "./effects/action-effects.ts";
import { causes, type CauseName } from "./causes.ts";
import type { Answer, Diagnosis, HiddenFault, IncidentRecord } from "./incident-record.ts";
import { processesAt, type Place } from "./places.ts";

export interface Grade {
  readonly result: "correct" | "partly correct" | "wrong" | "not given" | "not graded";
  /** The best answer for each fault. */
  readonly marks: readonly Mark[];
  /** The answers that concern no fault. */
  readonly surplus: readonly Answer[];
}

export interface Mark {
  readonly fault: HiddenFault;
  readonly answer: Answer | undefined;
  readonly hasKind: boolean;
  readonly hasPlace: boolean;
}

/** The causes that the signals cannot reliably tell apart. Under TCP, lost packets appear as delays. */
const alikeCauses: readonly (readonly CauseName[])[] = [
  ["hung", "power-loss"],
  ["slow-network", "packet-loss"],
];

export function gradeAnswers(record: Pick<IncidentRecord, "faults" | "answers" | "places">): Grade {
  const { faults, places } = record;
  const answers = faults.reduce((all, fault) => withPartsJoined(places, fault, all), record.answers);
  const marksOf = (fault: HiddenFault, among: readonly Answer[]): readonly Mark[] =>
    among.map((answer) => ({
      fault,
      answer,
      hasKind: isAlike(fault.cause, answer.cause),
      hasPlace: isSamePlace(places, fault, answer),
    }));
  const correct = faults.flatMap((fault) => marksOf(fault, answers)).filter(isCorrect);
  const others = answers.filter((answer) => !correct.some((mark) => mark.answer === answer));
  const marks = faults.map(
    (fault): Mark =>
      correct.find((mark) => mark.fault === fault) ??
      marksOf(fault, others).find(({ hasKind, hasPlace }) => hasKind || (hasPlace && fault.where.length > 0)) ?? {
        fault,
        answer: undefined,
        hasKind: false,
        hasPlace: false,
      },
  );
  const surplus = others.filter((answer) => !marks.some((mark) => mark.answer === answer));
  return { result: resultOf(marks, surplus), marks, surplus };
}

/** Any harm decides the grade. Actions that overlapped count with their joint effect. */
export function gradeActions(effects: readonly ActionEffect[]): Judgment | "none applied" {
  const judgments = effects.flatMap(({ measured }) => (measured === undefined ? [] : judgmentOf(measured)));
  const order = ["harmed", "helped", "cannot tell", "no measurable effect"] as const;
  return order.find((judgment) => judgments.includes(judgment)) ?? "none applied";
}

/** Answers that name all processes of a fault one by one count as one answer. */
function withPartsJoined(places: readonly Place[], fault: Diagnosis, answers: readonly Answer[]): readonly Answer[] {
  if (fault.where.length !== 1) return answers;
  const processesOf = ({ where }: Diagnosis) =>
    where.flatMap((place) => processesAt(places, place, causes[fault.cause].scope));
  const affected = processesOf(fault);
  const parts = answers.filter(
    (answer) => isAlike(fault.cause, answer.cause) && processesOf(answer).every((name) => affected.includes(name)),
  );
  if (parts.length < 2 || new Set(parts.flatMap(processesOf)).size < affected.length) return answers;
  return [...answers.filter((answer) => !parts.includes(answer)), { ...(parts.at(-1) as Answer), where: fault.where }];
}

export function isCorrect({ hasKind, hasPlace }: Mark): boolean {
  return hasKind && hasPlace;
}

function resultOf(marks: readonly Mark[], surplus: readonly Answer[]): Grade["result"] {
  if (marks.length === 0) return "not graded";
  if (marks.every(isCorrect) && surplus.length === 0) return "correct";
  if (marks.some(({ answer }) => answer !== undefined)) return "partly correct";
  return surplus.length > 0 ? "wrong" : "not given";
}

function isAlike(one: CauseName, other: CauseName): boolean {
  return one === other || alikeCauses.some((group) => group.includes(one) && group.includes(other));
}

function isSamePlace(places: readonly Place[], fault: Diagnosis, answer: Diagnosis): boolean {
  const { scope } = causes[fault.cause];
  const sidesOf = ({ where }: Diagnosis) => where.map((place) => processesAt(places, place, scope).join()).toSorted();
  const [actual, given] = [sidesOf(fault), sidesOf(answer)];
  // A slow or lossy link looks the same from both of its ends.
  if (scope !== "link" && actual.length === 2) return given.some((side) => actual.includes(side));
  return actual.join(" ") === given.join(" ");
}
