// The result of one of a drill's assertions. assertions.ts checks them.
import type { CheckedAssertion } from "@azimuth/runs/measures/checked-assertion.ts";
import type { UserAssertion } from "../spec/drill.ts";

export type AssertionResult = CheckedAssertion & {
  /** Present for an assertion about users. */
  readonly kind?: UserAssertion["kind"];
  /** Present for a `query` or a `command` of a drill with a service. */
  readonly isCustom?: true;
};
