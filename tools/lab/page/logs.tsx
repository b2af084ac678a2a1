// The tails of one partition's logs: one row for each replica, with the same index in the same column. The first column
// stands for all earlier entries. In a lesson those include the entries from setting up the cluster.
import { Icon } from "@azimuth/console/page/components/icon.tsx";
import { useRef } from "preact/hooks";
import { countText } from "@azimuth/foundation/text/words.ts";
import type { View } from "../src/player/player.ts";
import { offStateOf, type Replica } from "../src/view/picture.ts";
import { groupName } from "../src/view/words.ts";
import { hasOnePartition, highlight, isGuided, isShown, targetsOf } from "./reveal.ts";
import { select } from "./store.ts";
import { useSize } from "./use-size.ts";

const stages = { memory: "in memory", disk: "on disk", committed: "committed", applied: "applied" };
const legend = { ...stages, committed: "committed (permanent)", applied: "applied to the items" };
/** Widths in ems: that of a cell, and that of the columns before the cells. A narrow card has the names above. */
const cellEms = 6.7;
const narrowEms = 40;
const leadEms = { narrow: 4.5, wide: 17 };
const [columnsMin, columnsMax] = [3, 10];

export function Logs({ view, group }: { view: View; group: number }) {
  const card = useRef<HTMLElement>(null);
  const { width, em } = useSize(card);
  const layout = width / em < narrowEms ? "narrow" : "wide";
  const columns = Math.max(columnsMin, Math.min(columnsMax, Math.floor((width / em - leadEms[layout]) / cellEms)));
  const replicas = view.replicas.filter((replica) => replica.group === group);
  const setUpTo = Math.max(0, ...replicas.map((replica) => replica.setUpTo));
  const oldest = Math.min(...replicas.map(({ cells, last }) => cells[0]?.index ?? last + 1));
  const first = Math.max(oldest, isGuided(view) ? setUpTo + 1 : 0, ...replicas.map(({ last }) => last - columns + 1));
  const indexes = replicas.length === 0 ? [] : Array.from({ length: columns }, (_, column) => first + column);
  const table = view.partitions.find((one) => one.group === group)?.table;
  const look = `${layout} ${isShown(view, "terms") ? "with-terms" : ""} ${highlight(view, "logs")}`;
  return (
    <section class={`card logs ${look}`} aria-label="Logs" ref={card} style={{ "--columns": columns }}>
      <div class="log">
        <h2>
          Logs
          {hasOnePartition(view) || (
            <>
              {" "}
              of {groupName(group)} <small>{table}</small>
            </>
          )}
        </h2>
        <small aria-hidden="true">{indexes.length > 0 && first > 1 && (first > 2 ? `1–${first - 1}` : 1)}</small>
        {indexes.map((index) => (
          <small aria-hidden="true">entry {index}</small>
        ))}
      </div>
      {replicas.map((replica) => {
        const { node, last } = replica;
        return (
          <div
            key={node}
            role="group"
            aria-label={`Log on ${node}`}
            class={`log ${view.power[node] === "off" ? "off" : ""} ${highlight(view, `log of ${node}`)}`}
          >
            <Owner view={view} replica={replica} />
            <small class="earlier">
              {last < first - 1
                ? `ends at ${last}`
                : first === 1
                  ? "start"
                  : first - 1 <= setUpTo
                    ? "set-up"
                    : "earlier"}
            </small>
            {indexes.map((index) => (
              <Entry view={view} replica={replica} index={index} />
            ))}
          </div>
        );
      })}
      <p class="legend">
        {Object.entries(legend).map(([stage, name]) => (
          <span>
            <i class={`entry ${stage}`} />
            {name}
          </span>
        ))}
        {replicas.some(({ node }) => view.power[node] === "off") && (
          <span>
            <i class="entry applied off" />
            grey: the last state of a node that is down
          </span>
        )}
      </p>
    </section>
  );
}

function Owner({ view, replica: { node, group, role, term, vote, queued } }: { view: View; replica: Replica }) {
  const isOff = view.power[node] === "off";
  const cause = offStateOf(view, node);
  return (
    <button class="name" onClick={() => select({ kind: "replica", node, group })}>
      {node}{" "}
      <span>
        {isOff ? (
          cause
        ) : (
          <>
            {role === "leader" && <Icon name="leader" />}
            {role}
          </>
        )}
      </span>
      <small>
        {isShown(view, "terms") && <span class={`term ${highlight(view, "terms")}`}>term {term}</span>}
        {queued > 0 ? (
          <b> queue: {countText(queued, "change")}</b>
        ) : (
          isShown(view, "timers") && vote !== 0 && `, voted for node-${vote}`
        )}
      </small>
    </button>
  );
}

function Entry({ view, replica: { node, group, cells }, index }: { view: View; replica: Replica; index: number }) {
  const cell = cells.find((one) => one.index === index);
  if (cell === undefined) return <span class="gap" />;
  const { stage, term, label = "…" } = cell;
  const isTarget = targetsOf(view).some((target) => `entry ${label}`.startsWith(target.replace(` of ${node}`, "")));
  return (
    <button
      class={`entry ${stage} ${isTarget ? "highlight" : ""}`}
      title={label}
      onClick={() => select({ kind: "entry", node, group, index })}
    >
      <b>{label}</b>
      {isShown(view, "terms") && term !== undefined && <small>term {term}</small>}
      <span class="unseen">
        , entry {index}, {stages[stage]}
      </span>
    </button>
  );
}
