// The entry point of the gateway's own process. real-gateway.ts starts the gateway.
import { createRealProcessHost } from "@azimuth/operator/hosting/real-process-host.ts";
import { runGateway } from "./real-gateway.ts";

runGateway(createRealProcessHost());
