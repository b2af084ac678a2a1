// Node's own HTTP parser, as the reference for ours (request-parser.ts). It has no public API, so this uses the
// internal one of node:http, which a later version of Node may change.
import { IncomingMessage } from "node:http";
import { createRequire } from "node:module";
import { Socket } from "node:net";

/** A request as a parser has read it. */
export interface ReadRequest {
  readonly method: string;
  readonly url: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly keepsAlive: boolean;
  body: string;
  isWhole: boolean;
}

export interface Reading {
  readonly requests: readonly ReadRequest[];
  /** Why parsing stopped; for Node's parser, its error code. */
  readonly rejection: string | undefined;
}

interface NativeParser {
  [callback: number]: (...values: never[]) => unknown;
  initialize(type: number, resource: object, headBytesMax: number, lenient: number): void;
  execute(bytes: Buffer): number | (Error & { readonly code: string });
}

interface NativeParserClass {
  new (): NativeParser;
  readonly REQUEST: number;
  readonly kOnHeaders: number;
  readonly kOnHeadersComplete: number;
  readonly kOnBody: number;
  readonly kOnMessageComplete: number;
}

const { HTTPParser, methods } = createRequire(import.meta.url)("_http_common") as {
  readonly HTTPParser: NativeParserClass;
  readonly methods: readonly string[];
};

export function readWithNode(bytes: Buffer): Reading {
  const requests: ReadRequest[] = [];
  let early: string[] = [];
  let earlyUrl = "";
  const parser = new HTTPParser();
  parser.initialize(HTTPParser.REQUEST, {}, 16 << 10, 0);
  // Long heads arrive in parts, and so do trailers and every head after them.
  parser[HTTPParser.kOnHeaders] = (fields: string[], url: string) => {
    early = [...early, ...fields];
    earlyUrl += url;
  };
  parser[HTTPParser.kOnHeadersComplete] = ((
    _major: number,
    _minor: number,
    fields: string[] | undefined,
    method: number,
    url: string | undefined,
    _status: unknown,
    _message: unknown,
    _upgrade: boolean,
    keepsAlive: boolean,
  ) => {
    const headers = headersOf([...early, ...(fields ?? [])]);
    early = [];
    const name = methods[method] as string;
    requests.push({ method: name, url: url ?? earlyUrl, headers, keepsAlive, body: "", isWhole: false });
    earlyUrl = "";
    return 0;
  }) as never;
  parser[HTTPParser.kOnBody] = (piece: Buffer) => void (requests.at(-1)!.body += piece.toString("latin1"));
  parser[HTTPParser.kOnMessageComplete] = () => {
    early = [];
    earlyUrl = "";
    requests.at(-1)!.isWhole = true;
  };
  const result = parser.execute(bytes);
  return { requests, rejection: result instanceof Error ? result.code : undefined };
}

/** Returns the headers as a node:http server presents them. */
function headersOf(fields: readonly string[]): Readonly<Record<string, string>> {
  const message = new IncomingMessage(new Socket()) as IncomingMessage & {
    _addHeaderLines(fields: readonly string[], count: number): void;
  };
  message._addHeaderLines(fields, fields.length);
  return { ...message.headers } as Record<string, string>;
}
