// Runs the steps of a script that tries an installed Azimuth. It prints a line for each step, continues after a
// failure, and ends with `N passed, N failed`.

export class TrialSteps {
  passed = 0;
  failed = 0;
  readonly #began = performance.now();

  get elapsedMs(): number {
    return performance.now() - this.#began;
  }

  /** Returns the step's result, or undefined if it has failed. */
  async check<Result>(name: string, step: () => Promise<Result>): Promise<Result | undefined> {
    try {
      const result = await step();
      this.passed++;
      process.stdout.write(`ok      ${name} (${(this.elapsedMs / 1000).toFixed(0)} s)\n`);
      return result;
    } catch (error) {
      this.fail(name, error);
      return undefined;
    }
  }

  fail(name: string, error: unknown): void {
    this.failed++;
    process.stdout.write(`FAILED  ${name}\n${String((error as Error).message).replaceAll(/^/gm, "        ")}\n`);
  }

  /** Prints the last line, and sets the exit code. */
  finish(): void {
    process.stdout.write(`${this.passed} passed, ${this.failed} failed\n`);
    process.exitCode = this.failed === 0 ? 0 : 1;
  }
}
