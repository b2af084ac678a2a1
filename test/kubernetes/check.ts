// Installs the Helm chart on a Kubernetes cluster with three zones, and changes it under the load of application.ts:
// a rolling upgrade, a drain, a power loss, scaling and drills. After each step all acknowledged writes must exist.
//
//   node scripts/run.cjs test/kubernetes/check.ts --context NAME --power-off COMMAND --power-on COMMAND
//     [--wrapper COMMAND] [--set KEY=VALUE]... [--from COMMIT] [--only STEP,...] [--keep]
//
// It drains and powers off a machine, so use a cluster that serves nothing else. The two power commands run in a shell,
// with the Kubernetes node's name as $1. `--wrapper` is put before helm and kubectl, and `--set` goes to helm install.
// `--keep` leaves the namespace azimuth-check in place. `--from` installs the chart of that commit with the image
// azimuth-COMMIT, and first upgrades both to those of the working tree, while a node is rebuilt. With
// `--set archive.volume.enabled=true`, an import runs during that upgrade.
import assert from "node:assert/strict";
import { setTimeout as wait } from "node:timers/promises";
import { parseArgs } from "node:util";
import { eventually, until } from "../wait.ts";
import type { Interval } from "./application.ts";
import { importedRows, writeImportFile } from "./bulk-import.ts";
import { namespace, prefix, Release, run, type Pod } from "./release.ts";

const text = { type: "string", default: "" } as const;
const { values: flags } = parseArgs({
  options: {
    context: text,
    "power-off": text,
    "power-on": text,
    wrapper: text,
    only: text,
    from: text,
    set: { type: "string", multiple: true, default: [] },
    keep: { type: "boolean", default: false },
  },
});
if (flags.context === "" || flags["power-off"] === "" || flags["power-on"] === "") {
  process.stderr.write("--context, --power-off and --power-on are needed; the top of this script explains them.\n");
  process.exit(2);
}
const release = new Release(flags.context, flags.wrapper.split(" ").filter(Boolean));
const routers = 3;
const partitions = 6;
// A drain moves the router off its machine, so the power loss comes first.
const steps = { upgrade, power, drain, grow, refuse, shrink, regrow, quorum, drills, verdict, history };
let passed = 0;
let failed = 0;

try {
  await step("install", install);
  if (flags.from !== "") await step(`upgrade from ${flags.from}`, upgradeVersion);
  for (const [name, work] of Object.entries(steps))
    if (flags.only === "" || flags.only.split(",").includes(name)) await step(name, work);
  if (!flags.keep) await step("uninstall", uninstall);
} catch (error) {
  failed++;
  say(`FAILED ${(error as Error).stack}\n${await release.kubectl("get", "pods", "-o", "wide").catch(String)}`);
  say(`The namespace ${namespace} is left for inspection; uninstall db, and delete it before the next run.`);
  process.exitCode = 1;
}
say(`${passed} passed, ${failed} failed`);

async function step(name: string, work: () => Promise<string>): Promise<void> {
  const began = performance.now();
  const result = await work();
  say(`${name} (${seconds(performance.now() - began)}): ${result}`);
  passed++;
}

async function install(): Promise<string> {
  const values = [`options.partitionsPerTable=${partitions}`, `routers.count=${routers}`, ...flags.set];
  await (flags.from === "" ? release.deploy("install", ...values) : release.installCommit(flags.from, values));
  const tested = await release.helm("test", "db", "--logs");
  const pods = await release.pods();
  const zones = await Promise.all(
    nodesIn(pods).map(({ machine }) =>
      release.kubectl("get", "node", machine, "-o", "jsonpath={.metadata.labels.topology\\.kubernetes\\.io/zone}"),
    ),
  );
  assert.equal(new Set(zones).size, 3);
  assert.ok(
    pods.every(
      ({ isReady, restarts, secrets }) => isReady && restarts === 0 && !secrets.includes(`${prefix}-authority`),
    ),
  );
  await release.startApplication();
  return `helm test passes its ${tested.match(/^ok: /gm)?.length} checks, and the nodes are in ${zones.join(", ")}`;
}

/**
 * node-2 has lost its disk, and stays down until its pod is replaced. It therefore returns as the first node of the new
 * version, and is rebuilt from the old ones, which must wait with their own restarts.
 */
