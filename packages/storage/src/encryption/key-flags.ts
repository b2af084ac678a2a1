// The flags by which a node or a router finds the cluster key, which encrypts data at rest. They name files and never
// hold the key, because command lines are visible to every user of a machine.
import type { FlagValues } from "@azimuth/foundation/flags.ts";

export const keyFlags = {
  "key-file": { kind: "text" },
  "key-reference": { kind: "text" },
} as const;

export interface KeySettings {
  readonly file?: string | undefined;
  /**
   * A file that holds the path of the key's file once the cluster is encrypted. It may appear while the process runs,
   * so a router needs no restart for that.
   */
  readonly reference?: string | undefined;
}

export function keySettingsIn(flags: FlagValues<typeof keyFlags>): KeySettings {
  return { file: flags["key-file"] || undefined, reference: flags["key-reference"] || undefined };
}
