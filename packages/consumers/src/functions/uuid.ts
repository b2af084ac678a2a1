// Random UUIDs (version 4), which Lambda uses as the ids of mappings and invocations.
import { toHex } from "@azimuth/foundation/bytes.ts";
import type { Random } from "@azimuth/foundation/random.ts";

export function newUuid(random: Random): string {
  const hex = toHex(random.bytes(16));
  const marked = `${hex.slice(0, 12)}4${hex.slice(13, 16)}${random.pick([..."89ab"])}${hex.slice(17)}`;
  return marked.replace(/^(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-");
}
