// A difference can be intended, so each report of one states what it assumes and how to accept it.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { ExploreFinding, ExploreReport } from "../src/explore-types.ts";
import { exploreHtml } from "../src/report/explore-html.ts";
import { exploreSarif } from "../src/report/explore-sarif.ts";
import { findingText } from "../src/report/explore-text.ts";
import { racePairs, searchRaces, type RacePair } from "./race-samples.ts";
import { search } from "./simulated-suite.ts";

const options = { colour: false, replayCommand: String, folder: "", isFile: () => true };

function assertAssumes(report: ExploreReport, assumption: RegExp): void {
  const finding = report.findings[0] ?? assert.fail("no finding");
  const sarif = JSON.stringify(exploreSarif(report, options));
  for (const text of [findingText(finding, options), exploreHtml(report, options), sarif]) {
    assert.match(text.replaceAll(/\s+/g, " "), new RegExp(`Assumes.*${assumption.source}.*with --accept`));
  }
  const others: readonly Partial<ExploreFinding>[] = [{ level: "violation" }, { isAccepted: true }];
  for (const other of others) assert.doesNotMatch(findingText({ ...finding, ...other }, options), /--accept/);
}

test("a write whose error is ignored may be best-effort", async () => {
  const report = await search(
    {
      async "a.js audit"(at) {
        await at(1)
          .update("SET #n = :1", undefined, "b")
          .catch(() => undefined);
        const { Item } = await at().call("GetItem", { Key: { id: { S: "b" } }, ConsistentRead: true });
        assert.ok(JSON.stringify(Item).includes('"n"'));
      },
    },
    { faults: ["errors"] },
  );
  assertAssumes(report, /best-effort/);
});

test("a race may be prevented by a lock outside DynamoDB", async () => {
  const { run, result } = racePairs.find(({ finding }) => finding?.[0] === "lost-update") as RacePair;
  const report = await searchRaces({ form: "test", tests: [[[(store, id) => run(store, id, false), result]]] });
  assertAssumes(report, /a lock or a queue outside DynamoDB/);
});
