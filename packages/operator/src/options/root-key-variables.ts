// Reads the root access key that an operator configures. It comes only from variables, because other users can read a
// command line. No message quotes a value.
import { FlagError } from "@azimuth/foundation/flags.ts";

type Environment = Readonly<Record<string, string | undefined>>;

/** Returns undefined if neither variable is set. Throws a FlagError if they are not a usable pair. */
export function rootKeyIn(environment: Environment) {
  return keyIn(environment, ["AZIMUTH_ROOT_ACCESS_KEY_ID", "AZIMUTH_ROOT_SECRET_ACCESS_KEY"]);
}

/** Returns the root key for a new cluster. Unlike that of `rootKeyIn`, it never replaces an existing key. */
export function initialKeyIn(environment: Environment) {
  return keyIn(environment, ["AZIMUTH_INITIAL_ACCESS_KEY_ID", "AZIMUTH_INITIAL_SECRET_ACCESS_KEY"]);
}

function keyIn(environment: Environment, [idVariable, secretVariable]: readonly [string, string]) {
  const { [idVariable]: accessKeyId = "", [secretVariable]: secretAccessKey = "" } = environment;
  if (accessKeyId === "" && secretAccessKey === "") return undefined;
  if (accessKeyId === "") throw new FlagError(`${secretVariable} is set without ${idVariable}`);
  if (secretAccessKey === "") throw new FlagError(`${idVariable} is set without ${secretVariable}`);
  check(idVariable, accessKeyId, /^[\w.-]{3,128}$/, "3 to 128 letters, digits, dots, hyphens or underscores");
  check(secretVariable, secretAccessKey, /^[!-~]{8,128}$/, "8 to 128 printable ASCII characters without spaces");
  return { accessKeyId, secretAccessKey };
}

function check(variable: string, value: string, pattern: RegExp, rule: string): void {
  if (pattern.test(value)) return;
  throw new FlagError(`${variable} must have ${rule}${/[\r\n]$/.test(value) ? ", but it ends with a line break" : ""}`);
}
