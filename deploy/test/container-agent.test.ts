// Tests the container agent with a drill's side of its protocol, on a manual clock and a model of Docker.
import assert from "node:assert/strict";
import { test } from "node:test";
import { setImmediate as turn } from "node:timers/promises";
import { ManualClock } from "@azimuth/foundation/manual-clock.ts";
import { readComposeService } from "@azimuth/cli/compose/compose-service.ts";
import { Ending } from "@azimuth/harness/sleep.ts";
import { ContainerClaim } from "@azimuth/zonal-service/containers/container-claim.ts";
import { killForRestart } from "@azimuth/zonal-service/containers/kill-for-restart.ts";
import { claimMsMax, containerOf, dependencyName, type Claim } from "@azimuth/zonal-service/containers/protocol.ts";
import { ServiceEvidence } from "@azimuth/zonal-service/evidence.ts";
import { Fleet } from "@azimuth/zonal-service/instances/fleet.ts";
import { placePrograms } from "@azimuth/zonal-service/programs.ts";
import { AgentApi } from "../compose/agent-api.ts";
import { Containers } from "../compose/containers.ts";
import { parseAddresses, parseMark, parseStat } from "../compose/process-table.ts";

/** Docker starts a container again 100 ms after its process has exited. */
function createWorld(names: readonly string[], held: readonly string[] = []) {
  const clock = new ManualClock();
  const running = new Map<number, { name: string; isFrozen: boolean }>();
  let pids = 0;
  const start = (name: string): void => void running.set(++pids, { name, isFrozen: false });
  for (const name of names) start(name);
  const containers = new Containers(
    clock,
    {
      list: () =>
        [...running].map(([pid, { name }]) => ({ pid, name, id: `${pid}`, isTop: true, startedAt: pid, zone: "az-2" })),
      addressesOf: (pid) => [`10.0.0.${pid}`],
      peersOf: () => [],
      signal(pid, signal) {
        const own = running.get(pid) ?? assert.fail(`no process ${pid}`);
        if (signal === "SIGSTOP" || signal === "SIGCONT") return void (own.isFrozen = signal === "SIGSTOP");
        assert.ok(signal === "SIGKILL" || !own.isFrozen, "a frozen process cannot handle SIGTERM");
        running.delete(pid);
        clock.after(100, () => start(own.name));
      },
    },
    held,
  );
  const disconnected: string[] = [];
  const connections = { refusal: undefined as string | undefined, working: [] };
  const api = new AgentApi({ clock, containers, connections, disconnect: (name) => void disconnected.push(name) });
  return {
    clock,
    api,
    containers,
    connections,
    disconnected,
    start,
    exit: (pid: number) => void running.delete(pid),
    processes: () => [...running].map(([pid, { name, isFrozen }]) => `${name} ${pid}${isFrozen ? " frozen" : ""}`),
    async pass(ms: number) {
      for (let passed = 0; passed < ms; passed += 10) {
        await turn();
        clock.advance(10);
      }
    },
    async claim(id: string, kind: Claim["kind"] = "drill", isSilent = () => false, started: readonly string[] = []) {
      const claim = new ContainerClaim(clock, async (path, body) =>
        isSilent() ? undefined : api.serve(path, body, "10.0.0.99"),
      );
      await claim.acquire({ id, kind, balancerPort: 1, relayPorts: { "instance-2": 2 } }, () => started);
      return claim;
    },
  };
}

/** Supervises the containers of a service whose override file has these dependencies without a gateway. */
async function openFleet(world: ReturnType<typeof createWorld>, names: readonly string[]) {
  const { service } =
    readComposeService({
      AZIMUTH_COMPOSE_SERVICE: "service: { compose: api, port: 80, startup: 3s }",
      AZIMUTH_CONTAINER_AGENT: "agent:1",
      AZIMUTH_COMPOSE_DEPENDENCIES: names.map((name) => `${name}=az-2`).join(" "),
    }) ?? assert.fail();
  const [claim, evidence] = [await world.claim("a"), new ServiceEvidence(world.clock)];
  const fleet = new Fleet(
    {
      clock: world.clock,
      evidence,
      report() {},
      check: async () => undefined,
      launch: ({ name }) => claim.launch(containerOf(service, name)),
      isRunning: (name) => Boolean(claim.stateOf(containerOf(service, name))?.run),
    },
    service,
    placePrograms(service, ["us-east-1"], "us-east-1").slice(3),
  );
  return { claim, evidence, fleet, started: fleet.start(new Ending()).then(() => "running", String) };
}

