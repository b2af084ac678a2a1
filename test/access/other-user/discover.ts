// Finds what a command has exposed to other users: its processes with their ports and Unix sockets in /proc, and the
// routes in the route tables of the sources. A new port or route is therefore tried without being listed.
import { readdirSync, readFileSync, readlinkSync } from "node:fs";
import { routes as consoleRoutes } from "@azimuth/console/api/routes.ts";
import { processActions } from "@azimuth/operator/agent-commands.ts";
import { sourceFiles } from "../../../scripts/source-files.ts";
import type { Port } from "./visitor.ts";

/** Returns the processes that have inherited a variable with this value. */
export function processesWith(value: string): readonly string[] {
  return readdirSync("/proc").filter((pid) => /^\d+$/.test(pid) && readOf(pid, "environ").includes(value));
}

/** Returns a file of a process, which is empty if the process has ended. */
export function readOf(pid: string, file: string): string {
  return orEmpty(() => readFileSync(`/proc/${pid}/${file}`, "latin1"));
}

export function listenersOf(pids: readonly string[]): { ports: readonly Port[]; sockets: readonly string[] } {
  const links = pids.flatMap((pid) =>
    orEmpty(() => readdirSync(`/proc/${pid}/fd`).join(" "))
      .split(" ")
      .map((descriptor) => orEmpty(() => readlinkSync(`/proc/${pid}/fd/${descriptor}`))),
  );
  const rowsOf = (table: string, inodeAt: number): string[][] =>
    readOf("self", `net/${table}`)
      .split("\n")
      .map((line) => line.trim().split(/\s+/))
      .filter((fields) => links.includes(`socket:[${fields[inodeAt]}]`));
  const ports = Object.entries({ tcp: "127.0.0.1", tcp6: "::1" }).flatMap(([table, host]) =>
    rowsOf(table, 9)
      .filter((fields) => fields[3] === "0A")
      .map(([, local = ""]) => ({ host, port: Number.parseInt(local.slice(-4), 16) })),
  );
  // An abstract socket has an at sign in place of its first byte.
  const sockets = rowsOf("unix", 6).flatMap((fields) => fields[7]?.replace(/^@/, "\0") ?? []);
  return { ports, sockets: [...new Set(sockets)] };
}

/** Returns the routes of all servers, such as "GET /status". The agent compares paths instead of having a table. */
export function allRoutes(): readonly string[] {
  const sources = sourceFiles().filter(({ path }) => /^(packages|services|tools)\/[\w-]+\/src\/.*\.ts$/.test(path));
  const matches = (pattern: RegExp): string[] =>
    sources.flatMap(({ text }) => Array.from(text.matchAll(pattern), ([, found = ""]) => found));
  const compared = [
    ...matches(/path === "(\/[\w/-]*)"/g),
    ...[...processActions, "cut", "heal"].map((name) => `/${name}`),
  ];
  const routes = [
    ...Object.keys(consoleRoutes),
    ...matches(/"((?:GET|POST) \/[\w/-]*)"/g),
    ...compared.flatMap((path) => [`GET ${path}`, `POST ${path}`]),
  ];
  return [...new Set(routes.map((route) => route.replace("*", "index.html")))];
}

function orEmpty(read: () => string): string {
  try {
    return read();
  } catch {
    return "";
  }
}
