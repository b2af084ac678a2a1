// The cluster as one tour uses it: requests on the tour's table, the location of its key, events, and one fault. The
// requests are ordinary signed ones, so they appear in the request log like an application's.
import { interruptionText } from "@azimuth/drills/evidence/logged-fault.ts";
import { collectEndedFaults, findEnd } from "@azimuth/drills/run/ended-faults.ts";
import type { FaultSpec } from "@azimuth/faults/fault.ts";
import type { Clock } from "@azimuth/foundation/clock.ts";
import type { Random } from "@azimuth/foundation/random.ts";
import { durationText } from "@azimuth/foundation/text/durations.ts";
import { Ending, sleep } from "@azimuth/harness/sleep.ts";
import type { Sources } from "@azimuth/operator/collect-status.ts";
import type { HttpReply } from "@azimuth/operator/http.ts";
import { listAt, stringAt } from "@azimuth/operator/json-fields.ts";
import type { KeyLocation } from "@azimuth/operator/locate/key-location.ts";
import { locateKey, type LocateDeps } from "@azimuth/operator/locate/locate-key.ts";
import { isRetryable, sendSigned, type Service, type SignedResult } from "@azimuth/operator/signed-client.ts";
import { collectTrace } from "@azimuth/tracing/collect-trace.ts";
import { collectRequestLog } from "@azimuth/tracing/request-log.ts";
import type { RequestLog, Trace } from "@azimuth/tracing/trace-types.ts";
import { ControlError } from "../control/control-error.ts";
import type { EventList, LoggedEvent } from "../event-log.ts";
import type { ServiceAccess } from "../service-access.ts";

export interface TourDeps extends LocateDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly sources: Sources & { readonly balancer?: string | undefined };
  readonly access: Pick<ServiceAccess, "open">;
  readonly events: (after: number) => Promise<EventList>;
  /** The handlers of POST /api/claim/faults and POST /api/heal. */
  readonly inject: (fault: FaultSpec) => Promise<HttpReply>;
  readonly heal: (body: { readonly id: string }) => Promise<HttpReply>;
}

export const tourTable = "AzimuthTour";
export const tourKey = "alice";

/** The tag by which the tour recognizes its table. It never changes or deletes a table without it. */
const ownerTag = { Key: "azimuth:tour", Value: "temporary" };
const userAgent = "azimuth-tour";
const requestMs = 15_000;
const waitMsMax = 90_000;
const pollMs = 250;
/** How long a trace waits for a process. One that has lost power never responds. */
const traceMsMax = 3_000;
/** The host agents end the fault after this time, even if the tour goes no further. */
const outageMsMax = 300_000;

export class TourCluster {
  readonly deps: TourDeps;
  /** Ends the waits of a step that is in progress. */
  readonly ending = new Ending();
  killedZone: string | undefined;
  /** The key's location after the failover. */
  outageLocation: KeyLocation | undefined;
  #killedAt = 0;
  #faultId: string | null = null;
  /** The endpoint and the key of the last request, if it succeeded. */
  #service: Service | undefined;
  #eventsAfter = 0;
  #calls = 0;
  #isReading = false;

  constructor(deps: TourDeps) {
    this.deps = deps;
  }

  /** Sends a request once. `secret` replaces the correct one. */
  async send(operation: string, input: object, secret?: string): Promise<SignedResult> {
    const { access, clock, fetchJson } = this.deps;
    const service = this.#service ?? (await access.open());
    if (typeof service === "string") return { kind: "unreachable", reason: service };
    const credentials = { ...service.credentials, ...(secret !== undefined && { secretAccessKey: secret }) };
    const now = clock.wallNow();
    const invocationId = `tour-${now}-${++this.#calls}`;
    const request = { operation, input, invocationId, userAgent, now, timeoutMs: requestMs };
    const result = await sendSigned(fetchJson, { ...service, credentials }, request);
    this.#service = result.kind === "ok" ? service : undefined;
    return result;
  }

  /** Sends a request, and retries it as an SDK does. The `tolerated` exception gives null. */
  call(operation: string, input: object, tolerated?: string): Promise<unknown> {
    return this.until(`a response to ${operation}`, async () => {
      const result = await this.send(operation, input);
      if (result.kind === "ok") return result.body ?? {};
      if (result.kind === "unreachable" || isRetryable(result)) return undefined;
      if (result.type === tolerated) return null;
      throw new ControlError(502, `${operation} failed with ${result.type}: ${result.message}`);
    });
  }

