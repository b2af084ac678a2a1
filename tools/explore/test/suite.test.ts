// The search of whole test suites.
import assert from "node:assert/strict";
import { test } from "node:test";
import { Findings } from "../src/search/findings.ts";
import { exploreHtml } from "../src/report/explore-html.ts";
import { findingText, summaryText } from "../src/report/explore-text.ts";
import { shrink } from "../src/search/confirm.ts";
import { countAll, writeBatch, type Shop } from "./samples.ts";
import { findingsOf, search, type At, type Suite } from "./simulated-suite.ts";

const old = { FilterExpression: "#t = :old" };
const eventual = { ConsistentRead: false };
const putNew = (shop: Shop) => shop.put(shop.newId(), { ConditionExpression: "attribute_not_exists(id)" });
const mixed: Suite = {
  "a.js creates": (at) => putNew(at(1)),
  "a.js adds": (at) =>
    putNew(at(1))
      .then(() => at(2).update("ADD #n :1"))
      .then(() => at(3).put("e")),
  "a.js counts": async (at) => assert.equal((await at(4).call("Scan", old))["Count"], 4),
  "b.js imports": (at) => writeBatch(at(5), 1),
  "b.js pages": async (at) => assert.equal(await countAll(at(6), undefined, old), 4),
  "b.js resends": (at) => writeBatch(at(7), 99),
  "b.js swallows": (at) =>
    at(8)
      .update("SET #n = :5")
      .catch(() => undefined),
};

test("each bug is reported once at its line, also behind another one, with wrong data first", async () => {
  const report = await search({
    ...mixed,
    "b.js red": (at) =>
      at(9)
        .get("a")
        .then(() => assert.fail()),
  });
  assert.deepEqual(findingsOf(report).slice(0, 3).sort(), [
    "2 lost-response data-differs",
    "5 partial-batch data-differs",
    "8 errors data-differs",
  ]);
  assert.deepEqual(findingsOf(report).slice(3), ["4 short-page command-failed", "1 lost-response command-failed"]);
  assert.deepEqual(report.findings.at(-1)?.tests, ["test/a.js::creates", "test/a.js::adds"]);
  assert.deepEqual(report.suite?.leftOut, [
    { test: "test/b.js::red", reason: "it fails without faults (AssertionError [ERR_ASSERTION]: Failed)" },
  ]);
  assert.deepEqual(
    report.sites.filter(({ result }) => result !== "findings").map(({ line, result }) => `${line} ${result}`),
    ["3 survived", "6 survived", "7 survived", "9 untried"],
  );
});

test("the first fault comes after two clean runs, and the number of runs does not grow with the suite", async () => {
  const { "a.js adds": adds, "a.js counts": counts } = mixed as Record<"a.js adds" | "a.js counts", Suite[string]>;
  const runs: number[] = [];
  for (const length of [15, 45]) {
    let faultyRuns = 0;
    const suite = Object.fromEntries(
      Array.from({ length }, (_, at) => [`${at % 3}.js t${at}`, at % 2 === 0 ? adds : counts]),
    );
    const report = await search(suite, { onProgress: ({ phase }) => void (faultyRuns += Number(phase === "search")) });
    assert.deepEqual([report.findings.length, report.runs - faultyRuns], [3, 2]);
    runs.push(report.runs);
  }
  assert.ok(Number(runs[1]) <= Number(runs[0]), runs.join());
});

test("a test's own read gets no fault, reading one's own write is a note, and a stale read that changes a write is a finding", async () => {
  const report = await search(
    {
      "a.js checks": (at) =>
        at(1)
          .put("e")
          .then(() => at().get("e", eventual))
          .then(assert.ok),
      "a.js reads": (at) =>
        at(1)
          .put("f")
          .then(() => at(2).get("f", eventual))
          .then(assert.ok),
      async "a.js doubles"(at) {
        await at(3).update("SET #n = :20");
        const shop = at(4);
        await shop.update(`SET #n = :${2 * (await shop.get("a", eventual)).n.N}`);
      },
    },
    { faults: ["stale-read"] },
  );
  assert.deepEqual(findingsOf(report), ["4 stale-read data-differs"]);
  assert.deepEqual(report.tolerances.find(({ name }) => name === "read-own-write")?.subjects, ["app.js:2"]);
  assert.deepEqual(
    report.sites.map(({ line }) => line),
    [2, 4],
  );
});

