// Plans the requests that bring an existing table up to date with its file. As in CloudFormation, only a setting that
// differs between the earlier file and this one is applied, so a change that was made through the API stays. A change
// for which CloudFormation would replace the table, or which it rejects, is refused. This file is pure.
import { isDeepStrictEqual as isEqual } from "node:util";
import type { Json } from "../data/item.ts";
import { TemplateError } from "../templates/template-error.ts";
import { creationOf, indexMembers, listOf, namesOf, type Settings } from "./comparable-settings.ts";
import { recoveryInput } from "./create-tables.ts";
import { valueAt, type TableSetup } from "./table-setup.ts";

export interface Comparison {
  readonly table: TableSetup;
  readonly arn: string;
  /** The settings of the file that was last applied; none if it is unknown. */
  readonly earlier: Settings;
  readonly declared: Settings;
  /** The settings that the table has. */
  readonly actual: Settings;
}

export interface UpdateStep {
  readonly operation: string;
  readonly input: Json;
  /** What the step does, in the past tense: "added the index byCustomer". */
  readonly summary: string;
}

type Wanted = Comparison & { readonly wanted: Settings };

const noLimits = { MaxReadRequestUnits: -1, MaxWriteRequestUnits: -1 };
const updatesByMember = { GlobalSecondaryIndexes: "GlobalSecondaryIndexUpdates", VectorIndexes: "VectorIndexUpdates" };

/** Returns steps of which each needs the table and its indexes to be ACTIVE. Throws a TemplateError. */
export function planUpdate(comparison: Comparison): readonly UpdateStep[] {
  rejectReplacement(comparison);
  const { earlier, declared, actual } = comparison;
  const changed = changedNames(earlier, declared);
  const wanted = { ...actual, ...Object.fromEntries(changed.map((name) => [name, declared[name]])) };
  // New units or limits have an effect only in the file's billing mode.
  const isResized = ["", ...namesOf("Index", actual)].some(
    (owner) =>
      (changed.includes(`ProvisionedThroughput/${owner}`) && `ProvisionedThroughput/${owner}` in declared) ||
      (changed.includes(`OnDemandThroughput/${owner}`) && `OnDemandThroughput/${owner}` in declared),
  );
  if (isResized) wanted["BillingMode"] = declared["BillingMode"];
  return [
    deleteIndexes,
    changeUnits,
    changeLimits,
    addIndexes,
    changeStream,
    changeTimeToLive,
    changeOthers,
    changeTags,
  ].flatMap((plan) => plan({ ...comparison, wanted }));
}

export function changedNames(earlier: Settings, declared: Settings): readonly string[] {
  return Object.keys({ ...earlier, ...declared }).filter((name) => !isEqual(earlier[name], declared[name]));
}

function rejectReplacement({ table, earlier, declared, actual }: Comparison): void {
  const refuse = (problem: string, remedy: string): never => {
    throw new TemplateError(table, `${problem}. No table was changed. ${remedy}`);
  };
  const replace = (what: string): never =>
    refuse(
      `the table ${table.name} exists with ${what}, and only a new table can have those of this file`,
      "Rename the table in the file, or delete it with its items: by DeleteTable, or by a reset of the cluster.",
    );
  if (!isEqual(declared["KeySchema"], actual["KeySchema"])) replace("other key attributes (KeySchema)");
  if (!isEqual(declared["LocalSecondaryIndexes"], actual["LocalSecondaryIndexes"])) {
    replace("other local indexes (LocalSecondaryIndexes)");
  }
  for (const name of namesOf("Index", declared)) {
    const [before, after, now] = [earlier, declared, actual].map((settings) => settings[`Index/${name}`]);
    if (now === undefined || isEqual(after, now) || isEqual(after, before)) continue;
    refuse(
      `the index ${name} of the table ${table.name} exists with other keys or another projection, which cannot change`,
      "Rename the index in the file.",
    );
  }
}

