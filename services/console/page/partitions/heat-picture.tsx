// Draws the heat map of a table's partitions: one row for each current partition, in hash order, and time from left to
// right. A partition from before a split spans the rows of all its descendants. Pointing at the picture, or moving over
// it with the arrow keys, shows the values of a cell.
import type { TargetedPointerEvent } from "preact";
import { useMemo, useRef, useState } from "preact/hooks";
import type { HeatMap } from "@azimuth/operator/heat/heat-map.ts";
import { useMeasured, widthOf } from "../cluster/boxes.ts";
import { clockText } from "../words.ts";
import { blockAt, layoutOf, movedPlace, placeAt, placeText, rateText, round } from "./heat-cells.ts";
import type { Layout, Place } from "./heat-cells.ts";

interface Drawn {
  readonly map: HeatMap;
  readonly layout: Layout;
}

const letterHeight = 13;
const levels = ["under 25%", "under 50%", "under 80%", "up to 100%", "over the limit"];
const hint = "Point at the heat map, or use the arrow keys, to read a cell's values.";
const moveByKey = new Map<string, Place>([
  ["ArrowLeft", { step: -1, row: 0 }],
  ["ArrowRight", { step: 1, row: 0 }],
  ["ArrowUp", { step: 0, row: -1 }],
  ["ArrowDown", { step: 0, row: 1 }],
]);

export function HeatPicture({ map }: { readonly map: HeatMap }) {
  const host = useRef<HTMLDivElement>(null);
  const width = useMeasured(host, widthOf) ?? 800;
  const [place, setPlace] = useState<Place>();
  const layout = layoutOf(map, width);
  const shapes = useMemo(() => <Shapes map={map} layout={layout} />, [map, width]);
  function point({ currentTarget, clientX, clientY }: TargetedPointerEvent<SVGSVGElement>): void {
    const box = currentTarget.getBoundingClientRect();
    const scale = width / box.width;
    setPlace(placeAt(map, layout, { x: (clientX - box.left) * scale, y: (clientY - box.top) * scale }));
  }
  function move(event: KeyboardEvent): void {
    if (event.key === "Escape") setPlace(undefined);
    const by = moveByKey.get(event.key);
    if (by === undefined) return;
    event.preventDefault();
    setPlace((before) => movedPlace(map, before, by));
  }
  const { readUnits, writeUnits } = map.ceiling;
  return (
    <div ref={host}>
      <svg
        id="heat-map"
        viewBox={`0 0 ${width} ${layout.height}`}
        role="application"
        tabindex={0}
        aria-label="Partitions over time, to be read with the arrow keys"
        aria-describedby="heat-reading"
        onPointerMove={point}
        onPointerDown={point}
        // A touch pointer leaves immediately, so only a mouse clears the selection.
        onPointerLeave={({ pointerType }) => pointerType === "mouse" && setPlace(undefined)}
        onKeyDown={move}
      >
        {shapes}
        {place && <Cursor map={map} layout={layout} place={place} />}
      </svg>
      <p id="heat-reading" class="reading" role="status">
        {place ? placeText(map, place) : hint}
      </p>
      <p id="heat-legend" class="legend" aria-hidden="true">
        {levels.map((text, at) => (
          <span key={text} class={`level-${at + 1}`}>
            {text}
          </span>
        ))}
        <span class="split">split</span>
        <span class="plain">Each row is a partition, with the first of its hashes or sort keys.</span>
        <span class="plain">
          100% is {rateText(readUnits)} units read or {rateText(writeUnits)} written per second.
        </span>
      </p>
    </div>
  );
}

function Shapes(drawn: Drawn) {
  const { y, left, width } = drawn.layout;
  return (
    <>
      <rect class="idle" x={left} y={y(0)} width={width - left} height={y(drawn.map.rows.length) - y(0)} />
      <Fields {...drawn} />
      <RowLabels {...drawn} />
      <Splits {...drawn} />
      <TimeLabels {...drawn} />
    </>
  );
}

/** Draws one path for each load level. */
function Fields({ map, layout: { x, y } }: Drawn) {
  const paths = ["", "", "", "", "", ""];
  let strokes = "";
  for (const { top, rows, fields } of map.blocks) {
    const [above, below] = [y(top) + 0.5, y(top + rows) - 0.5];
    for (const { from, to, level } of fields) {
      const [start, end] = [x(from), round(Math.max(x(from) + 1, x(to) - 0.7))];
      paths[level] += `M${start} ${above}H${end}V${below}H${start}Z`;
      // Mark overload with a stroke as well, not by colour alone.
      if (level < 5) continue;
      for (let at = top; at < top + rows; at++) strokes += `M${start} ${y(at + 1)}L${end} ${y(at)}`;
    }
  }
  return (
    <>
      {paths.map((path, level) => (
        <path key={level} class={`level-${level}`} d={path} />
      ))}
      <path class="strokes" d={strokes} />
    </>
  );
}

function RowLabels({ map, layout: { left, rowHeight, y } }: Drawn) {
  const every = Math.ceil(letterHeight / rowHeight);
  return map.rows.map(({ partition, firstToken, firstKey }, row) => {
    if (row % every !== 0) return null;
    // Neighbouring boundaries within a key differ at their ends.
    const start = firstKey?.replace(/^.{2,}(.{19})$/su, "…$1") ?? `${firstToken.slice(0, 4)}…`;
    return (
      <text key={partition} x={left - 7} y={round(y(row) + rowHeight / 2 + 4)} text-anchor="end">
        {left < 100 ? partition : `${partition} · ${start}`}
      </text>
    );
  });
}

/** Draws each split as a line through the parent, with an arrow where the child begins. */
function Splits({ map: { splits, rows }, layout: { x, y } }: Drawn) {
  return splits.map(({ at, child, childFrom, top, rows: height }) => {
    // A guest gets no boundaries within a key, so the child's own row comes first.
    const own = rows.findIndex(({ partition }) => partition === child);
    const second = own >= 0 ? own : rows.findIndex(({ firstToken }, row) => row >= top && firstToken >= childFrom);
    const border = y(second < top || second > top + height ? top + height : second);
    return (
      <g key={child}>
        <path class="split" d={`M${x(at)} ${y(top)}V${y(top + height)}`} />
        <path class="arrow" d={`M${x(at)} ${border - 5}L${x(at) + 8} ${border}L${x(at)} ${border + 5}Z`} />
      </g>
    );
  });
}

function TimeLabels({ map: { from, to, rows, minutes }, layout: { x, y, left, width } }: Drawn) {
  const fits = Math.max(2, Math.floor((width - left) / 75));
  const everyMs = 60_000 * ([1, 2, 5, 10, 15, 30, 60].find((each) => minutes / each <= fits) ?? 60);
  const first = Math.ceil(from / everyMs) * everyMs;
  return Array.from({ length: Math.floor((to - first) / everyMs) + 1 }, (_, at) => first + at * everyMs)
    .filter((time) => x(time) > left + 12 && x(time) < width - 18)
    .map((time) => (
      <text key={time} x={x(time)} y={y(rows.length) + 16} text-anchor="middle">
        {clockText(time).slice(0, 5)}
      </text>
    ));
}

function Cursor({ map, layout: { x, y }, place }: Drawn & { readonly place: Place }) {
  const { top, rows } = blockAt(map, place) ?? { top: place.row, rows: 1 };
  const begin = map.from + place.step * map.stepMs;
  const width = x(begin + map.stepMs) - x(begin);
  return <rect class="cursor" x={x(begin)} y={y(top)} width={width} height={y(top + rows) - y(top)} />;
}