test("a finding that several tests share says only of the first that it does not notice", async () => {
  const suite: Suite = { "a.js adds": async (at) => void (await at(2).update("ADD #n :1")) };
  const [finding = assert.fail()] = (await search(suite, { faults: ["lost-response"] })).findings;
  assert.match(finding.summary, / The test does not notice\.$/);
  const findings = new Findings(undefined);
  for (const tests of [finding.tests ?? [], ["test/a.js::counts"]]) findings.add({ ...finding, tests });
  assert.match(findings.byKey.get(finding.key)?.summary ?? "", / The first test does not notice; the others may\.$/);
});

test("a write that a stale read prevents is a finding only if the test does not notice", async () => {
  const touch =
    (line: number, onAbsent: () => void, checks = true): Suite[string] =>
    async (at) => {
      const [id, shop] = [`item-${line}`, at(line)];
      await at(1).put(id);
      if ((await shop.get(id, eventual)) === undefined) onAbsent();
      else await shop.update("SET #n = :1", undefined, id);
      if (checks) assert.ok((await at().get(id)).n);
    };
  const suite = {
    "a.js throws": touch(2, assert.fail),
    "a.js refuses": touch(3, () => {}),
    "a.js skips": touch(4, () => {}, false),
  };
  assert.deepEqual(findingsOf(await search(suite, { faults: ["stale-read"] })), ["4 stale-read data-differs"]);
});

test("a test that needs an earlier one is searched with it, whether in its file or in another", async () => {
  for (const file of ["a.js", "b.js"]) {
    const report = await search(
      {
        "a.js prepares": (at, state) =>
          at(1)
            .get("a")
            .then(() => state.add("ready")),
        [`${file} right`]: (at, state) =>
          at(2)
            .put("e")
            .then(() => assert.ok(state.has("ready"))),
        [`${file} wrong`]: async (at, state) => (state.has("ready") ? putNew(at(3)) : assert.fail()),
      },
      { faults: ["lost-response"] },
    );
    assert.deepEqual(
      [findingsOf(report), report.sites.map(({ result }) => result)],
      [["3 lost-response command-failed"], ["survived", "findings"]],
    );
  }
});

test("a failure in a later test is traced to its fault, and its id replays it", async () => {
  const suite: Suite = {
    "a.js loads": async (at, state) => state.add(`${(await at(1).call("Scan", old))["Count"]}`) && at(2).put("e"),
    "a.js checks": (at, state) =>
      at(3)
        .get("e")
        .then(() => assert.ok(state.has("4"))),
  };
  const report = await search(suite, { faults: ["short-page"] });
  assert.deepEqual(
    [findingsOf(report), report.findings[0]?.tests],
    [["1 short-page command-failed"], ["test/a.js::checks"]],
  );
  assert.deepEqual(findingsOf(await search(suite, { replay: report.findings[0]?.id })), findingsOf(report));
});

test("a flaky test and one that fails when a call is only slow are left out, and accuse nobody", async () => {
  let runs = 0;
  const report = await search(
    {
      "a.js right": (at) => at(1).put("e"),
      "a.js flaky": (at) =>
        at(2)
          .put("f")
          .then(() => assert.equal(runs++, 0)),
      async "a.js hurried"(at) {
        const began = at().now();
        await at(3).put("g");
        assert.ok(at().now() - began < 70);
      },
    },
    { faults: ["lost-response"], minCoverage: 0 },
  );
  assert.deepEqual(
    [findingsOf(report), report.suite?.leftOut.map((each) => each.test)],
    [[], ["test/a.js::flaky", "test/a.js::hurried"]],
  );
});

test("the call site is the caller of a wrapper", async () => {
  const suite: Suite = {
    "a.js adds": (at) => at(1, 10, 30).update("ADD #n :1"),
    "a.js sets": (at) => at(1, 20, 40).update("SET #n = :1"),
  };
  assert.deepEqual(findingsOf(await search(suite, { faults: ["lost-response"] })), ["10 lost-response data-differs"]);
});

