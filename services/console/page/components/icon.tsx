// The components of the icons and state marks in marks.ts.
import { icons, markOf } from "../marks.ts";

/** Draws an icon. It is decorative, so text must accompany it. */
export function Icon({ name }: { readonly name: keyof typeof icons }) {
  return (
    <svg class={name === "leader" ? "icon leader" : "icon"} viewBox="0 0 24 24" aria-hidden="true">
      <path d={icons[name]} />
    </svg>
  );
}

/** Shows the mark and the name of a zone's or a process's state. */
export function StateLabel({ state }: { readonly state: string }) {
  const { severity, icon } = markOf(state);
  return (
    <span class={`status ${severity}`}>
      <Icon name={icon} />
      {state}
    </span>
  );
}
