// Reads what only the capacity model needs from a table's definition: its auto scaling, its size and its regions.
// CloudFormation and the API of Application Auto Scaling name the members of targets and policies alike.
import { isJson } from "../data/item.ts";
import type { CapacityFacts, ScaledUnits, ScalingSetup } from "./capacity-facts.ts";
import { isTrue, valueAt, type ReadMember } from "./table-setup.ts";

export const trackingMember = "TargetTrackingScalingPolicyConfiguration";

/** Returns the facts in the JSON of CreateTable or DescribeTable. */
export function describedCapacity(read: ReadMember): CapacityFacts {
  const indexes = [read("GlobalSecondaryIndexes"), read("LocalSecondaryIndexes")].flat().filter(isJson);
  const contents = [
    { owner: "", bytes: Number(read("TableSizeBytes")), items: Number(read("ItemCount")) },
    ...indexes.map(({ IndexName, IndexSizeBytes, ItemCount }) =>
      ({ owner: String(IndexName), bytes: Number(IndexSizeBytes), items: Number(ItemCount) })),
  ].filter(({ bytes, items }) => bytes >= items && items >= 0);
  const ownRegion = String(read("TableArn")).split(":")[3];
  const others = [read("Replicas")].flat().filter(isJson).filter(({ RegionName }) => RegionName !== ownRegion);
  return { scaling: [], isScalingKnown: false, contents, regions: 1 + others.length };
}

/** Returns the units that a target or a policy names, or undefined if they are not DynamoDB's. */
export function scaledUnitsOf(read: ReadMember): (ScaledUnits & { readonly table: string }) | undefined {
  const [, word] = /^dynamodb:\w+:(Read|Write)CapacityUnits$/.exec(String(read("ScalableDimension"))) ?? [];
  if (word === undefined) return undefined;
  const [, table = "", , owner = ""] = String(read("ResourceId")).split("/");
  return { table, owner, direction: word === "Read" ? "read" : "write" };
}

/** `tracking` is the configuration of the target's policy. Returns undefined if a number is missing or invalid. */
export function scalingSetup(units: ScaledUnits, target: ReadMember, tracking: unknown): ScalingSetup | undefined {
  const minUnits = Math.max(1, Number(target("MinCapacity")));
  const maxUnits = Number(target("MaxCapacity"));
  const targetPercent = Number(valueAt(tracking, "TargetValue"));
  if (!(minUnits <= maxUnits && targetPercent >= 10 && targetPercent <= 90)) return undefined;
  const switches = [valueAt(tracking, "DisableScaleIn"), target("SuspendedState", "DynamicScalingInSuspended")];
  return {
    owner: units.owner, direction: units.direction, minUnits, maxUnits, targetPercent,
    inCooldownSeconds: Number(valueAt(tracking, "ScaleInCooldown")) || 0, isInDisabled: switches.some(isTrue),
  };
}

export function isScaleOutSuspended(target: ReadMember): boolean {
  return isTrue(target("SuspendedState", "DynamicScalingOutSuspended"));
}
