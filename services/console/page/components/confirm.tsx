// Asks the user before an action that cannot be undone.
import { render, type ComponentChildren } from "preact";
import { firstClick } from "./clicks.ts";
import { Dialog } from "./dialog.tsx";

export interface Question {
  /** The question, such as "Delete the table Orders?". */
  readonly title: string;
  /** What will be lost. */
  readonly text: ComponentChildren;
  /** The label of the button that agrees, such as "Delete". */
  readonly action: string;
}

/** Opens a dialog, and returns whether the user agrees. Going to another address counts as a refusal. */
export function confirmed({ title, text, action }: Question): Promise<boolean> {
  const host = document.body.appendChild(document.createElement("div"));
  return new Promise((resolve) => {
    const refuse = () => answer(false);
    function answer(isAgreed: boolean): void {
      removeEventListener("hashchange", refuse);
      render(null, host);
      host.remove();
      resolve(isAgreed);
    }
    addEventListener("hashchange", refuse);
    render(
      <Dialog id="confirm" title={title} onClose={refuse}>
        <p>{text}</p>
        <div class="buttons">
          <button type="button" class="kill" onClick={firstClick(() => answer(true))}>
            {action}
          </button>
          <button type="button" onClick={firstClick(refuse)}>
            Cancel
          </button>
        </div>
      </Dialog>,
      host,
    );
  });
}
