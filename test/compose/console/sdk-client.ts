// The independent witness of the console's test: the AWS SDK with its default retries, which writes through the
// published port at a fixed rate, whether or not earlier writes have returned.
import { PutItemCommand, type DynamoDBClient } from "@aws-sdk/client-dynamodb";

interface Write {
  readonly began: number;
  ended?: number;
  hasSucceeded?: boolean;
}

const intervalMs = 200;

export class Witness {
  readonly #writes: Write[] = [];
  readonly #timer: NodeJS.Timeout;

  constructor(client: DynamoDBClient, TableName: string) {
    this.#timer = setInterval(() => {
      const write: Write = { began: Date.now() };
      const Item = { id: { S: `${write.began}-${this.#writes.push(write)}` } };
      const end = (hasSucceeded: boolean) => Object.assign(write, { hasSucceeded, ended: Date.now() });
      client.send(new PutItemCommand({ TableName, Item })).then(() => end(true), () => end(false));
    }, intervalMs).unref();
  }

  stop(): void {
    clearInterval(this.#timer);
  }

  /** Returns how many of the writes that began in a period have succeeded so far. */
  successes(from: number, to: number): "all" | "some" | "none" {
    const writes = this.#writes.filter(({ began }) => began >= from && began <= to);
    if (!writes.some(({ hasSucceeded }) => hasSucceeded)) return "none";
    return writes.every(({ hasSucceeded }) => hasSucceeded) ? "all" : "some";
  }

  /** The longest time between two successes, less the interval of the writes. */
  get outageMs(): number {
    const times = this.#writes.flatMap(({ hasSucceeded, ended = 0 }) => (hasSucceeded ? [ended] : [])).sort((one, other) => one - other);
    return Math.max(0, ...times.slice(1).map((time, at) => time - times[at]! - intervalMs));
  }

  get failed(): number {
    return this.#writes.filter(({ hasSucceeded }) => hasSucceeded === false).length;
  }
}
