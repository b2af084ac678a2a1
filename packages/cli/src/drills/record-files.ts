// Reads and writes the files of `azimuth drill record`. The commands in the written drill come from the command line or
// from --service-from, and never from the recording.
import { accessSync, constants, mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, parse as parsePath, relative, resolve } from "node:path";
import { excessOfYaml } from "@azimuth/runs/file/yaml-limits.ts";
import { CommandSecrets } from "@azimuth/drills/run/record/command-secrets.ts";
import { harText, readHar } from "@azimuth/drills/run/record/har.ts";
import { drillText, type DrillHead } from "@azimuth/drills/run/record/journey-text.ts";
import type { Recorded } from "@azimuth/drills/run/record/recording.ts";
import { describeCredential } from "@azimuth/drills/run/record/rehearsal-report.ts";
import { sealed, unsealed } from "@azimuth/drills/run/record/sealed-recording.ts";
import { remainingSteps, type Draft } from "@azimuth/drills/run/record/steps.ts";
import { checkOutput, entryAt, explained, writeOutput } from "@azimuth/foundation/disk/real-own-files.ts";
import { fileBytesMax } from "@azimuth/foundation/real-input-file.ts";
import { startupMsDefault, type ServiceSpec } from "@azimuth/zonal-service/spec.ts";
import { parse as parseYaml } from "yaml";
import type { CommandContext } from "../context.ts";
import { projectSecrets, withoutProjectSecrets } from "../project-secrets.ts";
import { readTextFile } from "../read-file.ts";
import type { RunAll } from "./run-all.ts";
import type { RunDrill } from "./run-drill.ts";

/** `file` is the drill file to write. */
export interface RecordDrill extends RunDrill, Pick<RunAll, "options"> {
  readonly har: string | undefined;
  readonly origin: string | undefined;
  readonly listen: number | undefined;
  readonly force: boolean;
}

export interface Output {
  /** Returns what each variable of the file must hold. Without any step it writes nothing, and returns undefined. */
  write(draft: Draft, state: { readonly isRehearsed: boolean }): ReadonlyMap<string, string> | undefined;
}

type Fields = Readonly<Record<string, object | undefined>>;

export const reviewAdvice =
  "Read this file before you commit it. Its literal values are as recorded, and may include unrecognized credentials.";

/** Throws an OutputError if the file cannot or must not be written. */
export async function openOutput(context: CommandContext, command: RecordDrill, service: ServiceSpec): Promise<Output> {
  const [{ file, force, serviceFrom }, { folder }] = [command, context.invocation];
  const path = resolve(folder, file);
  const isAsked = !force && entryAt(path)?.isDirectory() === false;
  let mayOverwrite = force || (isAsked && /^y/i.test((await context.ask?.(`Overwrite ${file}? [y/N] `)) ?? ""));
  const output = () =>
    ({
      path,
      replaces: mayOverwrite ? "anything" : "nothing",
      shown: file,
      remedy: "name another file, or give --force",
    }) as const;
  checkOutput(output());
  explained(output(), () => accessSync(dirname(path), constants.W_OK));
  const base =
    serviceFrom === undefined
      ? {}
      : (parseYaml(readTextFile(resolve(folder, serviceFrom), serviceFrom, fileBytesMax.drill)) as Fields);
  const secrets = new CommandSecrets({ isWindows: process.platform === "win32", given: projectSecrets(context) });
  return {
    write(draft, { isRehearsed }) {
      const remark = isRehearsed ? "docs/reference/journeys.md describes the fields." : "It has not been rehearsed.";
      const head = secrets.removeFromHead(headOf(base, command, service, draft.sticky.chosen > 0));
      for (;;) {
        const journeys = draft.journeys.map(remainingSteps);
        const last = journeys.flat().at(-1);
        if (last === undefined) return undefined;
        const { text, useByVariable } = drillText(draft.index, journeys, head);
        const whole = `# \`azimuth drill record\` wrote this file. ${remark}\n# ${reviewAdvice}\n${text}`;
        last.omission = isRehearsed ? excessOfYaml(whole) : undefined;
        if (last.omission !== undefined) continue;
        writeOutput(output(), withoutProjectSecrets(context, "drill.yaml", whole));
        mayOverwrite = true;
        return new Map([
          ...secrets.descriptionByVariable,
          ...[...useByVariable].map(([variable, use]) => [variable, describeCredential(use)] as const),
        ]);
      }
    },
  };
}

function headOf(base: Fields, command: RecordDrill, service: ServiceSpec, isSticky: boolean): DrillHead {
  const { name = "", run, compose, ready, startupMs } = service;
  const services = base["services"] as Fields | undefined;
  const given = (services?.[name] ?? base["service"]) as Fields | undefined;
  const front = {
    ...(startupMs !== startupMsDefault && { startup: `${startupMs / 1_000}s` }),
    ...given,
    run,
    compose,
    ready,
    ...(compose === undefined && { port: undefined }),
    url: undefined,
    ...((isSticky || service.balancer.sticky) && { balancer: { ...given?.["balancer"], sticky: true } }),
  };
  const { to, rate, timeout, retries, settle } = (base["traffic"] as Fields | undefined) ?? {};
  return {
    name: parsePath(command.file).name,
    setup: command.setup ?? base["setup"],
    globalTables: base["globalTables"],
    ...(services === undefined ? { service: front } : { services: { ...services, [name]: front } }),
    traffic: { to, rate, timeout, retries, settle },
  };
}

export function readHarFile(context: CommandContext, file: string, asked: string | undefined): readonly Recorded[] {
  const { invocation, print, warn } = context;
  const text = readTextFile(resolve(invocation.folder, file), file, fileBytesMax.recording);
  const { origin, requests, otherOrigins } = readHar(text, { file, origin: asked });
  const others =
    otherOrigins.length === 0 ? "" : ` Other origins, such as ${otherOrigins[0]}, are ignored; --origin chooses one.`;
  print(`The requests to ${origin} in ${file} will be sent to the drill's own service.${others}\n`);
  const restored = unsealed(requests, projectSecrets(context));
  if (!restored.isComplete) {
    warn(`${file} was recorded with a secret that is now in no variable, command or .env file, and lacks its value.`);
  }
  return restored.requests;
}

/**
 * Saves a recording that did not become a rehearsed file. Of a container only the project's folder remains, so there
 * it gets a hidden folder of its own, apart from the reports that CI publishes.
 */
export function keepRecording(
  context: CommandContext,
  { composed }: Pick<RecordDrill, "composed">,
  requests: readonly Recorded[],
): void {
  const { warn, invocation } = context;
  try {
    const folder = mkdtempSync(join(composed === undefined ? tmpdir() : invocation.folder, ".azimuth-recording-"));
    const path = join(folder, "recording.har");
    writeFileSync(join(folder, ".gitignore"), "*\n");
    writeFileSync(path, harText(sealed(requests, projectSecrets(context))), { mode: 0o600 });
    const shown = composed === undefined ? path : relative(invocation.folder, path);
    warn(
      `The recording is kept, with the passwords that you typed. ` +
        `To use it, repeat the command with --force --har ${shown}`,
    );
  } catch (error) {
    // An exception would hide the reason why the rehearsal failed.
    warn(`The recording could not be kept: ${(error as Error).message}.`);
  }
}
