// Compares the events of a simulated cluster with what happened in it. The oracle uses none of the events' code: it
// looks at every replica every two virtual milliseconds, and before each crash.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { ClusterEvent } from "@azimuth/cluster/events/cluster-event.ts";
import { EventMerger } from "@azimuth/cluster/events/event-merger.ts";
import { createSeededRandom } from "@azimuth/foundation/random.ts";
import { nodeOfReplica } from "@azimuth/replication/host-api.ts";
import type { World } from "@azimuth/simulation/world/world.ts";
import { SmallCluster } from "./small-cluster.ts";

class Oracle {
  readonly elections = new Set<string>();
  readonly splits = new Set<string>();
  readonly moves = new Set<string>();
  readonly leaderByGroup = new Map<number, string>();
  readonly #lastByGroup = new Map<
    number,
    { applied: number; voters: readonly number[]; lastToken: string | undefined }
  >();

  inspect(world: World): void {
    for (const [name, { life }] of world.nodes) {
      life?.node?.visitReplicas(({ group, role, term, applied, config: { voters } }, partition) => {
        if (role !== "leader") return;
        this.elections.add(`${group} ${term} ${name}`);
        this.leaderByGroup.set(group, name);
        const last = this.#lastByGroup.get(group);
        if (last !== undefined && applied <= last.applied) return;
        const lastToken = partition?.descriptor.lastToken;
        this.#lastByGroup.set(group, { applied, voters, lastToken });
        if (last === undefined) return;
        if (lastToken !== last.lastToken) this.splits.add(`${group} ${BigInt(`0x${lastToken}`) + 1n}`);
        for (const voter of voters)
          if (!last.voters.includes(voter)) this.moves.add(`${group} node-${nodeOfReplica(voter)}`);
      });
    }
  }
}

async function start(seed: string, tags: Record<string, string> = {}) {
  const oracle = new Oracle();
  const logged: string[] = [];
  const cluster = new SmallCluster(seed, {
    routers: 1,
    partitionsPerTable: 1,
    recordsEvents: true,
    trace: (line) => void (line.includes('{"event":') && logged.push(line)),
  });
  const { world } = cluster;
  const watch = (): void => {
    oracle.inspect(world);
    world.wake(2, watch);
  };
  watch();
  const merger = new EventMerger();
  const events: ClusterEvent[] = [];
  const run = async (ms: number) => {
    await world.advance(world.now() + ms);
    oracle.inspect(world);
    const pages = [...world.nodes].flatMap(([name, { life }]) =>
      life?.journal === undefined ? [] : [[name, life.journal.page(merger.cursorsOf(name))] as const],
    );
    events.push(...merger.merge(new Map(pages), world.wallNow()));
  };
  const put = (id: string, bytes = 10) =>
    cluster.within(
      cluster.call("PutItem", { TableName: "Orders", Item: { id: { S: id }, text: { S: "x".repeat(bytes) } } }),
    );
  const of = <Kind extends ClusterEvent["kind"]>(kind: Kind) =>
    events.filter((event): event is Extract<ClusterEvent, { kind: Kind }> => event.kind === kind);
  await run(2_000);
  await cluster.within(
    cluster.call("CreateTable", {
      TableName: "Orders",
      BillingMode: "PAY_PER_REQUEST",
      KeySchema: [{ AttributeName: "id", KeyType: "HASH" }],
      AttributeDefinitions: [{ AttributeName: "id", AttributeType: "S" }],
      Tags: Object.entries({ team: "shop", ...tags }).map(([Key, Value]) => ({ Key, Value })),
    }),
  );
  await put("first");
  return { cluster, world, oracle, logged, run, put, of };
}

