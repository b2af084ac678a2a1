// Receives a Raft group's state from its leader, on a replica that is new or too far behind for the log, and makes it
// this replica's own.
//
//   header → empty the log (synced) → delete the state's key ranges → continue
//   chunks → ordinary batches → continue
//   last   → applied record, flush → step the `snapshot` message: Raft makes it the log's start → load → installed
//
// Why the log is emptied first: from here on the engine holds neither the old state nor the new one, and a crash must
// leave a replica that knows it has nothing. Term and vote stay. Forgetting entries is safe: the snapshot's last entry
// is committed and this replica's log does not contain it, so a quorum without this replica holds it, and with it
// everything committed before. Entries that this replica had beyond it were never committed. Nor can its vote elect a
// candidate that lacks the entry, since every majority has a member of that quorum, which rejects it. A crash in
// between leaves an empty replica that gets another snapshot.
//
// A transfer continues across elections, and other leaders' snapshots are rejected while it advances.
import { assert } from "@azimuth/foundation/assert.ts";
import type { Job } from "@azimuth/foundation/background/scheduler.ts";
import { probe } from "@azimuth/foundation/probe.ts";
import { blankMessage } from "@azimuth/raft/core.ts";
import { Raft } from "@azimuth/raft/raft.ts";
import type { Message, SnapshotMeta } from "@azimuth/raft/types.ts";
import type { SnapshotChunkMessage, SnapshotReplyMessage } from "@azimuth/rpc/messages.ts";
import type { WriteOperation } from "@azimuth/storage/engine.ts";
import { appliedKey, encodeAppliedState } from "@azimuth/storage/keys/applied-key.ts";
import { emptyConfig } from "@azimuth/raft/membership/configuration.ts";
import type { AppendPipeline } from "./append-pipeline.ts";
import type { ApplyPipeline } from "./apply-pipeline.ts";
import type { Flusher } from "./flusher.ts";
import type { Group } from "./group.ts";
import { raftOptionsOf } from "./group-lifecycle.ts";
import { nodeOfReplica, type Healing } from "./host-api.ts";
import type { HostContext } from "./host-context.ts";
import { isPlausible } from "./plausible.ts";
import { checksumOf, decodeSnapshotHeader } from "./snapshot-codec.ts";
import { SnapshotProgress, snapshotWindowBytesOf } from "./healing/snapshot-progress.ts";

/** The pause that a live sender may make between two chunks, because all its transfers share one rate limit. */
const chunkGapMsMax = 1000;

interface Receiving {
  readonly group: Group;
  readonly job: Job;
  readonly header: SnapshotChunkMessage;
  readonly meta: SnapshotMeta;
  nextSequence: number;
  acknowledged: number;
  readonly expectedBytes: number;
  readonly progress: SnapshotProgress;
  /** Whether everything is written and flushed, and Raft was asked to make it the log's start. */
  installing: boolean;
}

export interface ReceiverParts {
  readonly appends: AppendPipeline;
  readonly applies: ApplyPipeline;
  readonly flusher: Flusher;
  /** Hands out everything Raft has ready, so that nothing of it is left when Raft is replaced. */
  drain(group: Group): void;
  load(group: Group, loaded: () => void): void;
}

export class SnapshotReceiver {
  readonly #context: HostContext;
  readonly #parts: ReceiverParts;
  readonly #byGroup = new Map<number, Receiving>();

  constructor(context: HostContext, parts: ReceiverParts) {
    this.#context = context;
    this.#parts = parts;
    const { background, limits } = context;
    background.setLimits("snapshot-receive", { bytesMax: limits.snapshotReceivesMax * snapshotWindowBytesOf(limits) });
  }

  get active(): number {
    return this.#byGroup.size;
  }

  chunk(message: SnapshotChunkMessage): void {
    const group = this.#context.groups.get(message.group);
    if (group === undefined || group.replica !== message.to) return this.#reply(message, "refused");
    this.#context.wake(group);
    if (message.sequence === 0) return this.#header(group, message);
    const receiving = this.#byGroup.get(group.id);
    if (receiving === undefined || receiving.header.stream !== message.stream || receiving.header.from !== message.from)
      return this.#reply(message, "refused");
    this.#content(receiving, message);
  }

