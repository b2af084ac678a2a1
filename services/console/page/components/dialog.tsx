// A modal dialog. It is open for as long as it is mounted, so no state of an earlier opening can remain in it. The
// parent gives it a key that names its target.
import type { ComponentChildren } from "preact";
import { useId, useLayoutEffect, useRef } from "preact/hooks";
import { firstClick } from "./clicks.ts";
import "./dialog.css";

interface DialogProps {
  readonly title: ComponentChildren;
  /** Asks the parent to unmount the dialog, after Close or Escape. The dialog stays open if it does not. */
  readonly onClose: () => void;
  readonly id?: string;
  readonly class?: string;
  readonly children: ComponentChildren;
}

export function Dialog({ title, onClose, id, class: kind = "", children }: DialogProps) {
  const dialog = useRef<HTMLDialogElement>(null);
  const ownId = useId();
  const titleId = `${id ?? ownId}-title`;
  useLayoutEffect(() => {
    const element = dialog.current!;
    const opener = document.activeElement;
    element.showModal();
    return () => {
      element.close();
      if (opener instanceof HTMLElement || opener instanceof SVGElement) opener.focus({ preventScroll: true });
    };
  }, []);
  function cancel(event: Event): void {
    // The file chooser of an input has an event of the same name.
    if (event.target !== dialog.current) return;
    event.preventDefault();
    onClose();
  }
  // A browser closes a dialog at a second Escape, even if the page prevents it.
  function reopen(): void {
    if (dialog.current?.isConnected === true && !dialog.current.open) dialog.current.showModal();
  }
  return (
    <dialog ref={dialog} id={id} class={kind} aria-labelledby={titleId} onCancel={cancel} onClose={reopen}>
      <div class="dialog-body">
        <div class="card-head">
          <h2 id={titleId}>{title}</h2>
          <button type="button" class="close" onClick={firstClick(onClose)}>
            Close
          </button>
        </div>
        {children}
      </div>
    </dialog>
  );
}
