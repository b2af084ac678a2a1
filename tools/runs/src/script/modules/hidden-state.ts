// Finds out whether the script has relied on state that only the clients' copies of a module have. What it has read or
// called in its own copy is repeated in theirs, because a check of an empty list of charges has checked nothing.
// The whole check is then repeated too, because that finds the state which no single result shows. If that is
// impossible, the check's result counts only if every use could be compared.
import { findFailedAssertion } from "../script-errors.ts";
import type { Repetition } from "../script-log.ts";
import type { RepeatCheck } from "../script-runner.ts";
import { textOf } from "./value-kinds.ts";

/** A path to a value in a module. */
export interface Reference {
  /** Returns the value in the copy of the running client, or else in the script's own. */
  resolve(): unknown;
  readonly label: string;
  /** The module, if it is one of the user's own files. */
  readonly file: string | undefined;
}

export interface HiddenStateDeps<Instance> {
  /** Resolves references in the given instance while `work` runs, also after it has awaited something. */
  using<Result>(instance: Instance, work: () => Result): Result;
  /** Runs `work` without its writes. Returns undefined if it does not end. */
  repeat(work: () => unknown, limitMs: number): Promise<Repetition | undefined>;
}

/** What is known about a use that has sent a request, or whose object comes from one that has. */
export interface RemoteUse {
  readonly result: unknown;
  /** Whether it only reads a member, and so verifies nothing by itself. */
  readonly isRead?: boolean;
}

/** The uses of one value or function outside the clients. */
interface Uses {
  readonly references: Reference[];
  /** The different results of the uses that called DynamoDB, up to two. */
  readonly remoteResults: Set<string>;
  /** Whether a sample will do. A function whose result is always the same may verify, and any one use can fail. */
  isSampled: boolean;
}

interface Comparison {
  readonly hasFailed?: boolean;
  /** Takes no sample of the uses, and counts one that cannot be repeated as different. */
  readonly isStrict?: boolean;
}

const [usesMax, instancesMax] = [1_000, 32];
/** A use that sends no request is repeated in more instances, up to this number of repetitions for each name. */
const localRepetitionsMax = 20_000;
/** The number of uses that are repeated of a function that calls DynamoDB and returns data. */
const sampleSize = 4;
const checkedInstancesMax = 4;
const sampleNote =
  "The check uses files of which each client has a copy, and was repeated with the copies of only " +
  `${checkedInstancesMax} clients.`;
const [useMsMax, checkMsMax] = [5_000, 60_000];

export class HiddenState<Instance> {
  /** The files that the script has used outside its clients since the load began. */
  readonly usedFiles = new Set<string>();
  /** What the result must say about the copies that the check was not repeated with. */
  notes: readonly string[] = [];
  readonly #deps: HiddenStateDeps<Instance>;
  readonly #usesByName = new Map<string, Uses>();
  readonly #keptByName = new Map<string, Uses>();
  /** A file with a use that only the whole check can judge. */
  #uncomparedFile: string | undefined;

  constructor(deps: HiddenStateDeps<Instance>) {
    this.#deps = deps;
  }

