// Runs programs that start dynalite themselves under --redirect, in a network that has only loopback.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test, type TestContext } from "node:test";
import { root } from "../../scripts/source-files.ts";
import { hangMs } from "../wait.ts";
import { folderWith, needs, testInNamespace } from "./namespace.ts";

const emulators = readFileSync(join(import.meta.dirname, "emulators.mjs"), "utf8").replaceAll(
  /"(dynalite|@aws-sdk\/.*)"/g,
  (_whole, name: string) => JSON.stringify(import.meta.resolve(name)),
);

function azimuth(t: TestContext, files: Readonly<Record<string, string>>, words: string, expectedStatus = 0): string {
  const { status, stdout, stderr } = spawnSync(
    process.execPath,
    [join(root, "packages/cli/src/main.ts"), ...words.split(" ")],
    {
      cwd: folderWith(t, { "emulators.mjs": emulators, ...files }),
      encoding: "utf8",
      timeout: hangMs,
    },
  );
  assert.equal(status, expectedStatus, stdout + stderr);
  return stdout + stderr;
}

testInNamespace("--redirect", import.meta.filename, () => {
  test("each emulator has its own tables in the cluster, and a new one has none", (t) => {
    azimuth(
      t,
      {
        "tables.yaml": "Resources: { A: { Type: 'AWS::Serverless::SimpleTable', Properties: { TableName: shared } } }",
        "main.mjs": `import assert from "node:assert/strict";
        import { createServer } from "node:http";
        import { clientOf, create, names, put, start, texts } from "./emulators.mjs";
        const [first, second, cluster] = [await start(8001), await start(8002), clientOf()];
        await Promise.all([first, second].map(({ client }) => create(client)));
        await Promise.all([put(first.client, "one"), put(second.client, "two")]);
        assert.deepEqual([await texts(clientOf("https://127.0.0.1:8001")), await texts(second.client)], [["one"], ["two"]]);
        assert.deepEqual(await names(cluster), ["orders", "orders.emulator-2", "shared"]);
        for (const { client } of [first, second]) {
          assert.deepEqual(await names(client), ["orders", "shared"]);
          // dynalite has neither transactions nor PartiQL.
          await client.transactWriteItems({ TransactItems: [{ Put: { TableName: "orders", Item: { id: { S: "orders" } } } }] });
          assert.equal((await client.executeStatement({ Statement: "SELECT * FROM orders" })).Items.length, 2);
          const { Responses } = await client.batchGetItem({ RequestItems: { orders: { Keys: [{ id: { S: "orders" } }] } } });
          assert.equal(Responses.orders.length, 1);
          assert.match((await client.describeTable({ TableName: "orders" })).Table.TableArn, /table.orders$/);
          await assert.rejects(create(client, "shared"), { name: "ResourceInUseException" });
        }
        // dynalite has no deletion protection either, and its suites delete their tables after each test.
        await create(first.client, "kept", { DeletionProtectionEnabled: true });
        await first.client.deleteTable({ TableName: "kept" });
        await assert.rejects(texts(clientOf("http://db.localhost:8003")), { name: "ResourceNotFoundException" });
        await first.stop();
        const again = await start(8001);
        assert.deepEqual([await names(again.client), (await texts(second.client)).sort()], [["shared"], ["orders", "two"]]);
        await create(again.client);
        assert.deepEqual(await texts(again.client), []);

        const sockets = () => process.getActiveResourcesInfo().filter((kind) => kind === "TCPSocketWrap").length;
        const burst = Array.from({ length: 200 }, (_, number) => put(again.client, String(number)).then(sockets));
        assert.ok(Math.max(...await Promise.all(burst)) < 100, "the SDK's limit of 50 connections applies");

        createServer((request, response) => response.writeHead(404).end("other")).listen(4566);
        const post = (target) => fetch("http://localhost:4566", {
          method: "POST", body: "{}", headers: { "x-amz-target": target, "content-type": "application/x-amz-json-1.0" },
        });
        assert.equal(await (await post("AmazonSQS.ListQueues")).text(), "other");
        assert.deepEqual(await (await post("DynamoDB_20120810.ListTables")).json(), { TableNames: ["shared"] });
        process.exit(0);`,
      },
      "run --redirect --in-memory --tables tables.yaml -- node main.mjs",
    );
  });

  const counter = {
    "main.mjs": `import { create, start } from "./emulators.mjs";
      if ((await fetch(process.env.AWS_ENDPOINT_URL)).status !== 400) process.exit(1);
      const { client } = await start(0);
      await create(client);
      await client.updateItem({
        TableName: "orders", Key: { id: { S: "a" } }, UpdateExpression: "ADD n :n", ExpressionAttributeValues: { ":n": { N: "1" } },
      });
      process.exit(0);`,
  };

  test("a run without requests names --redirect", (t) => {
    assert.match(
      azimuth(t, counter, "run --in-memory --reject-get -- node main.mjs"),
      /no DynamoDB request.*add --redirect/,
    );
  });

  test("a failed run names the redirected endpoints at which no emulator answered", (t) => {
    const files = {
      "main.mjs": `import { createServer } from "node:http";
        import { clientOf, names, start } from "./emulators.mjs";
        createServer((request, response) => response.writeHead(500).end()).listen(8002);
        createServer((request, response) => response.end("{}")).listen(8003);
        await names((await start(8000)).client);
        for (const port of [8001, 8002, 8003]) await names(clientOf("http://localhost:" + port));
        process.exit(Number(process.argv[2]));`,
    };
    assert.match(
      azimuth(t, files, "run --redirect --in-memory -- node main.mjs 1", 1).replaceAll(/\s+/g, " "),
      /--redirect sent the calls for localhost:8001, localhost:8002(,| and) localhost:8003 to the cluster/,
    );
    assert.doesNotMatch(azimuth(t, files, "run --redirect --in-memory -- node main.mjs 0"), /--redirect sent/);
  });

  test("a search injects its faults into redirected calls, and finds their lines", (t) => {
    assert.match(
      azimuth(t, counter, "explore --redirect --reject-get --jobs 1 --faults lost-response -- node main.mjs", 3),
      /main\.mjs:5/,
    );
  });

  test("boto3 is redirected, and its other services are not", needs("boto3", "python3 -c 'import boto3'"), (t) => {
    const output = azimuth(
      t,
      {
        "main.py": `import boto3, botocore.config
options = dict(endpoint_url="http://localhost:4566", aws_access_key_id="a", aws_secret_access_key="b")
print(boto3.client("dynamodb", **options).list_tables()["TableNames"])
boto3.client("s3", config=botocore.config.Config(retries={"total_max_attempts": 1}), **options).list_buckets()`,
      },
      "run --redirect --in-memory -- python3 main.py",
      1,
    );
    assert.match(output, /^\[\]\n[^]*Could not connect to the endpoint URL: "http:\/\/localhost:4566/);
  });
});
