// Finds content by which a response with a status of success may report a failed call. It goes by the structure of
// the response and by the request's calls, and never by words.
import { shortened } from "@azimuth/harness/data/item.ts";
import { parseJson } from "@azimuth/zonal-service/traffic/json.ts";
import { lastOf, writesOf, type Sample } from "../../evidence/samples/sample.ts";
import type { Difference } from "../routes/differences.ts";
import { changesOf } from "./compare-items.ts";
import { compareBodies, compareLines } from "./compare-responses.ts";
import type { ComparedSample } from "./compared-sample.ts";

export interface AddedContent {
  /** Words for a report. */
  readonly text: string;
  /** False if a default in place of missing data is the likelier explanation. */
  readonly isLikelyReport: boolean;
}

const textLengthMax = 80;

/** Returns undefined if the first response only lacks content, or if `contains` has shown it to be a success. */
export function findAddedContent(compared: ComparedSample): AddedContent | undefined {
  const { step, references, first, faulty } = compared;
  if (step.hasExpectedContent || first.status >= 300) return undefined;
  const sample: Sample = { ...compared.sample, attempts: [first], calls: compared.sample.awaited };
  const hasGoneOn =
    changesOf(sample).length > 0 &&
    writesOf(sample).some(
      ({ call, changes, hasFault }) => !hasFault && call.began >= faulty.call.ended && changes.length > 0,
    );
  const isAbandonedWrite = !hasGoneOn && !step.isRead && references.every((each) => writesOf(each).length > 0);
  if ([sample, ...references].some((each) => parseJson(lastOf(each).body) === undefined)) {
    const line = compareLines(references, sample).additional.find((each) => /(^|>)\s*[^<\s]/.test(each));
    if (line === undefined) return undefined;
    return { text: `\`${shortened(line, textLengthMax)}\``, isLikelyReport: isAbandonedWrite };
  }
  return findAddedMember(compareBodies(references, sample), { hasGoneOn, isAbandonedWrite });
}

/** `hasGoneOn` says that the request wrote after its failed call, and `isAbandonedWrite` that it should have. */
export function findAddedMember(
  all: readonly Difference[],
  { hasGoneOn, isAbandonedWrite }: Readonly<Record<"hasGoneOn" | "isAbandonedWrite", boolean>>,
): AddedContent | undefined {
  const differences = all.filter(({ path }) => !path.includes("[]"));
  const member = differences.find(({ kind, isUsuallyUnset }) => kind === "added" || isUsuallyUnset);
  if (member !== undefined) return { text: member.found, isLikelyReport: !hasGoneOn };
  const values = differences.filter(({ kind }) => kind === "value");
  // A code beside missing data may be an error's. A read that has found nothing also gives 0 or false, though.
  const code = values.find(({ isZero, isFalse }) => isAbandonedWrite || !(isZero || isFalse));
  const lacksData = differences.some(({ kind }) => kind === "loss");
  if (code !== undefined && lacksData) return { text: code.found, isLikelyReport: !hasGoneOn };
  const value = values.find(({ isZero }) => !isZero);
  return value && { text: value.found, isLikelyReport: isAbandonedWrite };
}
