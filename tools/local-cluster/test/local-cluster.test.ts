// Tests how a local cluster is started and stopped, with the real agent and dummy services: they concern the
// life cycle of the processes, not the database in them.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import fs, {
  appendFileSync,
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { basename, dirname, join } from "node:path";
import { test, type TestContext } from "node:test";
import { logBytesMax, neglectedLogBytes } from "@azimuth/foundation/logging/real-log-rotation.ts";
import { until } from "../../../test/wait.ts";
import { agentReport, fetchJsonOf } from "../src/local-agent.ts";
import { killLocalCluster, startLocalCluster, stopLocalCluster } from "../src/local-cluster.ts";
import {
  credentialsFile,
  readCredentials,
  readLocalCluster,
  recordedPids,
  writeLocalCluster,
} from "../src/local-files.ts";

const dummy = `
import { createServer } from "node:http";
for (const flag of ["--http", "--listen"].filter((name) => process.argv.includes(name))) {
  const [host, port] = process.argv[process.argv.indexOf(flag) + 1].split(":");
  createServer((request, response) => {
    response.setHeader("content-type", "application/json");
    response.end(JSON.stringify({ accessKeyId: "KEY", secretAccessKey: "SECRET", node: 1, groups: [] }));
  }).listen(Number(port), host);
}
`;

function setUp(context: TestContext, programs: Readonly<Record<string, string>> = {}) {
  const directory = mkdtempSync(join(tmpdir(), "azimuth-local-"));
  const sources = mkdtempSync(join(tmpdir(), "azimuth-sources-"));
  for (const service of ["storage-node", "request-router", "console"]) {
    mkdirSync(join(sources, "services", service, "src"), { recursive: true });
    writeFileSync(join(sources, "services", service, "src", "main.ts"), programs[service] ?? dummy);
  }
  writeFileSync(join(sources, "package.json"), '{ "type": "module" }');
  context.after(async () => {
    await stopLocalCluster(directory);
    for (const folder of [directory, sources]) rmSync(folder, { recursive: true });
  });
  return { directory, sources, freePorts: true, restart: "never" as const };
}

function azimuth(directory: string, ...words: string[]) {
  const bin = join(import.meta.dirname, "..", "..", "..", "packages", "cli", "bin", "azimuth.js");
  const { stdout, stderr, status } = spawnSync(process.execPath, [bin, ...words, "--data", directory], {
    encoding: "utf8",
  });
  return { stdout, stderr, status };
}

test("a cluster is started once, found again, broken, repaired and stopped", async (context) => {
  const options = setUp(context);
  const { directory } = options;
  const first = await startLocalCluster(options);
  assert.deepEqual(first.credentials, { accessKeyId: "KEY", secretAccessKey: "SECRET" });
  assert.deepEqual(readCredentials(directory), first.credentials);
  assert.equal(statSync(credentialsFile(directory)).mode & 0o777, 0o600);

  const again = await startLocalCluster(options);
  assert.equal(again.alreadyRan, true);
  assert.equal(again.cluster.run, first.cluster.run);

  const killed = azimuth(directory, "kill", "az-2", "node-3");
  assert.deepEqual(killed, { stdout: "node-2 killed\nnode-3 killed\n", stderr: "", status: 0 });
  assert.match(azimuth(directory, "status").stdout, /az-2 +node-2 +killed/);
  assert.equal(azimuth(directory, "restart", "node-2").stdout, "node-2 running\n");
  const unknown = azimuth(directory, "kill", "az-7");
  assert.equal(unknown.status, 1);
  assert.match(unknown.stderr, /no node or zone az-7; there are az-1, az-2, az-3, node-1/);

  const agent = recordedPids(directory).find(({ name }) => name.includes("agent"))!.pid;
  process.kill(agent, "SIGSTOP");
  const { stderr } = azimuth(directory, "status");
  const observed = azimuth(directory, "drill", "observe");
  process.kill(agent, "SIGCONT");
  assert.match(stderr, /agent gave no response within/);
  assert.match(observed.stderr, /agent gave no response within/);

  assert.equal((await stopLocalCluster(directory))?.length, 5);
  assert.equal(await agentReport(fetchJsonOf(options.directory), first.cluster), undefined);
  assert.equal(await stopLocalCluster(directory), undefined);
  assert.match(azimuth(directory, "status").stderr, /is not running/);

  const later = await startLocalCluster(options);
  assert.deepEqual(later.cluster.ports, first.cluster.ports, "the ports are kept");
});

