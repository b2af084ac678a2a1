// Finds the user who owns a TCP socket of this machine, in Linux's /proc/net/tcp and tcp6 (proc_net(5)).
//
// The kernel produces these tables by walking all sockets, which takes milliseconds. So one scan serves all lookups
// that are waiting, runs in the thread pool, holds one chunk at a time, and stops when it has found them.
import fs from "node:fs";
import { isIPv4 } from "node:net";
import { swapWords } from "./real-tcp-table.ts";

export interface SocketEnd {
  readonly address: string;
  readonly port: number;
}

interface Lookup {
  /** The socket's two addresses as each table would list them. The IPv4 table cannot list an IPv6 socket. */
  readonly keys: readonly string[];
  readonly resolve: (user: number | undefined) => void;
  scans: number;
  user?: number;
}

const tables = ["/proc/net/tcp", "/proc/net/tcp6"] as const;
/** The kernel may omit a socket from a scan while others open and close. */
const scansMax = 3;
/** A read returns at most a page of the table. A vector of shorter reads gets a whole chunk in one system call. */
const pieceBytes = 2_048;
const chunkBytes = 256 << 10;
/** Matches the addresses, the user and the inode. A closed socket has the inode 0, and is listed as the superuser's. */
const openSocket = /: (\w+:\w+ \w+:\w+) \w\w \S+ \S+ \S+ +(\d+) +-?\d+ [1-9]/g;

let waiting: Lookup[] = [];
let isScanning = false;
let chunk: Buffer | undefined;

/** Returns whether this system lets a process read the tables. */
export function listsSockets(): boolean {
  // Windows would look for the path on the current drive.
  if (process.platform !== "linux") return false;
  try {
    fs.accessSync(tables[0], fs.constants.R_OK);
    return true;
  } catch {
    return false;
  }
}

/** Resolves with the user ID of the socket at `from` that is connected to `to`, or undefined if none is open. */
export function findSocketOwner(from: SocketEnd, to: SocketEnd): Promise<number | undefined> {
  const [source, destination] = [bytesOf(from.address), bytesOf(to.address)];
  const isV4 = isIPv4(from.address.replace(/^::ffff:/i, ""));
  const keys = (isV4 ? [12, 0] : [0]).map(
    (start) => `${listed(source.subarray(start), from.port)} ${listed(destination.subarray(start), to.port)}`,
  );
  return new Promise((resolve) => {
    waiting.push({ keys, resolve, scans: 0 });
    if (!isScanning) void scanForWaiting();
  });
}

/** Returns the 16 bytes of an IPv6 address, or of the one to which an IPv4 address is mapped. */
function bytesOf(address: string): Buffer {
  const text = isIPv4(address) ? `::ffff:${address}` : address.replace(/%.*/, "");
  // A URL has only hexadecimal groups.
  const [head = [], tail = []] = new URL(`http://[${text}]`).hostname
    .slice(1, -1)
    .split("::")
    .map((part) => (part === "" ? [] : part.split(":")));
  const groups = [...head, ...new Array<string>(8 - head.length - tail.length).fill(""), ...tail];
  return Buffer.from(groups.map((group) => group.padStart(4, "0")).join(""), "hex");
}

/** Formats an address as the kernel does. */
function listed(address: Buffer, port: number): string {
  return `${swapWords(address).toString("hex")}:${port.toString(16).padStart(4, "0")}`.toUpperCase();
}

async function scanForWaiting(): Promise<void> {
  isScanning = true;
  while (waiting.length > 0) {
    const [lookups, missing] = [waiting, new Set(waiting)];
    waiting = [];
    const lookupsByKey = new Map<string, Lookup[]>();
    for (const lookup of missing) {
      for (const key of lookup.keys) lookupsByKey.set(key, [...(lookupsByKey.get(key) ?? []), lookup]);
    }
    const search = (lines: string): boolean => {
      for (const [, key = "", user] of lines.matchAll(openSocket)) {
        for (const lookup of lookupsByKey.get(key) ?? []) if (missing.delete(lookup)) lookup.user = Number(user);
      }
      return missing.size > 0;
    };
    for (const table of tables) {
      const isWanted = [...missing].some(({ keys }) => table === tables[1] || keys.length > 1);
      // A machine without IPv6 lacks its table. After any other failure, the sockets have no known owner.
      if (isWanted) await readTable(table, search).catch(() => undefined);
    }
    // The order of the table would shuffle the first requests of concurrent connections.
    for (const lookup of lookups) {
      if (lookup.user === undefined && ++lookup.scans < scansMax) waiting.push(lookup);
      else lookup.resolve(lookup.user);
    }
  }
  isScanning = false;
}

/** Passes whole lines to `take` until it returns false. */
async function readTable(path: string, take: (lines: string) => boolean): Promise<void> {
  const memory = (chunk ??= Buffer.allocUnsafeSlow(chunkBytes));
  const pieces = Array.from({ length: chunkBytes / pieceBytes }, (_, position) =>
    memory.subarray(position * pieceBytes, (position + 1) * pieceBytes),
  );
  // Opening and closing do not walk the table, and would each wait for a turn of a busy event loop.
  const descriptor = fs.openSync(path, "r");
  try {
    for (let rest = ""; ;) {
      const length = await new Promise<number>((resolve, reject) =>
        fs.readv(descriptor, pieces, (error, bytes) => (error === null ? resolve(bytes) : reject(error))),
      );
      const text = rest + memory.toString("latin1", 0, length);
      const end = text.lastIndexOf("\n") + 1;
      rest = text.slice(end);
      if (length === 0 || !take(text.slice(0, end))) return;
    }
  } finally {
    fs.closeSync(descriptor);
  }
}
