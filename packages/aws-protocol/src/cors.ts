// The headers that let a web page call from a browser. DynamoDB answers any origin and allows everything that a
// preflight request asks for. The signature keeps strangers out, not the origin. Source: answers recorded from the
// service.

export type HeadersGiven = Readonly<Record<string, string | undefined>>;

const forEveryOrigin: readonly string[] = [
  "Access-Control-Allow-Origin", "*",
  // Without them a page could not tell an error's request id, nor the time by which the SDK corrects its clock.
  "Access-Control-Expose-Headers", "x-amzn-RequestId,x-amzn-ErrorType,x-amzn-ErrorMessage,Date,smithy-protocol",
];
const none: readonly string[] = [];
const preflightSeconds = 172_800;

/** Names and values in turn, for the answer to a request with these headers. */
export function corsHeaders(request: HeadersGiven): readonly string[] {
  return request["origin"] === undefined ? none : forEveryOrigin;
}

/** The same for a browser's question before the request itself; undefined when this is none. */
export function preflightHeaders(method: string, request: HeadersGiven): readonly string[] | undefined {
  if (method !== "OPTIONS" || request["origin"] === undefined) return undefined;
  const asked = [
    ["Access-Control-Allow-Headers", request["access-control-request-headers"]],
    ["Access-Control-Allow-Methods", request["access-control-request-method"]],
  ] as const;
  const granted = asked.flatMap(([name, value]) => (value === undefined ? [] : [name, value]));
  return [...forEveryOrigin, ...granted, "Access-Control-Max-Age", String(preflightSeconds)];
}