test("nodes and routers get the account of the first start, and no later start changes it", async (context) => {
  const options = setUp(context);
  await startLocalCluster({ ...options, accountId: "123456789012" });
  await stopLocalCluster(options.directory);
  await assert.rejects(startLocalCluster({ ...options, accountId: "000000000000" }), /has the account 123456789012/);
  const { cluster } = await startLocalCluster(options);
  const notified = cluster.processes.filter((each) => each.arguments.join(" ").includes("--account-id 123456789012"));
  assert.deepEqual(
    notified.map(({ name }) => name),
    ["node-1", "node-2", "node-3", "router-1"],
  );
});

test("the first start on an older version's cluster says that its root key should be replaced", async (context) => {
  const notified: string[] = [];
  const options = { ...setUp(context), notify: (sentence: string) => void notified.push(sentence) };
  const warnings = async (): Promise<number> => {
    await startLocalCluster(options);
    await stopLocalCluster(options.directory);
    return notified.splice(0).filter((sentence) => sentence.includes("replace-root-key")).length;
  };
  assert.equal(await warnings(), 0);
  writeLocalCluster(options.directory, { ...readLocalCluster(options.directory)!, tls: undefined });
  assert.deepEqual([await warnings(), await warnings()], [1, 0]);
});

test("the agent rotates every log while the cluster runs, including its own", async (context) => {
  const options = setUp(context);
  await startLocalCluster(options);
  const logs = readdirSync(join(options.directory, "logs")).map((name) => join(options.directory, "logs", name));
  assert.equal(logs.length, 6);
  for (const log of logs) appendFileSync(log, "x".repeat(neglectedLogBytes));
  await until("all logs are rotated", () => logs.every((log) => statSync(log).size < logBytesMax));
  for (const log of logs) assert.ok(statSync(`${log}.1`).size >= logBytesMax, log);
});

for (const version of ["this", "an older"]) {
  test(`no command in a copy of the directory reaches a cluster that ${version} version started`, async (context) => {
    const options = setUp(context);
    const { cluster } = await startLocalCluster({ ...options, accountId: "123456789012" });
    if (version !== "this") writeFileSync(join(options.directory, "cluster.json"), JSON.stringify(cluster));
    const processes = async () => (await agentReport(fetchJsonOf(options.directory), cluster))?.processes;
    const before = await processes();
    const { directory } = setUp(context);
    const copy = (): void => cpSync(options.directory, directory, { recursive: true });
    copy();
    for (const words of ["status", "env", "kill az-1", "add-node --zone az-1", "export Orders -"]) {
      assert.match(azimuth(directory, ...words.split(" ")).stderr, /No (local )?cluster was started here/, words);
    }
    await killLocalCluster(directory);
    assert.equal(await stopLocalCluster(directory), undefined);
    assert.equal(azimuth(directory, "reset", "--yes").status, 0);
    copy();
    const said: string[] = [];
    const started = await startLocalCluster({ ...options, directory, notify: (message) => said.push(message) });
    assert.equal(said.filter((message) => message.includes("was copied while its cluster was running")).length, 1);
    assert.deepEqual(
      [started.alreadyRan, started.killedOrphans, started.cluster.options?.accountId],
      [false, [], "123456789012"],
    );
    assert.notEqual(started.cluster.endpoint, cluster.endpoint);
    assert.equal((await stopLocalCluster(directory))?.length, 5);
    assert.deepEqual([await processes(), before?.length], [before, 5]);
  });
}

test("a link to the directory, or its new name, still leads to its cluster, but a copy from before does not", async (context) => {
  const options = setUp(context);
  const { cluster } = await startLocalCluster(options);
  const [link, copy, renamed] = ["link", "copy", "renamed"].map((name) => `${options.directory}-${name}`) as [
    string,
    string,
    string,
  ];
  context.after(() => [link, copy].forEach((path) => rmSync(path, { recursive: true })));
  symlinkSync(options.directory, link, "junction");
  assert.equal(readLocalCluster(link)?.run, cluster.run);
  cpSync(options.directory, copy, { recursive: true });
  renameSync(options.directory, renamed);
  const runs = [renamed, copy].map((directory) => readLocalCluster(directory)?.run);
  renameSync(renamed, options.directory);
  assert.deepEqual(runs, [cluster.run, undefined]);
});

const linuxOnly = { skip: process.platform === "linux" ? false : "reads /proc" };

