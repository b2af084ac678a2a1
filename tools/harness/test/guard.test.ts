// Tests the parts of the guard that use no network. test/guard runs real programs under it.
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { parse } from "acorn";
import { isRefusedHost } from "../hooks/node/aws-hosts.cjs";
import { applicationVariables } from "../src/environment/application-environment.ts";
import { expandVariables } from "../src/environment/variable-templates.ts";
import { diagnose, type SeenCall } from "../src/guard/diagnosis.ts";
import { proxyFor, userProxies } from "../src/guard/proxy-settings.ts";
import { writeAwsFiles } from "../src/guard/real-aws-files.ts";
import { checkCommand } from "../src/guard/real-check-command.ts";
import { runnerVariables, withGradleScript } from "../src/programs/runner-settings.ts";

const target = {
  endpoint: "http://127.0.0.1:8123",
  region: "us-east-1",
  credentials: { accessKeyId: "K", secretAccessKey: "S" },
};
const folder = mkdtempSync(join(tmpdir(), "guard-"));
after(() => rmSync(folder, { recursive: true }));

test("AWS's hosts are recognised in all partitions and spellings, and no others", () => {
  const aws = [
    "SQS.us-east-1.amazonaws.com.",
    "a.amazonaws.com.cn",
    "a.api.aws",
    "a.on.aws",
    "169.254.169.254",
    "[fd00:ec2::254]",
  ];
  const others = ["notamazonaws.com", "amazonaws.com.example.test", "localhost", "s3.localhost.localstack.cloud"];
  assert.deepEqual(
    [...aws, ...others].filter((host) => isRefusedHost(host)),
    aws,
  );
});

test("the Node hook has only the syntax of Node 14", () => {
  for (const name of ["preload", "guard", "settings", "sockets", "children", "aws-files", "aws-hosts"]) {
    const text = readFileSync(new URL(`../hooks/node/${name}.cjs`, import.meta.url), "utf8");
    assert.doesNotThrow(() => parse(text, { ecmaVersion: 2020, allowReturnOutsideFunction: true }), name);
  }
});

test("profiles keep their names and harmless settings, however the file was saved", () => {
  const own = [
    '[profile "my work"] # comment',
    "  Region=eu-west-1",
    "  credential_process = get-key",
    "  role_arn = a",
    "  sso_session = b",
    "  s3 =",
    "    addressing_style = path",
    "    endpoint_url = c",
    "  other =",
    "    region = nested",
    "[sso-session b]",
    "region = d",
  ].join("\n");
  const key = "aws_access_key_id = K\naws_secret_access_key = S\n";
  for (const content of [own, `\uFEFF${own.replaceAll("\n", "\r\n")}`, Buffer.from(`\uFEFF${own}`, "utf16le")]) {
    writeFileSync(join(folder, "own"), content);
    writeAwsFiles(folder, { HOME: folder, AWS_CONFIG_FILE: "~/own" }, target);
    assert.equal(
      readFileSync(join(folder, "config"), "utf8"),
      `[profile "my work"]\n${key}region = eu-west-1\ns3 =\n  addressing_style = path\n\n[default]\nregion = us-east-1\n${key}`,
    );
    assert.equal(readFileSync(join(folder, "credentials"), "utf8"), `[my work]\n${key}\n[default]\n${key}`);
  }
});

test("both spellings of NO_PROXY keep all of the user's exclusions", () => {
  assert.partialDeepStrictEqual(applicationVariables({ NO_PROXY: "a, b" }, target), { no_proxy: "127.0.0.1,a,b" });
  assert.partialDeepStrictEqual(applicationVariables({ no_proxy: "*" }, target), { NO_PROXY: "*", no_proxy: "*" });
});

test("the user's proxy may come from the JVM's options, and cannot be a SOCKS proxy", () => {
  const own = userProxies({
    JAVA_TOOL_OPTIONS: '-Dhttps.proxyHost=proxy -Dhttps.proxyPort=3128 -Dhttp.nonProxyHosts="*.corp|10.*"',
  })!;
  assert.deepEqual(
    ["a.test", "a.corp", "10.0.0.1"].map((host) => proxyFor(own, new URL(`https://${host}`))?.host),
    ["proxy:3128", undefined, undefined],
  );
  assert.equal(userProxies({ ALL_PROXY: "socks5://proxy:1080" }), undefined);
});

