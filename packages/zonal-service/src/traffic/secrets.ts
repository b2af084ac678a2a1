// Keeps credentials out of reports. It remembers the values of the headers that were sent, and removes them from text
// that the service has produced, such as a response or its log.
import type { MessageSpec, RequestSpec, TrafficSpec } from "../spec.ts";

const mask = "***";
/** A shorter value would also match ordinary text. */
const lengthMin = 6;
const secretsMax = 200;
/** The headers that describe a message, and never identify its sender. */
const publicHeader = /^(accept(-\w+)?|content-\w+|user-agent|host|connection|cache-control|origin|referer)$/;

export class Secrets {
  /** In the order in which they were first seen. The first ones are kept, and the last. */
  readonly #texts = new Set<string>();
  #latest: readonly string[] = [];

  add(value: string): void {
    const texts = partsOf(value);
    if (this.#texts.size >= secretsMax) this.#latest = [...texts, ...this.#latest].slice(0, secretsMax);
    else for (const text of texts) this.#texts.add(text);
  }

  addHeaders(headers: Readonly<Record<string, string>>): void {
    for (const [name, value] of Object.entries(headers)) {
      if (!publicHeader.test(name) && !this.#texts.has(String(value))) this.add(String(value));
    }
  }

  removeFrom(text: string): string {
    return [...this.#texts, ...this.#latest].toSorted((one, other) => other.length - one.length)
      .reduce((rest, secret) => rest.replaceAll(secret, mask), text);
  }
}

/** Returns the value and its parts, such as the token of "Bearer TOKEN" or the values of cookies. */
function partsOf(value: string): readonly string[] {
  const parts = value.split(/;\s*/).map((part) => part.replace(/^\S+ |^[\w.-]+=(?=[^=])/, ""));
  return [value, ...parts].filter((text) => text.length >= lengthMin);
}

/** Returns the traffic as reports show it: without the values of headers and queries, and the bodies of `before`. */
export function withoutCredentials(traffic: TrafficSpec): TrafficSpec {
  if (!("requests" in traffic)) return traffic;
  const maskMessage = <Message extends MessageSpec>(message: Message): Message => ({
    ...message, path: message.path.replaceAll(/([?&][^=&]*=)[^&{]+/g, `$1${mask}`),
    headers: Object.fromEntries(Object.entries(message.headers)
      .map(([name, value]) => [name, publicHeader.test(name) ? value : mask])),
  });
  const maskRequest = (request: RequestSpec): RequestSpec =>
    ({ ...maskMessage(request), ...(request.verify && { verify: maskMessage(request.verify) }) });
  return {
    ...traffic, requests: traffic.requests.map(maskRequest),
    before: traffic.before.map((request) => ({ ...maskRequest(request), json: undefined, body: undefined })),
  };
}
