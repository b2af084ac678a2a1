// The list of challenges with the student's progress, and the file that they hand in.
import { confirmed } from "@azimuth/console/page/components/confirm.tsx";
import { parseStudent, studentLengthMax } from "../src/challenges/variant.ts";
import { decodeHandIn, formatHandIn, handInBytesMax, parseHandIn } from "../src/hand-in/hand-in.ts";
import { ReviewNote } from "./challenge-review.tsx";
import {
  challenges,
  openChallenge,
  openChallengeFile,
  orNotice,
  removeChallengeFile,
  setStudent,
  work,
} from "./challenge-store.ts";
import { save, savedWork } from "./saved-work.ts";
import { change } from "./store.ts";

const headings = { design: "Design", rule: "Write the rule", break: "Break it", key: "Choose the key" };

export function ChallengesPanel() {
  const { student, answers, passed, kept } = savedWork();
  return (
    <>
      <p>Change one decision of the protocol, and watch the run that refutes it. This browser keeps your answers.</p>
      <label>
        Your name, which selects your variant of each run to break
        <input
          key={student}
          defaultValue={student}
          maxLength={studentLengthMax}
          autocomplete="name"
          onChange={({ currentTarget }) => setStudent(currentTarget.value)}
        />
      </label>
      <p class="buttons">
        <button class="primary" onClick={download}>
          Download the hand-in file
        </button>
      </p>
      <ol class="lessons challenges">
        {challenges.map((challenge, position) => (
          <li>
            {work.own?.challenges.includes(challenge)
              ? challenge === work.own.challenges[0] && <h3>From {work.own.file}</h3>
              : challenges[position - 1]?.kind !== challenge.kind && <h3>{headings[challenge.kind]}</h3>}
            <button onClick={() => openChallenge(challenge)}>
              {challenge.title}
              {passed.includes(challenge.name) ? (
                <b class="solved ok">✓ passed</b>
              ) : kept.includes(challenge.name) ? (
                <small class="solved">check again</small>
              ) : (
                challenge.name in answers && <small class="solved">begun</small>
              )}
            </button>
            <ReviewNote challenge={challenge} />
          </li>
        ))}
      </ol>
      {work.own && (
        <p>
          <button class="link" onClick={removeChallengeFile}>
            Remove the challenges of that file
          </button>
        </p>
      )}
      <label>
        Open your own challenge file
        <input type="file" accept=".yaml,.yml" onChange={({ currentTarget }) => openFile(currentTarget)} />
      </label>
      <label>
        Replace these answers with those of a hand-in file
        <input type="file" accept=".json" onChange={({ currentTarget }) => void restore(currentTarget)} />
      </label>
    </>
  );
}

export function download(): void {
  const student = orNotice(() => parseStudent(savedWork().student));
  if (student === undefined) return;
  const link = document.createElement("a");
  link.href = `data:application/json,${encodeURIComponent(formatHandIn({ ...savedWork(), student }))}`;
  link.download = `${student.toLowerCase().replaceAll(/[^\p{L}\p{N}]+/gu, "-")}-hand-in.json`;
  link.click();
}

function openFile(input: HTMLInputElement): void {
  const file = input.files?.[0];
  input.value = "";
  if (file !== undefined) void openChallengeFile(file);
}

async function restore(input: HTMLInputElement): Promise<void> {
  const bytes = await input.files?.[0]?.slice(0, handInBytesMax + 1).arrayBuffer();
  input.value = "";
  const handIn = bytes && orNotice(() => parseHandIn(decodeHandIn(new Uint8Array(bytes))));
  if (handIn === undefined || !(await mayReplaceWork(handIn.student))) return;
  save({ ...handIn, passed: [], kept: Object.keys(handIn.answers), drafts: {} });
  change({ notice: `The answers of ${handIn.student} are loaded. Check each one to see whether it passes.` });
}

async function mayReplaceWork(student: string): Promise<boolean> {
  const { answers, explanations } = savedWork();
  if (Object.keys(answers).length === 0 && Object.values(explanations).join("") === "") return true;
  return confirmed({
    title: `Replace your answers with those of ${student}?`,
    text:
      "The answers, drafts and explanations in this browser will be lost. " +
      "Download the hand-in file first to keep your answers.",
    action: "Replace",
  });
}
