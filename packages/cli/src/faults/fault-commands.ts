// Carries out the commands on faults, and says in sentences what is broken and until when.
import { durationText } from "@azimuth/drills/file/duration.ts";
import type { CurrentFault, FaultSpec } from "@azimuth/faults/fault.ts";
import { describeFault } from "@azimuth/faults/fault-names.ts";
import { listAt, stringAt, textsAt } from "@azimuth/operator/json-fields.ts";
import type { FaultCommand } from "./fault-command-line.ts";

/** The answers are those of the console's routes for faults. */
export interface FaultManager {
  strike(wish: FaultSpec): Promise<FaultAnswer>;
  list(): Promise<FaultAnswer>;
  healAll(): Promise<FaultAnswer>;
}

interface FaultAnswer {
  readonly status: number;
  readonly body: unknown;
}

export interface FaultOutcome {
  readonly text: string;
  /** Something was refused, or an agent did not do its part. */
  readonly isFailure: boolean;
}

export async function runFaultCommand(
  manager: FaultManager, command: FaultCommand, now: () => number,
): Promise<FaultOutcome> {
  switch (command.kind) {
    case "strike": {
      const outcomes: FaultOutcome[] = [];
      for (const wish of command.wishes) outcomes.push(struck(await manager.strike(wish), wish, now()));
      return { text: outcomes.map(({ text }) => text).join("\n"), isFailure: outcomes.some((one) => one.isFailure) };
    }
    case "list-faults": {
      const answer = await manager.list();
      if (command.json) return { text: JSON.stringify(answer.body, undefined, 2), isFailure: answer.status !== 200 };
      return outcomeOf(answer, faultsIn(answer).map((fault) => lineOf(fault, now())), "Nothing is broken by command.");
    }
    case "heal-all": {
      const answer = await manager.healAll();
      const ended = faultsIn(answer).map(({ fault }) => `ended: ${describeFault(fault)}`);
      const revived = listAt(answer.body, "processes").map((process) =>
        `${stringAt(process, "name")} ${stringAt(process, "state")}`);
      return outcomeOf(answer, [...ended, ...revived], "Nothing was broken by command: nothing changed.");
    }
  }
}

function struck(answer: FaultAnswer, wish: FaultSpec, now: number): FaultOutcome {
  // What is over at once is in no list.
  const nothing = `${describeFault(wish)}.`;
  return outcomeOf(answer, faultsIn(answer).map((fault) => lineOf(fault, now)), nothing);
}

function outcomeOf(answer: FaultAnswer, lines: readonly string[], nothing: string): FaultOutcome {
  const error = stringAt(answer.body, "error");
  const problems = error === null ? textsAt(answer.body, "problems", "") : [error];
  const text = [...lines, ...problems];
  const isFailure = problems.length > 0 || answer.status !== 200;
  if (text.length === 0) text.push(isFailure ? `The answer was ${answer.status}.` : nothing);
  return { text: text.join("\n"), isFailure };
}

function faultsIn({ body }: FaultAnswer): readonly CurrentFault[] {
  return listAt(body, "faults") as readonly CurrentFault[];
}

/** "az-2 is killed (node-2), for another 12 s" */
function lineOf({ fault, processes, until }: CurrentFault, now: number): string {
  const names = processes.join(", ");
  const strikes = names === fault.target ? "" : ` (${names})`;
  const end = until === null ? "until it is healed" : `for another ${durationText(Math.max(0, until - now))}`;
  return `${describeFault(fault)}${strikes}, ${end}`;
}
