// Runs each tool in a project whose environment, `.env` files and commands have marked secrets, on programs that leak
// them, and searches all that the tools print and write. The masked files must still do their jobs.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { cpSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, dirname, join } from "node:path";
import { test, type TestContext } from "node:test";
import { gunzipSync } from "node:zlib";
import { readCredentials } from "@azimuth/local-cluster/local-files.ts";
import { freePorts } from "../../scripts/bench/processes.ts";
import { root } from "../../scripts/source-files.ts";
import { until } from "../wait.ts";

const special = `marked"<4>&/+`;
const timing = { steady: "1s", recovery: "1s" };
const steps = [{ fault: "responses", effect: "late", ms: 20, for: "1s" }];
const program = "node --env-file=config/named.vars program.mjs --password marked-command1";
const textByFile = {
  ".env": `\uFEFFPAYMENT_API_KEY=marked-env1\r\nVENDOR='${special}'\r\nDB_PASSWORD=markedplain\r\nPORT=3000\r\nTABLE=Things\r\n`,
  "api/.env.local": "MAILER=marked_x9Kq2LmP7zRt4\nNODE_ENV=production\nREDIS_PASSWORD=test\n",
  "config/named.vars": "SIGNING_SECRET=marked-named1\n",
  "config/container.vars": "QUEUE_TOKEN=marked-container1\n",
  "compose.yaml": "services: { app: { image: app, env_file: config/container.vars } }\n",
  "package.json": JSON.stringify({ scripts: { start: "node --env-file config/named.vars server.mjs" } }),
  "table.json": readFileSync(join(root, "tools/drills/test/recording/programs/table.json"), "utf8"),
  "own.yaml": JSON.stringify({ name: "own", run: `${program} forever`, ...timing, steps }),
  "variants.yaml": JSON.stringify({
    name: "variants",
    run: `${program} forever`,
    ...timing,
    steps,
    variants: [{ name: "one" }, { name: "two marked-variant1", env: { API_TOKEN: "marked-variant1" } }],
    repeat: 1,
  }),
  "search.yaml": JSON.stringify({
    name: "search",
    load: { script: "program.mjs", rate: 10, params: { token: "marked-param1", password: "markedword" } },
    ...timing,
    steps: [{ fault: "random", kinds: ["lost-response"], for: "3s" }],
    repeat: 2,
  }),
};
const temporary = ["--in-memory", "--tables", "table.json"];

function openProject(context: TestContext) {
  const folder = mkdtempSync(join(tmpdir(), "azimuth-secrets-"));
  cpSync(join(import.meta.dirname, "leaking-service"), folder, { recursive: true });
  for (const [file, text] of Object.entries(textByFile)) {
    mkdirSync(dirname(join(folder, file)), { recursive: true });
    writeFileSync(join(folder, file), text);
  }
  mkdirSync(join(folder, "tmp"));
  const filesIn = (own: string): readonly string[] =>
    readdirSync(join(folder, own), { withFileTypes: true }).flatMap((entry) =>
      entry.isDirectory() ? filesIn(join(own, entry.name)) : entry.isFile() ? [join(own, entry.name)] : [],
    );
  const inputs = filesIn("");
  symlinkSync(join(root, "node_modules"), join(folder, "node_modules"), "junction");
  const inherited = Object.entries(process.env).filter(([name]) => !/^(npm_|INIT_CWD)/.test(name));
  const env: NodeJS.ProcessEnv = { ...Object.fromEntries(inherited), CI_SECRET: "marked-inherited1" };
  env["PATH"] = [dirname(process.execPath), process.env["PATH"]].join(delimiter);
  let printed = "";
  const run = async (words: readonly string[], onOutput?: (output: string, stop: () => void) => void) => {
    const child = spawn(process.execPath, [join(root, "packages/cli/bin/azimuth.js"), ...words], { cwd: folder, env });
    let output = "";
    for (const stream of [child.stdout, child.stderr]) {
      stream.on("data", (part) => {
        output += String(part);
        onOutput?.(output, () => child.kill("SIGINT"));
      });
    }
    const [code] = (await once(child, "close")) as [number];
    printed += output;
    return { code, output };
  };
  const read = (file: string): string => {
    const bytes = readFileSync(join(folder, file));
    return String(file.endsWith(".gz") ? gunzipSync(bytes) : bytes);
  };
  context.after(() => rmSync(folder, { recursive: true, force: true }));
  return {
    folder,
    env,
    run,
    read,
    /** `expected` are files that must have been written. */
    assertClean(expected: readonly string[], more: Readonly<Record<string, string>> = {}): void {
      const written = filesIn("").filter((file) => !inputs.includes(file) && !/^(data|tmp)/.test(file));
      assert.deepEqual(
        expected.filter((file) => !written.includes(join(file))),
        [],
        printed,
      );
      const contents = Object.fromEntries(written.map((file) => [file, read(file)]));
      const texts = { printed, names: written.join(" "), ...more, ...contents };
      // "bWFya2Vk" is "marked" in Base64.
      const leaks = Object.entries(texts).flatMap(([name, text]) =>
        (/.{0,40}(marked|bWFya2Vk).{0,40}/.exec(text)?.slice(0, 1) ?? []).map((found) => `${name}: ${found}`),
      );
      assert.deepEqual(leaks, []);
      for (const file of written.filter((each) => /\.(json|sarif)$/.test(each))) JSON.parse(read(file));
    },
  };
}

