// Creates the folders of a release's buckets on the shared volume, as `azimuth start` does for a local cluster. Nodes
// and routers never create them.
import type { Logger } from "@azimuth/foundation/logger.ts";
import { makeFolders } from "@azimuth/foundation/real-folders.ts";
import type { Release } from "./arguments.ts";

/** A failure is only logged, because tables work without their archive. */
export function makeBucketFolders({ options }: Release, log: Logger): void {
  for (const [bucket, folder] of Object.entries(options.buckets ?? {})) {
    try {
      makeFolders(folder);
    } catch (error) {
      log.warn("cannot create the folder of a bucket", { bucket, reason: (error as Error).message });
    }
  }
}
