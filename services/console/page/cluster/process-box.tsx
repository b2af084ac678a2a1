// The box of a node, a router or another process in the cluster diagram.
import { findCatalogEntry } from "@azimuth/faults/legacy-names.ts";
import type { ComponentChildren } from "preact";
import { Icon, StateLabel } from "../components/icon.tsx";
import { markOf } from "../marks.ts";
import type { RegionPicture } from "./picture.ts";
import { ownFaults, processState, type Process } from "./topology.ts";

interface ProcessBoxProps {
  readonly process: Process;
  readonly picture: RegionPicture;
  /** With it, the box is a button that opens the process's dialog. */
  readonly onOpen?: ((target: string) => void) | undefined;
  readonly contents?: ((process: string) => ComponentChildren) | undefined;
}

export function ProcessBox({ process, picture, onOpen, contents }: ProcessBoxProps) {
  const { name, kind, problem, leading } = process;
  const state = processState(process);
  const isNode = leading !== undefined;
  const own = ownFaults(picture.faults, name);
  const isStarved = picture.outsideFaults.some(
    ({ cause, ended, processes }) => cause === "starved" && ended === null && processes.includes(name),
  );
  const severity = state === "running" && (own.length > 0 || isStarved) ? "warn" : markOf(state).severity;
  const isUnexpected =
    problem !== null && !process.isStarting && !["killed", "paused", "stopped"].includes(process.state);
  const title = isUnexpected ? problem : undefined;
  const inside = (
    <>
      <strong>
        <Icon name={isNode ? "node" : kind === "request-router" ? "router" : "client"} />
        {withoutRegion(name)}
      </strong>
      {!(isNode && state === "running") && <StateLabel state={state} />}
      {contents === undefined
        ? isNode && (state === "running" || leading > 0) && <Leaders count={leading} total={picture.partitionCount} />
        : contents(name)}
      {own.map(({ id, fault, sentence }) => (
        <span key={id} class="note warn" title={sentence}>
          <Icon name="fault" />
          {findCatalogEntry(fault.kind)?.title ?? fault.kind}
        </span>
      ))}
      {isStarved && (
        <span class="note warn">
          <Icon name="fault" />
          starved of CPU
        </span>
      )}
      {/* The state "unreachable" needs no further lines, which would push the traffic chart off a small screen. */}
      {isUnexpected && state !== "unreachable" && <span class="note bad">{problem}</span>}
    </>
  );
  return onOpen === undefined ? (
    <div class={`process is-${severity} is-plain`} title={title}>
      {inside}
    </div>
  ) : (
    <button
      type="button"
      class={`process is-${severity}`}
      title={title}
      aria-haspopup="dialog"
      onClick={() => onOpen(name)}
    >
      {inside}
    </button>
  );
}

/** Shows the number of partitions that a node leads, and a bar of its share. */
function Leaders({ count, total }: { readonly count: number; readonly total: number }) {
  const style = { "--share": `${Math.round((100 * count) / Math.max(1, total))}%` };
  return (
    <span class={count === 0 ? "leaders no-leader" : "leaders"} style={style}>
      <Icon name="leader" />
      leads {count}
    </span>
  );
}

/** Returns a name without its region, which the diagram's title has. */
export function withoutRegion(name: string): string {
  return name.slice(name.indexOf("/") + 1);
}
