// Locks that serialise, across routers, the requests that give a mapping the same stream and function. Each lock is an
// item of the system table $consumers. A router may crash or pause while it holds one, so a waiter takes over a lock
// whose holder has not changed for three seconds. The former holder finds that out when it releases the lock.
import { hash } from "node:crypto";
import { pause } from "@azimuth/cluster/client/outcomes.ts";
import type { Mapping } from "@azimuth/consumers/functions/mapping.ts";
import { conditionPassed, textOf } from "@azimuth/consumers/state-table.ts";
import { toHex } from "@azimuth/foundation/bytes.ts";
import type { Clock } from "@azimuth/foundation/clock.ts";
import type { Random } from "@azimuth/foundation/random.ts";
import { DynamoDbException } from "@azimuth/model/exceptions.ts";
import type { ConsumersTable } from "../stream-readers/stream-readers.ts";

export interface MappingLocksDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly table: Pick<ConsumersTable, "put" | "delete" | "read">;
}

const sortKey = "lock";
const takeOverAfterMs = 3000;
const waitMsMax = 15_000;
const pollMs = 25;
/** After this time, the table's time to live deletes a lock that was never released. */
const expiresAfterSeconds = 3600;

export class MappingLocks {
  readonly #deps: MappingLocksDeps;

  constructor(deps: MappingLocksDeps) {
    this.#deps = deps;
  }

  /** Runs `work` under the mapping's lock. Returns false if another request took the lock over meanwhile. */
  async hold({ streamArn, functionName, qualifier = "" }: Mapping, work: () => Promise<void>): Promise<boolean> {
    const { table, random } = this.#deps;
    const key = `locks/${hash("sha256", `${streamArn} ${functionName} ${qualifier}`)}`;
    const holder = toHex(random.bytes(16));
    await this.#acquire(key, holder);
    let wasHeld: boolean;
    try {
      await work();
    } finally {
      wasHeld = await conditionPassed(table.delete(key, sortKey, heldBy(holder)));
    }
    return wasHeld;
  }

  async #acquire(key: string, holder: string): Promise<void> {
    const { clock, table } = this.#deps;
    let seen = { holder: "", since: 0 };
    for (const deadline = clock.now() + waitMsMax; clock.now() < deadline;) {
      const isAbandoned = seen.holder !== "" && clock.now() - seen.since >= takeOverAfterMs;
      const expires = { N: String(Math.floor(clock.wallNow() / 1000) + expiresAfterSeconds) };
      const condition = isAbandoned ? heldBy(seen.holder) : isFree;
      if (await conditionPassed(table.put(key, sortKey, { holder: { S: holder }, expires }, condition))) return;
      const current = textOf((await table.read(key))[0] ?? {}, "holder");
      if (current !== seen.holder) seen = { holder: current, since: clock.now() };
      await pause(clock, pollMs);
    }
    throw mappingInUse();
  }
}

export function mappingInUse(): DynamoDbException {
  return new DynamoDbException("ResourceInUseException", "The mapping is being changed by another request.");
}

const isFree = { ConditionExpression: "attribute_not_exists(holder)" };

function heldBy(holder: string): object {
  return { ConditionExpression: "holder = :holder", ExpressionAttributeValues: { ":holder": { S: holder } } };
}
