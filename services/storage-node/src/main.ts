// The entry point of a storage node's own process. real-node.ts starts the node.
import { createRealMemberHost } from "@azimuth/operator/hosting/real-member-host.ts";
import { runStorageNode } from "./process/real-node.ts";
import { openRealStorage } from "./process/real-storage.ts";

runStorageNode({ ...createRealMemberHost(), openStorage: openRealStorage });
