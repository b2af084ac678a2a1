// Asks an endpoint whether it serves the other users of this machine, as one with a secret key does. The request is a
// CORS preflight, which reaches no table and no request log.
import { request } from "@azimuth/foundation/real-http.ts";
import { otherUserHeader } from "@azimuth/foundation/tls/real-caller.ts";

const timeoutMs = 2_000;

/** Resolves to false if the endpoint does not say so. */
export function servesOtherUsers(endpoint: string): Promise<boolean> {
  if (!endpoint.startsWith("http:")) return Promise.resolve(false);
  const headers = { origin: "http://localhost", [otherUserHeader]: "1" };
  return new Promise((resolve) => {
    const options = { method: "OPTIONS", headers, agent: false, signal: AbortSignal.timeout(timeoutMs) };
    request(endpoint, options, (response) => resolve(response.resume().statusCode === 200))
      .on("error", () => resolve(false))
      .end();
  });
}
