// The checkers' verdict with its counterexample, and the quiz on a cluster with a secret bug.
import { Dialog } from "@azimuth/console/page/components/dialog.tsx";
import { useState } from "preact/hooks";
import { exactSecondsText } from "@azimuth/foundation/text/durations.ts";
import { bugs, type Bug } from "../src/bugs/bugs.ts";
import type { View } from "../src/player/player.ts";
import type { RunVerdict } from "../src/verdict/check-run.ts";
import { bundled, sendCommand } from "./store.ts";

const headlines = { ok: "Guarantees held", violated: "A guarantee was violated", unknown: "Inconclusive" };

export function VerdictPanel({ view: { runVerdict, settings, lesson } }: { view: View }) {
  const bug = bugs.find(({ name }) => name === settings.bug);
  return (
    <>
      <p>Is the history linearizable? Could one machine, serving one call at a time, have given these responses?</p>
      <p>
        <button class="primary" onClick={() => sendCommand({ kind: "check" })}>
          Check the history so far
        </button>
      </p>
      <div role="status">{runVerdict && <Verdict runVerdict={runVerdict} />}</div>
      {bug &&
        (settings.isSecret === true ? (
          <SecretBugQuiz bug={bug} runVerdict={runVerdict} />
        ) : (
          <>
            <h3>The bug in this cluster</h3>
            <BugDetails bug={bug} isShown={lesson !== undefined} />
          </>
        ))}
    </>
  );
}

function Verdict({ runVerdict: { verdict, at, sentences, proof, isEmpty } }: { runVerdict: RunVerdict }) {
  const [isOpen, setOpen] = useState(false);
  return (
    <div class={`verdict ${isEmpty ? "unknown" : verdict}`}>
      <b>
        {isEmpty ? "No calls to check" : headlines[verdict]} <small>by {exactSecondsText(at)}</small>
      </b>
      {sentences.map((sentence) => (
        <p>{sentence}</p>
      ))}
      {proof && (
        <div class="buttons">
          <button onClick={() => setOpen(true)}>Show the counterexample</button>
          <button onClick={() => sendCommand({ kind: "seek", at: proof.at })}>Go to that time</button>
          {isOpen && (
            <Dialog title="The smallest counterexample" onClose={() => setOpen(false)}>
              <img src={`data:image/svg+xml,${encodeURIComponent(proof.svg)}`} alt={proof.text} />
            </Dialog>
          )}
        </div>
      )}
    </div>
  );
}

/** The quiz judges a guess only against a violation, so that a blind guess learns nothing and earns no credit. */
function SecretBugQuiz({ bug, runVerdict }: { bug: Bug; runVerdict: RunVerdict | undefined }) {
  const [guess, setGuess] = useState<string>();
  const [hasGivenUp, setHasGivenUp] = useState(false);
  const isViolated = runVerdict?.verdict === "violated";
  if (hasGivenUp || (isViolated && guess === bug.name)) {
    return (
      <>
        <h3>{hasGivenUp ? "The bug in this cluster" : "You found it"}</h3>
        <BugDetails bug={bug} />
      </>
    );
  }
  const choose = (name: string): void => {
    setGuess(name);
    sendCommand({ kind: "check" });
  };
  return (
    <>
      <h3>This cluster has one of these bugs</h3>
      <p>
        The bug has no effect without faults. Open one for a hint, and use Send and Faults until the check above finds a
        violation. Then name the bug.
      </p>
      {bugs.map(({ name, title, hint }) => (
        <details>
          <summary>{title}</summary>
          <p class="quiet">{hint}</p>
          <p>
            <button onClick={() => choose(name)}>It is this one</button>
          </p>
          <p role="status">
            {guess === name &&
              runVerdict &&
              (isViolated ? "No, it is not." : "The verdict shows no violation yet. Provoke one first.")}
          </p>
        </details>
      ))}
      <p>
        <button onClick={() => setHasGivenUp(true)}>Give up and show the bug</button>
      </p>
    </>
  );
}

function BugDetails({ bug, isShown = false }: { bug: Bug; isShown?: boolean }) {
  const text = bundled.convictions.find(({ name }) => name === bug.name)?.text ?? "";
  return (
    <>
      <p>{bug.title}.</p>
      <pre>
        {bug.file}
        {"\n"}
        <del>− {bug.right}</del>
        {"\n"}
        <ins>+ {bug.wrong}</ins>
      </pre>
      {isShown || (
        <p>
          <button onClick={() => sendCommand({ kind: "open-lesson", text })}>Show a run that exposes it</button>
        </p>
      )}
    </>
  );
}
