// How the search spends its time: the order of faults, the budget, the estimate and the shards.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { ExploreOptions, ExploreReport } from "../src/explore-types.ts";
import { summaryText } from "../src/report/explore-text.ts";
import { progressText } from "../src/report/progress-text.ts";
import { startsTestRunner } from "../src/search/test-command.ts";
import { placesOf, searchScripted, type ScriptedTest } from "./scripted-suite.ts";
import { simulatedSearch } from "./simulated-search.ts";

const lines = [1, 2, 3, 4, 5, 6];
const reads: readonly ScriptedTest[] = [
  {
    file: "a.js",
    name: "reads",
    async body(via) {
      for (const line of lines) await via(`app.js:${line}`).get("a");
    },
  },
];
const repeats: readonly ScriptedTest[] = [
  {
    file: "a.js",
    name: "repeats",
    async body(via) {
      for (let count = 0; count < 16; count++) await via("app.js:1").get("a");
      await via("app.js:2").put("e");
    },
  },
];
const errors = { faults: ["errors"] } as const;
const slow = { startMs: 10_000 };

test("every call site has its first fault before a suspect is confirmed", async () => {
  const activities: string[] = [];
  const report = await searchScripted(
    [{ file: "a.js", name: "adds", body: (via) => via("app.js:9").update("ADD #n :1") }, ...reads],
    {
      faults: ["lost-response", "errors"],
      onProgress: ({ phase, activity }) => void (phase === "search" && activities.push(activity)),
    },
  );
  assert.deepEqual(placesOf(report), ["app.js:9"]);
  assert.equal(
    activities.findIndex((activity) => activity.startsWith("confirming")),
    1 + lines.length,
    activities.join("\n"),
  );
});

test("a script's call sites each have a fault before the later ones have their second, and a short budget is announced", async () => {
  const body: ScriptedTest["body"] = async (via) => {
    for (const line of lines) await via(`app.js:${line}`).update(`SET field${line} = :1`);
    for (const line of [7, 8]) await via(`app.js:${line}`).get("a");
  };
  const events: string[] = [];
  await searchScripted(
    [{ file: "a.js", name: "writes and reads", body }],
    {
      faults: ["lost-response", "lost-responses", "errors"],
      oneAtATime: true,
      budgetMs: 200_000,
      onProgress: ({ phase, activity, estimate }) =>
        void ((phase === "search" || estimate) && events.push(estimate ?? activity)),
    },
    slow,
  );
  assert.match(events[0] ?? "", /^The budget is too short: the search needs about --budget \d+min/);
  assert.equal(
    events.slice(1, 11).filter((event) => event.startsWith("errors at GetItem")).length,
    2,
    events.join("\n"),
  );
});

test("a script's suspect is confirmed after the first fault of every call site", async () => {
  const body: ScriptedTest["body"] = async (via) => {
    await via("app.js:9").update("ADD #n :1");
    for (const line of lines) await via(`app.js:${line}`).get("a");
  };
  const events: string[] = [];
  await searchScripted([{ file: "a.js", name: "adds and reads", body }], {
    faults: ["lost-response", "errors"],
    oneAtATime: true,
    onProgress: ({ phase, activity }) => void (phase === "search" && events.push(activity)),
    onFinding: () => void events.push("finding"),
  });
  assert.equal(
    events.slice(0, events.indexOf("finding")).filter((event) => event.startsWith("errors at GetItem")).length,
    lines.length,
  );
});

test("a budget that leaves a call site without a fault gives no verdict, and the budget that it advises does", async () => {
  for (const oneAtATime of [false, true]) {
    const options = { ...errors, oneAtATime, budgetMs: oneAtATime ? 75_000 : 45_000 };
    const { exitCode, error } = await searchScripted(reads, options, slow);
    assert.equal(exitCode, 2);
    assert.match(error ?? "", /call sites received no fault: .*app.js:\d.* \(the budget ran out\)/);
    assert.equal((await searchScripted(reads, { ...options, minCoverage: 0 }, slow)).exitCode, 0);
    const [, amount, unit] = /--budget (\d+)(s|min)/.exec(error ?? "") ?? [];
    const advised = await searchScripted(
      reads,
      { ...options, budgetMs: Number(amount) * (unit === "s" ? 1_000 : 60_000) },
      slow,
    );
    assert.deepEqual([advised.exitCode, advised.stopped], [0, null]);
  }
});

