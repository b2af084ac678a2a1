// Collects the secrets that a command is given, and keeps them out of what it writes (docs/reference/secrets.md).
// `maskedFile` masks a file where it is written, and changes only its texts, so the file stays valid. A result is also
// masked as data before it is shown (`concealed`), because only there can a password that is a plain word be told from
// a name. Both happen after the result is computed, and keep the terms on which later decisions rest.
import type { CommandLine } from "@azimuth/harness/programs/program.ts";
import type { AcceptedChange } from "@azimuth/problems/accepted-file.ts";
import { programsOf } from "@azimuth/zonal-service/programs.ts";
import { allRequestsOf, isGenerated } from "@azimuth/zonal-service/spec.ts";
import {
  looksRandom,
  secretsInEnvFile,
  secretsInInherited,
  secretsInOutput,
  secretsInVariable,
  secretsInWords,
} from "@azimuth/zonal-service/traffic/find-secrets.ts";
import { mapStrings, stringsIn } from "@azimuth/zonal-service/traffic/json.ts";
import { isOrdinary, mask, Secrets } from "@azimuth/zonal-service/traffic/secrets.ts";
import { parseDocument, visit } from "yaml";
import type { Drill } from "../spec/drill.ts";
import { withoutStoredSecrets } from "./stored-secrets.ts";

/** The members whose values are Azimuth's own terms, which programs compare. */
const terms =
  /^(outcome|result|kind|type|level|severity|cause|state|phase|scope|subject|limitedBy|instances?|zone|method)$/;
