// Starts, watches and stops drills for the page, one at a time: a built-in drill by its name, or a manual one. In a
// manual drill, a built-in load or the user's application runs while the user injects faults and then asks for the
// verdict. The drill code is loaded when the first drill starts.
import { depsOfCluster, type ReachableCluster } from "@azimuth/drills/cluster-deps.ts";
import { lastEndMs, type Drill } from "@azimuth/drills/drill.ts";
import type { DrillPhase, TimedEvent } from "@azimuth/drills/drill-events.ts";
import type { DrillVerdict } from "@azimuth/drills/drill-verdict.ts";
import { builtInDrillAliases } from "@azimuth/drills/legacy-names.ts";
import { loadNames } from "@azimuth/drills/load/load-names.ts";
import type { RunningDrill } from "@azimuth/drills/run-drill.ts";
import { seedMax } from "@azimuth/faults/catalog.ts";
import { isSeed } from "@azimuth/faults/parse-fault.ts";
import type { Clock } from "@azimuth/foundation/clock.ts";
import type { Random } from "@azimuth/foundation/random.ts";
import { failure, type FetchJson, type HttpReply } from "@azimuth/operator/http.ts";
import { readDrillDocument } from "./control/drill-document.ts";
import type { ServiceAccess } from "./service-access.ts";
import { findingsOf, type Finding } from "./verdict-findings.ts";

export interface DrillManagerDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly fetchJson: FetchJson;
  readonly builtInDrills: () => readonly DrillText[];
}

/** A drill file. */
export interface DrillText {
  readonly name: string;
  readonly text: string;
}

/** The running drill, or the last one. */
export interface DrillView {
  readonly name: string;
  readonly description: string;
  /** Whether the user injects the faults and asks for the verdict. */
  readonly isByHand: boolean;
  /** The built-in load, or null for the user's own application. */
  readonly load: string | null;
  readonly phase: DrillPhase;
  /** A message that describes the current phase. */
  readonly sentence: string;
  readonly began: number;
  /** The planned time of the verdict, or null for a manual drill. */
  readonly until: number | null;
  readonly outcome: DrillVerdict["outcome"] | null;
  /** A summary of the verdict. */
  readonly findings: readonly Finding[];
}

interface Run {
  readonly drill: Drill;
  readonly isByHand: boolean;
  readonly began: number;
  readonly running: RunningDrill;
  /** Ends the phase in which the user injects faults. */
  readonly checkNow: () => void;
  phase: DrillPhase;
  sentence: string;
  verdict: DrillVerdict | undefined;
}

const perSecondDefault = 20;
const perSecondMax = 500;
const manualPhases = { steadyMs: 3_000, recoveryMs: 5_000 } as const;
/** The report's headers. Its styles and images are inline. */
const reportHeaders = {
  "content-security-policy": "default-src 'none'; style-src 'unsafe-inline'; img-src data:; frame-ancestors 'none'",
};

export class DrillManager {
  readonly #deps: DrillManagerDeps;
  readonly #cluster: ReachableCluster;
  readonly #access: ServiceAccess;
  #run: Run | undefined;
  #isStarting = false;

  constructor(deps: DrillManagerDeps, cluster: ReachableCluster, access: ServiceAccess) {
    this.#deps = deps;
    this.#cluster = cluster;
    this.#access = access;
  }

