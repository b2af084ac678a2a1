// Tests which runs of containers the holder of a claim reports as started, because a later drill does not wait for those.
import assert from "node:assert/strict";
import { test } from "node:test";
import { setImmediate as turn } from "node:timers/promises";
import { readComposeService } from "@azimuth/cli/compose/compose-service.ts";
import { ManualClock } from "@azimuth/foundation/manual-clock.ts";
import { createSeededRandom } from "@azimuth/foundation/random.ts";
import { OutsideHosts } from "@azimuth/harness/guard/outside-hosts.ts";
import { Ending } from "@azimuth/harness/sleep.ts";
import { containerOf, type Claim } from "@azimuth/zonal-service/containers/protocol.ts";
import { openContainers } from "@azimuth/zonal-service/containers/real-containers.ts";
import { ServiceEvidence } from "@azimuth/zonal-service/evidence.ts";
import { placePrograms } from "@azimuth/zonal-service/programs.ts";

/** Returns the reported runs before the workers are ready, when they are, and just after a replacement. */
async function reportedRuns(
  kind: Claim["kind"],
  field: "startedRuns" | "confined" = "startedRuns",
  outside?: OutsideHosts,
): Promise<readonly unknown[]> {
  const { service: front } =
    readComposeService({
      AZIMUTH_COMPOSE_SERVICE: "service: { compose: api, port: 80 }",
      AZIMUTH_CONTAINER_AGENT: "agent:1",
    }) ?? assert.fail();
  // A worker is ready after a second, without a health check.
  const service = { ...front, protocol: "none" } as const;
  const [clock, placements] = [new ManualClock(), placePrograms(service, ["us-east-1"], "us-east-1")];
  const runs = ["a", "b", "c"];
  let reported: unknown;
  const call = async (_path: string, body: Partial<Claim>) => {
    reported = body[field] ?? reported;
    const containers = placements.map(({ name, zone }, at) => ({
      name: containerOf(service, name),
      zone,
      run: runs[at],
    }));
    return { status: 200, body: { containers } };
  };
  const reportAfter = async (ms: number): Promise<unknown> => {
    for (let passed = 0; passed < ms; passed += 10) {
      await turn();
      clock.advance(10);
    }
    return reported;
  };
  const targets = await openContainers(
    { clock, random: createSeededRandom(1), target: { endpoint: "http://127.0.0.1:1" }, outside },
    { call, kind },
    { service, placements, evidence: new ServiceEvidence(clock), report() {}, onRequest: () => () => {} },
  );
  try {
    const started = targets.start(new Ending(), 1);
    const reports = [await reportAfter(500), await reportAfter(5_000)];
    await started;
    runs[1] = "new";
    return [...reports, await reportAfter(700)];
  } finally {
    await Promise.all([targets.close(), reportAfter(1_000)]);
  }
}

test("the load balancer reports a run as started only when it is ready", async () => {
  assert.deepEqual(await reportedRuns("load balancer"), [[], ["a", "b", "c"], ["a", "c"]]);
});

test("a drill also reports a run that replaces a started one, because its faults may keep that from starting", async () => {
  assert.deepEqual(await reportedRuns("drill"), [[], ["a", "b", "c"], ["a", "new", "c"]]);
});

test("a holder confines the ready containers only if it collects the refused hosts", async () => {
  const all = ["instance-1", "instance-2", "instance-3"];
  assert.deepEqual(await reportedRuns("drill", "confined", new OutsideHosts()), [[], all, all]);
  assert.deepEqual(await reportedRuns("drill", "confined"), [[], [], []]);
});
