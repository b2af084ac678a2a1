// The stored form of the debriefs of ended incidents. It has the debrief's text instead of the incident's record, so a
// link that a student has handed in shows the same grade after an upgrade.
import type { ArchiveFormat } from "../history/archive.ts";
import { buildDebrief, type Debrief } from "./debrief.ts";
import type { IncidentRecord } from "./incident-record.ts";

export interface KeptDebrief extends Pick<IncidentRecord, "id" | "began"> {
  readonly debrief: Debrief;
}

export type ListedDebrief = Pick<KeptDebrief, "id" | "began"> &
  Pick<Debrief, "name" | "seed" | "grade" | "mitigation" | "recovery">;

export const debriefsMax = 100;

export const debriefFormat: ArchiveFormat<KeptDebrief, KeptDebrief> = {
  prefix: "debrief-",
  isOverLimit: ({ length }) => length > debriefsMax,
  idOf: ({ id }) => id,
  encode: (kept) => kept,
  decode: (kept) => kept,
};

export function debriefOf(record: IncidentRecord): KeptDebrief {
  return { id: record.id, began: record.began, debrief: buildDebrief(record) };
}