function updateTable({ table }: Comparison, summary: string, members: Json): UpdateStep {
  return { operation: "UpdateTable", input: { TableName: table.name, ...members }, summary };
}

function deleteIndexes(plan: Wanted): readonly UpdateStep[] {
  return namesOf("Index", plan.actual)
    .filter((name) => plan.wanted[`Index/${name}`] === undefined)
    .map((IndexName) => {
      const member = valueAt(plan.actual, `Index/${IndexName}`, "member") as keyof typeof updatesByMember;
      const updates = { [updatesByMember[member]]: [{ Delete: { IndexName } }] };
      return updateTable(plan, `removed the index ${IndexName}`, updates);
    });
}

/** Returns "" for the table, and the names of the global indexes that it has and keeps. */
function capacityOwners({ actual, wanted }: Wanted): readonly string[] {
  const isGlobal = (name: string): boolean => valueAt(wanted, `Index/${name}`, "member") === "GlobalSecondaryIndexes";
  return ["", ...namesOf("Index", actual).filter(isGlobal)];
}

/** An index that the file has no units for gets those of its table. */
function unitsOf({ wanted, declared }: Wanted, owner: string): unknown {
  const [own, table] = [`ProvisionedThroughput/${owner}`, "ProvisionedThroughput/"];
  return wanted[own] ?? declared[own] ?? wanted[table] ?? declared[table];
}

/** Returns the members of UpdateTable that set a capacity of the table or of an index. */
function capacityUpdate(owner: string, capacity: Json): Json {
  return owner === "" ? capacity : { GlobalSecondaryIndexUpdates: [{ Update: { IndexName: owner, ...capacity } }] };
}

function changeUnits(plan: Wanted): readonly UpdateStep[] {
  const { actual, wanted } = plan;
  const { BillingMode } = wanted;
  const owners = BillingMode === "PROVISIONED" ? capacityOwners(plan) : [];
  if (BillingMode !== actual["BillingMode"]) {
    const updates = owners
      .slice(1)
      .map((IndexName) => ({ Update: { IndexName, ProvisionedThroughput: unitsOf(plan, IndexName) } }));
    return [
      updateTable(plan, `set the billing mode to ${String(BillingMode)}`, {
        BillingMode,
        ...(owners.length > 0 && { ProvisionedThroughput: unitsOf(plan, "") }),
        ...(updates.length > 0 && { GlobalSecondaryIndexUpdates: updates }),
      }),
    ];
  }
  return owners
    .filter((owner) => !isEqual(unitsOf(plan, owner), actual[`ProvisionedThroughput/${owner}`]))
    .map((owner) => {
      const update = capacityUpdate(owner, { ProvisionedThroughput: unitsOf(plan, owner) });
      return updateTable(plan, `changed the throughput${owner && ` of ${owner}`}`, update);
    });
}

function changeLimits(plan: Wanted): readonly UpdateStep[] {
  const { actual, wanted } = plan;
  return (wanted["BillingMode"] === "PROVISIONED" ? [] : capacityOwners(plan)).flatMap((owner) => {
    const name = `OnDemandThroughput/${owner}`;
    if (isEqual(wanted[name], actual[name])) return [];
    const update = capacityUpdate(owner, { OnDemandThroughput: wanted[name] ?? noLimits });
    return updateTable(plan, `changed the on-demand limits${owner && ` of ${owner}`}`, update);
  });
}

function addIndexes(plan: Wanted): readonly UpdateStep[] {
  const { actual, wanted, table } = plan;
  const creation = creationOf(table);
  return indexMembers.flatMap((member) =>
    listOf(creation[member]).flatMap(({ ProvisionedThroughput: _units, OnDemandThroughput, ...index }) => {
      const name = String(index["IndexName"]);
      if (wanted[`Index/${name}`] === undefined || actual[`Index/${name}`] !== undefined) return [];
      const capacity =
        wanted["BillingMode"] === "PROVISIONED"
          ? { ProvisionedThroughput: unitsOf(plan, name) }
          : OnDemandThroughput !== undefined && { OnDemandThroughput };
      return updateTable(plan, `added the index ${name}`, {
        AttributeDefinitions: creation["AttributeDefinitions"],
        [updatesByMember[member]]: [{ Create: { ...index, ...capacity } }],
      });
    }),
  );
}

