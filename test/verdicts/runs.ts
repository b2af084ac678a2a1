// What the ways of running a row have in common: its cluster and workload, its drill file, and its one fault.
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { DrillVerdict } from "@azimuth/drills/judge/drill-verdict.ts";
import type { DrillDeps } from "@azimuth/drills/run/drill-deps.ts";
import { startDrill, type DrillOptions } from "@azimuth/drills/run/timed/run-drill.ts";
import type { Drill } from "@azimuth/drills/spec/drill.ts";
import { readComposeService, type ComposeService } from "../../packages/cli/src/compose/compose-service.ts";
import { findDrill } from "../../packages/cli/src/drills/drill-files.ts";
import { withCommandLine, type RunDrill } from "../../packages/cli/src/drills/run-drill.ts";
import type { Cell, Offered } from "./matrix.ts";
import { MockCluster } from "./mock-cluster.ts";
import { startApplication } from "./planted-application.ts";
import { PlantedService } from "./planted-service.ts";
import { judgedOf, type CallRow, type Shown, type UserRow } from "./rows.ts";

/** One run of a cell. */
export interface Trial {
  readonly cluster: MockCluster;
  /** The dependencies of a drill in a terminal, which may start the workload and run commands. */
  readonly deps: DrillDeps;
  readonly fault: { readonly kind: "pause"; readonly target: string; readonly forMs: number };
  /** The row's assertion, if it has one. */
  readonly assertions: readonly string[];
  /** Starts the application as its user would, beside a drill. */
  startApplication(): void;
}

export type Way<Verdict extends Shown = DrillVerdict> = (trial: Trial) => Promise<Verdict>;

export const traffic = "traffic: { rate: 20, timeout: 2s, requests: ['PUT /orders/{id}', GET /products] }";

/** The service of a Compose project, which `drill observe` and the console judge. */
export const composed = readComposeService({
  AZIMUTH_COMPOSE_SERVICE: `service: { compose: shop, port: 80, ready: /health, startup: 3s }\n${traffic}`,
  AZIMUTH_CONTAINER_AGENT: "containers.test",
}) as ComposeService;

export function offerCalls(row: CallRow, way: Way<Shown>): Offered {
  return { expected: row.expected, run: async (cell) => judgedOf(await runCalls(row, way, cell), row) };
}

export function offerUsers(row: UserRow, way: Way): Offered {
  return { expected: row.expected, run: async (cell) => judgedOf(await runUsers(row, way, cell), row) };
}

export function runCalls<Verdict extends Shown>(row: CallRow, way: Way<Verdict>, cell?: Cell): Promise<Verdict> {
  const { damage, isLong, hasRegions = false, intervalMs = isLong ? 500 : 50 } = row;
  const cluster = new MockCluster({ hasRegions });
  const start = () => startApplication(cluster, { damage, cell, intervalMs });
  const runCommand = async () => ({ exitCode: Math.min(1, cluster.database.wrongItems.length), output: "" });
  const deps: DrillDeps = {
    ...cluster.deps,
    runCommand,
    startApplication: (command) => (command === "./audit" ? exitedWith(runCommand()) : start()),
  };
  const trial = { cluster, deps, ...givenBy(row, isLong ? 61_000 : 4_000), startApplication: start };
  return cluster.until(way(trial), isLong ? 500 : 100);
}

export function runUsers(row: UserRow, way: Way, cell?: Cell): Promise<DrillVerdict> {
  const cluster = new MockCluster();
  const deps: DrillDeps = {
    ...cluster.deps,
    openDeployment: async (request) => new PlantedService(cluster, { damage: row.damage, cell }, request).deployment,
  };
  return cluster.until(way({ cluster, deps, ...givenBy(row, 5_000), startApplication() {} }), 50);
}

function givenBy({ assertion }: CallRow | UserRow, forMs: number): Pick<Trial, "fault" | "assertions"> {
  return { fault: { kind: "pause", target: "node-2", forMs }, assertions: assertion === undefined ? [] : [assertion] };
}

function exitedWith(result: Promise<{ readonly exitCode: number }>) {
  return {
    exit: result.then(({ exitCode }) => ({ code: exitCode, signal: null, stdout: "", output: "" })),
    signal() {},
  };
}

/** Returns a drill file with the trial's fault. `list` names the field that gets its assertions. */
export function fileOf({ fault, assertions }: Pick<Trial, "fault" | "assertions">, more = "", list = "assertions") {
  return [
    "name: matrix",
    "steady: 3s",
    `steps: [{ fault: ${fault.kind}, target: ${fault.target}, for: ${fault.forMs}ms }]`,
    "recovery: 4s",
    `${list}: [${assertions.join(", ")}]`,
    more,
  ].join("\n");
}

/** Returns the drill that `azimuth drill run` makes of a file and its flags. */
export function drillOfFile(text: string, flags: Partial<RunDrill> = {}): Drill {
  const id = JSON.stringify([text, flags]);
  const drill = drillById.get(id) ?? readWithFlags(text, flags);
  drillById.set(id, drill);
  return drill;
}

const drillById = new Map<string, Drill>();

function readWithFlags(text: string, flags: Partial<RunDrill>): Drill {
  const folder = mkdtempSync(join(tmpdir(), "azimuth-matrix-"));
  try {
    writeFileSync(join(folder, "drill.yaml"), text);
    return withCommandLine(findDrill(folder, "drill.yaml", flags), flags as RunDrill);
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** Runs a drill without steps. Its user injects the fault when the drill asks for one, and then ends the drill. */
export function runByHand(
  { cluster, deps, fault }: Trial,
  { drill, options, interrupt }: { drill: Drill; options: DrillOptions; interrupt: () => void },
): Promise<DrillVerdict> {
  const watch: DrillOptions["watch"] = ({ event }) => {
    if (event.kind !== "phase" || event.phase !== "faults") return;
    void cluster.inject(fault).then(() => cluster.clock.after(fault.forMs, interrupt));
  };
  return startDrill(deps, drill, { ...options, watch }).verdict;
}

/** Returns whether the attempt throws an error with such a message. */
export function throws(attempt: () => unknown, message: RegExp): boolean {
  try {
    attempt();
    return false;
  } catch (error) {
    return error instanceof Error && message.test(error.message);
  }
}
