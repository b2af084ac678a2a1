// The heat map section: the load on a table's partitions as a picture, as sentences and as a table.
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import type { HeatMap } from "@azimuth/operator/heat/heat-map.ts";
import type { RequestOf } from "../../src/api/routes.ts";
import { useQuery } from "../store.ts";
import { clockText } from "../words.ts";
import { throttledText } from "./heat-cells.ts";
import { HeatPicture } from "./heat-picture.tsx";
import "./heat.css";

type Selection = RequestOf<"POST /api/heat">;

const refreshMs = 5_000;
const periods = [
  { minutes: 10, text: "the last 10 minutes" },
  { minutes: 30, text: "the last 30 minutes" },
  { minutes: 60, text: "the last hour" },
  { minutes: 180, text: "the last 3 hours" },
] as const;
const headings = [
  ["Partition", ""],
  ["Hashes", ""],
  ["Load now", "number"],
  ["Peak", "number"],
  ["Throttled", ""],
  ["Created", ""],
] as const;

export function Heat() {
  const [selection, select] = useState<Selection>({});
  const { data: map, error } = useQuery("POST /api/heat", selection, { everyMs: refreshMs, keepsPrevious: true });
  // The selectors stay if the request for another selection fails.
  const latest = useRef(map);
  latest.current = map ?? latest.current;
  // The section starts with the busiest table, and keeps it until the user selects another.
  useLayoutEffect(() => {
    const table = map?.table ?? undefined;
    if (table !== undefined && selection.table === undefined) select((before) => ({ table, ...before }));
  }, [map]);
  const isUsed = map !== undefined && map.table !== null && map.rows.length > 0;
  return (
    <section class="card" aria-labelledby="heat-title">
      <div class="card-head">
        <h2 id="heat-title">Partition heat map</h2>
        {latest.current && <Choice map={latest.current} selection={selection} onSelect={select} />}
      </div>
      {error && <p class="none bad">The heat map cannot be read. {error.message}</p>}
      {!error && !isUsed && (
        <p id="heat-none" class="none">
          {map ? (map.problems[0] ?? "No table was used in the last three hours.") : "Loading…"}
        </p>
      )}
      {isUsed && <Load map={map} />}
    </section>
  );
}

interface ChoiceProps {
  readonly map: HeatMap;
  readonly selection: Selection;
  readonly onSelect: (selection: Selection) => void;
}

function Choice({ map, selection, onSelect }: ChoiceProps) {
  if (map.tables.length === 0) return null;
  const table = selection.table ?? map.table ?? undefined;
  const names = table === undefined || map.tables.includes(table) ? map.tables : [...map.tables, table];
  return (
    <div id="heat-choice" class="choice">
      <select
        id="heat-of"
        aria-label="Table or index"
        value={table}
        onChange={(event) => onSelect({ ...selection, table: event.currentTarget.value })}
      >
        {names.map((name) => (
          <option key={name} value={name}>
            {name}
          </option>
        ))}
      </select>
      <select
        id="heat-minutes"
        aria-label="Time"
        value={selection.minutes ?? map.minutes}
        onChange={(event) => onSelect({ ...selection, minutes: periods[event.currentTarget.selectedIndex]!.minutes })}
      >
        {periods.map(({ minutes, text }) => (
          <option key={minutes} value={minutes}>
            {text}
          </option>
        ))}
      </select>
    </div>
  );
}

function Load({ map }: { readonly map: HeatMap }) {
  return (
    <div id="heat" class="heat">
      <ul id="heat-now" class="now">
        {map.hot.map(({ at, sentence, tone }, index) => (
          <li key={index} class={tone}>{`${sentence}${at === null ? "" : `; since ${clockText(at)}`}.`}</li>
        ))}
      </ul>
      <HeatPicture key={`${map.table} ${map.minutes}`} map={map} />
      <ul id="heat-notes" class="events" tabIndex={0} aria-label="Splits">
        {map.notes.map(({ at, sentence, tone }) => (
          <li key={`${at} ${sentence.slice(0, 40)}`} class={tone}>
            {at !== null && <time dateTime={new Date(at).toISOString()}>{clockText(at)}</time>}
            <span>{sentence}.</span>
          </li>
        ))}
      </ul>
      <details>
        <summary>Show as a table</summary>
        <div class="scroll" tabIndex={0} role="region" aria-label="Partitions and their load">
          <table id="heat-table">
            <thead>
              <tr>
                {headings.map(([text, kind]) => (
                  <th key={text} scope="col" class={kind}>
                    {text}
                  </th>
                ))}
              </tr>
            </thead>
            <tbody>
              {map.rows.map((row) => (
                <LoadRow key={row.partition} map={map} row={row} />
              ))}
            </tbody>
          </table>
        </div>
      </details>
    </div>
  );
}

/** Shows a row of the table that is the accessible alternative to the picture. */
function LoadRow({ map, row }: { readonly map: HeatMap; readonly row: HeatMap["rows"][number] }) {
  const { partition, firstToken, lastToken, keyRange } = row;
  const fields = map.blocks.filter((block) => block.partition === partition).flatMap((block) => block.fields);
  const last = fields.findLast(({ to }) => to >= map.now - map.stepMs);
  const [busiest] = fields.toSorted((one, other) => other.load - one.load);
  const sum = (count: "tooMany" | "refused") => fields.reduce((total, field) => total + field[count], 0);
  const made = map.splits.find(({ child }) => child === partition);
  return (
    <tr>
      <th scope="row">{partition}</th>
      <td>
        <code>{`${firstToken.slice(0, 4)} … ${lastToken.slice(0, 4)}`}</code>
        {keyRange !== undefined && <p class="key-range">{keyRange}</p>}
      </td>
      <td class="number">{Math.round((last?.load ?? 0) * 100)}%</td>
      <td class="number">{busiest ? `${Math.round(busiest.load * 100)}% at ${clockText(busiest.from)}` : "–"}</td>
      <td>{throttledText({ tooMany: sum("tooMany"), refused: sum("refused") })}</td>
      <td>{made && `${clockText(made.at)}, from partition ${made.partition}`}</td>
    </tr>
  );
}
