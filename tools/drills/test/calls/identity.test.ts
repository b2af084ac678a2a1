// Tests the line of a problem behind a storage layer, what accepting it covers, and what the terminal shows of it.
import assert from "node:assert/strict";
import { test } from "node:test";
import { lineText } from "@azimuth/problems/problem.ts";
import { hasRecurred } from "../../src/judge/all/recheck.ts";
import { resultOfCalls } from "../../src/judge/all/scenario-result.ts";
import type { CallsResult } from "../../src/judge/calls/calls-result.ts";
import { isCovered } from "../../src/judge/problems/accepted-scope.ts";
import { allHtml } from "../../src/report/all/all-html.ts";
import { summaryText } from "../../src/report/all/all-text.ts";
import type { Scope } from "../../src/rules/drill-problem.ts";
import { allOf } from "../all-result.ts";
import { byMail, get, key, number, ok, put, stored, verified } from "./sample-services.ts";
import { simulateCalls, type Instance } from "./simulated-service.ts";

/** Gives the instance's calls a stack, whose innermost line comes first. */
const at = (own: Instance, ...lines: readonly string[]): Instance => ({
  ...own,
  db: (operation, input) =>
    own.db(
      operation,
      input,
      [...lines, "main:1"].map((each) => each.split(":")).map(([file = "", line]) => ({ file, line: Number(line) })),
    ),
});
const listed = (calls: CallsResult, accepted: readonly Scope[] = []) =>
  allOf([resultOfCalls(calls, { isInCompose: false, isAccepted: (problem) => isCovered(problem, accepted) })]);
const openLines = (calls: CallsResult, accepted?: readonly Scope[]) =>
  listed(calls, accepted)
    .problems.filter(({ isAccepted }) => !isAccepted)
    .map(({ places }) => lineText(places[0]!.site!))
    .sort();
const traffic = 'requests: ["GET /logo/{id}", "GET /bill/{id}"]';
const deniesOn = (...routes: readonly string[]) =>
  simulateCalls({
    traffic,
    serve: (own, { route, id }) =>
      get(at(own, "store:2", `${route}:7`), `${route} ${id}`).then(ok, () => [routes.includes(route) ? 404 : 503]),
  });

test("each caller of a storage layer has its own problem, which is accepted and rechecked alone", async () => {
  const [one, both] = [await deniesOn("logo"), await deniesOn("logo", "bill")];
  assert.deepEqual([openLines(one), openLines(both)], [["logo:7"], ["bill:7", "logo:7"]]);
  const { scopes, key } = listed(one).problems[0]!;
  assert.deepEqual(
    [openLines(one, scopes), openLines(both, scopes), listed(both, scopes).outcome],
    [[], ["bill:7"], "failed"],
  );
  assert.deepEqual(openLines(both, [{ key }]), [], "an entry of an earlier release covers its whole key");
  const recurring = listed(both).problems.filter((problem) => hasRecurred(problem, listed(one).scenarios[0]!));
  assert.deepEqual(
    recurring.map(({ routes }) => routes),
    [["GET /logo/{id}"]],
  );
  const timed = (route: string) => isCovered({ ...one.problems[0]!, calls: undefined, routes: [route] }, scopes!);
  assert.deepEqual([timed("GET /logo/{id}"), timed("GET /bill/{id}")], [true, false]);
});

test("an accepted problem does not cover another call of its route", async () => {
  const hides = (...lines: readonly number[]) =>
    simulateCalls({
      traffic: "requests: [GET /a]",
      async serve(own) {
        const read = (line: number) =>
          get(at(own, `page:${line}`), `part ${line}`).then(
            () => "text",
            (error) => (lines.includes(line) ? null : Promise.reject(error)),
          );
        return [200, { head: await read(3), body: await read(4) }];
      },
    });
  assert.equal(listed(await hides(3, 4), listed(await hides(3)).problems[0]!.scopes).outcome, "failed");
});

test("a function that hides an error from all its callers is one problem, which names them", async () => {
  const calls = await simulateCalls({
    traffic,
    serve: (own, { route, id }) => get(at(own, "login:2", `${route}:7`), id).then(ok, () => [401]),
  });
  assert.deepEqual(openLines(calls), ["login:2"]);
  assert.match(summaryText(listed(calls), { colour: false }), /From +logo:7, bill:7/);
});

test("a hidden error shows the route on which it damages data, and does not suggest accepting it", async () => {
  for (const writer of ["logo", "bill"]) {
    const { problems } = listed(
      await simulateCalls({
        traffic,
        async serve(own, { route, id }) {
          const S = await get(at(own, "names:2", `${route}:7`), id).then(
            () => "known",
            () => "unknown",
          );
          return route === writer ? put(at(own, `${route}:8`), id, { name: { S } }).then(ok) : [200, { name: S }];
        },
      }),
    );
    assert.deepEqual(
      problems.map(({ routes, places }) => [routes.length, places[0]!.stack![1]!.file]),
      [[2, writer]],
    );
    assert.match(problems[0]!.summary, new RegExp(`GET /${writer}.* made the change`));
    assert.doesNotMatch(problems[0]!.fix, /accept/);
  }
});

test("a stale read shows the route on which it damages data", async () => {
  const { problems } = await simulateCalls({
    traffic: 'journeys: [{ steps: ["PUT /a/{id}", "GET /a/{id}", "PUT /copy/{id}"] }]',
    async serve(own, { method, route, id }) {
      if (method === "PUT" && route === "a") return put(own, id).then(ok);
      const S = (await get(own, id, false)) ? "known" : "unknown";
      return method === "GET" ? [200, { name: S }] : put(own, `copy ${id}`, { name: { S } }).then(ok);
    },
  });
  assert.match(problems[0]!.summary, /PUT \/copy.* made the change/);
});

