// The picture of the regions: each with its clients and its copy of the global tables, and the links between them.
import { Icon } from "@azimuth/console/page/components/icon.tsx";
import { isNetworkFault, isReplicationFault } from "@azimuth/faults/fault-names.ts";
import { exactSecondsText } from "@azimuth/foundation/text/durations.ts";
import { defaultRoundTrips } from "@azimuth/regions/round-trips.ts";
import type { View } from "../src/player/player.ts";
import { labRegions, regionAt, strongTableName } from "../src/run/regions.ts";
import { tableName } from "../src/run/requests.ts";
import type { RegionValue } from "../src/view/regions.ts";
import { Callers } from "./cluster.tsx";
import { highlight, isShown } from "./reveal.ts";

/** The links, with their paths and the positions of their labels in a box of 100 by 100. */
const links = [
  { ends: [0, 1], path: "M22 0V30H44V0", left: 33.3, top: 30 },
  { ends: [1, 2], path: "M56 0V30H78V0", left: 66.7, top: 30 },
  { ends: [0, 2], path: "M11 0V78H89V0", left: 50, top: 78 },
] as const;

const stateByFault: Readonly<Record<string, string>> = {
  kill: "down",
  stop: "down",
  restart: "down",
  pause: "paused",
  "clock-drift": "clock drift",
};

export function Regions({ view }: { view: View }) {
  const drawn = links.map(({ ends, ...link }) => {
    const [one, other] = [labRegions[ends[0]], labRegions[ends[1]]];
    return { ...link, one, other, ...stateOfLink(view, one, other) };
  });
  return (
    <section class="card regions" aria-label="Regions">
      <div class="zones">
        {labRegions.map((region) => (
          <Region view={view} region={region} />
        ))}
      </div>
      <div class="region-links">
        <svg viewBox="0 0 100 100" preserveAspectRatio="none" aria-hidden="true">
          {drawn.map(({ path, look }) => (
            <path class={look} d={path} />
          ))}
        </svg>
        {drawn.map(({ one, other, left, top, look, text }) => (
          <span class={`${look} ${highlight(view, "links")}`} style={{ left: `${left}%`, top: `${top}%` }}>
            <span class="unseen">
              Between {one} and {other}:{" "}
            </span>
            {text}
          </span>
        ))}
      </div>
    </section>
  );
}

function Region({ view, region }: { view: View; region: string }) {
  const faults = view.faults.map(({ fault }) => fault).filter(({ target }) => target === region);
  const states = faults.flatMap((fault) =>
    fault.kind === "clock-jump"
      ? `clock ${Math.abs(fault.ms) / 1000} s ${fault.ms < 0 ? "slow" : "fast"}`
      : (stateByFault[fault.kind] ?? []),
  );
  const tables = isShown(view, "strong") ? [tableName, strongTableName] : [tableName];
  const look = `${states.includes("down") ? "down" : ""} ${highlight(view, region)}`;
  return (
    <div class={`zone drawn ${look}`} role="group" aria-label={region}>
      <div class="top">
        <b>
          <Icon name="zone" />
          {region}
        </b>
        <Callers view={view} isHere={(place) => regionAt(place) === region} />
        <span class="fault-label warn">{states.join(", ")}</span>
      </div>
      {tables.map((table) => {
        const values = view.regionValues.filter((one) => one.region === region && one.table === table);
        return (
          <div class={`process region-table ${highlight(view, table, `${table} of ${region}`)}`}>
            <small>
              <b>{table}</b> {table === tableName ? "eventual" : "strong"}
            </small>
            <ul class="values" aria-label={`${table} in ${region}`}>
              {values.map((value) => (
                <Item value={value} />
              ))}
              {values.length === 0 && <li class="quiet">no items</li>}
            </ul>
          </div>
        );
      })}
    </div>
  );
}

function Item({ value: { name, value, version, timestamp, missingIn, discarded } }: { value: RegionValue }) {
  return (
    <li>
      {name} = <b>{value ?? "nothing"}</b>
      <small>
        {value === undefined ? "deleted" : "written"} in <span class="unbroken">{version.region}</span>
        {timestamp !== undefined && (
          <>
            {" "}
            <span class="unbroken">at {exactSecondsText(timestamp)}</span>
          </>
        )}
      </small>
      {missingIn.length > 0 && <small class="note warn">not yet in {missingIn.join(", ")}</small>}
      {discarded && (
        <small class="note bad">
          discarded:{" "}
          <s class="unbroken">
            {name} = {discarded.value ?? "nothing"}
          </s>{" "}
          <span class="unbroken">of {exactSecondsText(discarded.timestamp ?? 0)}</span>
        </small>
      )}
    </li>
  );
}

function stateOfLink({ faults }: View, one: string, other: string): { look: string; text: string } {
  const kinds = faults
    .map(({ fault }) => fault)
    .filter((fault) => {
      const ends = [fault.target, "from" in fault ? fault.from : undefined];
      const isBetweenRegions = isReplicationFault(fault.kind) || isNetworkFault(fault.kind);
      return isBetweenRegions && ends.every((end) => end === undefined || end === one || end === other);
    })
    .map(({ kind }) => kind);
  if (kinds.includes("cut")) return { look: "cut bad", text: "cut" };
  if (kinds.includes("pause-replication")) return { look: "cut bad", text: "replication paused" };
  if (kinds.length > 0) return { look: "slow warn", text: "slow" };
  return { look: "", text: `${defaultRoundTrips(one, other)} ms round trip` };
}
