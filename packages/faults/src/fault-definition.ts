// The shape of an entry in the fault catalog, and the types that are derived from an entry.
//
// The catalog has only standard names. legacy-names.ts adds a `legacyName` to a renamed kind, parameter or choice.

export type ProcessKind = "storage-node" | "request-router";

export interface Choice {
  readonly name: string;
  readonly legacyName?: string;
  readonly help: string;
  /** The properties that differ from those of the kind if this is chosen. */
  readonly properties?: Partial<FaultProperties>;
}

export type ParameterType =
  | { readonly type: "string" }
  /** A node, a router, a zone, or "leader of TABLE". */
  | { readonly type: "target" }
  | { readonly type: "boolean" }
  | { readonly type: "choice"; readonly choices: readonly Choice[] }
  | { readonly type: "number" | "integer"; readonly min: number; readonly max: number };

export type Parameter = ParameterType & {
  readonly legacyName?: string;
  /** The label of the parameter's field in a form. */
  readonly label: string;
  readonly help: string;
  readonly required?: true;
  /** The behavior when the parameter is omitted, for help texts. Parsing does not fill it in. */
  readonly default?: string | number;
  /** The initial value of the parameter's field in a form. */
  readonly suggested?: number;
  /** Forms show the parameter only on request. */
  readonly advanced?: true;
};

export type ParameterTable = Readonly<Record<string, Parameter>>;

/** The requests that a fault can affect, by the name that the catalog uses. A drill needs one of them for a verdict. */
export const affectedRequests = {
  all: "all requests",
  reads: "reads",
  writes: "writes",
  "eventual-reads": "eventually consistent reads",
  "index-reads": "reads of a global index after a write to its table",
  "global-tables": "writes and strongly consistent reads of global tables, and reads after such a write",
  selected: "the requests that it selects",
  impaired: "the requests that another fault affects",
} as const;

/** What verdicts, traces and the console need to know about a fault. fault-properties.ts answers their questions. */
export interface FaultProperties {
  readonly affects: keyof typeof affectedRequests;
  /**
   * What the fault slows down or holds back, or null. "disk" is the disk I/O of the requests in `affects`, and
   * "visibility" is the time until a read in the same region sees a write.
   */
  readonly delays: "network" | "disk" | "responses" | "replication" | "visibility" | null;
  /** How the fault makes a process unavailable, or null. Only in a "shutdown" does a node hand over its leaderships. */
  readonly outage: "crash" | "freeze" | "shutdown" | "partition" | null;
  /** Whether a drill's step needs `for`. A fault with "optional" can end by itself, and one with "none" is instant. */
  readonly duration: "required" | "optional" | "none";
}

export type Injector = "host-agent" | "target";

export interface FaultDefinition<
  Values = never,
  Declared extends ParameterTable = ParameterTable,
  By extends Injector = Injector,
> extends FaultProperties {
  readonly title: string;
  readonly category: "Processes" | "Network" | "Disks" | "Clocks" | "Requests" | "Replication";
  /** What the fault does, in full sentences. */
  readonly description: string;
  /** What an application observes, in full sentences. */
  readonly impact: string;
  /** The kinds of process that the fault applies to. "any" includes other processes of a host agent. */
  readonly eligible: readonly ProcessKind[] | "any";
  /**
   * Either the host agent (the supervisor) signals the target process, or the target process injects the fault into its
   * own I/O.
   */
  readonly injectedBy: By;
  /** The duration when `forMs` is omitted. Null means until a user ends (heals) the fault, and 0 no time. */
  readonly defaultForMs: number | null;
  /** The question that a person must answer before the fault is injected. TARGET stands for its target. */
  readonly confirmation?: string;
  /** The parameters by name, `target` included. */
  readonly parameters: Declared;
  /** A valid set of parameters. */
  readonly example: Readonly<Record<string, string | number | boolean>>;
  /** Returns the fault's line in a list, without a full stop, such as "az-2 is cut off from az-1". */
  describe(fault: Values): string;
  /** Returns the words, besides kind and target, that distinguish faults which can be active together. */
  identify?(fault: Values): readonly (string | undefined)[];
  /** Returns the parameters that are the fault's strength, at a fraction of it. Ramps need this (ramp.ts). */
  atLevel?(fault: Values, level: number): Readonly<Record<string, number | undefined>>;
  /** Returns an error message if the parameters are valid one by one but not together. */
  check?(fault: Values): string | undefined;
}

/** Returns the definition with its literal types, and infers what `describe`, `identify` and `check` receive. */
export function defineFault<const Declared extends ParameterTable, By extends Injector>(
  definition: FaultDefinition<ValuesOf<Declared>, Declared, By>,
): FaultDefinition<never, Declared, By> {
  return definition;
}

/** The object that holds a value for each declared parameter. */
export type ValuesOf<Declared> = {
  readonly [Name in keyof Declared as Declared[Name] extends Mandatory ? Name : never]: ValueOf<Declared[Name]>;
} & {
  readonly [Name in keyof Declared as Declared[Name] extends Mandatory ? never : Name]?: ValueOf<Declared[Name]>;
};

type Mandatory = { readonly required: true };

type ValueOf<Declaration> = Declaration extends { readonly choices: readonly (infer One extends Choice)[] }
  ? One["name"]
  : Declaration extends { readonly type: "boolean" }
    ? boolean
    : Declaration extends { readonly type: "number" | "integer" }
      ? number
      : string;

export type Flat<Intersection> = { [Key in keyof Intersection]: Intersection[Key] };

export interface Timed {
  /** The duration after which the fault ends automatically. */
  readonly forMs?: number;
}

/** What a host agent lists beside an active fault. */
export interface FaultListing {
  readonly id: string;
  /** The names of the affected processes. */
  readonly processes: readonly string[];
  /** The start time, in milliseconds since the epoch. */
  readonly since: number;
  /** The time at which it ends automatically, or null if it lasts until it is healed. */
  readonly until: number | null;
}
