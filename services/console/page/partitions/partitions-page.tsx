// The Partitions page: the tables with their partitions, the heat map, and the capacity. It lists a few tables at a
// time, so it has the same height with any number of tables. The URL keeps the filter and the position in the list, so
// that Back returns to them: #partitions?filter=…&first=….
import { useLayoutEffect, useState } from "preact/hooks";
import type { PageProps } from "../cluster-state.ts";
import { filterTables } from "../cluster/picture.ts";
import { linkTo, type Route } from "../route.ts";
import { Capacity } from "./capacity.tsx";
import { Heat } from "./heat.tsx";
import { TableGroup } from "./table-group.tsx";
import "./partitions.css";

interface Position {
  readonly filter: string;
  /** The index of the first table in the list. */
  readonly first: number;
}

const tablesPerPage = 8;

export function PartitionsPage({ route, picture }: PageProps) {
  return (
    <div id="partitions-page" class="view">
      <section aria-labelledby="partitions-title" class="partitions">
        <div class="card">
          <TableList route={route} picture={picture} />
          <BackgroundWork lines={picture.background} />
        </div>
      </section>
      <Heat />
      <Capacity picture={picture} />
    </div>
  );
}

function TableList({ route, picture }: PageProps) {
  const [position, setPosition] = useState(() => positionOf(route));
  const [showsSystem, setShowsSystem] = useState(false);
  useLayoutEffect(() => setPosition(positionOf(route)), [route]);
  function go(next: Position): void {
    setPosition(next);
    history.replaceState(null, "", linkTo("partitions", "", { filter: next.filter, first: next.first || undefined }));
  }
  const { filter } = position;
  // A system table without a leader is always listed, because the summary counts it.
  const listed = picture.tables.filter((one) => !one.isSystem || one.leaderless > 0 || showsSystem);
  const tables = filterTables(listed, filter);
  const first = position.first < tables.length ? position.first : 0;
  const shown = tables.slice(first, first + tablesPerPage);
  const isAlone = shown.filter(({ isControl }) => !isControl).length === 1;
  return (
    <>
      <div class="card-head">
        <h2 id="partitions-title">Partitions</h2>
        <label>
          Filter{" "}
          <input
            id="filter"
            type="search"
            placeholder="table, index, node, none"
            size={23}
            value={filter}
            onInput={(event) => go({ filter: event.currentTarget.value, first: 0 })}
          />
        </label>
        <label>
          <input
            id="system-tables"
            type="checkbox"
            checked={showsSystem}
            onChange={(event) => {
              setShowsSystem(event.currentTarget.checked);
              go({ filter, first: 0 });
            }}
          />{" "}
          System tables
        </label>
      </div>
      <div id="partitions" class="groups">
        {shown.length === 0 && <p class="quiet">No table or partition matches.</p>}
        {shown.map((table) => (
          <TableGroup
            key={`${table.name}${table.isPart ? " in part" : ""}`}
            table={table}
            opens={table.isPart || (isAlone && !table.isControl)}
            accentOf={picture.accentOf}
          />
        ))}
      </div>
      <Pager first={first} count={tables.length} onGo={(to) => go({ filter, first: to })} />
    </>
  );
}

function positionOf({ parameters: { filter = "", first = "" } }: Route): Position {
  return { filter, first: /^\d+$/.test(first) ? Number(first) - (Number(first) % tablesPerPage) : 0 };
}

interface PagerProps {
  readonly first: number;
  readonly count: number;
  readonly onGo: (first: number) => void;
}

function Pager({ first, count, onGo }: PagerProps) {
  if (count <= tablesPerPage) return null;
  // A disabled button would lose the focus on the last page.
  const button = (label: string, to: number) => {
    const exists = to >= 0 && to < count;
    return (
      <button type="button" aria-disabled={!exists} onClick={() => exists && onGo(to)}>
        {label}
      </button>
    );
  };
  const [from, to, all] = [first + 1, Math.min(count, first + tablesPerPage), count].map((number) =>
    number.toLocaleString("en"),
  );
  return (
    <div id="partition-pages" class="buttons pages">
      {button("Previous", first - tablesPerPage)}
      {button("Next", first + tablesPerPage)}
      <span class="quiet">{`${from} to ${to} of ${all}`}</span>
    </div>
  );
}

function BackgroundWork({ lines }: { readonly lines: readonly string[] }) {
  if (lines.length === 0) return null;
  return (
    <>
      <h3 id="background-title">Background work</h3>
      <ul id="background-work" class="quiet lines" tabIndex={0} aria-labelledby="background-title">
        {lines.map((text) => (
          <li key={text}>{text}</li>
        ))}
      </ul>
    </>
  );
}
