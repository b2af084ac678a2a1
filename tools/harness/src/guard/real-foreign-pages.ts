// Keeps foreign web pages out of the tools' proxies, which accept any key and then use the cluster as its owner.
import type { IncomingMessage, ServerResponse } from "node:http";
import { originsIn, refusePage } from "@azimuth/foundation/foreign-pages.ts";

/** Returns a function that responds to a foreign page's request with status 403, and says whether it has. */
export function createPageFilter(): (request: IncomingMessage, response: ServerResponse) => boolean {
  const rule = { origins: originsIn(process.env["AZIMUTH_ALLOW_ORIGINS"]), names: [] };
  return ({ method = "", headers }, response) => {
    const reason = refusePage(rule, method, headers);
    if (reason !== undefined) response.writeHead(403, { connection: "close" }).end(`${reason}\n`);
    return reason !== undefined;
  };
}