for (const seed of ["1", "2"]) {
  test(`with crashes and 50 splits, the events are what happened, each once (seed ${seed})`, async () => {
    const { world, oracle, logged, run, put, of } = await start(seed);
    const random = createSeededRandom(`faults ${seed}`);
    const operator = world.startOperator();
    await run(500);
    let crashes = 0;
    for (; oracle.splits.size < 50; crashes++) {
      assert.ok(crashes < 100, "the partitions split");
      for (let count = 0; count < 6; count++) {
        operator.send({ operation: "StartSplit", partition: random.pick(operator.map().partitions).partition });
      }
      // The crash comes at any stage of the splits, and often takes the control plane's leader.
      await run(random.between(1, 120));
      const victim = crashes % 2 === 0 ? oracle.leaderByGroup.get(0)! : random.pick([...world.nodes.keys()]);
      world.crashNode(victim);
      await put(`item ${crashes}`);
      await run(random.between(50, 500));
      world.startNode(victim);
      await run(500);
    }
    world.addNode({ name: "node-4", zone: "az-1", endpoint: "node-4:7000" });
    if (!world.isUp("node-4")) world.startNode("node-4");
    for (let moved = -1; moved < oracle.moves.size; await run(4_000)) moved = oracle.moves.size;

    const assertSame = (found: readonly string[], happened: Set<string>) =>
      assert.deepEqual(found.toSorted(), [...happened].toSorted());
    assertSame(
      of("election").map(({ partition, term, node }) => `${partition} ${term} ${node}`),
      oracle.elections,
    );
    assertSame(
      of("split").map(({ partition, token }) => `${partition} ${BigInt(`0x${token}`)}`),
      oracle.splits,
    );
    assertSame(
      of("split").map(({ child, token }) => `${child} ${token}`),
      new Set(
        operator
          .map()
          .partitions.filter(({ partition }) => partition !== 1)
          .map(({ partition, firstToken }) => `${partition} ${firstToken}`),
      ),
    );
    assertSame(
      of("move").map(({ partition, to }) => `${partition} ${to}`),
      oracle.moves,
    );
    assertSame(
      of("catch-up")
        .filter(({ node }) => node === "node-4")
        .map(({ partition, node }) => `${partition} ${node}`),
      oracle.moves,
    );
    assertSame(
      of("node").map(({ node }) => node),
      new Set(world.nodes.keys()),
    );
    assert.deepEqual(
      new Set([...of("split"), ...of("move")].map(({ cause }) => cause)),
      new Set(["operator", "balance"]),
    );
    assert.deepEqual(
      of("table").map(({ sentence }) => sentence),
      ["Table Orders was created"],
    );
    assert.deepEqual(
      of("gap").map(({ cause }) => cause),
      Array(crashes).fill("restart"),
    );
    for (const { sentence } of of("election")) assert.equal(logged.filter((line) => line.includes(sentence)).length, 1);
    for (const { sentence } of of("split"))
      assert.ok(logged.filter((line) => line.includes(`${sentence} `)).length <= 1);
  });
}

test("an election names its cause, and a catch-up counts the entries that the node missed", async () => {
  const { world, oracle, run, put, of } = await start("causes");
  const elections = () => of("election").filter(({ partition }) => partition === 1);
  const lastIndexOn = (node: string) =>
    world.nodes
      .get(node)!
      .life!.node.status()
      .groups.find(({ group }) => group === 1)!.lastIndex;
  const expectElection = async (cause: string, fault: (leader: string) => void) => {
    const [leader, count] = [oracle.leaderByGroup.get(1)!, elections().length];
    fault(leader);
    await run(2_000);
    assert.deepEqual([elections()[count]?.cause, elections()[count]?.previous], [cause, leader]);
    return leader;
  };
  await run(500);
  assert.equal(elections()[0]?.cause, "new-group");
  const held = lastIndexOn(oracle.leaderByGroup.get(1)!);
  const victim = await expectElection("unreachable", (leader) => world.crashNode(leader));
  for (let count = 0; count < 30; count++) await put(`item ${count}`);
  const missed = lastIndexOn(oracle.leaderByGroup.get(1)!) - held;
  world.startNode(victim);
  await run(2_000);
  assert.deepEqual(
    of("catch-up")
      .filter(({ partition }) => partition === 1)
      .map(({ sentence }) => sentence),
    [`${victim} caught up with ${missed} entries of partition 1 of Orders in 0.1 s, after its restart`],
  );
  await expectElection("transfer", (leader) => world.nodes.get(leader)!.life!.node.drain(() => {}));
  await put("awake");
  await run(0);
  await expectElection("timeout", (leader) => world.pause(leader));
});

test("a split states the limit that applied to its table", async () => {
  for (const [tags, reason] of [
    [
      { "azimuth:partition-mb": "1" },
      /because it reached its size limit of 1 MB \(it held [\d.]+ MB\); its second half is partition 2$/,
    ],
    [
      { "azimuth:partition-units": "30/10", "azimuth:heat-seconds": "2" },
      /because it ran for 2 s at [\d,]+% of its throughput limit of 30 read or 10 write units per second/,
    ],
  ] as const) {
    const { cluster, logged, run, put, of } = await start("limits", tags);
    await run(1_000);
    for (let count = 0; count < 100; count++) await put(`item ${count}`, 12_000);
    await run(2_000);
    assert.match(of("split")[0]!.sentence, reason);
    const { because } = cluster.world.nodes.get("node-3")!.life!.node.heat("Orders").reasons[0]!;
    assert.ok(of("split")[0]!.sentence.includes(`because ${because};`), "the heat map has the same cause");
    assert.equal(logged.filter((line) => line.includes('"event":"split"')).length, of("split").length);
    await cluster.within(cluster.call("DeleteTable", { TableName: "Orders" }));
    await run(2_000);
    assert.deepEqual(
      of("table").map(({ cause }) => cause),
      ["created", "deleted"],
    );
  }
});

test("a table whose stream outlasts it is deleted once, and not created again", async () => {
  const { cluster, run, of } = await start("stream");
  const StreamSpecification = { StreamEnabled: true, StreamViewType: "KEYS_ONLY" };
  await cluster.within(cluster.call("UpdateTable", { TableName: "Orders", StreamSpecification }));
  await run(2_000);
  await cluster.within(cluster.call("DeleteTable", { TableName: "Orders" }));
  await run(2_000);
  assert.deepEqual(
    of("table").map(({ cause }) => cause),
    ["created", "deleted"],
  );
});
