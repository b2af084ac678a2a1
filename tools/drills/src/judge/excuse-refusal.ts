// Keeps a service from being blamed for the guard's refusal of an outside host. Such a refusal can fail a request, and
// keep the program from making a call. It cannot change what the database does with the calls that it gets.
import { refusalDoubtText } from "@azimuth/harness/guard/outside-hosts.ts";
import type { CheckResults } from "../rules/rule.ts";
import type { Drill } from "../spec/drill.ts";
import type { FindingType } from "../spec/ignore-rules.ts";
import type { DrillVerdict } from "./drill-verdict.ts";
import type { UsersJudgment } from "./judge-users.ts";
import { checkRules, findProblems } from "./problems/find-problems.ts";

/** The findings that rest on a call which the program did not make. */
const omissions: readonly FindingType[] = ["retry failed its own condition", "left unprocessed"];

/** Judges a drill that has failed after a suspect refusal, by the results that no refusal can have caused. */
export function excuseRefusal(
  { assertions }: Drill,
  { evidence }: UsersJudgment,
  { findings: all, guarantees }: CheckResults,
): Pick<DrillVerdict, "outcome" | "why" | "gap"> & Required<Pick<DrillVerdict, "problems">> {
  const certain = all.filter(({ type }) => !omissions.includes(type));
  const allowed = Math.max(0, ...assertions.map((each) => (each.kind === "findings" ? each.max : 0)));
  const results = { assertions: [], findings: certain.length > allowed ? certain : [], guarantees };
  const ofDatabase = checkRules(evidence, results).filter(({ rule }) => rule.kind === "database");
  const problems = findProblems({ evidence, symptoms: [] }, results, ofDatabase);
  return problems.length === 0
    ? { outcome: "none", why: refusalDoubtText, problems }
    : { outcome: "failed", why: null, gap: { message: refusalDoubtText }, problems };
}
