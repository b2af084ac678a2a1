// Runs two nights of `azimuth drill run` on one running cluster, as a CI job does.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, globSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import type { Comparison } from "@azimuth/drills/judge/compare/comparison.ts";
import { startLocalCluster, stopLocalCluster } from "@azimuth/local-cluster/local-cluster.ts";
import { root } from "../../scripts/source-files.ts";

const folder = mkdtempSync(join(tmpdir(), "azimuth-nightly-"));
const at = (path: string): string => join(folder, path);
const read = (path: string): string => readFileSync(at(path), "utf8");
const drill = (name: string, step: string): string =>
  `name: ${name}\nload: { kv: 20 }\nsteady: 500ms\nsteps: [${step}]\nrecovery: 0s\nassertions: [errors: 50%]\n`;

before(async () => {
  await startLocalCluster({ directory: at("data"), freePorts: true, singleProcess: true });
  for (const name of ["drills", "baseline"]) mkdirSync(at(name));
  writeFileSync(at("drills/absent.yaml"), drill("absent", "{ fault: kill, target: node-99, for: 1s }"));
  writeFileSync(at("drills/late.yaml"), drill("late", "{ fault: responses, effect: late, ms: 400, for: 1s }"));
  writeFileSync(at("drills/tables.json"), '{ "TableName": "Orders" }');
  writeFileSync(at("long.yaml"), drill("long", "{ fault: responses, effect: late, ms: 1, for: 5min }"));
  writeFileSync(at("invalid.yaml"), "name: invalid\nstesp: []\n");
});

after(async () => {
  await stopLocalCluster(at("data"));
  rmSync(folder, { recursive: true, force: true });
});

/** Sends Ctrl-C as soon as the output matches `interruptAt`. */
async function drillRun(line: string, interruptAt?: RegExp): Promise<{ code: number; output: string }> {
  const words = [join(root, "packages/cli/bin/azimuth.js"), "drill", "run", "--data", "data", ...line.split(" ")];
  const child = spawn(process.execPath, words, { cwd: folder });
  let output = "";
  for (const stream of [child.stdout, child.stderr]) {
    stream.on("data", (data) => {
      output += data;
      if (!child.killed && interruptAt?.test(output)) child.kill("SIGINT");
    });
  }
  const [code] = await once(child, "close");
  return { code, output };
}

test("bad input ends the command before any drill runs", async () => {
  for (const [line, message] of [
    ["drills invalid.yaml", /invalid\.yaml, line 2: unknown field "stesp"/],
    ["drills --baseline missing", /--baseline: there is no folder missing;/],
  ] as const) {
    const { code, output } = await drillRun(line);
    assert.match(output, message);
    assert.deepEqual([code, existsSync(at("drill-reports"))], [2, false], output);
  }
});

test("the first night cannot tell, and the second fails for a regression and keeps the first's reports", async () => {
  const first = await drillRun("drills --repeat 3 --baseline baseline");
  assert.equal(first.code, 2, first.output);
  assert.match(first.output, /^3 runs on the running cluster/m);
  assert.match(first.output, /absent\.yaml +no verdict .*\n.*late\.yaml +passed +3 passed +cannot tell /);
  assert.match(
    read("drill-reports/late.xml"),
    /failures="0".*name="at most 50% of calls fail.*<skipped message="Cannot/s,
  );

  // The baseline is that night, if its calls had been fast.
  const night = JSON.parse(read("drill-reports/late.json")) as Comparison;
  for (const { values } of night.variants[0]!.runs) Object.assign(values, { p50Ms: 2, p99Ms: 4 });
  writeFileSync(at("baseline/late.json"), JSON.stringify(night));
  const second = await drillRun("drills/late.yaml long.yaml slow-disk --repeat 3 --baseline baseline", /long, run 1/);
  assert.equal(second.code, 1, second.output);
  assert.match(
    second.output,
    /late\.yaml +FAILED +3 passed +REGRESSION .*\nlong\.yaml +no verdict .*\nslow-disk .*not run/,
  );
  assert.match(read("drill-reports/late.xml"), /name="no regression against the baseline"><failure message="Worse: /);
  assert.equal(globSync("drill-reports/late.earlier/*/late/1-late/run-?.html", { cwd: folder }).length, 3);
});
