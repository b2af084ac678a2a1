// The injected interface by which processes send each other messages, addressed by process name ("node-1", "router-1",
// "console"). Services use nothing else, so that the simulator can substitute its own network for gRPC. Delivery is
// best effort: messages may be lost when a connection breaks, and the sender does not learn which. Within one unbroken
// connection, order is preserved. The messages of one turn of the event loop to one peer are batched. The real
// transport (grpc-transport.ts) runs one long-lived bidirectional gRPC stream per pair of processes, as defined in
// proto/azimuth.proto.
import type { WireMessage } from "./messages.ts";

export type Address = string;

export interface TransportHandlers {
  message(from: Address, message: WireMessage): void;
  /** Is called when a connection to the peer broke or could not be made. Recently sent messages may be lost. */
  peerDown(peer: Address): void;
  /** Is called when a connection to the peer was established, by either side. */
  peerUp(peer: Address): void;
  /** Is called instead of `peerDown` while the peer is reached through a relay. */
  directLinkDown?(peer: Address): void;
  /** Is called when a relay replaces the direct link to the peer. Recently sent messages may be lost. */
  rerouted?(peer: Address): void;
}

export interface Transport {
  readonly self: Address;
  /** Must be called once, before anything is delivered. */
  start(handlers: TransportHandlers): void;
  /** Sets the `host:port` on which a peer listens, or none with "". Peers that connect to this process need none. */
  setRoute(peer: Address, endpoint: string): void;
  /** Queues a message, and dials if there is no connection. If that fails, the message is lost. */
  send(to: Address, message: WireMessage): void;
  isConnected(peer: Address): boolean;
  close(done: () => void): void;
}
