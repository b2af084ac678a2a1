// The fault catalog: every kind of fault, declared once. The `Fault` type, validation, the command line, the reference
// page, the control API's schema, and the forms of the web console and the lab (the simulated cluster in a browser) are
// all derived from it. Verdicts and traces know a fault by its properties (fault-properties.ts), not by its name.
//
// To add a kind, add an entry here and read it with `faults.of(kind)` where it takes effect. The host agent (the
// supervisor of a machine's processes) and the simulator deliver every fault with `injectedBy: "target"` to the
// eligible processes without knowing its kind.
import { describeEndpointFault, describeResponseFault, identifySelection } from "./describe-response-fault.ts";
import { defineFault, type FaultDefinition, type Flat, type ValuesOf } from "./fault-definition.ts";

/** The longest delay of a timer, nearly 25 days. */
export const durationMsMax = 2 ** 31 - 1;
/** The longest delay or lag that a fault adds. No client waits that long, so a greater value is an error. */
export const delayMsMax = 3_600_000;
export const seedMax = 2 ** 32 - 1;
const tenMinutesMs = 600_000;

const duration = { type: "number", min: 0, max: durationMsMax } as const;
const delay = { ...duration, max: delayMsMax } as const;
const percentage = { type: "number", min: 0, max: 100 } as const;
const count = { type: "integer", min: 1, max: 1_000_000_000, advanced: true } as const;
const filter = { type: "string", default: "all", advanced: true } as const;

const targetField = { type: "target", label: "Target", help: "The process or zone to inject the fault into." } as const;
const target = { ...targetField, required: true } as const;
const optionalTarget = { ...targetField, default: "all eligible processes" } as const;
const from = {
  type: "target",
  label: "Other side",
  help: "The process or zone on the other side.",
  default: "all other processes",
} as const;

const rampTime = { ...duration, default: 0, advanced: true } as const;
/** The parameters of a kind that has `atLevel`. */
export const ramp = {
  rampUpMs: { ...rampTime, label: "Ramp up (ms)", help: "The strength rises from zero over this time at the start." },
  rampDownMs: { ...rampTime, label: "Ramp down (ms)", help: "The strength falls to zero over this time at the end." },
} as const;

const requestShare = {
  ...percentage,
  label: "Requests (%)",
  help: "The share of matching requests to select.",
  default: 100,
} as const;
export const requestSelection = {
  operation: { ...filter, label: "Operation", help: "Match only this operation, such as PutItem." },
  table: { ...filter, label: "Table", help: "Match only requests for this table." },
  key: {
    ...filter,
    label: "Partition key",
    help: "Match only this partition key value: a string, a number in digits, or binary in base64.",
  },
  sortKey: { ...filter, label: "Sort key", help: "Match only this sort key value." },
  keyPrefix: { ...filter, label: "Key prefix", help: "Match only partition keys with this prefix." },
  caller: {
    ...filter,
    label: "Caller",
    help: "Match only this caller: an access key ID, or the name or ARN of an IAM user or role.",
  },
  shareOf: {
    type: "choice",
    label: "Share of",
    help: "What `percent` is a share of.",
    default: "requests",
    advanced: true,
    choices: [
      { name: "requests", help: "Each request is selected at random, so a retry may succeed." },
      { name: "keys", help: "The same partition keys are always selected, so a retry fails too." },
    ],
  },
  nth: {
    ...count,
    label: "Nth call",
    help: "Select only the nth matching call, counted from 1. An SDK's retries belong to their call.",
  },
  times: { ...count, label: "Number of calls", help: "Select this many calls, from the first or the nth." },
  attempts: {
    ...count,
    label: "Attempts per call",
    help: "Affect this many attempts of each selected call.",
    default: "1 with nth or times",
  },
  seed: {
    ...count,
    min: 0,
    max: seedMax,
    label: "Seed",
    help: "Make the selection by percent repeatable for the same sequence of requests.",
  },
} as const;

