// Sends each process of this host the list of the faults that strike it: POST /faults with the whole list, each fault
// with the rest of its time. Each process itself breaks its connections, disk or clock, so this needs neither root nor
// containers. A process that hangs is told when it answers again, and one that is started finds the list in its
// environment.
import type { Clock, Timer } from "@azimuth/foundation/clock.ts";
import type { ToldFault } from "@azimuth/faults/active-faults.ts";
import type { FetchJson } from "@azimuth/operator/http.ts";

export interface Telling {
  /** Resolves when the process was told, or could not be told at once. */
  tell(name: string): Promise<void>;
}

export interface TellingDeps {
  readonly clock: Clock;
  readonly fetchJson: FetchJson;
  /** host:port of a process's pages; undefined while it does not run, and for one that has none. */
  readonly pagesOf: (name: string) => string | undefined;
  readonly faultsOf: (name: string) => readonly ToldFault[];
}

const tellLimitMs = 1_000;
/** No command waits for a repetition, and a busy process hears nothing unless its TLS handshake ends in time. */
const repeatLimitMs = 15_000;
const retryMs = 500;

/** Attempts to tell one process that are under way together. */
interface Round {
  begun: number;
  ended: number;
}

export function createTelling({ clock, fetchJson, pagesOf, faultsOf }: TellingDeps): Telling {
  const retries = new Map<string, Timer>();
  const roundByName = new Map<string, Round>();

  const tell = async (name: string, timeoutMs: number): Promise<void> => {
    retries.get(name)?.cancel();
    const pages = pagesOf(name);
    if (pages === undefined) return;
    const round = roundByName.get(name) ?? { begun: 0, ended: 0 };
    roundByName.set(name, round);
    round.begun++;
    const body = { faults: faultsOf(name) };
    const result = await fetchJson(`http://${pages}/faults`, { method: "POST", body, timeoutMs });
    if (++round.ended < round.begun) return;
    roundByName.delete(name);
    // Of several attempts, the one with an older list may have arrived last.
    const isTold = round.begun === 1 && result.kind === "reply" && result.status === 200;
    if (!isTold) retries.set(name, clock.after(retryMs, () => void tell(name, repeatLimitMs)));
  };
  return { tell: (name) => tell(name, tellLimitMs) };
}