test("the summary of a partial search says what was tried, what was not, and which budget would do", async () => {
  const summary = async (budgetMs: number) => {
    const report = await searchScripted(repeats, { faults: ["lost-response", "errors"], budgetMs }, slow);
    const text = summaryText(report, { colour: false, replayCommand: String });
    assert.doesNotMatch(text, /^Untested/m);
    return `${text.slice(text.indexOf("The search is partial"))}${report.error ?? ""}`.replaceAll(/\s+/g, " ").trim();
  };
  assert.match(
    await summary(35_000),
    new RegExp(
      "^The search is partial, because the budget ran out " +
        "It tried 1 of 18 faults .5%., at 1 of 17 calls. It did not try 16 faults at call sites that received no fault: app.js:1. " +
        "It did not try 1 fault at call sites that received only other kinds: app.js:2 .errors.. 2 call sites: .* " +
        "To try every kind of fault at every call site, allow about --budget 100s",
    ),
  );
  assert.equal(
    await summary(105_000),
    "The search is partial, because the budget ran out " +
      "It tried 8 of 18 faults (44%), at 7 of 17 calls. " +
      "It did not try 10 faults that it had tried at other calls of the same call site. The untried calls may still fail. " +
      "To try all faults, allow about --budget 4min, or divide the search among machines with --shard. " +
      "Further failures would need more time. 2 call sites: 2 have only notes. " +
      "No violation and no difference in 8 of 18 faults (44%), with gaps (2 call sites to review): 11 runs in 105 s.",
  );
});

const doubles: readonly ScriptedTest[] = lines.map((line) => ({
  file: "a.js",
  name: `adds ${line}`,
  body: (via) => via(`app.js:${line}`).update(`ADD count${line} :1`),
}));
const textOf = (report: ExploreReport): string =>
  summaryText(report, { colour: false, replayCommand: (id) => `replay ${id}` });

test("the advised budget has time for the confirmations that are pending", async () => {
  const options = { faults: ["lost-response"] } as const;
  const { advice = "" } = await searchScripted(doubles, { ...options, budgetMs: 35_000 }, slow);
  const [, amount, unit] = /--budget (\d+)(s|min)/.exec(advice) ?? [];
  const advised = await searchScripted(
    doubles,
    { ...options, budgetMs: Number(amount) * (unit === "s" ? 1_000 : 60_000) },
    slow,
  );
  assert.deepEqual([advised.findings.length, advised.stopped], [lines.length, null], advice);
});

test("an unconfirmed failure has its line and an id, and its call site has received a fault", async () => {
  for (const [oneAtATime, budgetMs] of [
    [false, 35_000],
    [true, 65_000],
  ] as const) {
    const options = { faults: ["lost-response"], oneAtATime } as const;
    const report = await searchScripted(doubles.slice(0, 1), { ...options, budgetMs }, slow);
    assert.match(
      report.error ?? "",
      /before a failure was confirmed: lost-response at UpdateItem on Things \(app.js:1\)/,
    );
    assert.deepEqual(
      report.sites.map(({ result }) => result),
      ["partly-tried"],
    );
    assert.doesNotMatch(textOf(report), /received no fault|did not try/);
    const [, replay] =
      /^Suspected bugs.*\n.*\(app.js:1\)\n +replay (.*)/m.exec(textOf(report)) ?? assert.fail(textOf(report));
    assert.deepEqual(placesOf(await searchScripted(doubles.slice(0, 1), { replay })), ["app.js:1"]);
  }
});

test("two call sites of one line are listed with their operations", async () => {
  const body: ScriptedTest["body"] = async (via) => {
    await via("app.js:1").get("a");
    await via("app.js:1").put("e");
  };
  const report = await searchScripted([{ file: "a.js", name: "both", body }], { ...errors, budgetMs: 25_000 }, slow);
  const places = "received no fault: app.js:1 GetItem on Things, app.js:1 PutItem on Things";
  assert.equal(textOf(report).replaceAll(/\s+/g, " ").split(places).length, 3, textOf(report));
});

test("a search is called complete only if every call site has received its faults", async () => {
  assert.match(
    textOf(await searchScripted(repeats, errors)),
    /^The search is complete: .*\nIt left out 15 faults at further calls .*\n.*\nNo violation and no difference, with.*: 2 faults tried/m,
  );
  const red: ScriptedTest = { file: "a.js", name: "red", body: (via) => via("app.js:3").put("f"), end: "failed" };
  assert.doesNotMatch(
    textOf(await searchScripted([...repeats, red], { ...errors, minCoverage: 0 })),
    /complete|further calls/,
  );
});

