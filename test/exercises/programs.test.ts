// Every starter fails its check for the reason that its exercise teaches, and every solution passes, in both languages.
// The files are those that `exercise new` and `exercise solution` give a student.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, test } from "node:test";
import { extensions, programText } from "@azimuth/cli/exercises/exercise-files.ts";
import type { ExerciseName } from "@azimuth/harness/exercise-catalog.ts";
import { studentFolder } from "./exercise-command.ts";

const hasBoto3 = spawnSync("python3", ["-c", "import boto3"], { stdio: "ignore" }).status === 0;

/** The longest check comes first. */
const failures: Readonly<Record<ExerciseName, RegExp>> = {
  "order-service": /had not replied after 14 s.*\n +Faults: the endpoint accepts the request and never responds\n/,
  "stream-consumer": /The total of shop-\w+ is \d+, but its sales add up to \d+\.\n +Faults: duplicate-records\n/,
  seat: /replied "sold" instead of "taken".*\n +Faults: none\n/,
  lease: /The body of the report is late-\w+\. It must be text-.*\n +Faults: interleave\n/,
  payment: /The balances are \d+ and \d+\. After one payment.*\n +Faults: lost-response\n/,
  "unique-name": /replied "registered" instead of "taken".*\n +Faults: stale-read\n/,
  "paged-report": /replied "total \d+ \d+" instead of "total 15 \d+".*\n +Faults: short-page\n/,
  "bulk-import": /12 of \d+ rows are missing or wrong.*\n +Faults: partial-batch\n/,
};

describe("the programs of the exercises", { concurrency: 2 }, () => {
  for (const [name, failure] of Object.entries(failures) as [ExerciseName, RegExp][]) {
    for (const language of ["python", "javascript"] as const) {
      const options = { timeout: 600_000, skip: language === "python" && !hasBoto3 && "it needs python3 with boto3" };
      test(`${name} in ${language}: the starter fails, and the solution passes`, options, async (context) => {
        const { folder, exercise } = studentFolder(context);
        const report = (): string => readFileSync(join(folder, "exercise-reports", `${name}.xml`), "utf8");
        assert.equal((await exercise("new", name, "--language", language)).code, 0);

        const starter = await exercise("check", name);
        assert.equal(starter.code, 1, starter.output);
        assert.match(starter.output, failure);
        assert.match(report(), /<failure message="[^"]+">[^]*What happened/);

        writeFileSync(join(folder, name, `main.${extensions[language]}`), programText(name, language, "solution"));
        const solution = await exercise("check", name);
        assert.equal(solution.code, 0, solution.output);
        assert.match(report(), /failures="0" skipped="0"/);
        context.diagnostic([starter, solution].map(({ output }) => /^The exercise .*/m.exec(output)?.[0]).join(" "));
      });
    }
  }
});
