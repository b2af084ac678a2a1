// Checks the assertions that need the cluster or a command. The history keeps their results.
import type { ServiceClient } from "@azimuth/runs/loads/service-client.ts";
import { failed, oneRun, resultOf } from "@azimuth/runs/measures/checked-assertion.ts";
import type { AssertionResult } from "../../evidence/assertion-result.ts";
import type { Assertion } from "../../spec/drill.ts";
import type { DrillDeps } from "../drill-deps.ts";
import { plainRow, sameRows } from "./plain-rows.ts";

/** Runs an assertion that needs the cluster or a command. */
export async function runAssertion(
  assertion: Extract<Assertion, { readonly kind: "query" | "command" }>,
  client: ServiceClient,
  runCommand: DrillDeps["runCommand"],
): Promise<AssertionResult> {
  if (assertion.kind === "query") return checkQuery(assertion, client);
  const name = `\`${assertion.command}\` succeeds`;
  if (runCommand === undefined) return failed(name, "commands run only in `azimuth drill run`");
  const { exitCode, output } = await runCommand(assertion.command);
  const actual = `exit code ${exitCode}${exitCode === 0 || output === "" ? "" : `: ${output}`}`;
  return resultOf(name, exitCode === 0, actual, oneRun);
}

async function checkQuery(
  { statement, rows }: Extract<Assertion, { readonly kind: "query" }>,
  client: ServiceClient,
): Promise<AssertionResult> {
  const name = `${statement} returns ${JSON.stringify(rows)}`;
  const found: unknown[] = [];
  let NextToken: unknown;
  do {
    const input = { Statement: statement, ConsistentRead: true, ...(NextToken === undefined ? {} : { NextToken }) };
    const response = await client.call("ExecuteStatement", input);
    if (response.kind !== "ok") {
      return failed(name, response.kind === "refused" ? response.message : response.reason);
    }
    found.push(...((response.body["Items"] ?? []) as readonly object[]).map(plainRow));
    NextToken = response.body["NextToken"];
  } while (NextToken !== undefined);
  // A query that must return nothing has been tested by running it.
  const examined = found.length === 0 ? oneRun : { count: found.length, unit: "row" };
  return resultOf(name, sameRows(rows, found), JSON.stringify(found).slice(0, 500), examined);
}
