// The commands of the application.
import assert from "node:assert/strict";
import { setTimeout as wait } from "node:timers/promises";
import { createTable, get, leaveProcess, set, transfer } from "./bank.mjs";

const commands = {
  async setup() {
    await createTable();
    await set("a", 100);
  },
  async transfer() {
    leaveProcess();
    await transfer("a", "b", 10);
  },
  async check() {
    assert.equal(await get("a") + await get("b"), 100);
  },
  async serve() {
    leaveProcess();
    for (let count = 0; ; count++) await Promise.all([set(`order-${count}`, 1), wait(100)]);
  },
  arguments: () => process.stdout.write(`${JSON.stringify(process.argv.slice(3))}\n`),
};
await commands[process.argv[2]]();
