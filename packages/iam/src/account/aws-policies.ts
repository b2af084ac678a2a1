// The policies that AWS manages and that users of DynamoDB attach most, reduced to the services that a cluster has.
import type { ManagedPolicy } from "./records.ts";

const of = (service: string, names: string): readonly string[] => names.split(" ").map((name) => `${service}:${name}`);

const readOnly = (service: string): readonly string[] => of(service, "Describe* Get* List*");

const neighbours = ["application-autoscaling", "cloudtrail", "cloudwatch", "kinesis", "kms", "lambda", "logs"];
const readTables = of("dynamodb", "BatchGetItem Describe* List* GetItem GetResourcePolicy Query Scan PartiQLSelect");
const readStreams = of("dynamodb", "DescribeStream GetRecords GetShardIterator ListStreams");
const readIdentities = of("iam", "Get* List* Simulate*");
const writeLogs = of("logs", "CreateLogGroup CreateLogStream PutLogEvents");
const readNeighbours = [
  "application-autoscaling:Describe*", ...of("iam", "GetRole ListRoles"),
  ...of("cloudwatch", "DescribeAlarm* GetMetricData GetMetricStatistics ListMetrics GetInsightRuleReport"),
  ...of("kinesis", "ListStreams DescribeStream DescribeStreamSummary"),
];
const useTables = [
  "dynamodb:*", "application-autoscaling:*", ...of("cloudwatch", "PutMetricAlarm DeleteAlarms"), ...readNeighbours,
];

/** A policy's id comes from its place, so new ones go last. */
const actionsByName: Readonly<Record<string, readonly string[]>> = {
  AdministratorAccess: ["*"],
  AmazonDynamoDBFullAccess: [
    ...useTables, ...of("lambda", "CreateEventSourceMapping DeleteEventSourceMapping ListEventSourceMappings"),
  ],
  AmazonDynamoDBFullAccess_v2: useTables,
  AmazonDynamoDBReadOnlyAccess: [...readTables, ...readNeighbours, "lambda:ListEventSourceMappings"],
  AmazonKinesisFullAccess: ["kinesis:*"],
  AWSCloudTrail_ReadOnlyAccess: of("cloudtrail", "Get* Describe* List* LookupEvents"),
  IAMFullAccess: ["iam:*"],
  IAMReadOnlyAccess: readIdentities,
  "service-role/AWSLambdaBasicExecutionRole": writeLogs,
  "service-role/AWSLambdaDynamoDBExecutionRole": [...readStreams, ...writeLogs],
  "service-role/AWSLambdaKinesisExecutionRole": [
    ...of("kinesis", "DescribeStream DescribeStreamSummary GetRecords GetShardIterator ListShards ListStreams"),
    "kinesis:SubscribeToShard", ...writeLogs,
  ],
  "AWSLambdaInvocation-DynamoDB": ["lambda:InvokeFunction", ...readStreams],
  AmazonKinesisReadOnlyAccess: readOnly("kinesis"),
  PowerUserAccess: [...[...neighbours, "dynamodb", "s3", "sts"].map((service) => `${service}:*`), "iam:ListRoles"],
  ReadOnlyAccess: [
    ...readTables, ...readIdentities, ...[...neighbours, "dynamodb", "s3"].flatMap(readOnly),
    "cloudtrail:LookupEvents", "logs:FilterLogEvents",
  ],
};

export const awsPolicies = Object.entries(actionsByName).map(([fullName, Action], at): ManagedPolicy => {
  const cut = fullName.indexOf("/") + 1;
  const document = JSON.stringify({ Version: "2012-10-17", Statement: [{ Effect: "Allow", Action, Resource: "*" }] });
  return {
    kind: "policy", isOfAws: true, name: fullName.slice(cut), path: `/${fullName.slice(0, cut)}`,
    id: `ANPA${String(at).padStart(17, "A")}`, createdAt: 0, tags: {},
    versions: [{ id: "v1", document, createdAt: 0 }], defaultVersion: "v1", versionsMade: 1,
  };
});
