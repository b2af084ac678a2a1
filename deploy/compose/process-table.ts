// Finds the processes of the containers that have joined this PID namespace (`pid: service:…`). A container names its
// zone and itself with an empty mount at /.azimuth/ZONE/NAME, which any user can see in /proc.
import type { ProgramSignal } from "@azimuth/harness/programs/program.ts";
import { readdirSync, readFileSync } from "node:fs";
import { networkInterfaces } from "node:os";
import { BlockList } from "node:net";
import { readPeers, type Peer } from "./tcp-peers.ts";

export interface ContainerProcess {
  readonly pid: number;
  /** Differs from that of an earlier process with the same pid. */
  readonly id: string;
  /** Whether its parent is outside the namespace, as for a container's main process. */
  readonly isTop: boolean;
  readonly startedAt: number;
  readonly name: string;
  readonly zone: string;
}

export interface ProcessTable {
  /** Returns the processes in the order in which they started. */
  list(): readonly ContainerProcess[];
  /** Does nothing if the process is gone. */
  signal(pid: number, signal: ProgramSignal): void;
  /** Returns the process's addresses in the networks that it shares with this container. */
  addressesOf(pid: number): readonly string[];
  /** Returns the TCP connections of the process's container. */
  peersOf(pid: number): readonly Peer[];
}

type Mark = Pick<ContainerProcess, "name" | "zone">;

/** The kernel's flag PF_FORKNOEXEC. */
const forkedWithoutExec = 0x40;

export function createProcessTable(): ProcessTable {
  let markById = new Map<string, Mark>();
  return {
    list() {
      const found = readdirSync("/proc")
        .filter((name) => /^\d+$/.test(name))
        .flatMap((pid) => {
          const stat = parseStat(read(pid, "stat"));
          const id = `${pid}@${stat?.startedAt}`;
          const mark = stat && (markById.get(id) ?? parseMark(read(pid, "mountinfo")));
          return mark ? [{ ...stat, ...mark, id, pid: Number(pid) }] : [];
        });
      markById = new Map(found.map(({ id, name, zone }) => [id, { name, zone }]));
      return found.sort((one, other) => one.startedAt - other.startedAt || one.pid - other.pid);
    },
    signal(pid, signal) {
      try {
        process.kill(pid, signal);
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code !== "ESRCH") throw error;
      }
    },
    addressesOf(pid) {
      const shared = new BlockList();
      for (const own of Object.values(networkInterfaces()).flat()) {
        if (own?.family === "IPv4" && !own.internal) shared.addSubnet(own.address, Number(own.cidr?.split("/")[1]));
      }
      return parseAddresses(read(String(pid), "net/fib_trie")).filter((address) => shared.check(address));
    },
    peersOf: (pid) => readPeers((table) => read(String(pid), `net/${table}`)),
  };
}

/**
 * Reads /proc/PID/stat (proc(5)). Returns undefined for a process that has exited, and for the runtime's own process
 * that is about to execute a container's command: if that were frozen, `docker start` would never return.
 */
export function parseStat(text: string): Pick<ContainerProcess, "isTop" | "startedAt"> | undefined {
  const [state = "", parent, ...rest] = text.slice(text.lastIndexOf(")") + 2).split(" ");
  const isTop = parent === "0";
  const isRuntime = isTop && (Number(rest[4]) & forkedWithoutExec) !== 0;
  return /^[^ZX]$/.test(state) && !isRuntime ? { isTop, startedAt: Number(rest[17]) } : undefined;
}

export function parseMark(mountInfo: string): Mark | undefined {
  const [, zone, name] = /^(?:\S+ ){4}\/\.azimuth\/([\w-]+)\/([\w.@-]+) /m.exec(mountInfo) ?? [];
  return zone === undefined || name === undefined ? undefined : { zone, name };
}

/** Returns the local addresses in a routing table. */
export function parseAddresses(trie: string): readonly string[] {
  return [...new Set([...trie.matchAll(/([\d.]+)\n\s*\/32 host LOCAL/g)].map(([, address = ""]) => address))];
}

function read(pid: string, file: string): string {
  try {
    return readFileSync(`/proc/${pid}/${file}`, "utf8");
  } catch {
    return "";
  }
}
