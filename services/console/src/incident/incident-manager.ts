// Starts and ends mystery incidents, one at a time, which all visitors share. A mystery incident is a drill whose steps
// stay hidden until its end. The drill code is loaded when the first incident starts.
import { sendClaimToAgents, type Claim } from "@azimuth/operator/agents/claim.ts";
import { listAt } from "@azimuth/operator/json-fields.ts";
import { endFaults, listFaults } from "@azimuth/operator/send-fault.ts";
import { claimCluster } from "../control/claim-cluster.ts";
import { ControlError } from "../control/control-error.ts";
import { Archive } from "../history/archive.ts";
import { causes } from "./causes.ts";
import { debriefFormat, debriefOf, debriefsMax, type KeptDebrief, type ListedDebrief } from "./debrief-archive.ts";
import { drawnIncidents, drawSeed, incidentOf, withPlayed } from "./draw.ts";
import { forActions, type IncidentCluster, type IncidentDeps } from "./incident-deps.ts";
import type { IncidentRecord } from "./incident-record.ts";
import type { IncidentRun } from "./incident-run.ts";
import { runningView, type EndedView, type IncidentView } from "./incident-view.ts";
import { placesOf } from "./places.ts";
import type { IncidentPlan } from "./plan-incident.ts";

const savedName = "incident";

type SavedIncident = IncidentRecord & {
  readonly savedAt: number;
  readonly claimId?: string;
  readonly played?: readonly string[];
};

interface IncidentRequest {
  readonly name?: string;
  readonly document?: string;
  readonly seed?: number;
}

export class IncidentManager {
  readonly #deps: IncidentDeps;
  readonly #cluster: IncidentCluster;
  readonly #debriefs: Archive<KeptDebrief, KeptDebrief>;
  #run: IncidentRun | undefined;
  #record: IncidentRecord | undefined;
  #claim: Claim | undefined;
  /** The incidents of the random draw that have been played in this round. */
  #played: readonly string[] = [];
  #isStarting = false;
  #finished = Promise.resolve();

  constructor(deps: IncidentDeps, cluster: IncidentCluster) {
    this.#deps = deps;
    this.#cluster = cluster;
    this.#debriefs = new Archive(debriefFormat, deps.history);
    deps.history?.load<SavedIncident>(savedName, ({ savedAt, claimId, played = [], ...record }) => {
      this.#played = played;
      if (record.ended === null) record.notes.push("The console stopped during the incident, which ended it.");
      record.ended ??= savedAt;
      this.#record = record;
      // Releasing the claim ends the incident's faults, and not those of a drill that has begun since.
      const heal = () =>
        claimId === undefined
          ? endFaults(deps, forActions(cluster))
          : sendClaimToAgents(deps.fetchJson, cluster.agents, { id: claimId, holder: null });
      if (!record.isCleanedUp) this.#finished = this.#finish(record, heal());
      // Version 0.7.0 kept only the record.
      else if (this.#debriefs.get(record.id) === undefined) this.#debriefs.save(debriefOf(record));
    });
  }

  /** The incident whose steps are hidden now, if there is one. */
  get running(): IncidentRun | undefined {
    return this.#run?.record.ended === null ? this.#run : undefined;
  }

  /** Whether an incident is starting, running or healing. */
  get isBusy(): boolean {
    return this.#isStarting || this.#record?.isCleanedUp === false;
  }

  get now(): number {
    return this.#deps.clock.wallNow();
  }

  get view(): IncidentView {
    const record = this.#record;
    if (record === undefined) return { state: "none" };
    if (record.ended === null) return runningView(record, this.now);
    const kept = this.#debriefs.get(record.id) ?? debriefOf(record);
    return this.#endedView(kept, record.isCleanedUp ? "ended" : "healing");
  }

  /** The kept debriefs, newest first. */
  get debriefs(): readonly ListedDebrief[] {
    return this.#debriefs.entries
      .map(({ id, began, debrief: { name, seed, grade, mitigation, recovery } }) => ({
        id,
        began,
        name,
        seed,
        grade,
        mitigation,
        recovery,
      }))
      .reverse();
  }

  /** Returns the view of the latest incident or of an earlier one. */
  viewOf(id: string): IncidentView {
    if (id === this.#record?.id) return this.view;
    const kept = this.#debriefs.get(id);
    return kept === undefined ? { state: "none" } : this.#endedView(kept, "ended");
  }

  /** Says why the incident with an id has no debrief. The id has the time at which its incident began. */
  explainMissing(id: string): string {
    if (id === this.#record?.id) return "This incident is still running. Its debrief appears when it ends.";
    const began = Number(/^incident-(\d+)$/.exec(id)?.[1]);
    if (Number.isNaN(began)) return "There is no such debrief, because the link has no id of an incident.";
    const { entries } = this.#debriefs;
    if (entries.length >= debriefsMax && entries.every((kept) => kept.began > began)) {
      return `This debrief is gone, because the console keeps only the last ${debriefsMax}.`;
    }
    return this.#deps.history === undefined
      ? "There is no such debrief. This console keeps debriefs only until it stops, or the link is of another cluster."
      : "There is no such debrief. The link is of another cluster, or the cluster's data has been deleted since.";
  }

  /** Starts the incident of the request, or throws a ControlError. */
  async start(request: IncidentRequest): Promise<void> {
    if (this.isBusy) throw new ControlError(409, "An incident is still running or healing.");
    this.#isStarting = true;
    try {
      const { plan, isBuiltIn } = await this.#plan(request);
      const claim = await claimCluster(this.#deps, this.#cluster, "a mystery incident in the console");
      if (typeof claim === "string") throw new ControlError(409, claim);
      this.#claim = claim;
      await this.#requireHealthyCluster();
      const service = await this.#deps.access.open();
      if (typeof service === "string") throw new ControlError(503, service);
      const { IncidentRun } = await import("./incident-run.ts");
      const run = (this.#run = new IncidentRun(this.#deps, this.#cluster, service, plan, claim));
      this.#record = run.record;
      if (isBuiltIn) this.#played = withPlayed(this.#drawnIncidents, this.#played, run.record.name);
      this.save();
      this.#finished = this.#finish(
        run.record,
        run.run(() => this.save()),
      );
    } catch (error) {
      await this.#release();
      throw error;
    } finally {
      this.#isStarting = false;
    }
  }

  /** Ends the running incident, if there is one. Resolves when the cluster is healed. */
  end(note?: string): Promise<void> {
    if (this.running !== undefined) {
      this.running.end(note);
      this.save();
    }
    return this.#finished;
  }

  save(): void {
    this.#deps.history?.save(savedName, () => ({
      ...this.#record,
      savedAt: this.now,
      claimId: this.#claim?.id,
      played: this.#played,
    }));
  }

  get #drawnIncidents(): readonly string[] {
    return drawnIncidents(this.#cluster.balancer !== undefined);
  }

  #endedView(kept: KeptDebrief, state: EndedView["state"]): EndedView {
    const hasReport = this.#deps.drills.archive.drills.some(({ id }) => id === kept.id);
    return { ...kept, state, report: hasReport ? kept.id : null };
  }

