// Passes a scrub request to every storage node. Each node starts or continues the scrubs of the groups that it leads,
// and responds at once, so the caller polls.
import { failure, type FetchJson, type Reply } from "../http.ts";
import { listAt } from "../json-fields.ts";
import { allNodesOf, membersIn, type RegionalMembers } from "../regions/region-sources.ts";
import type { ScrubRequest, ScrubResult } from "./scrub-report.ts";

/** The most groups in one request. */
export const scrubGroupsMax = 1000;
const idLengthMax = 64;
const exampleBody = '{ "id": "a", "groups": [1, 2] }';

export const unreadableScrub = `The body must be like ${exampleBody}, with at most ${scrubGroupsMax} groups.`;

/** Returns 200 with `{ results }`, which lacks the groups that no responding node leads. */
export async function requestScrub(
  fetchJson: FetchJson,
  sources: RegionalMembers & { readonly timeoutMs: number },
  body: unknown,
): Promise<Reply<{ readonly results: readonly ScrubResult[] }>> {
  const request = scrubRequestIn(body);
  if (request === undefined) return failure(400, unreadableScrub);
  const { trust, region } = request;
  const { timeoutMs } = sources;
  const isKnown = trust === undefined || allNodesOf(sources).some(({ name }) => name === trust);
  if (!isKnown) return failure(404, `There is no node ${trust}.`);
  const responses = await Promise.all(
    membersIn(sources, region).nodes.map(({ http }) =>
      fetchJson(`http://${http}/scrub`, { method: "POST", body: request, timeoutMs }),
    ),
  );
  const results = responses.flatMap((response) => (response.kind === "reply" ? listAt(response.body, "results") : []));
  return { status: 200, body: { results: results as readonly ScrubResult[] } };
}

/** Returns undefined if the body is invalid. */
export function scrubRequestIn(body: unknown): ScrubRequest | undefined {
  const { id, groups, trust, region } = (body ?? {}) as Readonly<Record<string, unknown>>;
  if (typeof id !== "string" || id.length > idLengthMax) return undefined;
  if (trust !== undefined && typeof trust !== "string") return undefined;
  if (region !== undefined && typeof region !== "string") return undefined;
  const isList = Array.isArray(groups) && groups.length <= scrubGroupsMax && groups.every(Number.isSafeInteger);
  return isList ? { id, groups: groups as number[], trust, region } : undefined;
}