test("the call site is neither an adapter between two wrappers nor a second way into the same function", async () => {
  const report = await search(
    {
      "a.js adds": (at) => at(1, 2, 5, 10).update("ADD #n :1"),
      "a.js subtracts": (at) => at(1, 2, 5, 10, 30).update("SET #n = #n - :1"),
      "a.js gets": (at) => at(1, 3, 5, 20).get("a"),
    },
    { faults: ["lost-response"] },
  );
  assert.deepEqual(findingsOf(report), ["10 lost-response data-differs"]);
});

test("the line of a decorator is not the call site of the function that it wraps", async () => {
  const adds = (at: At, ...lines: number[]) => at(...lines).update("ADD #n :1");
  const entry: Suite = { "a.js adds": (at) => adds(at, 1, 8), "a.js sets": (at) => at(1, 8, 20).update("SET #n = :1") };
  assert.deepEqual(findingsOf(await search(entry, { faults: ["lost-response"] })), ["1 lost-response data-differs"]);
  const wrapper: Suite = {
    "a.js adds": (at) => adds(at, 1, 8, 10),
    "a.js sets": (at) => at(1, 8, 20).update("SET #n = :1"),
    "a.js names": (at) => at(2, 8).update("SET #t = :new"),
  };
  assert.deepEqual(findingsOf(await search(wrapper, { faults: ["lost-response"] })), ["10 lost-response data-differs"]);
});

test("a finding shows the item that was not deleted, or its key if the test did not write it", async () => {
  const purge = async (shop: Shop) => {
    const { Items } = await shop.call("Scan", { FilterExpression: "attribute_exists(id)" });
    for (const { id } of Items) await shop.call("DeleteItem", { Key: { id } });
  };
  const fill = async (at: At) => {
    for (const id of "abcd") await at().put(id, { Item: { id: { S: id }, t: { S: "mine" } } });
  };
  for (const [prepare, shown] of [
    [fill, /^\{id: "\w", t: "mine"\}$/],
    [async () => undefined, /^\{id: "\w"\}$/],
  ] as const) {
    const { findings } = await search(
      { "a.js purges": (at) => prepare(at).then(() => purge(at(1))) },
      { faults: ["short-page"] },
    );
    assert.equal(findings[0]?.items[0]?.expected, null);
    assert.match(String(findings[0]?.items[0]?.found), shown);
  }
});

test("an accepted finding survives an edit that moves its line, and so does one from a search of one fault at a time", async () => {
  const suiteAt = (line: number): Suite => ({
    "a.js one": (at) => putNew(at(line)),
    "a.js two": (at) => at(9).get("a"),
  });
  for (const oneAtATime of [false, true]) {
    const files = new Map([["/app.js", "create();\n"]]);
    await search(suiteAt(1), { faults: ["lost-response"], accept: true, oneAtATime }, { files });
    files.set("/app.js", "// A comment.\r\n  create();\r\ncreate();\r\n");
    const exitCodeAt = async (line: number) =>
      (await search(suiteAt(line), { faults: ["lost-response"] }, { files })).exitCode;
    assert.deepEqual([await exitCodeAt(2), await exitCodeAt(3)], [0, oneAtATime ? 0 : 3]);
  }
});

test("a test that passes on the first page alone is noted", async () => {
  const report = await search({ "a.js lists": (at) => at(1).call("Scan", old) }, { faults: ["short-page"] });
  assert.deepEqual(
    [findingsOf(report), report.tolerances.find(({ name }) => name === "unread-page")?.subjects],
    [[], ["app.js:1 after short-page in test/a.js::lists"]],
  );
  assert.deepEqual(
    report.sites.map(({ result }) => result),
    ["noted"],
  );
});

test("a Scan of a whole table that ignores its cursor is a finding, also if the test has one item and passes", async () => {
  const report = await search(
    {
      async "a.js lists"(at) {
        for (const id of "bcd") await at().call("DeleteItem", { Key: { id: { S: id } } });
        assert.equal((await at(1).call("Scan"))["Count"], 1);
      },
      "b.js pages": (at) => countAll(at(2)),
      async "c.js drains"(at) {
        const shop = at(4);
        for (let page; (page = await shop.call("Scan"))["Count"] > 0;)
          await shop.call("DeleteItem", { Key: { id: page["Items"][0].id } });
      },
      "b.js samples": (at) => at(3).call("Scan", { Limit: 9 }),
    },
    { faults: ["short-page"] },
  );
  assert.deepEqual(findingsOf(report), ["1 short-page output-differs"]);
});

