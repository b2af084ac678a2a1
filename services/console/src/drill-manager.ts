// Starts, watches and ends drills for the page, one at a time: a ready one by its name, or one by hand. In a drill by
// hand a built-in load or the user's own application runs, the person at the page breaks things with its buttons, and
// asks for the verdict when they have seen enough. The code of drills is loaded when the first one starts.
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

/** The drill that runs, or the last one. */
export interface DrillView {
  readonly name: string;
  readonly description: string;
  /** Whoever is at the page breaks things, and asks for the verdict. */
  readonly isByHand: boolean;
  /** Null: the application's own. */
  readonly load: string | null;
  readonly phase: DrillPhase;
  /** What it does now. */
  readonly sentence: string;
  readonly began: number;
  /** When it will be judged, if it goes as planned; null by hand. */
  readonly until: number | null;
  readonly outcome: DrillVerdict["outcome"] | null;
  /** What the verdict says in short. */
  readonly findings: readonly Finding[];
}

interface Run {
  readonly drill: Drill;
  readonly isByHand: boolean;
  readonly began: number;
  readonly running: RunningDrill;
  /** Ends the time in which a person breaks things. */
  readonly judgeNow: () => void;
  phase: DrillPhase;
  sentence: string;
  verdict: DrillVerdict | undefined;
}

const perSecondDefault = 20;
const perSecondMax = 500;
const byHand = { steadyMs: 3_000, recoveryMs: 5_000 } as const;
/** The report brings its style with it, and its pictures. */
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
    const drills = await this.#ready();
    const shown = drills.map(({ name, drill }) => ({ name, description: drill.description }));
    return { status: 200, body: { drills: shown, loads: loadNames } };
  }

  /** `{ name }` starts a ready drill; `{ load, perSecond? }` one by hand, without a load for the user's application. */
  async start(body: unknown): Promise<HttpReply> {
    const { name, load, seed, perSecond = perSecondDefault } = (body ?? {}) as Readonly<Record<string, unknown>>;
    if (this.#isRunning()) return failure(409, "A drill runs already: end it first.");
    if (seed !== undefined && !isSeed(seed)) return failure(400, `"seed" is a whole number from 0 to ${seedMax}.`);
    this.#isStarting = true;
    try {
      const drill = name === undefined ? drillByHand(load, perSecond) : await this.#find(name);
      if (typeof drill === "string") return failure(400, drill);
      const service = await this.#access.open();
      if (typeof service === "string") return failure(503, service);
      const { startDrill } = await import("@azimuth/drills/run-drill.ts");
      const deps = depsOfCluster({ ...this.#deps, runCommand: undefined }, this.#cluster, service);
      const { promise: untilJudged, resolve: judgeNow } = Promise.withResolvers<void>();
      const isByHand = name === undefined;
      const watch = ({ event }: TimedEvent): void => this.#watch(event);
      const seeded = isSeed(seed) ? { ...drill, seed } : drill;
      const running = startDrill(deps, seeded, isByHand ? { watch, meanwhile: () => untilJudged } : { watch });
      const run: Run = {
        drill, isByHand, running, judgeNow, began: this.#deps.clock.wallNow(), phase: "preparing",
        sentence: "Getting ready.", verdict: undefined,
      };
      this.#run = run;
      void running.verdict.then((verdict) => (run.verdict = verdict));
    } finally {
      this.#isStarting = false;
    }
    return { status: 200, body: this.view };
  }

  /** Ends the breaking by hand: what is broken is healed, and the verdict comes when it has recovered. */
  judge(): HttpReply {
    if (this.#run === undefined || !this.#run.isByHand || !this.#isRunning()) return nothingRuns;
    this.#run.phase = "recovery";
    this.#run.sentence = "Healing what is broken.";
    this.#run.judgeNow();
    return { status: 200, body: this.view };
  }

  /** Answers when everything is healed. */
  async stop(): Promise<HttpReply> {
    if (this.#run === undefined || !this.#isRunning()) return nothingRuns;
    await this.#run.running.stop();
    return { status: 200, body: this.view };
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
    // The first event comes before the run is noted.
    if (this.#run === undefined || event.kind !== "phase") return;
    this.#run.phase = event.phase;
    this.#run.sentence = event.message;
  }

  async #find(name: unknown): Promise<Drill | string> {
    const ready = await this.#ready();
    const current = builtInDrillAliases.get(String(name)) ?? name;
    return ready.find((one) => one.name === current)?.drill ?? `There is no ready drill "${String(name)}".`;
  }

  async #ready(): Promise<readonly { readonly name: string; readonly drill: Drill }[]> {
    const { readDrillFile } = await import("@azimuth/drills/file/drill-file.ts");
    return this.#deps.builtInDrills().flatMap(({ name, text }) => {
      const read = readDrillFile(text);
      return read.kind === "drill" ? [{ name, drill: read.drill }] : [];
    });
  }
}

const nothingRuns = failure(409, "No drill runs now.");

/** Or a sentence on what is wrong with the wish. */
function drillByHand(load: unknown, perSecond: unknown): Drill | string {
  const isOwn = load === undefined || load === null;
  if (!isOwn && !(loadNames as readonly unknown[]).includes(load)) return `A load is one of ${loadNames.join(", ")}.`;
  if (typeof perSecond !== "number" || !(perSecond > 0 && perSecond <= perSecondMax)) {
    return `"perSecond" is a number up to ${perSecondMax}.`;
  }
  return {
    ...byHand,
    name: "By hand",
    description: "Somebody broke things at the console while the application ran.",
    load: isOwn ? undefined : { name: String(load), perSecond },
    steps: [],
    assertions: [{ kind: "errors", percentMax: 0 }, { kind: "findings", max: 0 }],
  };
}
