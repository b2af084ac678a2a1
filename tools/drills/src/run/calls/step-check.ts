// Learns one step, and gives its calls their faults. A finding counts only if a second run shows it again, and samples
// without a fault on both sides of it do not. If the sample after a fault is wrong too, another instance tells a state
// that the fault has left from data that has changed anyway.
import { Ending } from "@azimuth/harness/sleep.ts";
import { startsAtCursor } from "@azimuth/problems/faults/pages.ts";
import type { FaultTrial, FollowUp, Rival } from "../../evidence/samples/calls-history.ts";
import { carries, cleanFailureText, lastOf, writesOf, type Sample, type Step } from "../../evidence/samples/sample.ts";
import type { CallFindings } from "../../judge/calls/call-findings.ts";
import { judgeTrial } from "../../judge/calls/judge-sample.ts";
import { compareItems } from "../../measure/samples/compare-items.ts";
import type { FaultName } from "../../spec/call-fault-names.ts";
import { referenceCount } from "../../spec/thresholds.ts";
import { callFaults, missedCreation, pageOfOne, type ServiceFault } from "./call-faults.ts";
import { SampleError, Sampler, type SamplerDeps, type Trial } from "./sampler.ts";
import { StoringSamples } from "./storing-samples.ts";
import type { TrialLog } from "./trial-log.ts";
import { UsualCalls, type Target } from "./usual-calls.ts";

export interface StepDeps extends SamplerDeps {
  readonly findings: CallFindings;
  readonly log: TrialLog;
  /** Starts the instances anew. */
  restart(): Promise<unknown>;
}

export interface PlannedFault {
  readonly name: FaultName;
  readonly target: Target;
  /** Whether only an instance that has not served the step yet makes the call, as to fill a cache. */
  readonly isCold?: boolean;
  /** The other request of a fault that has two. */
  readonly variant?: Rival["kind"] | "second request";
  /** Replaces the usual trial for a fault that needs a second request. The request may then not make the call. */
  readonly try?: () => Promise<TrialResult>;
}

/**
 * "unclear" is a difference that did not recur. "no effect" is a fault that found nothing to change. With "no call",
 * the request did not make a call that it usually makes.
 */
export type TrialResult = "judged" | "unclear" | "no effect" | "no call" | "no response";

const triesMax = 3;

export class StepCheck {
  readonly #deps: StepDeps;
  readonly #sampler: Sampler;
  readonly step: Step;
  #first: Sample | undefined;
  #usual = new UsualCalls([]);
  /** The samples without a fault, of one request and of two in turn. */
  readonly #referencesByIsTwice = new Map<boolean, readonly Sample[]>();
  /** The signatures of the calls that the response has proved not to wait for. */
  readonly unawaited = new Set<string>();
  readonly storing = new StoringSamples();
  learned: readonly Sample[] = [];

  constructor(deps: StepDeps, step: Step) {
    this.#deps = deps;
    this.step = step;
    this.#sampler = new Sampler(deps, step);
  }

  get sampler(): Sampler {
    return this.#sampler;
  }

  get usual(): UsualCalls {
    return this.#usual;
  }

  get hasCalls(): boolean {
    return this.#usual.targets.length > 0;
  }

  get writes(): boolean {
    return this.#usual.targets.some(({ example }) => example.call.access === "write");
  }

  /** Whether each request writes, but with calls that differ from one to the next, as a toggle does. */
  get writesIrregularly(): boolean {
    return (
      !this.writes &&
      this.learned.length > 0 &&
      this.learned.every(({ awaited, values }) =>
        writesOf({ calls: awaited }).some((seen) => carries(seen, values) && !this.unawaited.has(seen.signature)),
      )
    );
  }

  /** This and all other asynchronous methods throw a SampleError. */
  async warmUp(): Promise<void> {
    const { verification } = this.step;
    // The verification has its own first sample, which must find its caches empty.
    this.step.verification = undefined;
    this.#first = await this.takeClean().finally(() => (this.step.verification = verification));
  }

  async learn(): Promise<void> {
    this.learned = await this.#takeSeveral(referenceCount, {});
    this.#sampler.usual = this.#usual = new UsualCalls(this.learned);
    for (const sample of this.learned) this.#noteOtherWrites(sample);
  }

