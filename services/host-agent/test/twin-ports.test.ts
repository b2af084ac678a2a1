// Tests how a port is reserved for a process that is not listening.
import assert from "node:assert/strict";
import type { Socket } from "node:dgram";
import { once } from "node:events";
import { test } from "node:test";
import { wholeProcess } from "@azimuth/foundation/scope/process-scope.ts";
import { bindTwin, holdTwins } from "../src/twin-ports.ts";
import { createManualClock } from "./fake-processes.ts";

const host = "127.0.0.1";

test("a twin has one holder at a time, and a waiting process gets it when it is released", async () => {
  const first = await bindTwin(host, 0);
  assert.ok(first !== undefined);
  const { port } = first.address();
  assert.equal(await bindTwin(host, port), undefined);

  const clock = createManualClock();
  holdTwins({ clock, scope: wholeProcess }, host, [port]);
  while (clock.waiting === 0) await new Promise((resolve) => setImmediate(resolve));
  for (let own: Socket | undefined = first; own !== undefined; own = await bindTwin(host, port)) {
    own.close();
    await once(own, "close");
    clock.fire();
  }
});
