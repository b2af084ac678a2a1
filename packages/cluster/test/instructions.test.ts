// Tests that a node executes an instruction of the autoadmin only while the group is as the autoadmin saw it.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { GroupStatus, ReplicationHost } from "@azimuth/replication/host-api.ts";
import { executeInstruction, type Instruction } from "@azimuth/cluster/control/instructions.ts";

const config = { voters: [1, 2, 3], votersOutgoing: [], learners: [4], learnersNext: [], autoLeave: false };
const change: Instruction = {
  kind: "change-replicas",
  group: 7,
  steps: [{ kind: "add-voter", replica: 4 }],
  expect: { voters: [1, 2, 3], learners: [4] },
};

/** Executes an instruction on a leader whose status is overridden by `over`. Returns its calls and its result. */
function execute(instruction: Instruction, over: Partial<GroupStatus> = {}, isStale = false): readonly unknown[] {
  const asked: unknown[] = [];
  const status = { replica: 1, role: "leader", config, ...over } as GroupStatus;
  const host = {
    status: (group: number) => (group === 7 ? status : undefined),
    hasUnreportedChange: () => isStale,
    transferLeadership: (group: number, to: number) => asked.push([group, to]),
    proposeConfigChange: (group: number, { kind, steps }: { kind: string; steps: unknown }) =>
      asked.push([group, kind, steps]),
  } as unknown as ReplicationHost;
  const answer = executeInstruction(host, instruction, ({ group, child }) => asked.push([group, child]) > 0);
  assert.equal(answer, asked.length === 1, "it tells whether anything was asked of the group");
  return asked;
}

test("a change of replicas is proposed while the membership is the one it starts from", () => {
  assert.deepEqual(execute(change), [[7, "change", [{ kind: "add-voter", replica: 4 }]]]);
  const others = [{ voters: [1, 2] }, { learners: [] }, { votersOutgoing: [1, 2, 5] }];
  for (const other of others) assert.deepEqual(execute(change, { config: { ...config, ...other } }), []);
  assert.deepEqual(execute(change, {}, true), [], "the status lags behind Raft");
});

test("leadership is handed to another voter", () => {
  const to = (replica: number): Instruction => ({ kind: "transfer-leader", group: 7, to: replica });
  assert.deepEqual(execute(to(2)), [[7, 2]]);
  for (const replica of [1, 4, 5]) assert.deepEqual(execute(to(replica)), [], `replica ${replica}`);
});

test("only the leader of the group executes an instruction", () => {
  const split: Instruction = { kind: "split", group: 7, child: 9, at: "8" };
  assert.deepEqual(execute(split), [[7, 9]]);
  for (const each of [split, change, { kind: "transfer-leader", group: 7, to: 2 } as const]) {
    assert.deepEqual(execute(each, { role: "follower" }), []);
    assert.deepEqual(execute({ ...each, group: 8 }), []);
  }
});