  get view(): DrillView | null {
    if (this.#run === undefined) return null;
    const { drill, isByHand, began, phase, sentence, verdict } = this.#run;
    return {
      name: drill.name, description: drill.description, isByHand, load: drill.load?.name ?? null,
      phase, sentence, began,
      until: isByHand ? null : began + drill.steadyMs + lastEndMs(drill.steps) + drill.recoveryMs,
      outcome: verdict?.outcome ?? null,
      findings: verdict === undefined ? [] : findingsOf(verdict),
    };
  }

  async list(): Promise<HttpReply> {
    const drills = await this.#builtIn();
    const shown = drills.map(({ name, drill }) => ({ name, description: drill.description }));
    return { status: 200, body: { drills: shown, loads: loadNames } };
  }

  /**
   * Starts a built-in drill (`{ name }`), a drill file (`{ document }`) or a manual drill (`{ load, perSecond? }`).
   * Without a load, it watches the user's application.
   */
  async start(body: unknown): Promise<HttpReply> {
    const { name, document, load, seed, perSecond = perSecondDefault } = (body ?? {}) as Record<string, unknown>;
    if (document !== undefined && (name ?? load) !== undefined) {
      return failure(400, 'A drill with "document" has neither "name" nor "load" beside it.');
    }
    if (this.#isRunning()) return failure(409, "A drill is already running: stop it first.");
    if (seed !== undefined && !isSeed(seed)) return failure(400, `"seed" must be an integer from 0 to ${seedMax}.`);
    this.#isStarting = true;
    try {
      const isByHand = name === undefined && document === undefined;
      const drill = isByHand ? manualDrill(load, perSecond)
        : await (document === undefined ? this.#find(name) : readDrillDocument(document));
      if (typeof drill === "string") return failure(400, drill);
      const service = await this.#access.open();
      if (typeof service === "string") return failure(503, service);
      const { startDrill } = await import("@azimuth/drills/run-drill.ts");
      const deps = depsOfCluster({ ...this.#deps, runCommand: undefined }, this.#cluster, service);
      const { promise: untilChecked, resolve: checkNow } = Promise.withResolvers<void>();
      const watch = ({ event }: TimedEvent): void => this.#watch(event);
      const seeded = isSeed(seed) ? { ...drill, seed } : drill;
      const running = startDrill(deps, seeded, isByHand ? { watch, meanwhile: () => untilChecked } : { watch });
      const run: Run = {
        drill, isByHand, running, checkNow, began: this.#deps.clock.wallNow(), phase: "preparing",
        sentence: "Preparing.", verdict: undefined,
      };
      this.#run = run;
      void running.verdict.then((verdict) => (run.verdict = verdict));
    } finally {
      this.#isStarting = false;
    }
    return { status: 200, body: this.view };
  }

  /** Ends a manual drill: heals all faults, and produces the verdict once the cluster has recovered. */
  check(): HttpReply {
    if (this.#run === undefined || !this.#run.isByHand || !this.#isRunning()) return nothingRuns;
    this.#run.phase = "recovery";
    this.#run.sentence = "Healing all faults.";
    this.#run.checkNow();
    return { status: 200, body: this.view };
  }

  /** Stops the drill, and responds when all faults are healed. */
  async stop(): Promise<HttpReply> {
    if (this.#run === undefined || !this.#isRunning()) return nothingRuns;
    await this.#run.running.stop();
    return { status: 200, body: this.view };
  }

  /** Resolves when the running drill has ended, with its verdict or that of the last one; undefined if none ran. */
  verdict(): Promise<DrillVerdict> | undefined {
    return this.#run?.running.verdict;
  }

  async report(): Promise<HttpReply> {
    const verdict = this.#run?.verdict;
    if (verdict === undefined) return failure(404, "There is no verdict yet.");
    const { reportHtml } = await import("@azimuth/drills/report/report-html.ts");
    return { status: 200, body: reportHtml(verdict), contentType: "text/html; charset=utf-8", headers: reportHeaders };
  }

  #isRunning(): boolean {
    return this.#isStarting || (this.#run !== undefined && this.#run.verdict === undefined);
  }

  #watch(event: TimedEvent["event"]): void {
    // The first event arrives before the run is stored.
    if (this.#run === undefined || event.kind !== "phase") return;
    this.#run.phase = event.phase;
    this.#run.sentence = event.message;
  }

  async #find(name: unknown): Promise<Drill | string> {
    const builtIn = await this.#builtIn();
    const current = builtInDrillAliases.get(String(name)) ?? name;
    return builtIn.find((one) => one.name === current)?.drill ?? `There is no built-in drill "${String(name)}".`;
  }

  async #builtIn(): Promise<readonly { readonly name: string; readonly drill: Drill }[]> {
    const { readDrillFile } = await import("@azimuth/drills/file/drill-file.ts");
    return this.#deps.builtInDrills().flatMap(({ name, text }) => {
      const read = readDrillFile(text);
      return read.kind === "drill" ? [{ name, drill: read.drill }] : [];
    });
  }
}

const nothingRuns = failure(409, "No drill is running.");

/** Returns a manual drill, or an error message if the request is invalid. */
function manualDrill(load: unknown, perSecond: unknown): Drill | string {
  const isOwn = load === undefined || load === null;
  if (!isOwn && !(loadNames as readonly unknown[]).includes(load)) {
    return `"load" must be one of ${loadNames.join(", ")}.`;
  }
  if (typeof perSecond !== "number" || !(perSecond > 0 && perSecond <= perSecondMax)) {
    return `"perSecond" must be a number up to ${perSecondMax}.`;
  }
  return {
    ...manualPhases,
    name: "Manual drill",
    description: "Faults were injected from the console while the application ran.",
    load: isOwn ? undefined : { name: String(load), perSecond },
    steps: [],
    assertions: [{ kind: "errors", percentMax: 0 }, { kind: "findings", max: 0 }],
  };
}
