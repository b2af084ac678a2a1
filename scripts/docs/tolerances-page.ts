// Generates docs/reference/tolerances.md from the rules and the tolerances of fault search.
import { reviewed, tolerances } from "@azimuth/explore/compare/tolerances.ts";
import { raceRules, type RaceRule } from "@azimuth/explore/judge/race-rules.ts";
import { rules, type Rule } from "@azimuth/explore/judge/rules.ts";
import { code, page, prose, table } from "./markdown.ts";

export function tolerancesPage(): string {
  const others = Object.entries(tolerances).filter(
    ([name]) => ![...rules, ...raceRules].some((rule) => rule.name === name),
  );
  return page("Rules and tolerances of fault search", "tools/explore/src/judge/rules.ts", [
    "A tolerance lets a run of [fault search](../guides/search.md) differ from the clean runs without being a " +
      "finding. The reports list every tolerance that applied. No rule depends on your source text, on the name of " +
      "a table or an attribute, or on your own words in the output.",
    "## Rules",
    "The first rule that applies decides, and a run to which none applies has passed. A suite that is searched with " +
      "`--one-at-a-time` or `--check` has the rules for scripts.",
    table(
      ["rule", "for", "condition", "result"],
      rules.map((rule) => [code(rule.name), rule.only ? `${rule.only}s` : "both", rule.when, resultText(rule)]),
    ),
    "## Races",
    "A [race](../guides/search.md#find-races) is judged by its interleaved run and its serial run.",
    table(
      ["rule", "condition", "result"],
      raceRules.map((rule) => [code(rule.name), rule.when, resultText(rule)]),
    ),
    "## Other tolerances",
    "These apply while runs are compared or confirmed.",
    table(
      ["name", "meaning"],
      others.map(([name, text]) => [
        code(name),
        prose(reviewed.includes(name) ? `${text} It is listed for review.` : text),
      ]),
    ),
    "`random-values` covers items and output. It does not cover a plain word such as `null` in place of an id, a " +
      "stored time that is hours from the others, or in a script the old value after a failed write.",
    "## Versions",
    "A numeric attribute is a version if the program's conditions use it in one of two ways:",
    "- **Optimistic locking.** A write requires the old number and adds 1, and the number protects a change to " +
      "another attribute that is not a timestamp.\n- **Fencing.** A conditional write adds 1, and a later write " +
      "stores the result on the condition that it is the highest, or checks that it is unchanged.",
    "`--version-attribute` declares another version, such as a count of attempts. `--exact-attribute` does the " +
      "opposite, for a business counter that also serves as the lock.",
    "## Output",
    "The last 5,000 lines of standard output are compared as a multiset. In a line with a random value, only the " +
      "other words count, and not its punctuation. If only numbers differ, the search makes a run in which the call " +
      "is merely slow. A number that changes there too is a duration, and is masked.",
    "## Test suites",
    "A command is a test suite if its executable is a known test runner or a build tool's `test` command, or if one " +
      "of its processes runs a runner that has an adapter. `--suite` and `--script` override that.",
    "A failure quotes the injected error if it has the words `injected by Azimuth`, DynamoDB's name for the error, " +
      "or the runtime's words for a broken connection. In Python, any exception from the call's connection counts.",
  ]);
}

function resultText({ outcome, continues }: Pick<RaceRule, "outcome"> & Pick<Rule, "continues">): string {
  switch (outcome.result) {
    case "suspect":
      return "finding";
    case "set-aside":
      if (reviewed.includes(outcome.tolerance)) return "listed for review";
      return continues ? "tolerated; later rules still apply" : "tolerated";
    case "clean-failure":
      return "clean failure";
    case "untested":
      return "untested";
    case "passed":
      return "passed";
  }
}
