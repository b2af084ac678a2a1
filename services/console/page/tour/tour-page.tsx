// The Tour page. The console runs the steps and keeps their results (src/tour), so all visitors share one tour.
// #tour shows the latest step, and #tour/3 an earlier one.
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import type { TourView } from "../../src/tour/tour.ts";
import { pollMs, type PageProps } from "../cluster-state.ts";
import { ActionButton, ActionError, PendingButton } from "../components/action-button.tsx";
import { Icon } from "../components/icon.tsx";
import { navigate } from "../navigation.ts";
import { linkTo } from "../route.ts";
import { useQuery } from "../store.ts";
import { useAction } from "../use-action.ts";
import { StepDetails } from "./step-details.tsx";
import { TourStage } from "./tour-stage.tsx";
import "./tour.css";

interface StepProps {
  readonly tour: TourView;
  /** The index of the step that is shown, or -1 before the first. */
  readonly shown: number;
}

export function TourPage({ route, picture }: PageProps) {
  const { data: tour, error } = useQuery("GET /api/tour", undefined, { everyMs: pollMs });
  if (tour === undefined) {
    return (
      <div id="tour-page" class="view">
        <p class="card quiet">{error?.message ?? "Loading…"}</p>
      </div>
    );
  }
  const { steps, results, state } = tour;
  const chosen = Number(route.name) - 1;
  // The last step has its result while it is still releasing the cluster.
  const latest = Math.min(steps.length - 1, results.length - (state === "running" ? 0 : 1));
  const shown = chosen in results ? chosen : latest;
  return (
    <div id="tour-page" class="view tour">
      <section id="tour-story" class="card" aria-label="Current step">
        <Story tour={tour} shown={shown} />
        <NextButton tour={tour} />
      </section>
      <TourStage tour={tour} shown={shown} isLatest={shown === latest} picture={picture} />
      <section id="tour-index" class="card" aria-label="Steps of the tour">
        <StepList tour={tour} shown={shown} />
        <div class="buttons">
          {shown in results && <DetailsButton key={shown} tour={tour} shown={shown} picture={picture} />}
          {state !== "idle" && state !== "ending" && <EndButton />}
        </div>
      </section>
    </div>
  );
}

function Story({ tour: { steps, state }, shown }: StepProps) {
  const step = steps[shown];
  return (
    <>
      {step === undefined && (
        <div id="tour-introduction">
          <h2>A tour of this cluster</h2>
          <p>
            Azimuth has the architecture of DynamoDB, and the tour follows one item through it. It creates a table and
            kills a zone of the real cluster, but asks first if there are other tables. It undoes both when it ends, or
            two minutes after you close the console.
          </p>
        </div>
      )}
      <div id="tour-text" role="status" hidden={step === undefined}>
        <h2>
          {step?.title} <small>{`step ${shown + 1} of ${steps.length}`}</small>
        </h2>
        <p>{step?.text}</p>
      </div>
      {shown === steps.length - 1 && state === "idle" && (
        <ul id="tour-next-steps" class="points-list">
          <li>
            <a href="#tables">Create a table</a>, and see on the <a href="#locate">ring</a> what a new node would take
            over.
          </li>
          <li>
            Start a load on the <a href="#overview">Cluster page</a>, and inject other faults.
          </li>
          <li>
            Pause and rewind an election in the <a href="lab/">lab</a>.
          </li>
        </ul>
      )}
    </>
  );
}

/** The button is never disabled or replaced, so that it keeps the focus from step to step. */
function NextButton({ tour: { steps, results, state, question, notice } }: Pick<StepProps, "tour">) {
  const step = state === "idle" ? 0 : results.length;
  const next = useAction("Tour", (send) => {
    navigate(linkTo("tour"));
    return send("POST /api/tour/step", { step, isConfirmed: question !== null });
  });
  const controls = useRef<HTMLDivElement>(null);
  // It takes the focus from the banner's button, which starts a tour, and from the one that ends it. Both go away.
  useLayoutEffect(() => {
    if (state === "idle" || document.activeElement?.matches("body, main") !== true) return;
    controls.current?.querySelector("button")?.focus({ preventScroll: true });
  }, [state]);
  const busy = state === "running" ? "Running…" : state === "ending" ? "Cleaning up…" : undefined;
  const offered = step < results.length ? "Start again" : `${step === 0 ? "Start" : "Next"}: ${steps[step]?.title}`;
  return (
    <div ref={controls} id="tour-controls">
      {(question ?? notice) !== null && (
        <p class="warn" role="alert">
          {question ?? notice}
        </p>
      )}
      <PendingButton
        id="tour-next"
        class="solid"
        action={{ isPending: next.isPending || busy !== undefined }}
        onPress={() => void next.run()}
      >
        {busy ?? (question === null ? offered : "Yes, kill the zone")}
      </PendingButton>
      <ActionError action={next} />
    </div>
  );
}

function StepList({ tour: { steps, results }, shown }: StepProps) {
  return (
    <ol id="tour-steps">
      {steps.map(({ title }, index) => (
        <li key={title} aria-current={index === shown ? "step" : undefined}>
          {index in results ? (
            <>
              <a href={linkTo("tour", String(index + 1))}>{title}</a> <Icon name="up" />
            </>
          ) : (
            title
          )}
        </li>
      ))}
    </ol>
  );
}

function DetailsButton({ tour, shown, picture }: StepProps & Pick<PageProps, "picture">) {
  const [isOpen, setOpen] = useState(false);
  return (
    <>
      <button id="tour-open-details" type="button" aria-haspopup="dialog" onClick={() => setOpen(true)}>
        Trace, ring and commands
      </button>
      {isOpen && <StepDetails tour={tour} index={shown} accentOf={picture.accentOf} onClose={() => setOpen(false)} />}
    </>
  );
}

function EndButton() {
  return (
    <ActionButton id="tour-end" what="End tour" send={(send) => send("POST /api/tour/end", {})}>
      End tour
    </ActionButton>
  );
}
