// The dependencies that the parts of membership share, and the errors that they expect.
import { DynamoDbException } from "@azimuth/model/exceptions.ts";
import { RegionLinkError } from "@azimuth/regions/region-links.ts";
import type { GlobalTablesDeps } from "../global-tables-deps.ts";
import type { LocalTables } from "./local-tables.ts";
import type { EventualProgress, StrongProgress } from "./replication-progress.ts";

export interface MembershipDeps extends GlobalTablesDeps {
  readonly local: LocalTables;
  readonly progress: { readonly eventual: EventualProgress; readonly strong: StrongProgress };
}

/** Returns whether the error only says that this or another region is unavailable. */
export function isUnavailable(error: unknown): boolean {
  return error instanceof RegionLinkError || error instanceof DynamoDbException;
}