/** A stream's view type cannot change, so a new stream takes its place. */
function changeStream(plan: Wanted): readonly UpdateStep[] {
  const [now, StreamViewType] = [plan.actual["StreamSpecification"], plan.wanted["StreamSpecification"]];
  if (now === StreamViewType) return [];
  const disable = updateTable(plan, "disabled the stream", { StreamSpecification: { StreamEnabled: false } });
  const enable = updateTable(plan, `enabled a stream with ${String(StreamViewType)}`, {
    StreamSpecification: { StreamEnabled: true, StreamViewType },
  });
  return [...(now === undefined ? [] : [disable]), ...(StreamViewType === undefined ? [] : [enable])];
}

function changeTimeToLive({ table, actual, wanted }: Wanted): readonly UpdateStep[] {
  const step = (Enabled: boolean, AttributeName: unknown): readonly UpdateStep[] => {
    if (AttributeName === undefined) return [];
    const input = { TableName: table.name, TimeToLiveSpecification: { Enabled, AttributeName } };
    const summary = `${Enabled ? "enabled" : "disabled"} the time to live on ${String(AttributeName)}`;
    return [{ operation: "UpdateTimeToLive", input, summary }];
  };
  const [now, next] = [actual["TimeToLive"], wanted["TimeToLive"]];
  return now === next ? [] : [...step(false, now), ...step(true, next)];
}

function changeOthers(plan: Wanted): readonly UpdateStep[] {
  const { table, actual, wanted } = plan;
  const { TableClass = "STANDARD", DeletionProtectionEnabled = false, PointInTimeRecovery: days } = wanted;
  const steps: UpdateStep[] = [];
  if (TableClass !== (actual["TableClass"] ?? "STANDARD")) {
    steps.push(updateTable(plan, `set the class to ${String(TableClass)}`, { TableClass }));
  }
  if (DeletionProtectionEnabled !== (actual["DeletionProtectionEnabled"] ?? false)) {
    const summary = `${DeletionProtectionEnabled ? "enabled" : "disabled"} deletion protection`;
    steps.push(updateTable(plan, summary, { DeletionProtectionEnabled }));
  }
  if (days !== actual["PointInTimeRecovery"]) {
    const summary =
      days === undefined ? "disabled point-in-time recovery" : `set point-in-time recovery to ${String(days)} days`;
    steps.push({ operation: "UpdateContinuousBackups", input: recoveryInput(table.name, days), summary });
  }
  return steps;
}

function changeTags({ arn: ResourceArn, actual, wanted }: Wanted): readonly UpdateStep[] {
  const changed = namesOf("Tag", actual, wanted).filter((key) => actual[`Tag/${key}`] !== wanted[`Tag/${key}`]);
  const TagKeys = changed.filter((key) => wanted[`Tag/${key}`] === undefined);
  const set = changed.filter((key) => !TagKeys.includes(key));
  const Tags = set.map((Key) => ({ Key, Value: wanted[`Tag/${Key}`] }));
  const named = (keys: readonly string[]): string => `the tag${keys.length > 1 ? "s" : ""} ${keys.join(", ")}`;
  const untag = { operation: "UntagResource", input: { ResourceArn, TagKeys }, summary: `removed ${named(TagKeys)}` };
  const tag = { operation: "TagResource", input: { ResourceArn, Tags }, summary: `set ${named(set)}` };
  return [...(TagKeys.length > 0 ? [untag] : []), ...(set.length > 0 ? [tag] : [])];
}
