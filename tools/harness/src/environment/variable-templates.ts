// Expands the variables of `--env`, such as `DYNAMO_URL={endpoint}`, for programs that do not read the AWS variables.
import { GuardError } from "../guard/guard.ts";
import type { Environment } from "../programs/program.ts";

const placeholder = /(?<!\$)\{(\w+)\}/g;
const placeholderOrVariable = /(?<!\$)\{(env\.)?(\w+)\}/g;

/** `{env.NAME}` stands for `variableOf(NAME)`. Throws a GuardError if a template is invalid. */
export function expandVariables(
  templates: readonly string[],
  endpoint: string,
  variableOf: (name: string) => string | undefined = () => undefined,
): Environment {
  const { hostname: host, port, protocol } = new URL(endpoint);
  const values = { endpoint, host, port: port || (protocol === "https:" ? "443" : "80") };
  return Object.fromEntries(
    templates.map((template) => {
      const problem = templateProblem(template);
      if (problem !== undefined) throw new GuardError(problem);
      const [name = "", value = ""] = template.split(/=(.*)/s);
      const fill = (_whole: string, prefix: string | undefined, key: string): string => {
        const found = prefix === undefined ? values[key as keyof typeof values] : variableOf(key);
        if (found === undefined)
          throw new GuardError(`${name} needs the environment variable ${key}, which is not set.`);
        return found;
      };
      // A command that was copied from a report has this mask in place of a secret.
      return [name, (value === "***" ? `{env.${name}}` : value).replaceAll(placeholderOrVariable, fill)];
    }),
  );
}

export function templateProblem(template: string): string | undefined {
  if (!/^[^\s={}]+=/.test(template)) return `--env takes NAME=VALUE, such as 'DYNAMO_URL={endpoint}', not ${template}`;
  const unknown = template.match(placeholder)?.find((each) => !["{endpoint}", "{host}", "{port}"].includes(each));
  return unknown && `--env knows {endpoint}, {host} and {port}, but not ${unknown}`;
}
