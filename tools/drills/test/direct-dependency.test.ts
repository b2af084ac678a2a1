// Tests that a dependency without a gateway counts as spared by the faults that act only on links.
import assert from "node:assert/strict";
import { test } from "node:test";
import { ManualClock } from "@azimuth/foundation/manual-clock.ts";
import { ServiceEvidence } from "@azimuth/zonal-service/evidence.ts";
import type { InstanceFault } from "@azimuth/zonal-service/instances/conditions.ts";
import { Fleet } from "@azimuth/zonal-service/instances/fleet.ts";
import type { LoggedFault } from "../src/evidence/logged-fault.ts";
import type { ServiceRecord } from "../src/evidence/service-record.ts";
import { findReach } from "../src/measure/users/reached-programs.ts";
import { readDrillFile } from "../src/spec/file/drill-file.ts";

const file = readDrillFile(`name: test
services: { web: { run: web }, kafka: { run: kafka, protocol: none, zones: [az-1] } }
traffic: { requests: [GET /] }`);
const declared = file.kind === "drill" ? file.drill.service! : assert.fail(file.message);
const service = { ...declared, backends: declared.backends!.map((each) => ({ ...each, isDirect: true as const })) };
const placements = ["web", "kafka"].map((name) => ({ name: `${name}@az-1`, zone: "az-1", region: "us-east-1" }));

function sparedBy(spec: InstanceFault): readonly string[] | undefined {
  const clock = new ManualClock();
  const evidence = new ServiceEvidence(clock);
  const deps = { clock, evidence, report() {}, launch: () => assert.fail(), check: async () => undefined };
  const { instances } = new Fleet(deps, service, placements).inject(spec);
  return findReach(service, evidence as unknown as ServiceRecord, [{ spec, instances } as LoggedFault])?.spared;
}

test("delay and loss spare a dependency without a gateway, but a cut reaches it", () => {
  assert.deepEqual(sparedBy({ kind: "delay", target: "az-1", ms: 100 }), ["kafka"]);
  assert.deepEqual(sparedBy({ kind: "loss", target: "kafka", percent: 10 }), ["web", "kafka"]);
  assert.deepEqual(sparedBy({ kind: "cut", target: "az-1" }), []);
});
