// Delivers one command from a router or a storage node to the replica that can carry it out, and returns the outcome.
// The sender finds that replica by the cluster map and by the nodes' answers: a hint to the leader, a stale epoch, a
// broken connection. Until the deadline it tries again, so that a client sees a failover as latency and not as an
// error. A write keeps its request token over all attempts, and every attempt after the first says so: the partition
// then looks for an earlier one's record before deciding.
//
// A command for an item goes to the partition that holds the item's token, whichever that is at each attempt. A batch
// of changes for an index was sorted by partition, so it is for one partition with the range it has now: when that
// has changed the batch ends, and its sender sorts it anew.
import { buggify } from "@azimuth/foundation/buggify.ts";
import type { Clock } from "@azimuth/foundation/clock.ts";
import type { Random } from "@azimuth/foundation/random.ts";
import { probe } from "@azimuth/foundation/probe.ts";
import type {
  Outcome,
  PointReadCommand,
  RangeReadCommand,
  StreamReadCommand,
  WriteCommand,
} from "@azimuth/operations/operation.ts";
import { nodeOfReplica } from "@azimuth/replication/host-api.ts";
import { decodeBody, encodeBody } from "@azimuth/rpc/body-codec.ts";
import type { Plain } from "@azimuth/rpc/messages.ts";
import type { Timeouts, Requester, RequestResult } from "@azimuth/rpc/requests.ts";
import type { PartitionRecord } from "../map/cluster-map.ts";
import type { SplitTold } from "../map/halves.ts";
import type { MapFollower } from "../map/map-follower.ts";
import { RetryCauses } from "./retry-causes.ts";

export interface DispatchContext {
  /** The request id of the log lines. */
  readonly trace: string;
  /** Clock time (Clock.now) after which no attempt is begun or waited for. */
  readonly deadline: number;
  /** 16 bytes, for writes. */
  readonly requestToken: Uint8Array;
  /** Above 0 when the client itself has tried before. */
  readonly firstAttempt: number;
  /** An eventually consistent read goes to the leader as long as there may be one, to show every answered write. */
  readonly prefersLeader?: boolean;
  /** An eventually consistent read that computes for a while: a replica that is busy with it is waited for. */
  readonly takesLong?: boolean;
  /** Is told each time the command has to wait for something else than an answer, such as a leader. */
  readonly onRetry?: () => void;
}

/** Which replica of which partition an answer came from. */
export interface AnsweringReplica {
  readonly node: string;
  readonly partition: number;
  readonly replica: number;
  /** It was the partition's leader, or took itself for it. */
  readonly leads: boolean;
}

export type DispatchResult =
  | {
      readonly kind: "ok";
      readonly outcome: Outcome;
      /** Undefined: no replica was asked. */
      readonly answeredBy: AnsweringReplica | undefined;
      /**
       * Last token of the partition that answered, as it was then: a split may have moved the map on since. Undefined
       * when the router refused the command itself.
       */
      readonly lastToken: string | undefined;
    }
  /** The table or its partition is no more; of a batch also: its partition has another range by now. */
  | { readonly kind: "gone" }
  /** A write may or may not have happened. `reason` says what kept it from being told (retry-causes.ts). */
  | { readonly kind: "unknown"; readonly reason: string }
  /** Nothing was done: no replica could answer in time. */
  | { readonly kind: "unavailable"; readonly reason: string };

export interface DispatchDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly requester: Requester;
  /** Learns of splits from the replicas' answers, before group 0 has them recorded. */
  readonly follower: MapFollower;
  readonly zone: string;
  /** A node that could not be reached just now: others are asked first. Absent: not known of any. */
  isSilent?(name: string): boolean;
  /** Names of all nodes that do not answer at present, for the reason of a failure. */
  outOfReach?(): readonly string[];
  refreshMap(done: () => void): void;
}

export interface Dispatcher {
  write(command: WriteCommand, context: DispatchContext, done: (result: DispatchResult) => void): void;
  /** `token` picks the partition: of the item's key, or any within the range read. */
  read(
    command: PointReadCommand | RangeReadCommand | StreamReadCommand,
    token: string,
    context: DispatchContext,
    done: (result: DispatchResult) => void,
  ): void;
}

export interface BatchDispatcher extends Dispatcher {
  /** To the leader of one partition. The pauses between attempts are equal, and nothing is drawn by chance. */
  batch(batch: Batch, deadline: number, done: (result: DispatchResult) => void): void;
}

