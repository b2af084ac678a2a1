// Runs the command line as the installed package does, whose default data directory is in the current folder.
import { runCommandLine } from "../../packages/cli/src/command-line.ts";
import { findInvocation } from "../../packages/cli/src/invocation.ts";
import { root } from "../../scripts/source-files.ts";

const environment = process.env;
process.exitCode = await runCommandLine(
  {
    invocation: findInvocation({ root, isCheckout: false, workingDirectory: process.cwd(), environment }),
    environment,
    print: (text) => void process.stdout.write(text),
    warn: (message) => void process.stderr.write(`${message}\n`),
    ask: undefined,
    colour: false,
    columns: undefined,
    now: () => Date.now(),
  },
  process.argv.slice(2),
);
