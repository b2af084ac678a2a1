// The permissions that calls of the services beside DynamoDB need: the action of the operation's name, on the Kinesis
// stream, the alarms, the insight rule or the tagged resource that the call names, and otherwise on `*`.
import { keysOf } from "@azimuth/iam/policy/question.ts";
import { regionalArn } from "@azimuth/model/arn.ts";
import type { ParseContext } from "@azimuth/operations/operation.ts";
import { listIn, nameIn, need, objectIn, tableTarget, type Need } from "@azimuth/operations/permissions/need.ts";
import { arnTarget, kinesisArn } from "@azimuth/operations/permissions/needs.ts";
import type { NamedCall } from "@azimuth/aws-protocol/aws-service.ts";

export function servicePermissions(call: NamedCall, tables: ParseContext): readonly Need[] {
  const action = `${call.service === "monitoring" ? "cloudwatch" : call.service}:${call.operation}`;
  const resources = resourcesOf(call, tables);
  const namespace = nameIn(objectIn(call.input)["ServiceNamespace"]) || undefined;
  const keys = keysOf([["application-autoscaling:service-namespace", namespace]]);
  const own = (resources.length === 0 ? ["*"] : resources).map((resource) => ({ action, resource, keys }));
  return [...own, ...needsOnTables(call, tables)];
}

/** Every stream that a call names in any member counts, whichever of them the operation goes by. */
function resourcesOf({ service, operation, input }: NamedCall, tables: ParseContext): readonly string[] {
  const { StreamName, StreamARN, ResourceARN, ShardIterator, NextToken, AlarmName, AlarmNames } = objectIn(input);
  if (service === "kinesis" && !/^(ListStreams|DescribeLimits)$/.test(operation)) {
    const named = [StreamName, StreamARN, ResourceARN, nameIn(ShardIterator).split("|")[0], NextToken && "*"];
    return named.filter((name) => nameIn(name) !== "").map((name) => kinesisArn(name, tables));
  }
  const { RuleName, Resource } = objectIn(input);
  if (operation === "GetInsightRuleReport") {
    return [regionalArn("cloudwatch", tables, `insight-rule/${nameIn(RuleName)}`)];
  }
  if (/^(TagResource|UntagResource|ListTags(ForResource)?)$/.test(operation)) {
    return [nameIn(service === "lambda" ? Resource : ResourceARN)].filter((arn) => arn !== "");
  }
  const alarms = /^(PutMetricAlarm|SetAlarmState)$/.test(operation) ? [AlarmName]
    : /^((Delete|Describe)Alarms|(En|Dis)ableAlarmActions)$/.test(operation) ? listIn(AlarmNames) : [];
  return alarms.map((name) => regionalArn("cloudwatch", tables, `alarm:${nameIn(name)}`));
}

/** Functions and auto scaling have no roles here, so the caller needs the permission for what they will do. */
function needsOnTables({ operation, input }: NamedCall, tables: ParseContext): readonly Need[] {
  const { EventSourceArn, ResourceId } = objectIn(input);
  if (operation === "RegisterScalableTarget" || operation === "PutScalingPolicy") {
    return [need("dynamodb:UpdateTable", tableTarget(nameIn(ResourceId).split("/")[1], tables))];
  }
  if (operation !== "CreateEventSourceMapping") return [];
  const source = nameIn(EventSourceArn);
  return [source.includes(":table/") ? need("dynamodb:GetRecords", arnTarget(source, tables))
    : need("kinesis:GetRecords", { resource: kinesisArn(source, tables) })];
}
