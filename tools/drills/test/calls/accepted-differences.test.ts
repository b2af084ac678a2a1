// Tests the limits of what the scenario `calls` accepts: a higher version number, and added content in a response.
import assert from "node:assert/strict";
import { test } from "node:test";
import { readHistory } from "../../src/evidence/history-file.ts";
import type { CallsHistory } from "../../src/evidence/samples/calls-history.ts";
import { judgeCallsHistory } from "../../src/judge/all/all-result.ts";
import { limitsOf } from "../../src/report/all/all-wording.ts";
import { recordCalls, simulateCalls, type Document, type Instance } from "./simulated-service.ts";

const keyOf = (pk: string, sk = "-") => ({ pk: { S: pk }, sk: { S: sk } });

/** Returns the outcome, and the report's sentences on higher values. */
async function judgeWrite(write: (own: Instance, id: string) => Promise<unknown>) {
  const { lines } = await recordCalls({
    traffic: 'requests: ["PUT /a/{id}"]',
    serve: async (own, { id }) => (await write(own, id), [200]),
  });
  const all = judgeCallsHistory((await readHistory(lines)) as CallsHistory);
  return [all.outcome, limitsOf(all).filter((text) => text.includes("higher"))];
}

const sentenceOn = (name: string): string =>
  `The scenario \`calls\` accepted a higher value than usual in ${name}, as in a version or a sequence number. ` +
  "If such an attribute is a count or an amount, a request was counted twice.";

test("a pass names a counter that is its own lock and was raised twice", async () => {
  const judged = await judgeWrite(async (own, id) => {
    for (;;) {
      const { Item } = await own.db("GetItem", { Key: keyOf("coupon"), ConsistentRead: true });
      const old = Number(Item?.redeemed.N ?? 0);
      try {
        return await own.db("UpdateItem", {
          Key: keyOf("coupon"),
          UpdateExpression: "SET redeemed = :next, lastCode = :code",
          ConditionExpression: "attribute_not_exists(redeemed) OR redeemed = :old",
          ExpressionAttributeValues: { ":old": { N: `${old}` }, ":next": { N: `${old + 1}` }, ":code": { S: id } },
        });
      } catch (error) {
        if (!String(error).includes("ConditionalCheckFailed")) throw error;
      }
    }
  });
  assert.deepEqual(judged, ["passed", [sentenceOn("items.redeemed")]]);
});

test("a route without a version has no such sentence", async () => {
  assert.deepEqual(await judgeWrite((own, id) => own.db("PutItem", { Item: keyOf(id) })), ["passed", []]);
});

const renderers: Record<string, (names: readonly string[]) => unknown> = {
  "a page": (names) => `<ul>${names.map((name) => `<li>${name}</li>`).join("")}</ul>`,
  "a JSON list": (names) => ({ names }),
};

for (const [format, render] of Object.entries(renderers)) {
  for (const repeatsRows of [true, false]) {
    test(`${format} whose paging loop ${repeatsRows ? "repeats rows fails" : "is correct passes"}`, async () => {
      const { problems, gap } = await simulateCalls({
        traffic: "requests: [GET /a]",
        async serve(own) {
          for (const name of own.memory["isFilled"] ? [] : ["tea", "milk", "rice"]) {
            await own.db("PutItem", { Item: keyOf("list", name) });
          }
          own.memory["isFilled"] = true;
          const names: string[] = [];
          let page: Document = {};
          do {
            if (repeatsRows) names.push(...names.slice(0, 1));
            page = await own.db("Query", {
              KeyConditionExpression: "pk = :pk",
              ExpressionAttributeValues: { ":pk": { S: "list" } },
              ConsistentRead: true,
              ExclusiveStartKey: page["LastEvaluatedKey"],
            });
            names.push(...page["Items"].map((item: Document) => item["sk"].S));
          } while (page["LastEvaluatedKey"] !== undefined);
          // A notice is added content, and no repeated row.
          const body = render(names);
          const hasNotice = typeof body === "string" && page["Count"] < 3;
          return [200, hasNotice ? `${body}<ul><li>Loaded in parts</li></ul>` : body];
        },
      });
      assert.deepEqual([problems.map(({ kind }) => kind), gap], [repeatsRows ? ["changed-response"] : [], undefined]);
    });
  }
}

type Pages = readonly (readonly string[])[];

const listOf = (names: readonly string[]): string => `<ul>${names.map((name) => `<li>${name}</li>`).join("")}</ul>`;
const withFirstAgain = (pages: Pages): readonly string[] => [...pages, ...pages.slice(0, -1).slice(0, 1)].flat();
const forEachPage = (html: string) => (pages: Pages) => `${listOf(pages.flat())}\n${`${html}\n`.repeat(pages.length)}`;

const pageCases: readonly (readonly [string, readonly string[], (pages: Pages) => string])[] = [
  ["a repeated link passes", [], forEachPage('<a href="/a">Reload</a>')],
  ["a repeated icon passes", [], forEachPage('<img src="/info.svg">')],
  ["a line for each call passes", [], forEachPage("<code>Query items</code>")],
  ["a repeated partition key passes", [], forEachPage("<h2>list</h2>")],
  ["a repeated link with a cursor passes", [], forEachPage('<a href="/a?after=tea">Next</a>')],
  [
    "a notice that names an item passes",
    [],
    (pages) =>
      `${listOf(pages.flat())}\n${pages.length > 1 ? `<p>Continued after <b>${pages[0]?.at(-1)}</b></p>` : ""}`,
  ],
  [
    "repeated rows between line breaks fails",
    ["changed-response"],
    (pages) => `<p>${withFirstAgain(pages).join("<br>")}</p>`,
  ],
  ["the first rows again at its end fails", ["changed-response"], (pages) => listOf(withFirstAgain(pages))],
];

for (const [name, kinds, render] of pageCases) {
  test(`a page with ${name}`, async () => {
    const { problems, gap } = await simulateCalls({
      traffic: "requests: [GET /a]",
      serve: async (own) => [200, render(await readPages(own))],
    });
    assert.deepEqual([problems.map(({ kind }) => kind), gap], [kinds, undefined]);
  });
}

async function readPages(own: Instance): Promise<Pages> {
  for (const name of own.memory["isFilled"] ? [] : ["tea", "milk", "rice"]) {
    await own.db("PutItem", { Item: keyOf("list", name) });
  }
  own.memory["isFilled"] = true;
  const pages: string[][] = [];
  let page: Document = {};
  do {
    page = await own.db("Query", {
      KeyConditionExpression: "pk = :pk",
      ExpressionAttributeValues: { ":pk": { S: "list" } },
      ConsistentRead: true,
      ExclusiveStartKey: page["LastEvaluatedKey"],
    });
    pages.push(page["Items"].map((item: Document) => item["sk"].S));
  } while (page["LastEvaluatedKey"] !== undefined);
  return pages;
}
