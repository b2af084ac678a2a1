// Reads the auto scaling and the regions of a template's table: from the resources of Application Auto Scaling, or from
// the settings of a global table. Auto scaling that cannot be read gets a warning, and counts as unknown.
import { isDeepStrictEqual } from "node:util";
import { isJson } from "../data/item.ts";
import { resourcesOf, type Resource } from "../templates/cloudformation.ts";
import { textAt, type SourceNode } from "../templates/document.ts";
import { defaultRegion, type TemplateOptions } from "../templates/evaluation.ts";
import { tableTypes } from "../templates/intrinsic-functions.ts";
import { TemplateError, unlessInvalid, type Warn } from "../templates/template-error.ts";
import type { CapacityFacts, ScaledUnits, ScalingSetup, UnappliedPart } from "./capacity-facts.ts";
import { scaledUnitsOf, scalingSetup, trackingMember } from "./table-capacity.ts";
import { valueAt } from "./table-setup.ts";
import { omissionsAround } from "./template-omissions.ts";

type Options = TemplateOptions & { readonly warn: Warn };

export const targetType = "AWS::ApplicationAutoScaling::ScalableTarget";
const policyType = "AWS::ApplicationAutoScaling::ScalingPolicy";
/** The CDK's construct Table adds each further region with this resource. */
const replicaType = "Custom::DynamoDBReplica";
const invalid = "it needs a MinCapacity up to its MaxCapacity, a TargetValue from 10 to 90, and valid actions";

export function templateCapacity(root: SourceNode, table: Resource, options: Options): CapacityFacts {
  let isScalingKnown = true;
  const attempt = <Result>(read: () => readonly Result[]): readonly Result[] =>
    unlessInvalid(read, (error) => {
      isScalingKnown = false;
      options.warn(error, `auto scaling is not applied: ${error.reason}`);
    }) ?? [];
  // A reference to a target, or to a table without a name, evaluates to its logical ID.
  const unresolved = (id: string) =>
    textAt(root, "Resources", id, "Type") === targetType ? id : options.unresolved?.(id);
  const all = (type: string) => attempt(() => resourcesOf(root, [type], { ...options, unresolved }));
  const namesOf = ({ logicalId, property }: Resource): readonly unknown[] => [
    logicalId,
    options.parameters?.[logicalId],
    unlessInvalid(() => property("TableName")),
  ];
  const [names, namesInFile] = [namesOf(table), tableTypes.flatMap(all).flatMap(namesOf)];
  const policies = all(policyType);
  const omissions = omissionsAround(root, names);
  const unapplied = omissions.changes.map((subject): UnappliedPart => ({ subject, sets: "anything" }));
  const actionsOf = (target: Resource): readonly unknown[] =>
    unlessInvalid(
      () => [target.property("ScheduledActions") ?? []].flat().filter(isJson),
      (error) => {
        unapplied.push({ subject: `the schedule of ${target.logicalId}`, sets: "anything" });
        options.warn(error, `the scheduled actions of auto scaling are not applied: ${error.reason}`);
      },
    ) ?? [];
  unlessInvalid(
    () => table.property("WarmThroughput"),
    (error) => {
      unapplied.push({ subject: "WarmThroughput", sets: "warm-throughput" });
      options.warn(error, `WarmThroughput is not applied: ${error.reason}`);
    },
  );
  const scaling = all(targetType).flatMap((target) =>
    attempt(() => {
      const units = scaledUnitsOf(target.property);
      if (units && !namesInFile.includes(units.table)) {
        throw new TemplateError(target, `the file has no table ${units.table}`);
      }
      return units && names.includes(units.table) ? targetScaling(target, units, policies, actionsOf(target)) : [];
    }),
  );
  if (table.type === "AWS::DynamoDB::GlobalTable") scaling.push(...attempt(() => globalScaling(table, options)));
  const added = all(replicaType).filter((each) => unlessInvalid(() => names.includes(each.property("TableName"))));
  return {
    scaling,
    isScalingKnown: isScalingKnown && !omissions.mayAddScaling,
    contents: [],
    unapplied,
    regions: Math.max(1, replicasOf(table).length) + added.length,
  };
}

function targetScaling(
  target: Resource,
  units: ScaledUnits,
  policies: readonly Resource[],
  actions: readonly unknown[],
): readonly ScalingSetup[] {
  const policy = policies.find(({ property }) =>
    unlessInvalid(
      () => property("ScalingTargetId") === target.logicalId || isDeepStrictEqual(scaledUnitsOf(property), units),
    ),
  );
  if (policy === undefined && actions.length === 0) {
    throw new TemplateError(target, `${target.logicalId} has no policy in this file`);
  }
  const setup = scalingSetup(units, target.property, { tracking: policy?.property(trackingMember), actions });
  if (setup === undefined) throw new TemplateError(target, invalid);
  return [setup];
}

/** Reads the settings of the replica in the cluster's region, or else of the first replica. */
function globalScaling(table: Resource, { region = defaultRegion }: Options): readonly ScalingSetup[] {
  const { property } = table;
  const replica = replicasOf(table).find((at) => property("Replicas", at, "Region") === region) ?? "0";
  const places = [
    ["write", "Write", []],
    ["read", "Read", ["Replicas", replica]],
  ] as const;
  return places.flatMap(([direction, word, path]) => {
    const member = [`${word}ProvisionedThroughputSettings`, `${word}CapacityAutoScalingSettings`];
    const indexes = [property(...path, "GlobalSecondaryIndexes")].flat().filter(isJson);
    return [
      { owner: "", settings: property(...path, ...member) },
      ...indexes.map((index) => ({ owner: String(index["IndexName"]), settings: valueAt(index, ...member) })),
    ]
      .filter(({ settings }) => settings !== undefined)
      .map(({ owner, settings }) => {
        const read = (...names: readonly string[]): unknown => valueAt(settings, ...names);
        const setup = scalingSetup({ owner, direction }, read, { tracking: read(trackingMember), actions: [] });
        if (setup === undefined) throw new TemplateError(table, invalid);
        return setup;
      });
  });
}

/** Returns the positions of the replicas that no condition removes. */
function replicasOf({ property, count }: Resource): readonly string[] {
  return Array.from({ length: unlessInvalid(() => count("Replicas")) ?? 0 }, (_, position) => String(position)).filter(
    (position) => unlessInvalid(() => property("Replicas", position, "Region") !== undefined) ?? true,
  );
}
