// The process of `azimuth start --single-process`, which takes the place of the host agent's and keeps running after
// the command has exited. On SIGTERM it stops the services in order and then exits.
//   --manifest data/cluster.json
import { dirname } from "node:path";
import { parseWords } from "@azimuth/foundation/flags.ts";
import { readLocalCluster } from "../local-files.ts";
import { runEmbeddedCluster } from "./embedded-cluster.ts";

try {
  const { manifest = "" } = parseWords({ manifest: { type: "string" } }, process.argv.slice(2));
  const plan = readLocalCluster(dirname(manifest));
  if (plan === undefined) throw new Error("--manifest must name the cluster.json of a local cluster");
  const cluster = await runEmbeddedCluster(dirname(manifest), plan);
  for (const signal of ["SIGTERM", "SIGINT"]) process.on(signal, () => void cluster.shutDown());
  await cluster.ended;
  process.exit(0);
} catch (error) {
  process.stderr.write(`single-process: ${(error as Error).message}\n`);
  process.exit(1);
}
