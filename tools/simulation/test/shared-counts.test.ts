// Tests that `nth` and `times` count the calls of all routers together.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { FaultSpec } from "@azimuth/faults/fault.ts";
import { within } from "../src/checks/within.ts";
import { DrillFaults } from "../src/faults/drill-faults.ts";
import { startSmallCluster } from "./small-cluster.ts";

async function start() {
  const { world, operator } = await startSmallCluster(undefined, { routers: 3, acceptsFaults: true });
  const faults = new DrillFaults(world, world.random.split("faults"));
  let sent = 0;
  /** Sends an attempt of a call through the next router, and returns the call's letter: a capital if it failed. */
  const send = async (call: string, isMarked = true): Promise<string> => {
    const input = { TableName: "things", Item: { id: { S: call } } };
    const headers: Record<string, string> = isMarked ? { "amz-sdk-invocation-id": call } : {};
    const response = world.request(`router-${(sent++ % 3) + 1}`, "PutItem", input, headers);
    return (await within(world, 20_000, response, "no response")).status === 200 ? call : call.toUpperCase();
  };
  const inTurn = async (calls: string, isMarked = true): Promise<string> => {
    let results = "";
    for (const call of calls) results += await send(call, isMarked);
    return results;
  };
  const inject = (fields: object) =>
    faults.inject({ kind: "responses", effect: "InternalServerError", ...fields } as FaultSpec);
  return { world, operator, inTurn, inject };
}

test("a fault selects the same calls through three routers as through one, and counts anew when it is repeated", async () => {
  const { inTurn, inject, operator } = await start();
  const uncounted = inject({ operation: "PutItem" });
  assert.equal(await inTurn("abc"), "ABC");
  uncounted?.end();
  assert.ok(!operator.map().tables.some(({ name }) => name === "$faults"));
  for (const [fields, expected, isMarked] of [
    [{ nth: 1 }, "Aabcdefg"],
    [{ nth: 1 }, "Aabcdefg"],
    [{ nth: 3 }, "aabCcdefghijk"],
    [{ times: 2 }, "AaBbcdefg"],
    [{ nth: 2, times: 2 }, "aBCdefghi"],
    [{ nth: 2, attempts: 3 }, "aBcBcBbbdef"],
    [{ nth: 4 }, "abcDefghijkl", false],
    [{ kind: "endpoint", effect: "unavailable", nth: 2 }, "aBbcdefg"],
  ] as const) {
    const fault = inject(fields);
    assert.equal(await inTurn(expected.toLowerCase(), isMarked), expected, JSON.stringify(fields));
    fault?.end();
  }
});

test("concurrent calls are counted once each", async () => {
  const { world, inject } = await start();
  inject({ nth: 5, times: 4 });
  const responses = Array.from({ length: 30 }, (_, number) => {
    const input = { TableName: "things", Item: { id: { S: `${number}` } } };
    return world.request(`router-${(number % 3) + 1}`, "PutItem", input, { "amz-sdk-invocation-id": `${number}` });
  });
  const all = await within(world, 20_000, Promise.all(responses), "no response");
  assert.equal(all.filter(({ status }) => status !== 200).length, 4);
});

for (const node of ["node-1", "node-2", "node-3"]) {
  test(`the count begins without ${node}, and survives the loss of another node`, async () => {
    const { world, inTurn, inject } = await start();
    world.crashNode(node);
    inject({ nth: 4 });
    assert.equal(await inTurn("ab"), "ab");
    world.startNode(node);
    await world.advance(world.time.now() + 20_000);
    world.crashNode(node === "node-1" ? "node-2" : "node-1");
    assert.equal(await inTurn("cdefghijkl"), "cDefghijkl");
  });
}
