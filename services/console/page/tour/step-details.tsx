// The dialog with the evidence of a tour's step: its sentences and events, its shell commands, its trace and the ring.
import type { TourView } from "../../src/tour/tour.ts";
import { Dialog } from "../components/dialog.tsx";
import { KeyPicture } from "../locate/key-picture.tsx";
import type { AccentOf } from "../locate/range-bar.tsx";
import { Waterfall } from "../requests/waterfall.tsx";
import { clockText } from "../words.ts";

interface StepDetailsProps {
  readonly tour: TourView;
  /** The index of a step that has a result. */
  readonly index: number;
  readonly accentOf: AccentOf;
  readonly onClose: () => void;
}

export function StepDetails({ tour, index, accentOf, onClose }: StepDetailsProps) {
  const result = tour.results[index]!;
  // The last step repeats the events of all steps, as a summary.
  const events = (index === tour.steps.length - 1 ? tour.results : [result]).flatMap((each) => each.events ?? []);
  const spans = result.trace?.spans ?? [];
  const processes = new Intl.ListFormat("en").format(new Set(spans.map(({ process }) => process)));
  return (
    <Dialog id="tour-details" class="editor" title="Details of the step" onClose={onClose}>
      <ul id="tour-result" class="points-list">
        {result.sentences.map((sentence) => (
          <li key={sentence}>{sentence}</li>
        ))}
        {events.map(({ at, sentence }, position) => (
          <li key={position}>
            <span class="quiet">Event at {clockText(at)} </span>
            {sentence}.
          </li>
        ))}
      </ul>
      {result.commands.length > 0 && (
        <div id="tour-commands">
          <h3>Step {index + 1} in a shell</h3>
          {result.commands.map((command) => (
            <Command key={command} text={command} />
          ))}
          <ShellHint isLocal={tour.isLocal} />
        </div>
      )}
      <div id="tour-picture" class="location">
        {spans.length > 0 && <h3>The trace of this request has steps in {processes}.</h3>}
        <Waterfall spans={spans} />
        {result.location && <KeyPicture location={result.location} accentOf={accentOf} />}
      </div>
    </Dialog>
  );
}

/** Each word is a box, so that a line does not break at the dashes of an option. */
function Command({ text }: { readonly text: string }) {
  return (
    <pre>
      {text.split(/(?<= )/).map((word, at) => (
        <span key={at}>{word}</span>
      ))}
    </pre>
  );
}

function ShellHint({ isLocal }: Pick<TourView, "isLocal">) {
  return (
    <p class="quiet">
      First run <code>eval "$(azimuth env)"</code>. For <code>azimuth</code>, type{" "}
      {isLocal ? (
        <>
          <code>npx azimuth</code> or, if the cluster is in a container, <code>docker exec -i CONTAINER azimuth</code>.
        </>
      ) : (
        <>
          <code>docker compose run --rm -T azimuth</code> or, in Kubernetes,{" "}
          <code>kubectl exec -i deploy/RELEASE-azimuth-console -- azimuth</code>.
        </>
      )}
    </p>
  );
}
