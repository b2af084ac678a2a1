// The CORS headers that let a web page call the endpoint. DynamoDB accepts any origin and grants everything that a
// preflight request asks for; access is controlled by the signature. Source: responses recorded from DynamoDB.
// A router whose key is no secret refuses foreign pages before it gets here (foundation's foreign-pages.ts).

export type HeadersGiven = Readonly<Record<string, string | undefined>>;

const forEveryOrigin: readonly string[] = [
  "Access-Control-Allow-Origin",
  "*",
  // Without these, a page could read neither an error's request ID nor the date by which the SDK corrects its clock.
  "Access-Control-Expose-Headers",
  "x-amzn-RequestId,x-amzn-ErrorType,x-amzn-ErrorMessage,Date,smithy-protocol",
];
const none: readonly string[] = [];
const preflightSeconds = 172_800;

/** Returns the CORS headers for a response, as alternating names and values. */
export function corsHeaders(request: HeadersGiven): readonly string[] {
  return request["origin"] === undefined ? none : forEveryOrigin;
}

/** Returns the response headers for a preflight request; undefined for any other request. */
export function preflightHeaders(method: string, request: HeadersGiven): readonly string[] | undefined {
  if (method !== "OPTIONS" || request["origin"] === undefined) return undefined;
  const requested = [
    ["Access-Control-Allow-Headers", request["access-control-request-headers"]],
    ["Access-Control-Allow-Methods", request["access-control-request-method"]],
  ] as const;
  const granted = requested.flatMap(([name, value]) => (value === undefined ? [] : [name, value]));
  return [...forEveryOrigin, ...granted, "Access-Control-Max-Age", String(preflightSeconds)];
}
