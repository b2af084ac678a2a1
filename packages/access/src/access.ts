// Assembles a router's access control: the keys of users and sessions for authentication, the authorization gates for
// DynamoDB and for the other services, the audit trail behind both, and the services that manage them (IAM, STS,
// CloudTrail, KMS).
import type { Buckets, ObjectStore } from "@azimuth/archive/object-store.ts";
import type { Lifecycle } from "@azimuth/aws-protocol/lifecycle.ts";
import type { ServiceGate } from "@azimuth/aws-protocol/service-request.ts";
import type { Logger } from "@azimuth/foundation/logger.ts";
import type { Envelopes } from "@azimuth/iam/kms/data-keys.ts";
import { awsApis } from "@azimuth/model/aws-apis.ts";
import type { ParseContext } from "@azimuth/operations/operation.ts";
import type { RegionLinks } from "@azimuth/regions/region-links.ts";
import type { AuthenticatorDeps } from "./authentication/authenticate.ts";
import type { AwsService } from "@azimuth/aws-protocol/aws-service.ts";
import { createKms } from "./kms/kms-service.ts";
import type { KmsKey } from "@azimuth/iam/kms/key-record.ts";
import { findTableKey, publicKeyRecord, requireStreamKey, withTableKeys } from "./kms/table-keys.ts";
import { createCloudTrail } from "./trail/cloudtrail.ts";
import { dynamoDbAudit } from "./trail/dynamodb-audit.ts";
import { TrailWriter } from "./trail/trail-writer.ts";
import { createAccountReplication, rejectChangeOfCopy } from "./account/account-replication.ts";
import { AccountStore, type AccountStoreDeps } from "./account/account-store.ts";
import { createIam, createSts } from "./iam/iam-and-sts.ts";
import { Authorizer } from "./authorization/authorizer.ts";
import { servicePermissions } from "./authorization/service-permissions.ts";
import { createExplainer } from "./explainer/explainer.ts";
import type { Gate } from "./authorization/gate.ts";
import { createKeyUsage } from "./account/key-usage.ts";
import { createStrictCheck, type OwnHosts, type StrictDeps } from "./authentication/strict-signatures.ts";
import { createTableGate, type TableGateDeps } from "./authorization/table-gate.ts";

export interface AccessDeps extends AccountStoreDeps, StrictDeps {
  readonly log: Logger;
  readonly region: string;
  /** If false, every request runs as the root user and no policy applies. */
  readonly isEnforced: boolean;
  /** This router's host names; undefined unless signatures are strict. */
  readonly ownHosts: OwnHosts | undefined;
  /** The buckets to which trails deliver their log files. */
  readonly buckets: Buckets | undefined;
  /** The event history that all routers share. If undefined, each router keeps its own in memory. */
  readonly history?: ObjectStore | undefined;
  readonly envelopes?: Envelopes;
  /** The links over which the regions share the first one's credentials. Absent: each keeps its own. */
  readonly accountLinks?: RegionLinks | undefined;
  /** The regions in which a change of replicas needs permissions. */
  readonly regionLinks?: Pick<RegionLinks, "regions"> | undefined;
}

export interface Access {
  readonly authentication: Pick<AuthenticatorDeps, "findKey" | "strictCheck">;
  readonly gate: Gate;
  readonly serviceGate: ServiceGate;
  readonly services: readonly AwsService[];
  /** Looks up a KMS key for a replica that another region adds (kms/table-keys.ts). */
  readonly findTableKey: (named: string) => string | undefined;
  /** Returns a key's record without its secret, for a restore in another region. */
  readonly publicKeyRecord: (arn: string) => KmsKey | undefined;
  /** Throws a DynamoDbException while the KMS key of a stream's table is not enabled. */
  readonly requireStreamKey: (streamArn: string) => void;
  readonly replication: Lifecycle;
}

const dynamoDb = { api: awsApis.dynamoDb, audit: dynamoDbAudit };

export function createAccess(deps: AccessDeps): Access {
  const { clock, follower, region, accountId, isEnforced, accountLinks } = deps;
  const random = deps.random.split("access");
  const accountStore = new AccountStore({ ...deps, random });
  const authorizer = new Authorizer(region);
  const tables: ParseContext = {
    region,
    accountId,
    findTable: (name) => follower.tableByName(name),
    tables: () => [...follower.tables()],
    regions: deps.regionLinks?.regions,
  };
  const senderOf: TableGateDeps["senderOf"] = (request, { accessKeyId, identity }, now = clock.wallNow()) => ({
    request,
    accessKeyId,
    identity: identity ?? accountStore.copy.root,
    now,
  });
  const parts = { ...deps, random, accountStore, authorizer, tables, senderOf };
  const trail = new TrailWriter(parts);
  const [firstRegion = region] = accountLinks?.regions ?? [];
  // The next copy from the first region would undo a use that a further region has recorded.
  const noteKeyUse = firstRegion === region ? createKeyUsage(parts) : () => undefined;
  return {
    replication: accountLinks === undefined ? {} : createAccountReplication(parts, accountLinks),
    authentication: {
      findKey(accessKeyId, token) {
        const { keys } = accountStore.copy;
        if (!accessKeyId.startsWith("ASIA")) return token === "" ? keys.ofUser(accessKeyId) : undefined;
        return keys.ofSession({ accessKeyId, token }, clock.wallNow());
      },
      strictCheck: deps.ownHosts && createStrictCheck(deps, deps.ownHosts),
    },
    gate: {
      ...withTableKeys(createTableGate(parts), parts),
      completed(request, { caller, operation: { name: operation }, input }, response) {
        noteKeyUse(caller, "dynamodb");
        const call = { service: dynamoDb, operation, input };
        if (trail.mayRecord(call)) trail.auditTableCall(senderOf(request, caller), call, response);
      },
    },
    findTableKey: (named) => findTableKey(parts, named, clock.wallNow()),
    publicKeyRecord: (arn) => publicKeyRecord(parts, arn),
    requireStreamKey: (streamArn) => requireStreamKey(parts, streamArn, clock.wallNow()),
    serviceGate: {
      senderOf,
      authorize(sender, call) {
        if (isEnforced) for (const need of servicePermissions(call, tables)) authorizer.require(sender, need);
        if (firstRegion !== region) rejectChangeOfCopy(call, firstRegion);
      },
      completed(sender, call, result) {
        noteKeyUse(sender, call.service.api.signingName);
        trail.auditServiceCall(sender, call, result);
      },
    },
    services: [
      createIam(parts),
      createSts(parts),
      createExplainer(parts),
      createCloudTrail({ ...parts, trail }),
      createKms(parts),
    ],
  };
}