test("no secret reaches the reports or the history of a drill, which is judged as before", async (context) => {
  const { run, read, assertClean } = openProject(context);
  const first = await run(["drill", "run", "own.yaml", ...temporary]);
  const again = await run(["drill", "judge", "drill-reports/own.history.gz", "--reports", "judged"]);
  const decisions = (file: string): unknown => {
    const { outcome, stats, findings } = JSON.parse(read(file)) as Record<string, unknown>;
    return [outcome, stats, findings];
  };
  assert.deepEqual([again.code, decisions("judged/own.json")], [first.code, decisions("drill-reports/own.json")]);
  await run(["drill", "compare", "drill-reports/own.json", "judged/own.json"]);
  assertClean(["drill-reports/own.html", "drill-reports/own.xml", "drill-reports/comparison.html"]);
  // The settings stay, and the last masks are those of the cluster's key and of the encoded forms.
  const { application } = JSON.parse(read("drill-reports/own.json")) as { application: { output: string } };
  assert.match(application.output, /^uses \*{3} 3000 Things( \*{3}){3} production test( \*{3}){6} "\*{3}" \*{3}/);
});

test("no secret reaches the reports of a comparison or of the search for a limit", async (context) => {
  const { run, assertClean } = openProject(context);
  await run(["drill", "run", "variants.yaml", ...temporary]);
  await run(["drill", "limit", "own.yaml", "--vary", "steps.0.ms=10..20", ...temporary]);
  assertClean([
    "drill-reports/variants.csv",
    "drill-reports/variants/2-two-/run-1.json",
    "drill-reports/own-limit/run-1.html",
  ]);
});

test("no secret reaches the reports, the histories or the accepted file of `drill all`", async (context) => {
  const { run, read, assertClean } = openProject(context);
  const words = ["drill", "all", ...temporary, "--env", "API_TOKEN=marked-flag1", "--service-from", "drill.yaml"];
  const { code, output } = await run([...words, "--only", "calls,errors"]);
  assert.equal(code, 1, output);
  assert.match(output, /API_TOKEN=\*\*\*.* --recheck \w{10}/);
  assert.match(read("drill-reports/all/errors.json"), /\*\*\* \*\*\*/);
  await run(["drill", "all", "--accept", "1"]);
  assertClean(["drill-reports/all.sarif", "drill-reports/all/calls.history.gz", "azimuth-accepted.json"]);
});

test("no secret reaches the reports or the accepted file of a fault search, which still accepts", async (context) => {
  const { run, read, assertClean } = openProject(context);
  const flags = ["--tables", "table.json", "--faults", "lost-response", "--parameter", "DbPassword=marked-parameter1"];
  const command = ["--", "node", "program.mjs", "--password", "marked two&words", "-k", "marked-7Hq2xV9pLm"];
  const accepted = await run(["explore", ...flags, "--accept", ...command]);
  assert.match(
    read("azimuth-accepted.json"),
    /"command": "node program.mjs --password '\*{3}' -k \*{3}"/,
    accepted.output,
  );
  const again = await run(["explore", ...flags, ...command]);
  assert.equal(again.code, 0, again.output);
  await run(["explore", ...flags, "--json", "failed.txt", "--reports", "failed", ...command, "fail"]);
  assert.match(read("failed.txt"), /uses \*\*\* 3000 Things/);
  assertClean(["explore-reports/explore.html", "explore-reports/explore.sarif", "explore-reports/explore.xml"]);
});

