// Defines when the clients' requests count as slow, for the alert RequestsSlow and for the status.
//
// Only requests for one item are judged. A scan, a batch or a poll of a stream may take long on a healthy cluster.

export const singleItemOperations: readonly string[] = ["GetItem", "PutItem", "UpdateItem", "DeleteItem"];

/** A bound of the routers' latency histogram, above the time of a strongly consistent write between regions. */
export const slowRequestMs = 500;

/** The share of slow requests that is tolerated. */
export const slowPercent = 5;
