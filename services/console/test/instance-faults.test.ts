// Tests that an action by hand reaches the instances that the same fault reaches in a drill's step.
import assert from "node:assert/strict";
import { test } from "node:test";
import { actOnProgram, restartInstancesIn } from "../src/control/instance-faults.ts";

function withAgent() {
  const listed: { id: string; fault: { kind: string; target: string }; processes: string[] }[] = [];
  const instances = ["az-1", "az-2"].flatMap((zone) =>
    ["web", "cart"].map((name) => ({ name: `${name}@${zone}`, zone, region: "us-east-1" })),
  );
  const list = (kind: string, target: string) =>
    listed.push({ id: `${kind} ${target}`, fault: { kind, target }, processes: [target] });
  async function fetchJson(_url: string, { body }: { body?: { kind: string; target: string } }) {
    if (body !== undefined) list(body.kind, body.target);
    return { kind: "reply", status: 200, body: { faults: [...listed] } };
  }
  const [deps, sources] = [
    { instances: () => instances, fetchJson } as never,
    { agents: ["agent"], timeoutMs: 1 } as never,
  ];
  return { deps, sources, list, ids: () => listed.map(({ id }) => id) };
}

test("the name of a service stands for all its instances", async () => {
  const { deps, sources, ids } = withAgent();
  const { body } = await actOnProgram(deps, sources, { action: "kill", target: "cart", from: undefined });
  assert.deepEqual(ids(), ["kill cart@az-1", "kill cart@az-2"]);
  assert.deepEqual(
    (body as { processes: readonly { state: string }[] }).processes.map(({ state }) => state),
    ["killed", "killed"],
  );
});

test("the restart of a zone restarts its instances, unless it ends a fault that has stopped them", async () => {
  const { deps, sources, list, ids } = withAgent();
  list("kill", "az-1");
  for (const place of ["az-1", "az-2", "node-1"]) await restartInstancesIn(deps, sources, place);
  assert.deepEqual(ids(), ["kill az-1", "restart web@az-2", "restart cart@az-2"]);
});
