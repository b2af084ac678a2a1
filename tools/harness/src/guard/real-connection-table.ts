// Lists the connections of this machine to hosts outside the private networks, each with the guard of its process. It
// reads /proc on Linux, and asks `netstat` on Windows, and `lsof` and `ps` on other systems. Nothing blocks, because a
// drill measures latency in this process, and a connection's owner is looked up only once.
import { execFile } from "node:child_process";
import { readdir, readFile, readlink } from "node:fs/promises";
import { join } from "node:path";
import { connectionsIn, type TcpConnection } from "@azimuth/foundation/tls/real-tcp-table.ts";
import { isOutsideHost, plainHost } from "../../hooks/node/aws-hosts.cjs";
import type { ProcessTree } from "../programs/program.ts";

export interface OutsideConnection extends Pick<TcpConnection, "address" | "port" | "localPort"> {
  /** The socket's inode, or the id of its process. */
  readonly owner: string;
  /** The folder in the process's AZIMUTH_GUARD. */
  readonly guard: string | undefined;
}

/** Takes the result of its last call. It resolves with the established connections, or rejects if it gets no list. */
export type ListConnections = (earlier: readonly OutsideConnection[]) => Promise<readonly OutsideConnection[]>;

/** The guard of each running program, by its process group. A process that sets its title hides its variables. */
export const guardByGroup = new Map<number, string | undefined>();
/** The same by the program's tree, for Windows, which shows no process's variables. */
export const guardByTree = new Map<ProcessTree, string | undefined>();

const toolTimeoutMs = 5_000;
const toolBytesMax = 64 << 20;

export const listFromProc: ListConnections = async (earlier) => {
  // A kernel without IPv6 lacks the second file.
  const table = (await readFile("/proc/net/tcp", "utf8")) + (await readText("/proc/net/tcp6"));
  const open = connectionsIn(table).filter((each) => each.isOpen && isOutside(each.address));
  const guardByOwner = guardsOf(earlier);
  const hasNew = open.some(({ inode }) => !guardByOwner.has(inode));
  for (const pid of hasNew ? await numberedFilesIn("/proc") : []) {
    // The state, the parent and the group follow the command's name (proc_pid_stat(5)).
    const group = /^.*\) \S \d+ (\d+)/s.exec(await readText(`/proc/${pid}/stat`))?.[1];
    const guard = guardOf(await readText(`/proc/${pid}/environ`), group);
    for (const descriptor of guard === undefined ? [] : await numberedFilesIn(`/proc/${pid}/fd`)) {
      const inode = /^socket:\[(\d+)]$/.exec(await readlink(`/proc/${pid}/fd/${descriptor}`).catch(() => ""))?.[1];
      if (inode !== undefined) guardByOwner.set(inode, guard);
    }
  }
  return open.map(({ address, port, localPort, inode }) => {
    return { address, port, localPort, owner: inode, guard: guardByOwner.get(inode) };
  });
};

export const listFromLsof: ListConnections = async (earlier) => {
  const guardByOwner = guardsOf(earlier);
  const found: OutsideConnection[] = [];
  // The output has the lines `pPID` and `gGROUP` for each process, and `nLOCAL->REMOTE` for each of its connections.
  for (const lines of (await outputOf("lsof", "-nPw", "-iTCP", "-sTCP:ESTABLISHED", "-Fpgn")).split(/^p/m)) {
    const [, owner = "", group] = /^(\d+)\ng(\d+)/.exec(lines) ?? [];
    for (const [, localPort, host = "", port] of lines.matchAll(/^n.*:(\d+)->(.+):(\d+)$/gm)) {
      const address = plainAddress(host);
      if (!isOutside(address)) continue;
      if (!guardByOwner.has(owner)) guardByOwner.set(owner, guardOf(await outputOf("ps", "eww", "-p", owner), group));
      found.push({ address, port: Number(port), localPort: Number(localPort), owner, guard: guardByOwner.get(owner) });
    }
  }
  return found;
};

export const listFromNetstat: ListConnections = async () => {
  const netstat = join(process.env["SystemRoot"] ?? "C:\\Windows", "System32", "netstat.exe");
  const open = outsideInNetstat(await outputOf(netstat, "-ano"));
  const guardByOwner = new Map<string, string | undefined>();
  for (const [tree, guard] of guardByTree) {
    for (const pid of tree.listMembers?.() ?? []) guardByOwner.set(String(pid), guard);
  }
  return open.map((each) => ({ ...each, guard: guardByOwner.get(each.owner) }));
};

/** Parses the output of Windows's `netstat -ano`, whose columns are the protocol, both ends, the state and the PID. */
export function outsideInNetstat(output: string): readonly Omit<OutsideConnection, "guard">[] {
  const rows = output.matchAll(/^ *TCP +\S+:(\d+) +(\S+):(\d+) +(.+?) +(\d+)\s*$/gm);
  return [...rows].flatMap(([, localPort, host = "", port, state = "", owner = ""]) => {
    // Windows translates the states, so a connection counts unless it is known to be opening or closing.
    const isOpen = owner !== "0" && !/_|^CLOS/.test(state);
    const address = plainAddress(host);
    return isOpen && isOutside(address) ? [{ address, port: Number(port), localPort: Number(localPort), owner }] : [];
  });
}

function plainAddress(host: string): string {
  return plainHost(host).replace(/^::ffff:(?=\d+\.)/, "");
}

function isOutside(address: string): boolean {
  return isOutsideHost(address, address, []);
}

function guardsOf(connections: readonly OutsideConnection[]): Map<string, string | undefined> {
  return new Map(connections.map(({ owner, guard }) => [owner, guard]));
}

/** The kernel ends each variable with a zero byte, and `ps` separates them with spaces. */
function guardOf(environment: string, group: string | undefined): string | undefined {
  const folder = /\bAZIMUTH_GUARD=(.+?)(?: \w+=|$)/m.exec(environment.replaceAll("\0", "\n"))?.[1];
  return folder ?? guardByGroup.get(Number(group));
}

/** Resolves with "" if the process has ended or belongs to another user. */
function readText(path: string): Promise<string> {
  return readFile(path, "utf8").catch(() => "");
}

async function numberedFilesIn(folder: string): Promise<readonly string[]> {
  return (await readdir(folder).catch(() => [])).filter((name) => /^\d+$/.test(name));
}

/** `lsof` and `ps` exit with 1 if they have found nothing. */
function outputOf(program: string, ...words: string[]): Promise<string> {
  const env = { PATH: "/bin:/usr/bin:/usr/sbin", LC_ALL: "C" };
  return new Promise((resolve, reject: (error: Error) => void) => {
    execFile(program, words, { env, timeout: toolTimeoutMs, maxBuffer: toolBytesMax }, (error, output) =>
      error === null || error.code === 1 ? resolve(output) : reject(error),
    );
  });
}