  /** Aborts transfers that have stalled or whose sender's node is down. */
  sweep(nodeGone?: number): void {
    for (const receiving of [...this.#byGroup.values()]) {
      if (receiving.installing || receiving.group.resetting) continue;
      const gone = nodeOfReplica(receiving.header.from) === nodeGone;
      if (receiving.progress.hasStalled(this.#context.limits.snapshotTimeoutMs, gone)) this.#abort(receiving);
    }
  }

  healingOf(group: Group): Healing | undefined {
    const receiving = this.#byGroup.get(group.id);
    return receiving?.progress.status(receiving.expectedBytes);
  }

  forget(group: Group): void {
    this.#byGroup.get(group.id)?.job.end();
    this.#byGroup.delete(group.id);
  }

  #header(group: Group, message: SnapshotChunkMessage): void {
    const earlier = this.#byGroup.get(group.id);
    if (earlier !== undefined) {
      if (group.resetting || !this.#mayReplace(earlier, message)) return this.#reply(message, "refused");
      this.#abort(earlier);
    }
    const { background, limits } = this.#context;
    const full = !background.hasRoom("snapshot-receive", snapshotWindowBytesOf(limits));
    if (full || group.resetting || group.loading || message.meta === undefined) {
      return this.#reply(message, "refused");
    }
    this.#parts.drain(group);
    const { raft } = group;
    const header = decodeSnapshotHeader(message.meta);
    if (header === undefined) return this.#reply(message, "refused");
    const { extent, bytes: expectedBytes = 0, firstIndex = Infinity, ...meta } = header;
    // A leader that has not applied all of its log may offer a state that overlaps a range that another group now owns.
    if (!group.machine.mayReceive(extent)) return this.#reply(message, "refused");
    if (!isPlausible(nodeOfReplica(message.from), snapshotMessage(message, meta), raft)) {
      return this.#reply(message, "refused");
    }
    if (message.term < raft.term) return this.#reply(message, "refused");
    if (raft.lastIndex >= meta.index) {
      const isCommitted = meta.index <= raft.committed;
      // Entries that are being stored cannot be checked yet; the sender retries.
      if (!isCommitted && group.storing > 0) return this.#reply(message, "refused");
      if (isCommitted || group.log.term(meta.index) === meta.term) {
        // The log has the entry, but the leader did not know that, or this replica did not know that it is committed.
        // No state needs to be sent. Raft notifies the leader; after a mere rejection it would offer the same snapshot
        // forever.
        raft.step(snapshotMessage(message, meta));
        this.#context.touch(group);
        return this.#reply(message, "installed");
      }
    }
    if (group.initialised && raft.committed + 1 >= firstIndex) {
      // The leader's log continues this one, but it did not know that. Raft responds to this with its commit index.
      raft.step({ ...blankMessage, type: "append", from: message.from, to: message.to, term: message.term });
      this.#context.touch(group);
      return this.#reply(message, "refused");
    }
    const job = background.start({ kind: "snapshot-receive", group: group.id });
    job.reserve(snapshotWindowBytesOf(limits), () => {});
    const receiving: Receiving = {
      group,
      job,
      header: message,
      meta,
      nextSequence: 1,
      acknowledged: 0,
      expectedBytes,
      progress: new SnapshotProgress(this.#context.awake),
      installing: false,
    };
    this.#context.observer?.lacks(group, meta.index, "snapshot");
    this.#context.listener?.receiving(group.id, nodeOfReplica(message.from));
    this.#byGroup.set(group.id, receiving);
    this.#emptyLog(receiving);
  }

  /** A transfer gives way if its sender has begun another, or has been silent for longer than it is worth. */
  #mayReplace({ installing, header, progress }: Receiving, message: SnapshotChunkMessage): boolean {
    const worthMs = Math.min(Math.max(progress.activeMs, chunkGapMsMax), this.#context.limits.snapshotTimeoutMs);
    return !installing && (message.from === header.from || progress.silentMs > worthMs);
  }

  #emptyLog(receiving: Receiving): void {
    const { group } = receiving;
    group.incarnation++;
    group.resetting = true;
    group.notifyWatcher();
    group.receiving = true;
    group.indexAfterCopy = receiving.meta.index + 1;
    this.#parts.applies.forget(group);
    group.heldHardState = undefined;
    group.waiters.abandon();
    group.reads.dropAll(0);
    const hardState = { term: group.hardState.term, vote: group.hardState.vote, commit: 0 };
    this.#parts.appends.add({ group: group.id, reset: true, hardState }, () => {
      if (group.closed) return;
      const log = this.#context.logStore.group(group.id);
      assert(log !== undefined, `group ${group.id} vanished from the log`);
      group.log = log;
      group.hardState = hardState;
      group.raft = new Raft(raftOptionsOf(this.#context, group.replica, group.id), log, {
        hardState,
        config: emptyConfig,
        applied: 0,
      });
      group.restartFrom({ index: 0, term: 0, config: emptyConfig });
      this.#context.membersChanged();
      group.storedCommit = 0;
      group.durableApplied = 0;
      group.storing = 0;
      group.resetting = false;
      group.role = "follower";
      group.leader = 0;
      group.readyTerm = 0;
      group.machine.roleChanged("follower", 0, group.raft.term);
      this.#context.touch(group);
      this.#emptyRanges(receiving);
    });
    this.#parts.appends.kick();
  }

  #emptyRanges(receiving: Receiving): void {
    const { group, header } = receiving;
    const { engine } = this.#context;
    // An earlier transfer's in-flight writes reached the engine before this one, so they are visible after it.
    engine.write([{ kind: "delete", key: appliedKey(group.id) }], () => {
      if (!this.#isCurrent(receiving)) return;
      group.machine.remainsIn(engine, (ranges) => {
        if (!this.#isCurrent(receiving)) return;
        engine.write(
          ranges.map((range): WriteOperation => ({ kind: "delete-range", ...range })),
          () => {
            if (this.#isCurrent(receiving)) this.#reply(header, "continue");
          },
        );
      });
    });
  }

  #content(receiving: Receiving, message: SnapshotChunkMessage): void {
    const { group, meta } = receiving;
    // The sender repeats all chunks after the last acknowledged one.
    if (message.sequence !== receiving.nextSequence || receiving.installing) {
      return this.#reply({ ...message, sequence: receiving.acknowledged }, "continue");
    }
    if (checksumOf(message.pairs) !== message.checksum) {
      this.#abort(receiving);
      return this.#reply(message, "refused");
    }
    receiving.nextSequence++;
    const isDeclared = message.pairs.length === 0 && !message.last;
    let bytes = isDeclared ? this.#context.limits.snapshotChunkBytes : 0;
    for (const { value } of message.pairs) bytes += value.length;
    receiving.progress.advance(bytes);
    this.#context.counters.snapshotBytesReceived += bytes;
    const operations: WriteOperation[] = message.pairs.map(({ key, value }) => ({ kind: "put", key, value }));
    if (message.last) {
      receiving.installing = true;
      operations.push({ kind: "put", key: appliedKey(group.id), value: encodeAppliedState(meta) });
    }
    this.#context.engine.write(operations, () => {
      if (!this.#isCurrent(receiving)) return;
      if (!message.last) {
        receiving.acknowledged = message.sequence;
        return this.#reply(message, "continue");
      }
      this.#parts.flusher.flush(() => {
        if (this.#isCurrent(receiving)) this.#install(receiving);
      });
    });
  }

