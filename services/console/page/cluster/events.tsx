// The event log, newest first. The loss of a zone causes an election in many partitions at once, so a run of similar
// events is one entry, which opens.
import type { LoggedEvent } from "../../src/event-log.ts";
import { isGuest } from "../client.ts";
import { linkTo } from "../route.ts";
import { clockText } from "../words.ts";

const shownMax = 60;
/** The kinds of event that are folded, and the longest time between two events of a run. */
const foldedKinds = ["election", "catch-up", "move"];
const runGapMsMax = 3000;

export function EventList({ events }: { readonly events: readonly LoggedEvent[] }) {
  return (
    <ol id="events">
      {events.length === 0 && <li class="quiet">No events yet.{!isGuest() && " Try killing a zone."}</li>}
      {runsOf(events)
        .slice(0, shownMax)
        .map((run) => (
          <Run key={run.at(-1)!.id} run={run} />
        ))}
      {events.length > shownMax && (
        <li class="quiet">
          <span>
            <code>azimuth events</code> also lists the events that do not fit here.
          </span>
        </li>
      )}
    </ol>
  );
}

function runsOf(events: readonly LoggedEvent[]): LoggedEvent[][] {
  const runs: LoggedEvent[][] = [];
  for (const event of events) {
    const last = runs.at(-1)?.at(-1);
    const isSimilar =
      foldedKinds.includes(event.kind) &&
      last?.kind === event.kind &&
      "cause" in last &&
      "cause" in event &&
      last.cause === event.cause &&
      last.at - event.at <= runGapMsMax;
    if (isSimilar) runs.at(-1)!.push(event);
    else runs.push([event]);
  }
  return runs;
}

/** Shows the run's first event that concerns a table, and folds the others. */
function Run({ run }: { readonly run: readonly LoggedEvent[] }) {
  const shown = run.findLast((event) => "table" in event && event.table !== null) ?? run.at(-1)!;
  const { at, kind, sentence, tone } = shown;
  const others = run.filter((event) => event !== shown);
  const time = <time dateTime={new Date(at).toISOString()}>{clockText(at)}</time>;
  return (
    <li class={tone}>
      {isGuest() ? (
        time
      ) : (
        <a href={linkTo("requests", "", periodOf(at))} title="List the requests at that time">
          {time}
        </a>
      )}
      <span>{sentence}.</span>
      {others.length > 0 && (
        <details>
          <summary>
            {others.length} more {kind}
            {others.length > 1 && "s"}
          </summary>
          {others.map((event) => (
            <p key={event.id}>{event.sentence}.</p>
          ))}
        </details>
      )}
    </li>
  );
}

/** Returns the seconds around an event, which include the failover that follows a fault. */
function periodOf(at: number) {
  const second = Math.floor(at / 1000) * 1000;
  return { from: second - 1000, to: second + 5000 };
}
