// Tests what a local cluster does with its console's history at a restart, when it is encrypted, and at a reset.
import assert from "node:assert/strict";
import { existsSync, readFileSync, statSync } from "node:fs";
import { test, type TestContext } from "node:test";
import { readLocalCluster } from "@azimuth/local-cluster/local-files.ts";
import { fetchAsOwner } from "../owner-fetch.ts";
import { until } from "../wait.ts";
import { UserProject } from "./user-project.ts";

const history = "data/.azimuth/history";
const report = "<h1>The key of alice</h1>";

async function startWithReport(context: TestContext, ...options: readonly string[]) {
  const project = new UserProject();
  context.after(() => project.close());
  const call = async (path: string, body?: object) => {
    const url = `${readLocalCluster(project.at("data"))?.console}/api/${path}`;
    const post = { method: "POST", headers: { "content-type": "application/json" }, body: JSON.stringify(body) };
    return (await fetchAsOwner(project.at("data"), url, body && post)).text();
  };
  await project.start(...options);
  await call("drills/progress", { id: "cli-1", name: "mine", began: 1, outcome: "passed" });
  await call("drills/upload", { id: "cli-1", offset: 0, length: report.length, text: report });
  return { project, call };
}

test("reports and the timeline survive a restart, are encrypted with the cluster, and end at a reset", async (context) => {
  const { project, call } = await startWithReport(context);
  const timeline = async () => JSON.parse(await call("history")) as { faults: unknown[]; events: { id: number }[] };
  project.succeed("pause", "node-2");
  await until("the timeline has the fault", async () => (await timeline()).faults.length === 1);
  project.succeed("resume", "node-2");
  const { events } = await timeline();
  project.succeed("stop");
  await project.start();
  const restored = await timeline();
  assert.deepEqual([await call("drills/report/cli-1"), restored.faults.length], [report, 1]);
  assert.deepEqual(
    restored.events.find(({ id }) => id === events[0]!.id),
    events[0],
  );
  if (process.platform !== "win32") {
    const modes = [history, `${history}/drill-cli-1.json`].map((path) => statSync(project.at(path)).mode & 0o777);
    assert.deepEqual(modes, [0o700, 0o600]);
  }

  const readable = () => project.files(history).filter((path) => readFileSync(project.at(path)).includes('"version"'));
  assert.equal(readable().length, 2);
  project.succeed("encrypt", "--key-file", project.at("cluster.key"));
  await until("the history is encrypted", () => readable().length === 0);
  project.succeed("stop");
  await project.start();
  assert.equal(await call("drills/report/cli-1"), report);

  project.plant(`${history}/drill-mine.json`);
  assert.match(project.succeed("reset", "--yes"), /console's history, .* Your other files were kept: \.azimuth/);
  assert.deepEqual([project.files(history), project.changed()], [[`${history}/drill-mine.json`], []]);
});

test("a cluster in memory writes no history, and says so at the link of a report", async (context) => {
  const { project, call } = await startWithReport(context, "--in-memory");
  project.succeed("stop");
  assert.equal(existsSync(project.at(history)), false);
  await project.start("--in-memory");
  assert.match(await call("drills/report/cli-1"), /only in its memory, so a restart removes them/);
});
