// A console without a cluster, whose service and runner the test plays.
import type { Clock } from "@azimuth/foundation/clock.ts";
import { createSeededRandom } from "@azimuth/foundation/random.ts";
import type { FetchJson } from "@azimuth/operator/http.ts";
import { parseMembers } from "@azimuth/operator/members.ts";
import { createConsole } from "../src/console.ts";
import { pageFiles } from "./browser.ts";

export const setting = { title: "Flaw of the shop", values: ["none", "write-behind", "<b>x</b>"], value: "none" };
export const members = [1, 2, 3].map((number) => ({
  name: `instance-${number}`,
  zone: `az-${number}`,
  state: "running",
}));
const unreachable: FetchJson = async () => ({ kind: "unreachable", reason: "ECONNREFUSED" });

/** The cluster has the members of docker-compose.yml. */
export function createServiceConsole(clock: Clock, fetchJson = unreachable) {
  const named = (kind: string, count: number) =>
    parseMembers(
      Array.from({ length: count }, (_, at) => `${kind}-${at + 1}=az-${(at % 3) + 1}=${kind}-${at + 1}:1`).join(),
    );
  const handler = createConsole(
    {
      clock,
      random: createSeededRandom("1"),
      fetchJson,
      metrics: async () => "",
      builtInDrills: () => [
        { name: "kill", text: "name: kill\nload: { shop: 20 }\nsteps: [{ fault: kill, target: az-1, for: 5s }]" },
      ],
      pageFiles,
    },
    {
      cluster: "test",
      nodes: named("node", 6),
      routers: named("router", 3),
      agents: ["agent:1"],
      timeoutMs: 100,
      actionTimeoutMs: 100,
    },
  );
  const call = async (method: string, path: string, body?: unknown) =>
    (await handler({ method, path: `/api/${path}`, headers: {}, body })) as {
      status: number;
      body: Record<string, unknown>;
    };
  return {
    handler,
    post: (path: string, body: unknown = {}) => call("POST", path, body),
    get: (path: string) => call("GET", path),
  };
}
