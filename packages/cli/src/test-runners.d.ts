// The parts of Vitest and Jest that testing/ uses. The user's project supplies the runners, so they are not
// dependencies of this one. scripts/package/try.ts runs the helpers with both.
declare module "vitest" {
  type AddHook = (hook: () => Promise<void>, timeoutMs: number) => void;
  export const beforeAll: AddHook, beforeEach: AddHook, afterEach: AddHook;
  export function test(name: string, body: () => Promise<void>, timeoutMs: number): void;
  export const expect: { getState(): { readonly testPath?: string; readonly currentTestName?: string } };
}

declare module "@jest/globals" {
  export { afterEach, beforeAll, beforeEach, expect, test } from "vitest";
}
