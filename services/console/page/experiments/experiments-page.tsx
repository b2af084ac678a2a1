// The Experiments page: the list of the built-in experiments and the users' own, or the one that is open. The console
// runs an experiment, so it continues while the page is closed.
import type { ResponseOf } from "../../src/api/routes.ts";
import type { ExperimentsView } from "../../src/experiments/experiment-manager.ts";
import { pollMs, type PageProps } from "../cluster-state.ts";
import { navigate } from "../navigation.ts";
import { linkTo, type Route } from "../route.ts";
import { useQuery } from "../store.ts";
import { readDrafts } from "./drafts.ts";
import { OpenExperiment } from "./open-experiment.tsx";
import { useFile } from "./use-file.ts";
import "./experiments.css";

interface LoadedProps {
  readonly route: Route;
  readonly view: ExperimentsView;
  readonly builtIn: ResponseOf<"GET /api/experiments">["experiments"];
}

export function ExperimentsPage({ route }: PageProps) {
  const list = useQuery("GET /api/experiments", undefined);
  const state = useQuery("GET /api/experiments/state", undefined, { everyMs: pollMs });
  return (
    <div id="experiments-page" class="view">
      {list.data && state.data ? (
        <Loaded route={route} view={state.data} builtIn={list.data.experiments} />
      ) : (
        <p class="quiet">{(list.error ?? state.error)?.message ?? "Loading…"}</p>
      )}
    </div>
  );
}

function Loaded(props: LoadedProps) {
  const { route, view, builtIn } = props;
  const named = (name: string) => builtIn.find((each) => each.name === name);
  const file = useFile(route, view, named(route.name)?.text);
  if (file === undefined) return <Questions {...props} />;
  return <OpenExperiment key={route.name} file={file} view={view} builtIn={named(file.name)} />;
}

function Questions({ route, view: { running, reports, retention }, builtIn }: LoadedProps) {
  const drafts = readDrafts();
  const own = new Set([...drafts, ...reports, ...(running ? [running] : [])].map(({ name }) => name));
  for (const { name } of builtIn) own.delete(name);
  function create(): void {
    let name = "my-experiment";
    for (let number = 2; own.has(name); number++) name = `my-experiment-${number}`;
    navigate(linkTo("experiments", name, { new: 1 }));
  }
  const item = (name: string, question: string, kind: string) => {
    const hasReport = reports.some((each) => each.name === name);
    const draftCount = drafts.filter((each) => each.name === name).length;
    const state = running?.name === name ? "running" : hasReport && "has a report";
    return (
      <li key={name}>
        <a class="card" href={linkTo("experiments", name)}>
          <b>{question}</b>{" "}
          <span class="quiet">
            {[kind, state, draftCount > 1 && `${draftCount} drafts`].filter(Boolean).join(" · ")}
          </span>
        </a>
      </li>
    );
  };
  return (
    <section id="experiment-list" aria-labelledby="experiments-title">
      {route.name !== "" && (
        <p class="card gone" role="status">
          {route.parameters["report"] === undefined
            ? `There is no experiment "${route.name}". A draft is only in the browser in which it was written.`
            : "The report of this link is gone."}{" "}
          {retention}
        </p>
      )}
      <h2 id="experiments-title">Choose a question</h2>
      <p>
        An experiment runs Azimuth's code in a simulated cluster, on virtual time, and plots the result. It sends
        nothing to the running cluster.
      </p>
      <p>
        <button id="experiment-new" type="button" onClick={create}>
          New experiment
        </button>
      </p>
      <ul id="experiment-questions">
        {[...own].map((name) => item(name, name, "own experiment"))}
        {builtIn.map(({ name, question }) => item(name, question, name))}
      </ul>
    </section>
  );
}
