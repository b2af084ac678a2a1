// Tests what the records of a service show about an outside fault: whether it took an instance, and whether a vanished
// router served calls.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { RequestRecord } from "@azimuth/operator/request-record.ts";
import type { InstancePeriod, RelayedCall } from "@azimuth/zonal-service/evidence.ts";
import type { LoggedFault } from "../src/evidence/logged-fault.ts";
import type { ServiceRecord } from "../src/evidence/service-record.ts";
import { withOutsidePeriods } from "../src/measure/users/outside-periods.ts";
import { narrowOutsideGaps } from "../src/measure/calls/unchecked-calls.ts";

function statesAfter(zone: string | undefined, state: InstancePeriod["state"], began: number) {
  const given = {
    instances: [{ name: "instance-2", zone: "az-2", crashes: Number(state === "crashed") }],
    periods: [{ instance: "instance-2", state, began, ended: 25_000 }],
  } as unknown as ServiceRecord;
  const fault = { began: 10_000, until: 20_000, outside: { zone } } as LoggedFault;
  const { record, faults } = withOutsidePeriods(given, [fault]);
  return [record.periods.map((period) => period.state).join(), record.instances[0]?.crashes, faults[0]?.instances];
}

test("an instance that exits or falls silent with its zone was taken by that fault", () => {
  assert.deepEqual(statesAfter("az-2", "crashed", 10_400), ["killed", 0, ["instance-2"]]);
  assert.deepEqual(statesAfter("az-2", "unhealthy", 12_500), ["unreachable,unhealthy", 0, ["instance-2"]]);
});

test("a crash at another time, in another zone, or with only a part of its zone stays a crash", () => {
  for (const [zone, began] of [
    ["az-2", 16_000],
    ["az-1", 10_400],
    [undefined, 10_400],
  ] as const) {
    assert.deepEqual(statesAfter(zone, "crashed", began), ["crashed", 1, undefined]);
  }
});

test("the time in which a router was gone is checked only if it restarted, and the others have every answered call", () => {
  const calls = [13_000, 15_000, 17_000].map((began) => ({ began, ended: began + 5, status: 200 }));
  const unchecked = (hasRestarted: boolean, relayed: number, recorded: number) =>
    narrowOutsideGaps(
      [{ router: "router-2", began: 10_000, ended: 20_000, resumed: 19_800 }],
      [{ began: 10_000, ended: 21_000, processes: ["router-2"], outside: { hasRestarted } } as unknown as LoggedFault],
      { relayed: calls.slice(0, relayed) as RelayedCall[], recorded: calls.slice(0, recorded) as RequestRecord[] },
    ).reduce((sum, { began, ended }) => sum + ended - began, 0);
  assert.deepEqual(
    [unchecked(true, 3, 3), unchecked(true, 3, 2), unchecked(false, 3, 3), unchecked(true, 0, 3)],
    [1_700, 10_000, 10_000, 1_700],
  );
});
