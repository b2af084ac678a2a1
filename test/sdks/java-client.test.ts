// The JUnit extension: alone, under `azimuth run` and under fault search. Its own tests include the SDK's synchronous,
// asynchronous and enhanced clients, and AWS's lock client.
import assert from "node:assert/strict";
import { homedir } from "node:os";
import { join } from "node:path";
import { before, test } from "node:test";
import { buildJavaTests, guideIsTested, javaClient, runAlone, runEnclosed, searchWrites } from "./clients.ts";
import { maven, skipWithout } from "./tools.ts";

const skip = skipWithout("network namespaces", "Maven");
const template = "src/test/resources/template.yaml";
// The namespace maps the user to root, whose repository Maven would otherwise use.
const surefire = [
  ...maven,
  "--offline",
  `-Dmaven.repo.local=${join(homedir(), ".m2/repository")}`,
  "surefire:test",
  "-DargLine=-XX:TieredStopAtLevel=1",
];

before(() => skip || buildJavaTests());

test("the extension's own tests pass, with the guide's example", { skip }, async () => {
  assert.ok(guideIsTested("java", join(javaClient, "src/test/java/azimuth/junit/VisitsTest.java")));
  assert.match(await runAlone(javaClient, surefire), /Tests run: [1-9]\d+, Failures: 0, Errors: 0, Skipped: 0$/m);
});

test("two JVMs take turns on the cluster of `azimuth run`", { skip }, async () => {
  const forks = [...surefire, "-DforkCount=2", "-Dtest=IsolationTest*,SearchSubjectTest"];
  const { status, output } = await runEnclosed(javaClient, [
    "run",
    "--in-memory",
    "--tables",
    template,
    "--",
    ...forks,
  ]);
  assert.equal(status, 0, output);
});

test("a cluster of `azimuth run` without the test's tables is an error that names the flag", { skip }, async () => {
  const { output } = await runEnclosed(javaClient, ["run", "--in-memory", "--", ...surefire, "-Dtest=VisitsTest"]);
  assert.ok(output.includes(`has no tables: give it \`--tables ${template}`), output);
});

test("fault search finds the bug in a test, and spares its fixtures", { skip }, async () => {
  const { results, output } = await searchWrites(javaClient, template, [
    // Surefire refuses arguments for a JVM that it does not start.
    ...surefire.filter((word) => !word.startsWith("-DargLine")),
    "-DforkCount=0",
    "-Dtest=SearchSubjectTest",
  ]);
  assert.deepEqual(results, ["UpdateItem on Pages: difference"], output);
});
