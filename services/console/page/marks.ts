// The icons and state marks that the console and the lab share. They are plain data, so that they can be drawn with
// Preact or on a canvas (`new Path2D(icons.node)`). In markup, with tokens.css:
//   <svg class="icon leader" viewBox="0 0 24 24" aria-hidden="true"><path d={icons.leader} /></svg>

/** The outlines of the icons, as SVG paths in a square of 24 units. */
export const icons = {
  client: "M5 5h14v10H5zM2 19h20",
  router: "M2 12h7l6-7h6M9 12l6 7h6M9 12h12M19 3l2 2-2 2M19 10l2 2-2 2M19 17l2 2-2 2",
  region: "M3 12a9 9 0 1 0 18 0a9 9 0 1 0-18 0M3 12h18M12 3a13 13 0 0 1 0 18a13 13 0 0 1 0-18",
  zone: "M4 21V4h11v17M15 10h5v11M2 21h20M8 8h3M8 12h3M8 16h3",
  node: "M4 6a8 3 0 0 0 16 0a8 3 0 0 0-16 0v12a8 3 0 0 0 16 0V6M4 12a8 3 0 0 0 16 0",
  leader: "M4 18L3 8l5 4 4-7 4 7 5-4-1 10z",
  up: "M4 13l5 5L20 7",
  down: "M5 5l14 14M19 5L5 19",
  paused: "M8 5v14M16 5v14",
  cut: "M3 6a3 3 0 1 0 6 0a3 3 0 1 0-6 0M3 18a3 3 0 1 0 6 0a3 3 0 1 0-6 0M8.2 8.2L21 20M8.2 15.8L21 4",
  waiting: "M3 12a9 9 0 1 0 18 0a9 9 0 1 0-18 0M12 7v5l3 2",
  warning: "M12 3L2 20h20zM12 10v4M12 17v.1",
  lock: "M5 11h14v10H5zM8 11V7a4 4 0 0 1 8 0v4",
  fault: "M13 2L4 14h7l-1 8 9-12h-7z",
};

export interface Mark {
  readonly icon: keyof typeof icons;
  readonly severity: "good" | "warn" | "bad";
}

const markByState: Readonly<Record<string, Mark>> = {
  up: { icon: "up", severity: "good" },
  running: { icon: "up", severity: "good" },
  degraded: { icon: "warning", severity: "warn" },
  silent: { icon: "warning", severity: "warn" },
  unknown: { icon: "waiting", severity: "warn" },
  starting: { icon: "waiting", severity: "warn" },
  draining: { icon: "waiting", severity: "warn" },
  drained: { icon: "paused", severity: "warn" },
  shifted: { icon: "waiting", severity: "warn" },
  "slow network": { icon: "warning", severity: "warn" },
  unhealthy: { icon: "warning", severity: "bad" },
  paused: { icon: "paused", severity: "warn" },
  stopped: { icon: "down", severity: "warn" },
  "partly cut off": { icon: "cut", severity: "warn" },
  "cut off": { icon: "cut", severity: "bad" },
};

/** Returns the mark of a zone's or a process's state. Any state that is not listed, such as "killed", is down. */
export function markOf(state: string): Mark {
  return Object.hasOwn(markByState, state) ? markByState[state]! : { icon: "down", severity: "bad" };
}

/** Returns the CSS colour of the zone at an index. */
export function zoneColour(index: number): string {
  return `var(--zone-${index % 3})`;
}
