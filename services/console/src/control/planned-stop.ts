// POST /api/planned-stop: stops or restarts a target when the control plane permits it (operator's perform-stop.ts).
// The routes /api/stop and /api/restart are faults, and ask nobody.
import { toHex } from "@azimuth/foundation/bytes.ts";
import type { Random } from "@azimuth/foundation/random.ts";
import { isNames, isTarget } from "@azimuth/operator/agent-commands.ts";
import type { StopRequest } from "@azimuth/operator/stops/perform-stop.ts";
import { ControlError } from "./control-error.ts";
import { readMembers, readOptionalText } from "./read-members.ts";

const members = [
  "action",
  "target",
  "beside",
  "holder",
  "started",
  "withdraws",
  "forMs",
  "force",
  "dryRun",
  "waitMs",
  "catchUpMs",
] as const;
const holderBytes = 8;
/** The limit on each of a request's two waits. A caller that wants to wait longer repeats the request. */
const waitMsMax = 600_000;

/** Throws a ControlError for an invalid body. */
export function readStopRequest(body: unknown, random: Pick<Random, "bytes">): StopRequest {
  const given = readMembers(body, members);
  const { action, target, beside = [], started = [] } = given;
  if ((action !== "stop" && action !== "restart") || !isTarget(target)) {
    throw new ControlError(400, 'The body must be like { "action": "stop" or "restart", "target": "node-2" }.');
  }
  if (!isNames(beside)) throw new ControlError(400, '"beside" must be a list of targets.');
  if (!isNames(started)) throw new ControlError(400, '"started" must be a list of processes.');
  const flag = (name: "force" | "dryRun" | "withdraws"): boolean => {
    const { [name]: value = false } = given;
    if (typeof value === "boolean") return value;
    throw new ControlError(400, `"${name}" must be true or false.`);
  };
  const duration = (name: "forMs" | "waitMs" | "catchUpMs", most: number): number | undefined => {
    const { [name]: value } = given;
    if (value === undefined || (typeof value === "number" && value >= 0 && value <= most)) return value;
    throw new ControlError(400, `"${name}" must be a number of milliseconds from 0 to ${most}.`);
  };
  return {
    action,
    target,
    beside,
    holder: readOptionalText("holder", given.holder) ?? toHex(random.bytes(holderBytes)),
    started,
    withdraws: flag("withdraws"),
    force: flag("force"),
    dryRun: flag("dryRun"),
    forMs: duration("forMs", Number.MAX_SAFE_INTEGER),
    waitMs: duration("waitMs", waitMsMax),
    catchUpMs: duration("catchUpMs", waitMsMax),
  };
}