test("an error between two writes that keep a total is a finding, unless the first is undone or the test makes both", async () => {
  const transfer =
    (line: number, { undoes = false, isOneCall = true }): Suite[string] =>
    async (at, state) => {
      if (isOneCall) state.add("one line");
      await at(line).update("SET #n = #n - :3");
      await at(line + 1)
        .update("ADD #n :3", undefined, `to-${line}`)
        .catch(async (error) => {
          if (undoes) await at(line + 2).update("SET #n = #n + :3");
          throw error;
        });
    };
  const report = await search(
    {
      "a.js separate": transfer(10, { isOneCall: false }),
      "a.js wrong": transfer(20, {}),
      "a.js right": transfer(30, { undoes: true }),
    },
    { faults: ["errors"] },
  );
  assert.deepEqual(findingsOf(report), ["21 errors not-recoverable"]);
});

test("a condition that the test passes to a general function is a note, and the application's own is a finding", async () => {
  const report = await search(
    {
      "a.js puts": (at) => at(1).put("e"),
      "a.js asks": (at) => putNew(at(1)),
      "a.js creates": (at) => putNew(at(2)),
    },
    { faults: ["lost-response"] },
  );
  assert.deepEqual(findingsOf(report), ["2 lost-response command-failed"]);
  assert.deepEqual(report.tolerances.find(({ name }) => name === "caller-option")?.subjects, ["app.js:1"]);
});

test("a failed test whose concurrent writes end in another order has no wrong data", async () => {
  const report = await search(
    {
      async "a.js both"(at) {
        await Promise.all([
          putNew(at(1)),
          at()
            .sleep(1)
            .then(() => at(2).update("SET #n = :1")),
        ]);
        await at(3).put("e");
      },
    },
    { faults: ["lost-response"] },
  );
  assert.deepEqual(findingsOf(report), ["1 lost-response command-failed"]);
});

test("a loop that tests the cursor but never sends it is a finding, whatever its source says", async () => {
  const report = await search(
    {
      async "a.js loads"(at) {
        const shop = at(1);
        while ((await shop.call("Scan", old))["LastEvaluatedKey"]) await shop.sleep(1);
      },
    },
    { faults: ["short-page"] },
    { files: new Map([["/app.js", "while (hasMore(scan()));"]]) },
  );
  assert.deepEqual(findingsOf(report), ["1 short-page output-differs"]);
  assert.match(report.findings[0]?.summary ?? "", /same page is read again/);
});

test("a loop that tests the cursor and a count is a finding, also if it gives duplicates and its source names the cursor", async () => {
  const load =
    (line: number, isDistinct: boolean): Suite[string] =>
    async (at) => {
      const shop = at(line);
      let [ids, page] = [[] as string[], {} as Awaited<ReturnType<Shop["call"]>>];
      do {
        page = await shop.call("Scan", old);
        ids.push(...page["Items"].map(({ id }: { id: { S: string } }) => id.S));
        if (isDistinct) ids = [...new Set(ids)];
      } while (page["LastEvaluatedKey"] && ids.length < 4);
      assert.equal(ids.length, 4);
    };
  const report = await search(
    { "a.js set": load(1, true), "b.js list": load(2, false) },
    { faults: ["short-page"] },
    { files: new Map([["/app.js", "while (scan().LastEvaluatedKey);\n".repeat(2)]]) },
  );
  assert.deepEqual(findingsOf(report).toSorted(), ["1 short-page output-differs", "2 short-page command-failed"]);
  for (const { summary } of report.findings) assert.match(summary, /same page is read again/);
});

test("a loop that repeats a read until it has enough items is no finding, whatever its source says", async () => {
  const report = await search(
    {
      async "a.js waits"(at) {
        const shop = at(1);
        while ((await shop.call("Scan", old))["Count"] < 3) await shop.sleep(1);
      },
    },
    { faults: ["short-page"] },
    { files: new Map([["/app.js", "while (scan(lastEvaluatedKey).Count < 3);"]]) },
  );
  assert.deepEqual([findingsOf(report), report.sites.map(({ result }) => result)], [[], ["noted"]]);
});

