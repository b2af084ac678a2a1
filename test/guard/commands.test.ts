// Tests the guard, --port, --env and the explanation of failures through `run`, `drill run` and the test helpers.
import assert from "node:assert/strict";
import { networkInterfaces } from "node:os";
import { join } from "node:path";
import { test, type TestContext } from "node:test";
import { startRealProgram } from "@azimuth/harness/programs/real-program.ts";
import { root } from "../../scripts/source-files.ts";
import { awsHost, folderWith, needs, outside, startMock, testInNamespace } from "./namespace.ts";

const azimuth = [process.execPath, join(root, "packages/cli/src/main.ts")];
const run = [...azimuth, "run", "--in-memory"];
const loopbacks =
  networkInterfaces()
    ["lo"]?.map(({ address }) => address)
    .filter((each) => each !== outside.address) ?? [];
const fixedUrls = loopbacks.map((host) => `http://${host.includes(":") ? `[${host}]` : host}:8000`).join(" ");
const emulatorSuite = `import { DynamoDB } from ${JSON.stringify(import.meta.resolve("@aws-sdk/client-dynamodb"))};
  for (const endpoint of process.argv.slice(2)) {
    await new DynamoDB({ endpoint, region: "local", credentials: { accessKeyId: "fake", secretAccessKey: "fake" } }).listTables();
  }`;

function project(context: TestContext, files: Record<string, string> = {}) {
  const folder = folderWith(context, { "suite.mjs": emulatorSuite, ...files });
  const environment = { ...process.env, HOME: folder, NODE_COMPILE_CACHE: join(root, "node_modules/.cache/azimuth") };
  return (...command: string[]) => startRealProgram({ command, folder, environment }).exit;
}

