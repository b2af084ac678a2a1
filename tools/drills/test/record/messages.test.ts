// Tests that a replay sends what was recorded, and that the file has none of its secrets.
import assert from "node:assert/strict";
import { execSync } from "node:child_process";
import { test } from "node:test";
import { gzipSync } from "node:zlib";
import { fillMessage } from "@azimuth/zonal-service/traffic/messages.ts";
import { CommandSecrets } from "../../src/run/record/command-secrets.ts";
import { readHar } from "../../src/run/record/har.ts";
import { findBypass } from "../../src/run/record/recording.ts";
import { json, page, rehearse, success, userOf, type Model } from "./models.ts";

const accepting: Model = () => json({});
const formType = "application/x-www-form-urlencoded";

test("fields and parts keep their order, and a form keeps its character set", async () => {
  const { send, requests } = userOf(accepting);
  for (const names of [
    ["operations", "map", "0"],
    ["a", "b", "a", "b"],
  ]) {
    const multipart = names.map((name) => ({ name, text: name === "map" ? '{"0":["variables.file"]}' : "1" }));
    const { bytes, headers } = fillMessage({ method: "", path: "", headers: {}, multipart }, new Map());
    send("POST /parts", Buffer.from(bytes!), headers);
    send("POST /fields", new URLSearchParams(names.map((name): [string, string] => [name, "1"])));
  }
  send("POST /japanese", Buffer.from("%90F=%90%D4&kind=%83e%83X%83g"), { "content-type": formType });
  const { sent } = await rehearse(requests, accepting);
  assert.deepEqual(
    sent.slice(0, 5).map(({ bytes, body }) => String(bytes ?? body)),
    requests.map(({ body }) => String(body)),
  );
});

test("Basic authentication uses the account that the user has created", async () => {
  const modelOf =
    (logins = new Map<string, string>()): Model =>
    ({ path, body, headers }) => {
      if (path !== "/new") return { status: [...logins.values()].includes(headers["authorization"]!) ? 200 : 401 };
      const { a, b } = JSON.parse(body!) as { a: string; b: string };
      return logins.has(a) ? { status: 409 } : (logins.set(a, `Basic ${btoa(`${a}:${b}`)}`), {});
    };
  const { send, requests } = userOf(modelOf());
  send("POST /new", { a: "ann", b: "sun:shine" });
  send("POST /like", {}, { authorization: `Basic ${btoa("ann:sun:shine")}` });
  const { text, report } = await rehearse(requests, modelOf());
  assert.match(report + text, /2 of 2.*Basic \{a\}:\{password\}/s);
  assert.doesNotMatch(text, /shine|env\.|login/);
});

test("a URL or a connection string with a credential becomes a variable", async () => {
  const { send, requests } = userOf(accepting);
  const fields = {
    a: "redis://:hidden@cache.test",
    b: "https://a.test/?key=hidden-2",
    c: "Server=a;Password=hidden-3",
    d: "https://a.test/",
  };
  send("POST /", fields);
  const { text, sent } = await rehearse(requests, accepting);
  assert.doesNotMatch(text, /hidden/);
  assert.match(text, /d: https:\/\/a.test\//);
  assert.deepEqual(JSON.parse(sent[0]!.body!), fields);
});

test("a command takes its secrets from variables, and does the same", { skip: process.platform === "win32" }, () => {
  const given = `AWS_SECRET_ACCESS_KEY=testing PAY_KEY=hidden-1 printenv PAY_KEY; echo --password 'hidden 2' "db://a:hidden-1@b"`;
  const command = new CommandSecrets({ isWindows: false }).removeFrom(given, "--service");
  assert.doesNotMatch(command, /hidden/);
  assert.deepEqual(
    execSync(command, { env: { DRILL_COMMAND_SECRET_1: "hidden-1", DRILL_COMMAND_SECRET_2: "hidden 2" } }),
    execSync(given),
  );
  assert.throws(() => execSync(command, { env: {}, stdio: "pipe" }));
  assert.equal(
    new CommandSecrets({ isWindows: true }).removeFrom("a --token hidden-1", ""),
    "a --token %DRILL_COMMAND_SECRET_1%",
  );
});

test("a secret that only looks like a variable is removed from a command", () => {
  const removeFrom = (command: string) => new CommandSecrets({ isWindows: false }).removeFrom(command, "--service");
  assert.doesNotMatch(removeFrom("DB_PASSWORD='$2b$hidden' a --token %hidden-2"), /hidden/);
  assert.equal(removeFrom('DB_PASSWORD="$own_value" a'), 'DB_PASSWORD="$own_value" a');
});

test("a redirect to another local port is reported", () => {
  const message = { method: "POST", path: "/", headers: { host: "127.0.0.1:80" }, body: "" };
  const [past, others] = [
    ["http://127.0.0.1:81/a", "//localhost:81", "http://0.0.0.0:81"],
    ["/a", "http://localhost/", "https://a.test/"],
  ];
  assert.deepEqual(
    [...past, ...others].filter((location) =>
      findBypass({ message, outcome: { ...success, status: 303, headers: { location } }, began: 0, ended: 0 }),
    ),
    past,
  );
});

test("a route with the name of an asset is recorded if it returns data", () => {
  const { send, requests } = userOf(({ path }) => (path === "/favicon.ico" ? page("") : json({})));
  for (const path of ["/favicon.ico", "/app.js.map", "/packages/chart.js"]) send(`GET ${path}`);
  assert.deepEqual(
    requests.map(({ path }) => path),
    ["/packages/chart.js"],
  );
});

test("a HAR file may have a compressed body, encoded fields, and its cookies in lists", () => {
  const cookies = [{ name: "s", value: "1" }];
  const entries = [
    {
      headers: [{ name: "Content-Encoding", value: "gzip" }],
      postData: { text: gzipSync("tea").toString("base64"), encoding: "base64" },
    },
    ...["x+y%26", "x+y@z"].map((value) => ({ postData: { mimeType: formType, params: [{ name: "a", value }] } })),
  ].map((own) => ({
    request: { method: "POST", url: "http://a.test/", cookies, ...own },
    response: { status: 200, cookies },
  }));
  const { requests } = readHar(JSON.stringify({ log: { entries } }), { file: "a.har" });
  assert.deepEqual(
    requests.map(({ body }) => String(body)),
    ["tea", "a=x+y%26", "a=x%2By%40z"],
  );
  assert.deepEqual([requests[0]?.headers["cookie"], requests[0]?.response.headers["set-cookie"]], ["s=1", ["s=1"]]);
});

test("the report names each field that gets a random value, which may have been a command", async () => {
  const { send, requests } = userOf(accepting);
  send("POST /chat", { message: "cancel my order", count: 2, password: "sun-shine-7" });
  const { text, report } = await rehearse(requests, accepting);
  assert.match(text, /message: "\{message\}"/);
  assert.match(report, /random values, and it was not checked .*\n {2}POST \/chat: message\n\n1 of 1/);
});
