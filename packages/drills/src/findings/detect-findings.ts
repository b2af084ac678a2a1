// Finds what the application under test probably got wrong during a drill, such as an update that overwrote another
// one. There is one function for each kind of mistake, each in a file of this folder; this file calls them all.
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

/** By kind, and within each in the order of time. `segments`: parts of the drill that are judged each by itself. */
export function detectFindings(...segments: readonly Traffic[]): readonly Finding[] {
  return detectors.flatMap((detect) =>
    segments.flatMap(detect).toSorted((one, other) => (one.requests[0]?.began ?? 0) - (other.requests[0]?.began ?? 0)));
}
