// Reads what the reports of the console's own drills must not contain. Such a drill may watch the user's application,
// whose items can hold the secrets of the project in which the cluster was started.
import type { GivenSecrets } from "@azimuth/drills/evidence/conceal.ts";
import { projectSettings } from "@azimuth/harness/environment/real-env-files.ts";

/** `logins` are of the form NAME:PASSWORD. */
export function readGivenSecrets(
  environment: NonNullable<GivenSecrets["environment"]>,
  logins: readonly (string | undefined)[],
): GivenSecrets {
  return {
    environment,
    settings: projectSettings(environment["AZIMUTH_PROJECT_FOLDER"] ?? process.cwd()),
    keys: logins.map((login) => login?.replace(/^[^:]*:/, "")),
  };
}