  /** Notes a use since the load began. */
  note(reference: Reference, remote?: RemoteUse): void {
    if (reference.file === undefined) return;
    this.usedFiles.add(reference.file);
    const uses = addUse(this.#usesByName, reference);
    if (uses.references.length === usesMax) this.noteUncompared(reference);
    if (remote === undefined || uses.isSampled) return;
    uses.remoteResults.add(textOf(remote.result));
    uses.isSampled = remote.isRead === true || uses.remoteResults.size > 1;
  }

  /** Notes a call before the load whose result the script may keep. */
  noteKept(reference: Reference): void {
    if (reference.file !== undefined) addUse(this.#keptByName, reference);
  }

  noteUncompared({ file }: Reference): void {
    if (file === undefined) return;
    this.usedFiles.add(file);
    this.#uncomparedFile ??= file;
  }

  /** Returns a use whose result is another one in the copy of some instance. */
  findUse(all: readonly Instance[], hasFailed: boolean): Promise<Reference | undefined> {
    // A call of the setup may reset the state, so those come last.
    return this.#find([...this.#usesByName.values(), ...this.#keptByName.values()], all, { hasFailed });
  }

  /** Returns a file of which it cannot be shown, use by use, that all copies give the same. */
  async findUnprovenFile(all: readonly Instance[]): Promise<string | undefined> {
    return this.#uncomparedFile ?? (await this.#find([...this.#usesByName.values()], all, { isStrict: true }))?.file;
  }

  async #find(uses: readonly Uses[], all: readonly Instance[], comparison: Comparison): Promise<Reference | undefined> {
    const silent = new Set<Instance>();
    for (const { references, remoteResults, isSampled } of uses) {
      const isRemote = remoteResults.size > 0;
      const count = Math.max(instancesMax, isRemote ? 0 : Math.floor(localRepetitionsMax / references.length));
      const instances = spread(all, count);
      for (const reference of isSampled && !comparison.isStrict ? spread(references, sampleSize) : references) {
        if (await this.#differs(reference, instances, { ...comparison, isRemote, silent })) return reference;
      }
    }
    return undefined;
  }

  /** `silent` collects the instances in which a use has not ended. */
  async #differs(
    reference: Reference,
    instances: readonly Instance[],
    { isRemote, silent, hasFailed, isStrict = false }: Comparison & { isRemote: boolean; silent: Set<Instance> },
  ): Promise<boolean> {
    const { repeat, using } = this.#deps;
    const own = await repeat(() => reference.resolve(), useMsMax);
    // A function that may run only once cannot be compared.
    if (own === undefined || own.failure !== undefined) return isStrict;
    const [expected, shape] = [outcomeOf(own), shapeOf(own)];
    let isSteady = true;
    for (const instance of instances.filter((each) => !silent.has(each))) {
      const other = await repeat(() => using(instance, () => reference.resolve()), useMsMax);
      // An instance that has crashed may hold a lock of its module forever.
      if (other === undefined) {
        if (isStrict) return true;
        silent.add(instance);
        continue;
      }
      // The check may have failed only because it has flushed the wrong buffer.
      if (hasFailed && other.writes > 0 && own.writes === 0) return true;
      if (outcomeOf(other) === expected) continue;
      // A result with fewer requests may come from a cache or a circuit breaker. The whole check decides about it.
      const isLocal = isRemote && other.attempts < Math.max(1, own.attempts);
      if (isLocal && !isStrict && findFailedAssertion(other.failure?.error) === undefined) continue;
      const otherShape = shapeOf(other);
      const again = await repeat(() => reference.resolve(), useMsMax);
      if (again === undefined) return isStrict;
      // A new id or time in each result shows no state, but a longer list beside it does.
      isSteady &&= outcomeOf(again) === expected;
      if (isSteady || (shapeOf(again) === shape && otherShape !== shape)) return true;
    }
    return false;
  }

  /** Repeats a check that has passed. "failed" means that it fails with the copies of an instance, and only there. */
  async repeatCheck(instances: readonly Instance[], passes: RepeatCheck): Promise<"passed" | "failed" | "unknown"> {
    const { repeat, using } = this.#deps;
    // A failed repetition may leave traces in the script's variables, so the script's own copy goes first.
    if ((await repeat(passes, checkMsMax))?.value !== true) return "unknown";
    let outcome: "passed" | "unknown" = "passed";
    if (instances.length > checkedInstancesMax) this.notes = [sampleNote];
    for (const instance of spread(instances, checkedInstancesMax)) {
      const { value } = (await repeat(() => using(instance, passes), checkMsMax)) ?? {};
      if (value === false) return "failed";
      if (value !== true) outcome = "unknown";
    }
    return outcome;
  }
}

function addUse(usesByName: Map<string, Uses>, reference: Reference): Uses {
  const uses = usesByName.getOrInsertComputed(`${reference.file} ${reference.label}`, () => ({
    references: [],
    remoteResults: new Set(),
    isSampled: false,
  }));
  if (uses.references.length < usesMax) uses.references.push(reference);
  return uses;
}

/** Returns at most `count` of the values, at even distances from the first to the last. */
function spread<Value>(values: readonly Value[], count: number): readonly Value[] {
  if (values.length <= count) return values;
  const stride = (values.length - 1) / (count - 1);
  return Array.from({ length: count }, (_, position) => values[Math.round(position * stride)] as Value);
}

function outcomeOf({ value, failure }: Repetition): string {
  if (failure === undefined) return textOf(value);
  return `throws ${failure.error instanceof Error ? failure.error.name : String(failure.error)}`;
}

function shapeOf({ value, failure }: Repetition): string {
  return failure === undefined ? textOf(value, { hasScalars: false }) : "throws";
}
