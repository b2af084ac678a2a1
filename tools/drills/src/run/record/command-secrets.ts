// Replaces the secrets in a shell command by environment variables, because a drill file is meant to be committed.
import { commandText } from "@azimuth/harness/programs/program.ts";
import { secretsInCommand, secretsInVariable } from "@azimuth/zonal-service/traffic/find-secrets.ts";
import { isObject } from "@azimuth/zonal-service/traffic/json.ts";
import { escapePattern } from "@azimuth/zonal-service/traffic/rows.ts";
import { isOrdinary, type Secrets } from "@azimuth/zonal-service/traffic/secrets.ts";

const assignment = /(?<!\S)([A-Za-z_]\w*)=("[^"]*"|'[^']*'|[^\s;&|]*)/g;
/** A shorter value is a dummy. */
const lengthMin = 6;

export class CommandSecrets {
  /** What each variable must hold, in words. */
  readonly descriptionByVariable = new Map<string, string>();
  readonly #variableBySecret = new Map<string, string>();
  readonly #isWindows: boolean;
  readonly #given: Secrets | undefined;

  /** `given` are the secrets of the project, which a command may have without a name. */
  constructor({ isWindows, given }: { readonly isWindows: boolean; readonly given?: Secrets }) {
    this.#given = given;
    this.#isWindows = isWindows;
  }

  /** Returns the fields of a drill file with variables for the secrets in its commands and in each `env`. */
  removeFromHead<Head extends object>(head: Head): Head {
    const change = (value: unknown, name: string): unknown => {
      const isWords = Array.isArray(value) && value.every((word) => typeof word === "string");
      if (/^(run|setup)$/.test(name) && (typeof value === "string" || isWords)) {
        const line = commandText(value);
        const changed = this.removeFrom(line, name === "run" ? "--service" : "--setup");
        return changed === line ? value : changed;
      }
      if (!isObject(value)) return value;
      const member = (own: string, each: unknown): unknown =>
        name === "env" && typeof each === "string" ? this.#removeFromVariable(own, each) : change(each, own);
      return Object.fromEntries(Object.entries(value).map(([own, each]) => [own, member(own, each)]));
    };
    return change(head, "") as Head;
  }

  #removeFromVariable(name: string, value: string): string {
    const secrets = [...secretsInVariable(`${name}=${value}`), ...this.#givenIn(value)];
    const secret = secrets.filter((text) => this.#isSecret(text) && !text.includes("{")).sort(byLength);
    if (secret.length === 0) return value;
    const pattern = new RegExp(secret.map(escapePattern).join("|"), "g");
    return value.replaceAll(pattern, (found) => `{env.${this.#variableOf(found, name)}}`);
  }

  /** A common password, such as "example" for a database that the drill starts, needs no variable. */
  #isSecret(text: string): boolean {
    return text.length >= lengthMin && this.#given?.removeFrom(text) !== text;
  }

  #givenIn(text: string): readonly string[] {
    return this.#given?.given().filter((secret) => !isOrdinary(secret) && text.includes(secret)) ?? [];
  }

  /** `flag` is the option that gave the command. */
  removeFrom(command: string, flag: string): string {
    const isExpanded = (text: string): boolean =>
      this.#isWindows ? /^%\w+%/.test(text) : /^[$`]/.test(text) && !command.includes(`'${text}'`);
    const secrets = [
      ...[...command.matchAll(assignment)].flatMap(([, name, value = ""]) =>
        secretsInVariable(`${name}=${value.replace(/^(["'])(.*)\1$/s, "$2")}`),
      ),
      ...secretsInCommand(command.replaceAll(assignment, "")),
      ...this.#givenIn(command),
    ]
      .filter((text) => this.#isSecret(text) && !isExpanded(text))
      .sort(byLength);
    if (secrets.length === 0) return command;
    const pattern = String.raw`(?<![A-Za-z\d])(${secrets.map(escapePattern).join("|")})(?![A-Za-z\d])|\\.|["']`;
    let quote = "";
    return command.replaceAll(new RegExp(pattern, "g"), (whole, secret: string | undefined) => {
      if (secret === undefined) {
        if (whole.length === 1) quote = quote === whole ? "" : quote || whole;
        return whole;
      }
      const variable = this.#variableOf(secret, flag);
      if (this.#isWindows) return `%${variable}%`;
      // With ":?" the shell names a variable that is not set, and stops.
      return quote === '"' ? `\${${variable}:?}` : `${quote}"\${${variable}:?}"${quote}`;
    });
  }

  #variableOf(secret: string, flag: string): string {
    const variable = this.#variableBySecret.get(secret) ?? `DRILL_COMMAND_SECRET_${this.#variableBySecret.size + 1}`;
    this.#variableBySecret.set(secret, variable);
    this.descriptionByVariable.set(variable, `the secret of ${flag} that it replaces in the file`);
    return variable;
  }
}

function byLength(one: string, other: string): number {
  return other.length - one.length;
}
