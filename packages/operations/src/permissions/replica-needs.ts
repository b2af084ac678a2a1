// The permissions that a change of replicas requires besides dynamodb:UpdateTable, on the table's ARN in each region
// that it concerns (developer guide, "DynamoDB global tables security"). The source region evaluates them all.
import { arnInRegion } from "@azimuth/model/replicas/global-settings.ts";
import type { JsonObject } from "@azimuth/model/attribute-json.ts";
import { keysOf } from "@azimuth/iam/policy/access-request.ts";
import { listIn, nameIn, objectIn, type Need } from "./need.ts";

/** The actions that fill a new table, which a restore also requires. */
export const fillingActions = ["Scan", "Query", "UpdateItem", "PutItem", "GetItem", "DeleteItem", "BatchWriteItem"];

const actionsByUpdate = {
  ReplicaUpdates: {
    Create: [...fillingActions, "CreateTable", "CreateTableReplica"],
    Update: ["UpdateTable"],
    Delete: ["DeleteTable", "DeleteTableReplica"],
  },
  GlobalTableWitnessUpdates: { Create: ["CreateGlobalTableWitness"], Delete: ["DeleteGlobalTableWitness"] },
};

/** `regions` are those of the cluster. Validation rejects any other. */
export function replicaNeeds(primary: Need, request: JsonObject, regions: readonly string[] = []): readonly Need[] {
  const inRegions = Object.entries(actionsByUpdate).flatMap(([member, actionsByKind]) =>
    Object.entries(actionsByKind).flatMap(([kind, actions]) => {
      const named = listIn(request[member]).map((update) => nameIn(objectIn(objectIn(update)[kind])["RegionName"]));
      return regions
        .filter((region) => named.includes(region))
        .flatMap((region) =>
          actions.map((action): Need => ({
            action: `dynamodb:${action}`,
            resource: arnInRegion(primary.resource, region),
            keys: keysOf([["aws:requestedregion", region]]),
            replicaRegion: member === "ReplicaUpdates" && kind !== "Create" ? region : undefined,
          })),
        );
    }),
  );
  const isLeaving = listIn(request["ReplicaUpdates"]).some((update) => Boolean(objectIn(update)["Disassociate"]));
  return [...inRegions, ...(isLeaving ? [{ ...primary, action: "dynamodb:DisassociateTableReplica" }] : [])];
}
