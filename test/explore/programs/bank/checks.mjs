// The tests of server.mjs, which drive it over HTTP.
import assert from "node:assert/strict";
import { test } from "node:test";

const post = (path) => fetch(`http://127.0.0.1:${process.env.BANK_PORT}${path}`, { method: "POST" });

test("transfers", async () => assert.equal((await post("/transfer")).status, 200));
test("deposits", async () => assert.equal((await post("/deposit")).status, 200));
