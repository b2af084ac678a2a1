// The icons that the lab shares with the console, and its own for a lock.
import { icons as shared } from "@azimuth/console/page/marks.ts";

const icons = { ...shared, lock: "M5 11h14v10H5zM8 11V7a4 4 0 0 1 8 0v4" };

export function Icon({ name }: { name: keyof typeof icons }) {
  return (
    <svg class={name === "leader" ? "icon leader" : "icon"} viewBox="0 0 24 24" aria-hidden="true">
      <path d={icons[name]} />
    </svg>
  );
}
