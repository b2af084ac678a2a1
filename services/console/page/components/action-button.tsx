// The controls of actions (use-action.ts): buttons that show that their action is pending, and the error beside them.
import type { ButtonHTMLAttributes, ComponentChildren } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";
import { useAction, type ActionState, type Send } from "../use-action.ts";
import { confirmed, type Question } from "./confirm.tsx";

type Attributes = Pick<
  ButtonHTMLAttributes<HTMLButtonElement>,
  "id" | "class" | "title" | "aria-label" | "aria-describedby"
> & {
  readonly disabled?: boolean;
  readonly children: ComponentChildren;
};

interface ActionButtonProps extends Attributes {
  /** The name of the action in its error. */
  readonly what: string;
  readonly send: (send: Send) => unknown;
  /** The question that comes first, for an action that cannot be undone. */
  readonly confirm?: Question | undefined;
}

/** A button with an action of its own, followed by its error. In a list it needs a key that names its target. */
export function ActionButton({ what, send: task, confirm, ...attributes }: ActionButtonProps) {
  const action = useAction(what, async (send) => {
    if (confirm === undefined || (await confirmed(confirm))) await task(send);
  });
  return (
    <>
      <PendingButton action={action} onPress={() => void action.run()} {...attributes} />
      <ActionError action={action} />
    </>
  );
}

interface PendingButtonProps extends Attributes {
  readonly action: Pick<ActionState, "isPending">;
  /** Without it, the button submits its form. */
  readonly onPress?: () => void;
}

/**
 * The button of an action. While that is pending, it keeps the focus and ignores presses. It also ignores the second
 * click of a double click, which can come after the first one's action has ended.
 */
export function PendingButton({ action: { isPending }, onPress, ...attributes }: PendingButtonProps) {
  const button = useRef<HTMLButtonElement>(null);
  useLayoutEffect(() => {
    const element = button.current!;
    return () => passFocus(element);
  }, [attributes.disabled]);
  function press(event: MouseEvent): void {
    if (isPending || event.detail > 1) event.preventDefault();
    else onPress?.();
  }
  return (
    <button
      ref={button}
      type={onPress === undefined ? "submit" : "button"}
      aria-busy={isPending || undefined}
      aria-disabled={isPending || undefined}
      onClick={press}
      {...attributes}
    />
  );
}

/** Shows an action's error, and scrolls to it. */
export function ActionError({ action: { error, force, clearError } }: { readonly action: ActionState }) {
  const line = useRef<HTMLSpanElement>(null);
  useLayoutEffect(() => void line.current?.scrollIntoView({ block: "nearest" }), [error]);
  if (error === undefined) return null;
  return (
    <span ref={line} class="action-error">
      <span role="alert">{error}</span>{" "}
      {force && (
        <PendingButton action={{ isPending: false }} onPress={force.run}>
          {force.what} anyway
        </PendingButton>
      )}{" "}
      <button type="button" onClick={clearError}>
        Dismiss
      </button>
    </span>
  );
}

/** Moves the focus from a button that is being removed or disabled to the nearest one that remains. */
function passFocus(button: HTMLButtonElement): void {
  if (document.activeElement !== button) return;
  const ancestors: Element[] = [];
  for (let next = button.parentElement; next !== null; next = next.parentElement) ancestors.push(next);
  queueMicrotask(() => {
    const active = document.activeElement;
    if (active !== document.body && active?.matches(":disabled") !== true) return;
    for (const ancestor of ancestors.filter(({ isConnected }) => isConnected)) {
      const next = ancestor.querySelector<HTMLElement>("button:enabled");
      if (next !== null) return next.focus({ preventScroll: true });
    }
  });
}