/** The members that identify something. They keep a secret that is also an ordinary word. */
const identifiers = /^(id|keys?|routes?|tables?|file|failure|effect|operation|symptom|stopped|protocol)$/;
/** The options that name a file or a folder. */
const pathOptions = /^(service-from|tables|reports|accepted|config|data)$/;
/** The members that quote a program. */
const outputs = /^(outputs?|trafficOutput|why|message|detail)$/;
const jsonString = /"[^"\\]*(?:\\.[^"\\]*)*"/g;
/** A style sheet, a tag, or the text between tags. */
const markupPart = /(<style>[^]*?<\/style>)|(<[^>]*>)|[^<]+/g;

/** The file, and the place in it, from which a failure file reads a secret parameter. */
export const secretReference = /^\{secret (.+)#((?:\/[^/#]*)+)\}$/;

export interface GivenSecrets {
  readonly environment?: Readonly<Record<string, string | undefined>>;
  /** Each as NAME=VALUE. */
  readonly variables?: readonly string[] | undefined;
  /** The variables of the project's `.env` files and containers. A name may occur several times. */
  readonly settings?: readonly (readonly [name: string, value: string])[];
  /** The cluster's secret keys and passwords. */
  readonly keys?: readonly (string | undefined)[];
  readonly commands?: readonly (CommandLine | undefined)[];
  readonly drill?: Drill;
}

/** Adds what is given to `secrets`, and returns them. */
export function secretsOf(given: GivenSecrets, secrets = new Secrets()): Secrets {
  const { environment = {}, variables = [], settings = [], keys = [], commands = [], drill } = given;
  const drills = drill === undefined ? [] : [drill, ...(drill.variants ?? [])];
  const programs = drills.flatMap(({ service }) => (service === undefined ? [] : programsOf(service)));
  const lines = [
    ...commands,
    drill?.setup,
    ...drills.map(({ run }) => run),
    ...programs.flatMap(({ run, url, ready }) => [run, url, ready]),
    ...stringsIn([drill?.steps, drill?.assertions, drill?.traffic])
      .filter(([name]) => /^(command|undo|run)$/.test(name))
      .map(([, text]) => text),
  ];
  const params = stringsIn(drills.map(({ load }) => load?.script?.params));
  const found = [
    ...[...Object.entries(environment), ...params].map(([name, value = ""]) => secretsInInherited(name, value)),
    ...settings.map(([name, value]) => secretsInEnvFile(name, value)),
    ...lines.map((line) => secretsInWords(line ?? [])),
  ];
  secrets.addGiven([
    ...keys.flatMap((key) => key ?? []),
    ...[...variables, ...[...drills, ...programs].flatMap(({ env }) => env ?? [])].flatMap(secretsInVariable),
    ...found.flatMap((each) => each.given),
  ]);
  secrets.addPresumed(found.flatMap(({ presumed }) => presumed));
  // Reports identify a route by its path, so masking one of its words, as after QUEUE_KEY=orders, would hide nothing.
  const requests = drill?.traffic !== undefined && isGenerated(drill.traffic) ? allRequestsOf(drill.traffic) : [];
  const routeWords = requests.flatMap(({ path }) => path.replace(/\?.*/s, "").split("/"));
  secrets.keepNames([
    ...programs.flatMap(({ name, compose }) => name ?? compose ?? []),
    ...routeWords.filter(isOrdinary),
  ]);
  for (const word of routeWords) if (!word.split(/[_-]/).some(looksRandom)) secrets.dismissPresumed(word);
  keepNamesIn(stringsIn(drill), secrets);
  secrets.dismissPresumed(drill?.name ?? "");
  return secrets;
}

/** Returns the text of a file, or a part with whole lines, without secrets. The end of `file` gives the format. */
export function maskedFile(file: string, text: string, secrets: Secrets): string {
  const masked = (part: string): string => maskedText(part, secrets, true);
  // A script names the labels of its requests, and Azimuth the columns. A row begins with a number.
  if (file.endsWith("requests.csv")) {
    return text.replaceAll(/^\d.*/gm, (row) =>
      secrets.removeFrom(row, (found) => (/^[\d.]+$/.test(found) ? found : mask)),
    );
  }
  if (masked(text) === text && !/\.ya?ml$/.test(file)) return text;
  switch (/\.(\w+)$/.exec(file)?.[1]) {
    case "json":
    case "sarif":
    case "har":
      return text.replaceAll(jsonString, (quoted) => JSON.stringify(masked(JSON.parse(quoted) as string)));
    case "html":
    case "xml":
      return text.replaceAll(
        markupPart,
        (part, style?: string, tag?: string) =>
          style ?? tag?.replaceAll(/"([^"]*)"/g, (_, value: string) => `"${masked(value)}"`) ?? masked(part),
      );
    case "yaml":
    case "yml":
      return maskedYaml(text, masked);
    default:
      return masked(text);
  }
}

/** A value that begins with the mask needs quotes, and a long one may be folded. The paths that a run needs stay. */
function maskedYaml(text: string, masked: (part: string) => string): string {
  const document = parseDocument(text, { intAsBigInt: true });
  let isChanged = false;
  const script = document.getIn(["load", "script"], true);
  visit(document, {
    Scalar(_, scalar) {
      if (scalar === script || secretReference.test(String(scalar.value))) return;
      const value = typeof scalar.value === "string" ? masked(scalar.value) : scalar.value;
      if (!Object.is(value, scalar.value)) [scalar.value, isChanged] = [value, true];
    },
  });
  return isChanged ? document.toString({ lineWidth: 0 }) : text;
}

export function withoutSecrets<Verdict extends { readonly drill: Drill }>(verdict: Verdict, secrets: Secrets): Verdict {
  const masked = concealed(verdict, secrets);
  return { ...masked, drill: { ...masked.drill, name: verdict.drill.name } };
}

/** Also adds the secrets that only the output of a program shows. `result` must be plain data. */
export function concealed<Result>(result: Result, secrets: Secrets): Result {
  const texts = stringsIn(result);
  for (const [name, text] of texts) if (outputs.test(name)) secrets.addSeen(secretsInOutput(text));
  keepNamesIn(texts, secrets);
  let previous = "";
  return mapStrings(result, (text, name) => {
    const masked = maskedText(text, secrets, isTerm(name, text) || identifiers.test(name));
    const shown = withoutStoredSecrets(masked, previous);
    previous = text;
    return shown;
  }) as Result;
}

/** Other members of these names quote an item, such as the `result` of a call. */
export function isTerm(name: string, text: string): boolean {
  return terms.test(name) && /^[\w ,/-]*$/.test(text);
}

/** An earlier release may have recorded a command with a password that is no longer in use. */
export function concealedAccepted(change: AcceptedChange, secrets: Secrets): AcceptedChange {
  const commands = change.before.map(({ command }) => command).filter((command) => typeof command === "string");
  return concealed(change, secretsOf({ commands }, secrets));
}

/** The name of a table or a file is no secret, although a variable may have it, or a password may be the same word. */
function keepNamesIn(texts: ReturnType<typeof stringsIn>, secrets: Secrets): void {
  const valuesOf = (members: RegExp) => [...new Set(texts.flatMap(([name, text]) => (members.test(name) ? text : [])))];
  secrets.keepNames(valuesOf(/^tables?$/).filter(isOrdinary));
  for (const name of valuesOf(/^(tables?|file)$/)) secrets.dismissPresumed(name);
}

/** A path keeps a secret that is an ordinary word, or the password "example" would spoil examples/shop.yaml. */
export function concealedOptions<Options>(options: Options, secrets: Secrets): Options {
  return mapStrings(options, (text, name) => maskedText(text, secrets, pathOptions.test(name))) as Options;
}

function maskedText(text: string, secrets: Secrets, keepsWords: boolean): string {
  return secrets.removeFrom(text, (found, secret) => (secret.isOrdinary && keepsWords ? found : mask));
}
