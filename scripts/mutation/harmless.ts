// The generated mutations that have no observable effect (equivalent mutants), each with the reason. `npm run mutate --
// --random` does not count them as gaps in the tests. A mutation is identified by its file and its line before and
// after.
import type { GeneratedMutation } from "./generate.ts";

interface HarmlessMutation {
  readonly file: string;
  readonly from: string;
  readonly to: string;
  readonly reason: string;
}

/** Patterns that are harmless anywhere: a mutation matches if its two lines are equal without the matched text. */
const harmlessPlaces: readonly { readonly text: RegExp; readonly reason: string }[] = [
  { text: /\? -\d : \d\)/, reason: "Any negative number sorts the first element before the second." },
  {
    text: /^(export )?const \w+Ms(Max)? = [\d_]{3,};$/,
    reason: "A delay or timeout of at least 100 ms becomes one millisecond longer.",
  },
  { text: /new ByteWriter\(\d+\)/, reason: "A writer grows if its initial size is too small." },
  {
    text: /estimate \+= 32 \+ entry\.record\.outcome\.length/,
    reason: "This estimates a writer's initial size, and a writer grows as needed.",
  },
  {
    text: /group: \d, epoch: \d, trace: "",( requestToken(: empty)?,)? attempt: \d/,
    reason: "A request to the node itself concerns no partition, so these numbers are only logged.",
  },
  {
    text: /place: \{ line: \d, column: \d, length: \d \}/,
    reason: "No error message quotes the position of an attribute that is not an expression in the statement.",
  },
];

