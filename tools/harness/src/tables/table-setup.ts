// Turns a table's definition into the requests that create it. CloudFormation, CreateTable and DescribeTable name their
// members alike, so one translation serves all formats. It reads only the members that it uses: the others, such as
// policies and encryption keys, often have values that only AWS knows.
import { isJson, type Json } from "../data/item.ts";
import { TemplateError, unlessInvalid, type Place } from "../templates/template-error.ts";
import type { CapacityFacts } from "./capacity-facts.ts";

/** A table, with the place of its definition. */
export interface TableSetup extends Place {
  readonly name: string;
  /** CreateTable, then UpdateTimeToLive if the table has a time to live, then a PutItem for each initial item. */
  readonly requests: readonly TableRequest[];
  /** The period of point-in-time recovery, if that is enabled. It needs an archive, so it is no part of `requests`. */
  readonly recoveryDays?: unknown;
  /** The WarmThroughput of each index, and under "" of the table. Only the capacity model applies it. */
  readonly warmThroughputs?: Readonly<Record<string, Json>>;
  /** Present if the file was read with `isForCapacityModel`. */
  readonly capacity?: CapacityFacts;
}

export interface TableRequest {
  readonly operation: "CreateTable" | "UpdateTimeToLive" | "PutItem";
  readonly input: object;
}

/** Returns the value at a path in a table's definition, or undefined if there is none. */
export type ReadMember = (...path: readonly string[]) => unknown;

export const defaultRecoveryDays = 35;
const indexMembers = ["IndexName", "KeySchema", "Projection"];
const vectorIndexMembers = ["IndexName", "Projection", "VectorAttribute", "DistanceFunction", "SearchSchema"];

export function tableSetup({ file, line }: Place, read: ReadMember, items: readonly Json[] = []): TableSetup {
  const name = read("TableName");
  if (typeof name !== "string" && typeof name !== "number") {
    throw new TemplateError({ file, line }, "a table has no TableName");
  }
  const TableName = String(name);
  if (TableName.includes("${")) {
    throw new TemplateError(
      { file, line },
      `the name ${TableName} has a variable; use Fn::Sub, or name the serverless.yml that includes this file`,
    );
  }
  const input = { TableName, ...createTableMembers({ file, line }, read) };
  const requests: TableRequest[] = [{ operation: "CreateTable", input }];
  const TimeToLiveSpecification = timeToLiveOf(read);
  if (TimeToLiveSpecification !== undefined) {
    requests.push({ operation: "UpdateTimeToLive", input: { TableName, TimeToLiveSpecification } });
  }
  for (const Item of items) requests.push({ operation: "PutItem", input: { TableName, Item } });
  // JSON drops the members that are undefined.
  const plainRequests = JSON.parse(JSON.stringify(requests)) as TableRequest[];
  return { name: TableName, file, line, requests: plainRequests, ...recoveryOf(read), ...warmThroughputsOf(read) };
}

function recoveryOf(read: ReadMember): Pick<TableSetup, "recoveryDays"> {
  const member = "PointInTimeRecoverySpecification";
  if (!isTrue(read(member, "PointInTimeRecoveryEnabled"))) return {};
  return { recoveryDays: asNumber(read(member, "RecoveryPeriodInDays")) ?? defaultRecoveryDays };
}

function warmThroughputsOf(read: ReadMember): Pick<TableSetup, "warmThroughputs"> {
  const indexes = [read("GlobalSecondaryIndexes")].flat().filter(isJson);
  const entries = [{ IndexName: "", WarmThroughput: unlessInvalid(() => read("WarmThroughput")) }, ...indexes].flatMap(
    ({ IndexName, WarmThroughput: warm }) => (isJson(warm) ? [[String(IndexName), warm] as const] : []),
  );
  return entries.length === 0 ? {} : { warmThroughputs: Object.fromEntries(entries) };
}