test("the orphans of a killed agent are killed by the next start", linuxOnly, async (context) => {
  const options = setUp(context);
  const first = await startLocalCluster(options);
  const report = await agentReport(fetchJsonOf(options.directory), first.cluster);
  const nodePid = report?.processes[0]?.pid ?? 0;
  const agentPid = Number(readFileSync(`/proc/${nodePid}/stat`, "utf8").split(") ")[1]?.split(" ")[1]);
  process.kill(agentPid, "SIGKILL");
  const fetchJson = fetchJsonOf(options.directory);
  await until("the agent has ended", async () => (await agentReport(fetchJson, first.cluster)) === undefined);
  const second = await startLocalCluster(options);
  assert.deepEqual(second.killedOrphans.toSorted(), ["console", "node-1", "node-2", "node-3", "router-1"]);
  assert.equal(existsSync(`/proc/${nodePid}/cmdline`) ? readFileSync(`/proc/${nodePid}/cmdline`, "utf8") : "", "");
});

test("a start keeps the injected faults that do not affect clients, and writes the credentials again", async (context) => {
  const options = setUp(context);
  const { directory } = options;
  const first = await startLocalCluster(options);
  azimuth(directory, "kill", "az-2", "router-1");
  rmSync(credentialsFile(directory));
  const second = await startLocalCluster(options);
  assert.deepEqual([second.alreadyRan, second.repaired], [true, ["router-1"]]);
  assert.deepEqual(readCredentials(directory), first.credentials);
  const report = await agentReport(fetchJsonOf(options.directory), first.cluster);
  const states = report?.processes.map(({ name, state }) => `${name} ${state}`);
  assert.deepEqual(states, [
    "node-1 running",
    "node-2 killed",
    "node-3 running",
    "router-1 running",
    "console running",
  ]);
});

test("a start reports a full disk, and restarts everything once there is space", async (context) => {
  const options = setUp(context, {
    "storage-node": `
    import fs, { existsSync } from "node:fs";
    if (existsSync(new URL("full", import.meta.url))) {
      console.error("No space left on device");
      process.exit(70);
    }
    ${dummy}`,
  });
  const full = join(options.sources, "services", "storage-node", "src", "full");
  const { cluster } = await startLocalCluster(options);
  const nodes = async () =>
    (await agentReport(fetchJsonOf(options.directory), cluster))?.processes.filter(
      ({ kind }) => kind === "storage-node",
    ) ?? [];
  writeFileSync(full, "");
  for (const { pid } of await nodes()) process.kill(pid ?? 0, "SIGKILL");
  await until(
    "the nodes have ended",
    async () => !(await nodes()).some(({ state, starts }) => state === "running" && starts === 1),
  );
  await assert.rejects(
    startLocalCluster(options),
    /^ClusterError: The disk that .* is on is full; free some space and start again/,
  );

  rmSync(full);
  await startLocalCluster(options);
  const after = readLocalCluster(options.directory);
  assert.ok(after !== undefined);
  const report = await agentReport(fetchJsonOf(options.directory), after);
  assert.deepEqual(
    report?.processes.map(({ state }) => state),
    Array.from({ length: 5 }, () => "running"),
  );
});

test("two starts concurrently in one directory create one cluster, which both find", async (context) => {
  const options = setUp(context);
  const both = await Promise.all([startLocalCluster(options), startLocalCluster(options)]);
  assert.deepEqual(both.map(({ alreadyRan }) => alreadyRan).toSorted(), [false, true]);
  assert.equal(new Set(both.map(({ cluster }) => cluster.run)).size, 1);
});

test("a port that was lost between its choice and its use is replaced", async (context) => {
  // The first console finds its port taken, as when another program was faster.
  const options = setUp(context, {
    console: `
    import fs, { existsSync, writeFileSync } from "node:fs";
    const been = new URL("been", import.meta.url);
    if (!existsSync(been)) {
      writeFileSync(been, "");
      console.error("Error: listen EADDRINUSE: address already in use");
      process.exit(1);
    }
    ${dummy}`,
  });
  const { alreadyRan, cluster } = await startLocalCluster(options);
  assert.equal(alreadyRan, false);
  assert.equal(
    (await agentReport(fetchJsonOf(options.directory), cluster))?.processes.every(({ state }) => state === "running"),
    true,
  );
});

test("a directory that cannot hold a cluster is rejected with one sentence", async (context) => {
  const { directory, ...options } = setUp(context);
  const file = join(directory, "file");
  writeFileSync(file, "");
  await assert.rejects(
    startLocalCluster({ ...options, directory: file }),
    /is not a directory; name another with --data\.$/,
  );
  const link = join(directory, "link");
  symlinkSync(join(directory, "no", "where"), link);
  await assert.rejects(
    startLocalCluster({ ...options, directory: link }),
    /link cannot be made .* name another with --data\.$/,
  );
});