test("a caller that hides the error of a write is found behind one that does not, also if the stacks end at a callback", async () => {
  for (const stacks of ["whole", "callbacks"]) {
    const remove = (shop: Shop) => shop.call("DeleteItem", { Key: { id: { S: "e" } } });
    const report = await search(
      {
        async "a.js removes"(at, state) {
          await at().put("e");
          state.add(stacks);
          await remove(at(1)).finally(() => state.delete(stacks));
        },
        async "a.js sweeps"(at, state) {
          await at().put("e");
          state.add(stacks);
          await at(2).get("e");
          await remove(at(1, 3)).catch(() => undefined);
          await at(4)
            .get("a")
            .finally(() => state.delete(stacks));
        },
      },
      { faults: ["errors"] },
    );
    assert.deepEqual(findingsOf(report), ["1 errors data-differs"], stacks);
  }
});

test("two callers that send the same write in one test each receive an error", async () => {
  const remove = (shop: Shop) => shop.call("DeleteItem", { Key: { id: { S: "e" } } });
  const report = await search(
    {
      async "a.js removes and sweeps"(at) {
        await at().put("e");
        await remove(at(1, 2));
        await at().put("e");
        await remove(at(1, 3)).catch(() => undefined);
        await at(4).get("a");
      },
    },
    { faults: ["errors"] },
  );
  assert.deepEqual(findingsOf(report), ["1 errors data-differs"]);
});

test("a dropped cursor is a finding whether or not the source names it, and so is a loop that stops at an empty page", async () => {
  const source = [
    "def first():",
    "  return scan()  # LastEvaluatedKey is ignored",
    "",
    "def page():",
    "  r = scan()",
    "  return r['LastEvaluatedKey']",
  ];
  const counts =
    (line: number): Suite[string] =>
    async (at) =>
      assert.equal((await at(line).call("Scan", old))["Count"], 4);
  const report = await search(
    {
      "a.js first": counts(2),
      "a.js page": counts(5),
      async "a.js loop"(at) {
        const shop = at(6);
        let page = await shop.call("Scan", old);
        assert.ok(page["Count"] > 0);
        while (page["LastEvaluatedKey"])
          page = await shop.call("Scan", { ...old, ExclusiveStartKey: page["LastEvaluatedKey"] });
      },
    },
    { faults: ["short-page", "empty-page"] },
    { files: new Map([["/app.js", source.join("\n")]]) },
  );
  assert.deepEqual(findingsOf(report), [
    "2 short-page command-failed",
    "5 short-page command-failed",
    "6 empty-page command-failed",
  ]);
});

test("a call is found again although its table lists its indexes in another order in each run", async () => {
  const names = ["one", "two"];
  const schemaOf = (AttributeName: string) => [{ AttributeName, KeyType: "HASH" }];
  const report = await search(
    {
      async "a.js creates"(at) {
        await at().db("CreateTable", {
          TableName: "Indexed",
          BillingMode: "PAY_PER_REQUEST",
          KeySchema: schemaOf("id"),
          AttributeDefinitions: ["id", ...names].map((AttributeName) => ({ AttributeName, AttributeType: "S" })),
          GlobalSecondaryIndexes: names
            .reverse()
            .map((IndexName) => ({ IndexName, KeySchema: schemaOf(IndexName), Projection: { ProjectionType: "ALL" } })),
        });
        await at(1).put("e", { TableName: "Indexed", ConditionExpression: "attribute_not_exists(id)" });
      },
    },
    { faults: ["lost-response"] },
  );
  assert.deepEqual(findingsOf(report), ["1 lost-response command-failed"]);
});

test("a search whose budget ends before a failure is confirmed does not pass", async () => {
  const suite: Suite = {
    "a.js right": (at) => at(1).put("e"),
    "a.js wrong": (at) =>
      at()
        .sleep(1_000)
        .then(() => putNew(at(2))),
  };
  for (const oneAtATime of [false, true]) {
    const options = { faults: ["lost-response"], oneAtATime } as const;
    const { exitCode, error } = await search(suite, {
      ...options,
      budgetMs: (await search(suite, options)).durationMs - 500,
    });
    assert.equal(exitCode, 2);
    assert.match(error ?? "", /before a failure was confirmed: lost-response/);
  }
});