test("a toggle that its repetition switches back has a warning beside the route's other one", async () => {
  const { warnings } = await simulateCalls({
    traffic: 'journeys: [{ steps: ["PUT /a/{id}", "PATCH /a/{id}"] }]',
    async serve(own, { method, id }) {
      const isOn = method === "PATCH" && (await get(own, id))?.["n"].N === "0";
      const count = method === "PUT" ? 0 : Number((await get(own, `count ${id}`))?.["n"].N) + (isOn ? 1 : -1);
      await put(at(own, "like:3"), `count ${id}`, { n: number(count) });
      return put(at(own, "like:4"), id, { n: number(Number(isOn)) }).then(ok);
    },
  });
  assert.deepEqual(
    warnings.map((text) => text.includes("made no change")),
    [false, true],
    warnings.join("\n"),
  );
});

test("a lost update is in the function that reads and then writes", async () => {
  assert.deepEqual(
    openLines(
      await simulateCalls({
        traffic: "requests: [POST /like, POST /vote, PUT /reset]",
        async serve(own, { route }) {
          if (route === "reset") return put(at(own, "store:5", "reset:7"), "b", { n: number(0) }).then(ok);
          const n = Number((await get(at(own, "store:2", "count:3", `${route}:7`), "a"))?.["n"].N ?? 0);
          return put(at(own, "store:5", "count:4", `${route}:7`), "a", { n: number(n + 1) }).then(ok);
        },
      }),
    ),
    ["count:4"],
  );
});

test("a lost update is not in a helper with one caller, also if the stack is shorter after an await", async () => {
  const stack = (...lines: readonly (readonly [string, number])[]) => lines.map(([file, line]) => ({ file, line }));
  assert.deepEqual(
    openLines(
      await simulateCalls({
        traffic: "requests: [POST /like]",
        async serve({ db }) {
          const { Item } = await db(
            "GetItem",
            { Key: key("a"), ConsistentRead: true },
            stack(["store", 2], ["like", 3], ["web", 9], ["login", 1]),
          );
          const n = number(Number(Item?.n.N ?? 0) + 1);
          return db("PutItem", { Item: { ...key("a"), n } }, stack(["store", 5], ["like", 4], ["web", 9])).then(ok);
        },
      }),
    ),
    ["like:4"],
  );
});

test("one refusal for all calls of a route is at the line that leads to them all", async () => {
  assert.deepEqual(
    openLines(
      await simulateCalls({
        traffic: "requests: [GET /a]",
        serve: (own) =>
          get(at(own, "store:2", "page:3", "web:9"), "a")
            .then(() => get(at(own, "store:5", "page:4", "web:9"), "b"))
            .then(ok, () => [400]),
      }),
    ),
    ["web:9"],
  );
});

test("a helper has the handler if all its callers refuse, but pass on the errors of other calls", async () => {
  assert.deepEqual(
    openLines(
      await simulateCalls({
        traffic: "requests: [GET /a, GET /b, GET /c]",
        async serve(own, { route }) {
          await get(at(own, "store:2", `${route}:6`), "settings");
          return get(at(own, "store:5", `${route}:7`), route).then(ok, () => [400]);
        },
      }),
    ),
    ["store:5"],
  );
});

test("a crash is in the route that lacks the handler which another caller has", async () => {
  assert.deepEqual(
    openLines(
      await simulateCalls({
        traffic,
        serve: (own, { route, id }) =>
          get(at(own, "store:2", `${route}:7`, `web:${route === "logo" ? 1 : 2}`), id).then(ok, () =>
            route === "logo" ? own.exit() : [503],
          ),
      }),
    ),
    ["web:1"],
  );
});

test("the summary shows a difference at the end of a long text", async () => {
  const { problems } = await simulateCalls({
    traffic: 'requests: ["PUT /a/{id}"]',
    serve: async (own, { id }) =>
      put(own, id, {
        text: {
          S: `${"word ".repeat(40)}${await get(own, "a").then(
            () => "paid",
            () => "free",
          )}`,
        },
      }).then(ok),
  });
  assert.match(problems[0]!.summary, /word free".* usually makes .*word paid"/);
});

test("the lag of an index fails the run in its own words, and one line stands for the gaps", async () => {
  const all = listed(
    await simulateCalls({
      traffic: verified,
      serve: stored(async (own, id) => [(await byMail(own, id))["Count"] ? 200 : 404]),
    }),
  );
  assert.match(
    summaryText(all, { colour: false }, { hasReport: true }),
    /^\nThe report lists 3 gaps and assumptions\.\n\n1 problem\n\n1 {2}A response shows the lag of a global index.*all: FAILED/s,
  );
  assert.match(allHtml(all), /class="problem lag".*>index lag<.*No fault reached a route/s);
});

test("an accepted hang covers the routes of its run, and none that is added later", async () => {
  const waits = (routes: string) =>
    simulateCalls({
      traffic: `requests: [${routes}]`,
      sdk: { timeoutMs: 60_000 },
      serve: (own, { route }) => get(at(own, `${route}:7`), route).then(ok),
    });
  const [earlier, later] = [await waits("GET /a"), await waits("GET /a, GET /b")];
  const { kind, scopes, check, key } = listed(earlier).problems[0]!;
  assert.deepEqual(
    [kind, listed(earlier, scopes).outcome, listed(later, scopes).outcome],
    ["hang", "passed", "failed"],
  );
  assert.ok(check.endsWith(`--recheck ${key}`), "the command names no number, which the next run may reuse");
});
