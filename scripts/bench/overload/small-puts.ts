// Puts a small item twenty times a second during a burst (bursts.ts), until it gets a message. It is a worker thread,
// so that the burst's own responses do not delay it.
import { parentPort, workerData } from "node:worker_threads";
import type { LoadTarget } from "../load-generator.ts";
import { createCaller, offerLoad } from "./open-load.ts";

const rate = 20;
const timeoutMs = 30_000;

let isOver = false;
parentPort?.once("message", () => (isOver = true));
const caller = createCaller(workerData as LoadTarget, "puts", timeoutMs);
await caller.call();
parentPort?.postMessage("started");
parentPort?.postMessage(await offerLoad(caller, rate, () => isOver));
caller.close();
