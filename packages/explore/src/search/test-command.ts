// Recognises a command line that starts a test runner. Only the executable and its subcommand count, so the names of
// the user's files and the arguments of a script cannot turn the script into a test suite.
import { commandText, type CommandLine } from "@azimuth/harness/programs/program.ts";

/** What may precede the executable: variables, and tools that start another one. */
const launchers =
  /^(\w+=\S*|env|npx|bunx|(npm|pnpm|bundle) exec|(uv|poetry|pipenv|pdm|hatch|coverage) run|python[\d.]* -m|-\S+)\s+/;
const runners = [
  /^((yarn|pnpm) )?(pytest|py\.test|unittest|vitest|jest|mocha|ava|rspec|phpunit)( |$)/,
  /^(npm|pnpm|yarn|bun|deno|go|cargo|dotnet)( -\S+)*( run)? test\b/,
  /^(mvnw?|gradlew?)( \S+)* (\S*:)?(test|verify)( |$)/,
  /^(node|tsx)( (--import|--require|--loader|-r) \S+| -\S+)* --test( |$)/,
  /^node( -\S+)* \S*node_modules\/(\.bin\/)?(vitest|jest|mocha|ava)\b/,
];

export function startsTestRunner(command: CommandLine): boolean {
  const lines = typeof command === "string" ? command.split(/&&|\|\||[;|\n]/) : [commandText(command)];
  return lines.some((line) => runners.some((runner) => runner.test(withoutLaunchers(line.trim()))));
}

function withoutLaunchers(line: string): string {
  const withoutFolder = line.replace(/^(['"]).*?([^/'"]+)\1|^[^\s=]*\//, "$2");
  return launchers.test(withoutFolder) ? withoutLaunchers(withoutFolder.replace(launchers, "")) : withoutFolder;
}