/** What can be repeated at will and is for one partition only. */
export interface Batch {
  readonly partition: number;
  readonly method: string;
  readonly body: Uint8Array;
}

/**
 * For a leader that says nothing, and for one that is busy: that one has its time beyond the deadline, too, for what it
 * has begun is sooner done than done again. Another replica is asked sooner.
 */
const attemptTimeouts = { silenceMs: 1000, mostMs: 3000 };
const staleReadTimeoutMs = 300;
/** How long an eventually consistent read looks for the leader before any replica will do. */
const leaderSoughtMs = 2500;
/** A batch is not held up by a busy leader: its sender has others to serve. */
const batchTimeoutMs = 1000;
const pauseMs = 20;
/** Hints and other quick corrections followed without a pause. */
const quickCorrectionsMax = 3;

export function createDispatcher(deps: DispatchDeps): BatchDispatcher {
  const leaderByPartition = new Map<number, number>();
  return {
    write(command, context, done) {
      const body = encodeBody(command as unknown as Plain);
      const { tableId, position } = command;
      new Delivery(
        deps,
        leaderByPartition,
        { method: "write", body, address: { tableId, token: position.token }, atLeader: true },
        context,
        done,
      ).attempt();
    },
    read(command, token, context, done) {
      const body = encodeBody(command as unknown as Plain);
      const { tableId, consistent: atLeader } = command;
      new Delivery(
        deps,
        leaderByPartition,
        { method: "read", body, address: { tableId, token, isStream: command.kind === "stream-read" }, atLeader },
        context,
        done,
      ).attempt();
    },
    batch({ partition, method, body }, deadline, done) {
      const context = { trace: "", deadline, requestToken: noToken, firstAttempt: 0 };
      const parcel = { method, body, address: { partition }, atLeader: true };
      new Delivery(deps, leaderByPartition, parcel, context, done).attempt();
    },
  };
}

/** Of an eventually consistent read that only the leader may answer. */
export const leaderReadMethod = "read-at-leader";
const noToken = new Uint8Array(0);

type Response = Extract<RequestResult, { kind: "response" }>;

type Address =
  /** Of an item: the partition that holds it. Of a deleted table only the streams may be there still. */
  | { readonly tableId: number; readonly token: string; readonly isStream?: boolean }
  /** Of a batch. */
  | { readonly partition: number };

interface Parcel {
  readonly method: string;
  readonly body: Uint8Array;
  readonly address: Address;
  /** Only the leader may answer; otherwise any replica, the own zone's first. */
  readonly atLeader: boolean;
}

/** One command on its way, over all its attempts. */
class Delivery {
  readonly #deps: DispatchDeps;
  readonly #leaders: Map<number, number>;
  readonly #parcel: Parcel;
  readonly #context: DispatchContext;
  readonly #done: (result: DispatchResult) => void;
  readonly #retryCauses: RetryCauses;
  readonly #isBatch: boolean;
  #attempts = 0;
  #corrections = 0;
  #turn = 0;
  #refreshes = 0;
  #mayHaveHappened = false;
  readonly #began: number;
  /** Of the attempt under way: only the leader may answer. */
  #atLeader = false;

  constructor(
    deps: DispatchDeps,
    leaders: Map<number, number>,
    parcel: Parcel,
    context: DispatchContext,
    done: (result: DispatchResult) => void,
  ) {
    this.#deps = deps;
    this.#leaders = leaders;
    this.#parcel = parcel;
    this.#context = context;
    this.#done = done;
    this.#retryCauses = new RetryCauses(deps.outOfReach);
    this.#isBatch = "partition" in parcel.address;
    this.#began = deps.clock.now();
  }

