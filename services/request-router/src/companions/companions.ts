// The services beside DynamoDB that this router answers for (companion.ts).
import type { Access } from "../access/access.ts";
import type { HttpAnswer } from "../http-answer.ts";
import { createAutoScaling, type AutoScalingDeps } from "./auto-scaling.ts";
import { createCloudWatch } from "./cloudwatch/cloudwatch.ts";
import { openClusterMetrics, type ClusterMetricsDeps } from "./cloudwatch/cluster-metrics.ts";
import { createKinesis } from "./kinesis/kinesis.ts";
import type { KinesisService } from "./kinesis/service.ts";
import { createImportLog, type ImportLogDeps } from "./import-log.ts";
import { createLambda, type LambdaDeps } from "./lambda/lambda.ts";
import { answerService, type AwsServiceDeps, type ServiceRequest } from "./companion.ts";

export type AwsServicesDeps = AutoScalingDeps & ClusterMetricsDeps & ImportLogDeps & LambdaDeps
  & Pick<AwsServiceDeps, "authenticate"> & { readonly kinesis: KinesisService; readonly access: Access };

/** The result answers a request, or says at once that it is for none of them. */
export function createAwsServices(
  { authenticate, kinesis, access, ...deps }: AwsServicesDeps,
): (request: ServiceRequest) => Promise<HttpAnswer> | undefined {
  const awsServices = [
    createAutoScaling({ ...deps, random: deps.random.split("auto-scaling") }),
    createKinesis(kinesis),
    createCloudWatch(openClusterMetrics({ ...deps, random: deps.random.split("metrics") })),
    createImportLog(deps),
    createLambda({ ...deps, random: deps.random.split("lambda") }),
    ...access.services,
  ];
  const all = { awsServices, authenticate, log: deps.log, gate: access.serviceGate };
  return (request) => answerService(all, request);
}
