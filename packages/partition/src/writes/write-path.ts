// Executes writes at the leader of a partition. Requests queue up while the keys of the previous batch are read; then
// each is decided (evaluated) in order against the storage engine and the overlay of writes that are not applied yet,
// and proposed immediately, so that writes to one item pipeline without a lock.
//
// The rules (docs/internals/decisions/0008-the-log-carries-effects.md):
// - decide only as a ready leader (one that has applied an entry of its own term), in the term in which the keys were
//   read;
// - a success is returned after its entry is applied;
// - a rejection is returned only when the state it saw is applied and leadership at the time of the decision is
//   confirmed by ReadIndex;
// - a retry (attempt > 0) looks for the idempotency record of an earlier attempt, and its rejection is recorded too, so
//   that an earlier attempt still in flight cannot be applied after the response. A first attempt needs no lookup
//   unless a retry of it was seen before it;
// - while an entry that changes how a global table's writes get their versions is in flight, decide nothing.
import { indexPartitionExceeded } from "@azimuth/capacity/throttling.ts";
import { assert } from "@azimuth/foundation/assert.ts";
import { bytesName } from "@azimuth/foundation/bytes.ts";
import { probe } from "@azimuth/foundation/probe.ts";
import type { Span } from "@azimuth/foundation/tracing/tracer.ts";
import type { TableDefinition } from "@azimuth/model/table.ts";
import type { Outcome, WriteCommand } from "@azimuth/operations/operation.ts";
import { isApplyItem } from "@azimuth/operations/replication/item-commands.ts";
import { isUpdateReplication } from "@azimuth/operations/replication/partition-commands.ts";
import { isImportWrite } from "@azimuth/operations/transfers/import-write.ts";
import { holds } from "@azimuth/placement/boundary.ts";
import { nodeOfReplica, type ProposalResult } from "@azimuth/replication/host-api.ts";
import { decodeBody, encodeBody } from "@azimuth/rpc/body-codec.ts";
import type { Plain } from "@azimuth/rpc/messages.ts";
import { isKeyOfTable } from "@azimuth/storage/keys/item-key.ts";
import { isLockKey } from "@azimuth/storage/keys/lock-key.ts";
import { versionKey } from "@azimuth/storage/keys/version-key.ts";
import type { ArchiveWork } from "../archiving/archive-work.ts";
import { mustWaitForTime, timestampNow } from "../archiving/timestamp-now.ts";
import type { PartitionDeps } from "../deps.ts";
import { encodeEntry } from "../entry-codec.ts";
import { isExclusive, type GlobalWork } from "../global/global-work.ts";
import { arrivingWrite, bypassesJournal, hasJournalReply, replicationUpdate } from "../global/global-writes.ts";
import { withNewVersion } from "../global/item-versions.ts";
import { clockPollMs, queuedChangesMax, queuedChangesOfRetriesMax, writesInFlightMax } from "../limits.ts";
import { askAncestors, findRecord, isFindRecord } from "./ancestor-records.ts";
import { importBesideClients, importWrite } from "./import-write.ts";
import { Overlay } from "./overlay.ts";
import { ProposalWindow } from "./proposal-window.ts";
import type { ReplicaState } from "../replica-state.ts";
import type { PartitionReply, WriteRequest } from "../requests.ts";
import { changedItem, changeOf } from "../streams/item-change.ts";
import { openShard } from "../streams/stream-state.ts";
import type { StreamWork } from "../streams/stream-work.ts";
import { clientWrite } from "./client-write.ts";
import { isTransactionCommand, transactionWrite } from "../transactions/transaction-writes.ts";
import { beginsWithin, recordKey } from "./record-places.ts";
import { isNothing, type Lookup, type TaskDecision, type WriteTask } from "./write-task.ts";

