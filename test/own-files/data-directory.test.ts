// Tests which folders a cluster takes, and what a start and a reset do in one that 0.8 shared with a project's files.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { test, type TestContext } from "node:test";
import { CreateBackupCommand, DynamoDBClient } from "@aws-sdk/client-dynamodb";
import { until } from "../wait.ts";
import { besideCluster, UserProject } from "./user-project.ts";

const awsCredentials = "[default]\naws_access_key_id = AKIAUSERSOWNKEY\naws_secret_access_key = users-own-secret\n";

function openProject(context: TestContext): UserProject {
  const project = new UserProject();
  context.after(() => project.close());
  execFileSync("git", ["init", "--quiet"], { cwd: project.folder });
  project.plant("people.jsonl", "file", '{"id": "alice"}\n');
  return project;
}

/** Returns the files that `git add` would take from the folder. */
function untracked(project: UserProject, folder: string): readonly string[] {
  const words = ["ls-files", "--others", "--exclude-standard", folder];
  return execFileSync("git", words, { cwd: project.folder, encoding: "utf8" }).split("\n").filter(Boolean);
}

/** Leaves ./data as 0.8 did if the folder existed: without a .gitignore of Azimuth's. */
async function adopt(project: UserProject, ...options: readonly string[]): Promise<void> {
  await project.start("--single-process", ...options);
  project.succeed("import", "people.jsonl", "People", "--key", "id");
  project.succeed("stop");
  rmSync(project.at("data/.gitignore"));
  for (const name of besideCluster) project.plant(`data/${name}`);
}

test("a named folder with other files is refused with the remedy, and no command writes to it", async (context) => {
  const project = openProject(context);
  project.plant("mine/cluster.json", "file", '{"version": 1}');
  project.plant("mine/lock-3");
  for (const words of [["start"], ["start", "--in-memory"], ["serve"], ["run", "--", "node", "--version"]]) {
    const { status, output } = project.run("--data", "mine", ...words);
    assert.equal(status, 2, output);
    assert.match(
      output,
      /mine has files that are not a cluster's, such as \S+: move them, or name a new or empty folder with --data/,
    );
  }
  assert.match(project.succeed("stop", "--data", "mine"), /not running/);
  assert.match(project.run("reset", "--yes", "--data", "mine").output, /left alone/);
  assert.deepEqual([project.changed(), readdirSync(project.at("mine"))], [[], ["cluster.json", "lock-3"]]);
});