function createTableMembers(place: Place, read: ReadMember): Json {
  if (isJson(read("KeySchema"))) {
    throw new TemplateError(
      place,
      "KeySchema must be a list of AttributeName and KeyType, with the types in " +
        "AttributeDefinitions; the old form with HashKeyElement is not supported",
    );
  }
  const mode = read("BillingMode") ?? read("BillingModeSummary", "BillingMode");
  const throughput = mode === "PAY_PER_REQUEST" ? undefined : throughputOf(read("ProvisionedThroughput"));
  const indexes = (member: string, translate: (index: Json) => Json): readonly Json[] | undefined => {
    const list = read(member) ?? [];
    if (!Array.isArray(list) || !list.every(isJson)) {
      throw new TemplateError(place, `${member} must be a list of indexes`);
    }
    return list.length === 0 ? undefined : list.map(translate);
  };
  return {
    AttributeDefinitions: read("AttributeDefinitions"),
    KeySchema: read("KeySchema"),
    BillingMode: mode ?? (throughput === undefined ? "PAY_PER_REQUEST" : "PROVISIONED"),
    ProvisionedThroughput: throughput,
    OnDemandThroughput: onDemandLimitsOf(read("OnDemandThroughput")),
    LocalSecondaryIndexes: indexes("LocalSecondaryIndexes", (index) => pick(index, indexMembers)),
    GlobalSecondaryIndexes: indexes("GlobalSecondaryIndexes", (index) => ({
      ...pick(index, indexMembers),
      ProvisionedThroughput: throughput && (throughputOf(index["ProvisionedThroughput"]) ?? throughput),
      OnDemandThroughput: onDemandLimitsOf(index["OnDemandThroughput"]),
    })),
    VectorIndexes: indexes("VectorIndexes", (index) => ({
      ...pick(index, vectorIndexMembers),
      Dimensions: asNumber(index["Dimensions"]),
    })),
    StreamSpecification: streamOf(read),
    TableClass: read("TableClass") ?? read("TableClassSummary", "TableClass"),
    DeletionProtectionEnabled: isTrue(read("DeletionProtectionEnabled")) || undefined,
    Tags: tagsOf(read("Tags")),
  };
}

/** SAM has a mapping in place of the list, and YAML may have a number or a boolean as a value. */
function tagsOf(given: unknown): readonly Json[] | undefined {
  const tags = isJson(given) ? Object.entries(given).map(([Key, Value]) => ({ Key, Value })) : [given ?? []].flat();
  const textOf = (value: unknown): unknown => (typeof value === "object" ? value : String(value ?? ""));
  if (tags.length === 0) return undefined;
  return tags.map((tag) => ({ Key: textOf(valueAt(tag, "Key")), Value: textOf(valueAt(tag, "Value")) }));
}

/** DescribeTable reports no units for an on-demand table. */
function throughputOf(given: unknown): Json | undefined {
  const ReadCapacityUnits = asNumber(valueAt(given, "ReadCapacityUnits"));
  const WriteCapacityUnits = asNumber(valueAt(given, "WriteCapacityUnits"));
  return ReadCapacityUnits || WriteCapacityUnits ? { ReadCapacityUnits, WriteCapacityUnits } : undefined;
}

/** A limit of -1 means that there is none. */
function onDemandLimitsOf(given: unknown): Json | undefined {
  const limits = Object.entries(given ?? {})
    .map(([name, units]) => [name, asNumber(units)] as const)
    .filter(([, units]) => units !== -1);
  return limits.length === 0 ? undefined : Object.fromEntries(limits);
}

/** CloudFormation has no StreamEnabled. */
function streamOf(read: ReadMember): Json | undefined {
  const StreamViewType = read("StreamSpecification", "StreamViewType");
  const isEnabled = isTrue(read("StreamSpecification", "StreamEnabled") ?? StreamViewType !== undefined);
  return isEnabled ? { StreamEnabled: true, StreamViewType } : undefined;
}

function timeToLiveOf(read: ReadMember): Json | undefined {
  if (isTrue(read("TimeToLiveSpecification", "Enabled"))) {
    return { Enabled: true, AttributeName: read("TimeToLiveSpecification", "AttributeName") };
  }
  if (!String(read("TimeToLiveDescription", "TimeToLiveStatus")).startsWith("ENABL")) return undefined;
  return { Enabled: true, AttributeName: read("TimeToLiveDescription", "AttributeName") };
}

/** CloudFormation accepts strings for booleans, and reads YAML 1.1, in which "yes" and "on" are true. */
export function isTrue(value: unknown): boolean {
  return /^(true|yes|on)$/i.test(String(value));
}

/** Converts a numeric string. Any other value stays as it is, for CreateTable to reject. */
function asNumber(value: unknown): unknown {
  return typeof value === "string" && /^-?\d+(\.0*)?$/.test(value) ? Number(value) : value;
}

function pick(object: Json, names: readonly string[]): Json {
  return Object.fromEntries(names.map((name) => [name, object[name]]));
}

export function valueAt(root: unknown, ...path: readonly string[]): unknown {
  return path.reduce((value, key) => (isJson(value) ? (value[key] ?? undefined) : undefined), root);
}
