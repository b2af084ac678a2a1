// The translation of DynamoDB Local's command lines. test/compose/check-dynamodb-local.ts runs them in containers.
import assert from "node:assert/strict";
import { test } from "node:test";
import { parseCommandLine } from "@azimuth/cli/command-line.ts";
import { parseLocalArguments, startLines } from "../dynamodb-local/arguments.ts";

const parse = (line: string) => parseLocalArguments(line.split(" "));

test("a command line of DynamoDB Local becomes the options of a cluster that accepts any key", () => {
  const { flags } = parse(
    "-Xmx1G -jar ./DynamoDBLocal.jar -sharedDb true -inMemory -port 8003 -delayTransientStatuses --tables t.yaml",
  );
  const command = parseCommandLine(["serve", ...flags]);
  assert.ok(command.kind === "serve");
  assert.partialDeepStrictEqual(command.launch.options, {
    port: 8003,
    auth: false,
    shared: true,
    rejectGet: true,
    inMemory: true,
    reads: "latest",
    tables: ["t.yaml"],
  });
  assert.notEqual(command.launch.options.tableWait, false, "-delayTransientStatuses does not delay new tables");
});

test("options need no jar before them, and may have two dashes or an equals sign", () => {
  assert.deepEqual(parse("--sharedDb -dbPath=./data -cors *").options, { sharedDb: true, dbPath: "./data", cors: "*" });
  assert.deepEqual(parse("-cors https://app.example.com").flags.slice(-2), [
    "--allow-origins",
    "https://app.example.com",
  ]);
});

test("a wrong command line is rejected with its cause", () => {
  assert.throws(() => parse("-inMemory -dbPath ."), /Give -inMemory or -dbPath, not both/);
  assert.throws(() => parse("-dbPath -sharedDb"), /-dbPath needs a value/);
  assert.throws(() => parse("-jar DynamoDBLocal.jar -shareDb"), /Unknown option -shareDb/);
});

test("the log names the origins that are served, after the label for which Testcontainers waits", () => {
  const logOf = (...words: string[]): string => startLines(parseLocalArguments(words).options, 8000);
  assert.match(logOf(), /^CorsParams:\tlocalhost$/m);
  assert.match(logOf("-cors", "*"), /^CorsParams:\t\*$/m);
});
