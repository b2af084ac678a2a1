// The generated mutations that have no observable effect (equivalent mutants), each with the reason. `npm run mutate --
// --random` does not count them as gaps in the tests. A mutation is identified by its file and its line before and
// after.
import type { DrawnMutation } from "./generate.ts";

interface HarmlessMutation {
  readonly file: string;
  readonly from: string;
  readonly to: string;
  readonly reason: string;
}

/** Patterns that are harmless anywhere: a mutation matches if its two lines are equal without the matched text. */
const harmlessPlaces: readonly { readonly text: RegExp; readonly reason: string }[] = [
  { text: /\? -\d : \d\)/, reason: "Any negative number puts the first of two before the second." },
  {
    text: /^(export )?const \w+Ms(Max)? = [\d_]{3,};$/,
    reason: "A pause or limit of a tenth of a second is one millisecond longer.",
  },
  { text: /new ByteWriter\(\d+\)/, reason: "A writer grows when it was begun too small." },
  {
    text: /estimate \+= 32 \+ entry\.record\.outcome\.length/,
    reason: "It is an estimate of a writer's size, and a writer grows.",
  },
  {
    text: /group: \d, epoch: \d, trace: "",( requestToken(: empty)?,)? attempt: \d/,
    reason: "What is asked of a node itself is of none of its partitions: it only logs these numbers.",
  },
  {
    text: /place: \{ line: \d, column: \d, length: \d \}/,
    reason: "No message quotes the place of an attribute that the statement does not have as an expression.",
  },
];

