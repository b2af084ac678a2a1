// Runs the applications of examples/incidents, which use the real SDK, through the drills of two real outages at a tenth
// of their length. Each faulty application must fail for the right reason, and its corrected version must pass. Each
// has a cluster in memory. Three run at the same time, and the one with two regions alone, because it needs more CPU.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { describe, test } from "node:test";
import type { DrillVerdict } from "@azimuth/drills/judge/drill-verdict.ts";
import { root } from "../../scripts/source-files.ts";

async function rehearse(drill: string, timeScale: number, application: string, ...flags: readonly string[]) {
  const folder = mkdtempSync(join(tmpdir(), "azimuth-incidents-"));
  try {
    const child = spawn(
      process.execPath,
      [
        join(root, "packages", "cli", "bin", "azimuth.js"),
        "run",
        "--in-memory",
        "--drill",
        drill,
        ...flags,
        "--time-scale",
        String(timeScale),
        "--",
        process.execPath,
        join(root, "examples", "incidents", application),
      ],
      { cwd: folder, stdio: ["ignore", "pipe", "pipe"] },
    );
    const [printed, errors, [code]] = await Promise.all([text(child.stdout), text(child.stderr), once(child, "close")]);
    const output = `${printed}${errors}`;
    assert.notEqual(code, 2, output);
    const verdict = JSON.parse(readFileSync(join(folder, "drill-reports", `${drill}.json`), "utf8")) as DrillVerdict;
    const failed = verdict.assertions.filter(({ result }) => result === "failed");
    return { code: code as number, output, resilience: verdict.resilience, faults: verdict.faults, failed };
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

describe("the drills of real outages", { concurrency: true }, () => {
  test("an application without timeouts fails the 2025 drill, because its requests hang", async () => {
    const { code, output, failed } = await rehearse("dns-failure-2025", 0.1, "no-timeouts.mjs");
    assert.deepEqual([code, failed.map(({ name }) => name)], [1, ["unanswered requests time out within 5 s"]], output);
    assert.match(
      failed[0]!.actual,
      /still waiting .+ \(PutItem on IncidentOrders\) for [\d.]+ s, so its timeout is longer/,
    );
    assert.match(output, /\d+ requests could not open a connection\./);
  });

  test("an application that retries without a budget fails the 2015 drill, because it multiplies the load", async () => {
    const { code, output, failed } = await rehearse("metadata-storm-2015", 0.05, "unlimited-retries.mjs");
    assert.deepEqual(
      [code, failed.map(({ name }) => name)],
      [1, ["retries multiply the requests by at most 3"]],
      output,
    );
    assert.match(failed[0]!.actual, /0 were retries by the SDK and \d{3,} by the application.+a retry budget/);
  });

  test("with a retry budget it passes", async () => {
    const { code, output, resilience } = await rehearse("metadata-storm-2015", 0.05, "retry-budget.mjs");
    assert.equal(code, 0, output);
    assert.ok(
      resilience.retries !== null && resilience.retries.applicationRetries > 0 && resilience.retries.factor < 1.2,
      output,
    );
  });
});

test("with timeouts it passes, also on two regions, whose replication then pauses", async () => {
  const { code, output, resilience, faults } = await rehearse(
    "dns-failure-2025",
    0.1,
    "with-timeouts.mjs",
    "--regions",
    "us-east-1,us-west-2",
  );
  assert.equal(code, 0, output);
  assert.ok(
    faults.some(({ fault }) => fault.includes("to and from us-east-1 is paused")),
    output,
  );
  assert.ok(resilience.timedOut !== null && resilience.refusedConnections > 0, output);
});
