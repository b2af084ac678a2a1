// The environment variables that point AWS tools at the services of a cluster's endpoint. Other services are left
// alone: an application may use the real S3 beside a local table.
import { allAwsApis } from "@azimuth/model/aws-apis.ts";

const variables = allAwsApis.flatMap(({ sdkId }) =>
  sdkId === undefined ? [] : `AWS_ENDPOINT_URL_${sdkId.toUpperCase().replaceAll(" ", "_")}`);

export function endpointVariables(endpoint: string): Readonly<Record<string, string>> {
  return Object.fromEntries(variables.map((name) => [name, endpoint]));
}