  #install({ group, header, meta }: Receiving): void {
    if (group.raft.term > header.term) group.raft.restoreSnapshot(meta);
    else group.raft.step(snapshotMessage(header, meta));
    this.#context.touch(group);
  }

  /** Completes the installation, once Raft's new start of the log is durable. */
  stored(group: Group, meta: SnapshotMeta): void {
    const receiving = this.#byGroup.get(group.id);
    assert(receiving?.installing && receiving.meta.index === meta.index, `group ${group.id} received no such snapshot`);
    this.forget(group);
    probe("a snapshot was installed");
    group.restartFrom({ index: meta.index, term: meta.term, config: meta.config });
    this.#context.membersChanged();
    group.durableApplied = meta.index;
    group.receiving = false;
    this.#context.counters.snapshotsReceived++;
    this.#parts.load(group, () =>
      this.#reply({ ...receiving.header, sequence: receiving.nextSequence - 1 }, "installed"),
    );
  }

  #abort(receiving: Receiving): void {
    probe("a snapshot was not received to its end");
    receiving.group.receiving = false;
    receiving.group.indexAfterCopy = 0;
    this.forget(receiving.group);
    this.#context.log.info("incoming snapshot aborted", {
      group: receiving.group.id,
      from: receiving.header.from,
      chunks: receiving.nextSequence,
    });
  }

  #isCurrent(receiving: Receiving): boolean {
    return !receiving.group.closed && this.#byGroup.get(receiving.group.id) === receiving;
  }

  #reply(message: SnapshotChunkMessage, status: SnapshotReplyMessage["status"]): void {
    this.#context.send(nodeOfReplica(message.from), {
      kind: "snapshot-reply",
      group: message.group,
      from: message.to,
      to: message.from,
      stream: message.stream,
      sequence: message.sequence,
      status,
    });
  }
}

function snapshotMessage({ from, to, term }: SnapshotChunkMessage, snapshot: SnapshotMeta): Message {
  return { ...blankMessage, type: "snapshot", from, to, term, snapshot };
}
