// On a local cluster with one router and without masking, a slow zone fires alerts, and a shift ends the slowness.
import { test } from "node:test";
import { CreateTableCommand, DynamoDBClient, PutItemCommand } from "@aws-sdk/client-dynamodb";
import { startCluster, type StartClusterOptions } from "@azimuth/cli/start-cluster.ts";
import type { ClusterStatus } from "@azimuth/operator/cluster-status.ts";
import { until } from "../wait.ts";
import { modeOptions } from "./cluster-mode.ts";

const TableName = "Items";

test("a slow zone fires alerts without masking, and a shift moves its leaders", async (context) => {
  const cluster = await startCluster({ ...(modeOptions() as StartClusterOptions), maskGrayFailures: false });
  context.after(() => cluster.stop());
  const client = new DynamoDBClient({ ...cluster.clientOptions, maxAttempts: 1 });
  await client.send(
    new CreateTableCommand({
      TableName,
      BillingMode: "PAY_PER_REQUEST",
      KeySchema: [{ AttributeName: "id", KeyType: "HASH" }],
      AttributeDefinitions: [{ AttributeName: "id", AttributeType: "S" }],
    }),
  );
  const read = async <Body>(route: string) => (await (await fetch(`${cluster.console}/api/${route}`)).json()) as Body;
  const readAlerts = async () => (await read<{ alerts: { name: string; place: string }[] }>("signals")).alerts;
  let status = await read<ClusterStatus>("status");
  const writeUntil = (isMet: () => boolean | Promise<boolean>) =>
    until(
      () => `the status is as expected: ${JSON.stringify([status.nodes, status.problems, status.availability])}`,
      async () => {
        await client.send(new PutItemCommand({ TableName, Item: { id: { S: "a" } } })).catch(() => {});
        status = await read<ClusterStatus>("status");
        return isMet();
      },
      { pollMs: 50 },
    );
  const leader = () => status.nodes.find(({ name }) => name === leaderIn(status));
  await readAlerts();
  await writeUntil(() => leader() !== undefined);
  const { name, zone } = leader()!;

  await cluster.fault({ kind: "delay", target: zone!, ms: 150 });
  await writeUntil(async () => (await readAlerts()).some((alert) => alert.name === "NodeSlow" && alert.place === name));
  await writeUntil(() =>
    status.problems.some((problem) => /is degraded: .* masking of gray failures is off/.test(problem)),
  );

  await cluster.fault({ kind: "shift", target: zone! });
  await writeUntil(() => status.partitions.every((partition) => ![name, null].includes(partition.leader)));
  await writeUntil(() => status.problems.includes(`Leaders and reads are shifted away from ${name}.`));
});

function leaderIn({ partitions }: ClusterStatus): string | null | undefined {
  return partitions.find(({ table }) => table === TableName)?.leader;
}
