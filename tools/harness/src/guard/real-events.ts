// Reads the file to which the hooks and the proxy append their events, one on each line, and switches their
// refusal of outside hosts.
import { existsSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { outsideMark } from "../../hooks/node/settings.cjs";
import { lineReader } from "../programs/real-line-reader.ts";
import type { GuardEvents, OutsideGuard } from "./guard.ts";
import type { DirectConnection } from "./outside-hosts.ts";
import { watchDirectConnections } from "./real-direct-connections.ts";

/** Returns a function that returns the distinct events since its last call. */
export function eventReader(folder: string): () => GuardEvents {
  const readLines = lineReader(join(folder, "events"));
  return () => {
    const lines = readLines();
    return {
      refusedHosts: valuesOf(lines, "refused"),
      closedPorts: valuesOf(lines, "closed").map(Number),
      nonEmulators: valuesOf(lines, "non-emulator"),
    };
  };
}

/** The caller must switch the refusal off before it deletes the folder. */
export function outsideGuard(folder: string, allowedHosts: readonly string[]): OutsideGuard {
  const [readLines, readPorts] = [lineReader(join(folder, "events")), lineReader(join(folder, "events"))];
  const [allowed, ports] = [new Set(allowedHosts), new Set<string>()];
  const hookedPorts = (): ReadonlySet<string> => {
    for (const pair of valuesOf(readPorts(), "hooked")) ports.add(pair);
    return ports;
  };
  const { promise: direct, resolve: onFound } = Promise.withResolvers<DirectConnection>();
  let unwatch: (() => void) | undefined;
  return {
    direct,
    refuse(isOn) {
      // A health check or a restart may end after the guard has closed.
      if (isOn === (unwatch !== undefined) || (isOn && !existsSync(folder))) return;
      unwatch?.();
      unwatch = isOn ? watchDirectConnections({ folder, allowed, hookedPorts, onFound }) : undefined;
      if (isOn) writeFileSync(outsideMark(folder), "");
      else rmSync(outsideMark(folder), { force: true });
    },
    takeHosts: () => valuesOf(readLines(), "outside"),
  };
}

function valuesOf(lines: readonly string[], kind: string): string[] {
  return [...new Set(lines)].filter((line) => line.startsWith(`${kind} `)).map((line) => line.slice(kind.length + 1));
}
