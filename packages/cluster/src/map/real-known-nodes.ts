// Remembers the cluster's nodes in a file, for `--known-nodes`. A router finds the cluster through `--members`, which
// in a container is fixed. Without this file it could not start again once all of those nodes have been replaced.
import { existsSync, readFileSync } from "node:fs";
import { replaceDurably } from "@azimuth/foundation/disk/real-durability.ts";
import type { Logger } from "@azimuth/foundation/logger.ts";
import { formatMembers, parseMembers, type Member } from "@azimuth/foundation/members.ts";

export class KnownNodes {
  readonly #path: string;
  readonly #log: Logger;
  readonly #configured: readonly Member[];
  #added: readonly Member[] = [];

  constructor(path: string, configured: readonly Member[], log: Logger) {
    this.#path = path;
    this.#log = log;
    this.#configured = configured;
    try {
      const text = existsSync(path) ? readFileSync(path, "utf8").trim() : "";
      if (text !== "") this.#added = this.#notConfigured(parseMembers(text));
    } catch (error) {
      log.warn("could not read the known nodes", { path, error: String(error) });
    }
  }

  /** The remembered nodes come first, because the lookup of a host that is gone can take seconds. */
  get members(): readonly Member[] {
    return [...this.#added, ...this.#configured];
  }

  /** Takes the nodes of the cluster map. It writes only if they have changed. */
  remember(nodes: readonly Member[]): void {
    const added = this.#notConfigured(nodes);
    const text = formatMembers(added);
    if (text === formatMembers(this.#added)) return;
    try {
      replaceDurably(this.#path, `${text}\n`);
      this.#added = added;
    } catch (error) {
      this.#log.warn("could not store the known nodes", { path: this.#path, error: String(error) });
    }
  }

  #notConfigured(nodes: readonly Member[]): readonly Member[] {
    return nodes.filter(({ name }) => !this.#configured.some((member) => member.name === name));
  }
}