test("no secret reaches the reports or the failure file of a simulation, which still fails", async (context) => {
  const { run, read, assertClean } = openProject(context);
  const first = await run(["simulate", "search.yaml", "--tables", "table.json", "--requests"]);
  assert.match(first.output, /threw Error: \*\*\* \*\*\* 3000/);
  const again = await run(["simulate", "drill-reports/search.failure.yaml", "--tables", "table.json", "--json"]);
  assert.deepEqual([first.code, again.code], [1, 1], again.output);
  assert.match(read("drill-reports/search-failure.json"), /threw Error: \*\*\* \*\*\* 3000/);
  assertClean(["drill-reports/search.html", "drill-reports/search.requests.csv", "drill-reports/search.failure.yaml"]);
});

test("no secret reaches the report of an exercise", async (context) => {
  const { run, read, assertClean } = openProject(context);
  await run(["exercise", "check", "paged-report", "--", ...program.split(" "), "fail"]);
  assert.match(read("exercise-reports/paged-report.xml"), /uses \*\*\* 3000 Things/);
  assertClean([]);
});

test("no secret reaches a recording, whose archive and drill file still replay", async (context) => {
  const { run, read, env, folder, assertClean } = openProject(context);
  env["TMPDIR"] = env["TEMP"] = join(folder, "tmp");
  const words = ["drill", "record", "recorded.yaml", "--service-from", "drill.yaml", ...temporary];
  let sending: Promise<unknown> | undefined;
  // The second run of this setup fails, and with it the rehearsal.
  const failed = await run([...words, "--setup", "mkdir once"], (output, stop) => {
    const url = /Recording at (\S+)\s/.exec(output)?.[1];
    if (url === undefined) return;
    const request = {
      method: "PUT",
      headers: { "x-partner": "markedplain" },
      body: new URLSearchParams({ via: special }),
    };
    sending ??= fetch(`${url}/partners/marked-env1/orders`, request).finally(stop);
  });
  const archive = /--force --har (.+recording\.har)/.exec(failed.output)?.[1] ?? assert.fail(failed.output);
  // The archive is private, and has the tokens that the service has issued.
  const kept = readFileSync(archive, "utf8").replaceAll("marked-response", "");
  assertClean(["recorded.yaml"], { kept, body: atob(/"text":"([^"]+)"/.exec(kept)?.[1] ?? "") });

  const second = await run([...words, "--force", "--har", archive]);
  assert.match(second.output, /1 of 1 routes? replays?/);
  assertClean(["recorded.yaml"]);
  const valueByVariable = {
    DRILL_COMMAND_SECRET_1: "marked-command1",
    DRILL_COMMAND_SECRET_2: "marked-url1",
    DRILL_COMMAND_SECRET_3: "marked-file1",
    DRILL_PARTNER: "marked-env1",
    DRILL_PARTNER2: "markedplain",
    DRILL_VIA: special,
  };
  const named = [...second.output.matchAll(/set the environment variable (\w+)/g)].map(([, name]) => name);
  assert.deepEqual(named, Object.keys(valueByVariable), read("recorded.yaml"));
  Object.assign(env, valueByVariable);
  const replay = await run(["drill", "run", "own.yaml", "--service-from", "recorded.yaml", ...temporary]);
  const { users } = JSON.parse(read("drill-reports/own.json")) as { users: { requests: number; failed: number } };
  assert.deepEqual([users.requests > 0, users.failed], [true, 0], replay.output);
  assertClean([]);
});

test("no secret reaches the report of a drill that the console runs", async (context) => {
  const { run, folder, assertClean } = openProject(context);
  const data = ["--data", join(folder, "data")];
  const [port = "", consolePort = ""] = (await freePorts(2)).map(String);
  const started = await run(["start", "--in-memory", "--port", port, "--console-port", consolePort, ...data]);
  try {
    const { console: url } = JSON.parse(readFileSync(join(folder, "data/cluster.json"), "utf8")) as { console: string };
    const key = readCredentials(join(folder, "data"))?.secretAccessKey ?? assert.fail(started.output);
    const description = `It uses marked-env1 marked-inherited1 ${key}`;
    const body = JSON.stringify({
      document: { name: "own", description, load: { kv: 20 }, ...timing, steps },
    });
    const reply = await fetch(`${url}/api/drills`, {
      method: "POST",
      headers: { "content-type": "application/json" },
      body,
    });
    assert.equal(reply.status, 200, await reply.text());
    await until("the report exists", async () => (await fetch(`${url}/api/drills/report`)).ok);
    const report = await (await fetch(`${url}/api/drills/report`)).text();
    assert.match(report, /It uses \*\*\* \*\*\* \*\*\*/);
    assertClean([], { report });
  } finally {
    await run(["stop", ...data]);
  }
});
