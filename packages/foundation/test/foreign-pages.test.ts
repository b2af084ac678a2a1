// Tests which web pages may use an endpoint whose key is no secret.
import assert from "node:assert/strict";
import { test } from "node:test";
import { originsIn, refusePage } from "@azimuth/foundation/foreign-pages.ts";

const isServed = (method: string, headers: Record<string, string>, origins = ""): boolean =>
  refusePage({ origins: originsIn(origins), names: ["db.example.com"] }, method, headers) === undefined;

test("pages on localhost are served, and no other page is, whatever its method", () => {
  const local = ["http://localhost:3000", "https://app.localhost", "http://127.0.0.1:5173", "http://[::1]:80"];
  const foreign = [
    "https://other.example",
    "null",
    "",
    "http://localhost.other.example",
    "http://127.0.0.1.other.example",
  ];
  for (const method of ["POST", "OPTIONS", "GET", "DELETE"]) {
    const origins = [...local, ...foreign, "http://192.168.1.20:3000", "http://localhost, https://other.example"];
    assert.deepEqual(
      origins.filter((origin) => isServed(method, { origin })),
      local,
    );
  }
});

test("a GET of a page that rebinds its name is refused, and a program may use any name", () => {
  const fromBrowser = (host: string, origins?: string) => isServed("GET", { host, "accept-language": "" }, origins);
  assert.equal(fromBrowser("other.example:8000"), false);
  assert.equal(fromBrowser("other.example:8000", "http://other.example:8000"), true);
  for (const host of [
    "127.0.0.1:8000",
    "balancer:8000",
    "host.docker.internal:8000",
    "db.example.com",
    "a.b.localhost",
  ])
    assert.equal(fromBrowser(host), true, host);
  for (const method of ["GET", "POST"]) assert.equal(isServed(method, { host: "db.default.svc.cluster.local" }), true);
});

test("the option admits exactly its origins, in any spelling, and rejects what is no origin", () => {
  const given = "HTTPS://App.example.com:443/, null";
  const origins = ["https://app.example.com", "null", "http://app.example.com", "https://app.example.com:444"];
  assert.deepEqual(
    origins.map((origin) => isServed("POST", { origin }, given)),
    [true, true, false, false],
  );
  assert.equal(isServed("POST", { origin: "https://other.example" }, "*"), true);
  for (const wrong of ["app.example.com", "https://app.example.com/page", "https://*.example.com", "localhost:3000"])
    assert.throws(() => originsIn(wrong), /--allow-origins lists origins such as/, wrong);
});