test("the bar shows the budget if that will end before the faults", async () => {
  const shown: string[] = [];
  await searchScripted(
    repeats,
    { ...errors, budgetMs: 45_000, onProgress: (state) => void shown.push(progressText(state)) },
    slow,
  );
  assert.match(shown.at(-1) ?? "", /^\[#{17,18}-+] 2\/17, \d s of the budget left: /);
});

test("the progress counts the further calls that a budget or a minimum coverage asks for", async () => {
  for (const options of [{}, { budgetMs: 600_000 }, { minCoverage: 50 }, { minCoverage: 100, oneAtATime: true }]) {
    const steps: (readonly [done: number, total: number])[] = [];
    const {
      faultCounts: { tried },
    } = await searchScripted(repeats, {
      ...errors,
      ...options,
      onProgress: ({ phase, done, total }) => void (phase === "search" && steps.push([done, total])),
    });
    assert.deepEqual(
      steps,
      Array.from({ length: tried }, (_, done) => [done, tried]),
      JSON.stringify(options),
    );
  }
});

test("compilation does not count against the budget", async () => {
  const { exitCode, stopped } = await searchScripted(reads, { ...errors, budgetMs: 15_000 }, { compileMs: 30_000 });
  assert.deepEqual([exitCode, stopped], [0, null]);
});

test("the estimate follows the first clean run, is close, and says what to do about a short budget", async () => {
  const search = async (options: Partial<ExploreOptions>) => {
    const estimates: { estimate: string; remainingMs: number }[] = [];
    const onProgress: ExploreOptions["onProgress"] = ({ estimate, remainingMs }) =>
      void (estimate !== undefined && estimates.push({ estimate, remainingMs: Number(remainingMs) }));
    return { estimates, report: await searchScripted(reads, { ...errors, ...options, onProgress }, slow) };
  };
  const {
    estimates: [whole],
    report,
  } = await search({});
  assert.match(
    whole?.estimate ?? "",
    /^The search of 6 call sites will take about 7\d s in 6 runs if no test fails. Each failure adds/,
  );
  assert.ok(Math.abs(slow.startMs + Number(whole?.remainingMs) - report.durationMs) < report.durationMs / 10);
  const {
    estimates: [cut],
    report: { runs },
  } = await search({ budgetMs: 15_000 });
  assert.equal(runs, 2);
  assert.match(
    cut?.estimate ?? "",
    /too short: allow --budget 3min.*, and more for failures. A search without --budget/,
  );
  assert.match(
    (await search({ budgetMs: 3_000 })).report.error ?? "",
    /took all of it: raise --budget.* runs to its end/,
  );
  assert.match(
    (await search({ budgetMs: 600_000 })).estimates[0]?.estimate ?? "",
    /Further calls may use the rest of the budget.$/,
  );
});

test("a runner that does not exit after its last test gets no advice to raise the budget", async () => {
  const options = { ...errors, budgetMs: 30_000 };
  const { error, exitCode } = await searchScripted(reads, options, { exitMs: 200_000 });
  assert.equal(exitCode, 2);
  assert.match(error ?? "", /had not exited 2\d s after its last test.*--forceExit/);
  assert.doesNotMatch(error ?? "", /--budget/);
  assert.match((await searchScripted(reads, options, { startMs: 200_000 })).error ?? "", /raise --budget/);
});

test("the shards cover every call site once, and one without a site passes", async () => {
  const triedIn = ({ sites }: ExploreReport) =>
    sites.filter(({ result }) => result !== "untried").map(({ line }) => line);
  for (const [oneAtATime, count] of [
    [false, 7],
    [true, 2],
  ] as const) {
    const reports: ExploreReport[] = [];
    for (let number = 1; number <= count; number++) {
      reports.push(await searchScripted(reads, { ...errors, oneAtATime, shard: `${number}/${count}` }));
    }
    assert.deepEqual(reports.flatMap(triedIn).sort(), lines);
    assert.ok(reports.every(({ exitCode }) => exitCode === 0));
  }
  assert.match((await searchScripted(reads, { shard: "5/4" })).error ?? "", /such as 1\/4/);
});

test("a test runner is recognised behind any launcher", () => {
  const commands = [
    "timeout 60 bundle exec rspec",
    "sh -c 'cd api; nice pytest'",
    "hatch run python -m pytest",
    "pnpm jest",
  ];
  assert.deepEqual(commands.filter(startsTestRunner), commands);
});

test("a program that fails before its first call has its own error shown before the hints", async () => {
  const { exitCode, error } = await simulatedSearch({ run: () => Promise.reject(new Error("no module named shop")) });
  assert.equal(exitCode, 2);
  assert.match(
    error ?? "",
    /without any fault\.\nError: no module named shop\nThe cluster received no DynamoDB request/,
  );
});

test("a program that never exits is said to hang although no fault was injected", async () => {
  const { exitCode, error } = await simulatedSearch({ run: () => new Promise(() => {}) });
  assert.equal(exitCode, 2);
  assert.match(error ?? "", /was still running at the limit of --timeout, although no fault was injected\./);
});

test("a file that the runner cannot load is not called a test, and gets no advice about endpoints", async () => {
  for (const [file, place] of [
    ["/", ""],
    ["/a.py", ", in a.py"],
  ] as const) {
    const { error } = await simulatedSearch({
      async run({ emit }) {
        emit({ event: "result", test: { file, name: "(file)" }, status: "failed", message: "no module" });
        throw new Error("1 error");
      },
    });
    assert.equal(
      error?.split("without any fault.\n")[1],
      `The test runner failed outside any test${place}: no module\nError: 1 error`,
    );
  }
});

test("the exception of the faulty call's connection is a reported error, whatever its words are", async () => {
  for (const [line, oneAtATime, isListed] of [
    [1, false, false],
    [1, true, false],
    [2, false, true],
  ] as const) {
    const brokenCall = { file: "/app.js", line };
    const report = await searchScripted(
      [{ file: "a.js", name: "puts", body: (via) => via("app.js:1").put("e"), brokenCall }],
      { faults: ["lost-responses"], oneAtATime },
    );
    assert.ok(report.faultCounts.tried > 0);
    assert.equal(
      report.tolerances.some(({ name }) => name === "handled-error"),
      isListed,
    );
  }
});
