// Keeps a router's client ports open during a planned restart, where no load balancer could send its clients elsewhere.
// An SDK's retries end sooner than a process starts, so refused connections would fail requests. The agent borrows the
// listening sockets of the old router, and offers them to the new one when that serves (real-listening-sockets.ts).
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Clock } from "@azimuth/foundation/clock.ts";
import { parseListen } from "@azimuth/foundation/flags.ts";
import {
  keepSockets,
  type ListeningHandle,
  type SocketMessage,
} from "@azimuth/operator/hosting/real-listening-sockets.ts";
import type { Channel, HeldPorts } from "./processes.ts";

/** The time in which a router must lend its sockets, or take them in the agent's process. A hung one serves nobody. */
const responseMsMax = 10_000;

type LentSocket = [SocketMessage, ListeningHandle];

/** `channel` leads to the old router. It is undefined for a router that shares the agent's process. */
export async function holdPorts(
  clock: Pick<Clock, "after">,
  addresses: readonly string[],
  channel?: Channel,
): Promise<HeldPorts> {
  const folder = mkdtempSync(join(tmpdir(), "azimuth-restart-"));
  const startingFile = join(folder, "starting");
  writeFileSync(startingFile, "");
  const closeKept = channel ? undefined : keepSockets(addresses.map((address) => parseListen("listen", address).port));
  const lent = channel ? await ask(clock, channel, "lend") : [];
  return {
    arguments: ["--starting-file", startingFile],
    async release(successor) {
      const next = successor?.channel;
      if (next !== undefined) {
        for (const [message, handle] of lent) next.send(message, handle, () => undefined);
        await ask(clock, next, "offer");
      }
      for (const [, handle] of lent) handle.close();
      rmSync(folder, { recursive: true, force: true });
      if (closeKept !== undefined) clock.after(successor === undefined ? 0 : responseMsMax, closeKept);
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
      resolve(sockets);
    };
    // A successor cannot open its ports without the sockets, however slowly it starts.
    const timer = kind === "lend" ? clock.after(responseMsMax, end) : undefined;
    const receive = (...received: [unknown, unknown]): void => {
      const [message, handle] = received as LentSocket;
      if (message.kind === "socket") return void (isOver ? handle.close() : sockets.push([message, handle]));
      channel.off("message", receive);
      end();
    };
    channel.on("message", receive).once("disconnect", end);
    channel.send({ kind }, undefined, (error) => error && end());
  });
}
