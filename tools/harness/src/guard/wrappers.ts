// Recognises the commands that start a program without the guard's environment. The wrappers that the guard handles are
// not here: the hooks cover those written in Node and Python, such as tox, and runner-settings.ts covers Turborepo.
import { programName } from "./shell-commands.ts";

export interface WrapperProblem {
  readonly wrapper: string;
  /** A command that may only start a service for the tests, such as `docker run`, gets a warning instead. */
  readonly isRefused: boolean;
  readonly remedy: string;
}

/** The variables without which an SDK reads the user's own files. */
const fileVariables = /(^|=|^-u)(AWS_CONFIG_FILE|AWS_SHARED_CREDENTIALS_FILE|AZIMUTH_GUARD)$/;
/** A volume whose source is ~/.aws or its credentials. A folder of the project has made-up keys. */
const awsMount = /(^|--volume=|source=|src=)(~|\$\{?HOME\}?|\/[^:,]*)\/\.aws(\/|\/credentials)?[:,]/;
const inside = "Run azimuth inside that command";

/** Examines one simple command. `isDirect` says that the user gave it, and that it is not a line of a script. */
export function wrapperProblem(words: readonly string[], isDirect: boolean): WrapperProblem | undefined {
  const name = programName(words[0] ?? "");
  const rest = words.slice(1);
  const find = (pattern: RegExp, among: readonly string[] = rest) => among.find((word) => pattern.test(word));
  const problem = (detail: string | undefined, remedy: string, isRefused = true): WrapperProblem | undefined =>
    detail === undefined ? undefined : { wrapper: `${name} ${detail}`.trim(), isRefused, remedy };
  const options = leadingOptions(name, rest);
  switch (name) {
    case "env":
      return (
        problem(find(/^(-|-[v0]*i\w*|--ignore-environment)$/, options), "Remove that option") ??
        problem(find(fileVariables, options) && options.join(" "), "Keep that variable")
      );
    case "exec":
      return problem(find(/^-l?c/, options), "Remove that option");
    case "sudo":
    case "doas":
      return find(/^(-[A-Za-z]*E[A-Za-z]*|--preserve-env)$/, options) ? undefined : problem("", inside, isDirect);
    case "su":
    case "runuser":
      return problem(find(/^(-|-l|--login)$/), inside, isDirect);
    case "turbo":
      return problem(/--env-mode[= ]strict/.exec(rest.join(" "))?.[0], "Remove that option");
    case "nix":
    case "nix-shell":
      return problem(find(/^--(pure|ignore-env(ironment)?)$/), inside);
    case "bazel":
    case "bazelisk":
      return problem(find(/^(test|coverage)$/), "Use `bazel run` on the test", !find(/^--test_env/));
    case "docker":
    case "podman":
    case "docker-compose":
    case "kubectl":
      return find(awsMount)
        ? problem(find(/^run$/), "Remove the mount of your AWS files")
        : problem(find(/^(run|exec|up)$/), inside, false);
    case "ssh":
    case "systemd-run":
      return problem("", inside, false);
    default:
      return undefined;
  }
}

/** The options that take the next word as their value, by program. */
const valueOptions = new Map([
  ["env", /^(-[uC]|--unset|--chdir)$/],
  ["sudo", /^(-[ug]|--user|--group)$/],
  ["nice", /^-n$/],
  ["timeout", /^-[ks]$/],
  ["npx", /^(-p|--package)$/],
  ["dotenv", /^-[evf]$/],
  ["uv", /^--(with|python|group|extra)$/],
  ["npm", /^(--prefix|-w|--workspace)$/],
  ["pnpm", /^(-[CF]|--dir|--filter)$/],
  ["yarn", /^--cwd$/],
]);

/** Returns the options, with their values, that come before a program's first operand. */
export function leadingOptions(name: string, words: readonly string[]): readonly string[] {
  const end = words.findIndex(
    (word, index) => !word.startsWith("-") && !valueOptions.get(name)?.test(words[index - 1] ?? ""),
  );
  return end < 0 ? words : words.slice(0, end);
}
