// The card of the open challenge: its task, the form for the answer, and its goals with the results of the last check.
import { useEffect, useRef } from "preact/hooks";
import type { Challenge } from "../src/challenges/challenge.ts";
import { goalsOf } from "../src/challenges/goals.ts";
import { variantOf, type Variant } from "../src/challenges/variant.ts";
import { explanationLengthMax } from "../src/hand-in/hand-in.ts";
import { keyGoalTitles } from "../src/keys/workload.ts";
import { ReviewNote } from "./challenge-review.tsx";
import {
  answerTo,
  cancelCheck,
  challenges,
  check,
  discardDraft,
  leaveChallenge,
  openChallenge,
  setStudent,
  show,
  work,
} from "./challenge-store.ts";
import { DesignForm } from "./design-form.tsx";
import { Field, Form } from "./form.tsx";
import { KeyForm } from "./key-form.tsx";
import { RuleForm } from "./rule-form.tsx";
import { save, savedWork } from "./saved-work.ts";
import { startNewRun } from "./set-up-panel.tsx";
import { StepsForm } from "./steps-form.tsx";
import { change } from "./store.ts";

export function ChallengeCard({ challenge }: { challenge: Challenge }) {
  const card = useRef<HTMLElement>(null);
  useEffect(() => card.current?.focus({ preventScroll: true }), []);
  const { student } = savedWork();
  const variant = variantOf(challenge, student, answerTo(challenge));
  return (
    <section class="card challenge" aria-label="Challenge" tabIndex={-1} ref={card}>
      <h2>
        {challenges.indexOf(challenge) + 1}. {challenge.title}
        <button aria-label="Leave the challenge" onClick={showList}>
          ✕
        </button>
      </h2>
      <p>{challenge.task}</p>
      <ReviewNote challenge={challenge} />
      {student === "" ? (
        <Form verb="Begin" submit={(typed) => setStudent(typed("student"))}>
          <p class="wide quiet">
            Your name selects your variant of each run to break, and goes into your hand-in file.
          </p>
          <Field label="Your name" name="student" />
        </Form>
      ) : (
        <>
          {challenge.kind === "design" ? (
            <DesignForm challenge={challenge} />
          ) : challenge.kind === "rule" ? (
            <RuleForm challenge={challenge} />
          ) : challenge.kind === "key" ? (
            <KeyForm challenge={challenge} />
          ) : (
            <StepsForm challenge={challenge} variant={variant} />
          )}
          <Results challenge={challenge} variant={variant} />
          <details>
            <summary>Hint</summary>
            <p>{challenge.hint}</p>
          </details>
          <Explanation name={challenge.name} />
        </>
      )}
    </section>
  );
}

function Explanation({ name }: { name: string }) {
  const { explanations } = savedWork();
  return (
    <details>
      <summary>Your explanation, for the hand-in file</summary>
      <label>
        Why did an earlier attempt fail, and why does your answer work?
        <textarea
          class="prose"
          rows={3}
          maxLength={explanationLengthMax}
          value={explanations[name] ?? ""}
          onInput={({ currentTarget }) => save({ explanations: { ...explanations, [name]: currentTarget.value } })}
        />
      </label>
    </details>
  );
}

function showList(): void {
  leaveChallenge();
  startNewRun({});
  change({ tab: "Challenges" });
}

function Results({ challenge, variant }: { challenge: Challenge; variant: Variant }) {
  const { result, runs } = work;
  const area = useRef<HTMLDivElement>(null);
  useEffect(() => void (result && area.current?.scrollIntoView({ block: "nearest" })), [result]);
  const next = challenges[challenges.indexOf(challenge) + 1];
  const isPassed = result?.kind === "passed";
  const isSearched = challenge.kind === "design" || challenge.kind === "rule";
  const titles =
    challenge.kind === "key"
      ? Object.values(keyGoalTitles(challenge))
      : goalsOf(challenge, variant).map(({ title }) => title);
  return (
    <div class="panel" ref={area}>
      <p class="buttons">
        <button class={isPassed ? "" : "primary"} onClick={() => check(challenge)}>
          Check
        </button>
        {runs !== undefined && (
          <>
            <button onClick={() => (cancelCheck(), change({}))}>Cancel</button>
            {isSearched && <span class="quiet">{runs} runs…</span>}
          </>
        )}
        {isPassed && next && (
          <button class="primary" onClick={() => openChallenge(next)}>
            Next challenge
          </button>
        )}
        <button class="link" onClick={showList}>
          All challenges, and hand-in
        </button>
      </p>
      <div role="status">
        {result?.kind === "invalid" && <p class="verdict rejected">{result.sentence}</p>}
        {result?.kind === "failed" && (
          <p class="verdict violated">
            <b>Not passed.</b> {work.shown && "The diagram shows why."}
          </p>
        )}
        {isPassed && (
          <p class="verdict ok">
            <b>Passed.</b> {isSearched && "The search found no counterexample, which is not a proof."}
          </p>
        )}
      </div>
      {savedWork().drafts[challenge.name] !== undefined && (
        <p class="kept">
          Your {savedWork().passed.includes(challenge.name) ? "passing" : "earlier"} answer is handed in until another
          passes.{" "}
          <button class="link" onClick={() => void discardDraft(challenge)}>
            Return to it
          </button>
        </p>
      )}
      <ol class="goals" aria-label="Goals">
        {titles.map((title, position) => {
          const goal = result?.kind === "invalid" ? undefined : result?.goals[position];
          return (
            <li class={goal === undefined ? "waiting" : goal.isMet ? "ok" : "failed"}>
              <b role="img" aria-label={goal === undefined ? "not checked" : goal.isMet ? "met" : "not met"}>
                {goal === undefined ? "○" : goal.isMet ? "✓" : "✕"}
              </b>
              <span>
                {title}
                {goal && (
                  <small>
                    {goal.sentence}
                    {goal.shown && (
                      <button class="link" onClick={() => show(goal)}>
                        Show the run
                      </button>
                    )}
                  </small>
                )}
              </span>
            </li>
          );
        })}
      </ol>
    </div>
  );
}