  /** Delays each call that may be a worker's. If the response arrives meanwhile, the request does not wait for it. */
  async dropUnawaited(): Promise<void> {
    const [{ recorder }, usual, sampler] = [this.#deps, this.#usual, this.#sampler];
    const doubtful = usual.targets.filter(
      ({ example: { call, signature }, nth }) =>
        nth === 0 && (call.access === "write" || recorder.background.has(signature)),
    );
    for (const target of doubtful) {
      const sample = await sampler.take({ target, fault: this.#delay() });
      const { awaited, attempts } = sample;
      if (attempts.length === 1 && awaited.every(({ executed }) => executed <= 1)) sampler.release(sample, {});
      // A request that fails has waited until its own timeout.
      if (awaited.some(({ hasFault }) => hasFault) || attempts[0].failure !== null) continue;
      usual.targets = usual.targets.filter(({ id }) => id !== target.id);
      // A delay that met no call has proved nothing.
      if (sample.calls.some(({ hasFault }) => hasFault)) this.unawaited.add(target.example.signature);
      recorder.noteBackground(target.example);
    }
    if (!this.step.isRead || this.writes || this.step.earlier.length === 0) return;
    sampler.forgetUser();
    sampler.keepsUser = true;
    await sampler.take();
    const again = await sampler.take();
    sampler.keepsUser = lastOf(again).failure === null && usual.targetsIn(again).length >= usual.targets.length;
  }

  plan(names: readonly FaultName[]): readonly PlannedFault[] {
    const { targets } = this.#usual;
    const calls = targets.map(({ example }) => example.call);
    return names.flatMap((name) =>
      targets
        .filter(({ example }) => callFaults[name].appliesTo(example.call, calls))
        .map((target) => ({ name, target })),
    );
  }

  /** Only two instances are still cold, which suffices for one fault and its confirmation. */
  planCold(): readonly PlannedFault[] {
    const [usual, first] = [this.#usual, this.#first as Sample];
    const target = usual
      .targetsIn(first)
      .find(
        ({ example }) =>
          example.call.access === "read" &&
          !this.#deps.recorder.background.has(example.signature) &&
          !usual.targets.some((each) => usual.matches(example, first.values, each)),
      );
    return target === undefined || this.step.instances.length < 3 ? [] : [{ name: "error", target, isCold: true }];
  }

  /** Other steps have changed the data. References that each took a whole journey stay until a result is unclear. */
  resume(): void {
    if (this.#sampler.keepsUser || !this.step.isInJourney) this.forgetReferences();
  }

  forgetReferences(): void {
    this.#referencesByIsTwice.clear();
    this.#sampler.forgetUser();
  }

  async try(planned: PlannedFault): Promise<TrialResult> {
    if ("needsRetries" in callFaults[planned.name] && this.#deps.recorder.retries.mayLackQuota) await this.restart();
    const { count } = this.#deps.findings;
    const result = await this.#tryUntilClear(planned);
    const hasPassed = (result === "judged" || result === "no effect") && this.#deps.findings.count === count;
    if (planned.name !== "stale-read" || !hasPassed) return result;
    const older = await this.#tryUntilClear(planned, missedCreation);
    return older === "no effect" ? result : older;
  }

  async #tryUntilClear(planned: PlannedFault, variant?: ServiceFault): Promise<TrialResult> {
    for (let tries = 1; ; tries++) {
      // The last try also knows the earliest samples, and so what changes with time.
      const earliest = tries === triesMax && planned.name !== "race" ? this.learned : [];
      const result = await this.#tryOnce(planned, earliest, variant);
      if ((result !== "unclear" && result !== "no call") || tries === triesMax) return result;
      this.forgetReferences();
    }
  }

  async takeClean(trial: Trial = {}): Promise<Sample> {
    for (let tries = 1; ; tries++) {
      const sample = await this.#sampler.take(trial);
      const last = lastOf(sample);
      this.#sampler.release(sample, trial);
      if (last.failure === null) {
        // Once the step is learned, its samples omit a write that is not usual.
        const showsWrites = this.learned.length === 0 || this.writes;
        if (showsWrites && !this.step.isRead && !trial.isTwice) this.storing.note(sample);
        return sample;
      }
      if (tries === triesMax) throw new SampleError(`it ${cleanFailureText(last)}`);
      await this.#sampler.wait(tries * this.#sampler.responseMs + (last.status === 429 ? 1_000 : 0));
    }
  }

  async #tryOnce(
    { name, target, isCold }: PlannedFault,
    earliest: readonly Sample[],
    variant: ServiceFault | undefined,
  ): Promise<TrialResult> {
    const { findings, log, timeoutMs } = this.#deps;
    const references = [
      ...earliest.map((each) => this.#withOwnCalls(each)),
      ...(await this.#references(name === "race")),
    ];
    const isImpatient = name === "silence" || findings.has("unanswered-error");
    const options = { fault: variant ?? (await this.#faultFor(name, target)), target, isImpatient, at: isCold ? 1 : 0 };
    const sample = await this.#sampler.take(options);
    const trial = { step: this.step, fault: name, example: target.example, sample, references };
    if (judgeTrial(trial, timeoutMs).length === 0) {
      log.add(trial);
      if (sample.hasHung) return "no response";
      if (compareItems(references, sample) === undefined) this.#sampler.release(sample, options);
      if (sample.calls.some(({ hasFault }) => hasFault)) return "judged";
      const hasCall = this.#usual.targetsIn(sample).some(({ id, nth }) => id === target.id && nth === target.nth);
      return hasCall || isCold ? "no effect" : "no call";
    }
    const followUp = await this.#followUp(trial, options, isCold === true);
    log.add({ ...trial, followUp });
    const isConfirmed = findings.addTrial({ ...trial, followUp });
    if (followUp.kind === "spoiled" || followUp.isLasting) await this.restart();
    return isConfirmed ? "judged" : "unclear";
  }

  async #faultFor(name: FaultName, target: Target): Promise<ServiceFault> {
    if (name !== "short-page" || !pageOfOne.appliesTo(target.example.call, [])) return callFaults[name];
    const { calls } = await this.#sampler.take({ fault: pageOfOne, target });
    return calls.some(({ call }) => startsAtCursor(call)) ? pageOfOne : callFaults[name];
  }

  async restart(): Promise<void> {
    await this.#deps.restart();
    this.#deps.recorder.retries.noteRestart();
    this.forgetReferences();
  }

  /** Takes the samples that confirm or refute the findings of a trial. */
  async #followUp(trial: FaultTrial, options: Trial & { readonly at: number }, isCold: boolean): Promise<FollowUp> {
    const { findings, timeoutMs } = this.#deps;
    const { sample, example } = trial;
    const isTwice = trial.fault === "race";
    const explain = (later: readonly Sample[]): boolean => findings.recurring(trial, sample, later).length === 0;
    let control = await this.#takeControl({ at: options.at, isTwice });
    // The wrong response may have changed the user's cookies or session, which only a new user can rule out.
    const needsNewUser = this.#sampler.keepsUser && (control.length === 0 || explain(control));
    if (needsNewUser) {
      this.#sampler.forgetUser();
      control = await this.#takeControl({ at: options.at, isTwice });
    }
    const isLasting = control.length === 0 || explain(control);
    const after = isLasting ? await this.#takeControl({ at: 1 - options.at, isTwice }) : control;
    const isExplained = isLasting && explain(after);
    // A cache that all instances share may now have the wrong value, and spare them the call.
    const isCached =
      isExplained &&
      !isCold &&
      after.every(({ calls }) => calls.every(({ signature }) => signature !== example.signature));
    if (after.length === 0 || isCached) return { kind: "spoiled" };
    if (isExplained) return { kind: "compared", sample, references: after, isLasting: false };
    const isKnown = judgeTrial(trial, timeoutMs).every((finding) => findings.isConfirmed(finding));
    if (isKnown) return { kind: "compared", sample, references: after, isLasting };
    const second = await this.#sampler.take({ ...options, isNewUser: true, at: isLasting || isCold ? 2 : 0 });
    if (needsNewUser) this.#sampler.forgetUser();
    const later = isLasting
      ? []
      : [await this.takeClean({ isTwice, isNewUser: true }), await this.takeClean({ isTwice })];
    return { kind: "compared", sample: second, references: [...after, ...later], isLasting };
  }

  async #references(isTwice: boolean): Promise<readonly Sample[]> {
    const known = this.#referencesByIsTwice.get(isTwice);
    if (known !== undefined) return known;
    // The first sample may differ, as when it creates an item that another step has deleted, or shows a message once.
    const samples = (await this.#takeSeveral(referenceCount + 1, { isTwice })).slice(1);
    this.#referencesByIsTwice.set(isTwice, samples);
    return samples;
  }

  /** Returns no sample if the request fails. */
  #takeControl(trial: Trial): Promise<readonly Sample[]> {
    return this.#takeSeveral(1, trial).catch((error: unknown) =>
      error instanceof SampleError && !this.#deps.ending.isOver ? [] : Promise.reject(error),
    );
  }

  async #takeSeveral(count: number, trial: Trial): Promise<readonly Sample[]> {
    const samples: Sample[] = [];
    while (samples.length < count) samples.push(await this.takeClean(trial));
    return samples;
  }

  #withOwnCalls(sample: Sample): Sample {
    const { background } = this.#deps.recorder;
    return { ...sample, calls: sample.calls.filter((seen) => this.#usual.isOwn(seen, sample.values, background)) };
  }

  /** A write that only some samples have is not compared. */
  #noteOtherWrites(sample: Sample): void {
    for (const seen of writesOf(sample)) {
      const isUsual = this.#usual.targets.some(({ example }) => example.signature === seen.signature);
      if (!isUsual) this.#deps.recorder.noteBackground(seen);
    }
  }

  #delay(): ServiceFault {
    return {
      appliesTo: () => true,
      isPersistent: true,
      inject:
        ({ isTarget, injected, untilAbandoned }) =>
        async (call, next, attempt) => {
          if (!isTarget(call) || attempt > 1) return next();
          injected(call);
          const [reply, abandonment] = [await next(), new Ending()];
          void untilAbandoned(call).then(() => abandonment.end());
          await this.#sampler.wait(this.#sampler.responseMs, abandonment);
          return reply;
        },
    };
  }
}
