// Limits the size of a response with pages of request logs. A reader that cannot receive a page never gets past it,
// whereas after a shorter page it asks for the rest.
import type { RecordedRequests } from "./request-record.ts";

/** The size of the records in one response, as JSON. http-client.ts accepts 16 MiB. */
const recordBytesMax = 12 << 20;

/** Shortens a page to its share of a response with `pageCount` pages. It always keeps the first record. */
export function limitPage(page: RecordedRequests, pageCount = 1): RecordedRequests {
  let bytes = 0;
  for (const [index, request] of page.requests.entries()) {
    bytes += Buffer.byteLength(JSON.stringify(request));
    if (index > 0 && bytes > recordBytesMax / pageCount) return { ...page, requests: page.requests.slice(0, index) };
  }
  return page;
}
