// The signals: the alerts with their runbook entries, and the charts. They show only symptoms, so the page of a mystery
// incident can embed them.
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import type { IncidentView, RunningView } from "../../src/incident/incident-view.ts";
import type { Alert } from "../../src/signals/alert-log.ts";
import type { AlertName } from "../../src/signals/alert-rules.ts";
import type { PanelView } from "../../src/signals/panel-history.ts";
import type { SignalsView } from "../../src/signals/signal-watch.ts";
import { useQuery } from "../store.ts";
import { clockText } from "../words.ts";
import { PanelFigure } from "./signal-charts.tsx";
import "./signals.css";

/** What the alerts and the charts are drawn from. */
interface Shown {
  readonly view: SignalsView;
  readonly region: string | undefined;
  readonly incident: RunningView | undefined;
}

const refreshMs = 2_000;
const endedShownMax = 20;

/** Polls the signals, and shows them in an element with the given id. */
export function Signals({ id, incident }: { readonly id: string; readonly incident: IncidentView }) {
  const { data: view, error } = useQuery("GET /api/signals", undefined, { everyMs: refreshMs });
  const [chosen, choose] = useState<string>();
  if (view === undefined || view.times.length === 0) {
    return (
      <div id={id} class="view signals">
        <p class="card">
          {error ? `The signals cannot be read. ${error.message}` : "The first measurements take a few seconds…"}
        </p>
      </div>
    );
  }
  const region = chosen ?? view.regions[0];
  const shown = { view, region, incident: incident.state === "running" ? incident : undefined };
  return (
    <div id={id} class="view signals">
      <Alerts shown={shown} error={error?.message}>
        {region !== undefined && (
          <select
            aria-label="Region of the charts"
            value={region}
            onChange={(event) => choose(event.currentTarget.value)}
          >
            {view.regions.map((name) => (
              <option key={name}>{name}</option>
            ))}
          </select>
        )}
      </Alerts>
      {[...Map.groupBy(view.panels, ({ group }) => group)].map(([group, panels]) => (
        <section key={group} class="card">
          <h2>{group}</h2>
          <Figures shown={shown} panels={panels} />
        </section>
      ))}
    </div>
  );
}

interface AlertsProps {
  readonly shown: Shown;
  readonly error: string | undefined;
  /** The controls that follow the alerts' buttons. */
  readonly children: ComponentChildren;
}

function Alerts({ shown, error, children }: AlertsProps) {
  const { view, incident } = shown;
  const [open, setOpen] = useState<AlertName>();
  const names = Object.keys(view.runbook) as AlertName[];
  const firingOf = (name: AlertName) => view.alerts.filter((one) => one.name === name && one.end === null);
  const isEarlier = ({ start }: Alert) => incident !== undefined && start < incident.ownAlertsFrom;
  const lines = names.flatMap((name) =>
    [...Map.groupBy(firingOf(name), isEarlier)].map(([isOlder, alerts]) => (
      <FiringLine key={`${name} ${isOlder}`} alerts={alerts} isEarlier={isOlder} />
    )),
  );
  return (
    <section class="card alerts">
      <div class="card-head">
        <h2>Alerts and runbook</h2>
        <div class="buttons">
          {names.map((name) => {
            const firing = firingOf(name);
            return (
              <button
                key={name}
                type="button"
                class={firing.length > 0 ? "is-firing" : undefined}
                aria-expanded={open === name}
                onClick={() => setOpen(open === name ? undefined : name)}
              >
                {firing.length === 0 ? name : `${name}: ${firing.every(isEarlier) ? "earlier" : "firing"}`}
              </button>
            );
          })}
          {children}
        </div>
      </div>
      <div role="status">
        {error !== undefined && <p class="bad">The signals are stale. {error}</p>}
        {lines.length > 0 ? lines : <p>No alert is firing.</p>}
      </div>
      {incident && (
        <p class="quiet">
          The charts begin with the incident, at {clockText(incident.began)}. In a shaded part, a value still includes
          the time before the incident, so it does not count for the scale or the peak.
        </p>
      )}
      {open !== undefined && <RunbookEntry key={open} shown={shown} name={open} />}
      <EndedAlerts alerts={view.alerts} />
    </section>
  );
}

/** Describes the firing alerts of one rule. */
function FiringLine({ alerts, isEarlier }: { readonly alerts: readonly Alert[]; readonly isEarlier: boolean }) {
  const { name, start } = alerts[0]!;
  const places = alerts.map(({ place }) => place).toSorted();
  const text =
    alerts.length <= 3 ? alerts.map(({ summary }) => summary).join(" ") : `It fires at ${places.join(", ")}.`;
  return (
    <p>
      <b class="bad">{name}</b>
      {` since ${clockText(start)}${isEarlier ? " (its cause is older than this incident)" : ""}: ${text}`}
    </p>
  );
}

function RunbookEntry({ shown, name }: { readonly shown: Shown; readonly name: AlertName }) {
  const { view } = shown;
  const { meaning, cases, panels } = view.runbook[name];
  return (
    <div class="runbook">
      <p>
        <b>{name}: </b>
        {meaning}
      </p>
      <p class="quiet">{view.windowNote}</p>
      <table>
        <thead>
          <tr>
            <th>Sign</th>
            <th>Cause</th>
            <th>Mitigation</th>
          </tr>
        </thead>
        <tbody>
          {cases.map(({ sign, cause, action }) => (
            <tr key={sign}>
              <td>{sign}</td>
              <td>{cause}</td>
              <td>{action}</td>
            </tr>
          ))}
        </tbody>
      </table>
      <Figures shown={shown} panels={panels.flatMap((id) => view.panels.filter((panel) => panel.id === id))} />
    </div>
  );
}

function EndedAlerts({ alerts }: { readonly alerts: readonly Alert[] }) {
  const lines = alerts
    .flatMap(({ name, summary, start, end }) =>
      end === null ? [] : [`${name} from ${clockText(start)} to ${clockText(end)}: ${summary}`],
    )
    .slice(-endedShownMax)
    .toReversed();
  if (lines.length === 0) return null;
  return (
    <details>
      <summary>Earlier alerts</summary>
      {lines.map((line, index) => (
        <p key={index}>{line}</p>
      ))}
    </details>
  );
}

function Figures({ shown, panels }: { readonly shown: Shown; readonly panels: readonly PanelView[] }) {
  const { view, region, incident } = shown;
  return (
    <div class="panels">
      {panels.map((panel) => {
        const series = panel.series.filter(({ labels }) => (labels["region"] ?? region) === region);
        return <PanelFigure key={panel.id} panel={{ ...panel, series }} times={view.times} incident={incident} />;
      })}
    </div>
  );
}
