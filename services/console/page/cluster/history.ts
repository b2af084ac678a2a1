// The traffic and the faults of the last hour. Each poll has the last three minutes; the rest comes from /api/history,
// which is read only while a timeline reaches back that far.
import { useQuery } from "../store.ts";
import type { RegionPicture } from "./picture.ts";
import type { History } from "./timeline-layout.ts";

/** How far the console remembers. */
export const keptMs = 3_600_000;
/** The age at which the history is read again. In a background tab too, it is less than the period of a poll. */
const refreshMs = 30_000;

/** Returns what is known from a time on. */
export function useHistory(picture: RegionPicture, from: number): History {
  const { at, traffic, users, seenFaults, outsideFaults, serviceFaults } = picture;
  const recent = traffic[0]?.from ?? at;
  const { data } = useQuery("GET /api/history", undefined, { everyMs: refreshMs, isEnabled: from < recent });
  const faults = [...seenFaults, ...outsideFaults, ...serviceFaults];
  if (data === undefined) return { seconds: traffic, users, faults };
  const earlier = [...data.faults, ...data.outsideFaults, ...data.serviceFaults];
  return {
    seconds: [...data.traffic.filter((second) => second.from < recent), ...traffic],
    users: [...data.users.filter((second) => second.from < recent), ...users.filter((second) => second.from >= recent)],
    faults: [...earlier.filter(({ ended }) => ended !== null && ended < recent), ...faults],
  };
}
