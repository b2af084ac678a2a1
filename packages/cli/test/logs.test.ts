// Tests `azimuth logs` on log files that the test writes.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { appendFileSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { test, type TestContext } from "node:test";
import { logBytesMax, maybeRotateLog } from "@azimuth/foundation/logging/real-log-rotation.ts";
import { LogFile } from "../src/logs/log-file.ts";
import { azimuth } from "./run-azimuth.ts";

const time = (second: number): string => new Date(second * 1_000).toISOString();
const line = (second: number, message: string, more: object = {}): string =>
  `${JSON.stringify({ timestamp: time(second), level: "info", message, ...more })}\n`;

function clusterWithLogs(t: TestContext, logs: Readonly<Record<string, string>>) {
  const data = mkdtempSync(join(tmpdir(), "azimuth-logs-"));
  t.after(() => rmSync(data, { recursive: true }));
  const processes = [
    { name: "node-1", zone: "az-1" },
    { name: "router-1", zone: "az-1" },
    { name: "node-2", zone: "az-2" },
  ];
  writeFileSync(join(data, "cluster.json"), JSON.stringify({ version: 1, processes, ports: {} }));
  mkdirSync(join(data, "logs"));
  const path = (name: string): string => join(data, "logs", `${name}.log`);
  for (const [name, text] of Object.entries(logs)) writeFileSync(path(name), text);
  const messages = async (words: string): Promise<readonly string[]> => {
    const { out } = await azimuth(`logs --json --data ${data} ${words}`.trim());
    return out
      .split("\n")
      .filter(Boolean)
      .map((each) => (JSON.parse(each) as { message: string }).message);
  };
  return { data, path, messages };
}

test("lines are merged by time, and selected by process, zone and count", async (t) => {
  const { data, messages } = clusterWithLogs(t, {
    "node-1": `${line(1, "a")}${line(4, "d")}crashed\n`,
    "node-2": line(2, "b") + line(5, "e"),
    "router-1": `${line(3, "c")}{"torn`,
  });
  assert.deepEqual(await messages(""), ["a", "b", "c", "d", "crashed", "e"]);
  assert.deepEqual(await messages("az-1"), ["a", "c", "d", "crashed"]);
  assert.deepEqual(await messages("node-2 router-1 -n 2"), ["c", "e"]);
  assert.deepEqual(await messages("-n 0"), []);
  assert.deepEqual(await azimuth(`logs az-9 --data ${data}`), {
    code: 1,
    out: "",
    warnings: ["There is no process or zone az-9; there are az-1, az-2, node-1, node-2, router-1."],
  });
});

test("a log of many chunks, with a line longer than one, is read completely and from its end", async (t) => {
  const all = Array.from({ length: 3_000 }, (_, index) => (index === 2_000 ? "é".repeat(100_000) : `line ${index}`));
  const { messages } = clusterWithLogs(t, { "node-1": all.map((message, index) => line(index, message)).join("") });
  assert.deepEqual(await messages(""), all);
  assert.deepEqual(await messages("--tail 1500"), all.slice(-1_500));
});

test("the lines from before a rotation come first", async (t) => {
  const { path, messages } = clusterWithLogs(t, { "node-1": line(4, "d"), "node-2": line(2, "b") });
  writeFileSync(`${path("node-1")}.1`, line(1, "a") + line(3, "c"));
  assert.deepEqual(await messages(""), ["a", "b", "c", "d"]);
  for (const count of [0, 1, 2, 3, 4]) {
    assert.deepEqual(await messages(`node-1 -n ${count}`), ["a", "c", "d"].slice(Math.max(0, 3 - count)));
  }
});

test("a log that is followed across rotations yields each line once", (t) => {
  const path = clusterWithLogs(t, {}).path("node-1");
  const file = new LogFile(path);
  for (const round of [1, 2]) {
    appendFileSync(path, `${"x".repeat(logBytesMax)}\n`);
    assert.equal(file.read().length, 1);
    appendFileSync(path, `before ${round}\n`);
    maybeRotateLog(path);
    appendFileSync(path, `after ${round}\n`);
    assert.deepEqual([file.read(), file.read(), file.read()], [[`before ${round}`], [`after ${round}`], []]);
  }
  writeFileSync(path, "new\n");
  assert.deepEqual(file.read(), ["new"]);
});

test("a readable line shows its fields, indents a stack trace and cannot control the terminal", async (t) => {
  const fields = { process: "node-1", zone: "az-1", table: "a b\u009b", term: 2, error: "Error: x\n  at f" };
  const { data } = clusterWithLogs(t, { "node-1": line(1, "elected\u001b[2J", fields) });
  assert.equal(
    (await azimuth(`logs --data ${data}`)).out,
    `${time(1)} node-1   INFO  elected?[2J table="a b?" term=2\n    error: Error: x\n      at f\n`,
  );
});

test("--follow prints appended lines, new processes and truncated files, until its reader closes the pipe", async (t) => {
  const { data, path } = clusterWithLogs(t, { "node-1": line(1, "before the restart") });
  const main = join(import.meta.dirname, "../src/main.ts");
  const child = spawn(process.execPath, ["--no-warnings", main, "logs", "-f", "--data", data], {
    stdio: ["ignore", "pipe", "inherit"],
  });
  t.after(() => child.kill());
  const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  const next = async (): Promise<string> => String((await lines.next()).value);
  assert.match(await next(), /node-1 +INFO +before the restart$/);
  appendFileSync(path("node-1"), line(2, "after the restart"));
  assert.match(await next(), /after the restart$/);
  writeFileSync(path("node-4"), line(3, "added"));
  assert.match(await next(), /node-4 +INFO +added$/);
  writeFileSync(path("node-1"), line(4, "truncated"));
  assert.match(await next(), /truncated$/);
  child.stdout.destroy();
  appendFileSync(path("node-1"), line(5, "unread"));
  assert.deepEqual(await once(child, "exit"), [0, null]);
});
