// Declares `azimuth completion`.
import { UsageError } from "../command-error.ts";
import { completeWords, completionScripts } from "../parser/completion.ts";
import { defineCommand, type CommandSet } from "../parser/definition.ts";

type Shell = keyof typeof completionScripts;

const shells = Object.keys(completionScripts) as readonly Shell[];

/** The set of commands is passed as a function because it contains this command. */
export function completionCommand(commandSet: () => CommandSet) {
  return defineCommand({
    name: "completion",
    summary: "Print the completion script for bash, zsh or fish",
    details: "The script completes commands, options and the names of processes. `azimuth` must be on the PATH.",
    arguments: [{ name: "SHELL", description: shells.join(", "), complete: async () => shells }],
    program: "optional",
    flags: { candidates: { description: "Print the completions of the words after --; the scripts use this" } },
    examples: [
      ['eval "$(azimuth completion bash)"', "In ~/.bashrc"],
      ['eval "$(azimuth completion zsh)"', "In ~/.zshrc, after compinit"],
      ["azimuth completion fish | source", "In ~/.config/fish/config.fish"],
    ],
    parse({ flags, args: [name], program }) {
      const shell = shells.find((each) => each === name);
      if (shell === undefined) throw new UsageError(`SHELL is one of ${shells.join(", ")}, not ${name}`);
      if (!flags.candidates && program.length > 0) throw new UsageError("Words after -- need --candidates");
      return { kind: "completion", shell, words: flags.candidates && program };
    },
    async run(context, { shell, words }) {
      if (words === undefined) return context.print(completionScripts[shell]);
      context.print((await completeWords(commandSet(), context, words)).map((word) => `${word}\n`).join(""));
    },
  });
}
