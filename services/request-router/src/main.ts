// The entry point of a request router's own process. real-router.ts starts the router.
import { exchangeSocketsWithAgent } from "@azimuth/operator/hosting/real-listening-sockets.ts";
import { createRealMemberHost } from "@azimuth/operator/hosting/real-member-host.ts";
import { runRouter } from "./real-router.ts";

exchangeSocketsWithAgent();
runRouter({
  ...createRealMemberHost(),
  onUnhandledRejection: (listener) => void process.on("unhandledRejection", listener),
});
