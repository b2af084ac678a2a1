// The services beside DynamoDB that this router answers for (companion.ts).
import type { Access } from "../access/access.ts";
import type { HttpAnswer } from "../http-answer.ts";
import { createAutoScaling, type AutoScalingDoors } from "./auto-scaling.ts";
import { createCloudWatch } from "./cloudwatch/cloudwatch.ts";
import { openClusterMetrics, type ClusterMetricsDoors } from "./cloudwatch/cluster-metrics.ts";
import { createKinesis } from "./kinesis/kinesis.ts";
import type { KinesisService } from "./kinesis/service.ts";
import { createImportLog, type ImportLogDoors } from "./import-log.ts";
import { createLambda, type LambdaDoors } from "./lambda/lambda.ts";
import { answerCompanion, type CompanionDoors, type CompanionRequest } from "./companion.ts";

export type CompanionsDoors = AutoScalingDoors & ClusterMetricsDoors & ImportLogDoors & LambdaDoors
  & Pick<CompanionDoors, "authenticate"> & { readonly kinesis: KinesisService; readonly access: Access };

/** The result answers a request, or says at once that it is for none of them. */
export function createCompanions(
  { authenticate, kinesis, access, ...doors }: CompanionsDoors,
): (request: CompanionRequest) => Promise<HttpAnswer> | undefined {
  const companions = [
    createAutoScaling({ ...doors, random: doors.random.split("auto-scaling") }),
    createKinesis(kinesis),
    createCloudWatch(openClusterMetrics({ ...doors, random: doors.random.split("metrics") })),
    createImportLog(doors),
    createLambda({ ...doors, random: doors.random.split("lambda") }),
    ...access.services,
  ];
  const all = { companions, authenticate, log: doors.log, gate: access.companionGate };
  return (request) => answerCompanion(all, request);
}
