// The column of the verdict matrix for `azimuth drill run FILE`, which starts the application or the service itself.
import { startDrill } from "@azimuth/drills/run/timed/run-drill.ts";
import type { Column } from "./matrix.ts";
import { alarmName } from "./mock-database.ts";
import { callRows, mapRows, userRows } from "./rows.ts";
import { drillOfFile, fileOf, offerCalls, offerUsers, traffic, type Way } from "./runs.ts";

const withApplication: Way = (trial) => startDrill(trial.deps, drillOfFile(fileOf(trial, "run: ./app"))).verdict;

const withService: Way = (trial) =>
  startDrill(
    trial.deps,
    drillOfFile(fileOf(trial, `service: { run: ./shop, ready: /health, startup: 3s }\n${traffic}`)),
  ).verdict;

/** Only a template of the AWS Fault Injection Service can assert the state of an alarm. */
const template = JSON.stringify({
  targets: { zone: { filters: [{ path: "AvailabilityZone", values: ["us-east-1b"] }], selectionMode: "ALL" } },
  actions: {
    cut: {
      actionId: "aws:network:disrupt-connectivity",
      parameters: { scope: "all", duration: "PT2M" },
      targets: { Subnets: "zone" },
    },
    check: {
      actionId: "aws:cloudwatch:assert-alarm-state",
      parameters: { alarmArns: `arn:aws:cloudwatch:us-east-1:000000000000:alarm:${alarmName}`, alarmStates: "OK" },
      startAfter: ["cut"],
    },
  },
});

const withTemplate: Way = ({ deps }) => startDrill(deps, drillOfFile(template, { run: "./app", timeScale: 1 })).verdict;

export const fileColumn: Column = {
  ...mapRows(callRows, (row, check) => offerCalls(row, check === "alarm-state" ? withTemplate : withApplication)),
  ...mapRows(userRows, (row) => offerUsers(row, withService)),
};
