// Checks that the README's drill of a service is accepted as it is written. It needs a user's project, so
// test/documents cannot run it; test/drills/service.test.ts runs drills of this kind.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { drillOf, scenarios } from "@azimuth/drills/all/scenarios.ts";
import { root } from "@azimuth/local-cluster/installation.ts";
import { parseCommandLine } from "../src/command-line.ts";
import { findServiceDrill, readScenario } from "../src/drills/drill-files.ts";
import { withService } from "../src/drills/service-options.ts";

test("the README's command gives every scenario a service, traffic and assertions about users", () => {
  const readme = readFileSync(join(root, "README.md"), "utf8").replaceAll("\\\n", " ");
  const lines = readme.match(/(?<=^npx azimuth )drill all .*--service .*/gm) ?? assert.fail("The README has no such command.");
  for (const line of lines) {
    const command = parseCommandLine([...line.matchAll(/'([^']*)'|\S+/g)].map(([word, quoted]) => quoted ?? word));
    assert.ok(command.kind === "run-all", JSON.stringify(command));
    const base = withService(findServiceDrill(tmpdir(), command), command);
    for (const { file, zone } of scenarios) {
      const { service, traffic, assertions } = drillOf(readScenario(file), { zone }, base);
      assert.ok(service?.run !== undefined && traffic !== undefined, line);
      assert.ok(assertions.some(({ kind }) => kind.startsWith("user")), line);
    }
  }
});
