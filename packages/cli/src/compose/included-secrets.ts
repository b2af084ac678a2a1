// Keeps the secrets of included projects out of the override file, which users commit. Compose does not apply an
// included project's .env to that file, so a copy of one of its services has the values filled in. Each secret among
// them becomes a variable again, which Compose requires and the user sets in the main project.
import { secretsOf } from "@azimuth/drills/evidence/conceal.ts";
import { secretsInEnvFile } from "@azimuth/zonal-service/traffic/find-secrets.ts";
import type { Project } from "./project/read-project.ts";
import { asLiteral, mapTexts } from "./project/variables.ts";

/** Returns the value without the secrets, and a sentence for each variable that the user must set. */
export function withoutIncludedSecrets<Value>(value: Value, { included }: Project): [Value, readonly string[]] {
  const sentences: string[] = [];
  const taken = new Map<string, string>();
  let result = value;
  // A URL comes before the password in it.
  for (const { name, text, folder } of included.toSorted((one, other) => other.text.length - one.text.length)) {
    const { given, presumed } = secretsInEnvFile(name, text);
    if (text === "" || given.length + presumed.length === 0) continue;
    const variable = (taken.get(name) ?? text) === text ? name : `${name}_${taken.size + 1}`;
    const [literal, reference] = [asLiteral(text), `\${${variable}:?}`];
    // A short password, or a common word, may be part of any other text.
    const isDistinct = secretsOf({ settings: [[name, text]] }).removeFrom(text) !== text;
    let isUsed = false;
    const changed = mapTexts(result, (each) => {
      if (!(isDistinct ? each.includes(literal) : each === literal || each.endsWith(`=${literal}`))) return each;
      isUsed = true;
      return isDistinct ? each.replaceAll(literal, () => reference) : each.slice(0, -literal.length) + reference;
    });
    if (!isUsed) continue;
    result = changed;
    taken.set(variable, text);
    sentences.push(
      `The file does not contain the secret ${name} of the project in ${folder}: ` +
        `set ${variable} to it, in your shell or in the main project's .env.`,
    );
  }
  return [result, sentences];
}
