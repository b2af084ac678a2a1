// Tests of `azimuth simulate` as a process: its files, its determinism over workers, Ctrl-C and refusals.
import assert from "node:assert/strict";
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";

const cwd = mkdtempSync(join(tmpdir(), "azimuth-simulate-"));
after(() => rmSync(cwd, { recursive: true, force: true }));
const command = [join(import.meta.dirname, "../bin/azimuth.js"), "simulate"];
const simulate = (...words: string[]) => spawnSync(process.execPath, [...command, ...words], { cwd, encoding: "utf8" });
const text = `name: short
load: { kv: 40, distribution: zipfian }
steady: 1s
steps: [{ fault: kill, target: random node, for: 1s }]
recovery: 0s
vary: { cluster.zoneLatency: [1ms, 5ms] }
repeat: 2
`;
writeFileSync(join(cwd, "short.yaml"), text);

test("the figures depend neither on the number of workers nor on how the file was saved", () => {
  const alone = simulate("short.yaml", "--jobs", "1");
  assert.equal(alone.status, 0, alone.stderr);
  assert.match(alone.stdout, /^5ms .*\n\n.*\nNo acknowledged write was lost: 4 runs/m);
  assert.deepEqual(readdirSync(join(cwd, "drill-reports")), [
    ".azimuth",
    "short.csv",
    "short.html",
    "short.json",
    "short.series.csv",
  ]);
  writeFileSync(join(cwd, "windows.yaml"), `\ufeff${text.replaceAll("\n", "\r\n")}`, "utf16le");
  const parallel = simulate("windows.yaml", "--jobs", "2", "--json", "--reports", "other");
  assert.equal(parallel.stdout, readFileSync(join(cwd, "drill-reports/short.json"), "utf8"));
});

test("Ctrl-C keeps the finished runs", async () => {
  const words = [...command, "short.yaml", "--repeat", "500", "--jobs", "1", "--reports", "stopped"];
  const child = spawn(process.execPath, words, { cwd, detached: true });
  let output = "";
  const hasFinishedRun = () => /^[1-9]\d*\/1000 runs/m.test(output);
  child.stdout.on("data", (data) => {
    const wasStopped = hasFinishedRun();
    output += data;
    if (!wasStopped && hasFinishedRun()) process.kill(-child.pid!, "SIGINT");
  });
  assert.deepEqual(await once(child, "close"), [2, null]);
  const [, finished] = /stopped after (\d+) of 1000 runs/.exec(output)!;
  assert.equal(readFileSync(join(cwd, "stopped/short.csv"), "utf8").match(/,passed,/g)?.length, Number(finished));
});

test("a built-in experiment is listed and copied, but overwrites no file", () => {
  assert.match(simulate().stdout, /^failover +How long/m);
  assert.equal(simulate("failover", "--copy").status, 0);
  assert.match(readFileSync(join(cwd, "failover.yaml"), "utf8"), /^name: failover/);
  assert.match(simulate("failover", "--copy").stderr, /already exists/);
});

test("an impossible experiment gets one sentence", () => {
  writeFileSync(join(cwd, "bad.yaml"), "name: bad\ncluster: { zones: 1, nodesPerZone: 2 }");
  const { status, stdout, stderr } = simulate("bad.yaml");
  assert.deepEqual([status, stdout], [2, ""]);
  assert.match(stderr, /^[^\n]*bad\.yaml: 3 replicas need 3 nodes[^\n]*\.\n$/);
});

test("a name that the file system rejects gets one sentence", () => {
  const { status, stderr } = simulate("a".repeat(300));
  assert.equal(status, 2);
  assert.match(stderr, /^azimuth: There is no file a+, .*\n$/);
});

test("run --drill refuses a rate that only a simulation has", () => {
  writeFileSync(join(cwd, "fast.yaml"), "name: fast\nload: { kv: 2001 }");
  const { stderr } = spawnSync(process.execPath, [command[0]!, "run", "--drill", "fast.yaml"], {
    cwd,
    encoding: "utf8",
  });
  assert.match(stderr, /only `azimuth simulate` has a load.kv above 2000/);
});
