// Tests that limits, periods and counters start as they were chosen. Each was measured or follows from another, and a
// typo in one would show only under loads that no test has.
import assert from "node:assert/strict";
import { test } from "node:test";
import { defaultRaftOptions } from "@azimuth/raft/options.ts";
import { newCounters } from "../src/host-context.ts";
import { defaultReplicationLimits } from "../src/limits.ts";

const kib = 1024;
const mib = 1_048_576;

test("a node's limits are those that were chosen", () => {
  assert.deepEqual(defaultReplicationLimits, {
    tickMs: 50,
    electionTimeoutTicks: 10,
    heartbeatTicks: 2,
    campaignsPerQueueMax: 32,
    quietAfterTicks: 40,
    orphanedProposalTicks: 40,
    inboxMessagesMax: 100_000,
    appendBatchBytesMax: 8 * mib,
    applyBatchBytesMax: 8 * mib,
    applyBatchEntriesMax: 4096,
    applyQueueBytesMax: 64 * mib,
    waitersPerGroupMax: 50_000,
    readsPerGroupMax: 50_000,
    proposalBytesMax: 16 * mib,
    snapshotChunkBytes: 256 * kib,
    snapshotWindowChunks: 4,
    snapshotSendsMax: 2,
    snapshotReceivesMax: 2,
    snapshotBytesPerSecond: 64 * mib,
    snapshotTimeoutMs: 10_000,
    snapshotRetryMs: 500,
    compactionPeriodMs: 3000,
    flushAfterBytes: 24 * mib,
    flushAfterMs: 60_000,
    logTailEntries: 1000,
    retainedEntriesMin: 100_000,
    retainedBytesMin: 64 * mib,
    nodeLogBytesMax: 1024 * mib,
    nodeLogEntriesMax: 3_000_000,
    catchUpWindowBytes: 16 * mib,
    preVote: true,
    checkQuorum: true,
  });
});

test("a Raft group's limits are those that were chosen", () => {
  assert.deepEqual(defaultRaftOptions, {
    electionTimeoutTicks: 10,
    heartbeatTicks: 2,
    preVote: true,
    checkQuorum: true,
    probeBytesMax: 4 * kib,
    appendBytesMax: mib,
    inflightAppendsMax: 256,
    inflightBytesMax: 8 * mib,
    committedBytesPerReadyMax: 8 * mib,
    uncommittedBytesMax: 16 * mib,
    pendingReadsMax: 100_000,
  });
});

test("a node's counters start at zero", () => {
  assert.deepEqual(new Set(Object.values(newCounters())), new Set([0]));
});
