// Tests the shell lines of `azimuth env`: AWS tools find the cluster whatever was set for the real AWS.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { test } from "node:test";
import { clientEnvironment, hasOtherEmulator } from "../src/client-environment.ts";
import { parseCommandLine } from "../src/command-line.ts";
import { remoteService } from "../src/find-service.ts";

const cluster = {
  endpoint: "http://127.0.0.1:8123",
  region: "eu-west-1",
  credentials: { accessKeyId: "AKIAEXAMPLE", secretAccessKey: "a+b/c=" },
};

/** Returns the environment of a shell that starts with `before` and evaluates the lines. */
function shellWith(before: Record<string, string>, lines: string): Record<string, string | undefined> {
  const { stdout, status } = spawnSync("sh", ["-euc", `${lines}env`], {
    env: { PATH: process.env["PATH"], ...before },
    encoding: "utf8",
  });
  assert.equal(status, 0);
  return Object.fromEntries(
    stdout.split("\n").map((line) => [line.split("=", 1)[0], line.slice(line.indexOf("=") + 1)]),
  );
}

test("a shell's AWS tools find the cluster, whatever was set for the real AWS", () => {
  const own = { AWS_PROFILE: "work", AWS_SESSION_TOKEN: "old", AWS_REGION: "us-west-2", NO_PROXY: "intranet" };
  const after = shellWith(own, clientEnvironment(cluster));
  assert.equal(after["AWS_ENDPOINT_URL_DYNAMODB"], "http://127.0.0.1:8123");
  assert.equal(after["AWS_ENDPOINT_URL_DYNAMODB_STREAMS"], "http://127.0.0.1:8123");
  assert.equal(after["AWS_ENDPOINT_URL_KINESIS"], "http://127.0.0.1:8123");
  assert.equal(after["AWS_ENDPOINT_URL_S3"], undefined);
  assert.equal(after["AWS_ACCESS_KEY_ID"], "AKIAEXAMPLE");
  assert.equal(after["AWS_SECRET_ACCESS_KEY"], "a+b/c=");
  assert.equal(after["AWS_REGION"], "eu-west-1");
  assert.equal(after["AWS_DEFAULT_REGION"], "eu-west-1");
  assert.equal(after["AWS_PROFILE"], undefined);
  assert.equal(after["AWS_SESSION_TOKEN"], undefined);
  assert.equal(after["NO_PROXY"], "127.0.0.1,intranet");
  assert.equal(after["no_proxy"], "127.0.0.1,intranet");
  assert.equal(shellWith({ no_proxy: "*" }, clientEnvironment(cluster))["NO_PROXY"], "*");
  assert.equal(after["AWS_IGNORE_CONFIGURED_ENDPOINT_URLS"], "false");
});

test("a cluster without authentication still gets signed requests", () => {
  const after = shellWith({}, clientEnvironment({ ...cluster, credentials: undefined }));
  assert.equal(after["AWS_ACCESS_KEY_ID"], "any");
});

test("every other AWS service is sent to the cluster too, unless the shell has another emulator for them", () => {
  const [earlier, emulator] = ["http://127.0.0.1:9", "http://localhost:4566"];
  for (const [own, expected] of [
    [{}, cluster.endpoint],
    [{ AWS_ENDPOINT_URL: earlier, AWS_ENDPOINT_URL_DYNAMODB_STREAMS: earlier }, cluster.endpoint],
    [{ AWS_ENDPOINT_URL: "https://mock.invented-1.amazonaws.com" }, cluster.endpoint],
    [{ AWS_ENDPOINT_URL: emulator }, emulator],
    [{ AWS_ENDPOINT_URL: emulator, AWS_ENDPOINT_URL_DYNAMODB_STREAMS: earlier }, emulator],
    [{ AWS_ENDPOINT_URL: emulator, AWS_ENDPOINT_URL_DYNAMODB: emulator }, emulator],
  ] as const) {
    assert.equal(shellWith(own, clientEnvironment(cluster))["AWS_ENDPOINT_URL"], expected);
    assert.equal(hasOtherEmulator(own), expected === emulator);
  }
});

test("--all-services replaces another emulator", () => {
  assert.deepEqual(parseCommandLine(["env", "--all-services"]), {
    kind: "environment",
    data: undefined,
    allServices: true,
    json: false,
  });
  assert.equal(
    shellWith({ AWS_ENDPOINT_URL: "http://localhost:4566" }, clientEnvironment(cluster, { allServices: true }))[
      "AWS_ENDPOINT_URL"
    ],
    cluster.endpoint,
  );
});

test("a configured secret may contain the shell's special characters", () => {
  const credentials = { accessKeyId: "root", secretAccessKey: "a'b\"$HOME`c\\" };
  assert.equal(
    shellWith({}, clientEnvironment({ ...cluster, credentials }))["AWS_SECRET_ACCESS_KEY"],
    credentials.secretAccessKey,
  );
});

test("a missing key means in Compose that the cluster is still starting, and elsewhere that variables are missing", () => {
  const environment = { AWS_ENDPOINT_URL_DYNAMODB: "http://balancer:8000" };
  assert.throws(() => remoteService({ ...environment, AZIMUTH_CONTAINER_AGENT: "agent:1" }), /has not started yet/);
  assert.throws(
    () => remoteService({ ...environment, AZIMUTH_COMMAND: "azimuth" }),
    /needs AWS_ENDPOINT_URL_DYNAMODB, AWS_ACCESS_KEY_ID/,
  );
});
