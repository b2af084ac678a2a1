// Tests the first example of each reference page on drills. A file must be accepted by the product's reader, and must
// mean what the page says. A report must be what the product prints for evidence that was recorded from a real cluster.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import type { CommandContext } from "@azimuth/cli/context.ts";
import { judgeHistory } from "@azimuth/cli/drills/judge-history.ts";
import { withService } from "@azimuth/cli/drills/service-options.ts";
import { traceText } from "@azimuth/cli/explain/trace-text.ts";
import { buildVerdict } from "@azimuth/drills/judge/build-verdict.ts";
import { headingText, rowText } from "@azimuth/drills/report/all/all-text.ts";
import { problemLines } from "@azimuth/drills/report/problems/problem-text.ts";
import { draftJourneys } from "@azimuth/drills/run/record/draft.ts";
import { readHar } from "@azimuth/drills/run/record/har.ts";
import { drillText } from "@azimuth/drills/run/record/journey-text.ts";
import { remainingSteps } from "@azimuth/drills/run/record/steps.ts";
import type { Drill } from "@azimuth/drills/spec/drill.ts";
import { readDrillFile } from "@azimuth/drills/spec/file/drill-file.ts";
import { readFisTemplate } from "@azimuth/drills/spec/fis/template-drill.ts";
import { explainRequest } from "@azimuth/tracing/explain/explain-request.ts";
import { allOfVerdicts } from "../../tools/drills/test/all-result.ts";
import { historiesFolder, readCase } from "../../tools/drills/test/recorded-histories.ts";
import { root } from "../source-files.ts";

const terminal = { colour: false, columns: 110 };
const read = (path: string): string => readFileSync(join(root, path), "utf8");

function firstExample(page: string): string {
  const [introduction = ""] = read(`docs/reference/${page}`).split(/^## /m);
  return /^```\w+\n([^]*?)^```$/m.exec(introduction)?.[1] ?? assert.fail(`${page} does not begin with an example`);
}

function drillOf(text: string): Drill {
  const file = readDrillFile(text);
  return file.kind === "drill" ? withService(file.drill, {}) : assert.fail(`line ${file.line}: ${file.message}`);
}

const faultsOf = ({ steps }: Drill) =>
  steps.map(({ fault }) => [fault.kind, "target" in fault ? fault.target : undefined, fault.forMs]);

/** Returns the output of `azimuth drill judge`. */
async function judged(file: string): Promise<string> {
  let output = "";
  const print = (text: string): void => {
    output += text;
  };
  const context = {
    ...terminal,
    invocation: { folder: historiesFolder, defaultData: historiesFolder },
    environment: {},
    print,
  };
  await judgeHistory(context as CommandContext, { file, drill: undefined, reports: undefined });
  return output;
}

const allOfCase = async (name: string) => allOfVerdicts((await readCase(name)).map(buildVerdict));

const checkByPage: Readonly<Record<string, (example: string) => void>> = {
  "drill-files.md"(example) {
    const drill = drillOf(example);
    assert.deepEqual(
      [drill.load?.name, drill.steadyMs, drill.recoveryMs, drill.assertions.length],
      ["shop", 5_000, 10_000, 3],
    );
    assert.deepEqual(
      drill.steps.map(({ fault }) => fault.forMs),
      [10_000, 5_000],
    );
  },
  "services.md"(example) {
    const drill = drillOf(example);
    assert.deepEqual([drill.service?.ready, faultsOf(drill)], ["/health", [["kill", "az-2", 20_000]]]);
  },
  "journeys.md"(example) {
    const { traffic } = drillOf(example);
    assert.ok(traffic !== undefined && "journeys" in traffic);
    assert.deepEqual(
      traffic.journeys?.map(({ steps }) => steps.length),
      [3],
    );
  },
  "fis.md"(example) {
    const drill = readFisTemplate(example, "zone") ?? assert.fail("The example is not a template.");
    assert.deepEqual([faultsOf(drill), drill.template?.untested], [[["cut", "az-2", 120_000]], []]);
  },
};

const outputByPage: Readonly<Record<string, () => string | Promise<string>>> = {
  "verdicts.md": () => judged("no-timeout/silence.history.gz"),
  "calls.md": () => judged("calls-shop-three-flaws/calls.history.gz"),
  "problems.md": async () =>
    (await allOfCase("no-timeout")).problems.flatMap((each) => problemLines(each, terminal)).join("\n"),
  async "scenarios.md"() {
    const { scenarios } = await allOfCase("shop-correct");
    return [headingText, ...scenarios.map((each) => rowText(each, terminal))].join("\n");
  },
  "recordings.md"() {
    const draft = draftJourneys(
      readHar(read("test/upgrade/00d26476/project/notes.har"), { file: "notes.har" }).requests,
    );
    return drillText(draft.index, draft.journeys.map(remainingSteps), {
      name: "notes",
      service: { run: "node server.mjs" },
    }).text;
  },
  "traces.md"() {
    const evidence = JSON.parse(read("packages/tracing/test/recorded-evidence.json"))["slow disk"];
    return traceText(explainRequest({ ...evidence, nodes: new Map(evidence.nodes) }), terminal);
  },
};

for (const [page, check] of Object.entries(checkByPage)) {
  test(`${page} begins with a valid file`, () => check(firstExample(page)));
}

for (const [page, output] of Object.entries(outputByPage)) {
  test(`${page} begins with the product's output`, async () => {
    assert.equal(firstExample(page).trim(), (await output()).trim());
  });
}
