// Implements Files on a simulated disk in memory, which can crash, tear writes, stall, fill up, fail and rot.
//
// A SimulatedDisk outlives the processes that use it: `disk.open(onFatal)` is what one process sees, `crash` ends it.
// What was synced survives a crash whole. Of an append in flight, each 512-byte sector is written, left as zeros or
// filled with garbage, and the file may end anywhere within it, or continue with preallocated zeros. When only the
// process ends, the next one finds the append whole, because the system's cache has it, and a later crash may still
// tear it. Creating, truncating, removing and atomic writing are durable when they return. So is a write in the
// background, unless the disk is stalled: it then waits, and is lost if the process ends.
//
// Every operation is one or two numbered steps (an append has two: submitted and completed); `killAfter` stops the
// process at a given step, so that a test can crash at each of them in turn.
import { assert } from "@azimuth/foundation/assert.ts";
import type { Clock, Timer } from "@azimuth/foundation/clock.ts";
import type { Random } from "@azimuth/foundation/random.ts";
import type { AppendFile, Files } from "./files.ts";

const sectorBytes = 512;
const noSpace = "ENOSPC: no space left on the simulated disk";

/** Thrown into the running process at the step where it is killed; only the test or simulator may catch it. */
export class SimulatedKill extends Error {
  override readonly name = "SimulatedKill";
}

export interface SimulatedDiskOptions {
  readonly clock: Clock;
  /** Milliseconds a synced append takes; without it, until the end of this turn of the event loop. */
  readonly latencyMs?: (bytes: number) => number;
}

export interface SimulatedDisk {
  /** Returns the Files of one process. Opening again orphans the previous one. */
  open(onFatal: (error: Error) => void): Files;
  /** Ends the process; keeps what was synced and a random part of what was in flight. */
  crash(random: Random): void;
  /** No append completes before this time of the clock. */
  stallUntil(timeMs: number): void;
  /** While full, appends and creations fail. */
  setFull(full: boolean): void;
  failNextSync(reason: string): void;
  /** Flips bits of one stored byte, as rot does. */
  flipByte(name: string, offset: number, mask?: number): void;
  /** Kills the process after this many more steps; undefined cancels that. */
  killAfter(steps: number | undefined): void;
  readonly steps: number;
  /** Stored content by name, for tests. */
  content(name: string): Uint8Array | undefined;
  names(): readonly string[];
}

interface StoredFile {
  /** Grown by doubling; the first `size` bytes are the synced content. */
  buffer: Uint8Array;
  size: number;
  inFlight: Uint8Array | undefined;
  /** The last append, if it failed: any part of it may survive the process, but it is lost if the process continues. */
  failed: Uint8Array | undefined;
  /** The location of a dead process's unfinished append, until it has been rewritten. */
  cached: { readonly from: number; readonly to: number } | undefined;
  readonly preallocated: boolean;
  /** How many times the running process has it open. */
  openings: number;
}

function storedFile(content: Uint8Array, preallocated: boolean): StoredFile {
  const nothing = { inFlight: undefined, failed: undefined, cached: undefined };
  return { buffer: content, size: content.length, ...nothing, preallocated, openings: 0 };
}

function extend(file: StoredFile, bytes: Uint8Array): void {
  if (file.size + bytes.length > file.buffer.length) {
    const grown = new Uint8Array(Math.max(2 * file.buffer.length, file.size + bytes.length, 4096));
    grown.set(file.buffer.subarray(0, file.size));
    file.buffer = grown;
  }
  file.buffer.set(bytes, file.size);
  file.size += bytes.length;
}

export function createSimulatedDisk(options: SimulatedDiskOptions): SimulatedDisk {
  return new Disk(options);
}

class Disk implements SimulatedDisk {
  readonly #options: SimulatedDiskOptions;
  readonly #files = new Map<string, StoredFile>();
  readonly #timers = new Set<Timer>();
  #session = 0;
  #stalledUntil = -Infinity;
  #full = false;
  #failure: string | undefined;
  #stepsLeft = Infinity;
  #steps = 0;

  constructor(options: SimulatedDiskOptions) {
    this.#options = options;
  }

  get steps(): number {
    return this.#steps;
  }

  killAfter(steps: number | undefined): void {
    this.#stepsLeft = steps ?? Infinity;
  }

  stallUntil(timeMs: number): void {
    this.#stalledUntil = timeMs;
  }

  setFull(full: boolean): void {
    this.#full = full;
  }

  failNextSync(reason: string): void {
    this.#failure = reason;
  }

  flipByte(name: string, offset: number, mask = 0x10): void {
    const { buffer, size } = this.#get(name);
    assert(offset < size, `${name} has no byte ${offset}`);
    buffer[offset] = (buffer[offset] as number) ^ mask;
  }

  content(name: string): Uint8Array | undefined {
    const file = this.#files.get(name);
    return file?.buffer.slice(0, file.size);
  }

