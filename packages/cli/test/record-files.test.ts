// Tests the drill file that `azimuth drill record` writes. test/drills/record.test.ts records a real service.
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { draftJourneys } from "@azimuth/drills/run/record/draft.ts";
import { readHar } from "@azimuth/drills/run/record/har.ts";
import type { ServiceSpec } from "@azimuth/zonal-service/spec.ts";
import type { CommandContext } from "../src/context.ts";
import { openOutput, type RecordDrill } from "../src/drills/record-files.ts";

test("a recorded file tells its reader to look for credentials, whether or not it was rehearsed", async (context) => {
  const folder = mkdtempSync(join(tmpdir(), "azimuth-recorded-"));
  context.after(() => rmSync(folder, { recursive: true }));
  const entry = {
    startedDateTime: "2027-01-01T00:00:00Z",
    time: 1,
    request: { method: "GET", url: "http://localhost/notes", headers: [] },
    response: { status: 200, headers: [], content: { mimeType: "application/json", text: "[]" } },
  };
  const { requests } = readHar(JSON.stringify({ log: { entries: [entry] } }), { file: "one.har" });
  const output = await openOutput(
    { invocation: { folder, defaultData: folder }, environment: {} } as unknown as CommandContext,
    { file: "recorded.yaml" } as RecordDrill,
    { run: "npm start", balancer: {} } as ServiceSpec,
  );
  for (const isRehearsed of [false, true]) {
    output.write(draftJourneys(requests), { isRehearsed });
    assert.match(readFileSync(join(folder, "recorded.yaml"), "utf8"), /^# Read this file before you commit it\./m);
  }
});
