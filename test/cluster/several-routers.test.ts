// Tests what the routers of a real cluster share: the count of a fault's calls, and the metrics across their restart.
import assert from "node:assert/strict";
import { test } from "node:test";
import { CloudWatch } from "@aws-sdk/client-cloudwatch";
import { DynamoDB } from "@aws-sdk/client-dynamodb";
import { eventually } from "../wait.ts";
import { startTestCluster } from "./test-cluster.ts";

test("three routers count a fault's calls together, and keep their metrics although nobody has asked for them", async (context) => {
  const started = await startTestCluster({ routers: 3, singleProcess: true, partitionsPerTable: 1 });
  context.after(() => started.stop());
  const { cluster, endpoint } = started;
  const routers = cluster.processes.filter(({ kind }) => kind === "request-router");
  const settings = routers.map(({ arguments: words }) => ({
    endpoint: `http://${words[words.indexOf("--listen") + 1]}`,
    region: cluster.region,
    credentials: { accessKeyId: endpoint.accessKeyId, secretAccessKey: endpoint.secretAccessKey },
    maxAttempts: 1,
  }));
  const clients = settings.map((each) => new DynamoDB(each));
  const [TableName, StartTime] = ["Orders", new Date(Date.now() - 120_000)];
  await clients[0]!.createTable({
    TableName,
    BillingMode: "PAY_PER_REQUEST",
    KeySchema: [{ AttributeName: "id", KeyType: "HASH" }],
    AttributeDefinitions: [{ AttributeName: "id", AttributeType: "S" }],
  });
  for (const client of clients) await eventually(() => client.getItem({ TableName, Key: { id: { S: "a" } } }));

  const body = JSON.stringify({ kind: "responses", effect: "AccessDeniedException", operation: "PutItem", nth: 2 });
  const headers = { "content-type": "application/json" };
  assert.equal((await fetch(`${cluster.console}/api/faults`, { method: "POST", headers, body })).status, 200);
  const results = [];
  for (const client of [...clients, ...clients]) {
    const put = client.putItem({ TableName, Item: { id: { S: "a" } } });
    results.push(await put.then(() => "ok").catch(({ name }: Error) => name));
  }
  assert.deepEqual(results, ["ok", "AccessDeniedException", "ok", "ok", "ok", "ok"]);

  for (const { name } of routers) await started.act("restart", name);
  const { Datapoints = [] } = await eventually(() =>
    new CloudWatch(settings[0]!).getMetricStatistics({
      Namespace: "AWS/DynamoDB",
      MetricName: "SuccessfulRequestLatency",
      Dimensions: [
        { Name: "TableName", Value: TableName },
        { Name: "Operation", Value: "PutItem" },
      ],
      Statistics: ["SampleCount"],
      Period: 60,
      StartTime,
      EndTime: new Date(Date.now() + 60_000),
    }),
  );
  assert.equal(
    Datapoints.reduce((sum, { SampleCount = 0 }) => sum + SampleCount, 0),
    5,
  );
});
