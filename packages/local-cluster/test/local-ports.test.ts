// Tests that a port on which another program listens does not count as free.
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer, type AddressInfo } from "node:net";
import { test } from "node:test";
import { isFree } from "../src/local-ports.ts";

// macOS and Windows let a program listen on 127.0.0.1 while another does on all addresses.
test("a port is not free when another program listens there, though this one might listen too", async () => {
  const other = createServer().listen(0, "0.0.0.0");
  await once(other, "listening");
  const { port } = other.address() as AddressInfo;
  const asOnMacOs = async (): Promise<boolean> => true;
  assert.equal(await isFree(port, asOnMacOs), false);
  assert.equal(await isFree(port), false);
  other.close();
  await once(other, "close");
  assert.equal(await isFree(port, asOnMacOs), true);
});
