// The report of the open experiment, its downloads, and the links to the experiment's other reports.
import type { ExperimentsView } from "../../src/experiments/experiment-manager.ts";
import { linkTo } from "../route.ts";
import { momentText } from "../words.ts";
import type { ExperimentFile } from "./use-file.ts";

const downloads = { csv: "CSV", "series.csv": "Time series", json: "JSON" };

interface ReportProps {
  readonly file: ExperimentFile;
  readonly view: ExperimentsView;
}

export function ExperimentReport({
  file: { name, text, link },
  view: { running, failed, reports, retention },
}: ReportProps) {
  const named = reports.filter((each) => each.name === name);
  const linked = named.find(({ id }) => String(id) === link?.reportId);
  // Another visitor's run with other values does not replace the report of these values.
  const report = link?.isFollowed ? linked : (named.findLast((each) => each.text === text) ?? linked ?? named.at(-1));
  if (report === undefined) {
    // Until there is something to report, the page has only the question, its values and the button.
    return (
      <div id="experiment-report" class="card" hidden={!link?.isFollowed && running?.name !== name}>
        <p class="experiment-hint">
          {link?.isFollowed
            ? `The report of this link is gone. ${retention}`
            : "The plots appear here when all runs have finished, or when you press Stop."}
        </p>
      </div>
    );
  }
  const path = `/api/experiments/report/${report.id}`;
  const isCurrent = report.text === text;
  const isEarlier = !link?.isFollowed && (running ?? failed)?.text === text;
  const title = !isCurrent ? "Report of the previous values" : isEarlier ? "Report of an earlier run" : "Report";
  return (
    <div id="experiment-report" class="card">
      <div class="card-head">
        <h2 class={title === "Report" ? undefined : "warn"}>{title}</h2>
        {!isCurrent && <a href={linkTo("experiments", name, { report: report.id })}>Show its values</a>}
        <a href={`${path}.html`} target="_blank">
          Open in a new tab
        </a>
        {Object.entries(downloads).map(([extension, label]) => (
          <a key={extension} href={`${path}.${extension}`} download={`${name}.${extension}`}>
            {label}
          </a>
        ))}
      </div>
      {/* Each report gets a new frame, because a change of its address would add to the browser's history. */}
      <iframe key={path} src={`${path}.html`} title="Report of the experiment" />
      <p class="experiment-links experiment-reports">
        {named.toReversed().map(({ id, ended }) => (
          <a key={id} href={linkTo("experiments", name, { report: id })} aria-current={id === report.id || undefined}>
            {ended === undefined ? `Report ${id}` : `Report of ${momentText(ended)}`}
          </a>
        ))}
      </p>
    </div>
  );
}
