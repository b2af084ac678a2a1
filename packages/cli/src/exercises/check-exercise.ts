// Runs `azimuth exercise check`: finds the student's program, prints the result of each scenario as the grader reaches
// it, and writes the JUnit report.
import { spawnSync } from "node:child_process";
import { basename, join } from "node:path";
import { concealed } from "@azimuth/drills/evidence/conceal.ts";
import { gradeJunit, gradeText, resultText } from "@azimuth/explore/exercises/grade-report.ts";
import { grade } from "@azimuth/explore/exercises/grade.ts";
import { checkOutput, writeOutput } from "@azimuth/foundation/disk/real-own-files.ts";
import { exerciseNames, type ExerciseName } from "@azimuth/harness/exercise-catalog.ts";
import { commandText, type CommandLine, type ProgramSpec } from "@azimuth/harness/programs/program.ts";
import { Ending } from "@azimuth/harness/sleep.ts";
import { CommandError } from "../command-error.ts";
import type { CommandContext } from "../context.ts";
import { realExploreDeps } from "../explore/real-explore-deps.ts";
import { checkProgram } from "../launcher/guarded-program.ts";
import { projectSecrets, withoutProjectSecrets } from "../project-secrets.ts";
import { onInterrupt } from "../terminal/on-interrupt.ts";
import { extensions, findStudentFolder } from "./exercise-files.ts";
import { reportOutput } from "./report-output.ts";
import { realGradeDeps } from "./grade-deps.ts";

export interface CheckExercise {
  /** Undefined for the exercise that the current folder is named after. */
  readonly name: ExerciseName | undefined;
  /** Undefined for the file that `exercise new` has written. */
  readonly command: CommandLine | undefined;
  readonly keepsGoing: boolean;
  readonly junit: string | undefined;
}

const exitCodes = { passed: 0, failed: 1, none: 2 } as const;
/** The names under which Python 3 is installed on Linux, macOS and Windows. */
const pythonNames = ["python3", "python", "py"];

/** Returns the exit code. */
export async function checkExercise(context: CommandContext, check: CheckExercise): Promise<number> {
  const { invocation, environment, print, warn, colour } = context;
  const { folder } = invocation;
  const name = check.name ?? exerciseNames.find((each) => each === basename(folder));
  if (name === undefined) throw new CommandError(`Name the exercise to check: ${exerciseNames.join(", ")}.`);
  const program =
    check.command === undefined ? findProgram(context, name) : { command: check.command, folder, environment };
  checkProgram(context, program.command, false);
  const report = reportOutput(invocation, check.junit ?? join("exercise-reports", `${name}.xml`), "--junit");
  checkOutput(report);
  const secrets = projectSecrets(context, { commands: [program.command] });
  print(`Checking ${name}: ${secrets.removeFrom(commandText(program.command))}\n`);
  const [real, stopping] = [realExploreDeps(environment), new Ending()];
  const removeHandlers = onInterrupt(() => stopping.end());
  const result = await grade(realGradeDeps(real, stopping), {
    name,
    program,
    keepsGoing: check.keepsGoing,
    onResult: (each) => print(resultText(concealed(each, secrets), colour)),
  }).finally(removeHandlers);
  for (const each of result.results) if (each.kind === "skipped") print(resultText(each, colour));
  if (result.error !== undefined) warn(result.error);
  print(gradeText(result));
  writeOutput(report, withoutProjectSecrets(context, "grade.xml", gradeJunit(concealed(result, secrets))));
  print(`Report: ${report.shown}\n`);
  return exitCodes[result.outcome];
}

function findProgram({ invocation, environment }: CommandContext, name: ExerciseName): ProgramSpec {
  const student = findStudentFolder(invocation.folder, name);
  if (student === undefined) {
    const begin = invocation.line(`exercise new ${name}`, invocation.defaultData);
    throw new CommandError(
      `There is no folder ${name} here. Go to the folder that has it, begin with ` +
        `\`${begin}\`, or give your program's command after --.`,
    );
  }
  const { folder, languages } = student;
  const [file, other] = languages.map((language) => `main.${extensions[language]}`);
  if (file === undefined || other !== undefined) {
    const found = file === undefined ? "neither main.py nor main.mjs" : "both main.py and main.mjs";
    throw new CommandError(`${invocation.shown(folder)} has ${found}, so give your program's command after --.`);
  }
  if (file.endsWith(extensions.javascript)) return { command: [process.execPath, file], folder, environment };
  const probe = ["-c", "import importlib.util, sys; sys.exit(importlib.util.find_spec('boto3') is None)"];
  const python = pythonNames.find((each) => spawnSync(each, probe, { env: environment, stdio: "ignore" }).status === 0);
  if (python !== undefined) return { command: [python, file], folder, environment };
  throw new CommandError(
    "No Python with boto3 is on the PATH: run `pip install boto3`, or give the command " +
      "after --. Without Python, as in Azimuth's container, begin with `exercise new --language javascript`.",
  );
}
