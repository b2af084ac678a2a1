// Makes repeated table commands take effect only once. A router that got no answer (the leader died, the machine was
// too busy) sends the command again with the same token, like the retry of a write (docs/internals/decisions/0009). The
// entry that carries a command's effects carries its answer as well, and a retry gets that instead of "Table already
// exists".
//
// A refusal changes nothing and leaves no answer, but that of a retry does: its first attempt may still be on its
// way, and must not be carried out after the client was told otherwise. So a first attempt looks only for answers
// left by a retry, and a client that sends one invocation id with every request does not get old answers.
import { probe } from "@azimuth/foundation/probe.ts";
import type { ControlCommand, ControlOutcome } from "@azimuth/cluster/control/commands.ts";
import type { AnswerRecord, ControlEffect } from "../state/control-records.ts";
import type { ControlState } from "../state/control-state.ts";
import { decide } from "./decide.ts";
import type { ControlDecision, DecisionContext } from "./decision.ts";

export interface CommandIdentity {
  /** The same over all attempts, in hex. */
  readonly token: string;
  /** 0 the first time. */
  readonly attempt: number;
}

/**
 * Answers that are kept, whatever their age: clocks may be wrong. Clients try again within seconds, in which fewer
 * tables are made and changed.
 */
export const answersKept = 500;

export function decideOnce(
  state: ControlState, command: ControlCommand, identity: CommandIdentity | undefined, context: DecisionContext,
): ControlDecision {
  if (identity === undefined) return decide(state, command, context);
  const { token, attempt } = identity;
  const earlier = state.answers.get(token);
  if (earlier !== undefined && (attempt > 0 || earlier.fromRetry)) {
    probe("a table command was answered with what an earlier attempt had done");
    return { effects: [], outcome: earlier.outcome };
  }
  const decision = decide(state, command, context);
  if (decision.effects.length === 0 && attempt === 0) return decision;
  return { ...decision, effects: [...decision.effects, ...remember(state, identity, decision.outcome)] };
}

function remember(
  { answers }: ControlState, { token, attempt }: CommandIdentity, outcome: ControlOutcome,
): readonly ControlEffect[] {
  let oldest: AnswerRecord | undefined;
  let newest = 0;
  for (const answer of answers.values()) {
    if (oldest === undefined || answer.number < oldest.number) oldest = answer;
    newest = Math.max(newest, answer.number);
  }
  const value: AnswerRecord = { token, number: newest + 1, fromRetry: attempt > 0, outcome };
  const kept: ControlEffect = { kind: "put", record: "answer", id: token, value };
  if (oldest === undefined || answers.size < answersKept || oldest.token === token) return [kept];
  return [kept, { kind: "delete", record: "answer", id: oldest.token }];
}
