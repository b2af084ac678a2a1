// Runs a comparison as a user does, with the JavaScript program of examples/sdk-settings, and compares saved reports.
// test/upgrade/fc38cde0/drill-report.json is a report that the commit fc38cde0 wrote, with its access key ID replaced.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { cpSync, existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test, type TestContext } from "node:test";
import { comparedResults, comparisonHtml } from "@azimuth/cli/drills/compare/comparison-report.ts";
import { compareVariants, type Comparison } from "@azimuth/drills/judge/compare/comparison.ts";
import { summarizeRun } from "@azimuth/drills/judge/compare/run-summary.ts";
import { lostUpdate, verdictOf } from "../../tools/drills/test/sample-verdict.ts";
import { root } from "../../scripts/source-files.ts";

const example = (file: string): string => JSON.stringify(join(root, "examples", "sdk-settings", file));
const oldReport = join(root, "test", "upgrade", "fc38cde0", "drill-report.json");

function openFolder(context: TestContext) {
  const folder = mkdtempSync(join(tmpdir(), "azimuth-comparison-"));
  context.after(() => rmSync(folder, { recursive: true, force: true }));
  return {
    at: (path: string): string => join(folder, path),
    azimuth(...words: readonly string[]) {
      const program = join(root, "packages", "cli", "src", "main.ts");
      const { status, stdout, stderr } = spawnSync(process.execPath, [program, ...words], {
        cwd: folder,
        encoding: "utf8",
      });
      return { status, stdout, output: `${stdout}${stderr}` };
    },
  };
}

test("a client with a timeout beats one without under a silent endpoint", (context) => {
  const { at, azimuth } = openFolder(context);
  writeFileSync(
    at("timeouts.yaml"),
    `name: timeouts
setup: ${JSON.stringify(`echo ran >> setups.txt && node ${example("create-table.mjs")}`)}
run: [${JSON.stringify(process.execPath)}, ${example("orders.mjs")}]
seed: 7
steady: 100ms
steps: [{ fault: endpoint, effect: silent, times: 2, for: 2s }]
recovery: 400ms
assertions: [timeout: 1s]
repeat: 3
variants:
  - name: default
  - { name: tuned, env: { TIMEOUT_MS: 300, ATTEMPTS: 8 } }
`,
  );
  const { status, output } = azimuth("drill", "run", "timeouts.yaml");
  assert.equal(status, 1, output);
  assert.equal(output.match(/\w+(?=, run \d: )/g)?.join(" "), "default tuned tuned default default tuned");
  assert.equal(readFileSync(at("setups.txt"), "utf8"), "ran\n");
  const { variants, measures } = JSON.parse(readFileSync(at("drill-reports/timeouts.json"), "utf8")) as Comparison;
  assert.deepEqual(
    variants.map(({ runs }) => runs.map(({ seed, outcome }) => `${seed} ${outcome}`).join()),
    ["7 failed,8 failed,9 failed", "7 passed,8 passed,9 passed"],
    output,
  );
  assert.equal(measures.find(({ name }) => name === "failedChecks")?.winner, "tuned", output);
  for (const {
    values: { writeUnits = 0 },
    report = "",
  } of variants.flatMap(({ runs }) => runs)) {
    assert.ok(writeUnits > 10 && existsSync(at(`drill-reports/${report}`)), output);
  }
  const saved = azimuth(
    "drill",
    "compare",
    "--json",
    "drill-reports/timeouts/1-default",
    "drill-reports/timeouts/2-tuned",
  );
  const again = JSON.parse(saved.stdout) as Comparison;
  assert.deepEqual(
    [again.measures.map(({ ranges }) => ranges), again.differences],
    [measures.map(({ ranges }) => ranges), ["environment"]],
  );
});

test("saved reports of fc38cde0 are compared, without a winner for single runs or for copies of one", (context) => {
  const { at, azimuth } = openFolder(context);
  const text = readFileSync(oldReport, "utf8");
  writeFileSync(
    at("changed.json"),
    `\ufeff${text.replaceAll(/"percent": \d+/g, '"percent": 99').replaceAll("\n", "\r\n")}`,
  );
  for (const copy of ["a", "b", "c"]) cpSync(oldReport, at(`copies/${copy}.json`));
  const { status, output } = azimuth("drill", "compare", "copies", "changed.json");
  assert.equal(status, 0, output);
  assert.match(output, /^The drills differ in their faults\.\nComparison: Cannot tell\. .* copies has 1\./m);
  assert.match(output, /^calls' p99 latency +[\d.]+ m?s +[\d.]+ m?s$.*^write capacity units +- +-$/ms);
  assert.deepEqual(readdirSync(at("drill-reports")), [".azimuth", "comparison.html", "comparison.json"]);
});

test("the answer and the winner of real runs agree, in one report", () => {
  const run = summarizeRun(verdictOf(lostUpdate));
  for (const [slow, differs] of [
    [[7_000, 7_500, 8_000], true],
    [[1_050, 1_060, 1_070], false],
    [[900, 3_000, 9_000], false],
  ] as const) {
    const variants = [[900, 1_000, 1_100], slow].map((all, at) => ({
      name: "ab"[at]!,
      runs: all.map((p99Ms, seed) => ({ ...run, seed, outcome: "passed" as const, values: { p99Ms } })),
    }));
    const comparison = compareVariants({ name: "test", description: "", variants });
    const answer = comparedResults(comparison).answer!;
    assert.deepEqual([comparison.winner === "a", answer.includes('lowest with "a"')], [differs, differs], answer);
    assert.match(comparisonHtml(comparison), /class="answer"[^]*class="plot"[^]*(Winner: a|No winner)[^]*Timelines/);
  }
});

test("what cannot be compared is rejected in one sentence, before any cluster starts", (context) => {
  const { at, azimuth } = openFolder(context);
  writeFileSync(at("idle.yaml"), "name: idle\nrepeat: 3");
  writeFileSync(
    at("ignored.yaml"),
    "name: ignored\nload: { shop: 5 }\nvariants: [name: a, { name: b, env: { A: 1 } }]",
  );
  for (const [words, message] of [
    [["run", "idle.yaml"], /The drill idle has no traffic/],
    [["run", "ignored.yaml"], /The variant b has "env", which a built-in load ignores/],
    [["run", "idle.yaml", "--data", "data"], /omit --data and --console/],
    [["compare", oldReport, "idle.yaml"], /idle\.yaml is not JSON/],
    [["compare", oldReport], /takes 2 to 8 reports or variants, not 1/],
  ] as const) {
    const { status, output } = azimuth("drill", ...words);
    assert.equal(status, 2, output);
    assert.match(output, message);
  }
});
