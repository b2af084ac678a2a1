// The parts of Vitest and Jest that testing/ uses. The user's project supplies the runners, so they are not
// dependencies of this one. scripts/package/try.ts runs the helpers with both.
declare module "vitest" {
  type Context = { readonly task: { readonly concurrent?: boolean }; readonly onTestFinished?: AddHook };
  type AddHook<Given extends unknown[] = []> = (hook: (...given: Given) => Promise<void>, timeoutMs: number) => void;
  export const beforeAll: AddHook, afterAll: AddHook, beforeEach: AddHook<[Context]>, afterEach: AddHook<[Context]>;
  export const aroundEach: AddHook<[runTest: () => Promise<void>, Context]> | undefined;
  export function test(name: string, body: () => Promise<void>, timeoutMs: number): void;
  export const expect: { getState(): { readonly testPath?: string; readonly currentTestName?: string } };
}

declare module "@jest/globals" {
  export { afterAll, afterEach, beforeAll, beforeEach, expect, test } from "vitest";
}
