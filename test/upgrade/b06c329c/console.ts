// Calls the console and the host agent of a checkout's cluster, and fills and reads the console's stored history.
import assert from "node:assert/strict";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { request as requestOverTls } from "node:https";
import { join } from "node:path";
import { json } from "node:stream/consumers";
import { fetchAsOwner } from "../../owner-fetch.ts";
import type { Checkout } from "../a6441abb/checkout.ts";
import { until } from "../../wait.ts";

const experiment = `name: stored
load: { kv: 10 }
steady: 1s
steps: [{ fault: responses, effect: late, ms: 20, for: 1s }]
recovery: 0s
repeat: 1
`;

/** Makes the console of each later start keep its history in the checkout's folder, as the one of Compose does. */
export function keepHistory({ folder }: Checkout): void {
  process.env.AZIMUTH_HISTORY = join(folder, "history");
}

/** Returns the response of a route under /api, parsed if it is JSON. A request with a body is a POST. */
export async function callConsole(checkout: Checkout, path: string, body?: object) {
  const url = `${checkout.plan().console}/api/${path}`;
  const post = { method: "POST", headers: { "content-type": "application/json" }, body: JSON.stringify(body) };
  const response = await fetchAsOwner(checkout.data, url, body && post);
  const text = await response.text();
  assert.equal(response.status, 200, `${url}: ${text}`);
  return response.headers.get("content-type")?.includes("json") ? JSON.parse(text) : text;
}

/** Returns a client of the first host agent, with the certificate that its routes for faults require. */
export function agentClient(checkout: Checkout) {
  const pem = outputOf(checkout, "certificate");
  const tls = { cert: pem, key: pem, ca: readFileSync(join(checkout.data, "tls/authority.pem")), agent: false };
  return async (path: string, body?: object) => {
    const options = { ...tls, method: body ? "POST" : "GET", headers: { "content-type": "application/json" } };
    const sent = requestOverTls(`https://${checkout.plan().agents[0]}/${path}`, options).end(JSON.stringify(body));
    const [response] = await once(sent, "response");
    const reply = await json(response);
    assert.equal(response.statusCode, 200, JSON.stringify(reply));
    return reply as { readonly faults: readonly { readonly since: number }[] };
  };
}

/** Runs a command on the cluster, and returns its output. */
export function outputOf(checkout: Checkout, line: string): string {
  const { status, stdout, stderr } = checkout.run(`${line} --data DATA`);
  assert.equal(status, 0, `${line}: ${stdout}${stderr}`);
  return stdout;
}

/** Plays incident.yaml with a hint and a right answer. Returns the views during and after it. */
export async function playIncident(checkout: Checkout) {
  outputOf(checkout, "drill mystery incident.yaml --seed 7");
  const callAgent = agentClient(checkout);
  await until("the incident's faults are active", async () => (await callAgent("faults")).faults.length === 2);
  await callConsole(checkout, "incident/declare", {});
  await callConsole(checkout, "incident/hint", {});
  const running = await callConsole(checkout, "incident/answer", { name: "lost-responses", where: ["router-1"] });
  outputOf(checkout, "drill mystery --end");
  await until("the incident has a report", async () => (await callConsole(checkout, "incident")).report !== null);
  return { running, ended: await callConsole(checkout, "incident") };
}

export async function storeExperiment(checkout: Checkout): Promise<void> {
  await callConsole(checkout, "experiments", { text: experiment });
  await until("the experiment has ended", async () => !(await callConsole(checkout, "experiments/state")).running);
}

/** Returns what the routes show of each file of the history. */
export async function readHistory(checkout: Checkout) {
  const { faults, events, traffic } = await callConsole(checkout, "history");
  const incident = await callConsole(checkout, "incident");
  return {
    timeline: { faults, events, traffic },
    incident,
    drills: await callConsole(checkout, "drills/runs"),
    drillReport: await callConsole(checkout, `drills/report/${incident.report}`),
    experiments: await callConsole(checkout, "experiments/state"),
    experimentTable: await callConsole(checkout, "experiments/report/1.csv"),
  };
}