async function upgradeVersion(): Promise<string> {
  const images = async () => [...new Set((await release.pods()).map(({ image }) => image))];
  assert.deepEqual(await images(), [`azimuth-${flags.from}:latest`]);
  await wait(10_000);
  await release.azimuth("wipe", "node-2", "--for", "30min", "--yes");
  const finishImport = await startImport();
  const began = Date.now();
  const result = await upgrade("image.repository=azimuth");
  const ended = Date.now();
  assert.deepEqual(await images(), ["azimuth:latest"]);
  const moves = (await release.azimuth("events", "--kind", "move", "--table", "orders", "--json"))
    .split("\n")
    .map((line) => JSON.parse(line))
    .filter(({ at, from, to }) => from === "node-2" && to === "node-2" && at > began && at < ended);
  assert.equal(moves.length, partitions, "each replica of node-2 was rebuilt during the upgrade");
  // The command fails unless the replicas of each partition are equal in the end.
  const scrub = JSON.parse(await release.azimuth("scrub", "orders", "--json"));
  assert.deepEqual(
    scrub.partitions.map(({ damaged }: { damaged: unknown[] }) => damaged),
    Array(partitions).fill([]),
  );
  return `${moves.length} replicas were rebuilt, and equal the others; ${result}; ${await finishImport()}`;
}

/** Returns a function that waits for the import's end, and checks that it overlapped the upgrade and has every row. */
async function startImport(): Promise<() => Promise<string>> {
  const { archive } = JSON.parse(await release.helm("get", "values", "db", "--all", "-o", "json"));
  if (!archive.volume.enabled) return async () => "no import ran, because the release has no archive volume";
  const router = (await release.pods()).find(({ component }) => component === "request-router") as Pod;
  await release.kubectl("exec", router.name, "--", "sh", "-c", writeImportFile);
  assert.equal((await release.askApplication("import/start")).ImportStatus, "IN_PROGRESS");
  return async () => {
    const { ImportStatus, ImportedItemCount, ErrorCount, StartTime, EndTime } = await until(
      "the import has ended",
      async () => {
        const description = await release.askApplication("import/describe");
        return description.ImportStatus !== "IN_PROGRESS" && description;
      },
      { pollMs: 2000, limitMs: 1_200_000 },
    );
    assert.deepEqual([ImportStatus, ImportedItemCount, ErrorCount], ["COMPLETED", importedRows, 0]);
    const [began, ended] = [Date.parse(String(StartTime)), Date.parse(String(EndTime))];
    const pods = await release.pods();
    const replaced = pods.filter(({ component, createdAt }) => component !== "console" && createdAt < ended);
    for (const kind of ["request-router", "storage-node"])
      assert.ok(
        replaced.some(({ component }) => component === kind),
        `The import ended before a ${kind} was replaced.`,
      );
    assert.deepEqual(await release.askApplication("import/count"), Array(4).fill(importedRows));
    await release.azimuth("scrub", "imported");
    // The later steps would spend minutes moving this table.
    await release.askApplication("import/delete");
    return (
      `an import took ${seconds(ended - began)}, in which ${replaced.length} of ${pods.length - 1} pods were replaced, ` +
      `and its table and index have all ${importedRows} rows; ${await checkLoad({ mayFail: false })}`
    );
  };
}

async function upgrade(value = "options.capacity=count"): Promise<string> {
  const before = (await release.pods()).filter(({ component }) => component !== "console");
  await release.deploy("upgrade", value);
  await awaitWhole(1);
  const after = new Set((await release.pods()).map(({ uid }) => uid));
  assert.deepEqual(
    before.filter(({ uid }) => after.has(uid)),
    [],
    "every node and router was replaced",
  );
  return checkLoad({ mayFail: false });
}

async function drain(): Promise<string> {
  const began = Date.now();
  const machine = await chooseMachine();
  try {
    await release.kubectl(
      "drain",
      machine,
      "--ignore-daemonsets",
      "--delete-emptydir-data",
      "--force",
      "--timeout=300s",
    );
    const other = nodesIn(await release.pods()).find(({ isReady }) => isReady) as Pod;
    assert.equal(await release.mayEvict(other.name), false, "the budget protects a second node");
    await wait(10_000);
  } finally {
    await release.kubectl("uncordon", machine);
  }
  await awaitWhole(1);
  return `${await findOnTimeline("shutdown", began)} ${await checkLoad({ mayFail: false })}`;
}

