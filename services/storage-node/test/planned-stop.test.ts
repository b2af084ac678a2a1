// Tests planned stops and restarts on virtual time: the operator's side (perform-stop.ts) against the control plane.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { HttpReply } from "@azimuth/operator/http.ts";
import { stringAt } from "@azimuth/operator/json-fields.ts";
import { performStop, type StopRequest, type StoppableCluster } from "@azimuth/operator/stops/perform-stop.ts";
import { nodeOfReplica } from "@azimuth/replication/host-api.ts";
import { ProbedCluster } from "./probed-cluster.ts";

let holders = 0;

function operate(cluster: ProbedCluster, words: string, options: Partial<StopRequest> = {}): Promise<HttpReply> {
  const [action, target] = words.split(" ") as [StopRequest["action"], string];
  return performStop(cluster.stoppable(), { action, target, holder: `operator ${++holders}`, ...options });
}

function assertRefused({ status, body }: HttpReply, reason: RegExp): void {
  assert.equal(status, 409);
  assert.match(stringAt(body, "error") ?? "", reason);
}

function askFor(cluster: ProbedCluster, name: string, holder: string) {
  return cluster.stoppable().ask({ operation: "AskToStop", nodes: [name], routers: [], holder });
}

function controlLeaderOf({ world, names }: ProbedCluster): string | undefined {
  return names.find((name) =>
    world.nodes
      .get(name)
      ?.life?.node.status()
      .groups.some(({ group, role }) => group === 0 && role === "leader"),
  );
}

test("with a zone down, a stop in another zone waits, says why, and proceeds when the zone is back", async () => {
  const cluster = new ProbedCluster("zone down", { nodesPerZone: 2, partitionsPerTable: 8 });
  const { world } = cluster;
  await cluster.run(async () => {
    await cluster.startUnderLoad();
    for (const name of ["node-2", "node-5"]) world.crashNode(name);
    // The control plane has not noticed the crash yet.
    assert.equal((await operate(cluster, "stop node-1")).status, 409);
    await world.sleep(5000);
    cluster.failures.length = 0;
    const reason = /node-[25] does not respond, and it is needed for the quorum of .*partition.*Bring node-[25] back/;
    assertRefused(await operate(cluster, "stop node-1", { dryRun: true }), reason);
    const stopping = operate(cluster, "stop node-1", { waitMs: 60_000 });
    await world.sleep(5000);
    const waiting = () => world.nodes.get(controlLeaderOf(cluster)!)!.life!.node.status().waiting;
    assert.partialDeepStrictEqual(waiting(), [{ operation: "stop", target: "node-1" }]);
    assert.match(waiting()![0]!.reason, reason);
    for (const name of ["node-2", "node-5"]) world.startNode(name);
    assert.equal((await stopping).status, 200);
    await world.sleep(3000);
    assert.equal(world.isUp("node-1"), false);
    assert.equal(waiting(), undefined);
  });
  assert.deepEqual(cluster.failures, []);
});

test("of two operators who ask at once only one may stop, and a dry run reserves nothing", async () => {
  const cluster = new ProbedCluster("two operators");
  await cluster.run(async () => {
    await cluster.startUnderLoad();
    assert.equal((await operate(cluster, "stop node-3", { dryRun: true })).status, 200);
    assertRefused(await operate(cluster, "stop node-1", { beside: ["node-2"], dryRun: true }), /quorum/);
    const replies = await Promise.all([operate(cluster, "stop node-1"), operate(cluster, "stop node-2")]);
    assert.deepEqual(
      replies.map(({ status }) => status).toSorted((left, right) => left - right),
      [200, 409],
    );
    await cluster.world.sleep(3000);
    assert.equal(cluster.names.filter((name) => cluster.world.isUp(name)).length, 2);
  });
  assert.deepEqual(cluster.failures, []);
});

