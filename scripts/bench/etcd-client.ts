// The part of etcd's v3 gRPC API that the benchmark needs: Put, Txn and Range. The messages are few and flat, so
// they are encoded by hand; only a count is parsed. The field numbers are from etcd's rpc.proto, package
// etcdserverpb.
import * as grpc from "@grpc/grpc-js";

export class EtcdClient {
  readonly #client: grpc.Client;
  readonly #timeoutMs: number;

  constructor(endpoint: string, timeoutMs = Infinity) {
    this.#timeoutMs = timeoutMs;
    const options = { "grpc.enable_http_proxy": 0 };
    this.#client = new grpc.Client(endpoint, grpc.credentials.createInsecure(), options);
  }

  put(key: Uint8Array, value: Uint8Array): Promise<Buffer> {
    return this.#call("/etcdserverpb.KV/Put", Buffer.concat([bytesField(1, key), bytesField(2, value)]));
  }

  /** Stores the pairs with one transaction. etcd allows 128. */
  putAll(pairs: readonly (readonly [key: Uint8Array, value: Uint8Array])[]): Promise<Buffer> {
    const puts = pairs.map(([key, value]) => Buffer.concat([bytesField(1, key), bytesField(2, value)]));
    return this.#call("/etcdserverpb.KV/Txn", Buffer.concat(puts.map((put) => bytesField(2, bytesField(2, put)))));
  }

  /** Counts the keys in [start, end). */
  async count(start: Uint8Array, end: Uint8Array): Promise<number> {
    const fields = [bytesField(1, start), bytesField(2, end), Buffer.from([(9 << 3) | 0, 1])];
    const response = await this.#call("/etcdserverpb.KV/Range", Buffer.concat(fields));
    // The count is a varint that follows the header and its own tag.
    return response.subarray(3 + response[1]!).reduceRight((sum, byte) => sum * 128 + (byte & 127), 0);
  }

  range(key: Uint8Array, serializable: boolean): Promise<Buffer> {
    const flag = Buffer.from(serializable ? [(7 << 3) | 0, 1] : []);
    return this.#call("/etcdserverpb.KV/Range", Buffer.concat([bytesField(1, key), flag]));
  }

  /** Reads the keys in [start, end) from the member's own state. */
  rangeBetween(start: Uint8Array, end: Uint8Array): Promise<Buffer> {
    const serializable = Buffer.from([(7 << 3) | 0, 1]);
    const fields = [bytesField(1, start), bytesField(2, end), serializable];
    return this.#call("/etcdserverpb.KV/Range", Buffer.concat(fields));
  }

  close(): void {
    this.#client.close();
  }

  #call(path: string, request: Buffer): Promise<Buffer> {
    return new Promise((resolve, reject) => {
      const options = { deadline: Date.now() + this.#timeoutMs };
      this.#client.makeUnaryRequest(path, asIs, asIs, request, options, (error, response) => {
        if (error === null && response !== undefined) resolve(response);
        else reject(error ?? new Error("no response"));
      });
    });
  }
}

const asIs = (bytes: Buffer): Buffer => bytes;

function bytesField(number: number, bytes: Uint8Array): Buffer {
  return Buffer.concat([Buffer.from([(number << 3) | 2]), varint(bytes.length), bytes]);
}

function varint(value: number): Buffer {
  const bytes: number[] = [];
  for (let rest = value; ; rest >>>= 7) {
    if (rest < 128) return Buffer.from([...bytes, rest]);
    bytes.push((rest & 127) | 128);
  }
}
