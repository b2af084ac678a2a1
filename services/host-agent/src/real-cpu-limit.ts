// Reads the CPU limit of this container from its control group, in either version of that interface. The limit can
// change while the container runs, as by `docker update --cpus`.
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { CpuLimit } from "@azimuth/operator/agent-commands.ts";

/** Returns undefined if there is no limit, or no control group. */
export function readCpuLimit(root = "/sys/fs/cgroup"): CpuLimit | undefined {
  const isVersion2 = existsSync(join(root, "cpu.max"));
  const read = (name: string): string => readFileSync(join(root, isVersion2 ? "" : "cpu", name), "utf8");
  try {
    const limit = isVersion2 ? read("cpu.max").split(" ") : [read("cpu.cfs_quota_us"), read("cpu.cfs_period_us")];
    const [quotaUs = 0, periodUs = 0] = limit.map(Number);
    // Without a limit, the quota is "max" or -1.
    if (!(quotaUs > 0 && periodUs > 0)) return undefined;
    const periods = Number(/^nr_throttled (\d+)/m.exec(read("cpu.stat"))?.[1] ?? 0);
    return { cores: quotaUs / periodUs, throttledMs: (periods * periodUs) / 1_000 };
  } catch {
    return undefined;
  }
}
