// Tests the files of a nightly job without a cluster: which are drills, what a baseline has, and that no report is lost.
import assert from "node:assert/strict";
import fs from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { test, type TestContext } from "node:test";
import { compareVariants, type Comparison } from "@azimuth/drills/judge/compare/comparison.ts";
import { summarizeRun } from "@azimuth/drills/judge/compare/run-summary.ts";
import type { DrillVerdict } from "@azimuth/drills/judge/drill-verdict.ts";
import type { ClusterStatus } from "@azimuth/operator/cluster-status.ts";
import { lostUpdate, verdictOf } from "../../tools/drills/test/sample-verdict.ts";
import type { CommandContext } from "@azimuth/cli/context.ts";
import { recoveryWatch } from "@azimuth/cli/drills/jobs/cluster-recovery.ts";
import { compareReports } from "@azimuth/cli/drills/compare/compare-reports.ts";
import { drillsNamed } from "@azimuth/cli/drills/jobs/drill-folders.ts";
import { earlierReportsMax } from "@azimuth/cli/drills/earlier-reports.ts";
import {
  keepEarlierReports,
  keepOtherReports,
  takeReports,
  writeFailureFile,
  writeFiles,
  writeReports,
} from "@azimuth/cli/drills/report-files.ts";
import { seriesIn } from "@azimuth/cli/drills/compare/saved-runs.ts";
import { findInvocation } from "@azimuth/cli/invocation.ts";

function openFolder(own: TestContext) {
  const folder = fs.mkdtempSync(join(tmpdir(), "azimuth-nightly-"));
  own.after(() => fs.rmSync(folder, { recursive: true, force: true }));
  const output: string[] = [];
  const context: CommandContext = {
    invocation: findInvocation({ root: folder, isCheckout: false, workingDirectory: folder, environment: {} }),
    environment: {},
    print: (text) => void output.push(text),
    warn: (text) => void output.push(text),
    ask: undefined,
    colour: false,
    columns: undefined,
    now: () => 0,
  };
  const at = (path: string): string => join(folder, path);
  const put = (path: string, content: string | Uint8Array): void => {
    fs.mkdirSync(dirname(at(path)), { recursive: true });
    fs.writeFileSync(at(path), content);
  };
  const contents = (path: string): readonly string[] =>
    fs
      .globSync(path, { cwd: folder })
      .toSorted()
      .map((file) => fs.readFileSync(at(file), "utf8"));
  return { folder, context, output, at, put, contents };
}

const sample = verdictOf(lostUpdate);
const verdict = (name: string, seed: number, steadyMs = 0): DrillVerdict => ({
  ...sample,
  seed,
  drill: { ...sample.drill, name, steadyMs },
});
const repeated = (name: string, steadyMs = 0): string => {
  const runs = [1, 2, 3].map((seed) => summarizeRun(verdict(name, seed, steadyMs)));
  return JSON.stringify(compareVariants({ name, description: "", variants: [{ name, runs }] }));
};

test("an earlier report is moved aside with its runs, and the user's files stay", (own) => {
  const { context, at, put, contents } = openFolder(own);
  writeFiles(context, at("a"), { xml: "first", csv: "rows" });
  writeFiles(context, at("a/1-a/run-1"), { html: "run" });
  writeFiles(context, at("ab"), { xml: "other" });
  put("a/notes.html", "mine");
  fs.mkdirSync(at("a/empty"));
  keepEarlierReports(context, at("a"));
  writeFiles(context, at("a"), { xml: "second" });
  assert.deepEqual(contents("*.{xml,csv}"), ["second", "other"]);
  assert.deepEqual(contents("a.earlier/*/{a.*,a/1-a/run-1.html}"), ["rows", "first", "run"]);
  assert.deepEqual(fs.readdirSync(at("a")), ["empty", "notes.html"]);
});

test("a failure file moves another one aside, and outlasts the move of the reports", (own) => {
  const { context, at, contents } = openFolder(own);
  for (const text of ["first bug", "second bug", "second bug"]) {
    writeFailureFile(context, at("a"), at("a.failure.yaml"), text);
    keepOtherReports(context, at("a"), "simulated");
  }
  assert.deepEqual([contents("*.yaml"), contents("a.earlier/*/a.failure.yaml")], [["second bug"], ["first bug"]]);
});

