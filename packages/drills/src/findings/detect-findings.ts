// Runs all detectors on the traffic of a drill (a fault experiment). Each file of this folder detects one type of
// application bug, such as a lost update.
import type { Traffic } from "../traffic/traffic.ts";
import { findAppliedTwice } from "./applied-twice.ts";
import { findIgnoredPages } from "./ignored-page.ts";
import { findLeftUnprocessed } from "./left-unprocessed.ts";
import { findLostUpdates } from "./lost-update.ts";
import type { Finding } from "./finding.ts";
import { findMissingBackOff } from "./no-back-off.ts";
import { findRetriesFailingOwnCondition } from "./retry-failed-own-condition.ts";
import { findRepeatedByApplication } from "./repeated-by-application.ts";
import { findStaleReads } from "./stale-read.ts";

const detectors: readonly ((traffic: Traffic) => readonly Finding[])[] = [
  findAppliedTwice, findRepeatedByApplication, findRetriesFailingOwnCondition, findStaleReads, findLostUpdates,
  findLeftUnprocessed, findMissingBackOff, findIgnoredPages,
];

/**
 * Returns the findings, ordered by detector and then by time. Each segment (a part of the request log without gaps) is
 * analysed separately.
 */
export function detectFindings(...segments: readonly Traffic[]): readonly Finding[] {
  return detectors.flatMap((detect) =>
    segments.flatMap(detect).toSorted((one, other) => (one.requests[0]?.began ?? 0) - (other.requests[0]?.began ?? 0)));
}
