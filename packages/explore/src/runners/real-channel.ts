// Opens the folder through which a sandbox talks to the adapters of test runners (protocol.ts).
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseEvent } from "./messages.ts";
import type { AdapterContext, OpenAdapter, RunnerAdapter, TestChannel } from "./protocol.ts";
import { openGoAdapter } from "./real-go.ts";
import { lineReader } from "@azimuth/harness/programs/real-line-reader.ts";
import { openMavenAdapter } from "./real-maven.ts";
import { openResultFiles } from "./real-result-files.ts";

const openers: readonly OpenAdapter[] = [openGoAdapter, openMavenAdapter, openResultFiles];

export async function openTestChannel(context: Omit<AdapterContext, "folder">): Promise<TestChannel> {
  const folder = mkdtempSync(join(tmpdir(), "azimuth-tests-"));
  const close = (): void => rmSync(folder, { recursive: true, force: true });
  const adapters: RunnerAdapter[] = [];
  try {
    for (const open of openers) adapters.push(await open({ ...context, folder }));
  } catch (error) {
    close();
    throw error;
  }
  const [eventsFile, selectionFile] = [join(folder, "events.jsonl"), join(folder, "selection.json")];
  let readLines = lineReader(eventsFile);
  return {
    folder, close,
    variables: Object.fromEntries(adapters.flatMap(({ variables = {} }) => Object.entries(variables))),
    prepare(selection) {
      writeFileSync(eventsFile, "");
      readLines = lineReader(eventsFile);
      if (selection === undefined) rmSync(selectionFile, { force: true });
      else writeFileSync(selectionFile, JSON.stringify(selection));
      for (const adapter of adapters) adapter.prepare?.(selection);
    },
    poll: (hasExited) => [
      ...readLines().flatMap((line) => parseEvent(line) ?? []),
      ...adapters.flatMap((adapter) => adapter.poll?.(hasExited) ?? []),
    ],
  };
}
