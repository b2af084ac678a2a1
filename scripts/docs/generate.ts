// npm run docs: writes the reference pages, JSON schemas and monitoring files that are derived from the source.
// scripts/test/docs.test.ts fails when one of them is out of date.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { settingsSchemaPath } from "@azimuth/cli/settings/settings-flags.ts";
import { root } from "../source-files.ts";
import { alertRulesFile, runbookPage } from "./alert-files.ts";
import { chartSchema } from "./chart-schema.ts";
import { commandsPage } from "./commands-page.ts";
import { controlApiFile, controlApiPath } from "./control-api-schema.ts";
import { dashboardFile } from "./dashboard.ts";
import { drillSchema } from "./drill-schema.ts";
import { environmentPage, processVariablesPage } from "./environment-page.ts";
import { experimentsPage } from "./experiments-page.ts";
import { faultsPage } from "./faults-page.ts";
import { optionsPage } from "./options-page.ts";
import { problemsPage } from "./problems-page.ts";
import { settingsSchema } from "./settings-schema.ts";
import { tolerancesPage } from "./tolerances-page.ts";

/** Returns the text of each generated page by its path. */
export function generatedPages(): ReadonlyMap<string, string> {
  const pages = {
    commands: commandsPage,
    options: optionsPage,
    environment: environmentPage,
    faults: faultsPage,
    tolerances: tolerancesPage,
    problems: problemsPage,
    experiments: experimentsPage,
  };
  return new Map(Object.entries(pages).map(([name, page]) => [`docs/reference/${name}.md`, page()]))
    .set("docs/internals/process-variables.md", processVariablesPage())
    .set("deploy/helm/azimuth/values.schema.json", chartSchema())
    .set("docs/guides/runbook.md", runbookPage())
    .set("deploy/prometheus/alerts.yml", alertRulesFile())
    .set("deploy/helm/azimuth/alerts.yml", alertRulesFile("RELEASE_PODS"))
    .set("deploy/grafana/dashboards/cluster.json", dashboardFile())
    .set(controlApiPath, controlApiFile())
    .set("drill.schema.json", drillSchema())
    .set(settingsSchemaPath, settingsSchema());
}

if (import.meta.main) {
  for (const [path, text] of generatedPages()) {
    writeFileSync(join(root, path), text);
    process.stdout.write(`wrote ${path}\n`);
  }
}
