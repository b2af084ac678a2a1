// The Incident page. The console runs the incident and keeps its state (src/incident), so all visitors share one, and
// a reload loses nothing. #incident shows the running incident or the latest debrief, and #incident/ID an earlier one.
import { useLayoutEffect } from "preact/hooks";
import type { PageProps } from "../cluster-state.ts";
import { Signals } from "../signals/signals.tsx";
import { Debrief, DebriefList, LinkedDebrief } from "./debrief.tsx";
import { IncidentControls } from "./incident-controls.tsx";
import { StartForm } from "./start-form.tsx";
import "./incident.css";

export function IncidentPage({ route: { name: id }, picture: { incident, at } }: PageProps) {
  const isRunning = incident.state === "running";
  // The running incident and the debriefs replace each other, and all have their main parts at the top.
  useLayoutEffect(() => void scrollTo(0, 0), [isRunning, id]);
  return (
    <div id="incident-page" class="view">
      {id === "" ? "debrief" in incident && <Debrief view={incident} /> : <LinkedDebrief id={id} />}
      {!isRunning && <StartForm isHealing={incident.state === "healing"} />}
      {/* The list would reveal an incident whose seed has been played before. */}
      {!isRunning && <DebriefList />}
      {isRunning && id === "" && (
        <div key={incident.began} id="incident-running" class="view">
          <IncidentControls incident={incident} now={at} />
          <Signals id="incident-signals" incident={incident} />
        </div>
      )}
    </div>
  );
}