for (const [kind, during, after] of [
  ["kill", "cache 1 frozen", "cache 2"],
  ["stop", "cache 2 frozen", "cache 2"],
  ["pause", "cache 1 frozen", "cache 1"],
  ["cut", "cache 1 frozen", "cache 1"],
] as const) {
  test(`under ${kind} a container of the zone stays down although Docker restarts it, and then returns`, async () => {
    const world = createWorld(["cache"]);
    const { claim, evidence, fleet } = await openFleet(world, ["cache"]);
    await world.pass(1_500);
    assert.deepEqual(fleet.inject({ kind, target: "az-1" }).instances, []);
    const fault = fleet.inject({ kind, target: "az-2" });
    await world.pass(2_000);
    assert.deepEqual([fault.instances, world.processes()], [["cache@az-2"], [during]]);
    await Promise.all([fault.end(), world.pass(3_000)]);
    assert.deepEqual(world.processes(), [after]);
    assert.deepEqual([...new Set(evidence.periods.map(({ ended }) => ended < Infinity))], [true]);
    await Promise.all([claim.release().then(() => fleet.close()), world.pass(500)]);
    assert.deepEqual(world.processes(), [after], "the end of a drill stops no container");
  });
}

test("a container fails with its zone and with nothing else, whatever the user has named it", async () => {
  const marked =
    parseMark(`9 2 0:7 / /.azimuth/az-2/${dependencyName("instance-2")} rw - tmpfs\n`)?.name ?? assert.fail();
  const names = [marked, "instance-7", "az-1", "console"];
  const world = createWorld(["instance-2", ...names]);
  const { fleet } = await openFleet(world, names);
  await world.pass(1_500);
  for (const target of ["instance-2", "az-1", "console"])
    assert.deepEqual(fleet.inject({ kind: "pause", target }).instances, []);
  await world.pass(300);
  assert.doesNotMatch(world.processes().join(), /frozen/);
  fleet.inject({ kind: "pause", target: "az-2" });
  await world.pass(300);
  assert.deepEqual(
    world.processes().map((each) => each.endsWith("frozen")),
    [false, true, true, true, true],
  );
});

for (const [behaviour, expected] of [
  ["never starts", /cache@az-2 was not ready within 3 s: it is not running/],
  ["keeps exiting", /cache@az-2 .* before it was ready/],
  ["starts late", /^running$/],
  ["exits later", /^running$/],
] as const) {
  test(`a drill notices a service of a zone that ${behaviour}`, async () => {
    const world = createWorld([]);
    const { evidence, started } = await openFleet(world, ["cache"]);
    await world.pass(1_300);
    if (behaviour !== "never starts") world.start("cache");
    for (let pid = 1; pid <= 8; pid++) {
      await world.pass(500);
      if (behaviour !== "keeps exiting") continue;
      world.exit(pid);
      world.start("cache");
    }
    assert.match(await started, expected);
    if (behaviour !== "exits later") return;
    world.exit(1);
    await world.pass(500);
    assert.deepEqual(
      evidence.periods.map(({ state }) => state),
      ["crashed"],
    );
  });
}

test("a drill takes the containers from the load balancer, but not from another drill", async () => {
  const world = createWorld(["instance-2"]);
  const standing = await world.claim("a", "load balancer");
  const drill = await world.claim("b");
  await assert.rejects(world.claim("c"), /Another drill/);
  await assert.rejects(world.claim("d", "load balancer"));
  await world.pass(500);
  assert.deepEqual([standing.isLost, drill.isLost, world.api.holder?.id], [true, false, "b"]);
  await standing.act("instance-2", "pause");
  assert.deepEqual(world.processes(), ["instance-2 1"]);
});

test("the faults of a drill that falls silent end, and it cannot continue as if they had not", async () => {
  const world = createWorld(["instance-2"]);
  let isSilent = false;
  const drill = await world.claim("a", "drill", () => isSilent);
  world.disconnected.length = 0;
  await drill.act("instance-2", "kill");
  assert.deepEqual([world.processes(), world.disconnected], [["instance-2 1 frozen"], ["instance-2"]]);
  isSilent = true;
  await world.pass(claimMsMax + 500);
  isSilent = false;
  await world.pass(500);
  assert.deepEqual([world.processes(), drill.isLost, world.api.holder], [["instance-2 2"], true, undefined]);
  assert.equal(world.containers.runAt("10.0.0.2")?.name, "instance-2");
});

test("a new instance waits for its first start, whoever holds the claim meanwhile", async () => {
  const world = createWorld(["instance-1", "instance-2"], ["instance-1", "instance-2"]);
  const claim = await world.claim("a");
  await claim.launch("instance-1");
  await claim.release();
  assert.deepEqual(world.processes(), ["instance-1 1", "instance-2 2 frozen"]);
});