test("a suite of an unknown runner is screened and shrunk as a whole", async () => {
  const report = await search(mixed, { suite: true, faults: ["lost-response", "short-page"] }, { isKnown: false });
  assert.deepEqual(
    report.findings.map(({ faults }) => faults.map(({ kind, call }) => `${kind} ${call.title}`).join()),
    ["short-page Scan on Things", "lost-response PutItem on Things"],
  );
});

test("shrinking finds the one or two faults that a failure needs, in few runs", async () => {
  const faults = Array.from({ length: 64 }, (_, at) => at);
  for (const [needed, runsMax] of [
    [[63], 1],
    [[17], 14],
    [[3, 40], 24],
  ] as const) {
    let runs = 0;
    assert.deepEqual(
      await shrink(faults, [63], async (subset) => ++runs > 0 && needed.every((each) => subset.includes(each))),
      needed,
    );
    assert.ok(runs <= runsMax, `${runs} runs for ${needed.join()}`);
  }
  assert.equal(await shrink(faults, [63], async () => false), undefined);
});

test("an error that the application handled is listed with what the test saw, in both searches", async () => {
  const suite: Suite = {
    "a.js lists": (at) =>
      at(1)
        .get("a")
        .catch(() => assert.fail("expected 1 item, got none")),
  };
  for (const oneAtATime of [false, true]) {
    const report = await search(suite, { faults: ["errors"], oneAtATime });
    assert.deepEqual([report.exitCode, report.sites.find(({ line }) => line === 1)?.result], [0, "noted"]);
    assert.match(
      summaryText(report, { colour: false, replayCommand: String }),
      /^To review.*\n +app.js:1 after errors in test\/a.js::lists: .*expected 1 item, got none$/m,
    );
  }
});

test("an ignored cursor gives way to the damage that it does at its line, and is ranked below other findings", async () => {
  const report = await search(
    {
      "a.js weak": (at) => at(1).call("Scan"),
      "a.js alone": (at) => at(2).call("Scan"),
      "a.js creates": (at) => putNew(at(3)),
      "a.js strong": async (at) => assert.ok((await at(1).call("Scan"))["Count"] >= 4),
    },
    { faults: ["short-page", "lost-response"] },
  );
  assert.deepEqual(findingsOf(report), [
    "1 short-page command-failed",
    "3 lost-response command-failed",
    "2 short-page output-differs",
  ]);
});

test("an id from a search that did not know the tests replays once their runner has an adapter", async () => {
  const suite: Suite = { "a.js adds": (at) => at(1).update("ADD #n :1") };
  const {
    findings: [finding],
  } = await search(suite, { faults: ["lost-response"], suite: true }, { isKnown: false });
  assert.deepEqual(findingsOf(await search(suite, { replay: finding!.id })), ["1 lost-response data-differs"]);
});

test("a retry that returns an item has succeeded, and a report without outcomes can still be shown", async () => {
  const Statement = "UPDATE Things SET t = 'new' WHERE id = 'a' RETURNING ALL OLD *";
  const report = await search(
    {
      "a.js swaps": async (at) =>
        assert.equal((await at(1).db("ExecuteStatement", { Statement }))["Items"][0].t.S, "old"),
    },
    { faults: ["lost-response"] },
  );
  assert.equal(report.findings[0]?.summary, "A retried write gives another result than a single one.");
  assert.partialDeepStrictEqual(report.findings[0]?.faults[0]?.call, {
    attempts: ["applied, response lost", "1 item"],
    outcomes: ["lost", "ok"],
  });
  const earlier: typeof report = JSON.parse(
    JSON.stringify(report, (name, value) => (["outcomes", "operation", "index"].includes(name) ? undefined : value)),
  );
  const options = { colour: false, replayCommand: String };
  assert.equal(findingText(earlier.findings[0]!, options), findingText(report.findings[0]!, options));
  assert.match(exploreHtml(earlier, options), /applied, response lost/);
});
