// Unix sockets between the processes of one user on one machine. They carry the same gRPC as a node's port and need no
// TLS: they lie in a folder that only this user can enter, who can read the cluster's authority anyway. That folder is
// among the temporary files, because a socket's path must be short and a data directory must stay fit to be copied.
// Whatever fails here, the port serves.
import { hash } from "node:crypto";
import { lstatSync, mkdirSync, rmSync } from "node:fs";
import { connect, createServer, type NetConnectOpts, type Server, type Socket } from "node:net";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";

export interface LocalSockets {
  /** Stands in for a port of loopback that the process `name` is about to take. It listens when this returns. */
  listen(name: string, port: number, accept: (socket: Socket) => void): Server | undefined;
  /** "port": something listens at the port, but that process has no socket here. "nobody": nothing listens at all. */
  find(name: string, host: string, port: number): Promise<{ readonly path: string } | "port" | "nobody">;
}

export interface OwnedSockets extends LocalSockets {
  /** Deletes the socket of a process that was killed and will not start again. */
  remove(name: string, port: number): void;
}

/** Of `sun_path` on macOS, the shortest. */
const pathBytesMax = 103;

/** Only processes with the same `authority` folder find each other. Undefined without one, and on Windows. */
export function openLocalSockets(authority: string | undefined, parent = tmpdir()): OwnedSockets | undefined {
  const user = process.getuid?.();
  if (authority === undefined || user === undefined) return undefined;
  const folder = join(parent, `azimuth-sockets-${user}`);
  const pathOf = (name: string, port: number): string | undefined => {
    const path = join(folder, hash("sha256", `${resolve(authority)} ${name} ${port}`, "hex").slice(0, 16));
    return Buffer.byteLength(path) <= pathBytesMax && ensurePrivate(folder, user) ? path : undefined;
  };
  return {
    listen(name, port, accept) {
      const path = pathOf(name, port);
      if (path === undefined) return undefined;
      // Left by a crash. If it is a living process's, this one fails at the port, where that one goes on serving.
      rmSync(path, { force: true });
      return createServer(accept).on("error", () => {}).listen(path);
    },
    remove(name, port) {
      const path = pathOf(name, port);
      if (path !== undefined) rmSync(path, { force: true });
    },
    async find(name, host, port) {
      const path = pathOf(name, port);
      if (path === undefined) return "port";
      if (await isListening({ path })) return { path };
      // A process that starts right now may have opened its socket, and then its port, since the first try.
      if (!await isListening({ host, port })) return "nobody";
      return await isListening({ path }) ? { path } : "port";
    },
  };
}

function isListening(options: NetConnectOpts): Promise<boolean> {
  return new Promise((done) => {
    const socket = connect(options).once("error", () => done(false)).once("connect", () => {
      socket.destroy();
      done(true);
    });
  });
}

/** Checked at each use: the system may have cleared the folder away, and another user made one of its name. */
function ensurePrivate(folder: string, user: number): boolean {
  try {
    if (lstatSync(folder, { throwIfNoEntry: false }) === undefined) mkdirSync(folder, { mode: 0o700, recursive: true });
    const found = lstatSync(folder);
    return found.isDirectory() && found.uid === user && (found.mode & 0o777) === 0o700;
  } catch {
    return false;
  }
}