export interface WritePath {
  submit(request: WriteRequest<WriteCommand>, done: (reply: PartitionReply) => void): void;
  /** Submits an internal task rather than a client's write. */
  submitTask(task: WriteTask, done: (reply: PartitionReply) => void): void;
  appliedThrough(index: number): void;
  /**
   * Holds back undecided writes, for a split. `quiet` runs whenever no earlier write is in flight, which may be several
   * times, because tasks with `passesSeal` still run.
   */
  seal(quiet: () => void): void;
  unseal(): void;
  readonly isSealed: boolean;
  /** Whether a stream, an archive or another region needs each change of an item in an entry of its own. */
  readonly recordsChanges: boolean;
  leadershipLost(): void;
  leaderReady(): void;
  /** Notes that the state was loaded from disk or a snapshot. */
  stateReplaced(): void;
}

interface Pending {
  readonly task: WriteTask;
  /** Idempotency records to look for, newest generation first; empty when none is needed. */
  recordKeys: readonly Uint8Array[];
  /** Whether its record may be with the partition's ancestors, which have not been asked yet. */
  mayPrecedeSplit: boolean;
  readonly queuedAt: number;
  readonly deadline: number;
  readonly done: (reply: PartitionReply) => void;
  /** For a traced request: its span, the span that ends with its decision, and the key of its item. */
  readonly trace: { readonly span: Span; readonly deciding: Span; readonly key: Uint8Array } | undefined;
}

/** The backpressure error for a table whose indexes have fallen behind. */
const throttled: Outcome = { refused: { type: "ThrottlingException", message: indexPartitionExceeded } };

export function createWritePath(deps: PartitionDeps, state: ReplicaState): WritePath {
  return new LeaderWritePath(deps, state);
}

class LeaderWritePath implements WritePath {
  readonly #deps: PartitionDeps;
  readonly #state: ReplicaState;
  readonly #overlay = new Overlay();
  readonly #window = new ProposalWindow();
  /** Waiters for entries in the overlay, by log index: a retry responds when its earlier attempt is applied. */
  readonly #waitingByIndex = new Map<number, ((result: ProposalResult) => void)[]>();
  #queue: Pending[] = [];
  #reading = false;
  #scheduled = false;
  #inFlight = 0;
  /** The number of proposed entries whose outcome is not known yet. */
  #undecided = 0;
  /** The stream that an in-flight entry opens: changes that follow it in the log belong to that stream. */
  #opening: Extract<StreamWork, { readonly kind: "open" }> | undefined;
  /** The work of an in-flight entry for which all other tasks wait. */
  #exclusive: GlobalWork | undefined;
  /** The callback of `seal`, while writes are held back for a split. */
  #quiet: (() => void) | undefined;

  constructor(deps: PartitionDeps, state: ReplicaState) {
    this.#deps = deps;
    this.#state = state;
  }

