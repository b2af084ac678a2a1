// Notices an instance that reaches an outside host without the agent's proxy, as a mail client or a database driver
// does. The agent cannot refuse such a connection, so it refuses every claim while that run of the container lasts,
// and nobody repeats the instance's calls.
import { directText } from "@azimuth/harness/guard/outside-hosts.ts";
import { isOutsideHost } from "@azimuth/harness/hooks/node/aws-hosts.cjs";
import { agentProxyPort } from "@azimuth/zonal-service/containers/protocol.ts";
import type { Containers } from "./containers.ts";
import type { Peer } from "./tcp-peers.ts";

export interface DirectConnectionsDeps {
  readonly containers: Pick<Containers, "list" | "peersOf">;
  /** The containers that run the user's own code. A stock server may look for updates, which no request repeats. */
  readonly watched: readonly string[];
  readonly allowedHosts: readonly string[];
  /** Resolves to the addresses of a name, or to none. */
  lookUp(host: string): Promise<readonly string[]>;
}

export class DirectConnections {
  readonly #deps: DirectConnectionsDeps;
  /** The allowed hosts, and every address that they have had. */
  readonly #allowed: Set<string>;
  #found: { readonly name: string; readonly run: string | null; readonly peer: Peer } | undefined;
  /** The containers that had a connection within the project at the last check, and so have begun their work. */
  working: readonly string[] = [];

  constructor(deps: DirectConnectionsDeps) {
    this.#deps = deps;
    this.#allowed = new Set(deps.allowedHosts);
  }

  /** The reason for which claims are refused, if they are. */
  get refusal(): string | undefined {
    if (this.#found === undefined) return undefined;
    const { name, run, peer } = this.#found;
    if (!this.#deps.containers.list().some((each) => each.name === name && each.run === run)) return undefined;
    return `${directText(name, peer)}, and then run Compose's \`down\` and \`up\`.`;
  }

  async check(confined: readonly unknown[]): Promise<void> {
    const { containers, watched, allowedHosts, lookUp } = this.#deps;
    const all = containers
      .list()
      .filter(({ name }) => watched.includes(name))
      .map(({ name, run }) => ({ name, run, peers: containers.peersOf(name) }));
    this.working = all
      .filter(({ peers }) => peers.some(({ isInProject, port }) => isInProject && port !== agentProxyPort))
      .map(({ name }) => name);
    const findDirect = () =>
      all
        .filter(({ name }) => confined.includes(name))
        .flatMap(({ name, run, peers }) => peers.map((peer) => ({ name, run, peer })))
        .find(({ peer }) => this.#isDirect(peer));
    if (findDirect() === undefined) return;
    for (const address of (await Promise.all(allowedHosts.map(lookUp))).flat()) this.#allowed.add(address);
    this.#found = findDirect() ?? this.#found;
  }

  #isDirect({ address, isOpen, isInProject }: Peer): boolean {
    return isOpen && !isInProject && isOutsideHost(address, address, [...this.#allowed]);
  }
}
