// Opens the page in a real browser, on a console with a fake cluster.
import assert from "node:assert/strict";
import { after, type TestContext } from "node:test";
import type { Browser, Page } from "playwright-core";
import type { CurrentFault, FaultSpec } from "@azimuth/faults/fault.ts";
import { createRealClock } from "@azimuth/foundation/real-clock.ts";
import { createSeededRandom } from "@azimuth/foundation/random.ts";
import type { FetchJson } from "@azimuth/operator/http.ts";
import { startHttpServer } from "@azimuth/operator/http-server.ts";
import type { ClusterNow } from "../src/cluster-watch.ts";
import { createConsole, pageHeaders } from "../src/console.ts";
import { parseMembers } from "@azimuth/operator/members.ts";
import { openBrowser, pageFiles } from "./browser.ts";

export const middle = "8000000000000000";
let browser: Promise<Browser> | undefined;
after(async () => (await browser)?.close());

/** Three nodes that lead and follow one partition of a table with a name that would be markup. */
export function createCluster() {
  const split = { underWay: false, done: false };
  const states = new Map(["node-1", "node-2", "node-3"].map((name) => [name, "running"]));
  const faults = new Map<string, CurrentFault>();
  const cutFrom = new Map<string, readonly string[]>();
  const processes = () =>
    [...states].map(([name, state], index) => ({
      name,
      zone: `az-${index + 1}`,
      kind: "storage-node",
      state,
      since: 0,
      pid: 7,
      cutFrom: cutFrom.get(name) ?? [],
    }));
  const fetchJson: FetchJson = async (url, { body }) => {
    const reply = (value: unknown) => ({ kind: "reply", status: 200, body: value }) as const;
    if (url === "http://agent:1/processes") return reply({ processes: processes() });
    if (url === "http://agent:1/faults") {
      if (body !== undefined) {
        const { forMs, ...fault } = body as FaultSpec;
        const since = Date.now();
        faults.set("one", {
          id: "one",
          fault,
          processes: ["node-2"],
          since,
          until: forMs === undefined ? null : since + forMs,
        });
      }
      return reply({ faults: [...faults.values()] });
    }
    if (url === "http://agent:1/heal" && (body as { id?: string }).id === "one") {
      const healed = [...faults.values()];
      faults.clear();
      return reply({ faults: healed, processes: [] });
    }
    if (url === "http://agent:1/kill") {
      const { target } = body as { target: string };
      const killed = processes().filter(({ name, zone }) => name === target || zone === target);
      for (const { name } of killed) states.set(name, "killed");
      return reply({ processes: killed });
    }
    if (url === "http://agent:1/cut" || url === "http://agent:1/heal") {
      const { target, from = [] } = body as { target: string; from?: readonly string[] };
      const asked = processes().filter(({ zone }) => zone === target);
      for (const { name } of asked) cutFrom.set(name, from);
      return reply({ processes: asked });
    }
    if (/^http:\/\/node-1:1\/split\?partition=1$/.test(url)) {
      split.underWay = true;
      return reply({ partition: 1, child: 2, at: middle, already: false });
    }
    if (url === "http://router:1/request-log") {
      return reply({
        requests: [],
        total: 0,
        tables: [],
        operations: [],
        clients: [],
        completeSince: null,
        problems: [],
      });
    }
    if (url === "http://router:1/status") return reply({ endpoint: "http://127.0.0.1:8000", tables: [] });
    const name = /http:\/\/(node-\d)/.exec(url)?.[1] ?? "";
    if (states.get(name) !== "running") return { kind: "unreachable", reason: "ECONNREFUSED" };
    const number = Number(name.slice(5));
    const whole = {
      group: 1,
      role: number === 1 ? "leader" : "follower",
      term: 2,
      commit: 5,
      applied: 5,
      voters: [1, 2, 3],
      table: "<img src=x onerror=alert(1)>",
      firstToken: "0000000000000000",
      lastToken: "ffffffffffffffff",
      items: 40,
      bytes: 4096,
      splitting: split.underWay ? { child: 2, at: middle } : undefined,
    };
    const isCut = (peer: string) => cutFrom.get(name)?.includes(peer) === true;
    const peers = [...states.keys(), "router-1"]
      .filter((peer) => peer !== name)
      .map((peer) => ({ name: peer, state: isCut(peer) ? "cut" : "connected" }));
    if (!split.done) return reply({ node: number, groups: [whole], peers });
    const first = { ...whole, lastToken: "7fffffffffffffff", items: 15, splitting: undefined };
    return reply({
      node: number,
      groups: [first, { ...first, group: 2, firstToken: middle, lastToken: whole.lastToken, items: 25 }],
    });
  };
  return { fetchJson, states, split };
}

export async function openPage(context: TestContext, fragment = "") {
  const { fetchJson, states, split } = createCluster();
  const server = await startHttpServer({
    listen: "127.0.0.1:0",
    port: "console",
    headers: pageHeaders,
    failed: (error) => assert.fail(String(error)),
    handler: createConsole(
      {
        clock: createRealClock(),
        random: createSeededRandom("1"),
        builtInDrills: () => [],
        fetchJson,
        metrics: async () => "",
        pageFiles,
        labFiles: async () => ({ "index.html": "" }),
      },
      {
        cluster: "test",
        nodes: parseMembers("node-1=az-1=node-1:1,node-2=az-2=node-2:1,node-3=az-3=node-3:1"),
        routers: parseMembers("router-1==router:1"),
        agents: ["agent:1"],
        timeoutMs: 100,
        actionTimeoutMs: 100,
      },
    ),
  });
  const page: Page = await (
    await (browser ??= openBrowser())
  ).newPage({ viewport: { width: 1440, height: 900 }, hasTouch: true });
  context.after(async () => {
    await page.unrouteAll({ behavior: "ignoreErrors" });
    await page.close();
    await server.close();
  });
  const errors: string[] = [];
  page.on("pageerror", (error) => errors.push(error.message));
  page.on("console", (message) => void (message.type() === "error" && errors.push(message.text())));
  await page.goto(`http://${server.address}/${fragment}`);
  return { page, states, split, errors };
}

/** Replaces members of each response of /api/now. */
export async function changeNow(page: Page, change: (now: ClusterNow) => object): Promise<void> {
  await page.route("**/api/now", async (route) => {
    const now = (await (await route.fetch()).json()) as ClusterNow;
    await route.fulfill({ json: { ...now, ...change(now) } });
  });
}