const inNodes = { eligible: ["storage-node"], injectedBy: "target", defaultForMs: tenMinutesMs } as const;
const inRouters = { ...inNodes, eligible: ["request-router"] } as const;
const inNodesAndRouters = { ...inNodes, eligible: ["storage-node", "request-router"] } as const;
const processFault = {
  category: "Processes",
  eligible: "any",
  injectedBy: "host-agent",
  defaultForMs: null,
  parameters: { target },
} as const;
const replicationFault = { ...inRouters, category: "Replication" } as const;
const replicationScope = {
  target: { ...targetField, help: "The region whose replication is affected.", default: "all regions" },
  from: { ...from, help: "The region on the other side.", default: "all other regions" },
  table: { type: "string", label: "Table", help: "Affect only this global table.", default: "all" },
} as const;
const onNodeData = {
  category: "Disks",
  eligible: ["storage-node"],
  injectedBy: "host-agent",
  defaultForMs: 0,
} as const;
const restartsNode = { affects: "all", outage: "shutdown" } as const;
const delaysResponses = { delays: "responses" } as const;
const anyItem = { ...filter, default: "a random one" } as const;

export const faultCatalog = {
  kill: defineFault({
    ...processFault,
    title: "Crash",
    description:
      "Kills the process, as in a crash (SIGKILL). Its machine resets its connections, unless the kill is " +
      "silent. Only data synced to disk is sure to survive.",
    impact:
      "Partitions that the target led are unavailable until failover: for about 0.1 s after a crash, and for " +
      "about 0.6 s after a power loss. A router loses its metrics of the current minute, so CloudWatch's " +
      "statistics and alarms omit those requests. Only GetMetricData marks that minute as partial.",
    affects: "all",
    delays: null,
    outage: "crash",
    duration: "required",
    parameters: {
      target,
      silent: {
        type: "boolean",
        label: "Silent (power loss)",
        help: "Reset no connection, as in a power loss. Peers notice only by their timeouts.",
      },
    },
    example: { target: "az-2" },
    describe: (fault) => `${fault.target} ${fault.silent === true ? "loses power" : "is killed"}`,
  }),
  pause: defineFault({
    ...processFault,
    title: "Pause",
    description: "Freezes the process (SIGSTOP). When it resumes, it continues with the state that it had.",
    impact: "Partitions that the target led are unavailable for up to about a second, until failover.",
    affects: "all",
    delays: null,
    outage: "freeze",
    duration: "required",
    example: { target: "node-1" },
    describe: (fault) => `${fault.target} is paused`,
  }),
  stop: defineFault({
    ...processFault,
    title: "Graceful shutdown",
    description: "Shuts the process down gracefully (SIGTERM). A node transfers its leaderships first.",
    impact: "Requests are hardly delayed, because leadership moves before the node exits.",
    affects: "all",
    delays: null,
    outage: "shutdown",
    duration: "required",
    example: { target: "node-1" },
    describe: (fault) => `${fault.target} is stopped`,
  }),
  restart: defineFault({
    ...processFault,
    title: "Restart",
    description: "Stops the process if it is running, and starts it again.",
    impact: "Requests are hardly delayed, because a node hands over its leaderships before it restarts.",
    affects: "all",
    delays: null,
    outage: "shutdown",
    duration: "none",
    defaultForMs: 0,
    example: { target: "az-2" },
    describe: (fault) => `${fault.target} is restarted`,
  }),
  cut: defineFault({
    ...inNodesAndRouters,
    title: "Network partition",
    category: "Network",
    description: "Drops all messages between the target and the other side. The target keeps running.",
    impact:
      "Partitions that the target led are unavailable for up to about a second, until failover. " +
      "If another node still reaches both sides, it relays their messages instead.",
    affects: "all",
    delays: null,
    outage: "partition",
    duration: "required",
    defaultForMs: null,
    parameters: {
      target,
      from,
      oneWay: { type: "boolean", label: "One way", help: "Drop only the messages that the target sends." },
    },
    example: { target: "az-2", from: "az-3" },
    describe: (fault) =>
      fault.oneWay === true
        ? `${fault.target} can receive from ${fault.from ?? "the others"} but not send`
        : `${fault.target} is cut off from ${fault.from ?? "the others"}`,
    identify: (fault) => [fault.oneWay === true ? "one way" : undefined, otherSide(fault)],
  }),
  delay: defineFault({
    ...inNodesAndRouters,
    title: "Network latency",
    category: "Network",
    description: "Delays messages between the target and the other side, in both directions.",
    impact:
      "Requests are slower for a few seconds, until leaders, reads and a zone's clients have left the " +
      "target. Writes stay slow if two of a partition's three replicas are affected.",
    affects: "all",
    delays: "network",
    outage: null,
    duration: "required",
    parameters: {
      target,
      from,
      ms: { ...delay, required: true, label: "Delay (ms)", help: "The delay in each direction.", suggested: 100 },
      jitterMs: {
        ...delay,
        label: "Jitter (ms)",
        help: "The most by which a delay varies, up or down.",
        default: 0,
        advanced: true,
      },
      ...ramp,
    },
    example: { target: "az-1", ms: 50 },
    atLevel: ({ ms, jitterMs = 0 }, level) => ({ ms: ms * level, jitterMs: jitterMs * level }),
    describe(fault) {
      const jitter = fault.jitterMs === undefined ? "" : ` (± ${fault.jitterMs})`;
      return `messages between ${fault.target} and ${fault.from ?? "the others"} take ${fault.ms} ms${jitter} longer`;
    },
    identify: (fault) => [otherSide(fault)],
  }),
  loss: defineFault({
    ...inNodesAndRouters,
    title: "Packet loss",
    category: "Network",
    description: "Emulates packet loss under TCP: a connection stalls until retransmission, or breaks.",
    impact:
      "A busy connection recovers within a few round trips. On a quiet one, some requests stall until its next " +
      "packet or a timeout of 0.2 s. Leaders and reads then leave the target, but the stalls " +
      "continue if two of a partition's three replicas are affected.",
    affects: "all",
    delays: "network",
    outage: null,
    duration: "required",
    parameters: {
      target,
      from,
      percent: { ...percentage, required: true, label: "Loss (%)", help: "The share of packets lost.", suggested: 10 },
      ...ramp,
    },
    example: { target: "az-1", percent: 5 },
    atLevel: ({ percent }, level) => ({ percent: percent * level }),
    describe: (fault) =>
      `between ${fault.target} and ${fault.from ?? "the others"} ${fault.percent} % of the packets are lost`,
    identify: (fault) => [otherSide(fault)],
  }),
  shift: defineFault({
    ...inNodesAndRouters,
    title: "Zonal shift",
    category: "Network",
    description:
      "Shifts traffic away from the target's routers, and moves leaders and reads off its nodes. While a service " +
      "runs in the zones, it applies to the service's instances instead.",
    impact:
      "No request fails. The load balancer of Compose or of a simulation uses the other routers if one is healthy, " +
      "and each leader moves as soon as that is safe.",
    affects: "all",
    delays: null,
    outage: null,
    duration: "required",
    parameters: { target },
    example: { target: "az-1" },
    describe: (fault) => `traffic is shifted away from ${fault.target}`,
  }),
  "pause-masking": defineFault({
    ...inNodesAndRouters,
    title: "Paused masking",
    category: "Network",
    description: "Turns off the masking of gray failures, as the start option --no-mask-gray-failures does.",
    impact: "A slow node or zone keeps its leaders and its traffic until it is shifted. Alerts still fire.",
    affects: "impaired",
    delays: null,
    outage: null,
    duration: "required",
    parameters: { target: optionalTarget },
    example: {},
    describe: (fault) => `gray failures are not masked${fault.target === undefined ? "" : ` by ${fault.target}`}`,
  }),
  "slow-disk": defineFault({
    ...inNodes,
    title: "Slow disk",
    category: "Disks",
    description: "Delays each sync to disk.",
    impact:
      "Writes are slower for a few seconds, until the leaders have left the target. They stay slow if two " +
      "of a partition's three replicas are affected.",
    affects: "writes",
    delays: "disk",
    outage: null,
    duration: "required",
    parameters: {
      target,
      ms: { ...delay, required: true, label: "Delay (ms)", help: "The delay of each sync.", suggested: 50 },
      ...ramp,
    },
    example: { target: "az-1", ms: 100 },
    atLevel: ({ ms }, level) => ({ ms: ms * level }),
    describe: (fault) => `each write to the disk of ${fault.target} takes ${fault.ms} ms longer`,
  }),
  "full-disk": defineFault({
    ...inNodes,
    title: "Full disk",
    category: "Disks",
    description: "Makes the disk report that it has no free space.",
    impact: "Requests succeed while one replica's disk is full. With two, writes that add data fail.",
    affects: "writes",
    delays: null,
    outage: null,
    duration: "required",
    parameters: { target },
    example: { target: "node-1" },
    describe: (fault) => `the disk of ${fault.target} is full`,
  }),
  "failed-sync": defineFault({
    ...inNodes,
    title: "Failed fsync",
    category: "Disks",
    description: "Fails the next sync to disk. The node exits and is restarted.",
    impact: "At the node's next write, the partitions that it led fail over as after a crash.",
    affects: "writes",
    delays: null,
    outage: "crash",
    duration: "optional",
    parameters: { target },
    example: { target: "node-1" },
    describe: (fault) => `the next write to the disk of ${fault.target} fails`,
  }),
  wipe: defineFault({
    ...onNodeData,
    title: "Lost disk",
    description:
      "Kills the node, and deletes its data. The node returns empty, at once or after the given duration, " +
      "and its replicas are rebuilt from the others.",
    impact: "Partitions fail over as after a crash. One that loses two of its three replicas is lost permanently.",
    affects: "all",
    delays: null,
    outage: "crash",
    duration: "optional",
    confirmation: "Delete all data of TARGET? This cannot be undone.",
    parameters: { target },
    example: { target: "az-2" },
    describe: (fault) => `${fault.target} loses its data`,
  }),
  corrupt: defineFault({
    ...onNodeData,
    title: "Data corruption",
    description:
      "Damages one stored value, or one byte of a file. The damaged replicas are replaced when a " +
      "checksum or a scrub finds the damage; healing does not undo it.",
    impact: "A damaged file is never served. A changed value is served by its replica until the next scrub.",
    affects: "reads",
    delays: null,
    outage: null,
    duration: "none",
    parameters: {
      target,
      part: {
        type: "choice",
        label: "Part",
        help: "What to damage.",
        default: "value",
        choices: [
          { name: "value", help: "One attribute of an item changes, beneath valid checksums." },
          {
            name: "log",
            help: "The node is restarted with one inverted byte in a segment of its log.",
            properties: restartsNode,
          },
          {
            name: "database",
            help: "The node is restarted with one inverted byte in a RocksDB file.",
            properties: restartsNode,
          },
        ],
      },
      table: { ...anyItem, label: "Table", help: "Change an item of this table." },
      key: {
        ...anyItem,
        label: "Partition key",
        help: "Change an item with this partition key value: a string, a number in digits, or binary in base64.",
      },
      sortKey: { ...anyItem, label: "Sort key", help: "Change the item with this sort key value." },
    },
    example: { target: "node-2" },
    describe: ({ target: place, part = "value" }) =>
      `${{ value: "a stored value", log: "the log", database: "a RocksDB file" }[part]} of ${place} is corrupted`,
    identify: (fault) => [fault.part],
    check({ part = "value", table, key, sortKey }) {
      if (part !== "value" && (table ?? key ?? sortKey) !== undefined) return `The ${part} has no "table" or "key".`;
      return sortKey !== undefined && key === undefined ? '"sortKey" needs "key".' : undefined;
    },
  }),
  "clock-jump": defineFault({
    ...inNodesAndRouters,
    title: "Clock jump",
    category: "Clocks",
    description: "Sets the wall clock forward or back. It is corrected when the fault ends.",
    impact:
      "Items and stream records expire too early or too late. " +
      "From 5 minutes, a router rejects request signatures.",
    affects: "all",
    delays: null,
    outage: null,
    duration: "required",
    parameters: {
      target,
      ms: {
        ...duration,
        min: -durationMsMax,
        required: true,
        label: "Offset (ms)",
        suggested: 60_000,
        help: "The offset. A negative value sets the clock back.",
      },
    },
    example: { target: "node-1", ms: -5_000 },
    describe: (fault) => `the clock of ${fault.target} is ${Math.abs(fault.ms)} ms ${fault.ms < 0 ? "slow" : "fast"}`,
  }),
  "clock-drift": defineFault({
    ...inNodesAndRouters,
    title: "Clock drift",
    category: "Clocks",
    description: "Makes the wall clock run fast or slow. It is corrected when the fault ends.",
    impact: "The clock's offset grows, and has the same effects as a clock jump.",
    affects: "all",
    delays: null,
    outage: null,
    duration: "required",
    parameters: {
      target,
      percent: {
        type: "number",
        min: -99,
        max: 1_000,
        required: true,
        label: "Drift (%)",
        suggested: 10,
        help: "How much faster the clock runs. A negative value slows it down.",
      },
    },
    example: { target: "az-1", percent: 10 },
    describe: (fault) =>
      `the clock of ${fault.target} runs ${Math.abs(fault.percent)} % ${fault.percent < 0 ? "slower" : "faster"}`,
  }),
  responses: defineFault({
    ...inRouters,
    title: "Faulty responses",
    category: "Requests",
    description: "Makes routers delay or lose responses, return errors, or process batches only in part.",
    impact: "The selected requests get the chosen effect. Other requests are not affected.",
    affects: "selected",
    delays: null,
    outage: null,
    duration: "required",
    parameters: {
      target: optionalTarget,
      effect: {
        type: "choice",
        required: true,
        label: "Effect",
        help: "What happens to a selected request.",
        choices: [
          {
            name: "late",
            help: "The request is executed, and its response is delayed by `ms`.",
            properties: delaysResponses,
          },
          { name: "InternalServerError", help: "The request fails with this error and changes nothing." },
          { name: "ThrottlingException", help: "The request fails with this error and changes nothing." },
          {
            name: "ProvisionedThroughputExceededException",
            help: "The request fails with this error and changes nothing.",
          },
          { name: "AccessDeniedException", help: "The request fails with this error, which no SDK retries." },
          { name: "partial", help: "Half of a batch is returned as `UnprocessedItems` or `UnprocessedKeys`." },
          { name: "lost", help: "The request is executed, and the connection breaks before the response." },
        ],
      },
      percent: { ...requestShare, suggested: 20 },
      ms: { ...delay, label: "Delay if late (ms)", help: "The delay of a late response.", suggested: 500 },
      jitterMs: { ...delay, label: "Jitter if late (ms)", help: "The most by which that delay varies, up or down." },
      ...requestSelection,
      ...ramp,
    },
    example: { effect: "lost", operation: "UpdateItem", percent: 20 },
    describe: (fault) => describeResponseFault(fault.effect, fault),
    identify: (fault) => [fault.effect, ...identifySelection(fault)],
    atLevel: ({ effect, percent, ms = 0 }, level) =>
      effect === "late" && percent === undefined ? { ms: ms * level } : { percent: (percent ?? 100) * level },
    check: ({ effect, ms }) =>
      effect === "late" && ms === undefined ? 'Late responses need "ms", the delay.' : undefined,
  }),
  endpoint: defineFault({
    ...inRouters,
    title: "Endpoint failure",
    category: "Requests",
    description:
      "Makes the endpoint silent, unreachable or unavailable for applications, or damages its responses. " +
      "The console keeps working.",
    impact: "The selected requests hang, lose their connection, fail with HTTP 503, or get a slow or damaged response.",
    affects: "selected",
    delays: null,
    outage: null,
    duration: "required",
    parameters: {
      target: optionalTarget,
      effect: {
        type: "choice",
        required: true,
        label: "Effect",
        help: "What happens to a selected request.",
        choices: [
          { name: "silent", help: "The request is accepted, changes nothing, and never gets a response." },
          {
            name: "no-new-connections",
            help: "A new connection is closed at its first request, which changes nothing. Open ones keep working.",
          },
          { name: "unavailable", help: "The request fails with HTTP 503 and changes nothing." },
          { name: "reset", help: "The request is executed, and the connection is reset halfway through the response." },
          { name: "stall", help: "The request is executed, and the response stops after its headers." },
          {
            name: "trickle",
            help: "The request is executed, and the response's body arrives in pieces over `ms`.",
            properties: delaysResponses,
          },
          { name: "wrong-crc32", help: "The request is executed, and the response has a wrong `x-amz-crc32` header." },
        ],
      },
      percent: requestShare,
      ms: {
        ...delay,
        min: 1,
        max: tenMinutesMs,
        label: "Time if trickling (ms)",
        help: "The time that the body of a trickling response takes.",
      },
      ...requestSelection,
      ...ramp,
    },
    example: { effect: "silent" },
    describe: (fault) => describeEndpointFault(fault.effect, fault),
    identify: (fault) => [fault.effect, ...identifySelection(fault)],
    atLevel: ({ percent = 100 }, level) => ({ percent: percent * level }),
    check({ effect, ms, operation, table, key, sortKey, keyPrefix, shareOf }) {
      if (effect === "trickle" && ms === undefined) return 'Trickling responses need "ms", the time that a body takes.';
      if (effect !== "trickle" && ms !== undefined) return `The effect ${effect} has no "ms".`;
      const selectsItems = (operation ?? table ?? key ?? sortKey ?? keyPrefix) || shareOf === "keys";
      return effect === "no-new-connections" && selectsItems
        ? "New connections cannot be selected by operation, table or key."
        : undefined;
    },
  }),
  "stale-reads": defineFault({
    ...inRouters,
    title: "Stale reads",
    category: "Requests",
    description: "Serves eventually consistent reads as a replica would that lags by one second.",
    impact: "Eventually consistent reads miss recent writes.",
    affects: "eventual-reads",
    delays: "visibility",
    outage: null,
    duration: "required",
    parameters: { target: optionalTarget },
    example: {},
    describe: () => "eventually consistent reads show the state of a second ago",
  }),
  "index-lag": defineFault({
    ...inNodes,
    title: "Index lag",
    category: "Requests",
    description: "Delays the propagation of writes to global secondary indexes.",
    impact: "Queries of global secondary indexes miss recent writes.",
    affects: "index-reads",
    delays: "visibility",
    outage: null,
    duration: "required",
    parameters: {
      target: optionalTarget,
      ms: {
        ...delay,
        required: true,
        label: "Lag (ms)",
        suggested: 2_000,
        help: "The added lag. A write can wait up to twice as long.",
      },
      ...ramp,
    },
    example: { ms: 500 },
    atLevel: ({ ms }, level) => ({ ms: ms * level }),
    describe: (fault) => `changes reach global indexes ${fault.ms} ms later`,
  }),
  "pause-replication": defineFault({
    ...replicationFault,
    title: "Paused replication",
    description: "Stops the replication of global tables to and from a region. The region keeps serving requests.",
    impact:
      "With eventual consistency, the replicas diverge. With strong consistency, writes and strongly " +
      "consistent reads fail in the region.",
    affects: "global-tables",
    delays: "replication",
    outage: null,
    duration: "required",
    parameters: replicationScope,
    example: { target: "us-west-2" },
    describe: (fault) => `${describeReplication(fault)} is paused`,
    identify: (fault) => [otherSide(fault), fault.table],
  }),
  "replication-lag": defineFault({
    ...replicationFault,
    title: "Replication lag",
    description: "Delays the replication of global tables to and from a region.",
    impact: "Reads miss recent writes of other regions, and conflicting writes become more likely.",
    affects: "global-tables",
    delays: "replication",
    outage: null,
    duration: "required",
    parameters: {
      ...replicationScope,
      ms: { ...delay, required: true, label: "Lag (ms)", help: "The added lag.", suggested: 5_000 },
      ...ramp,
    },
    example: { target: "us-west-2", ms: 5_000 },
    atLevel: ({ ms }, level) => ({ ms: ms * level }),
    describe: (fault) => `${describeReplication(fault)} takes ${fault.ms} ms longer`,
    identify: (fault) => [otherSide(fault), fault.table],
  }),
};

