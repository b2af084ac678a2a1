// The list of lessons, with a mark on those that the user has finished.
import type { View } from "../src/player/player.ts";
import { openChallengeFile } from "./challenge-store.ts";
import { isFinished } from "./finished-lessons.ts";
import { startNewRun } from "./set-up-panel.tsx";
import { bundled, sendCommand } from "./store.ts";

export function openLesson({ name, text }: (typeof bundled.lessons)[number]): void {
  history.replaceState(null, "", `#lesson=${name}`);
  sendCommand({ kind: "open-lesson", text });
}

async function openFile(input: HTMLInputElement): Promise<void> {
  const file = input.files?.[0];
  input.value = "";
  if (file === undefined) return;
  const text = await file.text();
  // Only a challenge has a kind.
  if (/^kind:/m.test(text)) await openChallengeFile(file);
  else sendCommand({ kind: "open-lesson", text });
}

export function LessonsPanel({ view }: { view: View }) {
  return (
    <>
      {view.lesson === undefined && (
        <p>
          A database built like Amazon DynamoDB runs in this tab. If it is new to you, <b>start with lesson 1</b>. Or
          click anything to learn what it is, inject a fault, and go back in time. Under <b>Challenges</b> you design
          and break replication yourself.
        </p>
      )}
      <ol class="lessons">
        {bundled.lessons.map((lesson) => (
          <li>
            <button aria-current={lesson.text === view.settings.lesson} onClick={() => openLesson(lesson)}>
              {lesson.title}
              {isFinished(lesson.name) && <b class="solved ok">✓ done</b>}
            </button>
          </li>
        ))}
      </ol>
      <p>
        <button onClick={() => startNewRun({ partitions: 1 }, "secret")}>Find a secret bug</button>
      </p>
      <label>
        Open your own lesson file
        <input type="file" accept=".yaml,.yml" onChange={({ currentTarget }) => void openFile(currentTarget)} />
      </label>
    </>
  );
}
