// Tests what actionlint cannot know about the workflows: the tools of GitHub's runners, and what an action requires.
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { parse } from "yaml";
import { defaultTiers, tiers } from "../run-tests/tiers.ts";
import { root } from "../source-files.ts";

const read = (path: string): string => readFileSync(join(root, path), "utf8");

test("the workflows install each tool that .ci/run takes from conda-forge or Debian and that the Ubuntu runner lacks", () => {
  // From the list of software in actions/runner-images.
  const onRunner = ["kubernetes-helm", "shellcheck", "chromium", "iproute2", "maven", "default-jdk-headless", "awscli"];
  const lacking = [...read(".ci/run").matchAll(/(?:^conda|debian\+)=\((.*)\)$/gm)]
    .flatMap(([, tools = ""]) => tools.split(" "))
    .filter((tool) => !onRunner.includes(tool))
    // Ubuntu has another name for this package of conda-forge.
    .map((tool) => (tool === "go-shfmt" ? "shfmt" : tool));
  const steps: readonly { run?: string }[] = parse(read(".github/actions/tools/action.yml")).runs.steps;
  const script = steps.map(({ run }) => run ?? "").join("\n");
  assert.notDeepEqual(lacking, []);
  for (const tool of lacking) assert.match(script, new RegExp(`^[^#\\n]* install .*\\b${tool}\\b`, "m"));
});

test(".ci/run and the workflow's Linux jobs run a plain npm test, and then each other tier once", () => {
  const others = tiers.filter((tier) => !defaultTiers.includes(tier)).toSorted();
  const jobs: readonly { run: string }[] = parse(read(".github/workflows/ci.yml")).jobs.linux.strategy.matrix.include;
  const scripts = [
    [read(".ci/run"), / run_tests default "\$\{record\[@\]\}"; fi$/m],
    [jobs.map(({ run }) => run).join("\n"), /^npm test -- --no-skip$/m],
  ] as const;
  for (const [script, plainRun] of scripts) {
    assert.match(script, plainRun);
    assert.deepEqual(
      Array.from(script.matchAll(/(?:--tier|^run_tier) (\w+)/gm), ([, tier]) => tier).toSorted(),
      others,
    );
  }
});

test("macOS and Arm run each tier but sdks, the slow ones in jobs of their own, and have the history for the upgrades", () => {
  const { strategy, steps } = parse(read(".github/workflows/ci.yml")).jobs.systems;
  const tiersByJob = strategy.matrix.tests.map((options: string) => options.match(/(?<=--tier )\w+/g));
  const slow = tiers.filter((tier) => tier !== "sdks" && !defaultTiers.includes(tier));
  assert.deepEqual(tiersByJob, [defaultTiers, ...slow.map((tier) => [tier])]);
  assert.equal(steps[0].with["fetch-depth"], 0);
});

test("each job that runs the tiers, the containers or Kubernetes has the history from which they upgrade", () => {
  const jobs = readdirSync(join(root, ".github/workflows")).flatMap((file) =>
    Object.entries<{ steps: readonly { uses?: string; with?: Record<string, unknown> }[] }>(
      parse(read(`.github/workflows/${file}`)).jobs,
    ).map(([name, job]) => ({ name: `${file}: ${name}`, job })),
  );
  const upgrading = jobs.filter(({ job }) => /npm test|\.ci\/(run|containers|kubernetes)/.test(JSON.stringify(job)));
  assert.ok(upgrading.length >= 3);
  for (const { name, job } of upgrading) {
    const checkout = job.steps.find(({ uses }) => uses?.startsWith("actions/checkout@"));
    assert.equal(checkout?.with?.["fetch-depth"], 0, name);
  }
});

test("the example workflows upload no history of a drill, because it has the items", () => {
  for (const file of ["drill.yml", "nightly.yml"]) {
    assert.match(read(`examples/github/${file}`), /^ +drill-reports\n +!drill-reports\/\*\*\/\*\.history\.gz$/m);
  }
});

test("the example workflow has the permissions that the upload of SARIF needs in a private repository", () => {
  assert.deepEqual(parse(read("examples/github/fault-search.yml")).permissions, {
    actions: "read",
    contents: "read",
    "security-events": "write",
  });
});
