// Runs `azimuth init`: inspects the project, writes the settings file, and reports the source of each setting. What it
// finds is a guess from the text of the project's files, which the user can correct in the settings file.
import { existsSync } from "node:fs";
import { join } from "node:path";
import { checkOutput, entryAt, writeOutput, type Output } from "@azimuth/foundation/disk/real-own-files.ts";
import { commandText } from "@azimuth/harness/programs/program.ts";
import type { CommandContext } from "../context.ts";
import type { Invocation } from "../invocation.ts";
import { settingsFileNames, settingsSchemaPath } from "../settings/settings-flags.ts";
import { findCiJob } from "./ci-job.ts";
import { findEmulators, findJestDynamoDb, findMoto, proposeLocalStack, sdkMockWarning } from "./emulators.ts";
import { findEndpointVariables } from "./endpoint-variables.ts";
import { findFixedPorts } from "./fixed-port.ts";
import { findMakeJob } from "./make-job.ts";
import { withoutUnusedJest } from "./package-scripts.ts";
import { projectLimits, readProject, type Project } from "./project-files.ts";
import { settingLine, settingsText, type Proposal, type ProposedSetting } from "./proposal.ts";
import { proposeTables } from "./table-files.ts";
import { proposeCommand } from "./test-command.ts";
import { proposeVariables, type TestJob } from "./test-job.ts";
import { findToxJob } from "./tox-job.ts";

export interface InitCommand {
  readonly force: boolean;
  readonly dryRun: boolean;
  readonly command: string | readonly string[] | undefined;
}

const anyAccessKey: ProposedSetting = {
  name: "no-auth",
  value: true,
  reason: "Tests that were written for an emulator often use made-up access keys.",
};

const anyEndpoint: ProposedSetting = {
  name: "redirect",
  value: true,
  reason: "DynamoDB calls go to Azimuth, whichever local endpoint they name.",
};

export async function runInit({ invocation, print, warn }: CommandContext, input: InitCommand): Promise<void> {
  const { folder } = invocation;
  const file = settingsFileNames.find((name) => entryAt(join(folder, name))) ?? settingsFileNames[0];
  const output: Output = {
    path: join(folder, file),
    replaces: input.force ? "anything" : "nothing",
    shown: file,
    remedy: "use --dry-run to see a new one, or --force to replace it",
  };
  if (!input.dryRun) checkOutput(output);
  const project = readProject(folder);
  const mockWarning = sdkMockWarning(project);
  if (mockWarning !== undefined) warn(mockWarning);
  const proposal = await inspect(project, input);
  // The file is committed, so it names the schema only by a path that is the same on every machine.
  const schemaPath = `./node_modules/azimuth-db/${settingsSchemaPath}`;
  const text = settingsText(proposal.settings, existsSync(join(folder, schemaPath)) ? schemaPath : undefined);
  if (input.dryRun) return print(text);
  writeOutput(output, text);
  print(reportText(invocation, file, proposal));
}

async function inspect(whole: Project, { command }: InitCommand): Promise<Required<Proposal>> {
  const [tox, ci] = [findToxJob(whole), findCiJob(whole)];
  const ofCommand: Proposal =
    command === undefined
      ? proposeCommand(whole, { tox, ci })
      : { settings: [{ name: "command", value: command, reason: "This command was given to `azimuth init`." }] };
  const chosen = ofCommand.settings?.[0]?.value as InitCommand["command"];
  const project = withoutUnusedJest(whole, commandText(chosen ?? ""));
  const emulators = findEmulators(project);
  const parts: readonly Proposal[] = [
    ofCommand,
    ...proposeConnection(
      project,
      [tox, ci, findMakeJob(project)].filter((job) => job !== undefined),
      emulators.isOwn,
    ),
    { settings: [anyEndpoint, anyAccessKey], notes: notesOnProject(project) },
    await proposeTables(project, chosen),
    emulators,
  ];
  return {
    settings: parts.flatMap(({ settings = [] }) => settings),
    notes: parts.flatMap(({ notes = [] }) => notes),
    steps: parts.flatMap(({ steps = [] }) => steps),
  };
}

function proposeConnection(project: Project, jobs: readonly TestJob[], hasOwnEmulator: boolean): readonly Proposal[] {
  // An emulator of the tests' own could not listen on the cluster's port.
  const [fixed, ...others] = hasOwnEmulator ? [] : findFixedPorts(project);
  const settings = findEndpointVariables(project).filter(
    ({ value }) => !hasOwnEmulator || !Object.values(value).includes("{port}"),
  );
  if (fixed !== undefined) settings.unshift({ name: "port", value: fixed.port, reason: `${fixed.place} names it.` });
  const preset = fixed && findJestDynamoDb(project);
  if (preset !== undefined) {
    const reason = `The Jest preset of ${preset.place} waits for status 400, and then starts no DynamoDB Local.`;
    settings.unshift({ name: "reject-get", value: true, reason });
  }
  const moto = findMoto(project);
  const taken = settings.flatMap(({ name, value }) => (name === "env" ? Object.keys(value) : []));
  const variables = proposeVariables(jobs, taken, moto === undefined);
  if (moto === undefined) {
    const notes = others.map(({ port, place }) => `${place} names port ${port}. Change \`port\` if the tests use it.`);
    return [{ settings, notes }, variables, hasOwnEmulator ? {} : proposeLocalStack(project, fixed?.port)];
  }
  // An endpoint of the application's own would take its other services away from moto.
  const unused = settings.map((setting) => `Tests without moto may need ${settingLine(setting)}. ${setting.reason}`);
  const routes = "DynamoDB calls will go to Azimuth, and the rest to moto";
  // Only moto 5 has mock_aws. The other decorators also exist in versions that cannot send calls to the cluster.
  if (moto.value === "mock_aws") return [{ notes: [`${moto.place} uses moto. ${routes}.`, ...unused] }, variables];
  const notes = [`${moto.place} uses moto. ${routes}, if its version is 4 or newer.`, ...unused];
  const steps = ["Check the version of moto. With moto 3 or older, DynamoDB calls stay in moto and get no faults."];
  return [{ notes, steps }, variables];
}

function notesOnProject({ files, isComplete }: Project): readonly string[] {
  const limits = `${projectLimits.entriesMax} files or ${projectLimits.bytesMax >> 20} MB`;
  if (!isComplete) return [`The search stopped at its limit of ${limits}. Run it in the folder of one package.`];
  return files.some(({ mentionsDynamoDb }) => mentionsDynamoDb) ? [] : ["No file in this folder mentions DynamoDB."];
}

function reportText(invocation: Invocation, file: string, { settings, notes, steps }: Required<Proposal>): string {
  const program = settings.some(({ name }) => name === "command") ? "" : " -- YOUR TEST COMMAND";
  const blocks = {
    [`Wrote ${file}:`]: settings.flatMap((setting) => [settingLine(setting), `    ${setting.reason}`]),
    "Also found:": notes.map((note) => `- ${note}`),
    "Before the first run:": steps.map((step) => `- ${step}`),
    "Next, run the tests, and then search them for bugs:": ["run", "explore"].map(
      (name) => invocation.line(name, invocation.defaultData) + program,
    ),
  };
  return Object.entries(blocks)
    .filter(([, lines]) => lines.length > 0)
    .map(([heading, lines]) => `${[heading, ...lines].join("\n  ")}\n`)
    .join("\n");
}
