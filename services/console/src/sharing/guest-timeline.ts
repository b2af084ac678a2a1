// What the guest login gets of faults, events, traffic and signals. No sentence is searched for keys: one that can
// quote a key is written again from its facts, or replaced by the event's `guestSentence`.
import { loggedSentence } from "@azimuth/cluster/events/describe-event.ts";
import type { LiveFault } from "@azimuth/drills/run/service/live-report.ts";
import type { CurrentFault, Fault } from "@azimuth/faults/fault.ts";
import { describeFault, nameOf } from "@azimuth/faults/fault-names.ts";
import { namesKeys, withKeysHidden, type KeyFilter } from "@azimuth/faults/key-filter.ts";
import {
  deserializeFault,
  effectMember,
  type SerializedFault,
  type SerializedRecord,
} from "@azimuth/faults/legacy-names.ts";
import type { OutsideFault } from "@azimuth/faults/outside-fault.ts";
import type { SeenOperations } from "@azimuth/operator/operations/operation.ts";
import type { FaultsReply } from "@azimuth/operator/send-fault.ts";
import type { ClusterHistory, ClusterNow } from "../cluster-watch.ts";
import type { LoggedEvent, SeenFault } from "../event-log.ts";
import type { SignalsView } from "../signals/signal-watch.ts";
import { guestIncident } from "./guest-incident.ts";
import { guestStatus, hashOf, hiddenRange } from "./guest-status.ts";
import { dictionary, hidden, only, unfiltered, type Projection } from "./projection.ts";

type ListedFault = Pick<SerializedRecord<CurrentFault>, "fault" | "since">;

const parameters: Projection<SerializedFault> = only(
  [
    "kind target from oneWay silent part table operation caller effect",
    effectMember,
    "percent shareOf nth times attempts seed ms jitterMs rampUpMs rampDownMs",
  ],
  // The description of a prefix already ends with "…".
  { key: () => "…", sortKey: () => "…", keyPrefix: () => "" },
);
const faultRules = {
  fault: parameters,
  // The id has the keys too. Its replacement has the start, so that two faults for different keys stay distinct.
  id: (id: string, listed: ListedFault) => rewritten(listed, (fault) => `${nameOf(fault)} ${listed.since}`) ?? id,
};
const describedRules = {
  ...faultRules,
  sentence: (sentence: string, listed: ListedFault) => rewritten(listed, describeFault) ?? sentence,
};
const seenFault: Projection<SeenFault> = only("processes since ended", describedRules);
const serviceFault: Projection<LiveFault> = only("sentence since ended");
const second = "from answered failed retries medianMs p99Ms longestMs";

export const guestFaults: Projection<FaultsReply> = only("problems", {
  faults: only("processes since until", faultRules),
  damage: hidden,
});

export const guestOutsideFault: Projection<OutsideFault> = only(
  "id cause processes zone splitFrom sentence since ended hasRestarted",
);

export const guestEvent: Projection<LoggedEvent> = only(
  [
    "id at tone kind cause operation target node zone region table partition child from to peer via",
    "term previous voters count ms peersMs durationMs seconds entries bySnapshot bytes limitBytes load",
  ],
  {
    sentence: (_, event) => sentenceOf(event),
    guestSentence: hidden,
    token: hashOf,
    keyRange: hiddenRange,
    limit: only("readUnits writeUnits"),
  },
);

export const guestNow: Projection<ClusterNow> = only("trafficReadAt", {
  status: guestStatus,
  faults: only("processes since until", describedRules),
  seenFaults: seenFault,
  outsideFaults: guestOutsideFault,
  serviceFaults: serviceFault,
  events: guestEvent,
  traffic: only(second),
  // The findings of a drill quote requests.
  drill: { instead: null },
  runner: hidden,
  service: only("", { members: only("name zone state isRemoved isBackend"), seconds: only(second) }),
  incident: guestIncident,
});

export const guestHistory: Projection<ClusterHistory> = only("from to", {
  faults: seenFault,
  events: guestEvent,
  outsideFaults: guestOutsideFault,
  serviceFaults: serviceFault,
  traffic: only(second),
  users: only(second),
});

export const guestOperations: Projection<SeenOperations> = only("now", {
  operations: only("id change target since ended state reason", { waits: only("since ended reason") }),
});

export const guestSignals: Projection<SignalsView> = only("at times regions windowNote", {
  panels: only("id group title description unit states isMatrix", {
    series: only("name values", { labels: dictionary }),
  }),
  alerts: only("name place zone summary start end", { labels: dictionary }),
  runbook: unfiltered,
});

/** Returns the text for a fault without its keys, or undefined if it names none. */
function rewritten({ fault }: ListedFault, write: (fault: Fault) => string): string | undefined {
  return namesKeys(fault as KeyFilter) ? write(withKeysHidden(deserializeFault<Fault>(fault))) : undefined;
}

function sentenceOf(event: LoggedEvent): string {
  if (event.guestSentence !== undefined) return event.guestSentence;
  if (event.kind !== "split" || event.keyRange === undefined) return event.sentence;
  return `${event.region === undefined ? "" : `${event.region}: `}${loggedSentence(event)}`;
}