test("a table that is created while nodes have permission to stop gets its replicas on the others", async () => {
  const cluster = new ProbedCluster("new table", { nodesPerZone: 2 });
  const { world, operator } = cluster;
  await cluster.run(async () => {
    world.startAll();
    for (const name of cluster.names) await cluster.untilReady(name);
    // These nodes of two zones hold nothing yet, so both may stop.
    for (const name of ["node-4", "node-5"]) {
      assert.equal((await operate(cluster, `stop ${name}`, { waitMs: 10_000 })).status, 200);
    }
    await cluster.createTable("items");
    await world.sleep(1000);
    const { nodes, partitions } = operator.map();
    const used = partitions.flatMap(({ voters }) => voters.map(nodeOfReplica));
    const names = nodes.filter(({ number }) => used.includes(number)).map(({ name }) => name);
    assert.deepEqual(names.toSorted(), ["node-1", "node-2", "node-3", "node-6"]);
  });
});

test("operators who restart every zone at once take turns, and no write fails", async () => {
  const cluster = new ProbedCluster("zones", { nodesPerZone: 2 });
  await cluster.run(async () => {
    await cluster.startUnderLoad();
    const options = { waitMs: 30_000, catchUpMs: 10_000 };
    const replies = await Promise.all([1, 2, 3].map((zone) => operate(cluster, `restart az-${zone}`, options)));
    for (const reply of replies) assert.deepEqual(reply, { status: 200, body: { behind: [] } });
  });
  assert.deepEqual(cluster.failures, []);
});

test("a permission binds the control plane's next leader, and ends when it has expired", async () => {
  const cluster = new ProbedCluster("next leader");
  const { world } = cluster;
  await cluster.run(async () => {
    await cluster.startUnderLoad();
    const leader = controlLeaderOf(cluster)!;
    const [first, second] = cluster.names.filter((name) => name !== leader) as [string, string];
    assert.deepEqual(await askFor(cluster, first, "one"), { mayStop: true });
    world.crashNode(leader);
    while (controlLeaderOf(cluster) === undefined) await world.sleep(100);
    world.startNode(leader);
    await cluster.untilReady(leader);
    await world.sleep(5000);
    assertRefused(await operate(cluster, `stop ${second}`), new RegExp(`^${first} has permission to stop`));
    assertRefused(await operate(cluster, `stop ${first}`), /^Another operation has permission/);
    const since = world.now();
    assert.equal((await operate(cluster, `stop ${second}`, { waitMs: 70_000 })).status, 200);
    assert.ok(world.now() - since > 45_000);
  });
});

test("without the control plane only a forced stop, and the restart of a node that is down, proceed", async () => {
  const cluster = new ProbedCluster("no control plane");
  const { world } = cluster;
  await cluster.run(async () => {
    await cluster.startUnderLoad();
    for (const name of ["node-2", "node-3"]) world.crashNode(name);
    await world.sleep(5000);
    assertRefused(await operate(cluster, "stop node-1"), /^The control plane does not respond/);
    assert.equal((await operate(cluster, "stop node-1", { force: true })).status, 200);
    assert.equal((await operate(cluster, "restart node-2")).status, 200);
    assert.deepEqual(
      cluster.names.map((name) => world.isUp(name)),
      [false, true, false],
    );
  });
});

test("the restart of a zone does not stop the nodes again that it has started for a quorum", async () => {
  const cluster = new ProbedCluster("partly down", { nodesPerZone: 2 });
  const { world } = cluster;
  await cluster.run(async () => {
    await cluster.startUnderLoad();
    await cluster.act("node-5", "drain");
    await world.sleep(10_000);
    for (const name of ["node-2", "node-3", "node-6"]) world.crashNode(name);
    await world.sleep(5000);
    const spare = world.nodes.get("node-5")!.life;
    const first = await operate(cluster, "restart az-2");
    assert.partialDeepStrictEqual(first, { status: 409, body: { started: ["node-2"] } });
    const started = world.nodes.get("node-2")!.life;
    assert.equal((await operate(cluster, "restart az-2", { started: ["node-2"], waitMs: 15_000 })).status, 200);
    assert.ok(world.nodes.get("node-2")!.life === started, "node-2 was restarted");
    assert.ok(world.nodes.get("node-5")!.life !== spare, "node-5 was not restarted");
  });
});