test("each command immediately reports a directory that cannot be written", linuxOnly, () => {
  for (const [directory, ...words] of [
    ["/proc/azimuth/data", "start"],
    ["/proc/data", "serve"],
  ] as const) {
    const { status, stderr } = azimuth(directory, ...words);
    assert.equal(
      stderr,
      `azimuth: ${directory} cannot be made or written to, or a link leads nowhere; name another with --data.\n`,
    );
    assert.equal(status, 2);
  }
  for (const verb of ["start", "stop", "reset"]) {
    const { status, stderr } = azimuth(import.meta.filename, verb);
    assert.deepEqual(
      [status, stderr],
      [2, `azimuth: ${import.meta.filename} is not a directory; name another with --data.\n`],
    );
  }
});

test("a service that exits while starting is named, with its output, and nothing is left running", async (context) => {
  const options = setUp(context, {
    "storage-node": 'process.stderr.write("disk is on fire\\n"); process.exit(70);',
    "request-router": "setInterval(() => undefined, 1000);",
  });
  await assert.rejects(startLocalCluster(options), /node-\d exited while starting \(code 70\)[^]*disk is on fire/);
  assert.equal(await stopLocalCluster(options.directory), undefined);
});

test("a start that is stopped meanwhile says so", async (context) => {
  const options = setUp(context, { "request-router": "setInterval(() => undefined, 1000);" });
  const started = assert.rejects(startLocalCluster(options), {
    message: "The cluster was stopped before it had started.",
  });
  await until("the router runs", () => existsSync(join(options.directory, "pids", "router-1.pid")));
  await Promise.all([stopLocalCluster(options.directory), started]);
});

test("a later start keeps the archive that was named, and a reset warns of its backups", async (context) => {
  const options = setUp(context);
  await startLocalCluster({ ...options, archive: "backups", buckets: { backups: "/srv/backups" } });
  await stopLocalCluster(options.directory);
  const { cluster } = await startLocalCluster(options);
  const words = cluster.processes.find(({ kind }) => kind === "storage-node")?.arguments.join(" ");
  assert.match(words ?? "", /--bucket backups=\/srv\/backups --archive backups/);
  assert.match(azimuth(options.directory, "reset").stdout, /bucket backups remain; `azimuth recover` reads them/);
});

test("a first start syncs the content and the name of everything that the next start needs", async (context) => {
  const options = setUp(context);
  const directory = join(options.directory, "new", "data");
  const { fsyncSync, openSync } = fs;
  const pathByDescriptor = new Map<number, string>();
  /** What a power cut would leave, by inode: a file's text, or a folder's names. */
  const durable = new Map<number, string | string[]>();
  context.mock.method(fs, "openSync", (...args: Parameters<typeof openSync>) => {
    const descriptor = openSync(...args);
    pathByDescriptor.set(descriptor, String(args[0]));
    return descriptor;
  });
  context.mock.method(fs, "fsyncSync", (descriptor: number) => {
    const path = pathByDescriptor.get(descriptor)!;
    durable.set(statSync(path).ino, statSync(path).isDirectory() ? fs.readdirSync(path) : readFileSync(path, "utf8"));
    fsyncSync(descriptor);
  });
  await startLocalCluster({ ...options, directory, keyFile: join(options.directory, "keys", "key") });
  await stopLocalCluster(directory);
  for (const name of [
    "cluster.json",
    "tls/authority.pem",
    "tls/authority-key.pem",
    "credentials",
    "key-reference",
    "../../keys/key",
  ]) {
    const file = join(directory, name);
    assert.equal(durable.get(statSync(file).ino), readFileSync(file, "utf8"), name);
    for (let path = file; path !== options.directory; path = dirname(path)) {
      assert.ok(durable.get(statSync(dirname(path)).ino)?.includes(basename(path)), `${path} has no durable name`);
    }
  }
});

test("a folder whose unsynced files were emptied by a power cut starts, and says what was lost", async (context) => {
  const options = setUp(context);
  const { directory } = options;
  mkdirSync(join(directory, "tls"));
  for (const name of ["cluster.json", "tls/authority.pem", "tls/authority-key.pem", "credentials"]) {
    writeFileSync(join(directory, name), "");
  }
  const messages: string[] = [];
  await startLocalCluster({ ...options, notify: (message) => messages.push(message) });
  assert.match(messages.join("\n"), /^The certificate authority was empty.*\ncluster.json is empty/);
  assert.match(readFileSync(join(directory, "tls", "authority.pem"), "utf8"), /BEGIN CERTIFICATE/);
  assert.equal(readCredentials(directory)?.accessKeyId, "KEY");
});
