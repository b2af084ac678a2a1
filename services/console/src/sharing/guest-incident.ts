// What the guest login gets of a mystery incident. A debrief names no keys, apart from the findings of its check.
import { checkTexts } from "../incident/debrief.ts";
import type { Choice, EndedView, IncidentView, RunningView } from "../incident/incident-view.ts";
import { only, type Projection } from "./projection.ts";

const choice: Projection<Choice> = only("name label placeCount places unmetNeed");
const running: Projection<RunningView> = only(
  "state seed began declarations ownAlertsFrom ownSignalsFrom clients areClientsAffected",
  {
    hints: only("at text"),
    causes: choice,
    mitigations: choice,
    answers: only("cause where text"),
    actions: only("name place at ended error isRefused waitsFor resumed movedUntil text"),
  },
);

export const guestDebrief: Projection<EndedView> = only("state id began", {
  // The drill's report quotes requests, and the check repeats its findings.
  report: { instead: null },
  debrief: only("name description seed grade recovery mitigation notes phases", {
    check: only("outcome", { text: (text, { outcome }) => (outcome === null ? text : checkTexts[outcome]) }),
    faults: only("title sentences"),
    actions: only("title sentences outcome"),
    times: only("label ms text"),
    timeline: only("at text"),
  }),
});

export function guestIncident(view: IncidentView): IncidentView {
  if (view.state === "none") return { state: "none" };
  return view.state === "running" ? running(view) : guestDebrief(view);
}
