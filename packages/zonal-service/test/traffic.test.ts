// Tests the placeholders, the choice of arrivals, and the removal of credentials.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { RequestSpec } from "../src/spec.ts";
import { Arrivals } from "../src/traffic/arrivals.ts";
import { bodyContains, fillMessage, readValue } from "../src/traffic/placeholders.ts";
import { Secrets, withoutCredentials } from "../src/traffic/secrets.ts";

const request = (path: string, more: Partial<RequestSpec> = {}): RequestSpec =>
  ({ method: "GET", path, headers: {}, weight: 1, save: {}, ...more });

test("a value stays one segment of a path, one string of the JSON, and keeps its type where it stands alone", () => {
  const values = new Map<string, string | number>([["name", 'a/b "c"&é\ud800'], ["count", 7], ["at", "http://127.0.0.1:1/o/7?x=1"]]);
  const json = { name: "{name}", count: "{count}", text: "{count} of {count}" };
  assert.deepEqual(fillMessage(request("/tée/{name}", { json, headers: { "x-n": "n {count}" } }), values), {
    method: "GET", path: "/t%C3%A9e/a%2Fb%20%22c%22%26%C3%A9%EF%BF%BD", headers: { "content-type": "application/json", "x-n": "n 7" },
    body: JSON.stringify({ name: values.get("name"), count: 7, text: "7 of 7" }),
  });
  assert.equal(fillMessage(request("{at}"), values).path, "/o/7?x=1");
});

test("a value is read from the JSON, a header or the cookies", () => {
  const headers = { "location": "/o/1", "set-cookie": ["a=1; Path=/", "b=2; HttpOnly"] };
  const outcome = { instance: null, status: 200, failure: null, headers, body: '\uFEFF{"items":[{"id":5}],"none":null}' };
  assert.deepEqual(["items.0.id", "$.items[0].id", "header Location", "header Set-Cookie", "items", "none", "header x", "a.b"]
    .map((source) => readValue(source, outcome)), [5, 5, "/o/1", "a=1; b=2", undefined, undefined, undefined, undefined]);
});

test("expected members must be in one object of the response, at any depth", () => {
  const body = '{"data":[{"id":"a","item":"tea"},{"id":"b","item":"cocoa"}]}';
  assert.deepEqual([{ id: "b", item: "cocoa" }, { id: "b", item: "tea" }, "cocoa", "milk"].map((expected) => bodyContains(body, expected)),
    [true, false, true, false]);
  assert.equal(bodyContains("null", { id: "a" }), false);
});

test("the seed determines the arrivals, whose ids and numbers are unique and whose shares follow the weights", () => {
  const requests = [request("/a", { weight: 3 }), request("/b"), request("/c/{saved}")];
  const take = (seed: number) => {
    const arrivals = new Arrivals(requests, seed);
    return Array.from({ length: 2_000 }, () => arrivals.next(new Map())!);
  };
  const all = take(7);
  assert.deepEqual(take(7), all);
  for (const name of ["id", "number"]) assert.equal(new Set([...all, ...take(8)].map(({ values }) => values.get(name))).size, 4_000);
  assert.match(String(all[0]?.values.get("id")), /^[\da-f]{8}-[\da-f]{4}-4[\da-f]{3}-[89ab][\da-f]{3}-[\da-f]{12}$/);
  const [first = 0, , third] = requests.map((each) => all.filter((arrival) => arrival.request === each).length);
  assert.ok(Math.abs(first - 1_500) < 80 && third === 0, `${first} ${third}`);
});

test("credentials are removed from text and from the drill in a report, however many were sent", () => {
  const secrets = new Secrets();
  secrets.addHeaders({ "authorization": "Bearer s3cr3t-token", "cookie": "sid=abcdef12; theme=dark", "content-type": "application/json" });
  for (let number = 0; number < 1_000; number++) secrets.addHeaders({ "x-key": `key-number-${number}` });
  assert.equal(secrets.removeFrom("bad s3cr3t-token, abcdef12 and key-number-999 in application/json"),
    "bad ***, *** and *** in application/json");
  const own = request("/a?key=hunter22&id={id}", { headers: { authorization: "Bearer hunter22" } });
  const traffic = { rate: 1, timeoutMs: 1, before: [{ ...own, json: { password: "hunter22" } }], requests: [{ ...own, verify: own }] };
  assert.doesNotMatch(JSON.stringify(withoutCredentials(traffic)), /hunter22/);
});
