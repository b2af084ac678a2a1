// Tests of the DNS cache: one lookup at a time, known names resolved immediately, moved hosts found again.
import assert from "node:assert/strict";
import { test } from "node:test";
import { createAddressBook } from "@azimuth/rpc/address-book.ts";
import { ManualClock } from "./manual-clock.ts";

function createWorld() {
  const asked: { host: string; answer: (address: string | undefined) => void }[] = [];
  const book = createAddressBook((host, answer) => void asked.push({ host, answer }));
  const found: (string | undefined)[][] = [];
  const find = (host: string): void => book.find(host, (address) => found.push([host, address]));
  const hosts = (): string[] => asked.map(({ host }) => host);
  const answer = (address: string | undefined): void => asked.at(-1)?.answer(address);
  return { find, found, hosts, answer };
}

test("an IP address resolves to itself and is never looked up", () => {
  const { find, found, hosts } = createWorld();
  find("127.0.0.1");
  find("::1");
  assert.deepEqual(found, [
    ["127.0.0.1", "127.0.0.1"],
    ["::1", "::1"],
  ]);
  assert.deepEqual(hosts(), []);
});

test("one lookup runs at a time, and serves all concurrent requests for its name", () => {
  const { find, found, hosts, answer } = createWorld();
  find("node-1");
  find("node-2");
  find("node-1");
  assert.deepEqual(hosts(), ["node-1"]);
  answer("10.0.0.1");
  assert.deepEqual(found, [
    ["node-1", "10.0.0.1"],
    ["node-1", "10.0.0.1"],
  ]);
  assert.deepEqual(hosts(), ["node-1", "node-2"]);
  answer(undefined);
  assert.deepEqual(found.at(-1), ["node-2", undefined]);
  assert.equal(hosts().length, 2);
});

test("a known name is resolved immediately, also while lookups hang, and follows a host that moves", () => {
  const { find, found, hosts, answer } = createWorld();
  find("node-1");
  answer("10.0.0.1");
  find("gone");
  find("node-1");
  find("node-1");
  assert.deepEqual(found.slice(1), [
    ["node-1", "10.0.0.1"],
    ["node-1", "10.0.0.1"],
  ]);
  answer(undefined);
  assert.deepEqual(hosts(), ["node-1", "gone", "node-1"]);
  answer("10.0.0.9");
  find("node-1");
  assert.deepEqual(found.at(-1), ["node-1", "10.0.0.9"]);
});

test("a lookup that fails leaves the address that was known, and a name never found is retried", () => {
  const { find, found, hosts, answer } = createWorld();
  find("node-1");
  answer(undefined);
  find("node-1");
  assert.equal(hosts().length, 2);
  answer("10.0.0.1");
  find("node-1");
  answer(undefined);
  find("node-1");
  assert.deepEqual(
    found.map(([, address]) => address),
    [undefined, "10.0.0.1", "10.0.0.1", "10.0.0.1"],
  );
});

test("a caller that waits for the current address gets the known one, once, if the lookup is slow", () => {
  const clock = new ManualClock();
  const answers: ((address: string) => void)[] = [];
  const book = createAddressBook((_, answer) => void answers.push(answer));
  const found: (string | undefined)[] = [];
  const find = (): void => book.findCurrent("node-1", { clock, waitMs: 100 }, (address) => found.push(address));
  for (const address of ["10.0.0.1", "10.0.0.2"]) {
    find();
    answers.at(-1)?.(address);
  }
  find();
  clock.advance(100);
  answers.at(-1)?.("10.0.0.3");
  assert.deepEqual(found, ["10.0.0.1", "10.0.0.2", "10.0.0.2"]);
});

test("the system's own lookup finds this machine", async () => {
  const address = await new Promise((resolve) => createAddressBook().find("localhost", resolve));
  assert.ok(address === "127.0.0.1" || address === "::1", String(address));
});

test("a new name does not wait for the lookups of hosts that are gone", () => {
  const { find, found, hosts, answer } = createWorld();
  for (const host of ["node-1", "node-2"]) {
    find(host);
    answer(undefined);
  }
  for (const host of ["node-1", "node-2", "node-7"]) find(host);
  assert.deepEqual(hosts().slice(2), ["node-1", "node-7"]);
  answer("10.0.0.7");
  assert.deepEqual(found.at(-1), ["node-7", "10.0.0.7"]);
});
