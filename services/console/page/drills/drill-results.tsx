// The problems that a drill has found, and its table of scenarios, for the Cluster page and the Drills page. The
// evidence of a problem is in the drill's report.
import type { ComponentChildren } from "preact";
import type { DrillResults, ProblemView } from "../../src/drill-results.ts";
import type { DrillView } from "../../src/drill-view.ts";
import { Icon } from "../components/icon.tsx";
import type { icons } from "../marks.ts";
import { linkTo } from "../route.ts";
import { outcomeOf, reportLink } from "./outcomes.ts";

export type Drill = DrillView & { readonly hasReport?: boolean };
export type DrillWithResults = Drill & { readonly results: DrillResults };
type Scenario = DrillResults["scenarios"][number];

const markByState: Readonly<Record<Scenario["state"], [words: string, icon: keyof typeof icons, tone: string]>> = {
  waiting: ["waiting", "waiting", "muted"],
  running: ["running", "fault", "current"],
  passed: ["passed", "up", "good"],
  failed: ["failed", "down", "bad"],
  known: ["no other problem", "warning", "muted"],
  accepted: ["accepted", "up", "muted"],
  none: ["no verdict", "warning", "warn"],
  untested: ["not tested", "warning", "muted"],
};

export function hasResults(drill: Drill): drill is DrillWithResults {
  return drill.results !== undefined;
}

interface ResultsProps {
  readonly drill: DrillWithResults;
}

/** The headline, with the service's name. The children follow it. */
export function ResultsHead({ drill, children }: ResultsProps & { readonly children: ComponentChildren }) {
  const { id, outcome, hasReport, results } = drill;
  const { service, headline, problems, capacity = [] } = results;
  const tone = problems.some(({ isAccepted }) => !isAccepted) ? "bad" : outcome === null ? "" : outcomeOf(drill).tone;
  return (
    <div class="results-head">
      <div role="status">
        <h2>
          {service !== "" && `${service}: `}
          <span class={tone}>{headline}</span>
        </h2>
        {capacity.map((line) => (
          <p key={line} class="warn">
            {line}
          </p>
        ))}
      </div>
      {children}
      {hasReport && (
        <a href={reportLink(id)} target="_blank">
          Report
        </a>
      )}
    </div>
  );
}

interface ProblemListProps extends ResultsProps {
  /** Whether each problem has only its place and its fix. */
  readonly isBrief?: boolean;
  /** Returns what tries a problem again. */
  readonly checkOf?: (problem: ProblemView) => ComponentChildren;
}

export function ProblemList(props: ProblemListProps) {
  const { problems, omitted } = props.drill.results;
  if (problems.length + omitted === 0) return null;
  return (
    <ol class="drill-problems" aria-label="Problems">
      {problems.map((problem) => (
        <Problem key={problem.key} problem={problem} {...props} />
      ))}
      {omitted > 0 && <li class="omitted">The report has {omitted} more.</li>}
    </ol>
  );
}

function Problem({ drill, problem, isBrief, checkOf }: ProblemListProps & { readonly problem: ProblemView }) {
  const { number, title, severity, place, summary, occurrence, fix, isAccepted } = problem;
  return (
    <li
      data-number={number}
      tabIndex={-1}
      class={isAccepted ? "is-accepted" : severity === "index lag" ? "is-lag" : ""}
    >
      <div class="line">
        <h3>{`${number}. ${title}`}</h3>
        {(!isBrief || isAccepted) && <span class="severity">{isAccepted ? "accepted" : severity}</span>}
      </div>
      <div class="line">
        <code class="place">{place}</code>
        {drill.hasReport && (
          <a href={evidenceLink(drill.id, number)} target="_blank" aria-label={`Evidence of problem ${number}`}>
            Evidence
          </a>
        )}
        {checkOf?.(problem)}
      </div>
      {!isBrief && (
        <p>
          {withCode(summary)} <span class="muted">{occurrence}</span>
        </p>
      )}
      <p class="fix">
        <strong>Fix</strong> {withCode(fix)}
      </p>
    </li>
  );
}

function evidenceLink(id: string, number: number): string {
  return `${reportLink(id)}#evidence-${number}`;
}

/** Marks what a text has between backticks as code. */
function withCode(text: string): ComponentChildren {
  return text.split(/`([^`]+)`/).map((part, at) => (at % 2 === 0 ? part : <code key={at}>{part}</code>));
}

export function ScenarioTable({ drill }: ResultsProps) {
  const { scenarios } = drill.results;
  if (scenarios.length === 0) return null;
  return (
    <table class="scenarios">
      <thead>
        <tr>
          <th scope="col">Scenario</th>
          <th scope="col">Result</th>
          <th scope="col">Problems</th>
        </tr>
      </thead>
      <tbody>
        {scenarios.map((scenario, position) => (
          <ScenarioRow key={position} drill={drill} scenario={scenario} />
        ))}
      </tbody>
    </table>
  );
}

function ScenarioRow({ drill, scenario }: ResultsProps & { readonly scenario: Scenario }) {
  const { title, state: sent, problems, reason } = scenario;
  // A command that was killed has sent no last state.
  const state = drill.outcome !== null && (sent === "waiting" || sent === "running") ? "untested" : sent;
  const [words, mark, tone] = markByState[state];
  return (
    <tr aria-current={state === "running" ? "step" : undefined}>
      <th scope="row">
        {title}
        {reason !== "" && <div class="muted">{reason}</div>}
      </th>
      <td class={tone}>
        <Icon name={mark} /> {words}
      </td>
      <td>
        {problems.map((number) => (
          <ProblemLink key={number} drill={drill} number={number} />
        ))}
      </td>
    </tr>
  );
}

/** Leads to a problem in the list, or to the report if the list omits it. */
function ProblemLink({ drill: { id, results }, number }: ResultsProps & { readonly number: number }) {
  function focusProblem(event: Event): void {
    event.preventDefault();
    const around = (event.currentTarget as Element).closest(".drill-results");
    around?.querySelector<HTMLElement>(`[data-number="${number}"]`)?.focus();
  }
  const title = results.problems.find((each) => each.number === number)?.title;
  const target =
    title === undefined
      ? { href: evidenceLink(id, number), target: "_blank" }
      : { href: linkTo("drills", id), title, onClick: focusProblem };
  return (
    <a {...target} aria-label={`Problem ${number}`}>
      {number}
    </a>
  );
}