test("real and simulated runs of one name keep the runs to which their reports link", (own) => {
  const { folder, context, at, contents } = openFolder(own);
  const simulate = (seed: number): void => {
    writeReports(context, at("a/check-1/run-1"), verdict("a", seed));
    keepOtherReports(context, at("a"), "simulated");
    writeFiles(context, at("a"), { html: `simulated ${seed}`, "series.csv": "" });
  };
  const run = (seed: number): void => {
    keepEarlierReports(context, at("a"));
    writeReports(context, at("a/1-a/run-1"), verdict("a", seed));
    writeFiles(context, at("a"), { html: `real ${seed}` });
  };
  const seedsIn = (path: string) => seriesIn(folder, path).flatMap(({ runs }) => runs.map(({ seed }) => seed));
  simulate(1);
  assert.deepEqual(seedsIn("a"), [1]);
  run(2);
  assert.deepEqual([contents("*.html"), seedsIn("a/check-1"), seedsIn("a")], [["real 2", "simulated 1"], [1], [2]]);
  simulate(3);
  assert.deepEqual(contents("*.html"), ["simulated 3", "real 2"]);
  run(4);
  assert.deepEqual(contents("*.html"), ["real 4", "simulated 3"]);
  assert.deepEqual(contents("a.earlier/*/a.real.html"), ["real 2"]);
  assert.equal(contents("a.earlier/*/a/1-a/run-1.html").length, 1);
});

test("only the latest of the earlier reports are kept, and a changed one is never deleted", (own) => {
  const { context, at, contents } = openFolder(own);
  for (let night = 1; night <= earlierReportsMax + 4; night++) {
    keepEarlierReports(context, at("a"));
    if (night === 2) fs.writeFileSync(fs.globSync(at("a.earlier/*/a.xml"))[0]!, "edited");
    writeFiles(context, at("a"), { xml: String(night) });
    fs.utimesSync(at("a.xml"), night, night);
  }
  const kept = Array.from({ length: earlierReportsMax }, (_, position) => String(position + 4));
  assert.deepEqual(contents("a.earlier/*/a.xml"), ["edited", ...kept]);
  assert.equal(fs.readdirSync(at("a.earlier")).length, earlierReportsMax + 1);
});

test("two writers of one name get different files, and the second's do not outlast the next job", (own) => {
  const { context, at, put, contents } = openFolder(own);
  const [one, other] = [takeReports(at("a"), {}), takeReports(at("a"), {})];
  assert.deepEqual([one.path, other.path], [at("a"), at("a.2")]);
  writeFiles(context, other.path, { xml: "second" });
  keepEarlierReports(context, one.path);
  assert.deepEqual(contents("*.xml"), ["second"]);
  for (const name of [one, other]) name.release();
  // A container was killed while it had the name.
  put(".azimuth/a@killed", "7 another-host");
  fs.utimesSync(at(".azimuth/a@killed"), 1, 1);
  const next = takeReports(at("a"), {});
  keepEarlierReports(context, next.path);
  next.release();
  assert.deepEqual([next.path, contents("*.xml"), contents("a.earlier/*/*.xml")], [at("a"), [], ["second"]]);
  put("b.earlier", "mine");
  assert.throws(() => takeReports(at("b"), {}), /b\.earlier must be a folder/);
});

test("a folder's drills include templates and files with errors, but no tables, settings or reports", (own) => {
  const { context, put, output } = openFolder(own);
  const drills = {
    "broken.yaml": "name: [\nsteps:\n  - {",
    "fis.json": '{ "actions": {}, "targets": {} }',
    "stack.yaml": "Resources:\n  A: { Type: AWS::FIS::ExperimentTemplate, Properties: { Tags: !Ref T } }",
    "typo.yml": "nmae: a\nload: { kv: 5 }\nstesp: []",
    "windows.yaml": Buffer.from("\ufeffname: a\r\nsteps: []\r\n", "utf16le"),
  };
  const others = {
    "compose.yaml": "name: shop\nservices: { api: { build: . } }",
    "empty.yaml": "",
    "items.json": '[{ "steps": 1 }]',
    "notes.md": "steps: none",
    "report.json": JSON.stringify(sample),
    "shop.yaml": "name: shop\nservice: { run: ./app }\ntraffic: { requests: [GET /] }",
    "tables.yaml": "Resources:\n  A: { Type: AWS::DynamoDB::Table }",
  };
  for (const [name, content] of Object.entries({ ...drills, ...others })) put(`d/${name}`, content);
  assert.deepEqual(drillsNamed(context, ["slow-disk", "d"]), [
    "slow-disk",
    ...Object.keys(drills).map((name) => join("d", name)),
  ]);
  assert.match(output.join(""), /compose\.yaml, .*tables\.yaml are no drills/);
  put("e/tables.json", "{}");
  assert.throws(() => drillsNamed(context, ["e"]), /The folder e has no drill\./);
});

