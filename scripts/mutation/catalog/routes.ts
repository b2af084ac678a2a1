// Mutations of the checks of a service's responses, items and causes. See mutations.ts.
import type { Mutation } from "../mutation.ts";

const checks = "tools/drills/src/measure/routes";
const users = "tools/drills/src/measure/users";
const traffic = "tools/zonal-service/src/traffic";
const scripted = "tools/drills/test/route-checks.test.ts";
const virtual = "tools/drills/test/service-users.test.ts";

type Row = readonly [name: string, file: string, from: string, to: string, judgedBy: string];

const rows: readonly Row[] = [
  [
    "overlook a list that is empty",
    `${checks}/differences.ts`,
    "isEmptied || isShorter",
    "false",
    "tools/drills/test/differences.test.ts",
  ],
  [
    "call a value wrong that has changed permanently",
    `${checks}/check-responses.ts`,
    "runs.some((run) => run.isLasting)",
    "false",
    scripted,
  ],
  [
    "accuse a response that no call explains",
    `${checks}/check-responses.ts`,
    "explain(context, first.request, aftermathMs) !== undefined",
    "first !== undefined",
    scripted,
  ],
  [
    "blame the faults for what also happens without them",
    `${checks}/runs.ts`,
    "othersPerCalmRun * (runs.length - impaired.length)",
    "0 * othersPerCalmRun",
    scripted,
  ],
  ["overlook a second item", `${checks}/item-states.ts`, "items.length !== count", "items.length < count", scripted],
  ["overlook a missing item", `${checks}/item-states.ts`, "items.length !== count", "items.length > count", scripted],
  [
    "overlook an id that a shared item has twice",
    `${checks}/item-states.ts`,
    "(found > occurrences || (",
    "(false || (",
    scripted,
  ],
  [
    "call an item changed that a worker has not finished",
    `${checks}/item-states.ts`,
    "applied.length < writesMin",
    "writesMin < 0",
    scripted,
  ],
  ["accuse a repeated POST", `${checks}/judge-deviations.ts`, "if (mayBeRepeated(member))", "if (false)", scripted],
  [
    "accuse a worker that is still making progress",
    `${checks}/check-items.ts`,
    "!isWaiting(member)",
    "member !== undefined",
    scripted,
  ],
  [
    "call an item lost that a later request has deleted",
    `${checks}/check-items.ts`,
    "if (traced.isOvertaken(trace))",
    "if (false)",
    scripted,
  ],
  [
    "judge requests whose writes were not recorded",
    `${checks}/check-items.ts`,
    "overlaps(blind, span)",
    "false",
    scripted,
  ],
  [
    "trace no id that only a response has",
    `${traffic}/operations.ts`,
    "if (isRead) return { ...request, response };",
    "return { ...request, response };",
    scripted,
  ],
  ["take a 307 for an acknowledgement", `${traffic}/operations.ts`, "status === 307 || ", "", scripted],
  [
    "call a one-time read lost",
    `${checks}/verification.ts`,
    "if (isConsuming && own.some(isKept))",
    "if (false)",
    virtual,
  ],
  [
    "believe the one instance that has a request",
    `${checks}/verification.ts`,
    "denials.length === 0 ?",
    "true ?",
    virtual,
  ],
  ["call other content lost", `${checks}/verification.ts`, "different.length > 0", "false", virtual],
  [
    "pass an instance that never returns",
    `${users}/absent-instances.ts`,
    "absent.length > absentAt",
    "0 > absentAt",
    virtual,
  ],
  ["see no failover", `${users}/failovers.ts`, "< failoverFailuresMin", "< Infinity", virtual],
  [
    "pass a drill with findings about routes",
    "tools/drills/src/judge/user-assertions.ts",
    "totalOf(errors) <= allowed",
    "allowed >= 0",
    virtual,
  ],
];

export const mutationsOfRoutes: readonly Mutation[] = rows.map(([name, file, from, to, judgedBy]) => ({
  name: `routes: ${name}`,
  file,
  from,
  to,
  judgedBy,
  outOfSight: "the simulator runs no drills",
}));
