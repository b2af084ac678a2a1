// Notices when the emulator at a program's endpoint is stopped, replaced or reset. No emulator reports its identity, so
// this creates one empty table in it, the marker: once the marker is gone, the emulator's other data would be gone too.
import { randomUUID } from "node:crypto";
import http, { type IncomingHttpHeaders } from "node:http";
import https from "node:https";
import { text } from "node:stream/consumers";
import type { Emulator } from "./emulator-tables.ts";

type Answer = "success" | "no-table" | "no-server" | "unknown";

const timeoutMs = 5_000;
/** An endpoint that takes this long to give no answer, such as a name that does not resolve, gets a pause. */
const slowMs = 1_000;
const pauseMs = 30_000;
const markerDefinition = {
  KeySchema: [{ AttributeName: "id", KeyType: "HASH" }],
  AttributeDefinitions: [{ AttributeName: "id", AttributeType: "S" }],
  ProvisionedThroughput: { ReadCapacityUnits: 1, WriteCapacityUnits: 1 },
  DeletionProtectionEnabled: false,
};

export class RealEmulator implements Emulator {
  readonly #endpoint: URL;
  readonly #signature: IncomingHttpHeaders;
  readonly #marker = { TableName: `azimuth-redirect-${randomUUID()}` };
  #isMarked = false;
  #pausedUntil = 0;
  /** Whether the emulator has described the marker without its deletion protection, as one that lacks it does. */
  ignoresProtection = false;
  #hasDescribedMarker = false;

  /** Takes the headers of a request of the program. Emulators choose the data by its key, and verify no signature. */
  constructor(endpoint: URL, headers: IncomingHttpHeaders) {
    this.#endpoint = endpoint;
    this.#signature = Object.fromEntries(
      Object.entries(headers).filter(([name]) => ["authorization", "x-amz-date", "date"].includes(name)),
    );
  }

  /** Whether an emulator answered at the last check. A stub server may accept the marker without describing it. */
  get isPresent(): boolean {
    return this.#isMarked && this.#hasDescribedMarker;
  }

  async hasEnded(): Promise<boolean> {
    if (Date.now() < this.#pausedUntil) return false;
    const hasEnded = this.#isMarked && ["no-table", "no-server"].includes(await this.#call("DescribeTable"));
    if (hasEnded || !this.#isMarked) this.#isMarked = (await this.#call("CreateTable", markerDefinition)) === "success";
    return hasEnded;
  }

  /** Removes the marker from an emulator that outlives the program. */
  async close(): Promise<void> {
    if (this.#isMarked) await this.#call("DeleteTable");
  }

  async #call(operation: string, members?: object): Promise<Answer> {
    const began = Date.now();
    const answer = await this.#send(operation, JSON.stringify({ ...this.#marker, ...members }));
    const isAbsent = answer === "unknown" && !this.#isMarked && Date.now() - began >= slowMs;
    if (isAbsent) this.#pausedUntil = Date.now() + pauseMs;
    return answer;
  }

  #send(operation: string, body: string): Promise<Answer> {
    const headers = {
      ...this.#signature,
      "content-type": "application/x-amz-json-1.0",
      "content-length": body.length,
      "x-amz-target": `DynamoDB_20120810.${operation}`,
    };
    // An open connection would keep the emulator from closing. Its certificate is self-signed, if it has one.
    const options = { method: "POST", headers, agent: false, rejectUnauthorized: false };
    const { request } = this.#endpoint.protocol === "https:" ? https : http;
    return new Promise((resolve) => {
      request(this.#endpoint, { ...options, signal: AbortSignal.timeout(timeoutMs) }, (response) => {
        text(response).then(
          (reply) => {
            const isDescription = response.statusCode === 200 && operation === "CreateTable";
            if (isDescription) this.ignoresProtection = !reply.includes("DeletionProtectionEnabled");
            if (isDescription) this.#hasDescribedMarker = reply.includes(this.#marker.TableName);
            if (response.statusCode === 200) resolve("success");
            else resolve(reply.includes("ResourceNotFoundException") ? "no-table" : "unknown");
          },
          () => resolve("unknown"),
        );
      })
        .on("error", (error: NodeJS.ErrnoException & { errors?: readonly NodeJS.ErrnoException[] }) => {
          resolve(
            [error, ...(error.errors ?? [])].some(({ code }) => code === "ECONNREFUSED") ? "no-server" : "unknown",
          );
        })
        .end(body);
    });
  }
}