test("an empty .gitignore is a file of the user's", (context) => {
  const project = openProject(context);
  project.plant("mine/.gitignore", "file", "");
  assert.match(project.run("start", "--data", "mine").output, /not a cluster's, such as \.gitignore/);
  project.run("reset", "--yes", "--data", "mine");
  assert.deepEqual(project.changed(), []);
});

test("the default place stays azimuth-data when the project's ./data is gone, and a reset deletes all of it", async (context) => {
  const project = openProject(context);
  project.plant("data", "file");
  await project.start("--single-process", "--regions", "us-east-1,us-west-2");
  project.remove(["data"]);
  project.succeed("import", "people.jsonl", "People", "--key", "id");
  const { endpoint, credentials } = JSON.parse(project.succeed("start", "--json"));
  const client = new DynamoDBClient({ endpoint, credentials, region: "us-east-1" });
  await client.send(new CreateBackupCommand({ TableName: "People", BackupName: "first" }));
  await until("the backup is archived", () =>
    project.files("azimuth-data/archive").some((path) => path.includes("/whole-")),
  );
  writeFileSync(project.at("azimuth-data/tls/mine.pem"), project.succeed("certificate"));
  assert.deepEqual(untracked(project, "azimuth-data"), []);
  assert.match(
    project.succeed("reset", "--yes"),
    /^Deleted \S+azimuth-data: tables, items, backups, the console's history, credentials and logs\.\n$/,
  );
  assert.deepEqual(readdirSync(project.folder).toSorted(), [".git", "linked", "people.jsonl"]);
});

test("a prepared folder is taken and ignored by Git, and a node's other disk is emptied but stays linked", async (context) => {
  const project = openProject(context);
  project.plant("data/.gitkeep", "file", "");
  mkdirSync(project.at("disk"));
  symlinkSync(project.at("disk"), project.at("data/node-2"));
  await project.start("--single-process");
  assert.ok(existsSync(project.at("disk/log/identity.json")));
  assert.deepEqual(untracked(project, "data"), []);
  project.succeed("reset", "--yes");
  assert.deepEqual([project.files("data"), project.files("disk")], [["data/.gitkeep", "data/node-2"], []]);
});

test("a ./data that Git keeps for the project's later files is not taken", async (context) => {
  const project = openProject(context);
  project.plant("data/.gitkeep", "file", "");
  await project.start("--in-memory");
  project.plant("data/orders.csv");
  assert.deepEqual(untracked(project, "data"), ["data/.gitkeep", "data/orders.csv"]);
  assert.ok(existsSync(project.at("azimuth-data/cluster.json")));
});

test("a start names a tls folder that has only the user's files, and keeps them", async (context) => {
  const project = openProject(context);
  await project.start("--in-memory");
  project.succeed("stop");
  rmSync(project.at("data/tls"), { recursive: true });
  project.plant("data/tls/my.pem");
  const { status, output } = project.run("start", "--in-memory");
  assert.equal(status, 2, output);
  assert.match(output, /^\S+tls has files, but no certificates of a cluster; move them and start again\.\n$/);
  assert.deepEqual(project.changed(), []);
});

const lookAlikes = [
  "price-tables.json",
  "lock-1-design.md",
  "logs/agent-smith.log",
  "logs/node-1-notes.log",
  "logs/console.log.md",
  "tls/authority-list.pem",
  "node-1/rocksdb-notes/a.md",
  "node-20-build/log/a.txt",
].map((name) => `data/${name}`);

for (const hasIgnoreFile of [false, true]) {
  test(`an adopted folder ${hasIgnoreFile ? "with" : "without"} a .gitignore hides its keys, and keeps other files`, async (context) => {
    const project = openProject(context);
    await adopt(project);
    if (hasIgnoreFile) project.plant("data/.gitignore", "file", "*.tmp\n");
    for (const name of lookAlikes) project.plant(name);
    await project.start("--single-process");
    // A log with the very name of a router's stays hidden.
    const own = [
      ...besideCluster.filter((name) => name !== "logs/router-7.log").map((name) => `data/${name}`),
      ...lookAlikes,
    ];
    const seen = untracked(project, "data");
    assert.deepEqual(
      own.filter((path) => !seen.includes(path)),
      [],
    );
    const exposed = seen.filter((path) => !own.includes(path));
    assert.deepEqual(hasIgnoreFile ? exposed.filter((path) => /^data.(node-|tls)/.test(path)) : exposed, []);
    project.remove(lookAlikes);
    assert.equal(project.succeed("export", "People", "-").split("\n")[0], '{"id":"alice"}');
    const [, secret] = /aws_secret_access_key = (\S+)/.exec(readFileSync(project.at("data/credentials"), "utf8"))!;
    assert.match(project.succeed("env"), new RegExp(secret!.replaceAll("+", "\\+")));
    execFileSync("git", ["add", "data"], { cwd: project.folder });
    const added = execFileSync("git", ["diff", "--cached", "--text"], { cwd: project.folder, encoding: "latin1" });
    assert.deepEqual(
      [added.includes(secret!), added.includes("PRIVATE KEY"), added.includes("own data/logs/app.log")],
      [false, false, true],
    );
    assert.match(project.succeed("reset", "--yes"), /^Deleted the cluster in .* Your other files were kept: /);
    assert.deepEqual(project.changed(), []);
    const left = project.files("data").filter((path) => path !== "data/.gitignore");
    assert.deepEqual(left.toSorted(), besideCluster.map((name) => `data/${name}`).toSorted());
  });
}

test("the user's credentials and archive survive starts in memory, and a first start with a key", async (context) => {
  const project = openProject(context);
  await adopt(project, "--in-memory", "--no-auth");
  project.remove(besideCluster.filter((name) => name.startsWith("node-")).map((name) => `data/${name}`));
  for (const name of ["node-1", "node-17"]) rmSync(project.at(`data/${name}`), { recursive: true });
  project.plant("data/credentials", "file", awsCredentials);
  for (let starts = 0; starts < 2; starts++) {
    assert.match(await project.start("--in-memory"), /stored in +data\/\.azimuth\/credentials/);
    project.succeed("import", "people.jsonl", "People", "--key", "id");
    project.succeed("stop");
  }
  project.succeed("reset", "--yes");
  assert.deepEqual([project.changed(), existsSync(project.at("data/.azimuth"))], [[], false]);
});
