// Tests the placeholders, the choice of arrivals, and the removal of credentials.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { RequestSpec } from "../src/spec.ts";
import { Arrivals } from "../src/traffic/arrivals.ts";
import { mergeCookies, parseCookies } from "../src/traffic/cookies.ts";
import { freshValueOf } from "../src/traffic/fresh-values.ts";
import { parseExactly } from "../src/traffic/json.ts";
import { fillMessage } from "../src/traffic/messages.ts";
import { placeholdersIn } from "../src/traffic/placeholders.ts";
import { bodyContains, readValue } from "../src/traffic/responses.ts";
import { Secrets } from "../src/traffic/secrets.ts";
import { credentialsIn, credentialsOf, withoutCredentials } from "../src/traffic/traffic-credentials.ts";

const request = (path: string, more: Partial<RequestSpec> = {}): RequestSpec => ({
  method: "GET",
  path,
  headers: {},
  weight: 1,
  save: {},
  ...more,
});

test("a value stays one segment of a path, one string of the JSON, and keeps its type where it stands alone", () => {
  const values = new Map<string, string | number>([
    ["name", 'a/b "c"&é\ud800'],
    ["count", 7],
    ["at", "http://127.0.0.1:1/o/7?x=1"],
  ]);
  const json = { name: "{name}", count: "{count}", text: "{count} of {count}" };
  assert.deepEqual(fillMessage(request("/tée/{name}", { json, headers: { "x-n": "n {count}" } }), values), {
    method: "GET",
    path: "/t%C3%A9e/a%2Fb%20%22c%22%26%C3%A9%EF%BF%BD",
    headers: { "content-type": "application/json", "x-n": "n 7" },
    body: JSON.stringify({ name: values.get("name"), count: 7, text: "7 of 7" }),
  });
  assert.equal(fillMessage(request("{at}"), values).path, "/o/7?x=1");
});

test("a value is read from the JSON, a header or the cookies", () => {
  const headers = { location: "/o/1", "set-cookie": ["a=1; Path=/", "b=2; HttpOnly"] };
  const outcome = {
    instance: null,
    status: 200,
    failure: null,
    headers,
    body: '\uFEFF{"items":[{"id":5}],"none":null}',
  };
  assert.deepEqual(
    ["items.0.id", "$.items[0].id", "header Location", "header Set-Cookie", "items", "none", "header x", "a.b"].map(
      (source) => readValue(source, outcome),
    ),
    [5, 5, "/o/1", "a=1; b=2", undefined, undefined, undefined, undefined],
  );
});

test("expected members must be in one object of the response, at any depth", () => {
  const body = '{"data":[{"id":"a","item":"tea"},{"id":"b","item":"cocoa"}]}';
  assert.deepEqual(
    [{ id: "b", item: "cocoa" }, { id: "b", item: "tea" }, "cocoa", "milk"].map((expected) =>
      bodyContains(body, expected),
    ),
    [true, false, true, false],
  );
  assert.equal(bodyContains("null", { id: "a" }), false);
});

test("the seed determines the arrivals, whose ids and numbers are unique and whose shares follow the weights", () => {
  const requests = [request("/a", { weight: 3 }), request("/b"), request("/c/{saved}")];
  const take = (seed: number) => {
    const arrivals = new Arrivals({ requests }, seed);
    return Array.from({ length: 2_000 }, () => arrivals.next(new Map())!);
  };
  const all = take(7);
  assert.deepEqual(take(7), all);
  for (const name of ["id", "number"])
    assert.equal(new Set([...all, ...take(8)].map(({ values }) => values.get(name))).size, 4_000);
  assert.match(String(all[0]?.values.get("id")), /^[\da-f]{8}-[\da-f]{4}-4[\da-f]{3}-[89ab][\da-f]{3}-[\da-f]{12}$/);
  const [first = 0, , third] = requests.map((_, each) => all.filter(({ position }) => position === each).length);
  assert.ok(Math.abs(first - 1_500) < 80 && third === 0, `${first} ${third}`);
});

