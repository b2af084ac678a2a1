// The requests that the routers of different regions send each other about a global table's members. All of them are
// idempotent, and any router of the region can handle them.
import type { GlobalState } from "@azimuth/model/global-table.ts";
import type { TableAccess } from "@azimuth/operations/operation.ts";
import type { RegionFinding } from "@azimuth/model/replicas/replica-commands.ts";
import type { TableDefinition } from "@azimuth/model/table.ts";
import type { RegionLinks } from "@azimuth/regions/region-links.ts";
import { decodeBody, encodeBody } from "@azimuth/rpc/body-codec.ts";

export const membershipService = "membership";

export interface Messages {
  /** Asks about a table name and a KMS key, before a client's request is decided. */
  readonly inspect: {
    readonly request: { readonly name: string; readonly key: string | undefined };
    /** A router of 0.8 omits `access`. */
    readonly response: RegionFinding & { readonly access?: TableAccess | undefined };
  };
  /** Creates the region's replica or witness. */
  readonly join: {
    readonly request: { readonly source: TableDefinition };
    readonly response: { readonly isCreated: boolean };
  };
  /** Sends this region's copy of the global table to a member, and fetches that member's. */
  readonly exchange: { readonly request: Exchange; readonly response: PeerAnswer };
}

export interface Exchange {
  /** The name of the receiver's table. */
  readonly name: string;
  readonly globalId: string;
  /** The ids of the sending and the receiving member. */
  readonly from: string;
  readonly to: string;
  readonly state: GlobalState;
}

export type PeerAnswer =
  /** `isBackfilled` is determined only for a sender that is CREATING. */
  | { readonly kind: "member"; readonly state: GlobalState; readonly isBackfilled: boolean }
  /** The receiver is not a member any more. This is final, because a member's id is never used again. */
  | { readonly kind: "gone" }
  /** The sender is not a member: its creation was abandoned, or its strongly consistent table was dissolved. */
  | { readonly kind: "removed" };

export type Message = {
  readonly [Kind in keyof Messages]: Messages[Kind]["request"] & { readonly kind: Kind };
}[keyof Messages];

/** Rejects with a RegionLinkError if the region does not respond in time. */
export async function ask<Sent extends Message>(
  links: RegionLinks,
  region: string,
  message: Sent,
  timeoutMs: number,
): Promise<Messages[Sent["kind"]]["response"]> {
  return decodeBody(await links.request(region, membershipService, encodeBody(message), timeoutMs));
}

export function stateOf({ replicas, witnesses, settings = {} }: GlobalState): GlobalState {
  return { replicas, witnesses, settings };
}
