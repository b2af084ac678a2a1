// The list of lessons, and the card that shows the current lesson's text and question.
import { useEffect, useRef } from "preact/hooks";
import type { View } from "../src/player/player.ts";
import { startNewRun } from "./set-up-panel.tsx";
import { change, bundled, state, sendCommand } from "./store.ts";

function open({ name, text }: (typeof bundled.lessons)[number]): void {
  history.replaceState(null, "", `#lesson=${name}`);
  sendCommand({ kind: "open-lesson", text });
}

async function openFile(input: HTMLInputElement): Promise<void> {
  const text = await input.files?.[0]?.text();
  input.value = "";
  if (text !== undefined) sendCommand({ kind: "open-lesson", text });
}

export function LessonsPanel({ view }: { view: View }) {
  return <>
    {view.lesson === undefined && <p>
      A database built like Amazon DynamoDB runs in this tab. <b>Click anything</b> to learn what it is. Inject a fault,
      go back in time, and try something else.
    </p>}
    <ol class="lessons">
      {bundled.lessons.map((lesson) => <li>
        <button aria-current={lesson.text === view.settings.lesson} onClick={() => open(lesson)}>{lesson.title}</button>
      </li>)}
    </ol>
    <p><button onClick={() => startNewRun({ partitions: 1 }, "secret")}>Find a secret bug</button></p>
    <label>Open your own lesson file
      <input type="file" accept=".yaml,.yml" onChange={({ currentTarget }) => void openFile(currentTarget)} />
    </label>
  </>;
}

export function LessonCard({ view: { lesson, stop, isPlaying, settings, run } }: { view: View }) {
  const card = useRef<HTMLElement>(null);
  useEffect(() => card.current?.focus(), [run]);
  if (lesson === undefined) return null;
  const { guess } = state;
  const next = bundled.lessons.find((_, at) => bundled.lessons[at - 1]?.text === settings.lesson);
  const goOn = (choice = guess): void => {
    change({ guess: choice });
    sendCommand({ kind: "play" });
    card.current?.focus();
  };
  const isOver = stop?.kind === "end" || stop?.kind === "diverged";
  return <section class="card lesson" aria-label="Lesson" tabIndex={-1} ref={card}>
    <h2>{lesson.title}<button aria-label="Leave the lesson" onClick={() => startNewRun({})}>✕</button></h2>
    <div aria-live="polite">
      <p>{stop?.text}</p>
      {stop?.kind === "end" && lesson.answer !== undefined && <p
        class={guess === lesson.answer ? "verdict ok" : "verdict"}>
        {guess === lesson.answer ? "You guessed right" : `${guess ? `You guessed "${guess}". ` : ""}The answer`}
        : <b>{lesson.answer}</b>
      </p>}
    </div>
    {isOver ? <p class="buttons">
      {next && <button class="primary" onClick={() => open(next)}>Next lesson</button>}
      <button onClick={() => sendCommand({ kind: "open-lesson", text: settings.lesson ?? "" })}>Repeat</button>
    </p> : isPlaying ? <p class="quiet">Watch the cluster…</p> : stop?.kind === "ask"
      ? <div class="choices" role="group" aria-label="Your guess">
        {lesson.choices.map((choice) => <button onClick={() => goOn(choice)}>{choice}</button>)}
      </div>
      : <p><button class="primary" onClick={() => goOn()}>Continue</button></p>}
  </section>;
}
