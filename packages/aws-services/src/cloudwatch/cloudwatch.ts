// CloudWatch for DynamoDB's metrics: the AWS CLI, the SDKs and dashboards read them here under their AWS names. Metrics
// of other services have no data, and PutMetricData is not supported.
import { awsApis } from "@azimuth/model/aws-apis.ts";
import { type AwsService, byOperation } from "@azimuth/aws-protocol/aws-service.ts";
import { queryCall } from "@azimuth/aws-protocol/query-call.ts";
import { tagsIn } from "./alarm-settings.ts";
import { openClusterMetrics, type ClusterMetrics, type ClusterMetricsDeps } from "./cluster-metrics.ts";
import { textsIn, type Members } from "./input.ts";
import { describeInsightRules, getInsightRuleReport } from "./insight-rules.ts";
import { getMetricData, getMetricStatistics, listMetrics } from "./metric-data.ts";
import { cloudWatchPermissions } from "./permissions.ts";
import { cborCall, graniteJsonCall } from "./protocols.ts";

const queryApi = { version: "2010-08-01", namespace: "http://monitoring.amazonaws.com/doc/2010-08-01/" };

export function createCloudWatch(deps: ClusterMetricsDeps): AwsService {
  const opened = openClusterMetrics({ ...deps, random: deps.random.split("metrics") });
  return {
    ...cloudWatchApi(opened),
    start: () => opened.keyUses.start(),
    beforeStop: () => opened.metrics.storeAll(),
    stop: () => opened.keyUses.stop(),
  };
}

export function cloudWatchApi({ clock, metrics, alarms, insights }: ClusterMetrics): AwsService {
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
    api: awsApis.cloudWatch,
    permissions: cloudWatchPermissions,
    audit: { dataOperations: new Set(["GetMetricData"]) },
    read: (request) => graniteJsonCall(request) ?? cborCall(request) ?? queryCall(request, queryApi),
    handle: byOperation(operations),
  };
}
