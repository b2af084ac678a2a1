// Notices a guarded program that reaches an outside host past the hooks and the proxy, as a native database driver or a
// mail client in Go does. The guard cannot refuse such a connection, so its caller stops repeating the program's calls.
// One reading of the machine's connections serves all guards of this process.
import { lookup } from "node:dns/promises";
import { setTimeout as sleep } from "node:timers/promises";
import { isOutsideHost } from "../../hooks/node/aws-hosts.cjs";
import type { DirectConnection } from "./outside-hosts.ts";
import { listFromLsof, listFromNetstat, listFromProc, type OutsideConnection } from "./real-connection-table.ts";

export interface Watch {
  /** The guard's folder. */
  readonly folder: string;
  /** The allowed hosts. Every address that they have had is added. */
  readonly allowed: Set<string>;
  /** Returns `LOCAL:REMOTE`, the ports of each socket that a hook has allowed, or refuses when it is used. */
  hookedPorts(): ReadonlySet<string>;
  onFound(connection: DirectConnection): void;
}

const checkEveryMs = 1_000;
const watches = new Set<Watch>();
let isChecking = false;
let hasWarned = false;

/** Returns a function that ends the watch. */
export function watchDirectConnections(watch: Watch): () => void {
  if (!watch.allowed.has("*")) watches.add(watch);
  if (!isChecking) void checkWhileWatched();
  return () => void watches.delete(watch);
}

async function checkWhileWatched(): Promise<void> {
  const { platform } = process;
  const list = platform === "linux" ? listFromProc : platform === "win32" ? listFromNetstat : listFromLsof;
  let connections: readonly OutsideConnection[] = [];
  isChecking = true;
  while (watches.size > 0) {
    // A watch that begins during a reading waits for the next, because this one may show an earlier connection.
    const watched = [...watches];
    connections = await list(connections).catch(warnOnce);
    for (const watch of watched) {
      const found = await findDirect(watch, connections);
      if (found !== undefined && watches.delete(watch)) watch.onFound(found);
    }
    await sleep(checkEveryMs, undefined, { ref: false });
  }
  isChecking = false;
}

function warnOnce(error: Error): readonly OutsideConnection[] {
  const consequence = "so it may not notice a program that reaches an outside host without the proxy";
  if (!hasWarned) process.emitWarning(`Azimuth could not read the TCP connections, ${consequence}: ${error.message}`);
  hasWarned = true;
  return [];
}

async function findDirect(watch: Watch, all: readonly OutsideConnection[]): Promise<DirectConnection | undefined> {
  const { folder, allowed } = watch;
  const find = () =>
    all.find(
      ({ guard, address, port, localPort }) =>
        guard === folder &&
        isOutsideHost(address, address, [...allowed]) &&
        !watch.hookedPorts().has(`${localPort}:${port}`),
    );
  if (find() === undefined) return undefined;
  const resolved = await Promise.all([...allowed].map((host) => lookup(host, { all: true }).catch(() => [])));
  for (const { address } of resolved.flat()) allowed.add(address);
  return find();
}
