// The services beside DynamoDB that this router answers for (aws-service.ts).
import type { Access } from "@azimuth/access/access.ts";
import type { HttpResponse } from "@azimuth/aws-protocol/http-response.ts";
import { createAutoScaling, type AutoScalingDeps } from "@azimuth/aws-services/auto-scaling/auto-scaling.ts";
import { createCloudWatch } from "@azimuth/aws-services/cloudwatch/cloudwatch.ts";
import { openClusterMetrics, type ClusterMetricsDeps } from "@azimuth/aws-services/cloudwatch/cluster-metrics.ts";
import { createKinesis } from "@azimuth/aws-services/kinesis/kinesis.ts";
import type { KinesisService } from "@azimuth/aws-services/kinesis/service.ts";
import { createImportLog, type ImportLogDeps } from "@azimuth/aws-services/transfers/import-log.ts";
import { createLambda, type LambdaDeps } from "@azimuth/aws-services/lambda/lambda.ts";
import { answerService, type AwsServiceDeps, type ServiceRequest } from "@azimuth/aws-protocol/aws-service.ts";

export type AwsServicesDeps = AutoScalingDeps & ClusterMetricsDeps & ImportLogDeps & LambdaDeps
  & Pick<AwsServiceDeps, "authenticate"> & { readonly kinesis: KinesisService; readonly access: Access };

/** The result answers a request, or says at once that it is for none of them. */
export function createAwsServices(
  { authenticate, kinesis, access, ...deps }: AwsServicesDeps,
): (request: ServiceRequest) => Promise<HttpResponse> | undefined {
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
