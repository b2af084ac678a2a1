// The AWS services that a router serves besides DynamoDB and those of packages/access. To add one, list it here and
// give it a row in packages/model/src/aws-apis.ts.
import type { AwsService } from "@azimuth/aws-protocol/aws-service.ts";
import { createAutoScaling } from "@azimuth/aws-services/auto-scaling/auto-scaling.ts";
import { createCloudWatch } from "@azimuth/aws-services/cloudwatch/cloudwatch.ts";
import { createKinesis } from "@azimuth/aws-services/kinesis/kinesis.ts";
import { createLambda } from "@azimuth/aws-services/lambda/lambda.ts";
import { createRecoveryService } from "@azimuth/aws-services/restores/recovery-service.ts";
import { createImportLog } from "@azimuth/aws-services/transfers/import-log.ts";

/** In the order in which the services are created, started and offered a request. Append new ones. */
const factories = [
  createAutoScaling,
  createKinesis,
  createCloudWatch,
  createImportLog,
  createLambda,
  createRecoveryService,
] as const;

/** The dependencies of all services: each factory declares the ones that it uses. */
type ServiceDeps = (typeof factories)[number] extends (deps: infer Deps) => AwsService ? Deps : never;

export function createAwsServices(deps: ServiceDeps): readonly AwsService[] {
  return factories.map((create) => create(deps));
}
