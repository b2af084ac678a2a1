// Keeps a router's client ports open during a planned restart, where no load balancer could send its clients elsewhere.
// An SDK's retries end sooner than a process starts, so refused connections would fail requests. The agent borrows the
// listening sockets of the old router, and offers them to the new one when that serves (real-listening-sockets.ts).
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Clock } from "@azimuth/foundation/clock.ts";
import { parseListen } from "@azimuth/foundation/flags.ts";
import type { ProcessScope } from "@azimuth/foundation/scope/process-scope.ts";
import {
  keepSockets,
  type ListeningHandle,
  type SocketMessage,
} from "@azimuth/operator/hosting/real-listening-sockets.ts";
import type { Channel, HeldPorts } from "./processes.ts";

/** The time in which a router must lend its sockets, or take them. A hung one serves nobody. */
const responseMsMax = 10_000;

type LentSocket = [Extract<SocketMessage, { kind: "socket" }>, ListeningHandle];

/** `channel` leads to the old router. It is undefined for a router that shares the agent's process. */
export async function holdPorts(
  { clock, scope }: { readonly clock: Pick<Clock, "after">; readonly scope: Pick<ProcessScope, "onEnd"> },
  addresses: readonly string[],
  channel?: Channel,
): Promise<HeldPorts> {
  const folder = mkdtempSync(join(tmpdir(), "azimuth-restart-"));
  const startingFile = join(folder, "starting");
  writeFileSync(startingFile, "");
  const removeFolder = (): void => rmSync(folder, { recursive: true, force: true });
  const ports = addresses.map((address) => parseListen("listen", address).port);
  const closeKept = channel ? undefined : keepSockets(ports);
  // The agent of a single-process cluster can end during the restart, and its timers with it.
  const unregister = scope.onEnd(() => {
    closeKept?.();
    removeFolder();
  });
  const lent = channel ? await ask(clock, channel, "lend") : [];
  const handOver = async (next: Channel | undefined): Promise<void> => {
    if (next !== undefined) {
      // A router that has just started also lends its setup port, which no successor would take or close.
      for (const [message, handle] of lent) if (ports.includes(message.port)) next.send(message, handle, () => {});
      await ask(clock, next, "offer");
    }
    for (const [, handle] of lent) handle.close();
    removeFolder();
  };
  return {
    arguments: ["--starting-file", startingFile],
    async release(successor) {
      // A paused successor takes the sockets when it is resumed. Other restarts must not wait for that.
      await new Promise<void>((resolve, reject) => {
        const limit = clock.after(responseMsMax, resolve);
        void handOver(successor?.channel)
          .finally(() => limit.cancel())
          .then(resolve, reject);
      });
      const finish = (): void => {
        unregister();
        closeKept?.();
      };
      if (closeKept === undefined || successor === undefined) finish();
      else clock.after(responseMsMax, finish);
    },
  };
}

/** Returns the sockets of the response. Those that arrive too late are closed, because they would keep their ports. */
function ask(clock: Pick<Clock, "after">, channel: Channel, kind: "lend" | "offer"): Promise<readonly LentSocket[]> {
  return new Promise((resolve) => {
    const sockets: LentSocket[] = [];
    let isOver = false;
    const end = (): void => {
      isOver = true;
      timer?.cancel();
      channel.off("disconnect", end).off("exit", end);
      resolve(sockets);
    };
    // A successor cannot open its ports without the sockets, however slowly it starts.
    const timer = kind === "lend" ? clock.after(responseMsMax, end) : undefined;
    const receive = (...received: [unknown, unknown]): void => {
      const [message, handle] = received as [SocketMessage, ListeningHandle];
      if (message.kind === "socket") return void (isOver ? handle.close() : sockets.push([message, handle]));
      channel.off("message", receive);
      end();
    };
    // Node emits no "disconnect" for a process that ends before it has acknowledged a socket.
    channel.on("message", receive).on("disconnect", end).on("exit", end);
    channel.send({ kind }, undefined, (error) => error && end());
  });
}