  attempt = (): void => {
    const { clock, follower } = this.#deps;
    const remaining = this.#context.deadline - clock.now();
    if (remaining <= 0) return this.#giveUp();
    const partition = this.#find();
    if (partition === undefined) return this.#isBatch ? this.#done({ kind: "gone" }) : this.#refreshThenRetry();
    if (!this.#isBatch && buggify("a router forgets who leads")) this.#leaders.delete(partition.partition);
    this.#atLeader = this.#parcel.atLeader || this.#isLeaderSought(partition);
    const node = this.#atLeader ? this.#leaderGuess(partition) : this.#nearestReplica(partition);
    const name = follower.node(node)?.name;
    if (name === undefined) {
      // The node was forgotten with its lost disk: what is remembered of the leader must not lead there again.
      this.#leaders.delete(partition.partition);
      this.#turn++;
      return this.#refreshThenRetry();
    }
    this.#send(partition, node, name, remaining);
  };

  #find(): PartitionRecord | undefined {
    const { follower } = this.#deps;
    const { address } = this.#parcel;
    if ("partition" in address) return follower.group(address.partition);
    const { tableId, token, isStream = false } = address;
    if (!isStream && follower.table(tableId)?.formerName !== undefined) return undefined;
    return follower.partitionFor(tableId, token);
  }

