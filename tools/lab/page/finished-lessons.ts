// Keeps the names of the finished lessons in the browser across reloads. Every change starts from what is stored, so
// two tabs do not overwrite each other's progress.
import { change } from "./store.ts";

const key = "azimuth-lab-lessons";
/** The names, which are only here if the browser does not store them. */
const finished = new Set(storedNames());
addEventListener("storage", () => {
  for (const name of storedNames()) finished.add(name);
  change({});
});

export function isFinished(name: string): boolean {
  return finished.has(name);
}

export function markFinished(name: string): void {
  for (const other of [...storedNames(), name]) finished.add(other);
  try {
    localStorage.setItem(key, JSON.stringify([...finished]));
  } catch {
    // Storage is blocked, so the mark lasts until the tab is closed.
  }
  // The caller may be in the middle of a render.
  queueMicrotask(() => change({}));
}

function storedNames(): readonly string[] {
  try {
    return (JSON.parse(localStorage.getItem(key) ?? "[]") as unknown[]).filter((name) => typeof name === "string");
  } catch {
    // Storage is blocked or damaged.
    return [];
  }
}
