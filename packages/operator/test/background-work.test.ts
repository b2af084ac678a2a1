// Tests the summary of a process's background jobs, from its scheduler to the line in `azimuth status`.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { JobStatus } from "@azimuth/foundation/background/scheduler.ts";
import { backgroundIn, summarizeJobs } from "../src/status/background-work.ts";

const job: JobStatus = { kind: "restore", group: 1, ageMs: 0, bytes: 0, waitsFor: undefined };

test("jobs are counted by kind and by what they wait for, without the short routine ones", () => {
  const jobs: readonly JobStatus[] = [
    job,
    ...[1, 2, 3, 4].map((group): JobStatus => ({ ...job, group, waitsFor: "memory" })),
    { ...job, kind: "expiry" },
    { ...job, kind: "scrub", group: 0, ageMs: 5000, waitsFor: "slot" },
  ];
  const body = JSON.stringify({ background: summarizeJobs(jobs, (group) => (group === 0 ? null : `T${group}`)) });
  assert.deepEqual(
    backgroundIn("node-1", JSON.parse(body)).background?.map(({ text }) => text),
    [
      "node-1: restore of T1, T2, T3 and 1 more: 1 running, 4 waiting for memory",
      "node-1: scrub: 1 waiting for a slot",
    ],
  );
});

test("a process of version 0.8, or one that does not respond, shows no work", () => {
  assert.deepEqual([backgroundIn("node-1", {}), backgroundIn("node-1", undefined)], [{}, {}]);
});