  #send(partition: PartitionRecord, node: number, name: string, remainingMs: number): void {
    const { trace, requestToken, firstAttempt } = this.#context;
    const request = {
      method: this.#atLeader && !this.#parcel.atLeader ? leaderReadMethod : this.#parcel.method,
      group: partition.partition,
      epoch: partition.epoch,
      trace,
      requestToken,
      attempt: firstAttempt + this.#attempts,
      body: this.#parcel.body,
    };
    this.#deps.requester.request(name, request, this.#timeout(remainingMs), (result) => {
      if (result.kind !== "response") {
        this.#retryCauses.noteSilence(name, result);
        return this.#lost(partition);
      }
      this.#answered(partition, node, name, result);
    });
  }

  #timeout(remainingMs: number): number | Timeouts {
    if (this.#isBatch) return Math.min(remainingMs, batchTimeoutMs);
    const { silenceMs, mostMs } = attemptTimeouts;
    if (!this.#atLeader) {
      const ownSilenceMs = Math.min(remainingMs, staleReadTimeoutMs);
      return this.#context.takesLong === true ? { silenceMs: ownSilenceMs, mostMs } : ownSilenceMs;
    }
    return { silenceMs: Math.min(remainingMs, silenceMs), mostMs };
  }

  #answered(partition: PartitionRecord, node: number, name: string, response: Response): void {
    const { body, replica, leads } = response;
    switch (response.status) {
      case "ok":
        if (!this.#isBatch && buggify("an answer is thrown away")) return this.#lost(partition);
        if (this.#atLeader) this.#leaders.set(partition.partition, node);
        return this.#done({
          kind: "ok",
          outcome: decodeBody<Outcome>(body),
          answeredBy: { node: name, partition: partition.partition, replica, leads },
          lastToken: partition.lastToken,
        });
      case "not-leader":
        return this.#redirected(partition, node, name, decodeBody<{ leader: number }>(body).leader);
      case "wrong-epoch":
        return this.#rangeChanged(partition, node, body);
      case "unknown-partition":
        this.#retryCauses.note(name, `no replica of partition ${partition.partition} at`);
        return this.#misdirected(partition);
      case "unknown":
        this.#retryCauses.note(name, "leadership lost by");
        return this.#lost(partition);
      case "full":
        // Nor could another leader take it, and room is not made in seconds.
        return this.#end(reasonIn(body) ?? "the disks are full");
      default:
        this.#retryCauses.note(name, `${reasonIn(body) ?? response.status} at`);
        this.#turn++;
        return this.#pauseThenRetry();
    }
  }

  /**
   * A wrong-epoch answer carries the split that caused it, if there was one. The child is likely led from the same
   * node.
   */
  #rangeChanged(partition: PartitionRecord, node: number, body: Uint8Array): void {
    const told = body.length === 0 ? undefined : decodeBody<SplitTold>(body);
    const hasLearned = told !== undefined && this.#deps.follower.learnSplit(partition.partition, told);
    if (hasLearned) {
      probe("a router heard of a split from a replica");
      if (this.#atLeader) this.#leaders.set(told.child, node);
    }
    if (this.#isBatch) return this.#endBatch(hasLearned);
    const now = this.#find();
    const isCorrected = now !== undefined && now.epoch > partition.epoch && ++this.#corrections <= quickCorrectionsMax;
    if (isCorrected) this.attempt();
    else this.#misdirected(partition);
  }

  /** Its sender needs a map by which to sort it anew. */
  #endBatch(hasNewMap: boolean): void {
    if (hasNewMap) this.#done({ kind: "gone" });
    else this.#deps.refreshMap(() => this.#done({ kind: "gone" }));
  }

  #misdirected(partition: PartitionRecord): void {
    this.#turn++;
    this.#leaders.delete(partition.partition);
    this.#refreshThenRetry();
  }

  #redirected(partition: PartitionRecord, from: number, name: string, leader: number): void {
    const leaderName = leader === from ? undefined : this.#deps.follower.node(leader)?.name;
    const belief = leaderName === undefined ? "no leader known to" : `${leaderName} taken for the leader by`;
    this.#retryCauses.note(name, belief);
    // A follower may still believe in a leader that cannot be reached; by the next try it may know better.
    if (leader === 0 || leader === from || this.#isSilent(leader)) {
      if (this.#leaders.get(partition.partition) === from) this.#leaders.delete(partition.partition);
      this.#turn++;
      return this.#pauseThenRetry();
    }
    this.#leaders.set(partition.partition, leader);
    probe("a router was pointed to another leader");
    if (++this.#corrections <= quickCorrectionsMax) return this.attempt();
    this.#pauseThenRetry();
  }

  /** No answer, or the node itself does not know: the attempt may still take effect. */
  #lost(partition: PartitionRecord): void {
    if (this.#parcel.method === "write") this.#mayHaveHappened = true;
    if (!this.#isBatch) this.#attempts++;
    this.#turn++;
    this.#leaders.delete(partition.partition);
    this.#pauseThenRetry();
  }

  #refreshThenRetry(): void {
    if (++this.#refreshes > 2 && this.#find() === undefined) {
      // What is gone may have been there when an attempt of this write was lost.
      if (this.#mayHaveHappened) return this.#done({ kind: "unknown", reason: String(this.#retryCauses) });
      return this.#done({ kind: "gone" });
    }
    this.#deps.refreshMap(() => this.#pauseThenRetry());
  }

  #pauseThenRetry(): void {
    const { clock, random } = this.#deps;
    this.#context.onRetry?.();
    clock.after(this.#isBatch ? pauseMs : pauseMs * (0.5 + random.next()), this.attempt);
  }

  #giveUp(): void {
    if (this.#mayHaveHappened) probe("a router could not tell whether a write happened");
    this.#end(String(this.#retryCauses));
  }

  #end(reason: string): void {
    this.#done({ kind: this.#mayHaveHappened ? "unknown" : "unavailable", reason });
  }

  /** Without a majority of the replicas there is none. */
  #isLeaderSought({ voters }: PartitionRecord): boolean {
    if (this.#context.prefersLeader !== true) return false;
    const heard = voters.filter((replica) => !this.#isSilent(nodeOfReplica(replica)));
    return heard.length * 2 > voters.length && this.#deps.clock.now() - this.#began < leaderSoughtMs;
  }

  #leaderGuess(partition: PartitionRecord): number {
    const known = this.#leaders.get(partition.partition);
    if (known !== undefined && !this.#isSilent(known)) return known;
    const nodes = partition.voters.map(nodeOfReplica);
    const heard = nodes.filter((node) => !this.#isSilent(node));
    const pool = heard.length > 0 ? heard : nodes;
    // Commands for partitions without a known leader start at different nodes, so that they do not all go to one.
    const first = this.#isBatch ? 0 : partition.partition;
    return pool[(this.#turn + first) % pool.length] as number;
  }

  #nearestReplica(partition: PartitionRecord): number {
    const { follower, zone } = this.#deps;
    const distance = (node: number): number =>
      (follower.node(node)?.zone === zone ? 0 : 1) + (this.#isSilent(node) ? 2 : 0);
    const ordered = partition.voters
      .map(nodeOfReplica)
      .sort((left, right) => distance(left) - distance(right));
    return ordered[this.#turn % ordered.length] as number;
  }

  #isSilent(node: number): boolean {
    const name = this.#deps.follower.node(node)?.name;
    return name !== undefined && this.#deps.isSilent?.(name) === true;
  }
}

/** Where a read that goes from partition to partition has come to; undefined when it cannot go on. */
export function partitionEndOf(result: DispatchResult): string | undefined {
  return result.kind === "ok" ? result.lastToken : undefined;
}

/** What a node says of why it cannot answer now. */
export function reasonIn(body: Uint8Array): string | undefined {
  return body.length === 0 ? undefined : decodeBody<{ readonly reason?: string }>(body).reason;
}
