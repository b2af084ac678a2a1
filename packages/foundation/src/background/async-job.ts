// The waits of a background job (scheduler.ts) as promises, for the jobs that use an object store.
import type { Job, WaitCause } from "./scheduler.ts";

/** Resolves when the job has this much memory in place of what it had, or is over. */
export function reserved(job: Job, bytes: number): Promise<void> {
  return new Promise((resolve) => job.reserve(bytes, resolve));
}

/** Does the work as one step. Returns undefined, without doing it, if the job is over. */
export async function inStep<Result>(job: Job, work: () => Promise<Result>): Promise<Result | undefined> {
  const finish = await new Promise<() => void>((resolve) => job.step(resolve));
  try {
    return job.isOver ? undefined : await work();
  } finally {
    finish();
  }
}

/** Shows the job as waiting until the promise settles. */
export async function waitingFor<Result>(job: Job, cause: WaitCause, promise: Promise<Result>): Promise<Result> {
  job.waitsFor = cause;
  try {
    return await promise;
  } finally {
    job.waitsFor = undefined;
  }
}
