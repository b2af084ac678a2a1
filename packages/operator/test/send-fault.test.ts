// Tests that a fault request reaches the agents with the names of the affected processes.
import assert from "node:assert/strict";
import { test } from "node:test";
import { countIdHeader } from "../src/agent-commands.ts";
import type { ClusterStatus } from "../src/cluster-status.ts";
import type { FetchJson, FetchResult } from "../src/http.ts";
import { parseMembers } from "../src/members.ts";
import { sendFault, type FaultsReply } from "../src/send-fault.ts";

const sources = {
  agents: ["one:1", "two:1"],
  nodes: parseMembers("node-1=az-1=a:1,node-2=az-2=b:1,node-3=az-3=c:1"),
  routers: parseMembers("router-1==d:1"),
  timeoutMs: 1,
};

const partitions = [
  { table: "Orders", leader: "node-3" },
  { table: "Orders", leader: "node-3" },
  { table: "Orders", leader: "node-1" },
  { table: "Empty", leader: null },
];

function setUp(answer: (url: string) => FetchResult = () => ({ kind: "reply", status: 200, body: { faults: [] } })) {
  const sent: { readonly url: string; readonly body: unknown }[] = [];
  const fetchJson: FetchJson = async (url, { body }) => {
    sent.push({ url, body });
    return answer(url);
  };
  const status = async () => ({ partitions }) as unknown as ClusterStatus;
  const send = async (spec: unknown) => {
    sent.length = 0;
    const reply = await sendFault({ fetchJson, status }, sources, spec);
    const { processes, peers } = (sent[0]?.body ?? {}) as Readonly<Record<string, readonly string[]>>;
    return { reply, processes, peers, asked: sent.length };
  };
  return { fetchJson, send, sent };
}

test("the agents get one new id for the count of a fault, if it counts calls in several routers", async () => {
  const idsOf = async (routers: string, fields: object): Promise<readonly unknown[]> => {
    const ids: unknown[] = [];
    const fetchJson: FetchJson = async (_url, { headers }) => {
      ids.push(headers?.[countIdHeader]);
      return { kind: "reply", status: 200, body: { faults: [] } };
    };
    const deps = { fetchJson, status: () => assert.fail("no status is needed") };
    await sendFault(
      deps,
      { ...sources, routers: parseMembers(routers) },
      { kind: "responses", effect: "lost", ...fields },
    );
    return [...new Set(ids)];
  };
  const two = "router-1=az-1=d:1,router-2=az-2=e:1";
  const ids = [...(await idsOf(two, { nth: 2 })), ...(await idsOf(two, { times: 2 }))];
  assert.deepEqual([ids.map((id) => typeof id), new Set(ids).size], [["string", "string"], 2]);
  for (const fields of [{ percent: 5 }, { nth: 2, target: "az-1" }])
    assert.deepEqual(await idsOf(two, fields), [undefined]);
  assert.deepEqual(await idsOf("router-1==d:1", { nth: 2 }), [undefined]);
});

test("a fault names the affected processes, and those on the other side of a network fault", async () => {
  const { send } = setUp();
  const delay = await send({ kind: "delay", target: "az-2", ms: 50 });
  assert.deepEqual([delay.processes, delay.peers], [["node-2"], ["node-1", "node-3", "router-1"]]);
  const cut = await send({ kind: "cut", target: "az-2", from: "router-1" });
  assert.deepEqual([cut.processes, cut.peers], [["node-2"], ["router-1"]]);
  const lag = await send({ kind: "index-lag", ms: 50 });
  assert.deepEqual([lag.processes, lag.peers, lag.asked], [["node-1", "node-2", "node-3"], undefined, 2]);
});

test("the leader of a table is the node that leads most of its partitions", async () => {
  const { send } = setUp();
  assert.deepEqual((await send({ kind: "pause", target: "leader of Orders" })).processes, ["node-3"]);
  const cut = await send({ kind: "cut", target: "az-1", from: "leader of Orders" });
  assert.deepEqual([cut.processes, cut.peers], [["node-1"], ["node-3"]]);
  for (const table of ["Empty", "Nothing"]) {
    const { reply, asked } = await send({ kind: "kill", target: `leader of ${table}` });
    const error = `There is no table ${table}, or none of its partitions has a leader now.`;
    assert.deepEqual([reply, asked], [{ status: 404, body: { error } }, 0]);
  }
});

test("a fault that would affect no process is rejected with one sentence, and no agent is asked", async () => {
  const { send } = setUp();
  for (const [spec, status] of [
    [undefined, 400],
    [{ kind: "delay", target: "az-1" }, 400],
    [{ kind: "delay", target: "az-9", ms: 1 }, 404],
    [{ kind: "slow-disk", target: "router-1", ms: 1 }, 404],
    [{ kind: "cut", target: "az-1", from: "node-1" }, 404],
  ] as const) {
    const { reply, asked } = await send(spec);
    assert.deepEqual([reply.status, asked], [status, 0], JSON.stringify(spec));
    assert.match((reply.body as { readonly error: string }).error, /^[^\n]+\.$/);
  }
});

test("what several agents list is one fault, and an agent that does not respond is named", async () => {
  const fault = { id: "kill az-1", fault: { kind: "kill", target: "az-1" }, since: 5, until: null };
  const { send } = setUp((url) =>
    url.startsWith("http://one")
      ? { kind: "reply", status: 200, body: { faults: [{ ...fault, processes: ["node-1"] }], processes: [] } }
      : { kind: "unreachable", reason: "ECONNREFUSED" },
  );
  const { reply } = await send({ kind: "kill", target: "az-1" });
  assert.equal(reply.status, 502);
  assert.deepEqual((reply.body as FaultsReply).faults, [{ ...fault, processes: ["node-1"] }]);
  assert.deepEqual((reply.body as FaultsReply).problems, ["The agent at two:1 does not respond: ECONNREFUSED."]);
});