testInNamespace("commands and test helpers guard their programs, and explain failures", import.meta.filename, () => {
  test("run names the flags that a suite for an emulator needs, one after the other", async (context) => {
    const start = project(context);
    const suite = ["--env", "OWN=http://{host}:{port}", "--", `node suite.mjs ${fixedUrls} "$OWN"`];
    assert.match((await start(...run, ...suite)).output, /received no DynamoDB request.*add --port 8000/);
    assert.match((await start(...run, "--port", "8000", ...suite)).output, /dummy key.*--no-auth/);
    const { code, output } = await start(...run, "--port", "8000", "--no-auth", ...suite);
    assert.deepEqual([code, output], [0, ""]);
  });

  test("run names a refused host although the program succeeds", async (context) => {
    const mock = await startMock(context);
    const { code, output } = await project(context)(...run, "--", "node", "-e", `fetch("${mock.aws}").catch(() => {})`);
    assert.deepEqual([code, mock.seen], [0, []]);
    assert.ok(output.includes(`connections to AWS: ${awsHost}.`), output);
  });

  test("run starts nothing behind env -i, or if the port is taken on one address", async (context) => {
    const start = project(context);
    assert.partialDeepStrictEqual(await start(...run, "--", "env", "-i", "echo", "ran"), { code: 2, stdout: "" });
    await startMock(context, loopbacks.at(-1), 8000);
    const { code, stdout, output } = await start(...run, "--port", "8000", "--", "echo", "ran");
    assert.deepEqual([code, stdout], [2, ""]);
    assert.match(output, /port 8000/i);
  });

  test("drill run serves --port, and keeps the application away from AWS unless that is allowed", async (context) => {
    const mock = await startMock(context);
    await startMock(context, loopbacks.at(-1), 8001);
    const start = project(context, {
      "drill.yaml": "name: Any\nsteps: [{ fault: responses, effect: lost, for: 1s }]\nassertions: [findings: 0]\n",
      // The setup fails in the end, so that the drill takes no time.
      "drill.sh":
        `#!/bin/sh\n'${azimuth.join("' '")}' drill run drill.yaml "$@" --env 'OWN={endpoint}' ` +
        `--setup 'node suite.mjs ${fixedUrls} "$OWN" ${mock.aws}; false' -- true; echo =====`,
    });
    const drills = [
      "exec 2>&1; ./drill.sh --port 8000 --isolate; unset AZIMUTH_ALLOW_AWS",
      "./drill.sh --port 8000; ./drill.sh --port 8000 --allow-aws; ./drill.sh --port 8001",
    ].join("; ");
    const [isolated = "", usual = "", open = "", taken = ""] = (
      await start(...run, "--no-auth", "--allow-aws", "--", drills)
    ).stdout.split("=====");
    for (const output of [isolated, usual]) assert.ok(output.includes(`connections to AWS: ${awsHost}.`), output);
    assert.doesNotMatch(open, /connections to AWS/);
    assert.match(taken, /Port 8001 is taken/);
    assert.deepEqual(mock.seen, ["POST / fake"]);
  });

  test("a drill without an application keeps its commands away from AWS unless that is allowed", async (context) => {
    const mock = await startMock(context);
    const start = project(context, {
      "call.mjs": `await fetch("${mock.aws}/" + process.argv[2] + "/" + process.env.AWS_ACCESS_KEY_ID).catch(() => {});`,
      "step.yaml": "name: Step\nsteady: 1s\nrecovery: 1s\nsteps: [{ command: node call.mjs step; false }]\n",
      "check.yaml":
        "name: Check\nload: { kv: 5 }\nsteady: 1s\nrecovery: 1s\nsteps: [{ fault: responses, effect: lost, for: 1s }]\n" +
        "assertions: [command: node call.mjs check]\n",
    });
    const drill = (...words: string[]) =>
      start("env", "AWS_ACCESS_KEY_ID=PLANTED", ...azimuth, "drill", "run", ...words);
    const { code } = await start(...azimuth, "start", "--in-memory", "--single-process");
    assert.equal(code, 0);
    try {
      for (const file of ["step.yaml", "check.yaml"]) {
        const { output } = await drill(file);
        assert.deepEqual(mock.seen, [], output);
        assert.doesNotMatch(output, /The program may have failed/);
        assert.ok(output.includes(`connections to AWS: ${awsHost}.`), output);
      }
      await drill("step.yaml", "--allow-aws");
      assert.deepEqual(mock.seen, ["GET /step/PLANTED"]);
    } finally {
      await start(...azimuth, "stop");
    }
  });

  test("a Jest configuration of --tables cannot call AWS, not even from a child process", async (context) => {
    const mock = await startMock(context);
    const start = project(context, {
      "child.js": `fetch("${mock.aws}/child").catch(() => {});`,
      "jest-dynalite-config.js": `module.exports = async () => {
        await fetch("${mock.aws}/own").catch(() => {});
        require("node:child_process").execSync("node child.js");
        const KeySchema = [{ AttributeName: "id", KeyType: "HASH" }];
        const AttributeDefinitions = [{ AttributeName: "id", AttributeType: "S" }];
        return { tables: [{ TableName: "Orders", KeySchema, AttributeDefinitions, BillingMode: "PAY_PER_REQUEST" }] };
      };`,
    });
    const command = [...run, "--tables", "jest-dynalite-config.js", "--", "true"];
    assert.deepEqual([(await start(...command)).code, mock.seen], [0, []]);
    await start("env", "AZIMUTH_ALLOW_AWS=1", ...command);
    assert.deepEqual(mock.seen, ["GET /own", "GET /child"]);
  });

  test("useAzimuth fails a test that swallows a refusal, unless AWS is allowed", async (context) => {
    const mock = await startMock(context);
    const start = project(context, {
      "a.mjs": `import { test } from "node:test";
        import { useAzimuth } from ${JSON.stringify(join(root, "packages/cli/src/testing/node-test.ts"))};
        useAzimuth(process.argv[2] === "allowed" ? { allowAws: true } : {});
        test("calls", () => fetch("${mock.aws}/" + process.argv[2]).catch(() => {}));
        test("does not call", () => {});`,
    });
    assert.match((await start("node", "a.mjs", "guarded")).output, /pass 1\n.*fail 1[^]*connections to AWS: mock\./);
    assert.equal((await start("node", "a.mjs", "allowed")).code, 0);
    assert.deepEqual(mock.seen, ["GET /allowed"]);
  });

  test(
    "the pytest plugin stops a client from import",
    needs("pytest and boto3", "python3 -c 'import pytest, boto3'"),
    async (context) => {
      const mock = await startMock(context);
      const start = project(context, {
        ".aws/credentials": "[default]\naws_access_key_id = PLANTED\naws_secret_access_key = invented\n",
        "test_a.py": `import boto3, contextlib
sqs = boto3.client("sqs", region_name="us-east-1", endpoint_url="${mock.aws}")
def test_calls(azimuth):
    with contextlib.suppress(Exception): sqs.list_queues()
def test_profile(azimuth):
    assert boto3.Session(profile_name="default").get_credentials().access_key != "PLANTED"`,
      });
      const pytest = [
        "env",
        `PYTHONPATH=${join(root, "clients/python/src")}`,
        "PYTEST_DISABLE_PLUGIN_AUTOLOAD=1",
        `AZIMUTH_COMMAND='${azimuth.join("' '")}'`,
        "python3",
        "-m",
        "pytest",
        "-p",
        "pytest_azimuth.plugin",
        "--tb=line",
      ];
      assert.match((await start(...pytest)).output, /refused a connection to mock\.[^]*1 failed, 1 passed/);
      assert.deepEqual(mock.seen, []);
      assert.equal((await start(...pytest, "--azimuth-allow-aws", "-k", "calls")).code, 0);
      assert.deepEqual(mock.seen, ["POST / PLANTED"]);
    },
  );
});
