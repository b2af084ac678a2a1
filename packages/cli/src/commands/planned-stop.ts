// Declares `azimuth restart`, and the flags that it shares with `azimuth stop TARGET` and the other planned operations.
// `azimuth fault restart` and `azimuth fault stop` are the same actions as faults, without a check.
import type { PlannedStop, Safety } from "../cluster/planned-stop.ts";
import type { RollingRestart } from "../cluster/rolling-restart.ts";
import { UsageError } from "../command-error.ts";
import type { CommandContext } from "../context.ts";
import { defineCommand, type FlagValues } from "../parser/definition.ts";
import { parseDurationFlag, parseWhere, targetArgument, whereFlags } from "./common.ts";
import { joinLeaders } from "./fault.ts";

const defaultWaitSeconds = 15;

export const safetyFlags = {
  "dry-run": { description: "Say whether it is safe now, and change nothing; exit with 1 if it is not" },
  force: { description: "Proceed even if requests will fail" },
} as const;

export const plannedStopFlags = {
  ...safetyFlags,
  wait: {
    value: "DURATION",
    description: `Give up if it has not become safe in this time (default: ${defaultWaitSeconds}s)`,
  },
} as const;

export const plannedTarget = {
  ...targetArgument,
  description: 'A process (node-2, router-1), a zone (az-2), a region or "leader of TABLE"',
} as const;

export const restart = defineCommand({
  name: "restart",
  summary: "Restart a process when that is safe, or start one that is down",
  details:
    "It waits while the restart would cost a partition its quorum, and afterwards until the node has caught up. " +
    "`azimuth fault restart` does not check.",
  arguments: [{ ...plannedTarget, optional: true }],
  flags: {
    rolling: {
      description:
        "Restart every node and router, or those of TARGET, one at a time. The default of --wait is then 10min",
    },
    ...plannedStopFlags,
    for: { value: "DURATION", description: "Has no effect, because a restart has no duration", isAdvanced: true },
    ...whereFlags,
  },
  examples: [
    ["azimuth restart az-2", "Restart the processes of a zone"],
    ["azimuth restart node-1 --dry-run", "Ask whether the cluster can spare a node"],
    ["azimuth restart --rolling", "Restart the whole cluster while it serves requests"],
  ],
  parse({ flags, args }): PlannedStop | RollingRestart {
    if (flags.rolling === true) {
      const waitMs = parseDurationFlag("wait", flags.wait);
      return { kind: "rolling-restart", targets: args, waitMs, ...parseSafety(flags), where: parseWhere(flags) };
    }
    if (args.length === 0) throw new UsageError("restart needs a TARGET, such as node-2, or --rolling");
    return plannedStop("restart", args, flags);
  },
  run: async (context, input) =>
    input.kind === "planned-stop"
      ? runPlannedStop(context, input)
      : (await import("../cluster/rolling-restart.ts")).runRollingRestart(context, input),
});

export function plannedStop(
  action: PlannedStop["action"],
  targets: readonly string[],
  flags: FlagValues<typeof plannedStopFlags & typeof whereFlags> & { readonly for?: string },
): PlannedStop {
  const forMs = parseDurationFlag("for", flags.for);
  return {
    kind: "planned-stop",
    action,
    targets: joinLeaders(targets),
    forMs: action === "stop" ? forMs : undefined,
    waitMs: parseDurationFlag("wait", flags.wait) ?? defaultWaitSeconds * 1000,
    ...parseSafety(flags),
    where: parseWhere(flags),
  };
}

export function parseSafety(flags: FlagValues<typeof safetyFlags>): Safety {
  const [force, dryRun] = [flags.force === true, flags["dry-run"] === true];
  if (force && dryRun) throw new UsageError("Give --dry-run or --force, not both");
  return { force, dryRun };
}

export async function runPlannedStop(context: CommandContext, command: PlannedStop): Promise<void> {
  return (await import("../cluster/planned-stop.ts")).runPlannedStop(context, command);
}
