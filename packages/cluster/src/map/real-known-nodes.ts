// Remembers the cluster's nodes in a file, for `--known-nodes`. A router finds the cluster through `--members`, which
// in a container is fixed. Without this file it could not start again once all of those nodes have been replaced.
//
// The file also has the `--members` that led to these nodes. A router keeps the first cluster that responds, so with
// entirely different members it must not try the remembered nodes: their cluster may still be running.
import { existsSync, readFileSync } from "node:fs";
import type { Clock, Timer } from "@azimuth/foundation/clock.ts";
import { replaceDurably } from "@azimuth/foundation/disk/real-durability.ts";
import type { Logger } from "@azimuth/foundation/logger.ts";
import { formatMembers, parseMembers, type Member } from "@azimuth/foundation/members.ts";

const retryMs = 60_000;

export class KnownNodes {
  readonly #path: string;
  readonly #log: Logger;
  readonly #clock: Clock;
  readonly #configured: readonly Member[];
  #added: readonly Member[] = [];
  /** The list that could not be written, and the timer of its next attempt. */
  #failed: { readonly text: string; readonly retry: Timer } | undefined;

  constructor(path: string, configured: readonly Member[], log: Logger, clock: Clock) {
    this.#path = path;
    this.#log = log;
    this.#clock = clock;
    this.#configured = configured;
    try {
      const [text = "", members = ""] = existsSync(path) ? readFileSync(path, "utf8").split(/\r?\n/) : [];
      const added = text === "" ? [] : this.#notConfigured(parseMembers(text));
      const isConfigured = ({ endpoint }: Member): boolean => configured.some((each) => each.endpoint === endpoint);
      if (members === "" || parseMembers(members).some(isConfigured)) this.#added = added;
    } catch (error) {
      log.warn("could not read the known nodes", { path, error: String(error) });
    }
  }

  /** The remembered nodes come first, because the lookup of a host that is gone can take seconds. */
  get members(): readonly Member[] {
    return [...this.#added, ...this.#configured];
  }

  /** Takes the nodes of the cluster map. It writes only if they have changed, and retries a failure each minute. */
  remember(nodes: readonly Member[]): void {
    const added = this.#notConfigured(nodes);
    const text = formatMembers(added);
    if (text === (this.#failed?.text ?? formatMembers(this.#added))) return;
    this.#failed?.retry.cancel();
    const error = this.#store(added);
    if (error !== undefined) this.#log.warn("could not store the known nodes", { path: this.#path, error });
  }

  /** Returns the error, if there is one. */
  #store(added: readonly Member[]): string | undefined {
    const text = formatMembers(added);
    try {
      replaceDurably(this.#path, `${text}\n${formatMembers(this.#configured)}\n`);
      this.#added = added;
      this.#failed = undefined;
      return undefined;
    } catch (error) {
      this.#failed = { text, retry: this.#clock.after(retryMs, () => void this.#store(added)) };
      return String(error);
    }
  }

  #notConfigured(nodes: readonly Member[]): readonly Member[] {
    return nodes.filter(({ name }) => !this.#configured.some((member) => member.name === name));
  }
}
