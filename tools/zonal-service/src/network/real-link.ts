// A loopback port that leads to a destination over an impaired link (link.ts). It works below HTTP, so a silent link
// holds back refusals and resets too, as the loss of a machine does.
import { createServer, type Socket } from "node:net";
import { serveOnlyOwner } from "@azimuth/foundation/tls/real-caller.ts";
import { listen, type Listener } from "@azimuth/harness/guard/real-listeners.ts";
import { Channel, type ChannelDeps } from "./link.ts";

/** The source is paused while this many chunks are on their way. */
const chunksMax = 64;

/** `connect` opens a connection to the destination, which must allow half-open connections. */
export function openLink(deps: ChannelDeps, connect: () => Socket): Promise<Listener> {
  const server = createServer({ allowHalfOpen: true, noDelay: true }, (client) => joinOverLink(deps, client, connect));
  return listen(serveOnlyOwner(server), "127.0.0.1", 0);
}

export function joinOverLink(deps: ChannelDeps, client: Socket, connect: () => Socket): void {
  const [outward, inward] = [new Channel(deps), new Channel(deps)];
  let destination: Socket | undefined;
  // A connection that its client abandons on a silent link never delivers what it holds.
  const abandon = (): void => {
    outward.close();
    inward.close();
    client.destroy();
    destination?.destroy();
  };
  const isSilent = (): boolean => deps.link.condition()?.isSilent === true;
  client.once("end", () => (isSilent() ? abandon() : undefined));
  client.once("close", () => (isSilent() ? abandon() : outward.send(abandon)));
  outward.send(() => {
    const socket = (destination = connect());
    socket.on("error", () => undefined);
    socket.once("close", (hadError) => inward.send(() => (hadError ? reset(client) : client.destroySoon())));
    copy(socket, inward, () => client);
  });
  copy(client, outward, () => destination as Socket);
}

function copy(source: Socket, channel: Channel, sink: () => Socket): void {
  source.on("data", (chunk: Buffer) => {
    if (channel.length >= chunksMax) source.pause();
    channel.send(() => {
      const socket = sink();
      if (socket.write(chunk) || socket.destroyed) return void (channel.length < chunksMax && source.resume());
      source.pause();
      if (socket.listenerCount("drain") === 0) socket.once("drain", () => source.resume());
    });
  });
  source.once("end", () => channel.send(() => sink().end()));
}

function reset(socket: Socket): void {
  // A reset would discard what has not been sent yet.
  if (socket.writableLength > 0 || socket.writableEnded) socket.destroySoon();
  else if (!socket.destroyed) socket.resetAndDestroy();
}