test("credentials are removed from text and from the drill in a report, however many were sent", () => {
  const secrets = new Secrets();
  secrets.addHeaders({
    authorization: "Bearer s3cr3t-token",
    cookie: "sid=abcdef12; theme=dark",
    "content-type": "application/json",
  });
  for (let number = 0; number < 1_000; number++) secrets.addHeaders({ "x-key": `key-number-${number}` });
  assert.equal(
    secrets.removeFrom("bad s3cr3t-token, abcdef12 and key-number-999 in application/json"),
    "bad ***, *** and *** in application/json",
  );
  const own = request("/a?key=hunter22&id={id}", { headers: { authorization: "Bearer hunter22" } });
  const traffic = {
    rate: 1,
    timeoutMs: 1,
    before: [{ ...own, json: { password: "hunter22" } }],
    requests: [{ ...own, verify: own }],
  };
  assert.doesNotMatch(JSON.stringify(withoutCredentials(traffic)), /hunter22/);
});

const response = (body: string, headers = {}) => ({ headers, body });

test("a number keeps all its digits from a response to the next request", () => {
  const id = readValue("id", response('{"id":2138181912345678937}'))!;
  const message = fillMessage(
    request("/o/{id}", { json: { id: "{id}", own: parseExactly("0.12345678901234567891") } }),
    new Map([["id", id]]),
  );
  assert.deepEqual(
    [message.path, message.body],
    ["/o/2138181912345678937", '{"id":2138181912345678937,"own":0.12345678901234567891}'],
  );
  assert.deepEqual(
    ["2138181912345678937", "2138181912345678936"].map((digits) => bodyContains(`{"id":${digits}}`, { id })),
    [true, false],
  );
});

test("a selection of GraphQL is no placeholder, a value in it is, and {lbrace} is a literal brace", () => {
  const values = new Map([
    ["id", "7"],
    ["lbrace", "{"],
  ]);
  for (const [text, sent = text] of [
    ["{orders{id}}"],
    ["query { orders(first: 2) {id} shop {name} }"],
    ['mutation{add(id:"{id}",n:{id}){id}}', 'mutation{add(id:"7",n:7){id}}'],
    ['{a(t:"say \\"x {id}\\""){id}}', '{a(t:"say \\"x 7\\""){id}}'],
    ["order {id}", "order 7"],
    ["C:\\{id}", "C:\\7"],
    ["{{id}}", "{7}"],
    ["{lbrace}id}", "{id}"],
  ])
    assert.equal(fillMessage(request("/", { body: text }), values).body, sent);
  assert.deepEqual(placeholdersIn("{shop{name}}"), []);
});

test("a value is encoded in a form", () => {
  const values = new Map([["name", "a&b=c +é"]]);
  const headers = { "content-type": "application/x-www-form-urlencoded; charset=utf-8" };
  for (const more of [{ form: { name: "{name}", n: "1" } }, { headers, body: "name={name}&n=1" }]) {
    const message = fillMessage(request("/", more), values);
    assert.deepEqual(
      [...new URLSearchParams(message.body)],
      [
        ["name", "a&b=c +é"],
        ["n", "1"],
      ],
    );
    assert.match(message.headers["content-type"] ?? "", /^application\/x-www-form-urlencoded/);
  }
});

test("a value is read from one cookie, and from HTML", () => {
  const page = response(
    "<meta name=csrf content='m&amp;m'><form action=/go><input value=\"t0k\" name=token></form><h1> Tea </h1>",
    { "set-cookie": ["a=1; Path=/", "sid=x=y; HttpOnly"] },
  );
  assert.deepEqual(
    [
      "cookie sid",
      "cookie id",
      "html input[name=token]",
      "html meta[name=csrf]",
      "html form @action",
      "html h1",
      "html h2",
    ].map((source) => readValue(source, page)),
    ["x=y", undefined, "t0k", "m&m", "/go", "Tea", undefined],
  );
});

test("a credential is removed in each encoding in which a log may have it, and also if it is cut short", () => {
  const [secrets, secret] = [new Secrets(), 'pa55word+a/b= "é&<'];
  secrets.add(secret);
  secrets.addHeaders({ authorization: `Basic ${Buffer.from("ada:basic-password").toString("base64")}` });
  for (const text of [
    encodeURIComponent(secret),
    encodeURIComponent(encodeURIComponent(secret)),
    encodeURI(secret).replace("%C3%A9", "%c3%a9"),
    new URLSearchParams({ k: secret }).toString(),
    JSON.stringify(JSON.stringify(secret)),
    'pa55word+a\\/b\\u003d \\"\\u00e9\\u0026<',
    "pa55word&#43;a&#x2F;b= &quot;é&amp;&lt;",
    "pa55word+a/…",
    "basic-password",
    ...["", "x", "xy"].flatMap((start) =>
      (["base64", "base64url"] as const).map((encoding) => Buffer.from(start + secret).toString(encoding)),
    ),
  ])
    assert.match(secrets.removeFrom(text), /^.{0,4}\*\*\*.{0,4}$/, text);
  assert.equal(secrets.removeFrom("pa55word is not the whole"), "pa55word is not the whole");
});

