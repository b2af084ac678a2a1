// A Query or a Scan may end early and return a cursor. A program that neither follows the cursor nor passes it on to
// its user sees only a part of the items.
import { ignoredPageFix } from "@azimuth/problems/advice/fixes.ts";
import { hasOneItem, isFiltered, namesWholeKey, startsAtCursor } from "@azimuth/problems/faults/pages.ts";
import { isAcknowledged, lacksOnlyContent, lastOf, type Sample } from "../../../evidence/samples/sample.ts";
import { changesOf } from "../../../measure/samples/compare-items.ts";
import { statusPath } from "../../../measure/samples/compare-responses.ts";
import { firstDifferencesOf, hasSurplusRows, type ComparedSample } from "../../../measure/samples/compared-sample.ts";
import { defineRule, type SampleDiagnosis } from "../../rule.ts";

defineRule({
  kind: "ignored-page",
  title: "The later pages of a result are ignored",
  severity: "wrong data",
  effect: "Wrong",
  evidence: "a page ended early, and the result lacked the rest",
  identity: "table",
  needsRecurrence: false,
  countsUnderOverload: true,
  recheckNeeds: [],
  ignoreTypes: ["ignored page"],
  fromSample: { "wrong after short page": ignoresCursor },
});

function ignoresCursor(compared: ComparedSample): SampleDiagnosis | undefined {
  const {
    sample,
    faulty: { call },
  } = compared;
  const followsCursor = sample.calls.some((seen) => startsAtCursor(seen.call));
  if (followsCursor && hasSurplusRows(compared)) return undefined;
  const leavesRestToUser = !followsCursor && passesCursorOn(compared);
  if (leavesRestToUser || !mayHaveSecondPage(compared)) return undefined;
  const cursor = call.operation === "ExecuteStatement" ? "NextToken" : "LastEvaluatedKey";
  return { subject: call.tableNames.toSorted(), fix: ignoredPageFix(cursor) };
}

/** The response may lack what the user looks for, because that is on the next page. */
function passesCursorOn(compared: ComparedSample): boolean {
  const { first, references } = compared;
  if (!isAcknowledged(first) && !lacksOnlyContent(first)) return false;
  const usualHeaders = references.flatMap((each) => Object.keys(lastOf(each).headers));
  const describesBody = (name: string): boolean => /^(content-|transfer-|vary)/.test(name);
  const hasNewHeader = Object.keys(first.headers).some((name) => !usualHeaders.includes(name) && !describesBody(name));
  const hasNewMember = firstDifferencesOf(compared).some((each) => each.kind === "added" || each.isUsuallyUnset);
  return hasNewHeader || hasNewMember;
}

/** A query that looks up one item never has a second page. One that filters, fills a list or drives a loop, may. */
function mayHaveSecondPage({ example, sample, references, isRepeated, differences, items }: ComparedSample): boolean {
  if (namesWholeKey(example.call)) return false;
  if (example.call.operation === "Scan" || isFiltered(example.call) || !hasOneItem(example.call)) return true;
  const hasOtherStatus = isRepeated || differences.some(({ path }) => path === statusPath);
  if (hasOtherStatus) return false;
  const fillsList = differences.some(({ isUsuallyList }) => isUsuallyList);
  const differsOnlyInItems = differences.length === 0 && items !== undefined;
  const deletesFewer = references.every((each) => countDeletions(sample) < countDeletions(each));
  return fillsList || (differsOnlyInItems && deletesFewer);
}

function countDeletions(sample: Sample): number {
  return changesOf(sample).filter(({ after }) => after === undefined).length;
}