async function power(): Promise<string> {
  const machine = await chooseMachine();
  const pods = (await release.pods()).filter((pod) => pod.machine === machine).map(({ name }) => name);
  assert.ok(
    pods.some((name) => name.includes("router")),
    `${machine} has a router`,
  );
  await run(["sh", "-c", flags["power-off"], "sh", machine]);
  const began = Date.now();
  let noticedMs = 0;
  try {
    await release.kubectl("wait", `node/${machine}`, "--for=condition=Ready=Unknown", "--timeout=180s");
    noticedMs = Date.now() - began;
    await wait(15_000);
  } finally {
    await run(["sh", "-c", flags["power-on"], "sh", machine]);
  }
  await awaitWhole(1);
  const shown = await findOnTimeline("no-response", began);
  const interval = await release.askApplication("interval");
  assert.ok(interval.retried > 0, "the load used the router that lost power");
  return `${shown} Kubernetes noticed it after ${seconds(noticedMs)}; ${await checkLoad({ mayFail: true }, interval)}`;
}

async function grow(): Promise<string> {
  await release.deploy("upgrade", "nodes.perZone=2");
  await awaitWhole(2);
  await untilTrue("all six nodes hold replicas and none is moving", async () => {
    const nodes = await listReplicas();
    return nodes.length === 6 && nodes.every(({ copies, moving }) => copies > 0 && moving === 0);
  });
  return `the nodes hold ${(await listReplicas()).map(({ copies }) => copies).join(", ")} replicas; ${await checkLoad({ mayFail: false })}`;
}

/** With node-1 down, the replicas of node-4 have nowhere to go. */
async function refuse(): Promise<string> {
  const before = nodesIn(await release.pods()).map(({ uid }) => uid);
  await release.azimuth("kill", "node-1");
  await assert.rejects(release.deploy("upgrade", "nodes.perZone=1", "nodes.drainTimeoutSeconds=10"));
  const reason = (await release.kubectl("logs", `job/${prefix}-before-upgrade`)).split("\n").at(-1) ?? "";
  assert.match(reason, /no pod was changed/i);
  assert.deepEqual(
    nodesIn(await release.pods()).map(({ uid }) => uid),
    before,
  );
  await release.azimuth("heal");
  await awaitWhole(2);
  return `${reason} ${await checkLoad({ mayFail: false })}`;
}

async function shrink(): Promise<string> {
  await release.deploy("upgrade", "nodes.perZone=1", "nodes.drainTimeoutSeconds=240");
  await awaitWhole(1);
  assert.deepEqual((await listReplicas()).map(({ name }) => name).toSorted(), ["node-1", "node-2", "node-3"]);
  return checkLoad({ mayFail: false });
}

/** The removed nodes start again on their old volumes, and a rollback removes them again. */
async function regrow(): Promise<string> {
  const grown = await grow();
  await release.helm("rollback", "db", "--wait", "--timeout", "10m");
  await awaitWhole(1);
  assert.equal((await listReplicas()).length, 3);
  return `${grown}; after the rollback ${await checkLoad({ mayFail: false })}`;
}

async function quorum(): Promise<string> {
  for (const zone of ["az-2", "az-3"]) await release.azimuth("kill", zone);
  await wait(25_000);
  const pods = await release.pods();
  await release.azimuth("heal");
  assert.deepEqual(
    pods.filter(({ component }) => component === "request-router").map(({ isReady }) => isReady),
    Array(routers).fill(true),
  );
  assert.deepEqual(
    nodesIn(pods).map(({ isReady }) => isReady),
    [false, false, false],
  );
  await awaitWhole(1);
  const interval = await release.askApplication("interval");
  assert.ok(interval.failuresByName["InternalServerError"], JSON.stringify(interval));
  assert.deepEqual(interval.connectFailures, []);
  return `without a quorum the routers stay in the Service; ${await checkLoad({ mayFail: true }, interval)}`;
}

async function drills(): Promise<string> {
  const names = ["zone-loses-power", "zone-cut-off"];
  for (const name of names) {
    await release.azimuth("drill", "run", name);
    await awaitWhole(1);
  }
  return `${names.join(" and ")} pass; ${await checkLoad({ mayFail: false })}`;
}

async function verdict(): Promise<string> {
  await release.observe(["--for", "45s"], () => release.kubectl("delete", "pod", `${prefix}-az-2-0`, "--now"));
  const report = JSON.parse(
    await release.kubectl("exec", `deploy/${prefix}-console`, "--", "cat", "drill-reports/observe.json"),
  );
  assert.equal(report.outcome, "passed");
  assert.ok(
    report.stats.calls > 0 &&
      report.faults.some(({ outside }: { outside?: { hasRestarted: boolean } }) => outside?.hasRestarted),
  );
  await awaitWhole(1);
  return `the application passes with ${report.stats.calls} calls while a pod is deleted; ${await checkLoad({ mayFail: false })}`;
}

