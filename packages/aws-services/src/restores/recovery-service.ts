// The operations of Azimuth's own API behind `azimuth recover`:
//
//   BeginRecovery { From, Cluster? }           adds the backups in a lost cluster's archive, as CREATING
//   ContinueRecovery { From, Source, Id }      copies objects of one backup; after the last it is AVAILABLE
//
// Both are idempotent and keep no state in the router. Only the root user may call them, because they read the router's
// folders and buckets, and expose data that the lost cluster's policies protected.
import { StoreProblem, type Buckets } from "@azimuth/archive/object-store.ts";
import { SourceArchive, type SourceLocation } from "@azimuth/archive/recovery/source-archive.ts";
import type { AwsService } from "@azimuth/aws-protocol/aws-service.ts";
import { jsonCall } from "@azimuth/aws-protocol/json-call.ts";
import { awsApis } from "@azimuth/model/aws-apis.ts";
import { DynamoDbException, validationException } from "@azimuth/model/exceptions.ts";
import { readRequest, type Members } from "@azimuth/operations/request/request-shape.ts";
import { beginRecovery, continueRecovery, type RecoveryDeps } from "./recovery.ts";

export interface RecoveryServiceDeps extends Omit<RecoveryDeps, "archive"> {
  readonly archive: RecoveryDeps["archive"] | undefined;
  readonly buckets: Buckets;
  /** Opens a folder or a bucket with the cluster key. Absent: a source is one of `buckets`, and unencrypted. */
  readonly openSource: ((location: string) => SourceLocation | undefined) | undefined;
}

type RecoveryRequest = Partial<Record<"From" | "Cluster" | "Source" | "Id", string>>;

const members: Members = { From: "String", Cluster: "String", Source: "String", Id: "String" };

export function createRecoveryService(deps: RecoveryServiceDeps): AwsService {
  return {
    api: awsApis.azimuth,
    read(request) {
      const call = jsonCall(request, awsApis.azimuth.target);
      return call?.operation === "BeginRecovery" || call?.operation === "ContinueRecovery" ? call : undefined;
    },
    async handle(operation, input, sender) {
      if (sender?.identity.holder !== undefined) {
        throw new DynamoDbException("AccessDeniedException", "Only the root user can recover an archive.");
      }
      try {
        return await execute(deps, operation, readRequest<RecoveryRequest>(input, members));
      } catch (error) {
        throw error instanceof StoreProblem ? validationException(`The recovery stopped: ${error.message}.`) : error;
      }
    },
  };
}

function execute(deps: RecoveryServiceDeps, operation: string, request: RecoveryRequest): Promise<object> {
  const { From = "", Cluster, Source = "", Id = "" } = request;
  const { archive } = deps;
  if (archive === undefined) throw validationException("This cluster needs an archive of its own (--archive).");
  const location = openLocation(deps, From);
  if (location === undefined) throw validationException(`"${From}" is neither a folder nor a bucket of this cluster.`);
  const source = new SourceArchive(location);
  if (operation === "BeginRecovery") return beginRecovery({ ...deps, archive }, source, Cluster);
  return continueRecovery({ ...deps, archive }, source, { Source, Id });
}

function openLocation({ openSource, buckets }: RecoveryServiceDeps, name: string): SourceLocation | undefined {
  if (openSource !== undefined) return openSource(name);
  const store = buckets.open(name);
  return store && { store };
}
