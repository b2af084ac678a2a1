// CloudWatch, for the metrics of DynamoDB: the AWS CLI, the SDKs and dashboards read them here under the names that
// they have on the service. Other services' metrics have no data, and a program's own cannot be put here.
import type { Clock } from "@azimuth/foundation/clock.ts";
import { DynamoDbException } from "@azimuth/model/exceptions.ts";
import type { AwsService } from "@azimuth/aws-protocol/aws-service.ts";
import type { Alarms } from "./alarms.ts";
import { queryCall } from "@azimuth/aws-protocol/query-call.ts";
import { tagsIn } from "./alarm-settings.ts";
import { textsIn, type Members } from "./input.ts";
import { describeInsightRules, getInsightRuleReport, type InsightDeps } from "./insight-rules.ts";
import { getMetricData, getMetricStatistics, listMetrics } from "./metric-data.ts";
import { cborCall, graniteJsonCall } from "./protocols.ts";
import type { MetricsSource } from "./points.ts";

export interface CloudWatchDeps {
  readonly clock: Clock;
  readonly metrics: MetricsSource;
  readonly alarms: Alarms;
  readonly insights: InsightDeps;
}

const api = { version: "2010-08-01", namespace: "http://monitoring.amazonaws.com/doc/2010-08-01/" };

export function createCloudWatch({ clock, metrics, alarms, insights }: CloudWatchDeps): AwsService {
  const operations: Readonly<Record<string, (input: Members) => Promise<object>>> = {
    ListMetrics: (input) => listMetrics(metrics, clock.wallNow(), input),
    GetMetricStatistics: (input) => getMetricStatistics(metrics, input),
    GetMetricData: (input) => getMetricData(metrics, input),
    PutMetricAlarm: (input) => alarms.put(input),
    DeleteAlarms: (input) => alarms.delete(input),
    SetAlarmState: (input) => alarms.setState(input),
    DescribeAlarms: (input) => alarms.describe(input),
    DescribeAlarmsForMetric: (input) => alarms.describeForMetric(input),
    DescribeAlarmHistory: (input) => alarms.describeHistory(input),
    DescribeInsightRules: () => describeInsightRules(insights),
    GetInsightRuleReport: (input) => getInsightRuleReport(insights, input),
    ListTagsForResource: (input) => alarms.tagsOf(input),
    TagResource: (input) => alarms.changeTags(input, { added: tagsIn(input) }),
    UntagResource: (input) => alarms.changeTags(input, { removed: textsIn(input, "TagKeys") }),
    EnableAlarmActions: (input) => alarms.enableActions(input, true),
    DisableAlarmActions: (input) => alarms.enableActions(input, false),
  };
  return {
    signedFor: "monitoring",
    read: (request) => graniteJsonCall(request) ?? cborCall(request) ?? queryCall(request, api),
    answer(operation, input) {
      const answer = Object.hasOwn(operations, operation) ? operations[operation] : undefined;
      if (answer !== undefined) return answer(input as Members);
      const message = `${operation}: not supported by this version of Azimuth`;
      throw new DynamoDbException("UnknownOperationException", message);
    },
  };
}
