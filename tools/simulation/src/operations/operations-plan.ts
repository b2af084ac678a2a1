// Generates a run of the scenario `operations`: a cluster with the production limits, one or two faults that it
// survives, and the tasks of one or two operators.
//
// Two faults that each disable a replica are never in different zones, because no placement need survive them. The
// exception is a full disk on a node that has no replicas when the faults begin, which no operation may then use.
import type { FaultSpec } from "@azimuth/faults/fault.ts";
import type { Random } from "@azimuth/foundation/random.ts";

export const operationsScenario = "operations";

export interface OperationsPlan {
  readonly nodesPerZone: number;
  readonly partitionsPerTable: number;
  readonly syncMeanMs: number;
  readonly nodeDeadAfterMs: number;
  /** A node that is drained before the load begins, also in the control run. */
  readonly spare: string | undefined;
  readonly faults: readonly PlannedFault[];
  /** The start of the operations, counted from that of the load. */
  readonly operationsAtMs: number;
  /** The time after the start of the operations at which the faults end, if the operations have not finished. */
  readonly faultsMsMax: number;
  /** The tasks of each operator, in their order. The operators work at the same time. */
  readonly operators: readonly (readonly Task[])[];
}

export interface PlannedFault {
  readonly fault: FaultSpec;
  /** The fault's earliest start, counted from that of the load. */
  readonly atMs: number;
}

/** One command of an operator. A target is a node or a zone. */
export type Task =
  | { readonly kind: "add-node"; readonly node: string; readonly zone: string }
  /** With `forMs`, the operator waits for the drain at most this long. */
  | { readonly kind: "drain"; readonly node: string; readonly forMs?: number }
  | { readonly kind: "undo" | "remove-node"; readonly node: string }
  | { readonly kind: "stop" | "restart" | "shift"; readonly target: string }
  | { readonly kind: "rolling-restart" }
  | { readonly kind: "pause"; readonly ms: number };

interface Shape {
  readonly random: Random;
  readonly nodesPerZone: number;
}

const zones = [1, 2, 3];
/** The first two combinations would be too rare among faults and tasks that are chosen independently. */
const eventGenerators = [besideFullSpare, besideSlowQuorum, ...Array.from({ length: 5 }, () => besideFaults)];

export function randomOperationsPlan(random: Random): OperationsPlan {
  const nodesPerZone = random.pick([1, 2, 2]);
  const operationsAtMs = random.between(2000, 8000);
  const shape = { random: random.split("events"), nodesPerZone };
  const generateEvents = random.split("kind").pick(eventGenerators);
  return {
    nodesPerZone,
    partitionsPerTable: random.pick([2, 3, 4, 6]),
    syncMeanMs: random.pick([0.2, 1, 5]),
    nodeDeadAfterMs: random.pick([10_000, 30_000]),
    operationsAtMs,
    faultsMsMax: random.pick([20_000, 20_000, 35_000]),
    ...generateEvents(shape, operationsAtMs),
  };
}

type Events = Pick<OperationsPlan, "spare" | "faults" | "operators">;

/** Offers the cluster an empty node whose disk is full, and drains another node of its zone. */
function besideFullSpare(shape: Shape): Events {
  const { random, nodesPerZone } = shape;
  const [zone, otherZone] = random.shuffle(zones) as [number, number];
  const [drained, spare] = random.shuffle(nodesIn(shape, zone)) as [string, string?];
  const node = spare ?? `node-${3 * nodesPerZone + 1}`;
  const other: FaultSpec = random.chance(0.7)
    ? { kind: "kill", target: `az-${otherZone}` }
    : randomFault(shape, otherZone);
  const offer: Task = spare === undefined ? { kind: "add-node", node, zone: `az-${zone}` } : { kind: "undo", node };
  return {
    spare,
    faults: [
      { fault: { kind: "full-disk", target: node }, atMs: 0 },
      { fault: other, atMs: random.between(0, 2000) },
    ],
    operators: [[offer, { kind: "pause", ms: random.between(0, 3000) }, { kind: "drain", node: drained }]],
  };
}

/** Drains a node of the two remaining zones, when every quorum of some partitions needs a slow disk. */
function besideSlowQuorum(shape: Shape): Events {
  const { random, nodesPerZone } = shape;
  const [lost, ...remaining] = random.shuffle(zones) as [number, number, number];
  const zone = random.pick(remaining);
  const node = random.pick(nodesIn(shape, zone));
  const makeRoom: Task[] = nodesPerZone === 1 ? [{ kind: "add-node", node: "node-4", zone: `az-${zone}` }] : [];
  const drain: Task[] = random.chance(0.7) ? [{ kind: "drain", node }] : drainAndUndo(random, node);
  return {
    spare: undefined,
    faults: [
      { fault: { kind: "kill", target: `az-${lost}` }, atMs: 0 },
      { fault: slowDisk(shape, remaining[0]), atMs: random.between(1000, 2000) },
    ],
    operators: [[...makeRoom, ...drain]],
  };
}

