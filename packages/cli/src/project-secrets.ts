// Collects the secrets of the project in which a command runs: those of its environment, its `.env` files, its compose
// file and its local cluster. A command has one collection, to which its drills and searches add their own, so that the
// writer of each file knows them all. A file that cannot be read adds nothing, and never ends the command.
import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { maskedFile, secretsOf, type GivenSecrets } from "@azimuth/drills/evidence/conceal.ts";
import { makeGuestLogin, makeLogin } from "@azimuth/foundation/tls/real-login.ts";
import {
  namedEnvFiles,
  projectSettings,
  settingsIn,
  type Setting,
} from "@azimuth/harness/environment/real-env-files.ts";
import { commandText } from "@azimuth/harness/programs/program.ts";
import { readText } from "@azimuth/harness/programs/real-text-file.ts";
import { credentialsFile, tlsFolder } from "@azimuth/local-cluster/local-files.ts";
import { programsOf } from "@azimuth/zonal-service/programs.ts";
import { stringsIn } from "@azimuth/zonal-service/traffic/json.ts";
import type { Secrets } from "@azimuth/zonal-service/traffic/secrets.ts";
import { readProject } from "./compose/project/read-project.ts";
import type { CommandContext, Environment } from "./context.ts";
import type { Invocation } from "./invocation.ts";

export type SecretsContext = Pick<CommandContext, "environment"> & {
  readonly invocation: Pick<Invocation, "folder" | "defaultData">;
};

const composeFileName = /^(docker-)?compose([.-].+)?\.ya?ml$/;
/** The contexts of one command differ in where they print, and share the invocation. */
const secretsByInvocation = new WeakMap<object, Secrets>();

/** Returns the command's secrets, after it has added `more` and those of the files that its commands name. */
export function projectSecrets(context: SecretsContext, more: GivenSecrets = {}): Secrets {
  const { invocation } = context;
  const secrets = secretsByInvocation.get(invocation) ?? secretsOf(readProjectSecrets(context));
  secretsByInvocation.set(invocation, secrets);
  secrets.dismissPresumed(invocation.folder);
  const { commands = [], drill } = more;
  const services = drill?.service === undefined ? [] : programsOf(drill.service).map(({ run }) => run);
  const lines = [...commands, drill?.setup, drill?.run, ...services].flatMap((line) => (line ? commandText(line) : []));
  const referenced = stringsIn([drill, more.variables]).flatMap(([, text]) => [...text.matchAll(/\{env\.(\w+)\}/g)]);
  const keys = [...(more.keys ?? []), ...referenced.map(([, name = ""]) => context.environment[name])];
  return secretsOf({ ...more, keys, settings: namedEnvFiles(invocation.folder, lines).flatMap(settingsIn) }, secrets);
}

/** Returns the text for a file of this name without the command's secrets. */
export function withoutProjectSecrets(context: SecretsContext, file: string, text: string): string {
  return maskedFile(file, text, projectSecrets(context));
}

function readProjectSecrets({ invocation: { folder, defaultData }, environment }: SecretsContext): GivenSecrets {
  return {
    environment,
    keys: unlessFailing(() => loginsOf(tlsFolder(defaultData))).map((login) => login.replace(/^[^:]*:/, "")),
    settings: [
      ...projectSettings(folder),
      ...settingsIn(credentialsFile(defaultData)),
      ...composeSettings(folder, environment),
    ],
  };
}

function loginsOf(tls: string): readonly string[] {
  return existsSync(tls) ? [makeLogin(tls), makeGuestLogin(tls)] : [];
}

/** The file that `azimuth compose` has written names the files of its --env-file. */
function composeSettings(folder: string, environment: Environment): readonly Setting[] {
  const files = unlessFailing(() => readdirSync(folder)).filter((name) => composeFileName.test(name));
  if (files.length === 0 && !environment["COMPOSE_FILE"]) return [];
  const envFiles = namedEnvFiles(
    folder,
    files.map((file) => readText(join(folder, file))),
  ).filter((path) => existsSync(path));
  const variablesOf = (given: readonly string[]): readonly Setting[] =>
    [...readProject(folder, { given, envFiles, environment, output: "" }).services.values()].flatMap((service) =>
      Object.entries(service.environment).map(([name, value = ""]): Setting => [name, value]),
    );
  return [
    ...envFiles.flatMap(settingsIn),
    ...[[], ...files.map((file) => [file])].flatMap((given) => unlessFailing(() => variablesOf(given))),
  ];
}

function unlessFailing<Member>(read: () => readonly Member[]): readonly Member[] {
  try {
    return read();
  } catch {
    return [];
  }
}
