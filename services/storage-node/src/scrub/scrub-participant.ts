// A replica's part in a scrub: it captures its state at the leader's index, reports the digest, and obeys the verdict.
// It takes part in one scrub of its group at a time, the one that began last.
//
// Invariant: a verdict affects a replica only if it is about the digest of this very state. A snapshot that replaces
// the state ends the replica's part.
import type { AwakeTime } from "@azimuth/foundation/awake-clock.ts";
import type { Clock } from "@azimuth/foundation/clock.ts";
import type { Logger } from "@azimuth/foundation/logger.ts";
import { probe } from "@azimuth/foundation/probe.ts";
import { nodeOfReplica } from "@azimuth/replication/host-api.ts";
import type { NodeReplicationHost } from "@azimuth/replication/replication-host.ts";
import type { CopySources } from "./copy-sources.ts";
import {
  isSameScrub,
  type ReplicaDigest,
  type ScrubId,
  type ScrubMessage,
  type SendScrubMessage,
  type Verdict,
} from "./scrub-messages.ts";
import type { DigestReader } from "./state-digest.ts";

export interface ParticipantDeps {
  readonly clock: Clock;
  readonly awake: AwakeTime;
  readonly log: Logger;
  readonly host: NodeReplicationHost;
  /** Undefined in a simulation without background scrubs, which would never verify a copy. */
  readonly sources: CopySources | undefined;
  readonly readers: { readonly background: DigestReader; readonly urgent: DigestReader };
  readonly send: SendScrubMessage;
}

interface Session {
  readonly scrub: ScrubId;
  readonly replica: number;
  readonly coordinator: number;
  readonly beganAt: number;
  polledAt: number;
  /** Abandons the digest. It is set once the state is captured. */
  abandon?: () => void;
  result?: ReplicaDigest;
}

/** How long a replica may take to reach the index, and how long a session outlasts its coordinator's last message. */
const sessionTimeoutMs = 10_000;

export class ScrubParticipant {
  readonly #deps: ParticipantDeps;
  readonly #sessionByGroup = new Map<number, Session>();
  /** The unverified copies for which a scrub has already come to a verdict. They stop asking for one. */
  readonly #comparedCopies = new Set<number>();
  /** The sides of each group whose last verdict was "undecided". */
  readonly sidesByGroup = new Map<number, readonly (readonly number[])[]>();

  constructor(deps: ParticipantDeps) {
    this.#deps = deps;
  }

  begin(coordinator: number, { group, index, id, replica, isUrgent }: ScrubMessage & { kind: "begin" }): void {
    const { clock, host, readers, sources } = this.#deps;
    const scrub = { group, index, id };
    if (this.#sessionOf(scrub) !== undefined || host.status(group)?.replica !== replica) {
      return this.#report(coordinator, scrub, replica);
    }
    this.#end(group);
    const session: Session = { scrub, replica, coordinator, beganAt: clock.now(), polledAt: clock.now() };
    this.#sessionByGroup.set(group, session);
    this.#report(coordinator, scrub, replica);
    host.capture(scrub, (state) => {
      if (this.#sessionByGroup.get(group) !== session) return state?.reader.close();
      if (state === undefined) return this.#giveUp(session);
      session.abandon = (isUrgent ? readers.urgent : readers.background).digest(group, state, (digest) => {
        session.result = { replica, ...digest, copiedFrom: sources?.of(group) ?? 0 };
        this.#report(coordinator, scrub, replica);
      });
    });
  }

  poll(coordinator: number, { group, index, id, replica }: ScrubMessage & { kind: "poll" }): void {
    const scrub = { group, index, id };
    const session = this.#sessionOf(scrub);
    if (session !== undefined) session.polledAt = this.#deps.clock.now();
    this.#report(coordinator, scrub, replica);
  }

  obey(scrub: ScrubId, verdict: Verdict): void {
    const { host, log, sources } = this.#deps;
    const { group } = scrub;
    const session = this.#sessionOf(scrub);
    if (session === undefined) return;
    this.#end(group);
    const { result } = session;
    if (result === undefined || host.status(group)?.replica !== result.replica) return;
    if (verdict.outcome === "incomplete") return;
    if (result.copiedFrom !== 0) this.#comparedCopies.add(group);
    if (verdict.outcome === "equal") {
      sources?.set(group, 0);
      this.sidesByGroup.delete(group);
    } else if (verdict.outcome === "undecided") {
      probe("a scrub could not tell which replica is damaged");
      if (!this.sidesByGroup.has(group)) log.error("the replicas differ without a clear majority", { group });
      this.sidesByGroup.set(group, verdict.sides);
    } else if (verdict.replica === result.replica && verdict.digest === result.digest) {
      probe("a scrub closed a damaged replica");
      host.quarantine(group, verdict.reason);
    }
  }

  /** Called before a snapshot from another node replaces the replica's state. */
  noteSnapshot(group: number, source: number): void {
    this.#end(group);
    this.#comparedCopies.delete(group);
    this.#deps.sources?.set(group, source);
  }

  /** Called when a split has given part of a replica's data, and so its doubts, to a new replica. */
  noteSplit({ parent, child }: { readonly parent: number; readonly child: number }): void {
    const { sources } = this.#deps;
    const sides = this.sidesByGroup.get(parent);
    if (sides !== undefined) this.sidesByGroup.set(child, sides);
    sources?.set(child, sources.of(parent));
  }

  /** Ends the sessions that have timed out, and asks for the scrubs that should not wait for their turn. */
  tick(): void {
    const { awake, host, sources, send } = this.#deps;
    for (const session of [...this.#sessionByGroup.values()]) {
      const activeAt = session.abandon === undefined ? session.beganAt : session.polledAt;
      if (awake.since(activeAt) > sessionTimeoutMs) this.#giveUp(session);
    }
    const doubted = new Set([...(sources?.groups() ?? []), ...this.sidesByGroup.keys()]);
    if (doubted.size === 0) return;
    const present = new Set(host.groups());
    for (const group of doubted) {
      const status = host.status(group);
      if (!present.has(group)) this.#forget(group);
      else if (status?.initialised !== true || status.leader === 0) continue;
      else if (this.sidesByGroup.has(group) || !this.#comparedCopies.has(group)) {
        send(nodeOfReplica(status.leader), { kind: "request", group });
      }
    }
  }

  stop(): void {
    for (const group of [...this.#sessionByGroup.keys()]) this.#end(group);
  }

  #forget(group: number): void {
    this.#deps.sources?.set(group, 0);
    this.#comparedCopies.delete(group);
    this.sidesByGroup.delete(group);
  }

  #sessionOf(scrub: ScrubId): Session | undefined {
    const session = this.#sessionByGroup.get(scrub.group);
    return session !== undefined && isSameScrub(session.scrub, scrub) ? session : undefined;
  }

  #report(coordinator: number, scrub: ScrubId, replica: number): void {
    const session = this.#sessionOf(scrub);
    const progress =
      session?.result === undefined
        ? ({ state: session === undefined ? "missed" : "working", replica } as const)
        : ({ state: "done", ...session.result } as const);
    this.#deps.send(coordinator, { kind: "report", ...scrub, ...progress });
  }

  #giveUp({ coordinator, scrub, replica }: Session): void {
    this.#end(scrub.group);
    this.#report(coordinator, scrub, replica);
  }

  #end(group: number): void {
    this.#sessionByGroup.get(group)?.abandon?.();
    this.#sessionByGroup.delete(group);
  }
}
