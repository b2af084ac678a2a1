// Parses the words after `azimuth explore`. The command has its own flags and its own help, because several of them,
// such as --json FILE, mean something else for the other commands.
import { parseArgs } from "node:util";
import { parseDuration } from "@azimuth/drills/file/duration.ts";
import type { ExploreFaultKind, ExploreOptions } from "@azimuth/explore/explore-types.ts";

export type ExploreCommand =
  | { readonly kind: "explore-help" }
  | {
    readonly kind: "explore";
    readonly options: ExploreOptions & { readonly debug: boolean };
    readonly reports: string | undefined;
    readonly files: { readonly json?: string; readonly html?: string; readonly junit?: string };
  };

export const exploreHelp = `azimuth explore [FLAGS] -- COMMAND…

Runs COMMAND many times on a temporary cluster, each time with one fault at one DynamoDB call, and reports the runs
whose outcome differs from that of clean runs. docs/guides/explore.md has the details.

  --setup COMMAND       creates the tables and their first items; it runs once
  --check COMMAND       exits with 0 if the data is correct; it runs after each run
  --budget 2min         stops after this time, and lists the remaining faults as untested
  --jobs 1              runs at the same time, each on its own cluster
  --faults KIND,…       tries only these faults, for example lost-response,kill
  --timeout 30s         a run hangs if it has not exited this long after its fault
  --setup-each-run      runs the setup before every run, for programs that keep state in files

  --replay ID           repeats the run of one finding, with the command's input and output on this terminal
  --debug               with --replay: starts the command only once and without a time limit, for a debugger

  --accept              records the differences that are found, so that later searches report only new ones
  --accepted FILE       the file for that, instead of azimuth-accepted.json

  --reports DIR         the folder for explore.html, explore.json and explore.xml, instead of explore-reports
  --html FILE, --json FILE, --junit FILE
                        writes that report to FILE instead

Exit codes: 0 nothing found, 1 a violation (a failed check or a hang), 3 differences only, 2 the search could not run.

  azimuth explore --setup ./create-tables.sh --check ./books-balance.sh -- python checkout.py
  azimuth explore --budget 5min -- pytest -k checkout
`;

const text = { type: "string" } as const;
const flag = { type: "boolean" } as const;
const flags = {
  setup: text, check: text, budget: text, jobs: text, faults: text, timeout: text, "setup-each-run": flag,
  replay: text, debug: flag, accept: flag, accepted: text, reports: text, html: text, json: text, junit: text,
  help: { type: "boolean", short: "h" },
} as const;

/** Returns the command, or a sentence that says what is wrong. `program` are the words after `--`. */
export function parseExploreCommand(words: readonly string[], program: readonly string[]): ExploreCommand | string {
  let parsed;
  try {
    parsed = parseArgs({ args: [...words], options: flags, allowPositionals: true });
  } catch (error) {
    return `${(error as Error).message.split(/\.\s/)[0]}; \`azimuth explore --help\` lists the flags`;
  }
  const { values, positionals } = parsed;
  if (values.help === true) return { kind: "explore-help" };
  if (program.length === 0 || positionals.length > 0) {
    return "Put the command after two dashes: azimuth explore [FLAGS] -- python checkout.py";
  }
  const invalid = (["budget", "timeout"] as const).find((name) =>
    values[name] !== undefined && parseDuration(values[name]) === undefined);
  if (invalid !== undefined) return `--${invalid} takes a duration like 30s or 2min, not ${values[invalid]}`;
  if (values.debug === true && values.replay === undefined) return "--debug goes with --replay ID";
  const { setup, check, replay, accept, reports, html, json, junit } = values;
  return {
    kind: "explore", reports,
    files: Object.fromEntries(Object.entries({ html, json, junit }).filter(([, file]) => file !== undefined)),
    options: {
      command: commandOf(program), setup, check, replay, accept, acceptedFile: values.accepted,
      setupEachRun: values["setup-each-run"], debug: values.debug === true,
      budgetMs: parseDuration(values.budget), timeoutMs: parseDuration(values.timeout),
      jobs: values.jobs === undefined ? undefined : Number(values.jobs),
      faults: values.faults?.split(",").map((kind) => kind.trim() as ExploreFaultKind),
    },
  };
}

/** A single word with spaces in it, as in `-- "a && b"`, is a command line for the shell. */
export function commandOf(program: readonly string[]): string | readonly string[] {
  const [first = ""] = program;
  return program.length === 1 && /\s/.test(first) ? first : program;
}
