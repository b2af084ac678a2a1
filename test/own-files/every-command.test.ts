// Runs every command in a project that is full of files with tempting names, and finds each of them unchanged. A command
// runs with its first example, unless `wordsByCommand` has better words, so a new one joins without being listed. The
// names are not listed either: a command runs again for each file that it has written, with one of the user's in its
// place. AZIMUTH_SEED chooses the kinds of those entries.
import assert from "node:assert/strict";
import { cpSync, readdirSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { createSeededRandom } from "@azimuth/foundation/random.ts";
import { commandSet } from "../../packages/cli/src/commands/all-commands.ts";
import { root } from "../../scripts/source-files.ts";
import { besideCluster, kinds, UserProject } from "./user-project.ts";

const seed = Number(process.env["AZIMUTH_SEED"] ?? 1);
const random = createSeededRandom(seed);
const project = new UserProject();
const directory = "azimuth-data";
const tables = "--tables tables.json";

interface Use {
  readonly line: string;
  /** The output of a command that does not exit with 0. */
  readonly ends?: RegExp;
  /** The written files that later commands read, from the folder `kept`. */
  readonly keeps?: readonly string[];
  /** Whether the command was asked to update the file that it writes, and a link leads to that file. */
  readonly updates?: string;
}

const noRegion = /region/;
/** These run first, in this order. */
const wordsByCommand: Readonly<Record<string, readonly (string | Use)[]>> = {
  import: [{ line: "music.csv Music --key Artist", ends: /1 row skipped/ }],
  export: ["Music out.csv", "Music out.jsonl.gz"],
  replicate: [{ line: "Music --to data --once", ends: /cluster/ }],
  // These need an item on node-2, which it lacks for a while after `wipe`.
  corrupt: ["node-2"],
  "fault corrupt": ["node-2"],
  events: [""],
  logs: ["-n 5"],
  env: [""],
  completion: ["bash"],
  split: [{ line: "999", ends: /999/ }],
  "add-node": ["--zone az-1"],
  drain: ["node-18"],
  "remove-node": ["node-18"],
  encrypt: ["--key-file cluster.key"],
  recover: [{ line: "--from data/archive", ends: /no backup/ }],
  "pause-replication": [{ line: "us-west-2", ends: noRegion }],
  "replication-lag": [{ line: "us-west-2 --ms 5", ends: noRegion }],
  "fault pause-replication": [{ line: "us-west-2", ends: noRegion }],
  "fault replication-lag": [{ line: "us-west-2 --ms 5", ends: noRegion }],
  "drill run": [
    { line: "short.yaml --requests", ends: /Report: /, keeps: ["short.history.gz", "short.json"] },
    { line: "varied.yaml", ends: /Report: / },
  ],
  "drill judge": [{ line: "kept/short.history.gz --reports drill-reports", ends: /Report: / }],
  "drill compare": ["kept/short.json kept/short.json"],
  "drill limit": [{ line: "short.yaml --vary load.kv=10..11", ends: /Report: / }],
  "drill all": [{ line: `--service-from shop.yaml ${tables} --only calls`, ends: /Report: / }],
  "drill record": [`--service-from shop.yaml ${tables} --har visit.har`],
  "drill observe": [{ line: "--for 1s", ends: /Report: / }],
  "drill mystery": ["--seed 7", "--end"],
  simulate: ["varied.yaml --requests", "lease --copy"],
  run: ["-- node --version"],
  "exercise check": [{ line: "payment -- node --version", ends: /Report: / }],
  explore: [
    { line: `${tables} --faults errors -- node server.mjs 1`, ends: /Reports: / },
    {
      line: `${tables} --faults errors --junit results.xml --accept -- node server.mjs 1`,
      ends: /Reports: /,
      updates: "azimuth-accepted.json",
    },
  ],
};
const last = ["stop", "reset"];

before(async () => {
  cpSync(join(import.meta.dirname, "project"), project.folder, { recursive: true });
  symlinkSync(join(root, "node_modules"), project.at("node_modules"));
  for (const name of readdirSync(project.folder)) project.watch(name);
  const inData = [...besideCluster, "credentials", "cluster.json", "lock-3", "logs/agent.log", "tls/authority.pem"];
  const others = [
    "credentials",
    "drill-reports/notes.md",
    "drill-reports/all/notes.txt",
    "explore-reports/README",
    "out.csv.part",
  ];
  for (const path of [...inData.map((name) => `data/${name}`), ...others])
    project.plant(path, random.pick(kinds.slice(0, 3)));
  assert.match(await project.start(), new RegExp(`stored in +${directory}/credentials`));
  for (const name of besideCluster) project.plant(`${directory}/${name}`, random.pick(kinds.slice(0, 2)));
});
after(() => project.close());

const names = commandSet.commands.map(({ name }) => name);
for (const name of new Set([
  ...Object.keys(wordsByCommand),
  ...names.filter((each) => !last.includes(each)),
  ...last,
])) {
  test(`${name} changes no file of the project (AZIMUTH_SEED=${seed})`, async () => {
    const { examples } = commandSet.commands.find((command) => command.name === name) ?? assert.fail("no such command");
    const example = examples[0]![0].replace(`azimuth ${name}`, "").replace(/ [>|] .*/, "");
    for (const use of wordsByCommand[name] ?? [example])
      tryCommand(name, typeof use === "string" ? { line: use } : use);
    const isFault = name.startsWith("fault ") || names.includes(`fault ${name}`);
    if (!isFault || name === "stop") return;
    project.succeed("heal");
    await project.untilReplicated();
  });
}

test("the reset has left none of the cluster's files", () => {
  const planted = besideCluster.map((name) => `${directory}/${name}`);
  assert.deepEqual(project.files(directory).toSorted(), [...planted, `${directory}/.gitignore`].toSorted());
});

function tryCommand(name: string, { line, ends, keeps = [], updates }: Use): void {
  const words = [...`${name} ${line}`.matchAll(/'([^']*)'|\S+/g)].map(([word, quoted]) => quoted ?? word);
  const existing = new Set(project.files());
  const written = () => project.files().filter((path) => !existing.has(path) && !path.startsWith(`${directory}/`));
  const { status, output } = project.run(...words);
  if (ends === undefined) assert.equal(status, 0, `${words.join(" ")}: give it words that work here.\n${output}`);
  else assert.match(output, ends);
  assert.deepEqual(project.changed(), [], output);
  // The cluster needs its key from now on.
  if (name === "encrypt") return project.watch("cluster.key");
  const outputs = written().filter((path) => !path.includes(".azimuth/"));
  for (const file of keeps) cpSync(project.at(`drill-reports/${file}`), project.at(`kept/${file}`));
  for (const file of keeps) existing.add(`kept/${file}`);
  project.remove(written());
  for (const path of outputs) {
    const kind = path === updates ? "file" : random.pick(kinds);
    const planted = project.plant(path, kind);
    const again = project.run(...words).output;
    assert.deepEqual(project.changed(), [], `a ${kind} at ${path}\n${again}`);
    assert.doesNotMatch(again, /^\s+at .*:\d+:\d+/m);
    project.remove([...planted, path, ...written()]);
  }
}
