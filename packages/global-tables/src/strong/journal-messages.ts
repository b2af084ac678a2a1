// The requests that routers send to each other for a journal, between regions and inside one.
import type { DispatchResult } from "@azimuth/cluster/delivery/dispatch.ts";
import type { WriteCommand } from "@azimuth/operations/operation.ts";
import type { Message } from "@azimuth/raft/types.ts";
import type { Proposal } from "./journal-entry.ts";

/** The service name on the links between regions. */
export const journalService = "journal";

export interface JournalRequest {
  /** GlobalTable.id. */
  readonly id: string;
  readonly call: RemoteCall | LocalCall;
}

/** A request from another region, which any router can handle. */
export type RemoteCall =
  | { readonly kind: "envelope"; readonly envelope: Envelope }
  /** Reads a page of the table from a key on, leaving out versions up to `after`. */
  | { readonly kind: "scan"; readonly from: Uint8Array; readonly after: number }
  /** Passes a request on to a region that the sender cannot reach. */
  | { readonly kind: "relay"; readonly to: string; readonly call: RemoteCall };

/** A request to the router that runs the region's voter. */
export type LocalCall =
  | { readonly kind: "ping" }
  /** Tells the previous owner that it has been replaced, so that it does not accept writes that it cannot finish. */
  | { readonly kind: "claimed"; readonly generation: number }
  | { readonly kind: "deliver"; readonly envelope: Envelope }
  | (Work & { readonly timeoutMs: number });

export type Work =
  | { readonly kind: "write"; readonly write: ClientWrite }
  /** Waits until the region's table has every write that was acknowledged before. */
  | { readonly kind: "barrier" }
  /** Ends the journal, and waits until the region's table has all of it. */
  | { readonly kind: "close" };

export interface ClientWrite {
  readonly command: WriteCommand;
  readonly requestToken: Uint8Array;
  /** Whether an earlier attempt may have had the same token. */
  readonly isRetry: boolean;
}

export type WorkResult =
  | DispatchResult
  /** The work had no effect. It may be repeated, possibly at another router. */
  | { readonly kind: "retry"; readonly reason: string }
  /** The work had no effect, because the journal has ended. The region's table has all of it. */
  | { readonly kind: "closed"; readonly survivor: string };

/** What one voter sends to another at one time. It may be lost, repeated or overtaken. */
export interface Envelope {
  readonly region: string;
  readonly router: string;
  /** The sender's generation (journal-store.ts), and the envelope's number within it. */
  readonly generation: number;
  readonly serial: number;
  /** The receiver's newest generation that the sender knows. An older one has been replaced, and must stop. */
  readonly toGeneration: number;
  readonly messages: readonly Message[];
  readonly proposals: readonly Proposal[];
  /** The sender's table has every write up to this index. For a witness, some replica's table has. */
  readonly progress: number;
  /** Whether the sender needs the receiver to be awake. */
  readonly wakes: boolean;
  /** Present if the leader is going to sleep: the index that every region has applied. */
  readonly sleepsAt?: number | undefined;
}
