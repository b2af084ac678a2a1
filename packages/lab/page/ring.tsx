// The ring of hashes: the partitions of a table outside, those of its index inside, in the colours of their leaders'
// zones.
import type { PartitionState } from "../src/recording/recording.ts";
import type { View } from "../src/player/player.ts";
import { processesOf } from "../src/run/processes.ts";
import { leaderOf } from "../src/view/picture.ts";
import { groupName } from "../src/view/words.ts";
import { select } from "./store.ts";

export function Ring({ view, group }: { view: View; group: number }) {
  const chosen = (view.partitions.find((one) => one.group === group) ?? view.partitions[0])?.table ?? "";
  const [table = ""] = chosen.split("/");
  const index = chosen === table ? view.partitions.find((one) => one.table.startsWith(`${table}/`))?.table : chosen;
  const arcs = (name: string | undefined, radius: number) => view.partitions.filter((one) => one.table === name)
    .map((one) => <Arc key={one.group} view={view} partition={one} radius={radius} isShown={one.group === group} />);
  return <section class="card ring" aria-label="Ring">
    <h2>Ring <small>{table}{index && ", its index inside"}</small></h2>
    <svg viewBox="-50 -50 100 100" role="group">{arcs(table, 41)}{arcs(index, 24)}</svg>
    <p class="legend">colour: the leader's zone</p>
  </section>;
}

function Arc(parts: { view: View; partition: PartitionState; radius: number; isShown: boolean }) {
  const { view, partition: { group, table, from, to, isSplitting }, radius, isShown } = parts;
  const pointAt = (share: number) =>
    [radius * Math.sin(2 * Math.PI * share), -radius * Math.cos(2 * Math.PI * share)] as const;
  const gap = Math.min(0.15 / radius, (to - from) / 4);
  const middle = pointAt((from + to) / 2);
  const leader = processesOf(view.settings.nodes).find(({ name }) => name === leaderOf(view, group)?.node);
  const bend = `A${radius} ${radius} 0 0 1`;
  const choose = (): void => select({ kind: "partition", group });
  return <g class={leader?.zone} role="button" tabindex={0} aria-current={isShown} onClick={choose}
    aria-label={`${groupName(group)} of ${table}, led by ${leader?.name ?? "nobody"}`}
    onKeyDown={({ key }) => (key === "Enter" || key === " ") && choose()}>
    <path d={`M${pointAt(from + gap)} ${bend} ${middle} ${bend} ${pointAt(to - gap)}`}
      stroke-dasharray={isSplitting ? "6 1" : undefined} />
    <text x={middle[0]} y={middle[1]}>{groupName(group)}</text>
  </g>;
}