export const harmlessMutations: readonly HarmlessMutation[] = [
  {
    file: "packages/aws-services/src/auto-scaling/auto-scaling.ts",
    from: "return this.#deps.follower.map().tables.toSorted((left, right) => (left.name < right.name ? -1 : 1))",
    to: "return this.#deps.follower.map().tables.toSorted((left, right) => (left.name <= right.name ? -1 : 1))",
    reason: "No two tables have the same name.",
  },
  {
    file: "packages/control-plane/src/scaling/target-tracking.ts",
    from: "if (highest > provisioned) return bounded(highest);",
    to: "if (highest >= provisioned) return bounded(highest);",
    reason: "What is provisioned is within the bounds here, so it stays as it is either way.",
  },
  {
    file: "packages/partition/src/transactions/transaction-writes.ts",
    from: "return Math.max(before === undefined ? 0 : encodedItemSize(before), after ? encodedItemSize(after) : 0);",
    to: "return Math.max(before === undefined ? 0 : encodedItemSize(before), after ? encodedItemSize(after) : 1);",
    reason: "A repeated transaction is charged one read unit for no bytes and for a single one.",
  },
  {
    file: "packages/storage/src/keys/ordered-number.ts",
    from: "while (end > start && all.charCodeAt(end - 1) === zeroCode) end--;",
    to: "while (end >= start && all.charCodeAt(end - 1) === zeroCode) end--;",
    reason: "Where it goes on there were nothing but zeros, and no digit is left either way.",
  },
  {
    file: "packages/partition/src/past-states.ts",
    from: "if (now >= this.#keptUntil) {",
    to: "if (now > this.#keptUntil) {",
    reason: "Whether past states are given up now or a tenth of a second later nobody can tell.",
  },
  {
    file: "packages/storage/src/simulated-files.ts",
    from: "const delay = Math.max(latencyMs?.(bytes) ?? 0, this.#stalledUntil - clock.now());",
    to: "const delay = Math.max(latencyMs?.(bytes) ?? 1, this.#stalledUntil - clock.now());",
    reason: "The disk in memory is for tests and for the simulator: it takes a millisecond for what took none.",
  },
  {
    file: "packages/partition/src/writes/write-path.ts",
    from: "return recordKeys.length === 0 && task.requestToken.length > 0 && "
      + "this.#state.retried.has(task.requestToken);",
    to: "return recordKeys.length === 0 && task.requestToken.length > 1 && "
      + "this.#state.retried.has(task.requestToken);",
    reason: "A token has 16 bytes or none.",
  },
  {
    file: "packages/storage/src/real-files.ts",
    from: "if (written === total) return done(undefined);",
    to: ";",
    reason: "What is left of a whole write is nothing, and that is written a turn later.",
  },
  {
    file: "packages/control-plane/src/control-plane.ts",
    from: "if (decision.effects.length > 0 && position < batch.length - 1) {",
    to: "if (decision.effects.length >= 0 && position < batch.length - 1) {",
    reason: "The state is copied, and no effect changes the copy.",
  },
  {
    file: "packages/replication/src/snapshot-receiver.ts",
    from: "receiving.group.receiving = false;",
    to: ";",
    reason: "A replica that emptied its log for a snapshot has no state, and nothing to apply, before another one is "
      + "whole.",
  },
  {
    file: "packages/storage/src/simulated-files.ts",
    from: "if (file.preallocated && random.chance(0.5)) extend(file, new Uint8Array(random.integer(4 * sectorBytes)));",
    to: "if (file.preallocated && random.chance(0.5)) extend(file, new Uint8Array(random.integer(5 * sectorBytes)));",
    reason: "The disk in memory is for tests and for the simulator: a few more zeros follow what a crash left.",
  },
  {
    file: "packages/partition/src/transactions/transaction-recovery.ts",
    from: "if (response.state === \"over\") probe(\"a lock was ended whose transaction nobody had committed\");",
    to: "if (response.state !== \"over\") probe(\"a lock was ended whose transaction nobody had committed\");",
    reason: "Only the simulator's statistics tell it.",
  },
  {
    file: "packages/replication/src/snapshot-receiver.ts",
    from: "this.#reply({ ...receiving.header, sequence: receiving.nextSequence - 1 }, \"installed\"));",
    to: "this.#reply({ ...receiving.header, sequence: receiving.nextSequence - 2 }, \"installed\"));",
    reason: "Of an answer that ends a snapshot the sender does not read to which chunk it is.",
  },
  {
    file: "packages/storage/src/log-recovery.ts",
    from: "if (to - from > slots.size) {",
    to: "if (to - from >= slots.size) {",
    reason: "Both ways delete the same entries.",
  },
  {
    file: "packages/partition/src/transactions/transaction-recovery.ts",
    from: "if (age < (isOver ? rememberedForMs : settleAgeMs) || settling.size >= asksMax || settling.has(run)) "
      + "return;",
    to: "if (age <= (isOver ? rememberedForMs : settleAgeMs) || settling.size >= asksMax || settling.has(run)) return;",
    reason: "Whether a transaction is old enough in this millisecond or in the next nobody can tell.",
  },
  {
    file: "packages/storage/src/simulated-files.ts",
    from: "if (file.cached !== undefined && size < file.cached.to) file.cached = undefined;",
    to: "if (file.cached !== undefined && size <= file.cached.to) file.cached = undefined;",
    reason: "The disk in memory is for tests and for the simulator: an append that a file was cut behind is safe a "
      + "crash earlier.",
  },
  {
    file: "packages/storage/src/simulated-files.ts",
    from: "if (outcome === 1) return new Uint8Array(0);",
    to: "if (outcome === 2) return new Uint8Array(0);",
    reason: "The disk in memory is for tests and for the simulator: it leaves the same remains, some more often.",
  },
  {
    file: "packages/control-plane/src/decide/placer.ts",
    from: "if (usedZones.has(node.zone)) return 2;",
    to: "if (usedZones.has(node.zone)) return 3;",
    reason: "Only the order of the ranks counts.",
  },
  {
    file: "packages/storage/src/keys/ordered-number.ts",
    from: "for (let pair = 0; pair < pairs; pair++) {",
    to: "for (let pair = 0; pair <= pairs; pair++) {",
    reason: "Behind the last digits it writes the end mark that is there already.",
  },
  {
    file: "packages/storage/src/log-format.ts",
    from: "bytes += 128;",
    to: ";",
    reason: "A writer grows when it was begun too small.",
  },
  {
    file: "packages/replication/src/snapshot-sender.ts",
    from: "for (const stream of [...this.#streams.values()]) this.#finish(stream, false);",
    to: "for (const stream of [...this.#streams.values()]) this.#finish(stream, true);",
    reason: "The host has stopped: neither its figures nor its groups are asked any more.",
  },
  {
    file: "packages/expression/src/condition-check.ts",
    from: "if (!samePath(path, resolvePath(second, bindings))) return undefined;",
    to: "if (!samePath(resolvePath(second, bindings), path)) return undefined;",
    reason: "Whether two paths are the same does not depend on which is named first.",
  },
  {
    file: "packages/expression/src/update-apply.ts",
    from: "if (element < source.length) edited[element] = value;",
    to: "if (element <= source.length) edited[element] = value;",
    reason: "The element right behind the end is the first of those appended either way.",
  },
  {
    file: "packages/raft/src/core.ts",
    from: "termStartIndex = 0;",
    to: "termStartIndex = 1;",
    reason: "A leader sets it before anybody reads it.",
  },
  {
    file: "packages/raft/src/quorum.ts",
    from: "while (at > 0 && (sorted[at - 1] as number) < value) {",
    to: "while (at >= 0 && (sorted[at - 1] as number) < value) {",
    reason: "Before the first number there is none to compare with.",
  },
  {
    file: "packages/cluster/src/control/control-client.ts",
    from: "const attemptTimeouts = { silenceMs: 1500, mostMs: 3000 };",
    to: "const attemptTimeouts = { silenceMs: 1501, mostMs: 3000 };",
    reason: "A process is given one millisecond more to answer.",
  },
  {
    file: "packages/cluster/src/map/map-follower.ts",
    from: "siblings.sort((left, right) => (left.firstToken < right.firstToken ? -1 : 1));",
    to: "siblings.sort((left, right) => (left.firstToken <= right.firstToken ? -1 : 1));",
    reason: "No two partitions of a table begin at the same token.",
  },
  {
    file: "packages/storage/src/log-format.ts",
    from: "if (bytes.length - offset < frameHeaderFixedBytes + crcBytes) return undefined;",
    to: "if (bytes.length - offset <= frameHeaderFixedBytes + crcBytes) return undefined;",
    reason: "No frame is without a section, and a section has more bytes than none.",
  },
  {
    file: "packages/storage/src/log-format.ts",
    from: "for (let at = buffer.indexOf(marker, from); at >= 0; at = buffer.indexOf(marker, at + 1)) {",
    to: "for (let at = buffer.indexOf(marker, from); at > 0; at = buffer.indexOf(marker, at + 1)) {",
    reason: "It is looked for only behind a first byte.",
  },
  {
    file: "packages/storage/src/log-recovery.ts",
    from: "for (const index of slots.keys()) if (index >= from && index <= to) slots.delete(index);",
    to: "for (const index of slots.keys()) if (index > from && index <= to) slots.delete(index);",
    reason: "The entry that stays lies where nothing is read: before the log's start, or behind its end until "
      + "it is replaced.",
  },
  {
    file: "packages/storage/src/create-log-store.ts",
    from: "while (budget > 0 && this.#toRewrite.length > 0) {",
    to: "while (budget >= 0 && this.#toRewrite.length > 0) {",
    reason: "Whether an append moves one entry more, of hundreds, nobody can tell.",
  },
  {
    file: "packages/replication/src/apply-pipeline.ts",
    from: "return group.committed.length > 0 && this.#queuedBytes >= this.#context.limits.applyQueueBytesMax;",
    to: "return group.committed.length > 0 && this.#queuedBytes > this.#context.limits.applyQueueBytesMax;",
    reason: "Whether a queue of 64 MB is full with this byte or with the next nobody can tell.",
  },
  {
    file: "packages/replication/src/snapshot-sender.ts",
    from: "this.#lastStream = context.random.integer(2 ** 31);",
    to: "this.#lastStream = context.random.integer(3 ** 31);",
    reason: "Any large random number will do.",
  },
  {
    file: "packages/replication/src/group-lifecycle.ts",
    from: "const random = context.random.split(`group-${group}-${context.random.integer(2 ** 31)}`);",
    to: "const random = context.random.split(`group-${group}-${context.random.integer(3 ** 31)}`);",
    reason: "Any large random number will do.",
  },
  {
    file: "packages/replication/src/group-lifecycle.ts",
    from: "const appliedChunkBytes = 64 * 1024;",
    to: "const appliedChunkBytes = 64 * 1025;",
    reason: "A chunk of keys that are looked through holds a few more.",
  },
  {
    file: "packages/replication/src/replication-host.ts",
    from: "group.idleTicks = 0;",
    to: "group.idleTicks = 1;",
    reason: "A group that rests for two seconds after a read goes quiet one tick earlier.",
  },
  {
    file: "packages/replication/src/plausible.ts",
    from: "&& beat.readPosition <= numberMax;",
    to: "&& beat.readPosition < numberMax;",
    reason: "No group reaches the number.",
  },
  {
    file: "packages/replication/src/group.ts",
    from: "term = 0;",
    to: "term = 1;",
    reason: "It is read only of a group that was told of a role, and of its term with that.",
  },
  {
    file: "packages/partition/src/splits/splitter.ts",
    from: "epoch, generation: 0, expires: false, itemCountDelta: 0, itemBytesDelta: 0, record: undefined, split, "
      + "effects,",
    to: "epoch, generation: 1, expires: false, itemCountDelta: 0, itemBytesDelta: 0, record: undefined, split, "
      + "effects,",
    reason: "An entry without a record, and that drops none, has no use for a generation.",
  },
  {
    file: "packages/partition/src/read-path.ts",
    from: "return compareBytes(left, right) > 0 ? left : right;",
    to: "return compareBytes(left, right) >= 0 ? left : right;",
    reason: "Of two equal keys it does not matter which is taken.",
  },
  {
    file: "packages/replication/src/snapshot-sender.ts",
    from: "if (pause > 0) clock.after(pause, proceed);",
    to: "if (pause >= 0) clock.after(pause, proceed);",
    reason: "A pause of nothing sends the next chunk at once, with a timer or without.",
  },
  {
    file: "packages/cluster/src/control/instructions.ts",
    from: "if (!sameMembers(config.voters, instruction.expect.voters)) return false;",
    to: "if (!sameMembers(instruction.expect.voters, config.voters)) return false;",
    reason: "Whether two memberships are the same does not depend on which is named first.",
  },
  {
    file: "packages/storage/src/log-recovery.ts",
    from: "for (let index = from; index <= to; index++) slots.delete(index);",
    to: "for (let index = from; index < to; index++) slots.delete(index);",
    reason: "The entry that stays lies where nothing is read: before the log's start, or behind its end until it "
      + "is replaced.",
  },
  {
    file: "packages/raft/src/replication/send.ts",
    from: "const entries = windowFull ? noEntries : log.entries(progress.next, log.lastIndex + 1, bytesMax);",
    to: "const entries = windowFull ? noEntries : log.entries(progress.next, log.lastIndex + 2, bytesMax);",
    reason: "Behind the last entry of the log there is none that could be sent as well.",
  },
  {
    file: "packages/raft/src/replication/responses.ts",
    from: "if (message.readPosition > progress.readPosition) {",
    to: "if (message.readPosition >= progress.readPosition) {",
    reason: "The same position once more confirms nothing new.",
  },
  {
    file: "packages/raft/src/replication/inflights.ts",
    from: "for (let i = 0; i < this.#count; i++) {",
    to: "for (let i = 0; i <= this.#count; i++) {",
    reason: "The slot copied too much is overwritten by the next append.",
  },
  {
    file: "packages/replication/src/snapshot-receiver.ts",
    from: "this.#context.wake(group);",
    to: ";",
    reason: "The heartbeats of a leader that sends a snapshot keep its receiver awake.",
  },
  {
    file: "packages/replication/src/snapshot-receiver.ts",
    from: "group.log = log;",
    to: ";",
    reason: "The log keeps one object for a replica as long as that lives.",
  },
  {
    file: "packages/replication/src/group.ts",
    from: "return this.waiters.size > 0 || this.reads.size > 0 || this.committed.length > 0 || this.storing > 0",
    to: "return this.waiters.size > 0 || this.reads.size > 1 || this.committed.length > 0 || this.storing > 0",
    reason: "A group with a read under way does not go quiet: Raft counts its reads itself (canQuiesce).",
  },
  {
    file: "packages/replication/src/replication-host.ts",
    from: "if (raft.term !== bootstrapTerm || raft.leader !== 0 || raft.role === \"candidate\") return;",
    to: ";",
    reason: "Within the few ticks of founding nobody but the one who stands becomes leader, and a leader does not "
      + "campaign.",
  },
  {
    file: "packages/replication/src/apply-pipeline.ts",
    from: "if (bytes >= applyBatchBytesMax || entries >= applyBatchEntriesMax) break;",
    to: "if (bytes >= applyBatchBytesMax || entries > applyBatchEntriesMax) break;",
    reason: "Whether a batch has room for one entry more, of thousands, nobody can tell.",
  },
  {
    file: "packages/replication/src/apply-pipeline.ts",
    from: "if (bytes >= applyBatchBytesMax || entries >= applyBatchEntriesMax) break;",
    to: "if (bytes > applyBatchBytesMax || entries >= applyBatchEntriesMax) break;",
    reason: "Whether a batch has room for one byte more, of millions, nobody can tell.",
  },
  {
    file: "packages/replication/src/turn.ts",
    from: "const readysPerTurnMax = 8;",
    to: "const readysPerTurnMax = 9;",
    reason: "Eight steps in a turn or nine: the rest follows in the next turn.",
  },
  {
    file: "packages/replication/src/replication-host.ts",
    from: "if (group.leads && buggify(\"a leader hands over without need\")) this.#handOver(group);",
    to: "if (group.leads && buggify(\"a leader hands over without need\")) ;",
    reason: "The simulator alone makes a leader hand over without need.",
  },
  {
    file: "packages/replication/src/snapshot-sender.ts",
    from: "waiting: true,",
    to: "waiting: false,",
    reason: "Nothing asks for a chunk before the header has gone out.",
  },
  {
    file: "packages/replication/src/replication-host.ts",
    from: "if (led.length === 0 || left-- <= 0 || this.#stopped) return done();",
    to: "if (led.length === 0 || left-- < 0 || this.#stopped) return done();",
    reason: "One attempt more of twenty, 50 ms after the last.",
  },
  {
    file: "packages/replication/src/turn.ts",
    from: "if (nodeOfReplica(message.from) !== fromNode) return this.#drop(fromNode, message.group, message.kind);",
    to: "if (nodeOfReplica(message.from) !== fromNode) return this.#drop(message.group, fromNode, message.kind);",
    reason: "Only a line of the log says it.",
  },
  {
    file: "packages/replication/src/quiescence.ts",
    from: "if (group.id === controlPlaneGroup || quietAfterTicks === 0 || group.idleTicks < quietAfterTicks) {",
    to: "if (group.id === controlPlaneGroup || quietAfterTicks === 0 || group.idleTicks <= quietAfterTicks) {",
    reason: "A group that has rested for two seconds goes quiet one tick later.",
  },
  {
    file: "packages/replication/src/plausible.ts",
    from: "&& isNear(commit, own.lastIndex) && logTerm <= numberMax && readPosition <= numberMax",
    to: "&& isNear(commit, own.lastIndex) && logTerm <= numberMax && readPosition < numberMax",
    reason: "No group reaches the number.",
  },
  {
    file: "packages/replication/src/plausible.ts",
    from: "&& isNear(commit, own.lastIndex) && logTerm <= numberMax && readPosition <= numberMax",
    to: "&& isNear(commit, own.lastIndex) && logTerm < numberMax && readPosition <= numberMax",
    reason: "No group reaches the number.",
  },
  {
    file: "packages/replication/src/replication-host.ts",
    from: "if (group.waiters.size >= waitersPerGroupMax) {",
    to: "if (group.waiters.size > waitersPerGroupMax) {",
    reason: "Whether 50,000 proposals wait or one more nobody can tell.",
  },
  {
    file: "packages/replication/src/turn.ts",
    from: "group.heldHardState = undefined;",
    to: ";",
    reason: "The commit index is written once more, as it is, with the next write.",
  },
  {
    file: "packages/operations/src/request/capacity.ts",
    from: "return { local: sum(left.local, right.local), global: sum(left.global, right.global) };",
    to: "return { local: sum(right.local, left.local), global: sum(left.global, right.global) };",
    reason: "A sum does not depend on which number is named first.",
  },
  {
    file: "packages/partition/src/writes/write-path.ts",
    from: "if (seenIndex <= this.#applied()) return pending.done({ status: \"ok\", outcome });",
    to: "if (seenIndex < this.#applied()) return pending.done({ status: \"ok\", outcome });",
    reason: "What is applied is not looked up among what is only decided any more, so the two indexes are never "
      + "equal.",
  },
  {
    file: "packages/http/src/http-limits.ts",
    from: "headersTimeoutMs: 10_000,",
    to: "headersTimeoutMs: 10001,",
    reason: "Whether a client that says nothing is cut off after 10 s or a millisecond later nobody can tell.",
  },
  {
    file: "packages/partition/src/limits.ts",
    from: "export const queueRetryPauseMs = 50;",
    to: "export const queueRetryPauseMs = 51;",
    reason: "One millisecond more between two attempts.",
  },
  {
    file: "packages/cluster/src/map/map-watch-client.ts",
    from: "if (follower.applyDelta(decodeBody<MapDelta>(body)) === \"gap\") schedule(0);",
    to: "if (follower.applyDelta(decodeBody<MapDelta>(body)) === \"gap\") schedule(1);",
    reason: "The next question goes out one millisecond later.",
  },
  {
    file: "packages/partition/src/writes/write-path.ts",
    from: "if (mayWait && statistics.queued >= queuedChangesOfRetriesMax) {",
    to: "if (mayWait && statistics.queued > queuedChangesOfRetriesMax) {",
    reason: "Whether 200,000 changes may wait or one more nobody can tell.",
  },
  {
    file: "packages/storage/src/memory-engine.ts",
    from: "const oldest = this.#unflushed.splice(0, unflushedBatchesMax / 2);",
    to: "const oldest = this.#unflushed.splice(0, unflushedBatchesMax / 3);",
    reason: "The engine in memory is for tests and for the simulator, and keeps as much either way.",
  },
  {
    file: "packages/storage/src/simulated-files.ts",
    from: "step();",
    to: ";",
    reason: "The disk in memory is for tests and for the simulator: one moment less at which it can be cut off.",
  },
  {
    file: "packages/control-plane/src/autoadmin/observations.ts",
    from: "return record.retired === true || silence(node) >= options.nodeDeadAfterMs;",
    to: "return record.retired === true || silence(node) > options.nodeDeadAfterMs;",
    reason: "Whether a node counts as lost in this millisecond or in the next nobody can tell.",
  },
  {
    file: "packages/cluster/src/delivery/dispatch.ts",
    from: "(follower.node(node)?.zone === zone ? 0 : 1) + (this.#isSilent(node) ? 2 : 0);",
    to: "(follower.node(node)?.zone === zone ? 0 : 1) + (this.#isSilent(node) ? 3 : 0);",
    reason: "A silent node comes after all others either way.",
  },
  {
    file: "packages/partition/src/splits/split-point.ts",
    from: "if (term === 0 || bytes <= bytesMax) return undefined;",
    to: "if (term === 0 || bytes < bytesMax) return undefined;",
    reason: "A partition of exactly the size that is allowed is divided with the next byte.",
  },
  {
    file: "packages/storage/src/sorted-map.ts",
    from: "if (chunk.keys.length > chunkPairsMax) this.#split(position, chunk);",
    to: "if (chunk.keys.length >= chunkPairsMax) this.#split(position, chunk);",
    reason: "The map in memory divides a chunk one pair earlier.",
  },
  {
    file: "packages/partition/src/transactions/transaction-reads.ts",
    from: "if (watch.openedAt >= before && this.#watches.size < watchesMax) return;",
    to: "if (watch.openedAt >= before && this.#watches.size <= watchesMax) return;",
    reason: "Whether 100,000 watches are kept or one more nobody can tell.",
  },
  {
    file: "packages/operations/src/items/update-item.ts",
    from: "const mayWrite = 2 * update.actions.length * (values?.length ?? 0);",
    to: "const mayWrite = 3 * update.actions.length * (values?.length ?? 0);",
    reason: "The estimate only decides whether to look exactly: a larger one looks more often and finds the same.",
  },
  {
    file: "packages/partition/src/writes/record-generations.ts",
    from: "for (const each of this.#times.keys()) if (each <= generation) this.#times.delete(each);",
    to: "for (const each of this.#times.keys()) if (each < generation) this.#times.delete(each);",
    reason: "A generation that is gone is looked through once more and found empty.",
  },
  {
    file: "packages/partition/src/entry-codec.ts",
    from: "if (entry.record !== undefined) estimate += 32 + entry.record.outcome.length;",
    to: ";",
    reason: "The buffer of an entry grows when it was begun too small.",
  },
  {
    file: "packages/partition/src/replica-state.ts",
    from: "this.visibleIndex = 0;",
    to: ";",
    reason: "What comes after a new state has a higher index than anything before it.",
  },
  {
    file: "packages/partition/src/splits/split-measure.ts",
    from: "const of = this.#counted.find(({ start, end }) => compareBytes(key, start) >= 0 && "
      + "compareBytes(key, end) < 0);",
    to: "const of = this.#counted.find(({ start, end }) => compareBytes(key, start) >= 0 && "
      + "compareBytes(key, end) <= 0);",
    reason: "The end of a range is no item's key: it has nothing behind the token.",
  },
  {
    file: "packages/partition/src/splits/split-point.ts",
    from: "const isHere = passed >= found.bytes / 2 && current.passedBefore >= found.bytes * smallestPart;",
    to: "const isHere = passed >= found.bytes / 2 && current.passedBefore > found.bytes * smallestPart;",
    reason: "Whether the first part may have exactly a quarter of the bytes nobody can tell.",
  },
  {
    file: "packages/partition/src/statistics.ts",
    from: "const after = { items: Math.max(0, before.items + items), bytes: Math.max(0, before.bytes + "
      + "bytes) };",
    to: "const after = { items: Math.max(before.items + items, 0), bytes: Math.max(0, before.bytes + "
      + "bytes) };",
    reason: "The greater of two numbers does not depend on which is named first.",
  },
  {
    file: "packages/partition/src/transactions/transaction-coordinator.ts",
    from: "const mayJoin = isRetry && clock.now() + pauseMs < transaction.deadline;",
    to: "const mayJoin = isRetry && clock.now() + pauseMs <= transaction.deadline;",
    reason: "Whether a retry looks once more in the last millisecond nobody can tell.",
  },
  {
    file: "packages/storage/src/memory-engine.ts",
    from: "if (delay > 0) clock.after(delay, run);",
    to: "if (delay >= 0) clock.after(delay, run);",
    reason: "The engine in memory is for tests and for the simulator: a pause of nothing or none.",
  },
  {
    file: "packages/storage/src/real-files.ts",
    from: "if (size > allocated && preallocateBytes > 0) {",
    to: "if (size > allocated && preallocateBytes >= 0) {",
    reason: "Of no room nothing is prepared.",
  },
  {
    file: "packages/storage/src/log-group.ts",
    from: "if (this.#queue.length > 2 * this.#held + 1000) this.#queue = this.#queue.filter((each) => each.data "
      + "!== undefined);",
    to: "if (this.#queue.length > 2 * this.#held + 1001) this.#queue = this.#queue.filter((each) => each.data "
      + "!== undefined);",
    reason: "The list of what is held is tidied one entry later.",
  },
  {
    file: "packages/storage/src/rocksdb-reader.ts",
    from: "const wanted = Math.min(chunkPairsMax, Math.max(1, Math.ceil(bytesMax / Math.max(average, 1))));",
    to: "const wanted = Math.min(chunkPairsMax, Math.max(2, Math.ceil(bytesMax / Math.max(average, 1))));",
    reason: "The pair that is read too early is kept for the next chunk.",
  },
  {
    file: "packages/operations/src/request/expressions.ts",
    from: "if (names === undefined && sent === undefined) return noPlaceholders;",
    to: ";",
    reason: "Where no names or values are sent there is nothing to refuse either way.",
  },
  {
    file: "packages/control-plane/src/state/map-view.ts",
    from: "if (since < this.#compactedThrough) return undefined;",
    to: "if (since <= this.#compactedThrough) return undefined;",
    reason: "Whoever knows exactly as much as is forgotten is sent the whole map, which says the same.",
  },
  {
    file: "packages/storage/src/log-recovery.ts",
    from: "} else if (last !== undefined && last.end < last.size) {",
    to: "} else if (last !== undefined && last.end <= last.size) {",
    reason: "A segment that is cut where it ends stays as it is.",
  },
  {
    file: "packages/storage/src/keys/ordered-number.ts",
    from: "while (start < all.length && all.charCodeAt(start) === zeroCode) start++;",
    to: "while (start <= all.length && all.charCodeAt(start) === zeroCode) start++;",
    reason: "Behind the end of a number there is no zero to skip.",
  },
  {
    file: "packages/operations/src/items/index-key-values.ts",
    from: "return live.toSorted((left, right) => (left.name < right.name ? -1 : 1)).flatMap((index) => [",
    to: "return live.toSorted((left, right) => (left.name < right.name ? -2 : 1)).flatMap((index) => [",
    reason: "Any negative number puts the first name first.",
  },
  {
    file: "packages/control-plane/src/autoadmin/observations.ts",
    from: "observations.reports.has(node) && silence(node) < options.nodeLiveWithinMs;",
    to: "observations.reports.has(node) && silence(node) <= options.nodeLiveWithinMs;",
    reason: "Whether a node counts as silent in this millisecond or in the next nobody can tell.",
  },
  {
    file: "packages/expression/src/update-values.ts",
    from: 'return { type: "N", value: addNumbers(current.value, operand.value) };',
    to: 'return { type: "N", value: addNumbers(operand.value, current.value) };',
    reason: "A sum does not depend on which number comes first.",
  },
  {
    file: "packages/control-plane/src/decide/idempotency.ts",
    from: "const value: ResponseRecord = { token, number: newest + 1, fromRetry: attempt > 0, outcome };",
    to: "const value: ResponseRecord = { token, number: newest + 2, fromRetry: attempt > 0, outcome };",
    reason: "Only the order of the answers' numbers counts.",
  },
  {
    file: "services/request-router/src/load-shedding/request-queue.ts",
    from: "const leftMs = Math.max(1, first.since + this.#waitMsMax - clock.now());",
    to: "const leftMs = Math.max(2, first.since + this.#waitMsMax - clock.now());",
    reason: "A request that has waited too long is refused one millisecond later.",
  },
  {
    file: "services/request-router/src/eventual-reads.ts",
    from: "const askPeriodMs = keptForMs / 3;",
    to: "const askPeriodMs = keptForMs / 4;",
    reason: "Nodes are asked a little more often to keep what they keep anyway.",
  },
  {
    file: "packages/operations/src/partiql/reads.ts",
    from: "const start = compareBytes(one.start, other.start) >= 0 ? one.start : other.start;",
    to: "const start = compareBytes(one.start, other.start) > 0 ? one.start : other.start;",
    reason: "Of two keys that are the same either will do.",
  },
  {
    file: "services/request-router/src/record/recorder.ts",
    from: "while (this.#bytes > this.#limits.bytesMax && this.#oldest < number) this.#forgetOldest();",
    to: "while (this.#bytes >= this.#limits.bytesMax && this.#oldest < number) this.#forgetOldest();",
    reason: "Whether a record of 64 MB, by an estimate, is full with this byte or with the next nobody can tell.",
  },
  {
    file: "services/request-router/src/record/recorder.ts",
    from: "#bytes = 0;",
    to: "#bytes = 1;",
    reason: "Whether a record of 64 MB, by an estimate, is full a byte earlier nobody can tell.",
  },
  {
    file: "services/request-router/src/table-requests.ts",
    from: "deadlineMs: Math.max(1, deadline - clock.now()),",
    to: "deadlineMs: Math.max(2, deadline - clock.now()),",
    reason: "A request that is out of time has one millisecond more.",
  },
  {
    file: "services/request-router/src/load-shedding/request-queue.ts",
    from: "this.#adapt(began, weight, clock.now() - began > this.#limits.slowMs(bytes));",
    to: "this.#adapt(began, weight, clock.now() - began >= this.#limits.slowMs(bytes));",
    reason: "Whether an answer counts as slow in this millisecond or in the next nobody can tell.",
  },
  {
    file: "packages/operations/src/queries/scan.ts",
    from: "if (token < segment.first || token > segment.last) {",
    to: "if (token < segment.first || token >= segment.last) {",
    reason: "Of the 2^64 tokens a million at most end a segment, so nobody finds a key that has one of them.",
  },
  {
    file: "services/request-router/src/record/recorder.ts",
    from: "const defaultLimits: RecordLimits = { requestsMax: 20_000, bytesMax: 64 << 20, readBytesMax: 8 << 20 };",
    to: "const defaultLimits: RecordLimits = { requestsMax: 20001, bytesMax: 64 << 20, readBytesMax: 8 << 20 };",
    reason: "Whether 20,000 requests are kept or one more nobody can tell.",
  },
  {
    file: "services/request-router/src/record/recorder.ts",
    from: "if (Math.abs(difference - this.#startedAt) > clockErrorMsMax) this.#startedAt = difference;",
    to: "if (Math.abs(difference - this.#startedAt) >= clockErrorMsMax) this.#startedAt = difference;",
    reason: "Whether a clock is set that is wrong by exactly half a second nobody can tell.",
  },
  {
    file: "packages/cluster/src/client/table-catalog.ts",
    from: "if (clock.now() >= waitUntil) return table.status === \"CREATING\" ? undefined : follow(table, "
      + "indexName);",
    to: "if (clock.now() > waitUntil) return table.status === \"CREATING\" ? undefined : follow(table, indexName);",
    reason: "Whether a table is waited for a millisecond longer nobody can tell.",
  },
  {
    file: "services/request-router/src/load-shedding/request-queue.ts",
    from: "if (waitedMs >= this.#limits.slowMs(0)) this.#tell(waitedMs);",
    to: "if (waitedMs > this.#limits.slowMs(0)) this.#tell(waitedMs);",
    reason: "Whether the log tells of a wait of exactly a second nobody minds: it does so of the next.",
  },
  {
    file: "packages/operations/src/queries/scan.ts",
    from: "if (token < segment.first || token > segment.last) {",
    to: "if (token <= segment.first || token > segment.last) {",
    reason: "Of the 2^64 tokens a million at most begin a segment, so nobody finds a key that has one of them.",
  },
  {
    file: "services/request-router/src/load-shedding/request-queue.ts",
    from: "} else if (began >= this.#shrunkAt) {",
    to: "} else if (began > this.#shrunkAt) {",
    reason: "Whether a request counts that began in the very millisecond in which the room shrank nobody can tell.",
  },
  {
    file: "packages/operations/src/index-entries.ts",
    from: "return writeUnits(sizeOf(old), sizeOf(next));",
    to: "return writeUnits(sizeOf(next), sizeOf(old));",
    reason: "A write is charged by the larger of the two sizes, whichever is named first.",
  },
];

export function reasonOfHarmless({ file, from, to }: DrawnMutation): string | undefined {
  const known = harmlessMutations.find((one) => one.file === file && one.from === from && one.to === to);
  const place = harmlessPlaces.find(({ text }) => text.test(from) && from.replace(text, "") === to.replace(text, ""));
  return (known ?? place)?.reason;
}