/** Needs a drill of an earlier step. */
async function history(): Promise<string> {
  const read = async () => {
    const runs: readonly { id: string }[] = (await release.console("/api/drills/runs")).runs;
    const reports = await Promise.all(runs.map(({ id }) => release.consoleText(`/api/drills/report/${id}`)));
    const { faults, outsideFaults } = await release.console("/api/history");
    return { runs, reports, faults: [...faults, ...outsideFaults].map(({ sentence, since }) => ({ sentence, since })) };
  };
  const before = await read();
  assert.ok(before.faults.length > 0 && before.reports.length > 0);
  assert.ok(before.reports.every((report) => report.includes("<html")));
  const { name } = (await release.pods()).find(({ component }) => component === "console") as Pod;
  await release.kubectl("delete", "pod", name);
  await awaitWhole(1);
  assert.deepEqual(await read(), before);
  return `a new pod of the console has the same ${before.reports.length} reports and ${before.faults.length} faults`;
}

async function uninstall(): Promise<string> {
  await release.helm("uninstall", "db", "--wait");
  await untilTrue("all pods are gone", async () => (await release.pods()).length === 0);
  await release.kubectl("delete", "namespace", namespace);
  return "nothing is left";
}

/** Checks what the application has seen since the previous step, and that all its acknowledged writes exist. */
async function checkLoad({ mayFail }: { readonly mayFail: boolean }, given?: Interval): Promise<string> {
  const interval = given ?? (await release.askApplication("interval"));
  const { acknowledged, lost } = await release.askApplication("verify");
  const {
    calls,
    retried,
    failed: errors,
    failuresByName,
    staleReads,
    longestCallMs,
    longestGapMs,
    retriesSpanMs,
  } = interval;
  const times = interval.connectFailures.map(({ began }) => began);
  const causes = [...new Set(interval.connectFailures.map(({ cause }) => cause))].join(", ");
  const connections =
    times.length === 0
      ? ""
      : `${times.length} new connections (of 4 per second) failed within ${seconds(Math.max(...times) - Math.min(...times))} (${causes}); `;
  const summary =
    `${calls} calls, ${errors} failed${errors === 0 ? "" : ` ${JSON.stringify(failuresByName)}`}, ${retried} retried ` +
    `within ${seconds(retriesSpanMs)}; longest call ${seconds(longestCallMs)}, longest time without a write ${seconds(longestGapMs)}; ` +
    `${connections}${staleReads} stale reads; ${lost} of ${acknowledged} acknowledged writes lost`;
  assert.ok(calls > errors && acknowledged > 0 && lost === 0 && staleReads === 0 && (mayFail || errors === 0), summary);
  return summary;
}

/** Returns the console's sentences for the faults of that cause that have ended since a time. There must be one. */
async function findOnTimeline(cause: string, since: number): Promise<string> {
  const { faults }: { faults: { cause: string; ended: number | null; sentence: string }[] } =
    await release.console("/api/outside-faults");
  const found = faults.filter((fault) => fault.cause === cause && (fault.ended ?? 0) > since);
  assert.ok(found.length > 0, JSON.stringify(faults));
  return `The timeline shows: ${found.map(({ sentence }) => sentence).join("; ")}.`;
}

function awaitWhole(nodesPerZone: number): Promise<void> {
  return untilTrue("all pods are ready", async () => {
    const pods = await release.pods();
    return pods.length === 3 * nodesPerZone + routers + 1 && pods.every(({ isReady }) => isReady);
  });
}

/** Returns a machine with a storage node, and without the application or the console, which hold what is checked. */
async function chooseMachine(): Promise<string> {
  const pods = await release.pods();
  const spared = [
    await release.kubectl("get", "pod/application", "-o", "jsonpath={.spec.nodeName}"),
    pods.find(({ component }) => component === "console")?.machine,
  ];
  return (nodesIn(pods).find(({ machine }) => !spared.includes(machine)) as Pod).machine;
}

async function listReplicas(): Promise<
  readonly { readonly name: string; readonly copies: number; readonly moving: number }[]
> {
  return (await release.console("/api/nodes")).nodes;
}

function nodesIn(pods: readonly Pod[]): readonly Pod[] {
  return pods.filter(({ component }) => component === "storage-node");
}

function seconds(ms: number): string {
  return `${(ms / 1000).toFixed(1)} s`;
}

function say(line: string): void {
  process.stdout.write(`${line}\n`);
}

/** Also retries after an error, because kubectl fails while pods restart. */
function untilTrue(what: string, holds: () => Promise<boolean>): Promise<void> {
  return eventually(async () => assert.ok(await holds(), `It never became true that ${what}.`), { pollMs: 2000 });
}
