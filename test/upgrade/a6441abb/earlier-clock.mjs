// Sets the wall clock of a cluster's processes back by CLOCK_OFFSET_MS, so that the records of streams, which expire after
// a day, are still there when the test runs. Certificates keep the real time, because OpenSSL checks them against it.
import { registerHooks } from "node:module";

const realNow = Date.now;
Date.now = () => realNow() + Number(process.env.CLOCK_OFFSET_MS);

registerHooks({
  load(url, context, nextLoad) {
    const loaded = nextLoad(url, context);
    if (!url.includes("/foundation/src/tls/")) return loaded;
    return { ...loaded, source: String(loaded.source).replaceAll("Date.now", "(() => new Date().getTime())") };
  },
});
