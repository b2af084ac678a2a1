// Makes the routers of all regions forget the clients' idempotency tokens, as a part of a reset or a restore. Otherwise
// the next test's transaction, export or import with the same token would succeed and do nothing.
import { toHex } from "@azimuth/foundation/bytes.ts";
import type { Random } from "@azimuth/foundation/random.ts";
import { isJson } from "@azimuth/harness/data/item.ts";
import type { FetchJson } from "@azimuth/operator/http.ts";
import { membersIn, type RegionalMembers } from "@azimuth/operator/regions/region-sources.ts";
import { ControlError } from "./control-error.ts";

const askMs = 3000;
/** A router waits up to three seconds for each of its four requests to the control plane. */
const forgetMs = 15_000;
const generationBytes = 8;

/** A router that is down or cut off learns of the change from the cluster map, when it returns. */
export async function forgetClientTokens(
  { fetchJson, random }: { readonly fetchJson: FetchJson; readonly random: Random },
  sources: RegionalMembers,
): Promise<void> {
  const generation = toHex(random.bytes(generationBytes));
  const forgetAt = async (url: string): Promise<boolean> => {
    const result = await fetchJson(`${url}?generation=${generation}`, { method: "POST", timeoutMs: forgetMs });
    return result.kind === "reply" && result.status === 200;
  };
  const forgetIn = async (region: string | undefined): Promise<void> => {
    const asked = await Promise.all(
      membersIn(sources, region).routers.map(async ({ http }) => {
        const url = `http://${http}/client-tokens`;
        const result = await fetchJson(url, { timeoutMs: askMs });
        return result.kind === "reply" ? [{ url, ...result }] : [];
      }),
    );
    const routers = asked.flat();
    // During an upgrade, routers that disagreed about a token could apply a retried transaction twice.
    if (routers.some(({ status }) => status === 404)) return;
    if (routers.length > 0 && routers.every(({ body }) => isJson(body) && body["mayExist"] === false)) return;
    // One after the other, so that only the first writes to the control plane.
    let isForgotten = false;
    for (const { url } of routers) isForgotten = (await forgetAt(url)) || isForgotten;
    if (isForgotten) return;
    throw new ControlError(503, "No router could forget the tokens of transactions: heal the faults first.");
  };
  await Promise.all((sources.regions ?? [undefined]).map((region) => forgetIn(region?.name)));
}