function besideFaults(shape: Shape, operationsAtMs: number): Events {
  const { random } = shape;
  const [zone, otherZone] = random.shuffle(zones) as [number, number];
  const faults = random.pick([
    () => [randomFault(shape, zone)],
    () => [randomFault(shape, zone)],
    () => [randomFault(shape, zone), randomFault(shape, zone)],
    () => [randomFault(shape, zone), slowDisk(shape, otherZone)],
    (): FaultSpec[] => [{ kind: "kill", target: `az-${zone}` }, slowDisk(shape, otherZone)],
  ])();
  const startOf = (): number =>
    random.chance(0.25) ? operationsAtMs + random.between(0, 4000) : random.between(0, operationsAtMs);
  return {
    spare: undefined,
    faults: faults.map((fault) => ({ fault, atMs: startOf() })),
    operators: randomOperators(shape),
  };
}

function randomFault(shape: Shape, zone: number): FaultSpec {
  const { random } = shape;
  const node = random.pick(nodesIn(shape, zone));
  const target = random.pick([node, node, `az-${zone}`]);
  const otherZone = random.pick(zones.filter((other) => other !== zone));
  const peer = random.pick([random.pick(nodesIn(shape, otherZone)), `az-${otherZone}`]);
  const cut = random.pick([{ target }, { target, from: peer }, { target: peer, from: target }]);
  return random.pick<FaultSpec>([
    { kind: "kill", target: `az-${zone}` },
    { kind: "kill", target },
    slowDisk(shape, zone),
    { kind: "full-disk", target },
    { kind: "cut", oneWay: true, ...cut },
  ]);
}

function slowDisk(shape: Shape, zone: number): FaultSpec {
  const { random } = shape;
  return { kind: "slow-disk", target: random.pick(nodesIn(shape, zone)), ms: random.between(100, 1500) };
}

function randomOperators(shape: Shape): OperationsPlan["operators"] {
  const { random, nodesPerZone } = shape;
  const [zone, otherZone] = random.shuffle(zones) as [number, number];
  if (random.chance(0.65)) return [randomTasks(shape, zone, `node-${3 * nodesPerZone + 1}`)];
  const delay: Task = { kind: "pause", ms: random.pick([0, 0, random.between(0, 3000)]) };
  if (nodesPerZone > 1 && random.chance(0.15)) {
    // Only one of these drains can be accepted at a time.
    const [one, other] = nodesIn(shape, zone).map((node) => drainAndUndo(random, node)) as [Task[], Task[]];
    return [one, [delay, ...other]];
  }
  return [
    randomTasks(shape, zone, `node-${3 * nodesPerZone + 1}`),
    [delay, ...randomTasks(shape, otherZone, `node-${3 * nodesPerZone + 2}`)],
  ];
}

/** Returns one piece of maintenance in a zone. `newNode` is the name of the node that it may add. */
function randomTasks(shape: Shape, zone: number, newNode: string): readonly Task[] {
  const { random, nodesPerZone } = shape;
  const node = random.pick(nodesIn(shape, zone));
  const target = random.pick([node, node, `az-${zone}`]);
  const add: Task = { kind: "add-node", node: newNode, zone: `az-${zone}` };
  const makeRoom = nodesPerZone === 1 || random.chance(0.2) ? [add] : [];
  return random.pick<readonly Task[]>([
    [...makeRoom, { kind: "drain", node }],
    [...makeRoom, ...drainAndUndo(random, node)],
    [...makeRoom, { kind: "drain", node }, { kind: "remove-node", node }],
    [add],
    [{ kind: "stop", target }],
    [{ kind: "stop", target }],
    [{ kind: "restart", target }],
    [{ kind: "rolling-restart" }],
    [{ kind: "shift", target: `az-${zone}` }],
  ]);
}

function drainAndUndo(random: Random, node: string): Task[] {
  return [
    { kind: "drain", node, forMs: random.pick([random.between(0, 1000), random.between(1000, 8000)]) },
    { kind: "undo", node },
  ];
}

function nodesIn({ nodesPerZone }: Shape, zone: number): readonly string[] {
  return Array.from({ length: nodesPerZone }, (_, row) => `node-${zone + 3 * row}`);
}
