// Runs one mystery incident as a drill, and fills its record. The drill provides the load, the healing and the report.
// The steps are injected here, because they must stay hidden, and a mitigation may end them.
import { interruptionText } from "@azimuth/drills/evidence/logged-fault.ts";
import { reportHtml } from "@azimuth/drills/report/report-html.ts";
import { depsOfCluster, withClaim } from "@azimuth/drills/run/cluster-deps.ts";
import { collectEndedFaults, findEnd } from "@azimuth/drills/run/ended-faults.ts";
import { startDrill, type RunningDrill } from "@azimuth/drills/run/timed/run-drill.ts";
import { isCatalogFault } from "@azimuth/drills/spec/drill.ts";
import { seedMax } from "@azimuth/faults/catalog.ts";
import type { FaultSpec } from "@azimuth/faults/fault.ts";
import { describeFault, nameOf } from "@azimuth/faults/fault-names.ts";
import { withKeysHidden } from "@azimuth/faults/key-filter.ts";
import { Ending, sleep } from "@azimuth/harness/sleep.ts";
import type { Claim } from "@azimuth/operator/agents/claim.ts";
import { listedFaults } from "@azimuth/operator/agents/listed-faults.ts";
import { withKeptConnections, type FetchJson, type HttpReply } from "@azimuth/operator/http.ts";
import { listAt, numberAt, stringAt } from "@azimuth/operator/json-fields.ts";
import { listCopies } from "@azimuth/operator/node-actions.ts";
import { checkerName } from "@azimuth/operator/request-record.ts";
import { listFaults, sendFault, type FaultsReply } from "@azimuth/operator/send-fault.ts";
import { type Service } from "@azimuth/operator/signed-client.ts";
import { LoadError } from "@azimuth/runs/loads/load.ts";
import { ServiceClient } from "@azimuth/runs/loads/service-client.ts";
import { viewOf } from "../drill-view.ts";
import { countingAttempts } from "./count-attempts.ts";
import { noteDirectActions } from "./direct-actions.ts";
import { recordVerdict } from "./drill-result.ts";
import { judgeActions } from "./effects/action-effects.ts";
import { DrainWatch } from "./effects/drain-watch.ts";
import { findRecovery } from "./effects/recovery.ts";
import {
  changeNode,
  errorOf,
  forActions,
  restartWhenSafe,
  type IncidentCluster,
  type IncidentDeps,
} from "./incident-deps.ts";
import type { Action, HiddenFault, IncidentRecord } from "./incident-record.ts";
import { BatchJob, createTable, incidentTable, raiseTableLimit } from "./incident-table.ts";
import type { IncidentPlan, PlannedStep } from "./plan-incident.ts";

const pollEveryMs = 2_000;
const earlierAlertsMsMax = 40_000;
const injectionsMax = 5;
/** A time beyond the end of any incident, which ends its shifts and the pause of the masking. */
const untilEndMs = 3_600_000;
const jobTimeoutMs = 6_000;

export class IncidentRun {
  readonly #deps: IncidentDeps;
  readonly #cluster: IncidentCluster;
  readonly #service: Service;
  readonly #claim: Claim;
  readonly #admin: ServiceClient;
  readonly #job = new BatchJob();
  readonly #drains = new DrainWatch();
  readonly #ending = new Ending();
  readonly #idByFault = new Map<HiddenFault, string>();
  readonly #mitigating: Promise<unknown>[] = [];
  #drill: RunningDrill | undefined;
  #hasBegunSteps = false;
  readonly plan: IncidentPlan;
  readonly record: IncidentRecord;

  constructor(deps: IncidentDeps, cluster: IncidentCluster, service: Service, plan: IncidentPlan, claim: Claim) {
    this.#deps = { ...deps, fetchJson: deps.mask.unmasked };
    this.#cluster = cluster;
    this.#service = service;
    this.#claim = claim;
    this.#admin = new ServiceClient(deps, service, checkerName);
    this.plan = plan;
    const {
      drill: { name, description },
      seed,
      places,
    } = plan;
    const began = deps.clock.wallNow();
    this.record = {
      id: `incident-${Math.round(began)}`,
      name,
      description,
      seed,
      places,
      began,
      ended: null,
      isCleanedUp: false,
      notes: [],
      faults: [],
      declarations: [],
      answers: [],
      hints: [],
      actions: [],
      alerts: [],
      seconds: [],
    };
  }