  async #plan({ name, document, seed: given }: IncidentRequest): Promise<{ plan: IncidentPlan; isBuiltIn: boolean }> {
    if (document !== undefined && name !== undefined) {
      throw new ControlError(400, '"document" must be YAML text, without a "name" beside it.');
    }
    const { readIncidentFile } = await import("./incident-file.ts");
    const { planIncident } = await import("./plan-incident.ts");
    const drawn = given ?? drawSeed(this.#deps.random, this.#drawnIncidents, this.#played);
    const builtIn = this.#deps.builtInIncidents?.() ?? [];
    const wanted = name === undefined ? incidentOf(drawn) : name;
    const text = document ?? builtIn.find((each) => each.name === wanted)?.text;
    if (text === undefined) {
      const names = builtIn.map((each) => each.name).join(", ");
      throw new ControlError(400, `There is no built-in incident ${JSON.stringify(wanted)}; there are ${names}.`);
    }
    const file = await readIncidentFile(text);
    if (typeof file === "string") throw new ControlError(400, file);
    const plan = planIncident(file, {
      seed: given ?? file.drill.seed ?? drawn,
      places: placesOf(this.#cluster),
      hasBalancer: this.#cluster.balancer !== undefined,
    });
    if (typeof plan === "string") throw new ControlError(400, plan);
    // Whoever names an incident knows what it is, but a seed gives one that the participants expect to mitigate.
    const isOfRouters = plan.steps.some(({ cause }) => causes[cause].scope === "routers");
    if (isOfRouters && name === undefined && document === undefined && this.#cluster.balancer === undefined) {
      throw new ControlError(
        400,
        `The incident of the seed ${drawn} can be mitigated only with a load balancer, and this cluster has none. ` +
          "Choose another seed, or play it in Docker Compose.",
      );
    }
    return { plan, isBuiltIn: document === undefined };
  }

  /** Any other fault would make a true diagnosis count as wrong. */
  async #requireHealthyCluster(): Promise<void> {
    const [{ nodes, routers }, { body }] = await Promise.all([
      this.#deps.status(),
      listFaults(this.#deps, this.#cluster),
    ]);
    // A drill that has just been ordered from a service's runner has no claim yet.
    if (this.#deps.drills.orders.view !== undefined) throw new ControlError(409, "A drill is running: stop it first.");
    if (listAt(body, "faults").length > 0) throw new ControlError(409, "A fault is active: heal it first.");
    // A fault of an empty node may have no symptom, and the clean-up could undo the operator's own drain.
    const drained = nodes.find(({ isDraining }) => isDraining);
    if (drained !== undefined) {
      throw new ControlError(409, `${drained.name} is drained: put it back into service first.`);
    }
    const impaired = [...nodes, ...routers].find(
      ({ state, cutOffFrom }) => state !== "running" || cutOffFrom.length > 0,
    );
    if (impaired === undefined) return;
    throw new ControlError(409, `An incident needs a healthy cluster, but ${impaired.name} is down or cut off.`);
  }

  async #release(): Promise<void> {
    await this.#claim?.release();
    this.#claim = undefined;
  }

  async #finish(record: IncidentRecord, healing: Promise<unknown>): Promise<void> {
    const report = (error: unknown) => this.#deps.log?.unexpected("incident", error);
    await healing.catch(report);
    await import("./clean-up.ts").then(({ cleanUp }) => cleanUp(this.#deps, this.#cluster, record)).catch(report);
    await this.#release();
    record.isCleanedUp = true;
    this.#run = undefined;
    this.save();
    try {
      this.#debriefs.save(debriefOf(record));
    } catch (error) {
      report(error);
    }
  }
}
