// The faults that destroy data permanently: a lost disk, a corrupted log. They are injected only when the cluster can
// tolerate them, so that one good replica of everything always remains; until then they wait. Other faults could delay
// that indefinitely, so after a while they are suspended until the cluster is fully replicated.
import type { Random } from "@azimuth/foundation/random.ts";
import { scanFrames } from "@azimuth/storage/log-format.ts";
import type { FaultKind } from "./fault-plan.ts";
import { isFullyReplicated } from "../checks/health.ts";
import type { Undo } from "./holds.ts";
import type { Operator } from "../world/operator.ts";
import type { World } from "../world/world.ts";

export type Destruction = "lose-disk" | "damage-log";

const pollPeriodMs = 200;
/**
 * Both times count from when a destructive fault was chosen: other faults are suspended after the first, and it is
 * abandoned after the second.
 */
const suspendOthersAfterMs = 2000;
const waitMsMax = 8000;

export interface AttritionParts {
  readonly world: World;
  readonly operator: Operator;
  readonly random: Random;
  /** Keeps a node down until the returned function is called. */
  readonly keepDown: (name: string) => Undo;
  /** Returns whether a node is exempt from destructive faults. */
  readonly isSpared: (name: string) => boolean;
  /** Reports each fault once it has been injected, with the function that ends it. */
  readonly injected: (kind: FaultKind, name: string, undo: Undo) => void;
}

export class Attrition {
  readonly #parts: AttritionParts;
  #pending: { readonly kind: Destruction; readonly since: number } | undefined;
  #isDamaged = false;
  #stopped = false;

  constructor(parts: AttritionParts) {
    this.#parts = parts;
  }

  /** Whether a destroyed replica has not been replaced yet. */
  get isDamaged(): boolean {
    if (this.#isDamaged && this.#isReplicated()) this.#isDamaged = false;
    return this.#isDamaged;
  }

  /** Whether other faults should be suspended, so that the cluster becomes fully replicated. */
  get needsQuiet(): boolean {
    return this.#pending !== undefined && this.#parts.world.time.now() - this.#pending.since >= suspendOthersAfterMs;
  }

  stop(): void {
    this.#stopped = true;
  }

  /** Destroys the data of some node, as soon as the cluster is fully replicated. */
  destroy(kind: Destruction): void {
    if (this.#pending !== undefined) return;
    this.#pending = { kind, since: this.#parts.world.time.now() };
    this.#maybeDestroy();
  }

  #maybeDestroy(): void {
    const { world, random, keepDown, isSpared, injected } = this.#parts;
    if (this.#stopped || this.#pending === undefined) return;
    const { kind, since } = this.#pending;
    if (!this.isDamaged && this.#isReplicated()) {
      const nodes = [...world.nodes].filter(([each, { isRemoved }]) => !isRemoved && !isSpared(each));
      const [name] = random.pick(nodes);
      const start = keepDown(name);
      if (kind === "lose-disk") world.loseDisk(name);
      if (kind === "lose-disk" || this.#damageLog(name)) {
        this.#pending = undefined;
        this.#isDamaged = true;
        return injected(kind, name, start);
      }
      start();
    }
    if (world.time.now() - since >= waitMsMax) this.#pending = undefined;
    else world.time.after(pollPeriodMs, () => this.#maybeDestroy());
  }

  /**
   * Flips a byte that was synced. It spares the very last append (a record and perhaps the header of its file),
   * because recovery cannot tell whether that was ever synced. Returns false when the log has nothing else.
   */
  #damageLog(name: string): boolean {
    const { world, random } = this.#parts;
    const disk = world.nodes.get(name)?.disk;
    if (disk === undefined) return false;
    const files = disk.names().filter((file) => file.startsWith("log-0")).map((file) => {
      const bytes = disk.content(file) ?? new Uint8Array(0);
      const frames = scanFrames(bytes, 0).items.filter(({ kind }) => kind === "frame");
      const lastAppendAt = frames.length > 1 ? frames.at(-1)?.offset : 0;
      return { file, bytes: bytes.length, frames: frames.length, lastAppendAt };
    });
    while (files.length > 0 && files.at(-1)?.frames === 0) files.pop();
    if (files.length === 0) return false;
    const chosen = random.pick(files);
    const bytes = chosen === files.at(-1) ? (chosen.lastAppendAt ?? 0) : chosen.bytes;
    if (bytes === 0) return false;
    world.flipLogByte(name, chosen.file, random.integer(bytes));
    return true;
  }

  #isReplicated(): boolean {
    return isFullyReplicated(this.#parts.world, this.#parts.operator);
  }
}