  /** Reads the tour's item, unless such a read is in flight. The console's traffic figures show the result. */
  async readItem(): Promise<void> {
    if (this.#isReading) return;
    this.#isReading = true;
    await this.send("GetItem", { TableName: tourTable, Key: { id: { S: tourKey } }, ConsistentRead: true }).finally(
      () => (this.#isReading = false),
    );
  }

  /** Calls `attempt` until it returns a value. Throws if that takes too long, or if the tour has ended. */
  async until<Value>(what: string, attempt: () => Promise<Value | undefined>): Promise<Value> {
    const { clock } = this.deps;
    for (const end = clock.now() + waitMsMax; clock.now() < end; await sleep(clock, pollMs, this.ending)) {
      if (this.ending.isOver) throw new ControlError(409, "The tour has ended.");
      const value = await attempt();
      if (value !== undefined) return value;
    }
    throw new ControlError(
      504,
      `The step failed after a wait of ${waitMsMax / 1000} s for ${what}. The machine may be overloaded; try again.`,
    );
  }

  async createTable(): Promise<void> {
    await this.deleteTable();
    await this.call(
      "CreateTable",
      {
        TableName: tourTable,
        BillingMode: "PAY_PER_REQUEST",
        Tags: [ownerTag],
        KeySchema: [{ AttributeName: "id", KeyType: "HASH" }],
        AttributeDefinitions: [{ AttributeName: "id", AttributeType: "S" }],
      },
      "ResourceInUseException",
    );
    if (!(await this.#ownsTable())) {
      throw new ControlError(409, `The tour needs the name ${tourTable}, but another table has it.`);
    }
  }

  /** Deletes the table if a tour has created it. */
  async deleteTable(): Promise<void> {
    if (!(await this.#ownsTable())) return;
    await this.call("DeleteTable", { TableName: tourTable }, "ResourceNotFoundException");
    await this.tableArn();
  }

  async #ownsTable(): Promise<boolean> {
    const ResourceArn = await this.tableArn();
    const tags = ResourceArn === null ? [] : listAt(await this.call("ListTagsOfResource", { ResourceArn }), "Tags");
    return tags.some((tag) => stringAt(tag, "Key") === ownerTag.Key);
  }

  /** Waits while the table is being created or deleted. Returns null if it does not exist. */
  tableArn(): Promise<string | null> {
    return this.until(`the table ${tourTable}`, async () => {
      const found = await this.call("DescribeTable", { TableName: tourTable }, "ResourceNotFoundException");
      if (found === null) return null;
      const { Table } = found as { readonly Table: { readonly TableStatus: string; readonly TableArn: string } };
      return Table.TableStatus === "ACTIVE" ? Table.TableArn : undefined;
    });
  }

  /** Locates the tour's key, and waits until all partitions of the table have a leader and the condition holds. */
  locate(what = "a leader", condition = (_location: KeyLocation) => true): Promise<KeyLocation> {
    return this.until(what, async () => {
      const reply = await locateKey(this.deps, this.deps.sources, { table: tourTable, key: tourKey });
      if (reply.status === 502) return undefined;
      const location = bodyOf(reply) as KeyLocation;
      return location.partitions.every(({ leader }) => leader !== null) && condition(location) ? location : undefined;
    });
  }

  /** Returns the trace of the tour's last write, unless the routers record none. */
  async lastTrace(): Promise<Trace | undefined> {
    const { fetchJson } = this.deps;
    const sources = { ...this.deps.sources, timeoutMs: Math.min(this.deps.sources.timeoutMs, traceMsMax) };
    const log = await collectRequestLog(fetchJson, sources, { client: userAgent, operation: "PutItem", limit: 1 });
    const reply = await collectTrace(fetchJson, sources, (log.body as RequestLog).requests[0]);
    return reply.status === 200 ? (reply.body as Trace) : undefined;
  }

  /** Makes `eventsOf` leave out the events so far. */
  async skipEvents(): Promise<void> {
    this.#eventsAfter = (await this.deps.events(this.#eventsAfter)).last;
  }

  async eventsOf(partition: number, after = this.#eventsAfter): Promise<readonly LoggedEvent[]> {
    const { events } = await this.deps.events(after);
    // Each region numbers its partitions, so the number alone could match another region's.
    return events.filter((event) => "partition" in event && event.partition === partition && event.table === tourTable);
  }

  async kill(zone: string): Promise<void> {
    this.#killedAt = this.deps.clock.wallNow();
    const reply = await this.deps.inject({ kind: "kill", target: zone, silent: true, forMs: outageMsMax });
    this.killedZone = zone;
    // Some agents may have applied the fault although the reply is an error.
    this.#faultId = stringAt(listAt(reply.body, "faults")[0], "id");
    bodyOf(reply);
  }

  /** Returns a sentence if the tour's fault has ended, although the tour has not healed it. */
  async describeEarlyEnd(): Promise<string | undefined> {
    const record = (await collectEndedFaults(this.deps, this.deps.sources.agents)) ?? [];
    const end = findEnd(record, this.#faultId ?? "", this.#killedAt);
    return (
      end &&
      `The outage of ${this.killedZone} ended after ${durationText(end.at - this.#killedAt)}, because ` +
        `${end.cause === undefined ? "its time was up" : interruptionText[end.cause]}.`
    );
  }

  /** Ends the tour's own fault, if it is still active. */
  async heal(): Promise<void> {
    if (this.#faultId === null) return;
    const reply = await this.deps.heal({ id: this.#faultId });
    if (reply.status !== 404) bodyOf(reply);
    this.#faultId = null;
  }
}

function bodyOf({ status, body }: HttpReply): unknown {
  if (status === 200) return body;
  throw new ControlError(status, stringAt(body, "error") ?? listAt(body, "problems").join(" "));
}
