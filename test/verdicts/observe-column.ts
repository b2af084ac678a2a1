// The column of the verdict matrix for `azimuth drill observe --assert`, during which the user injects the fault. The
// application is the user's own, or the service of a Compose project.
import { ManualClock } from "@azimuth/foundation/manual-clock.ts";
import { planObservation } from "../../packages/cli/src/drills/observe-plan.ts";
import type { Column } from "./matrix.ts";
import { callRows, mapRows, userRows } from "./rows.ts";
import { composed, offerCalls, offerUsers, runByHand, throws, type Way } from "./runs.ts";

const planOf = (...assertions: string[]) => planObservation(new ManualClock(), { forMs: 1_000, assertions }, undefined);

const withApplication: Way = (trial) => {
  trial.startApplication();
  return runByHand(trial, planObservation(trial.cluster.clock, { ...trial, forMs: undefined }, undefined));
};

const withService: Way = (trial) =>
  runByHand(trial, planObservation(trial.cluster.clock, { ...trial, forMs: undefined }, composed));

export const observeColumn: Column = {
  ...mapRows(callRows, (row) => offerCalls(row, withApplication)),
  ...mapRows(userRows, (row) => offerUsers(row, withService)),
  "alarm-state": {
    reason: "only a template has it",
    isRefused: () => throws(() => planOf("alarm-state: failures"), /unknown assertion/),
  },
  exit: { reason: "an observation starts no application", isRefused: () => planOf().drill.run === undefined },
};
