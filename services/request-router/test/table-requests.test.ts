// Tests the errors of table operations when the control plane is unavailable.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { ControlClient, ControlResult } from "@azimuth/cluster/control/control-client.ts";
import type { ControlPlan } from "@azimuth/operations/plan.ts";
import type { PipelineDeps } from "../src/pipeline-deps.ts";
import { executeControl } from "../src/table-requests.ts";

test("the outcome of a table change is reported as unknown only if it may have taken effect", async () => {
  const errorOf = async (operation: "DescribeTable" | "DeleteTable", mayHaveHappened: boolean): Promise<string> => {
    const response: ControlResult = { status: "unavailable", reason: "nobody leads", mayHaveHappened };
    const controlClient: ControlClient = { send: (_command, _options, done) => done(response) };
    const deps = { parseContext: {}, clock: { now: () => 0 }, controlClient } as unknown as PipelineDeps;
    const plan: ControlPlan = { kind: "control", command: { operation, name: "users" }, reply: () => "" };
    const asked = { trace: "", deadline: 1000, requestToken: new Uint8Array(), firstAttempt: 0 };
    return executeControl(deps, plan, asked).catch((error: Error) => error.message);
  };
  const unknown = /is unknown whether this request took effect/;
  assert.match(await errorOf("DeleteTable", true), unknown);
  assert.doesNotMatch(await errorOf("DeleteTable", false), unknown);
  assert.doesNotMatch(await errorOf("DescribeTable", true), unknown);
});
