// The Drills page: the problems and scenarios of the latest drill or of the one in the URL, the stages of a running
// drill, the reports of past drills, and the drills that can be started. Drills of the command line appear here too.
import type { ProblemView } from "../../src/drill-results.ts";
import { pollMs, type PageProps } from "../cluster-state.ts";
import { linkTo } from "../route.ts";
import { useQuery } from "../store.ts";
import { momentText } from "../words.ts";
import {
  hasResults,
  ProblemList,
  ResultsHead,
  ScenarioTable,
  type Drill,
  type DrillWithResults,
} from "./drill-results.tsx";
import { DrillButtons, FindingList } from "./drill.tsx";
import { withPolledDrill } from "./listed-drills.ts";
import { OfferCards } from "./offer-cards.tsx";
import { outcomeOf, reportLink } from "./outcomes.ts";
import { RunningCard } from "./running-card.tsx";
import { checkButton, RecheckNote, ServiceForm } from "./service-drill.tsx";
import { useStarter, type Starter } from "./start-drill.tsx";
import "./drills.css";

export function DrillsPage({ route, picture }: PageProps) {
  const starter = useStarter(picture);
  const { data } = useQuery("GET /api/drills/runs", undefined, { everyMs: pollMs });
  const all = withPolledDrill<Drill>(data?.runs ?? [], picture.drill);
  const running = all.filter(({ outcome }) => outcome === null);
  const finished = all.filter(({ outcome }) => outcome !== null);
  const chosen = route.name === "" ? (running[0] ?? all[0]) : all.find(({ id }) => id === route.name);
  const shown = chosen !== undefined && hasResults(chosen) ? chosen : undefined;
  const isBusy = running.length > 0;
  return (
    <div id="drills-page" class="view">
      {route.name !== "" && chosen === undefined && data !== undefined && (
        <p class="card gone" role="status">
          The console does not have the drill of this link. {data.retention}
        </p>
      )}
      {shown && (
        <ResultsCard key={shown.id} drill={shown} starter={starter} isBusy={isBusy} isLatest={shown === all[0]} />
      )}
      <div class="view">
        {running.map((drill) => drill !== shown && <RunningCard key={drill.id} drill={drill} />)}
        <section class="card reports">
          <h2>Reports</h2>
          {finished.map((drill, position) => (
            <ReportRow key={drill.id} drill={drill} isOpen={route.name === "" ? position === 0 : drill === chosen} />
          ))}
          <p class="quiet">
            {data !== undefined && finished.length === 0 && "No drill has finished yet. "}
            The reports of <code>azimuth drill run</code> on this cluster appear here too. {data?.retention}
          </p>
        </section>
      </div>
      <div class="view">
        {picture.runner && !isBusy && shown === undefined && (
          <section class="card">
            <ServiceForm starter={starter} runner={picture.runner} hasTitle />
          </section>
        )}
        <OfferCards starter={starter} isBusy={isBusy} />
      </div>
    </div>
  );
}

interface ResultsCardProps {
  readonly drill: DrillWithResults;
  readonly starter: Starter;
  /** Whether any drill is running. */
  readonly isBusy: boolean;
  readonly isLatest: boolean;
}

function ResultsCard({ drill, starter, isBusy, isLatest }: ResultsCardProps) {
  const { name, began, outcome, sentence, results, setting } = drill;
  const { runner } = starter.picture;
  // A command refers to the files of the latest run, once that has ended.
  const checkOf = (problem: ProblemView) =>
    (isBusy ? null : checkButton(drill, problem, starter)) ??
    (problem.check !== "" && isLatest && outcome !== null && <code>{problem.check}</code>);
  const hasProblems = results.problems.length + results.omitted > 0;
  const state =
    outcome === null || results.scenarios.length > 0 ? sentence : `${name}: ${outcomeOf(drill).words.toLowerCase()}`;
  return (
    <section class="card drill-results">
      <div>
        <ResultsHead drill={drill}>
          <span class="muted">
            {setting && `${setting.title}: ${setting.value} · `}
            {momentText(began)}
          </span>
        </ResultsHead>
        <RecheckNote drill={drill} />
        {hasProblems ? <ProblemList drill={drill} checkOf={checkOf} /> : <ScenarioTable drill={drill} />}
      </div>
      <div>
        {outcome === null && <DrillButtons drill={drill} />}
        {runner && !isBusy && <ServiceForm starter={starter} runner={runner} hasTitle={false} />}
        <p role="status">{state}</p>
        {hasProblems && <ScenarioTable drill={drill} />}
      </div>
    </section>
  );
}

function ReportRow({ drill, isOpen }: { readonly drill: Drill; readonly isOpen: boolean }) {
  const { id, name, began, source, hasReport, results, setting } = drill;
  const { tone, words } = outcomeOf(drill);
  return (
    <div class="report">
      <details open={isOpen}>
        <summary>
          <strong class={tone}>{words}</strong> <strong>{name}</strong>{" "}
          <span class="quiet">{`${momentText(began)}, from the ${source}`}</span>
        </summary>
        <div class={`verdict ${tone}`}>
          {setting && <p>{`${setting.title}: ${setting.value}`}</p>}
          {results && (
            <a href={linkTo("drills", id)} onClick={() => scrollTo(0, 0)}>
              {results.headline}
            </a>
          )}
          {results?.scenarios.length ? <p>{drill.sentence}</p> : <FindingList drill={drill} />}
        </div>
      </details>
      {hasReport && (
        <a href={reportLink(id)} target="_blank" aria-label={`Report of ${name} at ${momentText(began)}`}>
          Report
        </a>
      )}
    </div>
  );
}
