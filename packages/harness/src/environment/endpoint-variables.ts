// The environment variables that point AWS tools at the services of a cluster's endpoint. Other services are left
// alone: an application may use the real S3 beside a local table.
import { allAwsApis } from "@azimuth/model/aws-apis.ts";

export interface RegionEndpoint {
  readonly name: string;
  readonly endpoint: string;
}

const variables = allAwsApis.flatMap(({ sdkId }) =>
  sdkId === undefined ? [] : `AWS_ENDPOINT_URL_${sdkId.toUpperCase().replaceAll(" ", "_")}`);

export function endpointVariables(endpoint: string): Readonly<Record<string, string>> {
  return Object.fromEntries(variables.map((name) => [name, endpoint]));
}

/** Returns the names of a cluster's regions and each one's own endpoint, such as AZIMUTH_ENDPOINT_US_EAST_2. */
export function regionVariables(regions: readonly RegionEndpoint[] | undefined): Readonly<Record<string, string>> {
  if (regions === undefined) return {};
  return Object.fromEntries([
    ["AZIMUTH_REGIONS", regions.map(({ name }) => name).join(",")],
    ...regions.map(({ name, endpoint }) => [`AZIMUTH_ENDPOINT_${name.toUpperCase().replaceAll("-", "_")}`, endpoint]),
  ]);
}
