// Carries out `azimuth drain`: asks the cluster to empty a node, and tells how many copies are left until there are
// none. The cluster does the work; whoever ends the command ends only the telling.
import type { NodeManager } from "../cluster/cluster-client.ts";
import { CommandError } from "../command-error.ts";
import { copiesOf, sentenceIn, unknownNode, type NodeCopies } from "./replica-counts.ts";

export interface TellingDeps {
  readonly print: (text: string) => void;
  /** Milliseconds since 1970. */
  readonly now: () => number;
  readonly wait: (ms: number) => Promise<unknown>;
  /** The whole line to type for a verb of `azimuth` with its words. */
  readonly line: (words: string) => string;
}

const lookMs = 500;
/** When nothing has changed for so long, the person is told. */
const stillMs = 30_000;
/** A cluster may be without an answer for a while. */
const silentMs = 30_000;

/** `canAdd`: `azimuth add-node` works on this cluster. */
export async function drainNode(
  deps: TellingDeps & { readonly canAdd: boolean }, manager: NodeManager, name: string,
): Promise<void> {
  const { print, line, now } = deps;
  const before = await copiesOf(manager);
  const node = before.find((one) => one.name === name);
  if (node === undefined) throw unknownNode(name, before);
  const answer = await manager.request(name, "drain");
  if (answer.status !== 200) {
    const addLine = line(`add-node --zone ${node.zone}`);
    const advice = answer.status === 409 && deps.canAdd ? ` \`${addLine}\` adds one.` : "";
    throw new CommandError(`${sentenceIn(answer)}${advice}`);
  }
  const began = now();
  if (node.copies > 0) {
    print(`${name} is being drained: what it holds moves to other nodes. Ctrl-C ends only this report.\n`);
    while ((await watchCopies(deps, manager, (nodes) => leftOn(name, nodes))) === "still") {
      print(`  nothing has moved for ${stillMs / 1000} s: \`${line("status")}\` shows what is missing\n`);
    }
  }
  const after = node.copies > 0 ? `, after ${Math.round((now() - began) / 1000)} s` : "";
  print(`${name} holds nothing${after}. \`${line(`remove-node ${name}`)}\` takes it out of the cluster, `
    + `\`${line(`drain --undo ${name}`)}\` uses it again.\n`);
}

export async function undoDrain({ print }: TellingDeps, manager: NodeManager, name: string): Promise<void> {
  const answer = await manager.request(name, "use");
  if (answer.status === 404) throw unknownNode(name, await copiesOf(manager));
  if (answer.status !== 200) throw new CommandError(sentenceIn(answer));
  const { already } = answer.body as { readonly already?: unknown };
  print(already === true ? `${name} was not being drained: nothing changed.\n`
    : `${name} is used again: copies move back to it as far as it has fewer than its zone's other nodes.\n`);
}

function leftOn(name: string, nodes: readonly NodeCopies[]): string | undefined {
  const node = nodes.find((one) => one.name === name);
  if (node === undefined || node.copies === 0) return undefined;
  if (node.state !== "draining") throw new CommandError(`The drain of ${name} was ended by another command.`);
  return `${copiesText(node.copies)} left${node.moving === 0 ? "" : `, ${node.moving} on the way`}`;
}

export function copiesText(count: number): string {
  return count === 1 ? "1 copy" : `${count} copies`;
}

/** Prints what `tell` says whenever that is something new, until it says nothing or nothing has changed for long. */
export async function watchCopies(
  deps: TellingDeps, manager: NodeManager, tell: (nodes: readonly NodeCopies[]) => string | undefined,
): Promise<"done" | "still"> {
  const { print, now, wait } = deps;
  let last = "";
  let changedAt = now();
  let heardAt = now();
  for (;;) {
    const nodes = await copiesOf(manager).catch((error: unknown) => {
      if (now() - heardAt > silentMs) throw error;
      return undefined;
    });
    if (nodes !== undefined) {
      heardAt = now();
      const text = tell(nodes);
      if (text === undefined) return "done";
      if (text !== last) {
        print(`  ${text}\n`);
        last = text;
        changedAt = now();
      }
    }
    if (now() - changedAt > stillMs) return "still";
    await wait(lookMs);
  }
}
