// Authorizes DynamoDB operations: every permission that a request needs must be allowed before it is validated, except
// for those that depend on a table of another region. While no table or stream has a policy, the root user's requests
// skip these checks.
import type { MapFollower } from "@azimuth/cluster/map/map-follower.ts";
import type { Clock } from "@azimuth/foundation/clock.ts";
import { DynamoDbException } from "@azimuth/model/exceptions.ts";
import type { TableDefinition } from "@azimuth/model/table.ts";
import type { ParseContext } from "@azimuth/operations/operation.ts";
import { objectIn, type Need } from "@azimuth/operations/permissions/need.ts";
import { needsOf } from "@azimuth/operations/permissions/needs.ts";
import { checkedResourcePolicy } from "@azimuth/operations/tables/resource-policy.ts";
import type { AccountStore } from "../account/account-store.ts";
import type { Authorizer } from "./authorizer.ts";
import type { Gate, AdmittedRequest } from "./gate.ts";
import type { Sender, Caller } from "@azimuth/aws-protocol/sender.ts";

export interface TableGateDeps {
  readonly clock: Clock;
  readonly follower: MapFollower;
  readonly accountStore: AccountStore;
  readonly authorizer: Authorizer;
  /** A context that finds tables in any state. */
  readonly tables: ParseContext;
  /** If false, every request is allowed. */
  readonly isEnforced: boolean;
  senderOf(request: Sender["request"], caller: Caller, now?: number): Sender;
}

/** How long the response to a policy change waits for this router's copy of the cluster map to show it. */
const followMs = 2000;
/** The operations that can involve a policy which no table of this region has. */
const usesOtherPolicy: ReadonlySet<string> = new Set(["PutResourcePolicy", "RestoreTableToPointInTime", "UpdateTable"]);

export function createTableGate(deps: TableGateDeps): Omit<Gate, "completed"> {
  const { clock, follower, accountStore, authorizer, tables, isEnforced } = deps;
  let hasPolicies: boolean | undefined;
  follower.onChange(() => (hasPolicies = undefined));

  const check = (sender: Sender, { operation, input }: AdmittedRequest, context: ParseContext): ParseContext => {
    let denials: DynamoDbException[] | undefined;
    let ofReplicas: Need[] | undefined;
    for (const need of needsOf(operation.name, input, tables)) {
      if (need.replicaRegion !== undefined) {
        (ofReplicas ??= []).push(need);
        continue;
      }
      try {
        authorizer.require(sender, need);
      } catch (error) {
        // `place` is the index of a statement in a batch, where each statement is denied separately.
        if (need.place === undefined || !(error instanceof DynamoDbException)) throw error;
        (denials ??= [])[need.place] = error;
      }
      if (operation.name === "PutResourcePolicy") preventLockOut(sender, need, input);
    }
    if (operation.name === "RestoreTableToPointInTime") {
      const source = needsOf(operation.name, input, tables)[0]!;
      const authorizeSource = (table: TableDefinition): void =>
        authorizer.require(sender, { ...source, table, policy: table.policy });
      return { ...context, authorizeSource };
    }
    const namesImport = operation.name === "BatchWriteItem" && context.importId !== undefined;
    if (namesImport && !mayImport(sender, needsOf(operation.name, input, tables))) {
      return { ...context, importId: undefined };
    }
    if (ofReplicas !== undefined) {
      const authorizeReplicas: ParseContext["authorizeReplicas"] = (tableByRegion) => {
        for (const need of ofReplicas)
          authorizer.require(sender, { ...need, ...tableByRegion.get(need.replicaRegion!) });
      };
      return { ...context, authorizeReplicas };
    }
    return denials === undefined ? context : { ...context, denials };
  };

  /** The writes of an import bypass the capacity limits, so they also need the permission for ImportTable. */
  const mayImport = (sender: Sender, needs: readonly Need[]): boolean =>
    needs.every(
      (need) =>
        authorizer.explain(sender, { ...need, action: "dynamodb:ImportTable", keys: undefined }).decision === "allowed",
    );

  const preventLockOut = (sender: Sender, need: Need, input: unknown): void => {
    const { Policy, ResourceArn, ConfirmRemoveSelfResourceAccess: isConfirmed } = objectIn(input);
    if (isConfirmed === true || typeof Policy !== "string") return;
    const document = checkedResourcePolicy(Policy, typeof ResourceArn === "string" ? ResourceArn : "");
    const policy = { document, revision: "" };
    if (authorizer.explain(sender, { ...need, policy }).decision === "allowed") return;
    throw new DynamoDbException(
      "AccessDeniedException",
      "The new resource policy will not allow you to update the resource policy in the future.",
    );
  };

  return {
    authorize(request, admitted, context) {
      const { caller, operation, input } = admitted;
      hasPolicies ??= [...follower.tables()].some((table) => revisionsOf(table) !== "");
      const needsNoCheck = caller.identity === undefined && !hasPolicies && !usesOtherPolicy.has(operation.name);
      if (needsNoCheck || !isEnforced) return context;
      try {
        return check(deps.senderOf(request, caller, context.now), admitted, context);
      } catch (error) {
        // A request with unreadable keys is rejected either way, and validation gives DynamoDB's message for it.
        const isDenied = error instanceof DynamoDbException && error.type === "AccessDeniedException";
        if (!isDenied) operation.parse(input, context);
        throw error;
      }
    },
    followPolicies: (table) =>
      accountStore.follow(
        () => revisionsOf(follower.table(table.tableId)) === revisionsOf(table),
        clock.now() + followMs,
      ),
  };
}

function revisionsOf(table: TableDefinition | undefined): string {
  return [table, ...(table?.streams ?? [])].flatMap((owner) => owner?.policy?.revision ?? []).join();
}
