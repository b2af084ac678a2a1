// The debrief of a mystery incident: the grades, the times, each fault and action, and the timeline. This file also has
// the list of the debriefs that the console keeps.
import { Fragment } from "preact";
import { incidentOutcomes } from "../../src/incident/incident-outcome.ts";
import type { EndedView } from "../../src/incident/incident-view.ts";
import { pollMs } from "../cluster-state.ts";
import { linkTo } from "../route.ts";
import { useQuery } from "../store.ts";
import { clockText, dateText } from "../words.ts";

/** The tones of the grades, of the effects of actions, and of the drill's check. */
const toneByResult = new Map<string | null, string>([
  ["correct", "good"],
  ["wrong", "bad"],
  ["helped", "good"],
  ["harmed", "bad"],
  ["passed", "good"],
  ["failed", "bad"],
]);

/** Shows the debrief that a link names, or why there is none. */
export function LinkedDebrief({ id }: { readonly id: string }) {
  const { data, error } = useQuery("GET /api/incident/debriefs/*", id, { everyMs: pollMs });
  if (data !== undefined) return <Debrief view={data} />;
  if (error === undefined) return <p class="card quiet">Loading the debrief…</p>;
  return (
    <section id="incident-missing" class="card incident" aria-labelledby="incident-missing-title">
      <h2 id="incident-missing-title">This debrief cannot be shown</h2>
      <p class="problem" role="alert">
        {error.message}
      </p>
    </section>
  );
}

export function Debrief({ view }: { readonly view: EndedView }) {
  const { phases = [], timeline } = view.debrief;
  return (
    <section id="incident-debrief" class="card view incident" aria-label="Debrief">
      <div>
        <Grades view={view} />
        <Findings view={view} />
        {view.state === "healing" && <p class="warn">The cluster is being healed and checked.</p>}
        <Links view={view} />
      </div>
      <div>
        {phases.length > 0 && (
          <>
            <h3>Phases</h3>
            <ol>
              {phases.map((text, at) => (
                <li key={at}>{text}</li>
              ))}
            </ol>
          </>
        )}
        <h3>Timeline</h3>
        <ol>
          {timeline.map(({ at, text }, position) => (
            <li key={position}>
              <span class="quiet">{clockText(at)}</span> {text}
            </li>
          ))}
        </ol>
      </div>
    </section>
  );
}

function Grades({ view: { debrief } }: { readonly view: EndedView }) {
  const { name, seed, grade, mitigation, recovery, check } = debrief;
  const outcome = incidentOutcomes[recovery];
  return (
    <>
      <h2>{`Debrief: ${name}, seed ${seed}`}</h2>
      <p id="incident-grade" class={toneByResult.get(grade) ?? "warn"} role="status">
        Diagnosis: {grade}
      </p>
      {mitigation && (
        <p id="incident-mitigation" class={toneByResult.get(mitigation) ?? "quiet"}>
          Mitigation: {mitigation}
        </p>
      )}
      <p id="incident-outcome" class={outcome.tone}>
        Outcome: {outcome.words.toLowerCase()}
      </p>
      <p id="incident-check" class={toneByResult.get(check.outcome) ?? "warn"} role="status">
        {check.text}
      </p>
    </>
  );
}

function Findings({ view: { debrief } }: { readonly view: EndedView }) {
  const { description, notes, times, faults, actions = [] } = debrief;
  const paragraphs = (texts: readonly string[]) => texts.map((text, at) => <p key={at}>{text}</p>);
  return (
    <>
      {paragraphs([description, ...notes])}
      <dl>
        {times.map(({ label, text }) => (
          <Fragment key={label}>
            <dt>{label}</dt>
            <dd>{text}</dd>
          </Fragment>
        ))}
      </dl>
      {faults.map(({ title, sentences }, at) => (
        <Fragment key={at}>
          <h3>{title}</h3>
          {paragraphs(sentences)}
        </Fragment>
      ))}
      {actions.map(({ title, outcome, sentences }, at) => (
        <Fragment key={at}>
          <h3>
            {title}: <span class={toneByResult.get(outcome) ?? "quiet"}>{outcome}</span>
          </h3>
          <p>{sentences.join(" ")}</p>
        </Fragment>
      ))}
    </>
  );
}

function Links({ view: { id, debrief, report } }: { readonly view: EndedView }) {
  return (
    <p class="links">
      <a href={linkTo("incident", id)}>Link to this debrief</a>
      <a href={`api/incident/debriefs/${id}.md`} download={`incident-${debrief.seed}.md`}>
        Download the debrief
      </a>
      {report && (
        <a href={`api/drills/report/${report}`} target="_blank">
          Open the drill's report
        </a>
      )}
    </p>
  );
}

export function DebriefList() {
  const debriefs = useQuery("GET /api/incident/debriefs", undefined, { everyMs: pollMs }).data?.debriefs ?? [];
  if (debriefs.length === 0) return null;
  return (
    <section id="incident-list" class="card incident" aria-label="Debriefs">
      <h2>Debriefs</h2>
      <ul>
        {debriefs.map(({ id, began, name, seed, grade, mitigation, recovery }) => (
          <li key={id}>
            <a href={linkTo("incident", id)}>{`${name}, seed ${seed}`}</a>{" "}
            <strong class={incidentOutcomes[recovery].tone}>{incidentOutcomes[recovery].words}</strong>{" "}
            <span class="quiet">
              {dateText(began / 1_000)} · diagnosis: {grade}
              {mitigation && ` · mitigation: ${mitigation}`}
            </span>
          </li>
        ))}
      </ul>
    </section>
  );
}
