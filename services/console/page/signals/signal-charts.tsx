// Draws one panel of the signals. Each has its figures in a table, so nothing depends on a line or a colour alone.
import type { ComponentChildren } from "preact";
import type { RunningView } from "../../src/incident/incident-view.ts";
import type { PanelView } from "../../src/signals/panel-history.ts";
import { clockText, plural } from "../words.ts";
import { indexFrom, scaleOf, units } from "./chart-scale.ts";

interface PanelProps {
  readonly panel: PanelView;
  /** The times of the values. There is at least one. */
  readonly times: readonly number[];
  readonly incident: Pick<RunningView, "began" | "ownSignalsFrom"> | undefined;
}

const colourCount = 6;
const spanMsMin = 60_000;

export function PanelFigure(props: PanelProps) {
  const { isMatrix, title, description } = props.panel;
  return (
    <div class={isMatrix ? "panel is-wide" : "panel"}>
      <h3>{title}</h3>
      <p class="quiet">{description}</p>
      <Content {...sinceIncident(props)} />
    </div>
  );
}

function sinceIncident(props: PanelProps): PanelProps {
  const { panel, times, incident } = props;
  if (incident === undefined || panel.isMatrix) return props;
  const first = indexFrom(times, incident.began);
  const series = panel.series
    .map((each) => ({ ...each, values: each.values.slice(first) }))
    .filter(({ values }) => values.some((value) => value !== null));
  return { panel: { ...panel, series }, times: times.slice(first), incident };
}

function Content({ panel, times, incident }: PanelProps) {
  if (panel.series.length === 0) return <p>Nothing was measured.</p>;
  if (panel.isMatrix) return <Matrix panel={panel} />;
  const [first, last] = [times[0]!, times.at(-1)!];
  const from = incident === undefined ? Math.min(first, last - spanMsMin) : first;
  const to = Math.max(last, from + spanMsMin);
  const positionOf = (at: number) => (100 * (at - from)) / (to - from);
  const positions = times.map(positionOf);
  if (panel.states !== undefined) return <StateTable panel={panel} positions={positions} />;
  const { ownFrom, peaks, top } = scaleOf(panel, times, incident?.ownSignalsFrom);
  const heightOf = (value: number | null) => value && Math.min(1, value / top);
  return (
    <>
      <p class="scale" aria-hidden="true">
        <span>{units[panel.unit].text(top)}</span>
        <span>{`${clockText(from)} to ${clockText(to)}`}</span>
      </p>
      <Drawing kind="plot">
        {panel.series.map((series, index) => (
          <path key={series.name} class={styleOf(series, index)} d={pathOf(positions, series.values.map(heightOf))} />
        ))}
        {ownFrom > from && <path class="before-incident" d={`M0 0H${positionOf(ownFrom).toFixed(1)}V100H0z`} />}
      </Drawing>
      <Table title={panel.title} columns={["Now", "Peak"]}>
        {panel.series.map((series, index) => (
          <tr key={series.name}>
            <th scope="row">
              <span class={`line-sample ${styleOf(series, index)}`} />
              {series.name}
            </th>
            <ValueCell panel={panel} value={series.values.at(-1)} />
            <ValueCell panel={panel} value={peaks[index]} />
          </tr>
        ))}
      </Table>
    </>
  );
}

function Matrix({ panel }: { readonly panel: PanelView }) {
  const namesOf = (label: string) =>
    [...new Set(panel.series.map(({ labels }) => labels[label] ?? ""))].toSorted((one, other) =>
      one.localeCompare(other, "en", { numeric: true }),
    );
  const valueByLink = new Map(
    panel.series.map(({ labels, values }) => [`${labels["process"]} ${labels["peer"]}`, values[0]]),
  );
  const peers = namesOf("peer");
  return (
    <div class="scroll" tabIndex={0} role="group" aria-label={panel.title}>
      <Table title={panel.title} columns={peers}>
        {namesOf("process").map((name) => (
          <tr key={name}>
            <th scope="row">{name}</th>
            {peers.map((peer) => (
              <ValueCell key={peer} panel={panel} value={valueByLink.get(`${name} ${peer}`)} />
            ))}
          </tr>
        ))}
      </Table>
    </div>
  );
}

function StateTable({ panel, positions }: { readonly panel: PanelView; readonly positions: readonly number[] }) {
  return (
    <Table title={panel.title} columns={["Outages", "Now"]}>
      {panel.series.map(({ name, values }) => {
        const outages = values.map((value) => ((value ?? 0) > 0 ? 0.5 : null));
        return (
          <tr key={name}>
            <th scope="row">{name}</th>
            <td>
              <Drawing kind="strip">
                <path d={pathOf(positions, outages)} />
              </Drawing>
              <span class="unseen">{plural(outages.filter((height) => height !== null).length, "failed poll")}</span>
            </td>
            <ValueCell panel={panel} value={values.at(-1)} />
          </tr>
        );
      })}
    </Table>
  );
}

function Drawing({ kind, children }: { readonly kind: "plot" | "strip"; readonly children: ComponentChildren }) {
  return (
    <svg class={kind} viewBox="0 0 100 100" preserveAspectRatio="none" aria-hidden="true">
      {children}
    </svg>
  );
}

interface TableProps {
  readonly title: string;
  readonly columns: readonly string[];
  readonly children: ComponentChildren;
}

function Table({ title, columns, children }: TableProps) {
  return (
    <table aria-label={title}>
      <thead>
        <tr>
          <th scope="col">
            <span class="unseen">Name</span>
          </th>
          {columns.map((column) => (
            <th key={column} scope="col">
              {column}
            </th>
          ))}
        </tr>
      </thead>
      <tbody>{children}</tbody>
    </table>
  );
}

function ValueCell({ panel, value }: { readonly panel: PanelView; readonly value: number | null | undefined }) {
  if (value === null || value === undefined) return <td>–</td>;
  if (panel.states === undefined) return <td>{units[panel.unit].text(value)}</td>;
  return <td class={value > 0 ? "is-firing" : undefined}>{panel.states[value]}</td>;
}

/** Returns a line through heights from 0 to 1, with a gap at each null. */
function pathOf(positions: readonly number[], heights: readonly (number | null)[]): string {
  return heights
    .map((height, index) => {
      if (height === null) return "";
      const point = `${positions[index]!.toFixed(1)} ${(100 - 100 * height).toFixed(1)}`;
      return (heights[index - 1] ?? null) === null ? `M${point}h0` : `L${point}`;
    })
    .join("");
}

/** Returns the class of a line. A numbered process has the same colour in every chart. */
function styleOf({ labels }: PanelView["series"][number], index: number): string {
  const number = Number(/\d+$/.exec(labels["process"] ?? "")?.[0] ?? index + 1);
  return `series-${number % colourCount}`;
}
