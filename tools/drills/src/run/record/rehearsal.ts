// Plays drafted journeys without faults, until two users in a row get the recorded responses and DynamoDB calls. After
// a failure it tries the repairs of repairs.ts. If none helps, it leaves the step out, or marks it if only its calls
// differ. All requests go through `send`.
import type { Clock } from "@azimuth/foundation/clock.ts";
import type { Random } from "@azimuth/foundation/random.ts";
import { sleep, type Ending } from "@azimuth/harness/sleep.ts";
import { ServiceEvidence } from "@azimuth/zonal-service/evidence.ts";
import type { GeneratedTraffic } from "@azimuth/zonal-service/spec.ts";
import { outcomeText, type SendRequest } from "@azimuth/zonal-service/traffic/exchange.ts";
import type { JourneyPlan } from "@azimuth/zonal-service/traffic/journey.ts";
import { isObject, parseJson } from "@azimuth/zonal-service/traffic/json.ts";
import { Player } from "@azimuth/zonal-service/traffic/player.ts";
import { readValue, redirectOf } from "@azimuth/zonal-service/traffic/responses.ts";
import type { Attempt } from "@azimuth/zonal-service/traffic/sender.ts";
import { readDrillFile } from "../../spec/file/drill-file.ts";
import { accessProbesOf, showsAccess, type AccessProbe } from "./access-probes.ts";
import { optionOf, type Binding } from "./bindings.ts";
import type { ObservedCall, WatchCalls } from "./call-watcher.ts";
import { findDamage, findReplayedDamage } from "./damage.ts";
import { findDifference, isSentIn, itemsCreatedBy, repeatedReads } from "./effects.ts";
import { drillText } from "./journey-text.ts";
import { isRedirect } from "./recording.ts";
import { describeUncompared } from "./rehearsal-report.ts";
import { apply, repairsOf, restored } from "./repairs.ts";
import { bindingsOf, remainingSteps, type Draft, type DraftStep } from "./steps.ts";
import { isKeyword } from "./value-forms.ts";

export interface RehearsalDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly send: SendRequest;
  readonly watchCalls?: WatchCalls | undefined;
  /** The instances that get the steps in turn. */
  readonly instances: readonly string[];
  readonly ending: Ending;
  report(message: string): void;
}

interface Failure {
  readonly step: DraftStep;
  readonly reason: string;
  /** The status of a response that was an error. */
  readonly status?: number | undefined;
  /** The value that the response lacked. */
  readonly missing?: Binding | undefined;
  /** Whether the step was not sent, so that no repair applies. */
  readonly isFinal?: boolean;
  /** Whether the response was right, and only the calls differ. */
  readonly isDifference?: boolean | undefined;
}

interface PlayOptions {
  /** The step that is being repaired. */
  readonly last?: DraftStep;
  readonly users?: number;
  readonly probe?: AccessProbe;
  readonly comparesCalls?: boolean | undefined;
}

const timeoutMs = 15_000;
/** The time for the repairs of one step, and of all. Responses and calls each have that total. */
const stepRepairMsMax = 30_000;
const repairMsMax = 180_000;
const probesMsMax = 60_000;
/** A service may respond before it makes a call. */
const lateCallMs = 200;
const repairsPerStepMax = 6;
const head = { name: "rehearsal" };

export class Rehearsal {
  readonly #deps: RehearsalDeps;
  readonly #draft: Draft;
  readonly #repairMsLeft = { responses: repairMsMax, calls: repairMsMax };
  readonly #cachedByStep = new Map<DraftStep, ReadonlySet<string>>();
  /** The calls of each step apart from repairs. */
  readonly #callsByStep = new Map<DraftStep, readonly ObservedCall[]>();
  readonly #orphanItems = new Set<string | undefined>();
  readonly #writingSteps = new Set<DraftStep>();
  /** The values that any call has had. */
  readonly #stored = new Set<Binding>();
  readonly #repairsByStep = new Map<DraftStep, number>();
  /** The fresh values that a recorded response showed, and whether a replayed one has shown them too. */
  readonly #isShownByBinding = new Map<Binding, boolean>();

