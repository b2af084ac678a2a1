// Puts a router's access control together: the keys of users and sessions for authentication, the gates of DynamoDB's
// pipeline and of the other services, the trail behind both, and the services by which all this is managed.
import type { Buckets, ObjectStore } from "@azimuth/archive/object-store.ts";
import type { Logger } from "@azimuth/foundation/logger.ts";
import type { Envelopes } from "@azimuth/iam/kms/data-keys.ts";
import type { ParseContext } from "@azimuth/operations/operation.ts";
import type { AuthenticatorDoors } from "../authenticate.ts";
import type { Companion, CompanionGate } from "../companions/companion.ts";
import { createKms } from "../kms/kms-service.ts";
import { withTableKeys } from "../kms/table-keys.ts";
import { createCloudTrail } from "../trail/cloudtrail.ts";
import { TrailWriter } from "../trail/trail-writer.ts";
import { AccountKeeper, type KeeperDoors } from "./account-keeper.ts";
import { createIamAndSts } from "./account-services.ts";
import { Authorizer } from "./authorizer.ts";
import { companionNeeds } from "./companion-needs.ts";
import { createExplainer } from "./explainer.ts";
import type { Gate } from "./gate.ts";
import { createKeyUsage } from "./key-usage.ts";
import { createStrictCheck, type OwnHosts, type StrictDoors } from "./strict-signatures.ts";
import { createTableGate, type TableGateDoors } from "./table-gate.ts";

export interface AccessDoors extends KeeperDoors, StrictDoors {
  readonly log: Logger;
  readonly region: string;
  /** False: every request is the root's, and no policy holds. */
  readonly isEnforced: boolean;
  /** Undefined: signatures are not strict. */
  readonly ownHosts: OwnHosts | undefined;
  /** Where trails deliver their files. */
  readonly buckets: Buckets | undefined;
  /** Where all routers keep the history of events; undefined: each keeps its own, in memory. */
  readonly history?: ObjectStore | undefined;
  readonly envelopes?: Envelopes;
}

export interface Access {
  readonly authentication: Pick<AuthenticatorDoors, "findKey" | "strictCheck">;
  readonly gate: Gate;
  readonly companionGate: CompanionGate;
  readonly services: readonly Companion[];
  /** Writes what the trail still holds. */
  stop(done: () => void): void;
}

export function createAccess(doors: AccessDoors): Access {
  const { clock, follower, region, accountId, isEnforced } = doors;
  const random = doors.random.split("access");
  const keeper = new AccountKeeper({ ...doors, random });
  const authorizer = new Authorizer(region);
  const tables: ParseContext = {
    region, accountId, findTable: (name) => follower.tableByName(name), tables: () => [...follower.tables()],
  };
  const senderOf: TableGateDoors["senderOf"] = (request, { accessKeyId, identity }, now = clock.wallNow()) =>
    ({ request, accessKeyId, identity: identity ?? keeper.copy.root, now });
  const parts = { ...doors, random, keeper, authorizer, tables, senderOf };
  const trail = new TrailWriter(parts);
  const noteKeyUse = createKeyUsage(parts);
  return {
    authentication: {
      findKey(accessKeyId, token) {
        const { keys } = keeper.copy;
        if (!accessKeyId.startsWith("ASIA")) return token === "" ? keys.ofUser(accessKeyId) : undefined;
        return keys.ofSession({ accessKeyId, token }, clock.wallNow());
      },
      strictCheck: doors.ownHosts && createStrictCheck(doors, doors.ownHosts),
    },
    gate: {
      ...withTableKeys(createTableGate(parts), parts),
      answered(request, { caller, operation: { name: operation }, input }, answer) {
        noteKeyUse(caller, "dynamodb");
        if (!trail.takes(operation)) return;
        trail.noteOfTables(senderOf(request, caller), { service: "dynamodb", operation, input }, answer);
      },
    },
    companionGate: {
      senderOf,
      authorize(sender, call) {
        if (isEnforced) for (const need of companionNeeds(call, tables)) authorizer.require(sender, need);
      },
      answered(sender, call, result) {
        noteKeyUse(sender, call.service);
        trail.noteOfCompanion(sender, call, result);
      },
    },
    services: [
      ...createIamAndSts(parts), createExplainer(parts), createCloudTrail({ ...parts, trail }), createKms(parts),
    ],
    stop: (done) => trail.stop(done),
  };
}