  /** Resolves when the faults are healed and the drill has its report. Calls `save` periodically. */
  async run(save: () => void): Promise<void> {
    const { clock, signals, log } = this.#deps;
    signals.wake();
    const timer = clock.every(pollEveryMs, () => {
      if (this.#ending.isOver) return;
      this.#copyAlerts();
      Promise.all([this.#noteEnds(), this.#noteDirectActions(), this.#noteDrains()])
        .then(save)
        .catch((error: unknown) => log?.unexpected("incident", error));
    });
    try {
      await createTable(clock, this.#admin);
      if (!this.#ending.isOver) await this.#runDrill();
    } catch (error) {
      if (!(error instanceof LoadError)) throw error;
      this.end(`The incident's table could not be created: ${error.message}`);
    } finally {
      timer.cancel();
      this.end("The console failed to run the incident; its log has the error.");
      await Promise.allSettled([...this.#mitigating, this.#noteOutsideFaults()]);
    }
  }

  async #noteOutsideFaults(): Promise<void> {
    const { began, ended, notes } = this.record;
    const { faults = [] } = (await this.#deps.listOutsideFaults?.()) ?? {};
    const first = faults.find((fault) => fault.since < (ended ?? Infinity) && (fault.ended ?? Infinity) > began);
    if (first === undefined) return;
    notes.push(
      "Something besides the incident affected the cluster, such as a lack of CPU time, so the times may " +
        `mislead: ${first.sentence}.`,
    );
  }

  /** Reveals the faults, and lets the drill heal them. `note` gives the reason, unless a participant has asked. */
  end(note?: string): void {
    if (this.#ending.isOver) return;
    this.record.ended = this.#deps.clock.wallNow();
    if (note !== undefined) this.record.notes.push(note);
    this.#copyAlerts();
    this.#deps.mask.reveal();
    this.#job.stop();
    this.#ending.end();
    // `#runDrill` reports an exception.
    if (!this.#hasBegunSteps) this.#drill?.stop().catch(() => undefined);
  }

  /** Records an action, and applies it with `send` or else by itself. */
  async mitigate(wanted: Pick<Action, "name" | "place">, send = () => this.#apply(wanted)): Promise<HttpReply> {
    const { clock } = this.#deps;
    const action: Action = { ...wanted, at: clock.wallNow(), ended: null, error: null };
    this.record.actions.push(action);
    const sending = send();
    this.#mitigating.push(sending);
    const reply = await sending;
    // A silent agent of another host makes the reply an error too.
    const isApplied = listAt(reply.body, "processes").length + listAt(reply.body, "faults").length > 0;
    // A restart that is refused still starts the processes of its target that are down.
    const hasActed = isApplied || listAt(reply.body, "started").length > 0;
    Object.assign(action, { ended: clock.wallNow(), error: hasActed ? null : errorOf(reply) });
    if (!hasActed && reply.status >= 400 && reply.status < 500) this.#noteRefusal(action);
    return isApplied ? { ...reply, status: 200 } : reply;
  }

  /** Keeps one entry for the refusals of an action in a row, because a caller that waits asks many times. */
  #noteRefusal(action: Action): void {
    const { actions } = this.record;
    const position = actions.indexOf(action);
    const { name, place, isRefused } = actions[position - 1] ?? {};
    action.isRefused = true;
    if (isRefused && name === action.name && place === action.place) actions.splice(position - 1, 1);
  }

  async #apply({ name, place }: Pick<Action, "name" | "place">): Promise<HttpReply> {
    const target = place ?? "";
    switch (name) {
      case "restart":
        return restartWhenSafe(this.#deps, this.#cluster, target);
      case "drain":
        return changeNode(this.#deps, this.#cluster, { name: target, action: name });
      case "shift":
        return this.#inject({ kind: name, target, forMs: untilEndMs });
      case "pause-job":
        this.#job.stop();
        for (const fault of this.record.faults) {
          if (!this.#idByFault.has(fault)) fault.ended ??= this.#deps.clock.wallNow();
        }
        return { status: 200, body: {} };
      case "raise-limit":
        return raiseTableLimit(this.#admin).then(
          () => ({ status: 200, body: {} }),
          (error: unknown) => {
            if (!(error instanceof LoadError)) throw error;
            return { status: 502, body: { error: error.message } };
          },
        );
    }
  }

  async #runDrill(): Promise<void> {
    const { clock, drills } = this.#deps;
    const {
      drill: { load },
      seed,
    } = this.plan;
    const ownLoad = load?.kv === undefined ? load : { ...load, kv: { ...load.kv, table: incidentTable } };
    const drill = { ...this.plan.drill, seed: seed % (seedMax + 1), steps: [], load: ownLoad };
    const outside = { ...this.#deps, fetchJson: this.#measuringFetch, runCommand: undefined };
    const deps = withClaim(depsOfCluster(outside, this.#cluster, this.#service), this.#claim);
    const progress = (this.#drill = startDrill(deps, drill, {
      meanwhile: () => this.#runSteps(),
      isOfMeanwhile: ({ spec }) =>
        spec.kind === "restart" ||
        spec.kind === "shift" ||
        (spec.kind === "pause-masking" && !this.plan.isMasking) ||
        (isCatalogFault(spec) && [...this.#idByFault.values()].includes(nameOf(spec))),
    }));
    void this.#job.run(clock, new ServiceClient(deps, this.#service, "batch-job", jobTimeoutMs));
    const verdict = await progress.verdict;
    const run = { id: this.record.id, source: "console", isByHand: true, drill, progress, verdict } as const;
    const view = viewOf(run, clock.wallNow());
    this.end(`The load could not run. ${view.findings[0]?.sentence ?? view.sentence}`);
    recordVerdict(this.record, verdict, view.findings);
    const { kind: recovery } = findRecovery(this.record, judgeActions(this.record));
    drills.archive.add({ ...view, recovery }, () => reportHtml(verdict));
  }

  async #runSteps(): Promise<void> {
    this.#hasBegunSteps = true;
    await this.#untilAlertsEnd();
    if (!this.plan.isMasking && !this.#ending.isOver) await this.#pauseMasking();
    await Promise.all(this.plan.steps.map((step) => this.#runStep(step)));
    this.end("The incident ended by itself, because it had no step left.");
    // The drill heals next, which must include a shift that is still on its way.
    await Promise.allSettled([...this.#mitigating, this.#noteEnds(), this.#noteDirectActions()]);
  }

  /** An alert that still fires for the previous incident could not fire anew for this one. */
  async #untilAlertsEnd(): Promise<void> {
    const { clock, signals } = this.#deps;
    const until = clock.now() + earlierAlertsMsMax;
    while (!this.#ending.isOver && clock.now() < until && signals.history.some(({ end }) => end === null)) {
      await sleep(clock, 1_000, this.#ending);
    }
  }

  async #pauseMasking(): Promise<void> {
    const fault = { kind: "pause-masking", forMs: untilEndMs } as const;
    this.#deps.mask.hide(nameOf(fault));
    const reply = await this.#inject(fault);
    if (listedFaults(reply.body).length === 0) return this.end(`No agent confirmed a fault. ${errorOf(reply) ?? ""}`);
    this.record.isMaskingOff = true;
    this.record.notes.push("The incident switched off the masking of gray failures.");
  }

  async #runStep(step: PlannedStep): Promise<void> {
    const { clock, mask } = this.#deps;
    await sleep(clock, step.atMs, this.#ending);
    if (this.#ending.isOver) return;
    const { cause, where } = step;
    const fault: HiddenFault = { cause, where, sentence: describeStep(step), began: clock.wallNow(), ended: null };
    if (step.kind === "fault") {
      mask.hide(nameOf(step.fault));
      const reply = await this.#inject(step.fault);
      // An agent of another host may have failed to respond.
      const [active] = listedFaults(reply.body);
      if (active === undefined) return this.end(`No agent confirmed a fault. ${errorOf(reply) ?? ""}`);
      // The agent's clock may differ from this one, so its time counts only within the request.
      fault.began = Math.min(clock.wallNow(), Math.max(fault.began, active.since));
      this.#idByFault.set(fault, active.id);
    } else if (this.#job.isStopped) {
      return void this.record.notes.push("The batch job was paused before its surge.");
    } else {
      this.#job.surge = step.load;
    }
    this.record.faults.push(fault);
    await sleep(clock, step.forMs, this.#ending);
    if (!this.#ending.isOver) fault.ended ??= clock.wallNow();
    if (step.kind === "surge") this.#endSurge(fault);
  }

  /** The report treats a surge like the step of a command, which also affects no particular process. */
  #endSurge({ sentence, began, ended }: HiddenFault): void {
    this.#job.surge = undefined;
    const until = ended ?? this.#deps.clock.wallNow();
    const spec = { kind: "command", command: "surge" } as const;
    this.#drill?.addFault?.({ fault: sentence, spec, processes: [], began, ended: until, until, isOptional: true });
  }

  /** Retries while no agent confirms the fault, as on a busy machine. A repeated fault replaces the first. */
  async #inject(fault: FaultSpec): Promise<HttpReply> {
    for (let attempt = 1; ; attempt++) {
      const reply = await sendFault(this.#deps, forActions(this.#cluster), fault, this.#claim.lease);
      if (reply.status !== 502 || listAt(reply.body, "faults").length > 0 || attempt === injectionsMax) return reply;
      await sleep(this.#deps.clock, pollEveryMs, this.#ending);
      if (this.#ending.isOver) return reply;
    }
  }

  /** Notes when and why the faults ended that something else has ended, such as a restart. */
  async #noteEnds(): Promise<void> {
    const open = [...this.#idByFault].filter(([{ ended }]) => ended === null);
    const deps = { ...this.#deps, fetchJson: withKeptConnections(this.#deps.fetchJson) };
    const { faults, problems } = (await listFaults(deps, this.#cluster)).body as FaultsReply;
    const gone = open.filter(([, id]) => faults.every((active) => active.id !== id));
    if (gone.length === 0 || problems.length > 0) return;
    const record = (await collectEndedFaults(deps, this.#cluster.agents)) ?? [];
    for (const [fault, id] of gone) {
      const { at = deps.clock.wallNow(), cause } = findEnd(record, id, fault.began) ?? {};
      if (fault.ended !== null || at >= (this.record.ended ?? Infinity)) continue;
      fault.ended = at;
      if (cause !== "healed" && cause !== "expired") continue;
      const reason = `The fault "${fault.sentence}" ended early: ${interruptionText[cause]}.`;
      this.record.notes.push(reason);
      this.#drill?.withholdVerdict?.(reason);
    }
  }

  async #noteDirectActions(): Promise<void> {
    const deps = { ...this.#deps, fetchJson: withKeptConnections(this.#deps.fetchJson) };
    // The last look comes just after the end.
    const now = Math.min(deps.clock.wallNow(), (this.record.ended ?? Infinity) - 1);
    const [{ body }, ended = [], { nodes }] = await Promise.all([
      listFaults(deps, this.#cluster),
      collectEndedFaults(deps, this.#cluster.agents),
      deps.status(),
    ]);
    const draining = nodes.filter(({ isDraining }) => isDraining).map(({ name }) => name);
    noteDirectActions(this.record, { now, faults: [...listedFaults(body), ...ended], draining });
  }

  async #noteDrains(): Promise<void> {
    const drains = this.#drains.openAmong(this.record.actions);
    if (drains.length === 0) return;
    const { clock, fetchJson, status } = this.#deps;
    const sources = { ...this.#cluster, healthTimeoutMs: this.#cluster.timeoutMs };
    const [{ waiting = [] }, { body }] = await Promise.all([status(), listCopies(fetchJson, sources)]);
    if (this.#ending.isOver) return;
    for (const drain of drains) {
      const node = listAt(body, "nodes").find((each) => stringAt(each, "name") === drain.place);
      const replicas = numberAt(node, "copies");
      const { reason } = waiting.find(({ operation, target }) => operation === "drain" && target === drain.place) ?? {};
      if (replicas !== null) this.#drains.note(drain, { at: clock.wallNow(), replicas, reason });
    }
  }

  #copyAlerts(): void {
    this.record.alerts = this.#deps.signals.history
      .filter(({ start }) => start >= this.record.began)
      .map(({ name, place, start, end }) => ({ name, place, start, end }));
  }

  readonly #measuringFetch: FetchJson = (url, options) => {
    const isCounted = options.isPublic === true && !this.#ending.isOver;
    return (isCounted ? countingAttempts(this.#deps, this.record.seconds) : this.#deps.fetchJson)(url, options);
  };
}

/** Guests read the debrief, so it names no keys. */
function describeStep(step: PlannedStep): string {
  if (step.kind === "fault") return describeFault(withKeysHidden(step.fault)).replaceAll(" %", "%");
  const { perSecond, keys, itemBytes } = step.load;
  const spread = keys === 1 ? "one key" : `${keys} keys`;
  return `The batch job writes ${perSecond} items of ${itemBytes} bytes per second to ${spread}`;
}
