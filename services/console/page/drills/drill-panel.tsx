// The controls and the verdict of the latest drill on the Cluster page.
import { useState } from "preact/hooks";
import type { DrillView } from "../../src/drill-view.ts";
import { isGuest } from "../client.ts";
import type { Picture } from "../cluster/picture.ts";
import { hasResults, ProblemList, ScenarioTable } from "./drill-results.tsx";
import { FindingList, RunningDrill, StartForm } from "./drill.tsx";
import { outcomeOf, reportLink } from "./outcomes.ts";
import { ServiceDrill } from "./service-drill.tsx";
import { useStarter, type Starter } from "./start-drill.tsx";
import "./drills.css";

const openVerdictMs = 600_000;

export function DrillPanel({ picture }: { readonly picture: Picture }) {
  const starter = useStarter(picture);
  // A drill of the command line may have a service that no runner can drill.
  const isOnService = picture.runner !== undefined || (picture.hasService && picture.drill?.results !== undefined);
  const Shown = isOnService ? ServiceDrill : ClusterDrill;
  return <div id="drill">{!isGuest() && <Shown starter={starter} />}</div>;
}

function ClusterDrill({ starter }: { readonly starter: Starter }) {
  const { drill, seenFaults, outsideFaults, at, isImpaired } = starter.picture;
  if (drill?.outcome === null) return <RunningDrill drill={drill} picture={starter.picture} />;
  // A pass says nothing about a cluster that has failed since. The Drills page still has it.
  const isOutdated = isImpaired || [...seenFaults, ...outsideFaults].some(({ since }) => since > (drill?.until ?? at));
  return (
    <>
      {drill !== null && !(drill.outcome === "passed" && isOutdated) && (
        <Verdict key={drill.id} drill={drill} now={at} />
      )}
      <StartForm starter={starter} />
    </>
  );
}

function Verdict({ drill, now }: { readonly drill: DrillView; readonly now: number }) {
  // The findings push the timeline off the screen. A terminal has already shown those of its own drill, and an old
  // verdict may be from before a restart.
  const [isOpen] = useState(() => drill.source !== "command line" && now - endOf(drill) < openVerdictMs);
  const { tone, words } = outcomeOf(drill);
  return (
    <div class={`verdict ${tone}`} role="status">
      <details open={isOpen}>
        <summary>
          <h3>{`${drill.name}: ${words.toLowerCase()}`}</h3>
          {drill.results && ` (${[drill.results.service, drill.results.headline].filter(Boolean).join(": ")})`}
        </summary>
        {hasResults(drill) && (
          <div class="drill-results">
            <ProblemList drill={drill} isBrief />
            <ScenarioTable drill={drill} />
          </div>
        )}
        {!drill.results?.scenarios.length && <FindingList drill={drill} />}
        <p>
          <a href={reportLink(drill.id)} target="_blank">
            Open the full report
          </a>
        </p>
      </details>
    </div>
  );
}

/** Estimates when a drill ended. Stages that overlap make the time later. */
function endOf({ began, stages }: DrillView): number {
  return stages.reduce((sum, { elapsedMs }) => sum + elapsedMs, began);
}