const instances = ["instance-1", "instance-2", "instance-3"];

/** Restarts the instances as a drill does. `isReady` gets the id of a process, and its "status" is an HTTP error. */
async function restart(
  world: ReturnType<typeof createWorld>,
  isReady: (pid: number) => boolean | "status",
  ending = new Ending(),
) {
  const { service } =
    readComposeService({
      AZIMUTH_COMPOSE_SERVICE: "service: { compose: api, port: 80, startup: 30s }",
      AZIMUTH_CONTAINER_AGENT: "agent:1",
    }) ?? assert.fail();
  const [claim, placements] = [await world.claim("drill"), placePrograms(service, ["us-east-1"], "us-east-1")];
  const [evidence, routed] = [new ServiceEvidence(world.clock), new Set<string | undefined>()];
  const fleet: Fleet = new Fleet(
    {
      clock: world.clock,
      evidence,
      report() {},
      launch: ({ name }) => claim.launch(name),
      async check(name) {
        routed.add(fleet.balancerOf().route()?.target);
        const run = claim.stateOf(name)?.run;
        const result = run ? isReady(Number(run)) : false;
        return result === true ? undefined : { reason: result || "closed", text: "it failed" };
      },
    },
    service,
    placements,
  );
  await killForRestart({ claim, kind: "drill", fleet }, { service, placements, report() {} }, ending);
  if (!ending.isOver) assert.equal(fleet.balancerOf().route(), undefined, "a killed instance gets no requests");
  const routedWhileWaiting = [...routed];
  await fleet.start(ending);
  if (!ending.isOver)
    assert.deepEqual(
      fleet.results.map(({ starts, crashes }) => [starts, crashes]),
      [
        [1, 0],
        [1, 0],
        [1, 0],
      ],
    );
  assert.deepEqual(evidence.periods, []);
  return routedWhileWaiting;
}

test("a restart lets the instances complete their first start, and then replaces each of them", async () => {
  const world = createWorld(instances, instances);
  let hasMigrated = false;
  const restarted = restart(world, () => hasMigrated);
  await world.pass(10_000);
  assert.deepEqual(world.processes(), ["instance-1 1", "instance-2 2 frozen", "instance-3 3 frozen"]);
  hasMigrated = true;
  await world.pass(3_000);
  assert.deepEqual(world.processes(), ["instance-1 4", "instance-2 5", "instance-3 6"]);
  await restarted;
});

test("a restart that is interrupted during the first start kills nothing", async () => {
  const [world, ending] = [createWorld(instances), new Ending()];
  const restarted = restart(world, () => false, ending);
  await world.pass(1_000);
  ending.end();
  await Promise.all([restarted, world.pass(1_000)]);
  assert.deepEqual(world.processes(), ["instance-1 1", "instance-2 2", "instance-3 3"]);
});

test("a restart does not wait for instances that had started and now hang", async () => {
  const world = createWorld(instances);
  await world.claim("standing", "load balancer", undefined, instances);
  await world.pass(500);
  const restarted = restart(world, (pid) => pid > 3);
  await world.pass(3_000);
  assert.deepEqual(world.processes(), ["instance-1 4", "instance-2 5", "instance-3 6"]);
  await restarted;
});

test("a restart does not take a first instance that has become a standby for one that cannot start", async () => {
  const world = createWorld(instances);
  await world.claim("standing", "load balancer", undefined, ["instance-2"]);
  await world.pass(500);
  const restarted = restart(world, (pid) => pid === 2 || pid > 3 || "status");
  await world.pass(12_000);
  assert.deepEqual(world.processes(), ["instance-1 4", "instance-2 5", "instance-3 6"]);
  await restarted;
});

test("a restart does not charge the exit of an old process to the new one", async () => {
  const world = createWorld(instances);
  let hasMigrated = false;
  const restarted = restart(world, (pid) => pid !== 3 || hasMigrated);
  await world.pass(1_000);
  world.exit(2);
  world.start("instance-2");
  await world.pass(3_000);
  hasMigrated = true;
  await world.pass(3_000);
  assert.deepEqual(world.processes(), ["instance-1 5", "instance-2 6", "instance-3 7"]);
  await restarted;
});

