// Runs `azimuth split`, which divides a partition's range of key hashes in two.
import { numberAt, stringAt } from "@azimuth/operator/json-fields.ts";
import { CommandError } from "../command-error.ts";
import type { CommandContext } from "../context.ts";
import type { Where } from "../where.ts";
import { connect, errorOf } from "./cluster-client.ts";

export interface SplitCommand {
  readonly partition: number;
  /** The first token (key hash) of the second half; undefined for the middle of the range. */
  readonly at: string | undefined;
  readonly where: Where;
}

export async function runSplit(context: CommandContext, { partition, at, where }: SplitCommand): Promise<void> {
  const response = await connect(context, where).split(partition, at);
  const { status, body } = response;
  const child = numberAt(body, "child");
  if (status !== 200 || child === null) throw new CommandError(errorOf(response));
  const state = (body as { already?: unknown }).already === true ? "was being split already" : "is being split";
  context.print(`partition ${partition} ${state}: partition ${child} begins at ${stringAt(body, "at")}\n`);
}
