// The tour leaves nothing behind in a real cluster when its page or its console disappears, and it never deletes a
// user's table. A second console runs in this process, so that the test can make its long timers fire.
import assert from "node:assert/strict";
import { test } from "node:test";
import { DynamoDB } from "@aws-sdk/client-dynamodb";
import { startCluster } from "@azimuth/cli/start-cluster.ts";
import type { Clock, Timer } from "@azimuth/foundation/clock.ts";
import { createRealClock } from "@azimuth/foundation/real-clock.ts";
import { createRealRandom } from "@azimuth/foundation/real-random.ts";
import { fetchJsonOf } from "@azimuth/local-cluster/local-agent.ts";
import { readLocalCluster } from "@azimuth/local-cluster/local-files.ts";
import type { FaultsReply } from "@azimuth/operator/send-fault.ts";
import { createConsole } from "../../services/console/src/console.ts";
import { abandonedAfterMs, type TourView } from "../../services/console/src/tour/tour.ts";
import { eventually, hangMs } from "../wait.ts";

function openConsole(directory: string) {
  const real = createRealClock();
  const longTimers = new Set<() => void>();
  const periodic: Timer[] = [];
  const clock: Clock = {
    ...real,
    every(ms, callback) {
      const timer = real.every(ms, callback);
      periodic.push(timer);
      return timer;
    },
    after(ms, callback) {
      if (ms !== abandonedAfterMs.unseen) return real.after(ms, callback);
      longTimers.add(callback);
      return { cancel: () => void longTimers.delete(callback) };
    },
  };
  const handler = createConsole(
    {
      clock,
      random: createRealRandom(),
      fetchJson: fetchJsonOf(directory),
      builtInDrills: () => [],
      metrics: async () => "",
    },
    { ...readLocalCluster(directory)!, timeoutMs: hangMs, actionTimeoutMs: hangMs },
  );
  const send = async (path: string, body?: object) =>
    handler({ method: body === undefined ? "GET" : "POST", path: `/api/${path}`, headers: {}, body });
  const view = async () => (await send("tour")).body as TourView;
  const settled = () => eventually(async () => assert.match((await view()).state, /idle|waiting/)).then(view);
  return {
    send,
    settled,
    step: (step: number) => send("tour/step", { step }).then(settled),
    faults: async () => ((await send("faults")).body as FaultsReply).faults,
    stopRenewals: () => periodic.forEach((timer) => timer.cancel()),
    abandon: () => [...longTimers].forEach((fire) => fire()),
  };
}

test("a tour", async (context) => {
  await using cluster = await startCluster({ inMemory: true });
  const client = new DynamoDB(cluster.clientOptions);
  context.after(() => client.destroy());
  const tables = async () => (await client.listTables()).TableNames;
  // The cluster's own console would take the table for that of an earlier tour.
  await openConsole(cluster.directory).send("stop", { target: "console" });

  await context.test(
    "that is abandoned while a zone is down ends only its own fault, and deletes its table",
    async () => {
      const { step, send, faults, abandon, settled } = openConsole(cluster.directory);
      await send("faults", { kind: "delay", target: "router-1", ms: 1, forMs: 600_000 });
      const before = (await faults()).map(({ id }) => id);
      for (const index of [0, 1, 2]) assert.equal((await step(index)).notice, null);
      assert.equal((await send("tour/step", { step: 2 })).status, 409, "a step does not run twice");
      assert.equal(
        typeof (await faults()).find(({ fault }) => fault.kind === "kill")?.until,
        "number",
        "it expires without the console",
      );
      abandon();
      assert.match(String((await settled()).notice), /abandoned/);
      assert.deepEqual([await tables(), (await faults()).map(({ id }) => id)], [[], before]);
    },
  );

  await context.test("whose console has ended is cleaned up by the next console", async () => {
    const first = openConsole(cluster.directory);
    await first.step(0);
    first.stopRenewals();
    assert.deepEqual(await tables(), ["AzimuthTour"]);
    const next = openConsole(cluster.directory);
    await eventually(() => next.send("now").then(async () => assert.deepEqual(await tables(), [])));
  });

  await context.test("leaves a user's table of the same name alone", async () => {
    await client.createTable({
      TableName: "AzimuthTour",
      BillingMode: "PAY_PER_REQUEST",
      KeySchema: [{ AttributeName: "id", KeyType: "HASH" }],
      AttributeDefinitions: [{ AttributeName: "id", AttributeType: "S" }],
    });
    const { step, send, settled } = openConsole(cluster.directory);
    await send("now");
    // The claim of the console that has ended must expire first.
    await eventually(async () => assert.match(String((await step(0)).notice), /another table has it/));
    await send("tour/end", {}).then(settled);
    assert.equal((await client.scan({ TableName: "AzimuthTour" })).Count, 0);
  });
});