  submit(request: WriteRequest<WriteCommand>, done: (reply: PartitionReply) => void): void {
    const { command } = request;
    const { descriptor, statistics } = this.#state;
    const isServing = command.tableId === descriptor.tableId && this.#state.streams.isRetired !== true;
    const isHere = isServing && holds(descriptor, command.position);
    const table = this.#deps.findTable(command.tableId);
    if (!isHere || table === undefined) return done({ status: "wrong-epoch" });
    if (isFindRecord(command)) {
      const { known } = this.#state.recordGenerations;
      return this.submitTask(findRecord(descriptor, known, { ...request, command }), done);
    }
    if (isUpdateReplication(command)) {
      return this.submitTask(replicationUpdate(this.#state, { ...request, command }), done);
    }
    if (bypassesJournal(table, this.#state.global, command)) return done(hasJournalReply);
    // Transaction steps are exempt, because a prepared transaction must be able to end.
    const mayWait = this.#state.readyTerm !== 0 && !isTransactionCommand(command);
    if (mayWait && request.attempt === 0 && statistics.queued >= queuedChangesMax) {
      return done({ status: "ok", outcome: throttled });
    }
    // A retry may already have been executed. Only its idempotency record can show that, so it is deferred.
    if (mayWait && statistics.queued >= queuedChangesOfRetriesMax) {
      return done({ status: "unavailable", reason: "too many changes wait for the table's indexes" });
    }
    this.submitTask(this.#taskOf(request, table), done, request);
  }

  #taskOf(request: WriteRequest<WriteCommand>, table: TableDefinition): WriteTask {
    const { locks, recordGenerations } = this.#state;
    const { command } = request;
    if (isApplyItem(command)) return arrivingWrite(this.#state, { ...request, command }, table);
    if (isImportWrite(command)) {
      const { log } = this.#deps;
      const imported = { ...request, command };
      if (command.isBesideClients !== true) return importWrite(log, this.#state.descriptor, imported, table);
      const single = clientWrite(this.#deps, request, table, locks);
      return importBesideClients(log, this.#state, imported, table, single, () => this.recordsChanges);
    }
    if (!isTransactionCommand(command)) return clientWrite(this.#deps, request, table, locks);
    locks.noteUse();
    // The next generation may start before this command is decided.
    const current = recordGenerations.current();
    const generations = new Set([...recordGenerations.known, current, current + 1]);
    const state = this.#state;
    const records = Array.from(generations, (generation) =>
      recordKey(state.descriptor, generation, command.position.token, command.marker),
    );
    const timeNow = (): number | undefined =>
      state.archive.isOpen ? state.changeClock.next(timestampNow(this.#deps, state)) : undefined;
    return transactionWrite(this.#deps, { ...request, command }, table, records, timeNow);
  }

  submitTask(task: WriteTask, done: (reply: PartitionReply) => void, request?: WriteRequest<WriteCommand>): void {
    const { descriptor, readyTerm } = this.#state;
    if (task.epoch !== descriptor.epoch) return done({ status: "wrong-epoch" });
    if (readyTerm === 0) return done(this.#notLeader());
    // A task that ends the seal must not be rejected because of the writes that the seal holds back.
    if (this.#inFlight >= writesInFlightMax && task.passesSeal !== true) {
      if (request?.deadline !== undefined) return done({ status: "overloaded" });
      return done({ status: "unavailable", reason: "too many writes are waiting" });
    }
    this.#inFlight++;
    const trace = request?.span && {
      span: request.span,
      deciding: request.span.child("decide"),
      key: request.command.position.key,
    };
    const respond = (reply: PartitionReply): void => {
      this.#inFlight--;
      trace?.deciding.end();
      done(reply);
    };
    const mayPrecedeSplit =
      request !== undefined && beginsWithin(descriptor, task.token) && !isTransactionCommand(request.command);
    const deadline = request?.deadline ?? Infinity;
    const queuedAt = this.#deps.clock.now();
    this.#queue.push({ task, recordKeys: [], mayPrecedeSplit, queuedAt, deadline, done: respond, trace });
    this.#schedule();
  }

  #notLeader(): PartitionReply {
    return { status: "not-leader", leader: this.#state.role === "leader" ? 0 : this.#state.leaderNode };
  }

  #schedule(): void {
    if (this.#scheduled || this.#reading) return;
    if (!this.#hasWork()) return this.#checkDrained();
    this.#scheduled = true;
    this.#deps.clock.defer(() => {
      this.#scheduled = false;
      this.#readBatch();
    });
  }

  #mustWait(): boolean {
    return this.#exclusive !== undefined || (this.#window.isFull && this.#state.readyTerm !== 0);
  }

  #hasWork(): boolean {
    if (this.#mustWait()) return false;
    return this.isSealed ? this.#queue.some(({ task }) => task.passesSeal) : this.#queue.length > 0;
  }

  /** Removes and returns the next tasks to decide, in order. */
  #takeBatch(): readonly Pending[] {
    if (!this.isSealed) return this.#queue.splice(0, this.#window.batchMax);
    const passing = this.#queue.filter(({ task }) => task.passesSeal);
    this.#queue = this.#queue.filter(({ task }) => !task.passesSeal);
    return passing;
  }

  get isSealed(): boolean {
    return this.#quiet !== undefined;
  }

  get recordsChanges(): boolean {
    const { streams, archive, global } = this.#state;
    return (this.#opening ?? openShard(streams)) !== undefined || archive.isOpen || global.consistency !== null;
  }

  seal(quiet: () => void): void {
    this.#quiet = quiet;
    this.#deps.clock.defer(() => this.#checkDrained());
  }

  unseal(): void {
    this.#quiet = undefined;
    this.#schedule();
  }

  #checkDrained(): void {
    if (this.#undecided === 0 && !this.#reading && !this.#scheduled) this.#quiet?.();
  }

  /** Reads the keys that the next batch needs and the overlay lacks, then decides the batch. */
  #readBatch(): void {
    if (this.#reading) return;
    if (!this.#hasWork()) return this.#checkDrained();
    const batch = this.#takeBatch();
    const term = this.#state.readyTerm;
    if (term === 0) {
      for (const pending of batch) pending.done(this.#notLeader());
      return this.#schedule();
    }
    this.#reading = true;
    this.#overlay.pin();
    const generation = this.#state.recordGenerations.current();
    const { tableId } = this.#state.descriptor;
    const keys: Uint8Array[] = [];
    const found = new Map<string, Uint8Array | undefined>();
    const addKey = (key: Uint8Array): void => {
      const name = bytesName(key);
      if (found.has(name) || this.#overlay.get(name) !== undefined) return;
      found.set(name, undefined);
      keys.push(key);
    };
    for (const pending of batch) {
      pending.recordKeys = this.#recordKeysOf(pending.task, generation);
      for (const key of pending.task.keys) addKey(key);
      for (const key of pending.recordKeys) addKey(key);
      if (!this.#needsVersion(pending.task)) continue;
      for (const key of pending.task.keys) if (isKeyOfTable(key, tableId)) addKey(versionKey(key));
    }
    const decide = (values: readonly (Uint8Array | undefined)[]): void => {
      if (this.#state.archive.isOpen && this.#state.readyTerm === term && mustWaitForTime(this.#deps, this.#state)) {
        return void this.#deps.clock.after(clockPollMs, () => decide(values));
      }
      let position = 0;
      for (const name of found.keys()) found.set(name, values[position++]);
      this.#decideBatch(batch, found, term, generation);
      this.#reading = false;
      this.#overlay.unpin();
      this.#schedule();
    };
    if (keys.length === 0) decide([]);
    else this.#deps.engine.get(keys, decide, { isBulk: batch.every(isBulk) });
  }

  #needsVersion(task: WriteTask): boolean {
    return this.#state.global.consistency === "EVENTUAL" && task.hasVersion !== true;
  }

  #recordKeysOf({ requestToken, attempt, token }: WriteTask, generation: number): readonly Uint8Array[] {
    if (requestToken.length === 0) return [];
    const { statistics, descriptor, recordGenerations, retried } = this.#state;
    const needed = attempt > 0 || retried.mayHave(requestToken, statistics.generations);
    if (!needed) return [];
    const live = new Set([...recordGenerations.known, generation]);
    return [...live].map((each) => recordKey(descriptor, each, token, requestToken));
  }

  /** Returns true if a retry of this first attempt was decided after its keys were read, so its record must be read. */
  #needsRecordLookup({ task, recordKeys }: Pending): boolean {
    return recordKeys.length === 0 && task.requestToken.length > 0 && this.#state.retried.has(task.requestToken);
  }

  #decideBatch(
    batch: readonly Pending[],
    found: ReadonlyMap<string, Uint8Array | undefined>,
    term: number,
    generation: number,
  ): void {
    const now = this.#deps.clock.now();
    for (const pending of batch) {
      // The keys of the remaining tasks are read again afterwards.
      if (this.#mustWait()) return void this.#queue.unshift(...batch.slice(batch.indexOf(pending)));
      if (this.#state.readyTerm !== term) pending.done(this.#notLeader());
      else if (this.#isShed(pending, now)) pending.done({ status: "overloaded", queuedMs: now - pending.queuedAt });
      else this.#decideOne(pending, found, generation);
    }
  }

  #isShed({ deadline, queuedAt }: Pending, now: number): boolean {
    return now > deadline || (deadline < Infinity && this.#window.hasWaitedTooLong(now - queuedAt));
  }

  #decideOne(pending: Pending, found: ReadonlyMap<string, Uint8Array | undefined>, generation: number): void {
    const { task } = pending;
    const { descriptor, statistics } = this.#state;
    const table = this.#deps.findTable(descriptor.tableId);
    if (task.epoch !== descriptor.epoch || table === undefined) return pending.done({ status: "wrong-epoch" });
    if ((table.indexVersion ?? 0) < statistics.indexVersion) {
      return pending.done({ status: "unavailable", reason: "this node's map does not know the table's indexes yet" });
    }
    if (task.changesSeveralItems === true && this.recordsChanges) {
      return pending.done({ status: "unavailable", reason: "the table's changes are recorded one by one" });
    }
    if (this.#needsRecordLookup(pending)) {
      probe("a first attempt was decided after its retry");
      this.#queue.unshift(pending);
      return;
    }
    let seenIndex = 0;
    const lookup: Lookup = (key) => {
      const name = bytesName(key);
      const decided = this.#overlay.get(name);
      if (decided === undefined) {
        if (isLockKey(key)) return this.#state.locks.get(key);
        assert(found.has(name), "decide looked up a key that was not read");
        return found.get(name);
      }
      seenIndex = Math.max(seenIndex, decided.index);
      return decided.value;
    };
    for (const key of pending.recordKeys) {
      const recorded = lookup(key);
      if (recorded === undefined) continue;
      probe("a retry was answered from the record of an earlier attempt");
      pending.trace?.deciding.end({ deduplicated: true });
      return this.#respondFromRecord(seenIndex, decodeBody<Outcome>(recorded), pending);
    }
    if (pending.mayPrecedeSplit && pending.recordKeys.length > 0 && statistics.ancestors.length > 0) {
      return this.#askAncestors(pending);
    }
    let decision = task.decide(lookup, table);
    if (this.#needsVersion(task)) decision = withNewVersion(decision, this.#state, lookup, this.#deps.clock.wallNow());
    const { trace } = pending;
    trace?.deciding.end({ error: decision.outcome.refused?.type });
    if (trace && changedItem(decision.effects, descriptor.tableId)) trace.span.touch({ start: trace.key });
    if (isNothing(decision) && task.attempt === 0) {
      return this.#respondWithoutEntry(seenIndex, decision.outcome, pending);
    }
    const fullDisks = task.grows && !isNothing(decision) && this.#deps.fullDisks?.(descriptor.partition, task.grows);
    if (fullDisks) return pending.done({ status: "full", reason: fullDisks });
    const open = this.#opening ?? openShard(this.#state.streams);
    const streamWork =
      decision.streamWork ??
      (open &&
        changeOf(open, decision.effects, lookup, {
          tableId: descriptor.tableId,
          time: this.#deps.clock.wallNow(),
          isExpiry: task.isExpiry === true,
        }));
    const archiveWork = decision.archiveWork ?? this.#recordedChange(task, decision, lookup);
    this.#propose(pending, decision, generation, { streamWork, archiveWork });
  }

  /** Responds with an ancestor's record of the write, or queues the write again if none has one. */
  #askAncestors(pending: Pending): void {
    const {
      descriptor: { tableId },
      statistics: { ancestors },
    } = this.#state;
    askAncestors(this.#deps.send, ancestors, { tableId, requestToken: pending.task.requestToken }, (result) => {
      if (result === "unreachable") {
        return pending.done({ status: "unavailable", reason: "the partition that held the item does not respond" });
      }
      if (result !== "none") {
        probe("a retry found its record in an ancestor");
        pending.trace?.deciding.end({ deduplicated: true });
        return pending.done({ status: "ok", outcome: decodeBody<Outcome>(result) });
      }
      pending.mayPrecedeSplit = false;
      this.#queue.push(pending);
      this.#schedule();
    });
  }

  /** Returns the archive work for an item change, if the table is archived. */
  #recordedChange({ committedAt }: WriteTask, { effects }: TaskDecision, lookup: Lookup): ArchiveWork | undefined {
    const {
      archive,
      changeClock,
      descriptor: { tableId },
    } = this.#state;
    if (!archive.isOpen && committedAt === undefined) return undefined;
    const effect = changedItem(effects, tableId);
    if (effect === undefined) return undefined;
    const clock = changeClock.next(Math.max(timestampNow(this.#deps, this.#state), committedAt ?? 0));
    // Another part of the transaction is archived already. No restore point here may precede that part.
    if (!archive.isOpen) return { kind: "advance", time: clock };
    const image = archive.firstSnapshot && { before: lookup(effect.key) ?? new Uint8Array(0) };
    return { kind: "change", time: committedAt ?? clock, clock, ...image };
  }

  #propose(
    pending: Pending,
    decision: TaskDecision,
    generation: number,
    works: { readonly streamWork: StreamWork | undefined; readonly archiveWork: ArchiveWork | undefined },
  ): void {
    const { requestToken, attempt, token } = pending.task;
    const { effects, unseen, itemCountDelta, itemBytesDelta, indexWork, localDeltas, globalWork, outcome } = decision;
    const record =
      requestToken.length === 0
        ? undefined
        : { requestToken, token, outcome: encodeBody(outcome as Plain), isRetry: attempt > 0 };
    const { epoch, partition } = this.#state.descriptor;
    const data = encodeEntry({
      epoch,
      generation,
      expires: false,
      itemCountDelta,
      itemBytesDelta,
      record,
      indexWork: indexWork?.isPacked && !this.#deps.indexes.mayPack?.() ? { ...indexWork, isPacked: false } : indexWork,
      localDeltas,
      streamWork: works.streamWork,
      archiveWork: works.archiveWork,
      globalWork,
      effects: unseen.length === 0 ? effects : [...effects, ...unseen],
    });
    const bytes = data.length;
    const queuedMs = this.#window.hasBacklog ? this.#deps.clock.now() - pending.queuedAt : 0;
    this.#window.proposed(bytes);
    this.#undecided++;
    if (isExclusive(globalWork)) this.#exclusive = globalWork;
    const index = this.#deps.host.propose(
      partition,
      data,
      (result) => {
        this.#undecided--;
        this.#state.onWritten?.(effects);
        if (this.#opening === works.streamWork) this.#opening = undefined;
        if (globalWork !== undefined && this.#exclusive === globalWork) this.#endExclusive();
        if (index !== 0) this.#settle(index, result);
        const reply = replyToProposal(result, outcome);
        pending.done(queuedMs > 0 && reply.status === "ok" ? { ...reply, queuedMs } : reply);
        if (this.#window.settled(bytes, this.#queue.length) && this.#hasWork()) this.#schedule();
        this.#checkDrained();
      },
      pending.trace?.span,
    );
    if (index === 0) return;
    const { streamWork } = works;
    if (streamWork?.kind === "open" && streamWork.stream >= this.#state.streams.newest) this.#opening = streamWork;
    const writes = effects.map((effect) => ({
      key: effect.key,
      value: effect.kind === "put" ? effect.value : undefined,
    }));
    if (record !== undefined) {
      const key = recordKey(this.#state.descriptor, generation, record.token, requestToken);
      writes.push({ key, value: record.outcome });
      this.#state.recordGenerations.note(generation);
      if (attempt > 0) this.#state.retried.note(requestToken, generation);
    }
    this.#overlay.put(index, writes);
  }

  #endExclusive(): void {
    this.#exclusive = undefined;
    if (this.#hasWork()) this.#schedule();
  }

  /** Responds to a retry with the outcome of its earlier attempt, once that is applied. */
  #respondFromRecord(seenIndex: number, outcome: Outcome, pending: Pending): void {
    if (seenIndex <= this.#applied()) return pending.done({ status: "ok", outcome });
    probe("a retry met an earlier attempt that is not applied yet");
    this.#whenSettled(seenIndex, (result) => pending.done(replyToProposal(result, outcome)));
  }

  /**
   * Responds without proposing, once the newest entry that the decision saw is applied and leadership is confirmed.
   * Both are needed: a replica that has lost its leadership also learns that the entry was committed, perhaps after its
   * successor has changed the item again.
   */
  #respondWithoutEntry(seenIndex: number, outcome: Outcome, pending: Pending): void {
    const { partition } = this.#state.descriptor;
    let conditions = 2;
    const met = (): void => {
      if (--conditions === 0) pending.done({ status: "ok", outcome, ...(!outcome.refused && { hasNoEntry: true }) });
    };
    // The write itself changed nothing, so it may be retried.
    const failed = (leader: number): void => {
      if (conditions > 0) pending.done({ status: "not-leader", leader });
      conditions = 0;
    };
    if (seenIndex <= this.#applied()) met();
    else {
      probe("a refusal waited for what it saw to be committed");
      this.#whenSettled(seenIndex, (result) => {
        if (result.kind === "applied" && result.value !== "wrong-epoch") met();
        else failed(result.kind === "not-leader" ? nodeOfReplica(result.leader) : 0);
      });
    }
    this.#deps.host.readIndex(
      partition,
      (result) => {
        if (result.kind === "confirmed") met();
        else failed(nodeOfReplica(result.leader));
      },
      pending.trace?.span,
    );
  }

  #applied(): number {
    return this.#deps.host.status(this.#state.descriptor.partition)?.applied ?? 0;
  }

  #whenSettled(index: number, waiter: (result: ProposalResult) => void): void {
    const waiters = this.#waitingByIndex.get(index) ?? [];
    waiters.push(waiter);
    this.#waitingByIndex.set(index, waiters);
  }

  #settle(index: number, result: ProposalResult): void {
    const waiters = this.#waitingByIndex.get(index);
    if (waiters === undefined) return;
    this.#waitingByIndex.delete(index);
    for (const waiter of waiters) waiter(result);
  }

  appliedThrough(index: number): void {
    this.#overlay.appliedThrough(index);
  }

  leadershipLost(): void {
    this.#opening = undefined;
    if (this.#exclusive !== undefined) this.#endExclusive();
    this.#quiet = undefined;
    this.#overlay.clear();
    this.#state.changeClock.leadershipLost();
    if (this.#window.isFull) this.#schedule();
  }

  leaderReady(): void {
    this.#schedule();
  }

  stateReplaced(): void {
    this.#overlay.clear();
  }
}

/** A task that reads nothing does not keep a batch from counting as bulk work. */
function isBulk({ task }: Pending): boolean {
  return task.isBulk === true || task.keys.length === 0;
}

function replyToProposal(result: ProposalResult, outcome: Outcome): PartitionReply {
  switch (result.kind) {
    case "applied":
      return result.value === "wrong-epoch" ? { status: "wrong-epoch" } : { status: "ok", outcome };
    case "not-leader":
      return { status: "not-leader", leader: nodeOfReplica(result.leader) };
    case "dropped":
      return { status: "unavailable", reason: result.reason };
    case "unknown":
      return { status: "unknown" };
  }
}
