// Tests which files `npm test` selects, and how it reports results.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { listTestFiles, longFiles, parts, selectFiles } from "../run-tests/selection.ts";
import { root } from "../source-files.ts";

const files = listTestFiles();
const { NODE_TEST_CONTEXT: _context, ...env } = process.env;
const node = (...words: string[]) => spawnSync(process.execPath, ["--no-warnings", ...words], { cwd: root, encoding: "utf8", env });

test("a plain run omits exactly the long files, and --all or a word selects them", () => {
  assert.deepEqual(selectFiles(files, { words: [], all: false }).omitted, longFiles.toSorted());
  const { parallel, serial } = selectFiles(files, { words: [], all: true });
  assert.deepEqual([...parallel, ...serial].toSorted(), files);
  assert.deepEqual(selectFiles(files, { words: ["cluster/power-cuts"], all: false }).serial, ["test/cluster/power-cuts.test.ts"]);
});

test("the long files start before the others that run in parallel", () => {
  const given = ["packages/raft/test/a.test.ts", "test/documents/documents.test.ts"];
  assert.deepEqual(selectFiles(given, { words: [], all: true }).parallel, given.toReversed());
});

test("--quick selects the tests of changed packages and the changed test files", () => {
  const changedPaths = ["packages/placement/src/ring.ts", "test/cluster/faults.test.ts", "README.md"];
  assert.deepEqual(selectFiles(files, { words: [], all: false, changedPaths }), {
    parallel: files.filter((path) => path.startsWith("packages/placement/")), serial: ["test/cluster/faults.test.ts"], omitted: [],
  });
});

test("the parts contain each file once, and no CPU-bound file depends on real time", () => {
  const [cpuBound = [], ...others] = parts.map((part) => selectFiles(files, { words: [], all: true, part }))
    .map(({ parallel, serial }) => [...parallel, ...serial]);
  assert.deepEqual([...cpuBound, ...others.flat()].toSorted(), files);
  assert.ok(cpuBound.includes("test/simulation/corpus.test.ts"));
  const realTimeUse = /\btimeout: \d|setTimeout|real-clock|performance\.now|Date\.now/;
  assert.deepEqual(cpuBound.filter((path) => realTimeUse.test(readFileSync(join(root, path), "utf8"))), []);
  assert.equal(node("scripts/test.ts", "--part", "fast").stderr, "azimuth: --part must be one of cpu-bound, real-time, sdks.\n");
});

test("a test whose tools are missing is skipped with the reason, and fails with --no-skip", () => {
  const options = { cwd: root, encoding: "utf8", env: { ...env, PATH: "" } } as const;
  const withoutTools = (...flags: string[]) => spawnSync(process.execPath, ["scripts/test.ts", "sdks/go-client", ...flags], options);
  assert.match(withoutTools().stdout, /Skipped \d+: it needs network namespaces and Go\n.*\n0 passed, 0 failed/);
  assert.equal(withoutTools("--no-skip").status, 1);
});

test("--help prints the usage, and an unknown option is an error", () => {
  assert.match(node("scripts/test.ts", "--help").stdout, /^Usage: npm test/);
  const { status, stderr } = node("scripts/test.ts", "--quik");
  assert.deepEqual([status, stderr], [2, "azimuth: Unknown option '--quik'; `npm test -- --help` lists the options.\n"]);
});

test("only a file with a failure shows its output, and a file that cannot load is a failure", (t) => {
  const folder = mkdtempSync(join(tmpdir(), "azimuth-runner-"));
  t.after(() => rmSync(folder, { recursive: true }));
  const paths = Object.entries({
    good: 'console.log("quiet"); test("a", () => {}); test("b", { skip: "no reason" }, () => {});' +
      'test.describe("d", { skip: "no tool" }, () => test("e", () => {}));',
    bad: 'console.log("seed 7"); test("c", () => { throw new Error("wrong"); });',
    broken: 'throw new Error("cannot load");',
  }).map(([name, code]) => {
    writeFileSync(join(folder, `${name}.test.ts`), `import { test } from "node:test"; ${code}`);
    return join(folder, `${name}.test.ts`);
  });
  const main = join(folder, "main.mjs");
  writeFileSync(main, `import { Progress } from "${import.meta.resolve("../run-tests/progress.ts")}";
    import { TestRun } from "${import.meta.resolve("../run-tests/run-files.ts")}";
    const progress = new Progress(3);
    await new TestRun(progress, false).runFiles(${JSON.stringify(paths)}, 2);
    console.log(JSON.stringify(progress.tally));`);
  const { stdout } = node(main);
  assert.match(stdout, /seed 7\nFAILED c /);
  assert.match(stdout, /cannot load/);
  assert.doesNotMatch(stdout, /quiet/);
  assert.match(stdout, /\{"files":3,"passed":1,"failed":2,"skipped":2\}/);
});
