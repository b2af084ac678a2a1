// Reads the file to which the hooks and the proxy append their events, one on each line.
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { GuardEvents } from "./guard.ts";

/** Returns a function that returns the distinct events since its last call. */
export function eventReader(folder: string): () => GuardEvents {
  const file = join(folder, "events");
  let offset = 0;
  return () => {
    const text = existsSync(file) ? readFileSync(file, "utf8") : "";
    const end = text.lastIndexOf("\n") + 1;
    const lines = [...new Set(text.slice(offset, end).split("\n"))];
    offset = end;
    const valuesOf = (kind: string): string[] =>
      lines.filter((line) => line.startsWith(`${kind} `)).map((line) => line.slice(kind.length + 1));
    return { refusedHosts: valuesOf("refused"), closedPorts: valuesOf("closed").map(Number) };
  };
}