test("a restart waits for a container that Compose has created anew, and not for the others, which hang", async () => {
  const world = createWorld(instances);
  const standing = await world.claim("standing", "load balancer", undefined, instances);
  await world.pass(500);
  await standing.release();
  world.exit(3);
  world.start("instance-3");
  let hasMigrated = false;
  const restarted = restart(world, (pid) => pid > 4 || (pid === 4 && hasMigrated));
  await world.pass(3_000);
  assert.deepEqual(world.processes(), ["instance-1 1", "instance-2 2", "instance-3 4"]);
  hasMigrated = true;
  await world.pass(3_000);
  assert.deepEqual(world.processes(), ["instance-1 5", "instance-2 6", "instance-3 7"]);
  assert.deepEqual(await restarted, ["instance-1", "instance-2"], "the others get requests while it starts");
});

test("the agent survives a signal that the system refuses, and the drill learns of it", async () => {
  const clock = new ManualClock();
  const containers = new Containers(
    clock,
    {
      list: () => [{ pid: 1, name: "cache", id: "1", isTop: true, startedAt: 1, zone: "az-2" }],
      addressesOf: () => [],
      peersOf: () => [],
      signal: () => assert.fail("kill EPERM"),
    },
    [],
  );
  const api = new AgentApi({ clock, containers, connections: { refusal: undefined, working: [] }, disconnect() {} });
  const claim = new ContainerClaim(clock, async (path, body) => api.serve(path, body, "10.0.0.99"));
  await claim.acquire({ id: "a", kind: "drill", balancerPort: 1, relayPorts: {} });
  const before = claim.gap;
  await claim.act("cache", "pause");
  assert.deepEqual(
    [before, claim.gap],
    [undefined, "the agent could not control the service's containers (kill EPERM)"],
  );
});

test("the holder names the confined containers, and learns once of each refused host", async () => {
  const world = createWorld(instances);
  const claim = await world.claim("a", "drill");
  claim.confined.add("instance-1");
  world.api.refusedHosts.add("mail.example.test");
  await world.pass(1_000);
  assert.deepEqual([world.api.confined, [...claim.refusedHosts]], [["instance-1"], ["mail.example.test"]]);
  assert.equal(world.api.refusedHosts.size, 0);
  // A container may download what it needs as soon as it runs.
  claim.confined.clear();
  claim.confined.add("instance-2");
  await claim.launch("instance-1");
  assert.deepEqual(world.api.confined, ["instance-2"]);
  await claim.release();
  assert.deepEqual(world.api.confined, []);
});

test("a direct connection to an outside host ends the claim and its faults, and no other is granted", async () => {
  const world = createWorld(["cache"]);
  const claim = await world.claim("a");
  claim.confined.add("cache");
  await claim.act("cache", "pause");
  world.connections.refusal = "It has connected.";
  await world.pass(500);
  assert.deepEqual([claim.isLost, claim.refusal, world.processes()], [true, "It has connected.", ["cache 1"]]);
  await assert.rejects(world.claim("b", "load balancer"), { message: "It has connected." });
  assert.deepEqual(world.api.confined, ["cache"]);
  world.connections.refusal = undefined;
  await world.claim("b");
});

test("the agent rejects malformed requests", () => {
  const { api } = createWorld([]);
  const claims = [undefined, { id: "a" }, { id: "a", balancerPort: 1, relayPorts: { x: 70_000 } }];
  assert.deepEqual(
    claims.map((body) => api.serve("/claim", body, "h").status),
    [400, 400, 400],
  );
  assert.equal(api.serve("/act", { name: "x", action: "kill" }, "h").status, 409);
});

test("the files of /proc show a container's processes, zone and addresses", () => {
  const stat = (state: string, parent: number, flags: number) =>
    `7 (a) b) ${state} ${parent} 7 7 0 -1 ${flags} 1 0 0 0 1 0 0 0 20 0 1 0 555 1`;
  assert.deepEqual(
    [stat("S", 0, 0x400100), stat("T", 7, 0x400140), stat("S", 0, 0x400140), stat("Z", 0, 0), ""].map(parseStat),
    [{ isTop: true, startedAt: 555 }, { isTop: false, startedAt: 555 }, undefined, undefined, undefined],
  );
  const mounts = "1 2 0:1 / /dev rw - tmpfs\n9 2 0:7 / /.azimuth/az-2/my.cache rw - tmpfs\n";
  assert.deepEqual(parseMark(mounts), { zone: "az-2", name: "my.cache" });
  assert.equal(parseMark("9 2 0:7 /.azimuth/az-2/x /data rw - ext4\n"), undefined);
  assert.deepEqual(parseAddresses("  |-- 172.18.0.0\n     /16 link UNICAST\n  |-- 172.18.0.5\n     /32 host LOCAL\n"), [
    "172.18.0.5",
  ]);
});
