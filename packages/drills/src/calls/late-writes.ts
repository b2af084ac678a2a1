// Finds routes that acknowledge a request, and only then write it. The write must come from the instance that served
// the request, at two instances: work that any instance may take has passed through a queue outside the process.
import type { Clock } from "@azimuth/foundation/clock.ts";
import { causes } from "../problems/diagnoses.ts";
import type { Occurrence } from "./call-findings.ts";
import type { SeenCall } from "./call-recorder.ts";
import { named } from "./find-write.ts";
import { answerText, carries, isAcknowledged, lastOf, type Sample, type Step } from "./sample.ts";

interface Awaited {
  readonly sample: Sample;
  /** The values that no other sample of the step has. */
  readonly values: readonly string[];
  readonly writes: SeenCall[];
}

const recentMax = 50;

export class LateWrites {
  readonly #clock: Clock;
  readonly #awaitedByStep = new Map<Step, Awaited[]>();
  /** A write may arrive before its sample is complete. */
  #recent: readonly SeenCall[] = [];
  /** The time of the latest sample. */
  lastAt = -Infinity;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  readonly note = (write: SeenCall): void => {
    this.#recent = [...this.#recent, write].slice(-recentMax);
    for (const { values, writes } of [...this.#awaitedByStep.values()].flat()) {
      if (writes.length < recentMax && carries(write, values)) writes.push(write);
    }
  };

  /** `other` is another sample of the step, which shows the values that its requests share. */
  expect(step: Step, sample: Sample, other: Sample): void {
    const valuesOf = (own: Sample) => [...own.placeholders.keys(), ...lastOf(own).returned ?? []];
    const values = valuesOf(sample).filter((value) => !valuesOf(other).includes(value));
    const last = lastOf(sample);
    if (values.length === 0 || !isAcknowledged(last) || last.status === 202) return;
    const writes = this.#recent.filter((write) => write.call.began >= sample.began && carries(write, values));
    this.#awaitedByStep.set(step, [...this.#awaitedByStep.get(step) ?? [], { sample, values, writes }]);
    this.lastAt = this.#clock.now();
  }

  hasWrites(step: Step): boolean {
    return this.#awaitedByStep.get(step)?.some(({ writes }) => writes.length > 0) === true;
  }

  /**
   * `unawaited` are the signatures of the calls whose delay did not delay the response. A write that also follows an
   * earlier step of the journey belongs to that step.
   */
  find(step: Step, unawaited: ReadonlySet<string>): Occurrence | undefined {
    const [first, ...others] = this.#awaitedByStep.get(step) ?? [];
    const earlier = step.earlier.flatMap((each) => this.#awaitedByStep.get(each) ?? []).flatMap(({ writes }) => writes);
    const culprit = first?.writes.find(({ signature }) => earlier.every((write) => write.signature !== signature) &&
      [first, ...others].every(({ sample, writes }) =>
        writes.some((write) => write.signature === signature && write.instance === lastOf(sample).instance &&
          (write.call.ended >= sample.responded || unawaited.has(signature)))));
    return first === undefined || culprit === undefined || others.length === 0 ? undefined : {
      step, sample: first.sample, finding: {
        cause: causes.earlyAcknowledgement(step.route, named(culprit)), culprit,
        text: `got ${answerText(lastOf(first.sample))} while only its instance had the data`,
      },
    };
  }
}
