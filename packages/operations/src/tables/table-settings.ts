// Checks three settings of CreateTable and UpdateTable that need no translation: deletion protection, the table class,
// and whether a global table's replicas would share their settings, which a single-region table only stores.
import { validationException } from "@azimuth/model/exceptions.ts";
import type { ConstraintList } from "@azimuth/model/request-validation.ts";
import type { TableDefinition } from "@azimuth/model/table.ts";
import type { Members } from "../request/request-shape.ts";

export interface PlainSettings {
  readonly TableClass?: TableDefinition["tableClass"];
  readonly DeletionProtectionEnabled?: boolean;
  readonly GlobalTableSettingsReplicationMode?: NonNullable<TableDefinition["settingsReplication"]>;
}

export const settingsMembers: Members = {
  TableClass: "String",
  DeletionProtectionEnabled: "Boolean",
  GlobalTableSettingsReplicationMode: "String",
};

const withOverrides = "ENABLED_WITH_OVERRIDES";

export function constrainSettings(constraints: ConstraintList, request: PlainSettings): void {
  const { GlobalTableSettingsReplicationMode: mode } = request;
  constraints.oneOf(mode, "globalTableSettingsReplicationMode", ["ENABLED", "DISABLED", withOverrides]);
}

export function checkSettings({ TableClass, GlobalTableSettingsReplicationMode: mode }: PlainSettings): void {
  if (TableClass !== undefined && TableClass !== "STANDARD" && TableClass !== "STANDARD_INFREQUENT_ACCESS") {
    throw validationException(
      "Invalid table-class parameter provided. Please try again with a valid table-class value: " +
        "[STANDARD, STANDARD_INFREQUENT_ACCESS].",
    );
  }
  if ((mode as string | undefined) !== withOverrides) return;
  throw validationException(
    `Value '${withOverrides}' at 'GlobalTableSettingsReplicationMode' failed to satisfy constraint: ` +
      "Only ENABLED and DISABLED settings replication are supported for a Regional Table.",
  );
}
