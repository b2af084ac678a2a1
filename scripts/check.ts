// npm run check: runs the type checks, the linter, the formatters, the layer check and tidy.ts concurrently, and
// reports the duration of each. Types are also checked against a browser's library for the two pages. The linters and
// formatters that npm does not install run if they are present; with --no-skip a missing one is a failure. Findings are
// printed first, and the last line is the result.
import { spawn, spawnSync } from "node:child_process";
import { globSync } from "node:fs";
import { join } from "node:path";
import { spawnArguments } from "@azimuth/harness/programs/real-executables.ts";
import { isAvailable, listFormatters } from "./formatters.ts";
import { root, sourceFiles } from "./source-files.ts";

interface Step {
  readonly name: string;
  readonly command: string;
  readonly words: readonly string[];
  /** Whether the command lists unformatted files. gofmt then succeeds, so any output counts as a failure. */
  readonly isFormatter?: boolean;
}

const bin = (name: string): string => join(root, "node_modules", ".bin", name);
const script = (name: string): Step => ({
  name,
  command: process.execPath,
  words: ["--disable-warning=ExperimentalWarning", join(root, "scripts", name)],
});

/** The compiler runs incrementally, so the next check covers only the files that an edit affects. */
const types = (name: string, folder: string): Step => {
  const cache = join(root, "node_modules", ".cache", `${name}.tsbuildinfo`);
  return { name, command: bin("tsc"), words: ["--noEmit", "--incremental", "--tsBuildInfoFile", cache, "-p", folder] };
};

const pythonFiles = sourceFiles()
  .map(({ path }) => path)
  .filter((path) => path.endsWith(".py"));
const workflows = globSync("{.github/workflows,examples/github}/*.yml", { cwd: root });
const ciScripts = globSync([".ci/*", "deploy/compose/*"], { cwd: root }).filter((path) => !path.includes(".", 1));
/** mypy needs pytest's types, so it runs in the interpreter that has them. */
const linters = [
  { name: "ruff", command: "ruff", words: ["check", "--quiet", ...pythonFiles], probe: ["--version"], needs: "ruff" },
  {
    name: "mypy",
    command: "python3",
    words: ["-m", "mypy", ...pythonFiles],
    probe: ["-c", "import mypy, pytest"],
    needs: "python3 with mypy and pytest",
  },
  { name: "actions", command: "actionlint", words: workflows, probe: ["--version"], needs: "actionlint" },
  { name: "shell", command: "shellcheck", words: ciScripts, probe: ["--version"], needs: "shellcheck" },
];
const optionalSteps = [
  ...linters.map((step) => ({
    ...step,
    isPresent: spawnSync(step.command, step.probe, { stdio: "ignore" }).status === 0,
  })),
  ...listFormatters().map((formatter) => {
    const { language, command, check } = formatter;
    return {
      name: `format of ${language}`,
      command,
      words: check,
      isFormatter: true,
      needs: command,
      isPresent: isAvailable(formatter),
    };
  }),
];
const skipped = process.argv.includes("--no-skip") ? [] : optionalSteps.filter(({ isPresent }) => !isPresent);

const steps: readonly Step[] = [
  types("types", root),
  types("page", join(root, "services", "console")),
  types("lab", join(root, "tools", "lab")),
  { name: "lint", command: bin("oxlint"), words: ["--deny-warnings", "--quiet"] },
  { ...script("check-layers.ts"), name: "layers" },
  { ...script("tidy.ts"), name: "tidy" },
  ...optionalSteps.filter((step) => !skipped.includes(step)),
];

const outcomes = await Promise.all(steps.map(run));
const failed = outcomes.filter(({ ok }) => !ok);
for (const { output } of failed) process.stdout.write(`${output.trimEnd()}\n\n`);
if (outcomes.some(({ ok }, index) => !ok && steps[index]?.isFormatter)) {
  process.stdout.write("`npm run format` formats the files.\n\n");
}
for (const { name, ok, seconds } of outcomes) {
  process.stdout.write(`${ok ? "ok    " : "FAILED"} ${name.padEnd(20)} ${seconds.toFixed(1)} s\n`);
}
for (const { name, needs } of skipped) process.stdout.write(`skip   ${name.padEnd(20)} it needs ${needs}\n`);
process.stdout.write(`check: ${outcomes.length - failed.length} passed, ${failed.length} failed\n`);
process.exitCode = failed.length === 0 ? 0 : 1;

function run(step: Step): Promise<{ name: string; ok: boolean; output: string; seconds: number }> {
  const began = performance.now();
  return new Promise((resolve) => {
    const { file, words, windowsVerbatimArguments } = spawnArguments([step.command, ...step.words], root, process.env);
    const child = spawn(file, words, { cwd: root, stdio: ["ignore", "pipe", "pipe"], windowsVerbatimArguments });
    let output = "";
    child.stdout.on("data", (chunk) => (output += chunk));
    child.stderr.on("data", (chunk) => (output += chunk));
    const finish = (ok: boolean): void =>
      resolve({ name: step.name, ok, output, seconds: (performance.now() - began) / 1000 });
    child.once("error", (error) => {
      output += error.message;
      finish(false);
    });
    child.once("close", (code) => finish(code === 0 && !(step.isFormatter === true && output !== "")));
  });
}
