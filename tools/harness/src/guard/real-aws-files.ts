// The guard's first layer: every source from which an SDK takes credentials gives the cluster's key, or nothing.
import { writeFileSync } from "node:fs";
import { homedir, userInfo } from "node:os";
import { join } from "node:path";
import type { ApplicationTarget } from "../environment/application-environment.ts";
import type { Environment } from "../programs/program.ts";
import { readText } from "../programs/real-text-file.ts";
import { rewriteAwsFiles } from "./aws-profiles.ts";

/** Older names of the key, and the providers for containers, web identities and bearer tokens. */
const otherProviders = [
  /^AWS_(ACCESS_KEY|SECRET_KEY|CREDENTIAL_FILE|WEB_IDENTITY_TOKEN_FILE|ROLE_ARN|ROLE_SESSION_NAME)$/,
  /^AWS_(CONTAINER_(CREDENTIALS|AUTHORIZATION)_|BEARER_TOKEN_|EC2_METADATA_SERVICE_ENDPOINT)/,
  /^AMAZON_(ACCESS_KEY_ID|SECRET_ACCESS_KEY|SESSION_TOKEN)$/,
];

/** Writes the generated files into `folder`, and returns the variables that make SDKs read them. */
export function writeAwsFiles(folder: string, environment: Environment, target: ApplicationTarget): Environment {
  const home = environment["HOME"] || environment["USERPROFILE"] || homedir();
  const read = (...paths: (string | undefined)[]): string =>
    paths.map((path) => (path ? readText(path.replace(/^~(?=[/\\])/, () => home)) : "")).join("\n");
  const own = {
    config: read(environment["AWS_CONFIG_FILE"] || "~/.aws/config"),
    credentials: read(
      environment["AWS_SHARED_CREDENTIALS_FILE"] || "~/.aws/credentials",
      environment["AWS_CREDENTIAL_PROFILES_FILE"],
    ),
  };
  const selected = environment["AWS_PROFILE"] || environment["AWS_DEFAULT_PROFILE"] || "default";
  const files = { ...rewriteAwsFiles(own, target, selected), boto: "" };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text, { mode: 0o600 });
  return awsFileVariables((name) => join(folder, name));
}

export function awsFileVariables(pathOf: (name: string) => string): Environment {
  return {
    AWS_CONFIG_FILE: pathOf("config"),
    AWS_SHARED_CREDENTIALS_FILE: pathOf("credentials"),
    // The SDK for Java v1 has its own variable, and that for JavaScript v2 reads the two above only on request.
    AWS_CREDENTIAL_PROFILES_FILE: pathOf("credentials"),
    AWS_SDK_LOAD_CONFIG: "1",
    BOTO_CONFIG: pathOf("boto"),
  };
}

/** Pairs the default paths of the AWS files with the generated files in `folder`. */
export function generatedFiles(folder: string, environment: Environment): readonly (readonly [string, string])[] {
  const homes = new Set([environment["HOME"], environment["USERPROFILE"], accountHome()]);
  const pathByName = { config: ".aws/config", credentials: ".aws/credentials", boto: ".boto" };
  return [...homes].flatMap((home) =>
    home ? Object.entries(pathByName).map(([name, path]) => [join(home, path), join(folder, name)] as const) : [],
  );
}

/** Returns the home that SDKs use without HOME. The user of a container may have no account. */
function accountHome(): string | undefined {
  try {
    return userInfo().homedir;
  } catch {
    return undefined;
  }
}

/** Returns the variables of other credential providers, each with the value undefined. */
export function otherProviderVariables(environment: Environment): Environment {
  const names = Object.keys(environment).filter((name) => otherProviders.some((pattern) => pattern.test(name)));
  return Object.fromEntries(names.map((name) => [name, undefined]));
}
