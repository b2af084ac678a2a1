// The IAM permissions that each operation requires (each is a `Need`). An operation that is not listed requires the
// action of its own name on the table in its TableName, so a new operation is never open to everyone.
import { requestTagKeys } from "@azimuth/iam/policy/access-request.ts";
import { globalArn, regionalArn, s3ObjectArn } from "@azimuth/model/arn.ts";
import type { JsonObject } from "@azimuth/model/attribute-json.ts";
import type { ParseContext } from "../operation.ts";
import { otherRegionIn } from "../request/table-name.ts";
import { streamsOf } from "../streams/find-stream.ts";
import { itemNeeds } from "./item-needs.ts";
import { listIn, nameIn, need, objectIn, tableTarget, type Need, type ReadNeeds, type Target } from "./need.ts";
import { fillingActions, replicaNeeds } from "./replica-needs.ts";
import { statementNeeds } from "./statement-needs.ts";

type FindTarget = (request: JsonObject, context: ParseContext) => Target;

const itemPermissions: ReadonlyMap<string, ReadNeeds> = new Map(Object.entries({ ...itemNeeds, ...statementNeeds }));

const byName: FindTarget = ({ TableName }, context) => tableTarget(TableName, context);
const byArn =
  (member: string): FindTarget =>
  (request, context) =>
    arnTarget(nameIn(request[member]), context);

const targets: readonly (readonly [operations: RegExp, find: FindTarget])[] = [
  [/^(DescribeEndpoints|DescribeLimits|ListGlobalTables)$/, () => ({ resource: "*" })],
  [/Resource(Policy)?$/, byArn("ResourceArn")],
  [/^ListStreams$/, ({ TableName }, context) => subresourceTarget(TableName, "/stream/*", context)],
  [/^ListBackups$/, ({ TableName }, context) => subresourceTarget(TableName, "/backup/*", context)],
  [/^List(Exports|Imports)$/, ({ TableArn }, context) => subresourceTarget(TableArn, "", context)],
  [/^ListContributorInsights$/, ({ TableName }, context) => subresourceTarget(TableName, "", context)],
  [/^ListTables$/, (_, context) => tableTarget("*", context)],
  [/^SearchVectors$|Insights$/, ({ TableName, IndexName }, context) => tableTarget(TableName, context, IndexName)],
  [/^(DescribeStream|GetShardIterator)$/, byArn("StreamArn")],
  [/^GetRecords$/, ({ ShardIterator }, context) => arnTarget(nameIn(ShardIterator).split("|")[0]!, context)],
  [/^(Describe|Delete)Backup$/, byArn("BackupArn")],
  [/^RestoreTableFrom/, ({ BackupArn: arn }, context) => arnTarget(nameIn(arn), sourceContext(arn, context))],
  [
    /^RestoreTableTo/,
    ({ SourceTableArn: arn, SourceTableName: name }, context) => tableTarget(arn ?? name, sourceContext(arn, context)),
  ],
  [/^ExportTableTo/, ({ TableArn }, context) => tableTarget(TableArn, context)],
  [/^DescribeExport$/, byArn("ExportArn")],
  [/^DescribeImport$/, byArn("ImportArn")],
  [/^ImportTable$/, (request, context) => byName(objectIn(request["TableCreationParameters"]), context)],
  [
    /GlobalTable/,
    ({ GlobalTableName }, { accountId }) => ({
      resource: globalArn("dynamodb", accountId, `global-table/${nameIn(GlobalTableName)}`),
    }),
  ],
];

/** Returns the required permissions. May throw a DynamoDbException for a request that validation would reject. */
export function needsOf(operation: string, input: unknown, context: ParseContext): readonly Need[] {
  const request = objectIn(input);
  const read = itemPermissions.get(operation);
  if (read !== undefined) return read(request, context);
  const target = (targets.find(([operations]) => operations.test(operation))?.[1] ?? byName)(request, context);
  const tags = listIn(/^(CreateTable|TagResource)$/.test(operation) && request["Tags"]).map(objectIn);
  const primary = need(
    `dynamodb:${operation}`,
    target,
    requestTagKeys(
      Object.fromEntries(tags.map(({ Key, Value }) => [nameIn(Key), nameIn(Value)])),
      listIn(operation === "UntagResource" && request["TagKeys"]).map(nameIn),
    ),
  );
  return [primary, ...additionalPermissions(primary, request, context)];
}

/** Returns the canonical ARN of a Kinesis stream. */
export function kinesisArn(nameOrArn: unknown, where: Pick<ParseContext, "region" | "accountId">): string {
  return regionalArn("kinesis", where, `stream/${nameIn(nameOrArn).replace(/^.*?:stream\//s, "")}`);
}

/** Resolves the ARN of a table or of its stream, backup, export or import. A table's policy covers only the table. */
export function arnTarget(arn: string, context: ParseContext): Target {
  const rest = arn.split("/").slice(2).join("/");
  if (rest === "") return tableTarget(arn, context);
  const { resource } = subresourceTarget(arn, `/${rest}`, context);
  const found = rest.startsWith("stream/") ? streamsOf(context).find((each) => each.arn === resource) : undefined;
  return { resource, policy: found?.stream.policy, tags: found?.stream.tags };
}

/** The source of a restore may be in another region, and is then not this region's table of the same name. */
function sourceContext(arn: unknown, context: ParseContext): ParseContext {
  const region = otherRegionIn(nameIn(arn), context);
  return region === undefined ? context : { ...context, region, findTable: () => undefined };
}

function subresourceTarget(table: unknown, rest: string, context: ParseContext): Target {
  return { resource: tableTarget(table ?? "*", context).resource + rest };
}

function additionalPermissions(primary: Need, request: JsonObject, context: ParseContext): readonly Need[] {
  const objects = (bucket: unknown, prefix: string) => ({ resource: s3ObjectArn(nameIn(bucket), `${prefix}*`) });
  switch (primary.action.slice("dynamodb:".length)) {
    case "CreateTable":
      return [
        ...(listIn(request["Tags"]).length > 0 ? [{ ...primary, action: "dynamodb:TagResource" }] : []),
        ...(request["ResourcePolicy"] ? [{ ...primary, action: "dynamodb:PutResourcePolicy" }] : []),
      ];
    case "UpdateTable":
      return replicaNeeds(primary, request, context.regions);
    case "RestoreTableFromBackup":
    case "RestoreTableToPointInTime":
      return fillingActions.map((name) => need(`dynamodb:${name}`, tableTarget(request["TargetTableName"], context)));
    case "ExportTableToPointInTime":
      return [need("s3:PutObject", objects(request["S3Bucket"], nameIn(request["S3Prefix"]).replace(/[^/]$/, "$&/")))];
    case "ImportTable": {
      const { S3Bucket, S3KeyPrefix } = objectIn(request["S3BucketSource"]);
      return [need("s3:GetObject", objects(S3Bucket, nameIn(S3KeyPrefix)))];
    }
    case "EnableKinesisStreamingDestination":
      return [need("kinesis:PutRecords", { resource: kinesisArn(request["StreamArn"], context) })];
    default:
      return [];
  }
}
