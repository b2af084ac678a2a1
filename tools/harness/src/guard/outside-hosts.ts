// A search or a drill repeats a program's calls, so the guard then refuses hosts outside the private networks. This
// file decides what such a refusal means. A host is tolerated if the program has worked without it and without faults,
// as it does without its telemetry. The refusal of any other host may have caused a failure, which is then no finding.
import { shortListText } from "@azimuth/foundation/text/words.ts";

const namesMax = 10;

export class OutsideHosts {
  readonly #sources = new Set<() => readonly string[]>();
  readonly #all = new Set<string>();
  readonly #tolerated = new Set<string>();
  readonly #suspects = new Set<string>();

  /** `take` returns the hosts that were refused since its last call. The result calls it a last time. */
  watch(take: () => readonly string[]): () => void {
    this.#sources.add(take);
    return () => {
      this.#read();
      this.#sources.delete(take);
    };
  }

  get all(): readonly string[] {
    this.#read();
    return [...this.#all];
  }

  /** The refused hosts that are not tolerated. */
  get suspects(): readonly string[] {
    this.#read();
    return [...this.#suspects];
  }

  /** Returns the suspects, which then do not concern the next drill. */
  takeSuspects(): readonly string[] {
    const { suspects } = this;
    this.#suspects.clear();
    return suspects;
  }

  /** Notes that the program has worked without faults, and without the suspects. */
  tolerate(): void {
    for (const host of this.takeSuspects()) this.#tolerated.add(host);
  }

  #read(): void {
    for (const host of [...this.#sources].flatMap((take) => take())) {
      this.#all.add(host);
      if (!this.#tolerated.has(host)) this.#suspects.add(host);
    }
  }
}

export function outsideText(hosts: readonly string[]): string {
  return (
    `Azimuth repeats the program's calls, so it refused its connections to ${shortListText(hosts, namesMax)}. If the ` +
    "program needs a host, use a local substitute, or list the host in AZIMUTH_ALLOW_HOSTS."
  );
}

/** The remote end of a connection that has passed neither the proxy nor a hook. */
export interface DirectConnection {
  readonly address: string;
  readonly port: number;
}

/** The last sentence has no full stop, so that a caller can add a step. */
export function directText(program: string, { address, port }: DirectConnection): string {
  return (
    `${program} has connected to the outside host ${address}, port ${port}, without the proxy. Azimuth cannot ` +
    "refuse that, so it does not repeat the program's calls. Use a local substitute, or list the host or * in " +
    "AZIMUTH_ALLOW_HOSTS"
  );
}

/** The reason for the lack of a verdict. The same result also has `outsideText`. */
export const refusalDoubtText = "A connection to an outside host was refused, which may have caused a failure.";
