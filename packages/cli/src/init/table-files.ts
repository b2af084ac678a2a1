// Finds the files that define a project's tables. They are proposed only if the tests do not create tables, because
// CreateTable fails for a table that exists. A configuration in JavaScript is named, but never run.
import { join } from "node:path";
import { stringify } from "yaml";
import { commandText, type CommandLine } from "@azimuth/harness/programs/program.ts";
import { readTableFiles } from "@azimuth/harness/tables/real-table-files.ts";
import { tableFileKind } from "@azimuth/harness/tables/table-file-kind.ts";
import { TemplateError } from "@azimuth/harness/templates/document.ts";
import { lenientTableWarnings } from "@azimuth/local-cluster/lenient-tables.ts";
import { findLines, type LineMatch, type Project } from "./project-files.ts";
import type { Proposal, ProposedSetting } from "./proposal.ts";

/** A use of jest-dynalite or @shelf/jest-dynamodb, and not its version in package.json. */
const jestPreset = /["'`/](jest-dynalite|@shelf\/jest-dynamodb)(\/|["'`](?!\s*:))/;

export async function proposeTables({ folder, files }: Project, command: CommandLine | undefined): Promise<Proposal> {
  const tests = files.filter(({ isTest, isSource }) => isTest && isSource);
  const [preset] = findLines(files, jestPreset);
  const kinds = files.map(({ path, text }) => ({ path, kind: tableFileKind(path, Buffer.from(text)) }));
  const [byTest] = findLines(tests, /create_?table(command|withcontext|async)?\(/i);
  const creation = byTest ?? (kinds.some(({ kind }) => kind === "jest") ? preset : undefined);
  const settings: ProposedSetting[] = [];
  const notes: string[] = [];
  const steps: string[] = [];
  const defined = new Set<string>();
  let rejected: string | undefined;
  for (const { path, kind } of kinds) {
    if (kind === undefined) continue;
    if (kind === "jest" && preset !== undefined) {
      notes.push(`${path} is not in \`tables\`, because the Jest preset creates its tables.`);
      continue;
    }
    if (kind === "jest") {
      settings.push({ name: "tables", value: path, reason: "This file defines the tables of a Jest preset." });
      continue;
    }
    if (creation !== undefined) {
      notes.push(`${path} is not in \`tables\`, because the tests create tables (${creation.place}).`);
      continue;
    }
    try {
      const notify = (warning: string): void => void notes.push(warning.replaceAll(join(folder, "/"), ""));
      const tables = await readTableFiles([join(folder, path)], { notify });
      const names = tables.map(({ name }) => name);
      const repeated = names.find((name) => defined.has(name));
      if (repeated !== undefined) notes.push(`${path} is not in \`tables\`, because another file defines ${repeated}.`);
      if (repeated !== undefined || names.length === 0) continue;
      for (const name of names) defined.add(name);
      settings.push({ name: "tables", value: path, reason: `This file defines ${names.join(", ")}.` });
      if (lenientTableWarnings(tables).length > 0) rejected ??= path;
    } catch (error) {
      if (!(error instanceof TemplateError)) throw error;
      steps.push(`Add ${path} to \`tables\` once this is resolved: ${error.message.replace(join(folder, "/"), "")}`);
    }
  }
  if (rejected !== undefined) {
    const reason = `DynamoDB rejects a table of ${rejected}. Each run says why; correct it, and remove this setting.`;
    settings.push({ name: "lenient-tables", value: true, reason });
  }
  const [byCli] = findLines(files, /\bdynamodb\b.*\screate-table\b/);
  if (byCli !== undefined && creation === undefined && settings.length === 0) {
    steps.push(setupAdvice(byCli, command));
  }
  return { settings, notes, steps };
}

/** `setup` serves `explore` and drills. A plain `run` has none, so its own command begins with the script. */
function setupAdvice({ file, place }: LineMatch, command: CommandLine = "YOUR TEST COMMAND"): string {
  const setup = file.path.endsWith(".sh") ? commandText(["bash", file.path]) : "THAT COMMAND";
  const lines = [{ setup }, { run: { command: `${setup} && ${commandText(command)}` } }].flatMap((setting) =>
    stringify(setting, { lineWidth: 0 }).trimEnd().split("\n"),
  );
  return [`${place} creates a table with the AWS CLI. If the tests need it, add these settings:`, ...lines].join(
    "\n      ",
  );
}
