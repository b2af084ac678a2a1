// Prepares a history for being judged by the assertions of another drill than the one that ran.
import { isDeepStrictEqual } from "node:util";
import { untested } from "@azimuth/runs/measures/checked-assertion.ts";
import type { History } from "../evidence/history.ts";
import { isAlarmAssertion, type Drill } from "../spec/drill.ts";

/** Only a running drill can watch an alarm, so a new assertion about one is untested. */
export function withDrill(history: History, drill: Drill): History {
  const unwatched = drill.assertions
    .filter(isAlarmAssertion)
    .filter((assertion) => !history.drill.assertions.some((own) => isDeepStrictEqual(own, assertion)))
    .map(({ name }) => untested(`the alarm ${name}`, "the drill did not watch it"));
  return { ...history, drill, alarms: [...(history.alarms ?? []), ...unwatched] };
}
