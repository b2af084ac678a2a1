// Selects the cluster that a command acts on: a remote one through its console (--console or AZIMUTH_CONSOLE), or a
// local one by its data directory (--data).
import type { Environment } from "./context.ts";

export interface Where {
  readonly console: string | undefined;
  readonly data: string | undefined;
}

/** Returns the URL of the remote cluster's console, or undefined for a local cluster. */
export function consoleOf(where: Where, environment: Environment): string | undefined {
  return where.console ?? (where.data === undefined ? environment["AZIMUTH_CONSOLE"] : undefined);
}