test("a stop that is given up, or whose action fails, leaves no permission behind", async () => {
  const cluster = new ProbedCluster("given up", { nodesPerZone: 2 });
  const real = cluster.stoppable();
  const request = { action: "stop", target: "node-1", beside: ["node-4"], holder: "one" } as const;
  const stopWith = (parts: Partial<StoppableCluster>) => performStop({ ...real, ...parts }, request);
  const isFree = async () => (await operate(cluster, "stop az-2", { dryRun: true })).status === 200;
  await cluster.run(async () => {
    await cluster.startUnderLoad();
    await cluster.world.sleep(2000);
    const lost = { mayStop: false, reason: "The response was lost." } as const;
    assert.equal((await stopWith({ ask: (command) => real.ask(command).then(() => lost) })).status, 409);
    assert.equal(await isFree(), false);
    await performStop(real, { ...request, withdraws: true });
    assert.deepEqual([await isFree(), cluster.world.isUp("node-1")], [true, true]);
    await stopWith({ act: async () => ({ status: 409, body: {} }) });
    assert.ok(await isFree(), "after a rejected action");
    await assert.rejects(stopWith({ act: () => Promise.reject(new Error("invalid")) }), /invalid/);
    assert.ok(await isFree(), "after an error");
  });
});

test("of two routers only one may stop, until the other serves again", async () => {
  const cluster = new ProbedCluster("routers", { routers: 2 });
  const { world } = cluster;
  await cluster.run(async () => {
    await cluster.startUnderLoad();
    const replies = await Promise.all([
      operate(cluster, "stop router-2"),
      world.sleep(10).then(() => operate(cluster, "stop router-1")),
    ]);
    assert.equal(replies[0].status, 200);
    assertRefused(replies[1], /^No router besides router-1 serves clients/);
    assertRefused(await operate(cluster, "stop router-1"), /^No router besides router-1 serves clients/);
    world.startRouter("router-2");
    await world.sleep(2000);
    assert.equal((await operate(cluster, "stop router-1", { dryRun: true })).status, 200);
  });
});

test("beside a node of version 0.8, operators are refused, and nodes take turns by their flags", async () => {
  const cluster = new ProbedCluster("mixed");
  const { world, operator } = cluster;
  await cluster.run(async () => {
    await cluster.startUnderLoad();
    const { name, zone, endpoint, incarnation } = operator.map().nodes.find((node) => node.name === "node-3")!;
    operator.send({ operation: "RegisterNode", name, zone, endpoint, incarnation, protocol: 1 });
    await world.sleep(1000);
    assertRefused(await operate(cluster, "stop node-1"), /^node-3 runs an earlier version/);
    const ask = () => Promise.all(["node-1", "node-2"].map((node) => cluster.prepareStop(node)));
    await ask();
    await world.sleep(4000);
    assert.deepEqual(
      (await ask()).map(({ mayStop }) => mayStop),
      [true, false],
    );
    // The upgrade ends while node-1 has its turn, which the control plane has not recorded.
    operator.send({ operation: "RegisterNode", name, zone, endpoint, incarnation, protocol: 2 });
    await world.sleep(1000);
    assertRefused(await operate(cluster, "stop node-2"), /^node-1 has permission to stop/);
  });
});

test("a drained node of version 0.8 that was switched off holds up no stop", async () => {
  const cluster = new ProbedCluster("drained", { nodesPerZone: 2 });
  const { world, operator } = cluster;
  await cluster.run(async () => {
    world.startAll();
    for (const name of cluster.names) await cluster.untilReady(name);
    await cluster.act("node-4", "drain");
    world.crashNode("node-4");
    const { name, zone, endpoint, incarnation } = operator.map().nodes.find((node) => node.name === "node-4")!;
    operator.send({ operation: "RegisterNode", name, zone, endpoint, incarnation, protocol: 1 });
    await world.sleep(60_000);
    assert.equal((await operate(cluster, "stop node-1", { dryRun: true })).status, 200);
  });
});