test("a command that removes the environment is refused wherever it stands, and no other is", () => {
  const scripts = {
    test: "npm run unit",
    unit: "A=1 env -i jest",
    prebuild: "./ci.sh",
    loop: "npm run loop",
    turbo: "turbo run test",
  };
  writeFileSync(join(folder, "package.json"), `\uFEFF${JSON.stringify({ scripts })}`);
  writeFileSync(join(folder, "ci.sh"), "#!/bin/bash\r\nif true; then\r\n  exec env \\\r\n -i pytest\r\nfi\r\n");
  writeFileSync(
    join(folder, "Makefile"),
    "all: test\n\ntest:\n\t@env -i pytest\nlint:\n\truff\ndb:\n\tsudo service redis start\n",
  );
  writeFileSync(join(folder, "tox"), "#!/pipx/bin/python -E\n");
  const check = (command: string, allowAws?: boolean) =>
    checkCommand({ command, folder, environment: { PATH: folder }, allowAws });
  for (const command of [
    "/usr/bin/env - a",
    "env -u AWS_CONFIG_FILE a",
    "a && timeout 5 bash -ec 'env -i a'",
    "npm t",
    "yarn unit",
    "pnpm run build",
    "sh ci.sh",
    "make",
    "sudo pytest",
    "npx turbo test --env-mode strict",
    "npm run turbo -- --env-mode=strict",
    "tox",
    "python -I -m tox",
    "PYTHONPATH=src python -m tox",
    "bazel test //...",
  ]) {
    assert.throws(() => check(command), /nothing was run.*--allow-aws/, command);
    assert.deepEqual(check(command, true), []);
  }
  for (const command of [
    "env A=1 jest -i",
    "env -u CI a",
    "echo 'a; env -i b' # ; env -i",
    "pytest -k sudo",
    "npm run loop",
    "npm run turbo",
    "make lint",
    "python -m tox",
    "sudo -E pytest",
    "cat <<EOF\nenv -i a\nEOF",
  ])
    assert.deepEqual(check(command), [], command);
  assert.throws(() => check("npm test"), /`env -i` in the script "unit" of package\.json/);
  for (const command of ["docker compose run tests", "make db"]) assert.match(check(command).join(), /is not guarded/);
  for (const mount of [
    "-v ~/.aws:/root/.aws",
    "--volume=/home/me/.aws/credentials:/c:ro",
    "--mount type=bind,source=/home/me/.aws,target=/a",
  ])
    assert.throws(() => check(`docker run ${mount} tests`), /Remove the mount of your AWS files/, mount);
  assert.match(check("docker run -v ./.aws:/root/.aws tests").join(), /is not guarded/);
});

test("--env expands its placeholders, and rejects unknown ones", () => {
  assert.deepEqual(expandVariables(["A={endpoint}/?a=b", 'B={"at":"{host}:{port}"}', "C="], target.endpoint), {
    A: "http://127.0.0.1:8123/?a=b",
    B: '{"at":"127.0.0.1:8123"}',
    C: "",
  });
  assert.deepEqual(
    expandVariables(["KEY=***"], target.endpoint, () => "exported"),
    { KEY: "exported" },
  );
  assert.throws(() => expandVariables(["KEY=***"], target.endpoint), /needs the environment variable KEY/);
  assert.throws(() => expandVariables(["A={url}"], target.endpoint), /but not \{url\}/);
  assert.deepEqual(
    expandVariables(["A=x{env.B}"], target.endpoint, (name) => ({ B: "{port}" })[name]),
    { A: "x{port}" },
  );
  assert.throws(() => expandVariables(["A={env.B}"], target.endpoint), /A needs the environment variable B/);
  assert.throws(() => expandVariables(["A"], target.endpoint), /NAME=VALUE/);
});

test("Go and Gradle run their tests again", () => {
  assert.deepEqual(
    ["-race", "-count=3"].map((GOFLAGS) => runnerVariables({ GOFLAGS }, "")["GOFLAGS"]),
    ["-race -count=1", "-count=3"],
  );
  assert.deepEqual(withGradleScript(["./gradlew", "test"], "s"), ["./gradlew", "--init-script", "s", "test"]);
  assert.equal(
    withGradleScript("cd gradle && A=1 gradle test '; gradle a'", "s"),
    "cd gradle && A=1 gradle --init-script s test '; gradle a'",
  );
});

test("a table is called missing only if the program failed and never had it", () => {
  const call = (operation: string, error: string | null = null): SeenCall => ({ operation, tables: ["Orders"], error });
  const explain = (calls: SeenCall[], hasFailed = true) =>
    diagnose({ hasFailed, calls, events: { refusedHosts: [], closedPorts: [] } }).join();
  const notFound = "ResourceNotFoundException";
  const idle = { hasFailed: true, calls: [], events: { refusedHosts: [], closedPorts: [] } };
  assert.deepEqual([diagnose(idle).length, diagnose({ ...idle, hasNoTraffic: true })], [1, []]);
  assert.match(explain([call("PutItem", notFound)]), /does not exist: Orders.*--tables/);
  assert.equal(explain([call("PutItem", notFound)], false), "");
  assert.equal(explain([call("GetItem", notFound), call("CreateTable")]), "");
  assert.equal(explain([call("DeleteTable", notFound)]), "");
  assert.match(
    explain([call("CreateTable", "ValidationException"), call("PutItem", notFound)]),
    /^CreateTable for Orders was rejected/,
  );
  assert.match(explain([], false), /no DynamoDB request.*--port.*--env.*may have called AWS/);
});
