// The links between processes, with their faults and the messages on them, and the legend of the cluster's picture.
import { Icon } from "@azimuth/console/page/components/icon.tsx";
import type { View } from "../src/player/player.ts";
import { linksOf, processesIn, type LabProcess } from "../src/run/processes.ts";
import { faultsOnLink } from "../src/view/picture.ts";
import { Messages } from "./messages.tsx";
import { isShown } from "./reveal.ts";
import { change, select, state, sendCommand } from "./store.ts";
import { wireOf } from "./wires.ts";

export function Network({ view }: { view: View }) {
  const processes = processesIn(view);
  const links = linksOf(processes).filter(([{ kind }]) => kind === "node" || isShown(view, "routers"));
  return (
    <div class="network" role="group" aria-label="Messages in flight">
      <svg
        viewBox="0 0 100 100"
        preserveAspectRatio="none"
        aria-hidden="true"
        onClick={() => view.isPlaying && sendCommand({ kind: "pause" })}
      >
        {links.map((ends) => {
          const [from, bend, to] = wireOf(view, ends[0].name, ends[1].name);
          const curve = `M${from} Q${bend} ${to}`;
          return (
            <>
              <path class={linkClassOf(view, ends)} d={curve} />
              <path class="grip" d={curve} onClick={() => select({ kind: "link", ends })} />
            </>
          );
        })}
      </svg>
      <Messages view={view} />
    </div>
  );
}

export function Legend() {
  return (
    <p class="legend">
      <span>
        <Icon name="leader" />
        leader
      </span>
      <span>? candidate</span>
      <span>
        <i class="sent" />
        message
      </span>
      <span>
        <i class="ok" />
        succeeded
      </span>
      <span>
        <i class="rejected" />
        slow or rejected
      </span>
      <span>
        <i class="failed" />
        failed or lost
      </span>
      <label>
        <input
          type="checkbox"
          checked={state.showsRoutine}
          onChange={() => change({ showsRoutine: !state.showsRoutine })}
        />
        heartbeats
      </label>
    </p>
  );
}

function linkClassOf(view: View, ends: readonly LabProcess[]): string {
  if (ends.some(({ name }) => view.power[name] === "off")) return "dead";
  const kinds = faultsOnLink(view, ends).map(({ fault }) => fault.kind);
  return kinds.includes("cut") ? "cut" : kinds.length > 0 ? "slow" : "";
}
