// The Cluster page: the diagram, the timeline with the drill's controls, the active faults and the events.
import { useLayoutEffect, useState } from "preact/hooks";
import type { PageProps } from "../cluster-state.ts";
import { ActionButton } from "../components/action-button.tsx";
import { DrillPanel } from "../drills/drill-panel.tsx";
import { navigate } from "../navigation.ts";
import { linkTo } from "../route.ts";
import { ActiveFaults } from "./active-faults.tsx";
import { Diagram } from "./diagram.tsx";
import { EventList } from "./events.tsx";
import { ProcessBox } from "./process-box.tsx";
import { Regions } from "./regions.tsx";
import { TargetDialog } from "./target-dialog.tsx";
import { Timeline } from "./timeline.tsx";
import "./service.css";
import "./low-screen.css";

export function OverviewPage({ picture }: PageProps) {
  const { regions, hasService } = picture;
  // Each opening is a new object, so the late response of a closed dialog cannot close the next one.
  const [opened, setOpened] = useState<{ readonly target: string }>();
  const open = (target: string) => setOpened({ target });
  const close = () => setOpened((present) => (present === opened ? undefined : present));
  const [selected, select] = useState("");
  const region = regions.find(({ name }) => name === selected) ?? regions[0];
  const shown = region?.picture ?? picture;
  const isLow = useMedia("(min-width: 64.01rem) and (max-height: 50rem)") && !hasService;
  // The controls then move beside the diagram, so that the timeline stays visible.
  const isBeside = hasService || isLow;
  const drill = <DrillPanel picture={picture} />;
  const faultButtons = (
    <div id="fault-buttons" class="buttons">
      <button id="inject" type="button" aria-haspopup="dialog" onClick={() => open("")}>
        Inject a fault…
      </button>
      <ActionButton
        id="heal-all"
        class={picture.faults.length > 0 ? "solid" : ""}
        what="Heal all"
        send={(send) => send("POST /api/heal", {})}
      >
        Heal all
      </ActionButton>
    </div>
  );
  return (
    <>
      <div id="overview-page" class={hasService ? "view has-service" : isLow ? "view is-low" : "view"}>
        {region && <Regions picture={picture} selected={region.name} onSelect={select} onOpen={open} />}
        <section id="diagram-card" class="card diagram-card" aria-labelledby="diagram-title">
          <h2 id="diagram-title" class={region ? "" : "unseen"}>
            {region ? `Zones of ${region.name}` : "Diagram of the cluster"}
          </h2>
          <Diagram picture={shown} onOpen={open} hasRegions={region !== undefined}>
            {!isBeside && faultButtons}
          </Diagram>
        </section>
        <div class="first">
          <section id="traffic" class="card" aria-label="Application traffic">
            {!isBeside && drill}
            <Timeline
              id="timeline"
              picture={picture}
              onSelect={(period) => navigate(linkTo("requests", "", { ...period }))}
            />
          </section>
          <section id="happened" class="card happened" aria-labelledby="events-title">
            {isBeside && drill}
            <ActiveFaults picture={picture}>{isBeside && faultButtons}</ActiveFaults>
            <h2 id="events-title">Events</h2>
            <div class="events" role="log" tabIndex={0} aria-labelledby="events-title">
              <EventList events={picture.events} />
            </div>
          </section>
        </div>
        {shown.others.length > 0 && (
          <section id="others" aria-labelledby="processes-title">
            <h2 id="processes-title">Other processes</h2>
            <div id="processes">
              {shown.others.map((one) => (
                <ProcessBox key={one.name} process={one} picture={shown} onOpen={open} />
              ))}
            </div>
          </section>
        )}
      </div>
      {opened && <TargetDialog key={opened.target} picture={picture} target={opened.target} onClose={close} />}
    </>
  );
}

/** Returns whether a media query matches, and renders again when that changes. */
function useMedia(query: string): boolean {
  const [matches, setMatches] = useState(() => matchMedia(query).matches);
  useLayoutEffect(() => {
    const media = matchMedia(query);
    const follow = () => setMatches(media.matches);
    media.addEventListener("change", follow);
    return () => media.removeEventListener("change", follow);
  }, [query]);
  return matches;
}