  constructor(deps: RehearsalDeps, draft: Draft) {
    [this.#deps, this.#draft] = [deps, draft];
  }

  /** Changes the draft. Returns a sentence for each doubt that remains. */
  async run(): Promise<readonly string[]> {
    const warnings: string[] = [];
    for (const journey of this.#draft.journeys) {
      await this.#settle(journey);
      if (await this.#restoreKeywords(remainingSteps(journey))) await this.#settle(journey);
      const failure = await this.#play(remainingSteps(journey), { users: 2 });
      if (failure === undefined) continue;
      warnings.push(
        `${failure.step.visit.route} fails when two users overlap: ${failure.reason}. For the scenarios ` +
          "under load, record a user who signs up and creates their own data.",
      );
    }
    // The probes come last, because a service may lock a client out after wrong credentials.
    warnings.push(...(await this.#probeAccess()));
    const fresh = [...this.#isShownByBinding].filter(([binding]) => optionOf(binding)?.kind === "fresh");
    const unseen = [...Map.groupBy(fresh, ([{ use }]) => use.visit)].filter(([, own]) => own.every(([, is]) => !is));
    const made = this.#draft.journeys.flatMap(remainingSteps).flatMap((step) => this.#callsByStep.get(step) ?? []);
    if (this.#deps.watchCalls !== undefined) warnings.push(...describeUncompared(this.#draft, made));
    return [
      ...warnings,
      ...unseen.map(
        ([{ route }]) => `${route} may have had no effect: unlike in the recording, no response showed its values.`,
      ),
    ];
  }

  async #settle(journey: readonly DraftStep[]): Promise<void> {
    while (!this.#deps.ending.isOver) {
      const steps = remainingSteps(journey);
      const failure = await this.#playTwice(steps, { comparesCalls: true });
      if (failure === undefined) return;
      const [began, kind] = [this.#deps.clock.now(), failure.isDifference ? "calls" : "responses"] as const;
      const giveUpAt = began + Math.min(this.#repairMsLeft[kind], stepRepairMsMax);
      const isRepaired = !failure.isFinal && (await this.#repair(steps, failure, giveUpAt));
      this.#repairMsLeft[kind] -= this.#deps.clock.now() - began;
      if (isRepaired) continue;
      if (failure.isDifference) failure.step.difference = failure.reason;
      else if (failure.missing === undefined) failure.step.omission = failure.reason;
      else failure.missing.chosen = -1;
    }
  }

  /** For a HAR file, only the replay shows that a fresh word never reaches DynamoDB. Returns whether there is one. */
  async #restoreKeywords(steps: readonly DraftStep[]): Promise<boolean> {
    const words = [...new Set(steps.flatMap(bindingsOf))].filter(
      (each) =>
        each.use.visit.calls === undefined &&
        isKeyword(each.use.text) &&
        !this.#stored.has(each) &&
        each.options.some(({ kind }) => kind === "recorded"),
    );
    const changes = this.#deps.watchCalls === undefined ? [] : restored(words);
    for (const change of changes) {
      const undo = apply([change]);
      if ((await this.#playTwice(steps, {})) !== undefined) apply(undo);
    }
    return changes.length > 0;
  }

  /** Turns the values that give access into variables. Returns a warning if the time was too short to try them all. */
  async #probeAccess(): Promise<readonly string[]> {
    const [{ clock, ending }, { index, journeys }] = [this.#deps, this.#draft];
    const giveUpAt = clock.now() + probesMsMax;
    for (const steps of journeys.map(remainingSteps)) {
      for (const probe of accessProbesOf(index, steps)) {
        if (ending.isOver || clock.now() > giveUpAt) {
          return ["The time did not suffice to check every value. Look for credentials in the file."];
        }
        // The probe's value takes the place of the variable.
        for (const binding of probe.bindings) binding.givesAccess = true;
        const failure = await this.#play(steps, { last: probe.last, probe });
        for (const binding of probe.bindings) binding.givesAccess = showsAccess(probe, failure?.status);
      }
    }
    return [];
  }

  async #repair(
    steps: readonly DraftStep[],
    { step, missing, isDifference }: Failure,
    giveUpAt: number,
  ): Promise<boolean> {
    const { clock, ending, report } = this.#deps;
    const count = (this.#repairsByStep.get(step) ?? 0) + 1;
    this.#repairsByStep.set(step, count);
    if (count > repairsPerStepMax) return false;
    if (count === 1) report(`Trying other values for ${step.visit.route}.`);
    const works = async (): Promise<boolean> => {
      const failure = await this.#playTwice(steps, { last: step, comparesCalls: isDifference });
      // One response may lack several values, which are repaired in turn.
      return (
        failure === undefined ||
        (failure.step === step && missing !== undefined && (failure.missing ?? missing) !== missing)
      );
    };
    // A failure by chance must not be credited to a repair.
    if ((count === 1 || isDifference) && (await works())) return true;
    for (const repair of repairsOf(steps.slice(0, steps.indexOf(step) + 1), this.#draft.sticky, missing)) {
      if (ending.isOver || clock.now() > giveUpAt) break;
      const undo = apply(repair);
      if (!(await works())) {
        apply(undo);
        continue;
      }
      // As many values as possible stay fresh.
      for (const change of undo.length > 1 ? undo : []) {
        const redo = apply([change]);
        if (!(await works())) apply(redo);
      }
      return true;
    }
    return false;
  }

  /** The second user finds a value that must be unique. */
  async #playTwice(steps: readonly DraftStep[], options: PlayOptions): Promise<Failure | undefined> {
    return (await this.#play(steps, options)) ?? this.#play(steps, options);
  }

  /** Several users send each step before any sends the next. */
  async #play(
    steps: readonly DraftStep[],
    { last, users = 1, comparesCalls, probe }: PlayOptions,
  ): Promise<Failure | undefined> {
    const [{ clock, random, send, instances, ending }, { index, sticky, otherCalls }] = [this.#deps, this.#draft];
    if (steps.length === 0) return undefined;
    const { text, useByVariable, bindingByName } = drillText(index, [steps], head);
    const file = readDrillFile(text);
    if (file.kind === "error") return this.#findInvalid(steps, file.message);
    const environment = Object.fromEntries(
      [...useByVariable].map(([name, use]) => [name, use.text === probe?.text ? probe.wrongText : use.text]),
    );
    const player = new Player(
      { send, environment, evidence: new ServiceEvidence(clock), secrets: index.secrets },
      file.drill.traffic as GeneratedTraffic,
      random.integer(2 ** 31),
    );
    await player.prepare();
    const journeys = Array.from({ length: users }, () => player.begin(player.journeys[0] as JourneyPlan));
    for (const [position, step] of steps.entries()) {
      const damage = findDamage(index, step, steps.slice(0, position));
      if (damage !== undefined) return { step, reason: damage, isFinal: true };
      const instance = instances[sticky.chosen > 0 ? 0 : position % instances.length];
      const waits = step.pause.chosen > 0 || steps[position - 1]?.visit.isRead === false;
      if (waits) await sleep(clock, journeys[0]?.pauseMs ?? 0, ending);
      for (const journey of ending.isOver ? [] : journeys) {
        const watched = this.#deps.watchCalls?.();
        const attempt = await journey.send({ timeoutMs, instance, isRecorded: false });
        const failure = this.#judge(step, attempt, bindingByName);
        if (failure !== undefined) return failure;
        const readCalls = () => watched?.(attempt.exchange.outcome.instance) ?? [];
        const own = readCalls().filter((call) => !otherCalls?.some(({ signature }) => signature === call.signature));
        const replayedDamage = findReplayedDamage(step, own);
        if (replayedDamage !== undefined) return { step, reason: replayedDamage, isFinal: true };
        if (readCalls().some(({ isWrite }) => isWrite)) this.#writingSteps.add(step);
        const reason = comparesCalls ? await this.#compare(step, readCalls) : undefined;
        if (reason !== undefined) return { step, reason, isDifference: true };
        if (comparesCalls && last === undefined) this.#noteCalls(step, readCalls());
        for (const [name, binding] of bindingByName) {
          if (isSentIn(readCalls(), String(attempt.values.get(name)))) this.#stored.add(binding);
        }
        this.#noteShown(step, attempt, bindingByName);
        journey.advance();
      }
      if (step === last) break;
    }
    return undefined;
  }

  async #compare(step: DraftStep, readCalls: () => readonly ObservedCall[]): Promise<string | undefined> {
    const find = () =>
      findDifference(step.visit, readCalls(), {
        cached: this.#cachedByStep.get(step) ?? new Set(),
        orphanItems: this.#orphanItems,
        hasWritten: this.#writingSteps.has(step),
      });
    if (step.difference !== undefined) return undefined;
    if (find() !== undefined || readCalls().some(({ effects }) => effects.length === 0)) {
      await sleep(this.#deps.clock, lateCallMs, this.#deps.ending);
    }
    const reason = find();
    if (reason !== undefined) for (const item of itemsCreatedBy(step.visit, readCalls())) this.#orphanItems.add(item);
    return reason;
  }

  #noteCalls(step: DraftStep, calls: readonly ObservedCall[]): void {
    this.#callsByStep.set(step, [...(this.#callsByStep.get(step) ?? []), ...calls]);
    this.#cachedByStep.set(
      step,
      new Set([...(this.#cachedByStep.get(step) ?? []), ...repeatedReads(step.visit, calls)]),
    );
  }

  /** A rejected form may get the same status and the same redirect as an accepted one. */
  #noteShown({ visit }: DraftStep, { values, exchange }: Attempt, bindingByName: ReadonlyMap<string, Binding>): void {
    const body = exchange.outcome.body.toLowerCase();
    for (const [name, binding] of bindingByName) {
      const {
        text,
        visit: { position },
      } = binding.use;
      // A short word may be in any page.
      if (binding.isPassword || text.length < 6 || position > visit.position) continue;
      if (body.includes(String(values.get(name)).toLowerCase())) this.#isShownByBinding.set(binding, true);
      else if (visit.response.body.includes(text) && !this.#isShownByBinding.has(binding)) {
        this.#isShownByBinding.set(binding, false);
      }
    }
  }

  #findInvalid(steps: readonly DraftStep[], message: string): Failure {
    const step = steps.find(
      (_, position) =>
        readDrillFile(drillText(this.#draft.index, [steps.slice(0, position + 1)], head).text).kind === "error",
    );
    return { step: step as DraftStep, reason: `a drill file cannot hold it: ${message}`, isFinal: true };
  }

  #judge(step: DraftStep, attempt: Attempt, bindingByName: ReadonlyMap<string, Binding>): Failure | undefined {
    const { record, exchange, request, values } = attempt;
    const [{ outcome }, { response, setCookies }] = [exchange, step.visit];
    const target = redirectOf(exchange)?.pathname;
    if (target !== undefined && !isRedirect(response)) {
      return { step, reason: `it was redirected to ${this.#draft.index.patternOf(target)}` };
    }
    if (record.failure !== null && record.failure !== "missing value") {
      const detail = record.body && !record.body.startsWith("<") ? ` (${record.body})` : "";
      return { step, reason: `it got ${outcomeText(record)}${detail}`, status: outcome.status || undefined };
    }
    if (isOtherJson(parseJson(response.body), parseJson(outcome.body)) && !outcome.isCut) {
      return { step, reason: "its response is not like the recorded one" };
    }
    const isLogin = step.visit.fields.some((field) => this.#draft.index.isPassword(field)) && setCookies.length > 0;
    if (isLogin && outcome.headers["set-cookie"] === undefined) return { step, reason: "its response set no cookie" };
    if (attempt.isOk) return undefined;
    const [name = ""] =
      Object.entries(request.save).find(([, source]) => readValue(source, outcome, values) === undefined) ?? [];
    return { step, reason: record.body ?? "it is not a valid request", missing: bindingByName.get(name) };
  }
}

/** Some services report an error with the status 200, and other members than usual. */
function isOtherJson(recorded: unknown, replayed: unknown): boolean {
  if (!isObject(recorded)) return Array.isArray(recorded) && !Array.isArray(replayed);
  const reportsError = (json: Readonly<Record<string, unknown>>): boolean =>
    Boolean(json["error"]) ||
    [json["success"], json["ok"], json["status"]].some((value) =>
      /^(false|error|fail\w*)$/.test(JSON.stringify(value)?.replaceAll('"', "")),
    );
  return !isObject(replayed) || (reportsError(replayed) && !reportsError(recorded));
}