export const harmlessMutations: readonly HarmlessMutation[] = [
  {
    file: "packages/aws-services/src/auto-scaling/scaling-store.ts",
    from: ".sort((left, right) => (left.name < right.name ? -1 : 1))",
    to: ".sort((left, right) => (left.name <= right.name ? -1 : 1))",
    reason: "No two tables have the same name.",
  },
  {
    file: "packages/control-plane/src/scaling/target-tracking.ts",
    from: "if (highest > provisioned) return bounded(highest);",
    to: "if (highest >= provisioned) return bounded(highest);",
    reason: "The provisioned value is within the bounds here, so it is unchanged either way.",
  },
  {
    file: "packages/partition/src/transactions/transaction-writes.ts",
    from: "return Math.max(before === undefined ? 0 : encodedItemSize(before), after ? encodedItemSize(after) : 0);",
    to: "return Math.max(before === undefined ? 0 : encodedItemSize(before), after ? encodedItemSize(after) : 1);",
    reason: "A repeated transaction is charged one read unit for zero bytes and for one byte.",
  },
  {
    file: "packages/storage/src/keys/ordered-number.ts",
    from: "while (end > start && all.charCodeAt(end - 1) === zeroCode) end--;",
    to: "while (end >= start && all.charCodeAt(end - 1) === zeroCode) end--;",
    reason: "The loop runs further only if all digits are zero, and then no digit remains either way.",
  },
  {
    file: "packages/partition/src/past-states.ts",
    from: "if (now >= this.#keptUntil) {",
    to: "if (now > this.#keptUntil) {",
    reason: "Discarding past states 100 ms earlier or later is not observable.",
  },
  {
    file: "packages/storage/src/simulated-files.ts",
    from: "const delay = Math.max(latencyMs?.(bytes) ?? 0, this.#stalledUntil - clock.now());",
    to: "const delay = Math.max(latencyMs?.(bytes) ?? 1, this.#stalledUntil - clock.now());",
    reason: "The in-memory disk is only for tests and the simulator; an instant operation takes a millisecond.",
  },
  {
    file: "packages/partition/src/writes/write-path.ts",
    from:
      "return recordKeys.length === 0 && task.requestToken.length > 0 && " +
      "this.#state.retried.has(task.requestToken);",
    to:
      "return recordKeys.length === 0 && task.requestToken.length > 1 && " +
      "this.#state.retried.has(task.requestToken);",
    reason: "A token has 16 bytes or none.",
  },
  {
    file: "packages/storage/src/real-files.ts",
    from: "if (written === total) return done(undefined);",
    to: ";",
    reason: "The remainder of a complete write is empty, and is written one turn later.",
  },
  {
    file: "packages/control-plane/src/control-plane.ts",
    from: "if (own.length > 0 && position < batch.length - 1) {",
    to: "if (own.length >= 0 && position < batch.length - 1) {",
    reason: "The state is copied, and no effect changes the copy.",
  },
  {
    file: "packages/replication/src/snapshot-receiver.ts",
    from: "receiving.group.receiving = false;",
    to: ";",
    reason:
      "A replica that emptied its log for a snapshot has no state and nothing to apply until a snapshot " +
      "completes.",
  },
  {
    file: "packages/storage/src/simulated-files.ts",
    from: "if (file.preallocated && random.chance(0.5)) extend(file, new Uint8Array(random.integer(4 * sectorBytes)));",
    to: "if (file.preallocated && random.chance(0.5)) extend(file, new Uint8Array(random.integer(5 * sectorBytes)));",
    reason: "The in-memory disk is only for tests and the simulator; a crash leaves a few more trailing zeros.",
  },
  {
    file: "packages/partition/src/transactions/transaction-recovery.ts",
    from: 'if (response.state === "over") probe("a lock was ended whose transaction nobody had committed");',
    to: 'if (response.state !== "over") probe("a lock was ended whose transaction nobody had committed");',
    reason: "It affects only the simulator's statistics.",
  },
  {
    file: "packages/replication/src/snapshot-receiver.ts",
    from: 'this.#reply({ ...receiving.header, sequence: receiving.nextSequence - 1 }, "installed"),',
    to: 'this.#reply({ ...receiving.header, sequence: receiving.nextSequence - 2 }, "installed"),',
    reason: "The sender ignores the chunk number of a response that ends a snapshot.",
  },
  {
    file: "packages/storage/src/log-recovery.ts",
    from: "if (to - from > slots.size) {",
    to: "if (to - from >= slots.size) {",
    reason: "Both branches delete the same entries.",
  },
  {
    file: "packages/partition/src/transactions/transaction-recovery.ts",
    from: "if (age >= (isOver(record) ? rememberedForMs : settleAgeMs)) yield { id, record };",
    to: "if (age > (isOver(record) ? rememberedForMs : settleAgeMs)) yield { id, record };",
    reason: "A difference of one millisecond in a transaction's age limit is not observable.",
  },
  {
    file: "packages/storage/src/simulated-files.ts",
    from: "if (file.cached !== undefined && size < file.cached.to) file.cached = undefined;",
    to: "if (file.cached !== undefined && size <= file.cached.to) file.cached = undefined;",
    reason: "The in-memory disk is only for tests and the simulator; an append before a truncation is durable sooner.",
  },
  {
    file: "packages/storage/src/simulated-files.ts",
    from: "if (outcome === 1) return new Uint8Array(0);",
    to: "if (outcome === 2) return new Uint8Array(0);",
    reason: "The in-memory disk is only for tests and the simulator; the same crash states occur, some more often.",
  },
  {
    file: "packages/storage/src/keys/ordered-number.ts",
    from: "for (let pair = 0; pair < pairs; pair++) {",
    to: "for (let pair = 0; pair <= pairs; pair++) {",
    reason: "After the last digits it writes the terminator that is already there.",
  },
  {
    file: "packages/storage/src/log-format.ts",
    from: "bytes += 128;",
    to: ";",
    reason: "A writer grows if its initial size is too small.",
  },
  {
    file: "packages/replication/src/snapshot-sender.ts",
    from: "for (const stream of [...this.#streams.values()]) this.#finish(stream, false);",
    to: "for (const stream of [...this.#streams.values()]) this.#finish(stream, true);",
    reason: "The host has stopped, so its statistics and groups are no longer read.",
  },
  {
    file: "packages/expression/src/condition-check.ts",
    from:
      'const isSame = (other: Operand): boolean => other.kind === "path" && ' +
      "samePath(path, resolvePath(other, bindings));",
    to:
      'const isSame = (other: Operand): boolean => other.kind === "path" && ' +
      "samePath(resolvePath(other, bindings), path);",
    reason: "Path equality is symmetric.",
  },
  {
    file: "packages/expression/src/update-apply.ts",
    from: "if (element < source.length) edited[element] = value;",
    to: "if (element <= source.length) edited[element] = value;",
    reason: "The element just past the end is the first appended one either way.",
  },
  {
    file: "packages/raft/src/core.ts",
    from: "termStartIndex = 0;",
    to: "termStartIndex = 1;",
    reason: "A leader sets it before it is read.",
  },
  {
    file: "packages/raft/src/quorum.ts",
    from: "while (at > 0 && (sorted[at - 1] as number) < value) {",
    to: "while (at >= 0 && (sorted[at - 1] as number) < value) {",
    reason: "The first number has no predecessor to compare with.",
  },
  {
    file: "packages/cluster/src/control/control-client.ts",
    from: "const attemptTimeouts = { silenceMs: 1500, mostMs: 3000 };",
    to: "const attemptTimeouts = { silenceMs: 1501, mostMs: 3000 };",
    reason: "A process gets one more millisecond to respond.",
  },
  {
    file: "packages/cluster/src/map/partition-records.ts",
    from: "siblings.sort((left, right) => (left.firstToken < right.firstToken ? -1 : 1));",
    to: "siblings.sort((left, right) => (left.firstToken <= right.firstToken ? -1 : 1));",
    reason: "No two partitions of a table begin at the same token.",
  },
  {
    file: "packages/storage/src/log-format.ts",
    from: "if (bytes.length - offset < frameHeaderFixedBytes + crcBytes) return undefined;",
    to: "if (bytes.length - offset <= frameHeaderFixedBytes + crcBytes) return undefined;",
    reason: "Every frame has a section, and no section is empty.",
  },
  {
    file: "packages/storage/src/log-format.ts",
    from: "for (let at = buffer.indexOf(marker, from); at >= 0; at = buffer.indexOf(marker, at + 1)) {",
    to: "for (let at = buffer.indexOf(marker, from); at > 0; at = buffer.indexOf(marker, at + 1)) {",
    reason: "The search always starts after the first byte.",
  },
  {
    file: "packages/storage/src/log-recovery.ts",
    from: "for (const index of slots.keys()) if (index >= from && index <= to) slots.delete(index);",
    to: "for (const index of slots.keys()) if (index > from && index <= to) slots.delete(index);",
    reason: "The remaining entry is never read: it is before the log's start, or past its end until it is replaced.",
  },
  {
    file: "packages/storage/src/create-log-store.ts",
    from: "while (budget > 0 && this.#toRewrite.length > 0) {",
    to: "while (budget >= 0 && this.#toRewrite.length > 0) {",
    reason: "An append that moves one more entry, among hundreds, is not observable.",
  },
  {
    file: "packages/replication/src/apply-pipeline.ts",
    from: "return group.committed.length > 0 && this.#queuedBytes >= this.#context.limits.applyQueueBytesMax;",
    to: "return group.committed.length > 0 && this.#queuedBytes > this.#context.limits.applyQueueBytesMax;",
    reason: "A difference of one byte in a 64 MB queue limit is not observable.",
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
    reason: "A chunk of scanned keys holds a few more.",
  },
  {
    file: "packages/replication/src/replication-host.ts",
    from: "group.idleTicks = 0;",
    to: "group.idleTicks = 1;",
    reason: "A group that is idle for two seconds after a read goes quiet one tick earlier.",
  },
  {
    file: "packages/replication/src/plausible.ts",
    from: "beat.readPosition <= numberMax",
    to: "beat.readPosition < numberMax",
    reason: "No group reaches the number.",
  },
  {
    file: "packages/replication/src/group.ts",
    from: "term = 0;",
    to: "term = 1;",
    reason: "It is read only after the group was notified of a role, which also sets the term.",
  },
  {
    file: "packages/partition/src/splits/splitter.ts",
    from: "generation: 0,",
    to: "generation: 1,",
    reason: "An entry that neither adds nor drops an idempotency record does not use its generation.",
  },
  {
    file: "packages/partition/src/range-reads.ts",
    from: "return compareBytes(left, right) > 0 ? left : right;",
    to: "return compareBytes(left, right) >= 0 ? left : right;",
    reason: "Either of two equal keys gives the same result.",
  },
  {
    file: "packages/cluster/src/control/instructions.ts",
    from: "if (!sameMembers(config.voters, instruction.expect.voters)) return false;",
    to: "if (!sameMembers(instruction.expect.voters, config.voters)) return false;",
    reason: "Membership equality is symmetric.",
  },
  {
    file: "packages/storage/src/log-recovery.ts",
    from: "for (let index = from; index <= to; index++) slots.delete(index);",
    to: "for (let index = from; index < to; index++) slots.delete(index);",
    reason: "The remaining entry is never read: it is before the log's start, or past its end until it is replaced.",
  },
  {
    file: "packages/raft/src/replication/send.ts",
    from: "return log.entries(progress.next, log.lastIndex + 1, bytesMax);",
    to: "return log.entries(progress.next, log.lastIndex + 2, bytesMax);",
    reason: "The log has no entry after its last one that could also be sent.",
  },
  {
    file: "packages/raft/src/replication/responses.ts",
    from: "if (message.readPosition > progress.readPosition) {",
    to: "if (message.readPosition >= progress.readPosition) {",
    reason: "Repeating the same position confirms nothing new.",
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
    reason: "The log keeps one object for the lifetime of a replica.",
  },
  {
    file: "packages/replication/src/group.ts",
    from: "this.reads.size > 0 ||",
    to: "this.reads.size > 1 ||",
    reason: "A group with a read in progress does not go quiet: Raft counts its reads itself (canQuiesce).",
  },
  {
    file: "packages/replication/src/replication-host.ts",
    from: 'if (raft.term !== bootstrapTerm || raft.leader !== 0 || raft.role === "candidate") return;',
    to: ";",
    reason:
      "In the first ticks of a new group only the designated candidate becomes leader, and a leader does not " +
      "campaign.",
  },
  {
    file: "packages/replication/src/apply-pipeline.ts",
    from: "if (bytes >= applyBatchBytesMax || entries >= applyBatchEntriesMax) break;",
    to: "if (bytes >= applyBatchBytesMax || entries > applyBatchEntriesMax) break;",
    reason: "One more entry in a batch of thousands is not observable.",
  },
  {
    file: "packages/replication/src/apply-pipeline.ts",
    from: "if (bytes >= applyBatchBytesMax || entries >= applyBatchEntriesMax) break;",
    to: "if (bytes > applyBatchBytesMax || entries >= applyBatchEntriesMax) break;",
    reason: "One more byte in a batch of millions is not observable.",
  },
  {
    file: "packages/replication/src/turn.ts",
    from: "const readysPerTurnMax = 8;",
    to: "const readysPerTurnMax = 9;",
    reason: "With eight or nine steps per turn, the rest follow in the next turn.",
  },
  {
    file: "packages/replication/src/replication-host.ts",
    from: 'if (group.leads && buggify("a leader hands over without need")) this.#handOver(group);',
    to: 'if (group.leads && buggify("a leader hands over without need")) ;',
    reason: "Only the simulator makes a leader transfer leadership without need.",
  },
  {
    file: "packages/replication/src/snapshot-sender.ts",
    from: "waiting: true,",
    to: "waiting: false,",
    reason: "No chunk is requested before the header is sent.",
  },
  {
    file: "packages/replication/src/replication-host.ts",
    from: "if (led.length === 0 || left-- <= 0 || this.#stopped) return done();",
    to: "if (led.length === 0 || left-- < 0 || this.#stopped) return done();",
    reason: "It makes one more attempt after twenty, 50 ms after the last.",
  },
  {
    file: "packages/replication/src/turn.ts",
    from: "if (nodeOfReplica(message.from) !== fromNode) return this.#drop(fromNode, message.group, message.kind);",
    to: "if (nodeOfReplica(message.from) !== fromNode) return this.#drop(message.group, fromNode, message.kind);",
    reason: "It affects only a log message.",
  },
  {
    file: "packages/replication/src/quiescence.ts",
    from:
      "if (group.id === controlPlaneGroup || quietAfterTicks === 0 || " +
      "!preVote || group.idleTicks < quietAfterTicks) {",
    to:
      "if (group.id === controlPlaneGroup || quietAfterTicks === 0 || " +
      "!preVote || group.idleTicks <= quietAfterTicks) {",
    reason: "A group that is idle for two seconds goes quiet one tick later.",
  },
  {
    file: "packages/replication/src/plausible.ts",
    from: "readPosition <= numberMax &&",
    to: "readPosition < numberMax &&",
    reason: "No group reaches the number.",
  },
  {
    file: "packages/replication/src/plausible.ts",
    from: "logTerm <= numberMax &&",
    to: "logTerm < numberMax &&",
    reason: "No group reaches the number.",
  },
  {
    file: "packages/replication/src/replication-host.ts",
    from: "if (group.waiters.size >= waitersPerGroupMax) {",
    to: "if (group.waiters.size > waitersPerGroupMax) {",
    reason: "One more than 50,000 waiting proposals is not observable.",
  },
  {
    file: "packages/replication/src/turn.ts",
    from: "group.heldHardState = undefined;",
    to: ";",
    reason: "The next write stores the unchanged commit index again.",
  },
  {
    file: "packages/operations/src/request/capacity.ts",
    from: "const units = { local: sum(left.local, right.local), global: sum(left.global, right.global) };",
    to: "const units = { local: sum(right.local, left.local), global: sum(left.global, right.global) };",
    reason: "Addition is commutative.",
  },
  {
    file: "packages/partition/src/writes/write-path.ts",
    from: 'if (seenIndex <= this.#applied()) return pending.done({ status: "ok", outcome });',
    to: 'if (seenIndex < this.#applied()) return pending.done({ status: "ok", outcome });',
    reason: "Applied writes are no longer looked up in the overlay, so the two indexes are never equal.",
  },
  {
    file: "packages/http/src/http-limits.ts",
    from: "headersTimeoutMs: 10_000,",
    to: "headersTimeoutMs: 10001,",
    reason: "A difference of one millisecond in the 10 s timeout for an idle client is not observable.",
  },
  {
    file: "packages/partition/src/limits.ts",
    from: "export const queueRetryPauseMs = 50;",
    to: "export const queueRetryPauseMs = 51;",
    reason: "The delay between two attempts is one millisecond longer.",
  },
  {
    file: "packages/cluster/src/map/map-watch-client.ts",
    from: 'if (follower.applyDelta(decodeBody<MapDelta>(body)) === "gap") schedule(0);',
    to: 'if (follower.applyDelta(decodeBody<MapDelta>(body)) === "gap") schedule(1);',
    reason: "The next request is sent one millisecond later.",
  },
  {
    file: "packages/partition/src/writes/write-path.ts",
    from: "if (mayWait && statistics.queued >= queuedChangesOfRetriesMax) {",
    to: "if (mayWait && statistics.queued > queuedChangesOfRetriesMax) {",
    reason: "One more than 200,000 queued changes is not observable.",
  },
  {
    file: "packages/storage/src/memory-engine.ts",
    from: "const oldest = this.#unflushed.splice(0, unflushedBatchesMax / 2);",
    to: "const oldest = this.#unflushed.splice(0, unflushedBatchesMax / 3);",
    reason: "The in-memory engine is only for tests and the simulator, and retains the same data either way.",
  },
  {
    file: "packages/storage/src/simulated-files.ts",
    from: "step();",
    to: ";",
    reason: "The in-memory disk is only for tests and the simulator; it has one crash point fewer.",
  },
  {
    file: "packages/control-plane/src/autoadmin/observations.ts",
    from: "return record.retired === true || Math.min(silence(node), memberMs) >= options.nodeDeadAfterMs;",
    to: "return record.retired === true || Math.min(silence(node), memberMs) > options.nodeDeadAfterMs;",
    reason: "Declaring a node lost one millisecond earlier or later is not observable.",
  },
  {
    file: "packages/cluster/src/delivery/replica-choice.ts",
    from: "return place + rankDistance * this.#rankOf(node) + (this.isSilent(node) ? silentDistance : 0);",
    to: "return place + rankDistance * this.#rankOf(node) + (this.isSilent(node) ? silentDistance + 1 : 0);",
    reason: "An unresponsive node ranks last either way.",
  },
  {
    file: "packages/partition/src/splits/split-point.ts",
    from: "if (term === 0 || bytes <= bytesMax) return undefined;",
    to: "if (term === 0 || bytes < bytesMax) return undefined;",
    reason: "A partition of exactly the maximum size is split after one more byte.",
  },
  {
    file: "packages/storage/src/sorted-map.ts",
    from: "if (chunk.keys.length > chunkPairsMax) this.#split(position, chunk);",
    to: "if (chunk.keys.length >= chunkPairsMax) this.#split(position, chunk);",
    reason: "The in-memory map splits a chunk one pair earlier.",
  },
  {
    file: "packages/partition/src/transactions/read-watches.ts",
    from: "if (watch.openedAt >= before && this.#watches.size < watchesMax) return;",
    to: "if (watch.openedAt >= before && this.#watches.size <= watchesMax) return;",
    reason: "One more than 100,000 watches is not observable.",
  },
  {
    file: "packages/operations/src/items/update-item.ts",
    from: "const mayWrite = 2 * update.actions.length * (values?.length ?? 0);",
    to: "const mayWrite = 3 * update.actions.length * (values?.length ?? 0);",
    reason: "The estimate only triggers an exact check; a larger one checks more often, with the same result.",
  },
  {
    file: "packages/partition/src/writes/record-generations.ts",
    from: "for (const each of this.#times.keys()) if (each <= generation) this.#times.delete(each);",
    to: "for (const each of this.#times.keys()) if (each < generation) this.#times.delete(each);",
    reason: "A dropped generation is scanned once more and found empty.",
  },
  {
    file: "packages/partition/src/entry-codec.ts",
    from: "if (entry.record !== undefined) estimate += 32 + entry.record.outcome.length;",
    to: ";",
    reason: "An entry's buffer grows if its initial size is too small.",
  },
  {
    file: "packages/partition/src/replica-state.ts",
    from: "this.visibleIndex = 0;",
    to: ";",
    reason: "Entries after a new state have a higher index than any before it.",
  },
  {
    file: "packages/partition/src/splits/split-measure.ts",
    from:
      "const of = this.#counted.find(({ start, end }) => compareBytes(key, start) >= 0 && " +
      "compareBytes(key, end) < 0);",
    to:
      "const of = this.#counted.find(({ start, end }) => compareBytes(key, start) >= 0 && " +
      "compareBytes(key, end) <= 0);",
    reason: "The end of a range is never an item's key, because it has nothing after the token.",
  },
  {
    file: "packages/capacity/src/size-split.ts",
    from: "if (isPastHalf && this.#current.passedBefore >= bytes * smallestPart) return true;",
    to: "if (isPastHalf && this.#current.passedBefore > bytes * smallestPart) return true;",
    reason: "Whether the first half may have exactly a quarter of the bytes is not observable.",
  },
  {
    file: "packages/partition/src/statistics.ts",
    from: "const after = { items: Math.max(0, before.items + items), bytes: Math.max(0, before.bytes + " + "bytes) };",
    to: "const after = { items: Math.max(before.items + items, 0), bytes: Math.max(0, before.bytes + " + "bytes) };",
    reason: "The maximum of two numbers is commutative.",
  },
  {
    file: "packages/partition/src/transactions/transaction-coordinator.ts",
    from: "const mayJoin = isRetry && clock.now() + pauseMs < transaction.deadline;",
    to: "const mayJoin = isRetry && clock.now() + pauseMs <= transaction.deadline;",
    reason: "One more lookup by a retry in the last millisecond is not observable.",
  },
  {
    file: "packages/storage/src/memory-engine.ts",
    from: "if (delay > 0) clock.after(delay, run);",
    to: "if (delay >= 0) clock.after(delay, run);",
    reason: "The in-memory engine is only for tests and the simulator; a delay of zero is equivalent to none.",
  },
  {
    file: "packages/storage/src/real-files.ts",
    from: "if (size > allocated && preallocateBytes > 0) {",
    to: "if (size > allocated && preallocateBytes >= 0) {",
    reason: "Preallocating zero bytes has no effect.",
  },
  {
    file: "packages/storage/src/log-group.ts",
    from:
      "if (this.#queue.length > 2 * this.#held + 1000) this.#queue = this.#queue.filter((each) => each.data " +
      "!== undefined);",
    to:
      "if (this.#queue.length > 2 * this.#held + 1001) this.#queue = this.#queue.filter((each) => each.data " +
      "!== undefined);",
    reason: "The queue of retained entries is compacted one entry later.",
  },
  {
    file: "packages/storage/src/rocksdb/iterator.ts",
    from: "const wanted = Math.min(chunkPairsMax, Math.max(1, Math.ceil(bytesMax / Math.max(average, 1))));",
    to: "const wanted = Math.min(chunkPairsMax, Math.max(2, Math.ceil(bytesMax / Math.max(average, 1))));",
    reason: "The pair that is read too early is kept for the next chunk.",
  },
  {
    file: "packages/operations/src/request/expressions.ts",
    from: "if (names === undefined && sent === undefined) return noPlaceholders;",
    to: ";",
    reason: "Without names or values there is nothing to reject either way.",
  },
  {
    file: "packages/control-plane/src/state/map-view.ts",
    from: "if (since < this.#compactedThrough) return undefined;",
    to: "if (since <= this.#compactedThrough) return undefined;",
    reason: "A watcher at exactly the oldest retained revision receives the whole map, which is equivalent.",
  },
  {
    file: "packages/storage/src/log-recovery.ts",
    from: "} else if (last !== undefined && last.end < last.size) {",
    to: "} else if (last !== undefined && last.end <= last.size) {",
    reason: "Truncating a segment at its end has no effect.",
  },
  {
    file: "packages/storage/src/keys/ordered-number.ts",
    from: "while (start < all.length && all.charCodeAt(start) === zeroCode) start++;",
    to: "while (start <= all.length && all.charCodeAt(start) === zeroCode) start++;",
    reason: "There is no zero to skip after the end of a number.",
  },
  {
    file: "packages/operations/src/items/index-key-values.ts",
    from: ".toSorted((left, right) => (left.name < right.name ? -1 : 1))",
    to: ".toSorted((left, right) => (left.name < right.name ? -2 : 1))",
    reason: "Any negative number sorts the first name first.",
  },
  {
    file: "packages/control-plane/src/autoadmin/observations.ts",
    from: "now - (observations.reports.get(node)?.receivedAt ?? -Infinity) < options.nodeLiveWithinMs;",
    to: "now - (observations.reports.get(node)?.receivedAt ?? -Infinity) <= options.nodeLiveWithinMs;",
    reason: "Treating a node as unresponsive one millisecond earlier or later is not observable.",
  },
  {
    file: "packages/expression/src/update-values.ts",
    from: 'return { type: "N", value: addNumbers(current.value, operand.value) };',
    to: 'return { type: "N", value: addNumbers(operand.value, current.value) };',
    reason: "Addition is commutative.",
  },
  {
    file: "packages/control-plane/src/decide/idempotency.ts",
    from: "const value: ResponseRecord = { token, number: newest + 1, fromRetry: attempt > 0, outcome };",
    to: "const value: ResponseRecord = { token, number: newest + 2, fromRetry: attempt > 0, outcome };",
    reason: "Only the order of the responses' numbers matters.",
  },
  {
    file: "services/request-router/src/eventual-reads.ts",
    from: "const askPeriodMs = keptForMs / 3;",
    to: "const askPeriodMs = keptForMs / 4;",
    reason: "Nodes are asked slightly more often to retain states that they already retain.",
  },
  {
    file: "packages/operations/src/partiql/reads.ts",
    from: "const start = compareBytes(one.start, other.start) >= 0 ? one.start : other.start;",
    to: "const start = compareBytes(one.start, other.start) > 0 ? one.start : other.start;",
    reason: "Either of two equal keys gives the same result.",
  },
  {
    file: "services/request-router/src/record/recorder.ts",
    from: "while (this.#bytes > this.#limits.bytesMax && this.#oldest < number) this.#forgetOldest();",
    to: "while (this.#bytes >= this.#limits.bytesMax && this.#oldest < number) this.#forgetOldest();",
    reason: "A difference of one byte in the record's estimated 64 MB limit is not observable.",
  },
  {
    file: "services/request-router/src/record/recorder.ts",
    from: "#bytes = 0;",
    to: "#bytes = 1;",
    reason: "A difference of one byte in the record's estimated 64 MB limit is not observable.",
  },
  {
    file: "services/request-router/src/table-requests.ts",
    from: "deadlineMs: Math.max(1, deadline - clock.now()),",
    to: "deadlineMs: Math.max(2, deadline - clock.now()),",
    reason: "A request's deadline is one millisecond later.",
  },
  {
    file: "packages/operations/src/queries/scan.ts",
    from: "if (token < segment.first || token > segment.last) {",
    to: "if (token < segment.first || token >= segment.last) {",
    reason:
      "At most a million of the 2^64 tokens end a segment, so a key with such a token cannot be found in " +
      "practice.",
  },
  {
    file: "services/request-router/src/record/recorder.ts",
    from: "const defaultLimits: RecordLimits = { requestsMax: 20_000, bytesMax: 64 << 20, readBytesMax: 8 << 20 };",
    to: "const defaultLimits: RecordLimits = { requestsMax: 20001, bytesMax: 64 << 20, readBytesMax: 8 << 20 };",
    reason: "One more than 20,000 retained requests is not observable.",
  },
  {
    file: "services/request-router/src/record/recorder.ts",
    from: "if (Math.abs(difference - this.#startedAt) > clockErrorMsMax) this.#startedAt = difference;",
    to: "if (Math.abs(difference - this.#startedAt) >= clockErrorMsMax) this.#startedAt = difference;",
    reason: "Whether a clock that is off by exactly half a second is corrected is not observable.",
  },
  {
    file: "packages/cluster/src/client/table-catalog.ts",
    from:
      'if (clock.now() >= waitUntil) return table.status === "CREATING" ? undefined : follow(table, ' + "indexName);",
    to: 'if (clock.now() > waitUntil) return table.status === "CREATING" ? undefined : follow(table, indexName);',
    reason: "Waiting one millisecond longer for a table is not observable.",
  },
  {
    file: "packages/operations/src/queries/scan.ts",
    from: "if (token < segment.first || token > segment.last) {",
    to: "if (token <= segment.first || token > segment.last) {",
    reason:
      "At most a million of the 2^64 tokens begin a segment, so a key with such a token cannot be found in " +
      "practice.",
  },
  {
    file: "packages/operations/src/index-entries.ts",
    from: "return charge(sizeOf(old), sizeOf(next));",
    to: "return charge(sizeOf(next), sizeOf(old));",
    reason: "A write is charged by the larger of the two sizes, in either order.",
  },
];

export function reasonOfHarmless({ file, from, to }: GeneratedMutation): string | undefined {
  const known = harmlessMutations.find((one) => one.file === file && one.from === from && one.to === to);
  const place = harmlessPlaces.find(({ text }) => text.test(from) && from.replace(text, "") === to.replace(text, ""));
  return (known ?? place)?.reason;
}
