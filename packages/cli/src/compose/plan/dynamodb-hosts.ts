// Lists the host names of DynamoDB on AWS that the container agent takes as network aliases. An SDK that predates
// AWS_ENDPOINT_URL_DYNAMODB calls these, and could have a real key. Docker's DNS resolves an alias before it asks any
// other server, and the agent has no certificate for these names, so such a call fails. An alias has no wildcards,
// so the hosts that begin with an account ID are missing.
import type { UserService } from "../project/read-project.ts";
import { hostNamesOf } from "../project/service-fields.ts";

const regions = `af-south-1 ap-east-1 ap-east-2 ap-northeast-1 ap-northeast-2 ap-northeast-3 ap-south-1 ap-south-2
  ap-southeast-1 ap-southeast-2 ap-southeast-3 ap-southeast-4 ap-southeast-5 ap-southeast-6 ap-southeast-7
  ca-central-1 ca-west-1 cn-north-1 cn-northwest-1 eu-central-1 eu-central-2 eu-north-1 eu-south-1 eu-south-2
  eu-west-1 eu-west-2 eu-west-3 eusc-de-east-1 il-central-1 me-central-1 me-south-1 me-west-1 mx-central-1 sa-east-1
  sa-west-1 us-east-1 us-east-2 us-gov-east-1 us-gov-west-1 us-west-1 us-west-2`.split(/\s+/);

/** Returns the hosts of DynamoDB and its streams in each region, except those that name a service of the project. */
export function dynamoDbHosts(services: readonly UserService[]): readonly string[] {
  const taken = new Set(services.flatMap(({ name, fields }) => hostNamesOf(name, fields)));
  return regions.flatMap(hostsIn).filter((host) => !taken.has(host));
}

/** Follows the SDKs' endpoint rules. AWS has FIPS endpoints only in the United States and Canada. */
function hostsIn(region: string): readonly string[] {
  const [suffix, dualStack] = suffixesOf(region);
  return ["dynamodb", ...(/^(us|ca)-/.test(region) ? ["dynamodb-fips"] : [])].flatMap((service) => [
    `${service}.${region}.${suffix}`,
    `${service}.${region}.${dualStack}`,
    `streams.${service}.${region}.${suffix}`,
    `streams-${service}.${region}.${dualStack}`,
    // Older SDKs derive this name.
    `streams.${service}.${region}.${dualStack}`,
  ]);
}

function suffixesOf(region: string): readonly [ipv4: string, dualStack: string] {
  if (region.startsWith("cn-")) return ["amazonaws.com.cn", "api.amazonwebservices.com.cn"];
  return region.startsWith("eusc-") ? ["amazonaws.eu", "api.amazonwebservices.eu"] : ["amazonaws.com", "api.aws"];
}
