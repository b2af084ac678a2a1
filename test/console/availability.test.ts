// Compares the header and `azimuth status` with an SDK client without retries, on real clusters.
import assert from "node:assert/strict";
import { test, type TestContext } from "node:test";
import { DynamoDB } from "@aws-sdk/client-dynamodb";
import { statusTable } from "@azimuth/cli/cluster/status-table.ts";
import { startCluster } from "@azimuth/cli/start-cluster.ts";
import type { ClusterNow } from "@azimuth/console/cluster-watch.ts";
import { pictureOf } from "@azimuth/console/page/cluster/picture.ts";
import type { DrillVerdict } from "@azimuth/drills/judge/drill-verdict.ts";
import type { ClusterStatus } from "@azimuth/operator/cluster-status.ts";
import { createTable } from "../cluster/load.ts";
import { eventually } from "../wait.ts";

async function setUp(context: TestContext, routers = 1) {
  const cluster = await startCluster({ routers });
  const client = new DynamoDB({ ...cluster.clientOptions, maxAttempts: 1 });
  context.after(() => cluster.stop().finally(() => client.destroy()));
  await createTable(client, "Things");
  const api = async <Reply = ClusterNow>(path: string, body?: object): Promise<Reply> => {
    const headers = { "content-type": "application/json" };
    const response = await fetch(
      `${cluster.console}/api/${path}`,
      body && { method: "POST", headers, body: JSON.stringify(body) },
    );
    if (!response.ok) assert.fail(await response.text());
    return (await response.json()) as Reply;
  };
  const put = () => client.putItem({ TableName: "Things", Item: { id: { S: crypto.randomUUID() } } });
  const metrics = async () => (await fetch(`${cluster.console}/metrics/all`)).text();
  return { api, put, metrics };
}

test("without a load, the header and the status tell what a client then gets", async (context) => {
  const { api, put } = await setUp(context);
  const inTwoZones = (fault: object) => ["az-1", "az-2"].map((target) => ({ ...fault, target }));
  const headerBecomes = (pattern: RegExp, expected: string) =>
    eventually(async () => {
      const { text, severity } = pictureOf(await api("now")).summary;
      assert.match(text, pattern);
      assert.equal(severity, expected, text);
      assert.match(
        statusTable(await api<ClusterStatus>("status"), { colour: false, now: 0 }),
        new RegExp(pattern, "m"),
      );
    });
  for (const [faults, pattern, severity] of [
    [[{ kind: "responses", effect: "InternalServerError" }], /^Requests fail: a fault is active/, "bad"],
    [[{ kind: "cut", target: "az-1" }], /^Requests succeed/, "warn"],
    [inTwoZones({ kind: "kill" }), /^Writes and consistent reads fail: .* no quorum/, "bad"],
    [inTwoZones({ kind: "full-disk" }), /^Writes of new data fail: .* disk space/, "bad"],
    [[{ kind: "cut", target: "router-1" }], /^Requests fail: no router reaches a storage node/, "bad"],
    [[{ kind: "kill", target: "router-1" }], /^Requests fail: no router responds/, "bad"],
    [[{ kind: "clock-jump", target: "router-1", ms: 3_600_000 }], /^Requests fail: router-1 rejects signatures/, "bad"],
  ] as const) {
    await headerBecomes(/^Requests succeed/, "good");
    for (const fault of faults) await api("faults", fault);
    await headerBecomes(pattern, severity);
    if (severity === "bad") await assert.rejects(put(), String(pattern));
    else await put();
    await api("heal", {});
  }
});

test("a lost response is counted by a metric, and the header's checks are counted nowhere", async (context) => {
  const { api, put, metrics } = await setUp(context);
  const counters = async () =>
    (await metrics()).split("\n").filter((line) => /Operation=|^azimuth_unanswered/.test(line));
  await api("faults", { kind: "responses", effect: "lost", times: 2 });
  const before = await counters();
  for (const path of ["now", "status", "now"]) await api(path);
  assert.deepEqual(await counters(), before);
  await assert.rejects(put());
  await assert.rejects(put());
  await put();
  assert.match(await metrics(), /^azimuth_unanswered_requests_total\S* 2$/m);
});

test("the load leaves an isolated router, and counts the calls that reach no router", async (context) => {
  const { api } = await setUp(context, 2);
  const counts = (field: "answered" | "failed", least: number, since = Date.now()) =>
    eventually(async () => {
      const seconds = (await api("now")).traffic.filter(({ from }) => from > since);
      assert.ok(seconds.reduce((sum, second) => sum + second[field], 0) >= least, field);
    });
  await api("drills", { document: "name: long\nload: { counter: 5 }\nsteady: 0s\nrecovery: 5min" });
  await counts("answered", 20);
  await api("faults", { kind: "cut", target: "router-1" });
  await counts("answered", 15);
  for (const target of ["router-1", "router-2"]) await api("faults", { kind: "kill", target });
  await counts("failed", 10);
  await api("drills/stop", {});
  assert.ok((await api<{ verdict: DrillVerdict }>("drills/verdict", {})).verdict.stats.failed >= 10);
});
