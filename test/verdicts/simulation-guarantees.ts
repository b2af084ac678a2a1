// The row of a simulation's guarantees. The load `kv` runs on a table that drops the acknowledged writes of the cell,
// and its own check replaces that of a simulated run. The second bug destroys the partition of `drill-kv-2`.
import { judgeRun } from "@azimuth/experiments/run/judge-run.ts";
import type { Clock } from "@azimuth/foundation/clock.ts";
import { createSeededRandom } from "@azimuth/foundation/random.ts";
import { KvLoad } from "@azimuth/runs/loads/kinds/kv.ts";
import type { ServiceClient } from "@azimuth/runs/loads/service-client.ts";
import { plan } from "../../tools/experiments/test/simulate.ts";
import type { Offered } from "./matrix.ts";
import { faulty, hasKey, periodOf } from "./simulation-damage.ts";

type Item = { readonly id: { readonly S: string } };
type Input = { Item: Item; Key: Item; RequestItems: { Items: { Keys: readonly Item[] } } };

export const guarantees: Offered = {
  expected: () => "failed",
  async run(cell) {
    const { text, record } = faulty;
    const point = plan(text).points[0]!;
    const itemByKey = new Map<string, Item>();
    let now = 0;
    const respond = (operation: string, { Item, Key, RequestItems }: Input): object => {
      if (operation === "GetItem") return { Item: itemByKey.get(Key.id.S) };
      if (operation === "BatchGetItem") {
        return { Responses: { Items: RequestItems.Items.Keys.flatMap(({ id }) => itemByKey.get(id.S) ?? []) } };
      }
      const isDropped = cell !== undefined && hasKey(record, cell, Item.id.S) && periodOf(record, cell).has(now);
      if (!isDropped) itemByKey.set(Item.id.S, Item);
      return {};
    };
    const client = {
      withRetries: () => client,
      call: async (operation: string, input: Input) => ({ kind: "ok", body: respond(operation, input) }),
    } as unknown as ServiceClient;
    const load = new KvLoad({ clock: { now: () => now } as Clock, random: createSeededRandom(1) }, point.load!.kv!);
    for (now = record.times.began; now < record.times.loadEnded; now += 25) await load.act(client);
    const audit = await load.audit(client, ({ key }) => cell?.company === "second bug" && key === "drill-kv-2");
    const { outcome, problems } = judgeRun(point, { ...record, audit, destroyedItems: audit.destroyedItems });
    return { outcome, result: outcome === "none" ? "untested" : outcome, detail: problems.join(" ") };
  },
};
