// Runs the shell commands of a drill's steps and assertions, each to its end or to a limit.
import type { Clock } from "@azimuth/foundation/clock.ts";
import { Ending, sleep } from "@azimuth/harness/sleep.ts";
import type { StartApplication } from "./application.ts";
import type { Assertion, Drill } from "./drill.ts";
import type { CommandResult } from "./drill-deps.ts";

export interface CommandDeps {
  readonly clock: Clock;
  readonly start: StartApplication;
  /** Kills the command. */
  readonly ending: Ending;
}

/** The time after which a command of a step is killed. */
export const commandMsMax = 600_000;
/** An assertion that waits for the application's exit would never end while the application runs. */
const trialMsMax = 30_000;
const outputCharactersMax = 500;

/** What the command leaves running is killed when this process exits. */
export async function runToEnd(
  { clock, start, ending }: CommandDeps, command: string, msMax: number,
): Promise<CommandResult> {
  const program = start(command);
  const over = new Ending();
  const unsubscribe = ending.onEnd(() => over.end());
  let hasExited = false;
  void program.exit.then(() => ((hasExited = true), over.end()));
  if (!ending.isOver) await sleep(clock, msMax, over);
  unsubscribe();
  if (!hasExited) program.signal("SIGKILL");
  const { code, output } = await program.exit;
  return { exitCode: code ?? 1, output: output.slice(-outputCharactersMax).trim() };
}

/**
 * Runs the `command` assertions while the application or service is still running. Returns the final results. An
 * assertion without one runs when the application has stopped, as one that reads its last output needs.
 */
export async function runAssertionCommands(
  deps: CommandDeps, { assertions, service }: Drill,
): Promise<ReadonlyMap<Assertion, CommandResult>> {
  const resultByAssertion = new Map<Assertion, CommandResult>();
  for (const assertion of assertions) {
    if (assertion.kind !== "command" || assertion.when === "stopped") continue;
    const isFinal = assertion.when === "running" || service !== undefined;
    const result = await runToEnd(deps, assertion.command, isFinal ? commandMsMax : trialMsMax);
    if (isFinal || result.exitCode === 0) resultByAssertion.set(assertion, result);
  }
  return resultByAssertion;
}
