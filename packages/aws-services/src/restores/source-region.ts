// The requests that a restore sends to the region of its source, and that region's handler for them.
import { listArchive } from "@azimuth/archive/archive-names.ts";
import { ArchiveDamage, readWhole, StoreProblem, type ObjectStore } from "@azimuth/archive/object-store.ts";
import { keysBetween } from "@azimuth/archive/recovery/copy-objects.ts";
import { markedSource } from "@azimuth/cluster/client/mark-archive.ts";
import { pause } from "@azimuth/cluster/client/outcomes.ts";
import type { ControlClient } from "@azimuth/cluster/control/control-client.ts";
import type { Clock } from "@azimuth/foundation/clock.ts";
import type { KmsKey } from "@azimuth/iam/kms/key-record.ts";
import { pointFrom } from "@azimuth/model/archives/archive-time.ts";
import type { RestoreSource, RestoreTableCommand } from "@azimuth/model/backup.ts";
import { DynamoDbException } from "@azimuth/model/exceptions.ts";
import type { RegionLinks } from "@azimuth/regions/region-links.ts";
import { decodeBody, encodeBody } from "@azimuth/rpc/body-codec.ts";
import { sendControl } from "./send-control.ts";

export interface SourceRegionDeps {
  readonly clock: Clock;
  readonly regionLinks: RegionLinks;
  readonly controlClient: ControlClient;
  readonly archive: ObjectStore;
  /** Throws a DynamoDbException if the KMS key is not enabled. */
  readonly findTableKey: (named: string) => unknown;
  readonly publicKeyRecord: (arn: string) => KmsKey | undefined;
}

/** A restore's source, with the record of its KMS key, whose policy the requesting region evaluates. */
export type RemoteSource = RestoreSource & { readonly key?: KmsKey };

type SourceRequest =
  | { readonly kind: "find"; readonly source: RestoreTableCommand["source"] }
  | { readonly kind: "list"; readonly uuid: string; readonly time: number }
  | { readonly kind: "read"; readonly key: string };

interface ResultByKind {
  readonly find: RemoteSource;
  readonly list: readonly string[];
  readonly read: Uint8Array;
}

type SourceResponse<Result> =
  | { readonly result: Result }
  | { readonly refused: Pick<DynamoDbException, "type" | "message" | "status"> }
  | { readonly problem: string };

const service = "restores";
const timeoutMsByKind = { find: 4000, list: 60_000, read: 30_000 };
/** Both waits count from the start of a request to find the source. */
const markWaitMs = 3000;
const archiveWaitMs = 2000;
const pollMs = 100;

/** Throws a RegionLinkError, or the DynamoDbException or StoreProblem that the other region has met. */
export async function askSourceRegion<Request extends SourceRequest>(
  links: RegionLinks,
  region: string,
  request: Request,
): Promise<ResultByKind[Request["kind"]]> {
  const body = await links.request(region, service, encodeBody(request), timeoutMsByKind[request.kind]);
  const response = decodeBody<SourceResponse<ResultByKind[Request["kind"]]>>(body);
  if ("result" in response) return response.result;
  if ("problem" in response) throw new StoreProblem("Unavailable", response.problem);
  const { type, message, status } = response.refused;
  throw new DynamoDbException(type, message, status);
}

export function serveSourceRegion(deps: SourceRegionDeps): void {
  deps.regionLinks.serve(service, async (_from, body) => {
    try {
      return encodeBody({ result: await execute(deps, decodeBody<SourceRequest>(body)) });
    } catch (error) {
      if (error instanceof StoreProblem) return encodeBody({ problem: error.message });
      if (!(error instanceof DynamoDbException)) throw error;
      return encodeBody({ refused: { type: error.type, message: error.message, status: error.status } });
    }
  });
}

async function execute(
  { clock, controlClient, archive, findTableKey, publicKeyRecord }: SourceRegionDeps,
  request: SourceRequest,
): Promise<ResultByKind[keyof ResultByKind]> {
  switch (request.kind) {
    case "find": {
      const [deps, began] = [{ clock, controlClient }, clock.now()];
      const source = await markedSource(deps, request.source, { trace: service, deadline: began + markWaitMs });
      const outcome = await sendControl(controlClient, { operation: "FindRestoreSource", source });
      const found = outcome.restoreSource!;
      const arn = found.table.encryptionKey;
      if (arn !== undefined) findTableKey(arn);
      const key = arn === undefined ? undefined : publicKeyRecord(arn);
      const checked = found.restored.isReady ? found : await withCheckedPoint(deps, found, began + archiveWaitMs);
      return key === undefined ? checked : { ...checked, key };
    }
    case "list":
      return keysBetween(await listArchive(archive, request.uuid), { from: request.time, to: request.time });
    case "read": {
      const content = await readWhole(archive, request.key);
      if (content === undefined) throw new ArchiveDamage("Unavailable", `the archive lacks ${request.key}`);
      return content;
    }
  }
}

/**
 * Waits briefly until the partitions have reported on the restore time. A timestamp from a wrong clock moves that time
 * in the archive, which the other region would not learn later.
 */
async function withCheckedPoint(
  { clock, controlClient }: Pick<SourceRegionDeps, "clock" | "controlClient">,
  found: RestoreSource,
  deadline: number,
): Promise<RestoreSource> {
  const { sourceName: name, shownTime: time, timestampMin } = found.restored;
  for (; ; await pause(clock, pollMs)) {
    const { table, moment } = await sendControl(controlClient, {
      operation: "ArchiveMoment",
      name,
      time,
      timestampMin,
    });
    if (moment?.isArchived !== true && clock.now() < deadline) continue;
    return { ...found, restored: { ...found.restored, ...pointFrom(table?.recovery, time, timestampMin) } };
  }
}
