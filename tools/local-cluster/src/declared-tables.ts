// Applies `--tables` to a local cluster. The files are read before anything starts, and the tables are created or
// updated as soon as the cluster serves clients. The definitions are stored beside the plan, where the console finds
// them at a reset. The code that does the work is loaded only by a start that has such files.
import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { appliedTablesFile, declaredTablesFile } from "@azimuth/harness/tables/create-tables.ts";
import type { TableSetup } from "@azimuth/harness/tables/table-setup.ts";
import { TemplateError } from "@azimuth/harness/templates/template-error.ts";
import { createRealClock } from "@azimuth/foundation/real-clock.ts";
import { createRealRandom } from "@azimuth/foundation/real-random.ts";
import type { ClusterOptions } from "@azimuth/operator/options.ts";
import { fetchJsonOf } from "./local-agent.ts";
import { readLastPlan, type Credentials } from "./local-files.ts";
import type { LocalCluster } from "./local-plan.ts";
import { furtherRegionsOf, withFirstRegion } from "./region-plan.ts";
import { withRememberedOptions } from "./saved-options.ts";
import { accessDuringSetup } from "./setup-ports.ts";
import { ClusterError } from "./start-failure.ts";

type Notify = ((message: string) => void) | undefined;

const progressIntervalMs = 5000;

export async function readDeclaredTables(
  directory: string,
  options: ClusterOptions & { readonly notify?: Notify },
): Promise<readonly TableSetup[]> {
  const { tables = [], parameters, notify } = options;
  if (tables.length === 0) return [];
  const merged = withRememberedOptions(withFirstRegion(options), readLastPlan(directory));
  const [{ region, accountId }, hasRegions] = [merged, furtherRegionsOf(merged).length > 0];
  const { readTableFiles } = await import("@azimuth/harness/tables/real-table-files.ts");
  return readTableFiles(tables, { parameters, region, accountId, hasRegions, notify }).catch(throwAsClusterError);
}

export async function createDeclaredTables(
  directory: string,
  tables: readonly TableSetup[],
  cluster: LocalCluster,
  credentials: Credentials = { accessKeyId: "any", secretAccessKey: "any" },
  notify?: Notify,
): Promise<void> {
  const { openForDeclaredTables } = await import("@azimuth/console/control/open-database.ts");
  const { applyTables } = await import("@azimuth/harness/tables/apply-tables.ts");
  const { openAppliedTables } = await import("@azimuth/harness/tables/real-applied-tables.ts");
  const {
    fetchJson,
    cluster: { endpoint, region },
  } = accessDuringSetup(directory, { fetchJson: fetchJsonOf(directory), cluster });
  const deps = { clock: createRealClock(), random: createRealRandom(), fetchJson };
  const client = openForDeclaredTables(deps, { endpoint, region, credentials });
  let notifiedAt = deps.clock.now();
  const progress = (message: string): void => {
    client.onProgress();
    if (deps.clock.now() - notifiedAt < progressIntervalMs) return;
    notifiedAt = deps.clock.now();
    notify?.(message);
  };
  await applyTables(tables, client.send, {
    ...client,
    notify,
    record: openAppliedTables(join(directory, appliedTablesFile)),
    onUpdating: (name) => progress(`Updating the table ${name}.`),
    onProgress: ({ tables: created, tablesDue, items, itemsDue }) =>
      progress(`Created ${created} of ${tablesDue} tables${itemsDue > 0 ? ` and ${items} of ${itemsDue} items` : ""}.`),
  }).catch(throwAsClusterError);
  writeFileSync(join(directory, declaredTablesFile), JSON.stringify(tables), { mode: 0o600 });
}

export function forgetDeclaredTables(directory: string): void {
  rmSync(join(directory, declaredTablesFile), { force: true });
}

function throwAsClusterError(error: unknown): never {
  throw error instanceof TemplateError ? new ClusterError(error.message) : error;
}