type Catalog = typeof faultCatalog;

/** A kind with values for its parameters. */
export type CatalogFault = {
  [Name in keyof Catalog]: Flat<{ readonly kind: Name } & ValuesOf<Catalog[Name]["parameters"]>>;
}[keyof Catalog];

/** The kinds that the target injects into its own I/O. Any other needs code in the agent and the simulator. */
export type DeliveredKind = {
  [Name in keyof Catalog]: Catalog[Name]["injectedBy"] extends "target" ? Name : never;
}[keyof Catalog];

export type CatalogEntry = FaultDefinition & { readonly name: string; readonly legacyName?: string };

/** The catalog as a list, for help texts and forms. */
export const catalogEntries: readonly CatalogEntry[] = Object.entries(faultCatalog).map(([name, definition]) => ({
  name,
  ...definition,
}));

function describeReplication({ target: region, from: other, table }: Partial<Record<string, unknown>>): string {
  const [one = "all regions", two] = [region, other].filter((name) => name !== undefined);
  const sides = two !== undefined ? `between ${one} and ${two}` : `to and from ${one}`;
  return `the replication of ${table ?? "global tables"} ${sides}`;
}

function otherSide(fault: { readonly from?: string }): string | undefined {
  return fault.from === undefined ? undefined : `from ${fault.from}`;
}