  names(): readonly string[] {
    return [...this.#files.keys()].sort();
  }

  crash(random: Random): void {
    this.#session++;
    this.#stepsLeft = Infinity;
    for (const timer of this.#timers) timer.cancel();
    this.#timers.clear();
    for (const name of this.names()) {
      const file = this.#get(name);
      const left = file.inFlight ?? file.failed;
      if (left !== undefined) extend(file, tear(left, random));
      file.inFlight = undefined;
      file.failed = undefined;
      if (file.cached !== undefined) tearCached(file, file.cached, random);
      file.cached = undefined;
      if (file.preallocated && random.chance(0.5)) extend(file, new Uint8Array(random.integer(4 * sectorBytes)));
    }
  }

  open(onFatal: (error: Error) => void): Files {
    const session = ++this.#session;
    const step = (): void => this.#step(session);
    for (const file of this.#files.values()) {
      keepInCache(file);
      file.openings = 0;
    }
    return {
      list: () => this.names(),
      create: (name, preallocateBytes) => {
        step();
        assert(!this.#files.has(name), `${name} exists`);
        if (this.#full) this.#fatal(onFatal, noSpace);
        this.#files.set(name, storedFile(new Uint8Array(0), preallocateBytes > 0));
        return this.#openFile(name, session);
      },
      open: (name) => this.#openFile(name, session),
      truncate: (name, size) => {
        step();
        const file = this.#get(name);
        assert(file.openings === 0 && size <= file.size, `${name} cannot be cut at ${size}`);
        file.size = size;
        if (file.cached !== undefined && size < file.cached.to) file.cached = undefined;
      },
      rewrite: (name, offset) => {
        step();
        const file = this.#get(name);
        assert(file.openings === 0 && offset <= file.size, `${name} cannot be written again from ${offset}`);
        if (file.cached !== undefined && offset <= file.cached.from) file.cached = undefined;
      },
      remove: (name) => {
        step();
        this.#get(name);
        this.#files.delete(name);
      },
      writeAtomically: (name, content) => {
        step();
        this.#files.set(name, storedFile(content.slice(), false));
      },
      writeInBackground: (name, content, done) => {
        step();
        const [before, after] = [this.#files.get(name), storedFile(content.slice(), false)];
        const complete = (): void => {
          if (session !== this.#session) return;
          if (this.#files.get(name) === before) this.#files.set(name, after);
          done(undefined);
        };
        if (this.#stalledUntil > this.#options.clock.now()) this.#later(content.length, complete);
        else complete();
      },
      readWhole: (name) => this.content(name),
    };
  }

  #openFile(name: string, session: number): AppendFile {
    const file = this.#get(name);
    let closed = false;
    file.openings++;
    const complete = (done: (error: Error | undefined) => void, wasFull: boolean): void => {
      if (session !== this.#session) return;
      this.#step(session);
      const reason = wasFull ? noSpace : this.#failure;
      if (reason !== undefined) {
        this.#failure = undefined;
        file.failed = file.inFlight;
        file.inFlight = undefined;
        return done(new Error(reason));
      }
      extend(file, file.inFlight as Uint8Array);
      file.inFlight = undefined;
      if (!closed) done(undefined);
    };
    return {
      name,
      get size() {
        return file.size + (file.inFlight?.length ?? 0);
      },
      appendSynced: (parts, done) => {
        this.#step(session);
        assert(!closed && file.inFlight === undefined, `${name}: one append at a time, and none after close`);
        file.inFlight = Buffer.concat(parts);
        file.failed = undefined;
        const isFull = this.#full;
        this.#later(file.inFlight.length, () => complete(done, isFull));
      },
      read(offset, length) {
        assert(!closed, `${name} is closed`);
        return file.buffer.slice(offset, Math.min(file.size, offset + length));
      },
      close() {
        if (!closed) file.openings--;
        closed = true;
      },
      discard: (done) => {
        this.#step(session);
        assert(!closed && file.inFlight === undefined, `${name} is closed or being written`);
        closed = true;
        this.#files.delete(name);
        done(undefined);
      },
    };
  }

  #later(bytes: number, callback: () => void): void {
    const { clock, latencyMs } = this.#options;
    const delay = Math.max(latencyMs?.(bytes) ?? 0, this.#stalledUntil - clock.now());
    if (delay <= 0) return clock.defer(callback);
    const timer = clock.after(delay, () => {
      this.#timers.delete(timer);
      callback();
    });
    this.#timers.add(timer);
    return undefined;
  }

  #step(session: number): void {
    if (session !== this.#session) throw new SimulatedKill("the process that used this disk is dead");
    if (this.#stepsLeft <= 0) throw new SimulatedKill(`killed at step ${this.#steps} of the disk`);
    this.#stepsLeft--;
    this.#steps++;
  }

  #fatal(onFatal: (error: Error) => void, reason: string): never {
    const error = new Error(reason);
    onFatal(error);
    throw error;
  }

  #get(name: string): StoredFile {
    const file = this.#files.get(name);
    assert(file !== undefined, `there is no file ${name}`);
    return file;
  }
}

function keepInCache(file: StoredFile): void {
  const left = file.inFlight ?? file.failed;
  if (left === undefined) return;
  file.cached = { from: file.size, to: file.size + left.length };
  extend(file, left);
  file.inFlight = undefined;
  file.failed = undefined;
}

/** Tears a cached append. The bytes after it were synced separately and stay where they are. */
function tearCached(file: StoredFile, { from, to }: { from: number; to: number }, random: Random): void {
  const torn = tear(file.buffer.slice(from, to), random);
  file.buffer.fill(0, from, to);
  file.buffer.set(torn, from);
  if (file.size === to) file.size = from + torn.length;
}

/** Returns what a crash leaves of an append: all, nothing, or a mixture of sectors, cut anywhere. */
function tear(inFlight: Uint8Array, random: Random): Uint8Array {
  const outcome = random.integer(4);
  if (outcome === 0) return inFlight;
  if (outcome === 1) return new Uint8Array(0);
  const result = inFlight.slice(0, random.integer(inFlight.length + 1));
  if (outcome === 2) return result;
  for (let from = 0; from < result.length; from += sectorBytes) {
    const sector = result.subarray(from, from + sectorBytes);
    const sectorOutcome = random.integer(3);
    if (sectorOutcome === 1) sector.fill(0);
    else if (sectorOutcome === 2) sector.set(random.bytes(sector.length));
  }
  return result;
}
