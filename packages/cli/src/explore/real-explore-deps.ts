// The real dependencies of fault search (`azimuth explore`), for the command line and the library.
import type { ExploreDeps } from "@azimuth/explore/explore-deps.ts";
import { ExploreError } from "@azimuth/explore/explore-error.ts";
import { startRealProxy } from "@azimuth/explore/real-proxy.ts";
import { openTestChannel } from "@azimuth/explore/runners/real-channel.ts";
import { openRealRelay } from "@azimuth/explore/sandbox/real-relay.ts";
import { statusOf } from "@azimuth/explore/sandbox/real-status.ts";
import { createRealClock } from "@azimuth/foundation/real-clock.ts";
import { checkCommand } from "@azimuth/harness/guard/real-check-command.ts";
import { openGuard } from "@azimuth/harness/guard/real-guard.ts";
import type { Environment } from "@azimuth/harness/programs/program.ts";
import { startRealProgram } from "@azimuth/harness/programs/real-program.ts";
import { readOptionalText } from "@azimuth/harness/programs/real-text-file.ts";
import { readTableFiles } from "@azimuth/harness/tables/real-table-files.ts";
import { writeAcceptedFile } from "../accepted-file.ts";
import { startCluster } from "../start-cluster.ts";

const dayMs = 86_400_000;

export function realExploreDeps(environment: Environment): ExploreDeps {
  const region = environment["AWS_REGION"] || environment["AWS_DEFAULT_REGION"] || "us-east-1";
  return {
    clock: createRealClock(),
    startProgram: (spec) => startRealProgram({ ...spec, sparesDaemons: true }),
    startProxy: startRealProxy,
    openRelay: openRealRelay,
    openGuard,
    checkCommand,
    openTestChannel,
    statusOf,
    readTables: (paths, parameters, notify) => readTableFiles(paths, { parameters, region, environment, notify }),
    startCluster: ({ otherServices, lenientTables, rejectGet }) =>
      startCluster({
        inMemory: true,
        auth: false,
        record: false,
        reads: "latest",
        ttlSweepMs: dayMs,
        region,
        ...(otherServices !== undefined && { otherServices }),
        ...(lenientTables === true && { lenientTables }),
        ...(rejectGet === true && { rejectGet }),
      }).catch((error: Error) => {
        throw new ExploreError(`The temporary cluster did not start: ${error.message}`);
      }),
    readFile: (path) => withPath(path, () => readOptionalText(path)),
    writeFile: (path, text) => withPath(path, () => writeAcceptedFile(path, text)),
  };
}

function withPath<Result>(path: string, access: () => Result): Result {
  try {
    return access();
  } catch (error) {
    throw new ExploreError(`${path} cannot be used: ${(error as Error).message}.`);
  }
}
