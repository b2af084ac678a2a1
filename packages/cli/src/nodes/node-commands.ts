// Carries out the commands by which nodes come and go. A drain works on any cluster. Nodes are added and their
// processes ended only on the local cluster, because elsewhere the processes belong to others
// (docs/guides/containers.md).
import { resolve } from "node:path";
import { encryptCluster } from "../encryption/encrypt-cluster.ts";
import { CommandError, findCluster, type CommandDeps } from "../run-command.ts";
import { addNode, type LocalDeps } from "./add-node.ts";
import { drainNode, undoDrain, type TellingDeps } from "./drain-node.ts";
import type { NodeCommand } from "./node-command-line.ts";
import { removeElsewhere, removeNode } from "./remove-node.ts";

export interface NodeDeps extends CommandDeps {
  readonly wait: TellingDeps["wait"];
  /** Where relative paths begin. */
  readonly folder: string;
  /** Of the local cluster that `--data` means. */
  readonly directory: (data: string | undefined) => string;
  /** What to type for a verb with its words, for the cluster in that directory. */
  readonly line: (words: string, data: string | undefined) => string;
}

export async function runNodeCommand(deps: NodeDeps, command: NodeCommand): Promise<void> {
  const { where } = command;
  const { cluster: { nodes: manager }, isLocal } = findCluster(deps, where);
  const line = (words: string): string =>
    `${deps.line(words, where.data)}${where.console === undefined ? "" : ` --console ${where.console}`}`;
  const telling: TellingDeps = { ...deps, line };
  const local: LocalDeps = { ...telling, fetchJson: deps.fetchJson, directory: deps.directory(where.data) };
  switch (command.kind) {
    case "drain-node":
      return command.undo ? undoDrain(telling, manager, command.name)
        : drainNode({ ...telling, canAdd: isLocal }, manager, command.name);
    case "add-node":
      if (!isLocal) throw new CommandError(notOurs);
      // Says so when the cluster does not run.
      await manager.copies();
      return addNode(local, manager, command.zone);
    case "encrypt-each-node":
      if (!isLocal) throw new CommandError("Nodes elsewhere are encrypted by restarting each with --key-file.");
      await manager.copies();
      return encryptCluster(local, command.keyFile && resolve(deps.folder, command.keyFile));
    case "remove-node":
      return isLocal ? removeNode(local, manager, command.name) : removeElsewhere(telling, manager, command.name);
  }
}

const notOurs = "A node is added where its process is started; for containers docs/guides/containers.md tells how.";
