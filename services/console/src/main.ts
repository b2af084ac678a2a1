// The entry point of the console's own process. real-console.ts starts the console.
import { createRealProcessHost } from "@azimuth/operator/hosting/real-process-host.ts";
import { runConsole } from "./real-console.ts";

await runConsole(createRealProcessHost());