test("keys in queries, passwords in bodies and saved tokens are credentials, and ids and plain words are not", () => {
  const traffic = {
    rate: 1,
    timeoutMs: 1,
    before: [request("/login", { json: { pin: "4711-4711" }, save: { ticket: "t", cart: "cart" } })],
    requests: [
      request("/carts/{cart}?k=literal-key-1&state=failed&t={ticket}", {
        headers: { "idempotency-key": "{id}" },
        save: { order: "id" },
      }),
      request("/users", { json: { name: "chocolate", password: "hunter" } }),
      request("/users", { body: "password=hunter2" }),
    ],
  };
  const { literals, savedNames } = credentialsOf(traffic);
  assert.deepEqual([literals, [...savedNames]], [["4711-4711", "literal-key-1", "hunter", "hunter2"], ["ticket"]]);
  assert.doesNotMatch(JSON.stringify(withoutCredentials(traffic)), /hunter|4711|literal-key/);
});

test("a password in an argument of a GraphQL query is a credential, and the rest of the query is not", () => {
  const json = { query: 'mutation{login(name:"ann",password:"s3cret-one"){id username}}' };
  const traffic = { rate: 1, timeoutMs: 1, before: [request("/", { json })], requests: [request("/", { json })] };
  assert.deepEqual([...new Set(credentialsOf(traffic).literals)], ["s3cret-one"]);
  assert.match(JSON.stringify(withoutCredentials(traffic)), /"ann\\",password:\\"\*\*\*\\"\)\{id username\}\}/);
});

test("the payload and the signature of a JSON Web Token are removed also where they stand alone", () => {
  const [secrets, segments] = [new Secrets(), ["header", "payload", "signature"].map((name) => name.padEnd(24, "0"))];
  secrets.add(`Bearer ${segments.join(".")}`);
  assert.equal(secrets.removeFrom(segments.slice(1).join(", ")), "***, ***");
});

test("a saved URL loses its fragment, and is relative to the request that saved it", () => {
  const paths = ["/posts/1#c2", "?page=2", "../all", "http://a.test?b", "x7"].map(
    (at) => fillMessage(request("{at}"), new Map([["at", at]]), new Map([["at", "/blog/posts/new?page=1"]])).path,
  );
  assert.deepEqual(paths, ["/posts/1", "/blog/posts/new?page=2", "/blog/all", "/?b", "/x7"]);
});

test("deleted cookies do not evict the session", () => {
  const deleted = parseCookies(
    Array.from({ length: 200 }, (_, count) => `c${count}=; Max-Age=0`),
    "/",
    5,
  );
  assert.deepEqual(
    mergeCookies(parseCookies("s=1", "/", 0), deleted, 5).map(({ name }) => name),
    ["s"],
  );
});

test("a path of words is no credential, unless its name says so", () => {
  const path = "/in?next=/my-notes&_data=routes/notes.$noteId&a=/reset/x8Kq27Lm&password=/sun/shine";
  assert.deepEqual(credentialsIn({ method: "GET", path, headers: {}, body: undefined }), [
    "/reset/x8Kq27Lm",
    "/sun/shine",
  ]);
});

test("no two users get the same date, in one scenario or in several", () => {
  const dates = Array.from({ length: 20 }, (_, scenario) => {
    const arrivals = new Arrivals({ requests: [], journeys: [{ weight: 1 } as never] }, 987_654 + 15 * scenario);
    return Array.from({ length: 500 }, () => {
      const values = arrivals.take(0, new Map());
      return freshValueOf(
        { form: "date" },
        { user: String(values.get("id")), ordinal: arrivals.ordinalOf(values), name: "day" },
      );
    });
  }).flat();
  assert.equal(new Set(dates).size, 10_000);
});
