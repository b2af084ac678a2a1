// The card of the current lesson: its step, its text with the definitions of new terms, its question, and the feedback
// on the user's guess.
import { Icon } from "@azimuth/console/page/components/icon.tsx";
import { useEffect, useLayoutEffect, useRef } from "preact/hooks";
import type { Lesson } from "../src/lessons/lesson.ts";
import { newTerms } from "../src/lessons/terms.ts";
import type { View } from "../src/player/player.ts";
import { markFinished } from "./finished-lessons.ts";
import { openLesson } from "./lessons-panel.tsx";
import { targetsOf } from "./reveal.ts";
import { startNewRun } from "./set-up-panel.tsx";
import { change, bundled, state, sendCommand } from "./store.ts";

export function LessonCard({ view }: { view: View }) {
  const { lesson, stops, settings, run, isPlaying } = view;
  const card = useRef<HTMLElement>(null);
  useEffect(() => card.current?.focus({ preventScroll: true }), [run]);
  useEffect(() => {
    card.current?.scrollTo(0, 0);
    if (card.current !== null && !isPlaying) scrollToHighlight(card.current);
  }, [run, stops.length, isPlaying]);
  const stop = stops.at(-1);
  const number = bundled.lessons.findIndex(({ text }) => text === settings.lesson) + 1;
  const finished = stop?.kind === "end" ? bundled.lessons[number - 1]?.name : undefined;
  useLayoutEffect(() => void (finished !== undefined && markFinished(finished)), [finished]);
  if (lesson === undefined) return null;
  const hasDiverged = stop?.kind === "diverged";
  const step = Math.max(1, stops.length);
  const terms = hasDiverged ? [] : newTerms(stops.map(({ text }) => text));
  return (
    <section class="card lesson" aria-label="Lesson" tabIndex={-1} ref={card}>
      <h2>
        {number > 0 && `${number}. `}
        {lesson.title}
        <button aria-label="Leave the lesson" onClick={() => startNewRun({})}>
          ✕
        </button>
      </h2>
      <p class="steps">
        <small>{hasDiverged ? "Stopped" : `Step ${step} of ${lesson.stopCount}`}</small>
        <progress aria-hidden="true" value={step} max={lesson.stopCount} />
      </p>
      <div aria-live="polite">
        {!hasDiverged && stops.length === lesson.answerStop && <Feedback lesson={lesson} />}
        <p>
          <Text view={view} text={stop?.text ?? ""} />
        </p>
        {terms.length > 0 && (
          <dl aria-label="New terms">
            {terms.map(({ name, definition }) => (
              <div>
                <dt>{name}:</dt> <dd>{definition}</dd>
              </div>
            ))}
          </dl>
        )}
      </div>
      {/* The pressed button may disappear, so the card takes the focus. */}
      <div class="actions" onClick={() => card.current?.focus({ preventScroll: true })}>
        <Actions view={view} lesson={lesson} next={number > 0 ? bundled.lessons[number] : undefined} />
      </div>
    </section>
  );
}

function Feedback({ lesson: { answer } }: { lesson: Lesson }) {
  const { guess } = state;
  if (answer === undefined) return null;
  if (guess === answer)
    return (
      <p class="verdict ok">
        <Icon name="up" /> You guessed right: <b>{answer}</b>
      </p>
    );
  return (
    <p class={guess === undefined ? "verdict" : "verdict rejected"}>
      {guess !== undefined && `You guessed "${guess}". `}The answer: <b>{answer}</b>
    </p>
  );
}

/** Sets **terms** in bold, and marks the names of the highlighted elements as the picture does. */
function Text({ view, text }: { view: View; text: string }) {
  const names = new Set(
    targetsOf(view).flatMap((target) => {
      const words = target.split(" of ");
      return target.startsWith("entry ") ? words.map((word) => word.replace("entry ", "")) : words.slice(-1);
    }),
  );
  return (
    <>
      {text
        .split("**")
        .map((part, position) =>
          position % 2 === 1 ? (
            <dfn>{part}</dfn>
          ) : (
            part
              .split(/(\w+ = \d+|[\w-]+)/)
              .map((word) =>
                names.has(word) ? <mark>{word}</mark> : /[=-]/.test(word) ? <span class="unbroken">{word}</span> : word,
              )
          ),
        )}
    </>
  );
}

function Actions(parts: { view: View; lesson: Lesson; next: (typeof bundled.lessons)[number] | undefined }) {
  const {
    view: { stops, isPlaying, settings },
    lesson,
    next,
  } = parts;
  const kind = stops.at(-1)?.kind;
  const isOver = kind === "end" || kind === "diverged";
  const goOn = (guess = state.guess): void => {
    change({ guess });
    sendCommand({ kind: "play" });
  };
  return (
    <>
      {kind === "ask" && !isPlaying && (
        <div class="choices" role="group" aria-label="Your guess">
          {lesson.choices.map((choice) => (
            <button onClick={() => goOn(choice)}>{choice}</button>
          ))}
        </div>
      )}
      <p class="buttons">
        {isOver ? (
          <>
            {next && (
              <button class="primary" onClick={() => openLesson(next)}>
                Next lesson
              </button>
            )}
            <button onClick={() => sendCommand({ kind: "open-lesson", text: settings.lesson ?? "" })}>Repeat</button>
          </>
        ) : isPlaying ? (
          <span class="quiet">Watch the cluster…</span>
        ) : (
          kind !== "ask" && (
            <button class="primary" onClick={() => goOn()}>
              Continue
            </button>
          )
        )}
        {stops.length > 1 && !isPlaying && <button onClick={() => sendCommand({ kind: "previous-stop" })}>Back</button>}
        {lesson.show && (
          <button class="link" onClick={() => change({ showsAll: !state.showsAll })}>
            {state.showsAll ? "Fewer panels" : "All panels"}
          </button>
        )}
      </p>
    </>
  );
}

/** Scrolls the highlighted elements into view. On a narrow screen the card covers the bottom of the page. */
function scrollToHighlight(card: HTMLElement): void {
  const all = [...document.querySelectorAll(".sights .highlight")];
  // A call is highlighted at both ends of the page, which would leave no room for the other elements.
  const others = all.filter((one) => !one.matches(".caller, .call"));
  const boxes = (others.length > 0 ? others : all.slice(-1)).map((one) => one.getBoundingClientRect());
  if (boxes.length === 0) return;
  const margin = 12;
  const top = Math.max(0, document.querySelector("header")?.getBoundingClientRect().bottom ?? 0) + margin;
  const bottom = innerHeight - (getComputedStyle(card).position === "sticky" ? card.offsetHeight : 0) - margin;
  const above = Math.min(...boxes.map((box) => box.top)) - top;
  const below = Math.max(...boxes.map((box) => box.bottom)) - bottom;
  scrollBy(0, Math.min(above, Math.max(0, below)));
}