test("a baseline has the latest runs of each drill, also in a download, and a damaged report is named", (own) => {
  const { folder, context, at, put } = openFolder(own);
  put("night/reports/a.json", `\ufeff${repeated("a")}`);
  put("night/reports/a.2.json", repeated("a", 5));
  put("night/reports/a.earlier/x/a.json", repeated("old"));
  put("night/reports/comparison.json", repeated("Comparison"));
  put("night/reports/mine.json", "// not JSON");
  for (const seed of [1, 2]) writeReports(context, at(`night/reports/b${seed}`), verdict("b", seed));
  const listed = (path: string) => seriesIn(folder, path).map(({ name, runs }) => `${name} ${runs.length}`);
  assert.deepEqual(listed("night"), ["a 3", "a 3", "b 2"]);
  assert.match(listed(join(import.meta.dirname, "../upgrade/683bcd34")).join(), /: .* \d,.*: .* \d/);
  put("night/reports/a.json", JSON.stringify(JSON.parse(repeated("a")), undefined, 2).slice(0, 500));
  assert.throws(() => listed("night"), /a\.json is damaged: it is not valid JSON\./);
});

test("folders of several drills are compared drill by drill, and the folder of a repeated drill is one variant", (own) => {
  const { context, output, at, put } = openFolder(own);
  for (const path of ["one/a", "one/b", "two/a", "two/b", "two/new"]) put(`${path}.json`, repeated(path.slice(4)));
  compareReports(context, { paths: ["one", "two"], reports: undefined, json: false });
  assert.match(output.join(""), /^== a\n.*^== b\n.*comparison-b\.html\nOnly two has reports of new,/ms);
  for (const seed of [1, 2, 3]) writeReports(context, at(`one/a/1-a/run-${seed}`), verdict("a", seed));
  output.length = 0;
  compareReports(context, { paths: ["one/a", "two/a.json"], reports: undefined, json: true });
  const { variants } = JSON.parse(output.join("")) as Comparison;
  assert.deepEqual(
    variants.map(({ name, runs }) => `${name} ${runs.length}`),
    ["one/a 3", "two/a 3"],
  );
});

test("a run waits until the cluster is as it was before the first, and not for ever", async () => {
  const statusOf = (state: string, impaired: readonly string[]) =>
    ({
      nodes: [
        { name: "node-1", state: "stopped" },
        { name: "node-2", state },
      ],
      routers: [],
      partitions: [{ group: 1, leader: "node-3", impaired: impaired.map((node) => ({ node })) }],
    }) as unknown as ClusterStatus;
  const [usual, killed] = [statusOf("running", ["node-1"]), statusOf("killed", ["node-1", "node-2"])];
  const statuses = [usual, killed, statusOf("running", ["node-1", "node-2"]), usual];
  let time = 0;
  const awaitRecovery = recoveryWatch({
    readStatus: async () => statuses.shift() ?? killed,
    now: () => time,
    wait: async (ms) => void (time += ms),
  });
  for (let run = 1; run <= 2; run++) await awaitRecovery(() => false);
  assert.deepEqual(statuses, []);
  await awaitRecovery(() => true);
  await assert.rejects(
    awaitRecovery(() => false),
    /has not recovered from the previous run within .*: node-2 is killed, /,
  );
});

test("a simulation moves the earlier simulation of its name aside, also one that a real run has renamed", (own) => {
  const { context, at, contents } = openFolder(own);
  const simulate = (text: string): void => {
    keepOtherReports(context, at("a"), "simulated");
    writeFiles(context, at("a"), { html: text, csv: `${text} rows`, "series.csv": "" });
  };
  simulate("first");
  simulate("second");
  assert.deepEqual(contents("a.earlier/*/a.{csv,html}"), ["first rows", "first"]);
  keepEarlierReports(context, at("a"));
  writeFiles(context, at("a"), { html: "real" });
  simulate("third");
  assert.deepEqual(contents("*.earlier/*/*.html").toSorted(), ["first", "second"]);
  assert.deepEqual(contents("*.html"), ["third", "real"]);
});
