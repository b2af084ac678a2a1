// Runs the writes of an import as steps of the node's background work. A write consumes no capacity, and its items
// count as stored only when the global indexes have them. The router repeats a write that has stored nothing.
import type { PartitionDeps } from "../deps.ts";
import { importWaitMsMax } from "../limits.ts";
import type { PartitionReply } from "../requests.ts";
import { nothingStored } from "./import-write.ts";

type Done = (reply: PartitionReply) => void;

export interface ImportStep {
  readonly partition: number;
  /** False for `azimuth import`, whose requests the router limits like those of any client. */
  readonly needsSlot: boolean;
  write(done: Done): void;
  settleIndexes(done: Done): void;
}

export function runImportStep({ background, clock }: PartitionDeps, step: ImportStep, done: Done): void {
  const until = clock.now() + importWaitMsMax;
  const job = background.start({ kind: "import", group: step.partition, isOver: () => clock.now() >= until });
  const end: Done = (reply) => {
    job.end();
    done(reply);
  };
  const run = (finish: () => void): void => {
    step.write((reply) => {
      finish();
      if (reply.status !== "ok") return end(reply);
      job.waitsFor = "index";
      step.settleIndexes((settled) => {
        const isSettled = settled.status === "ok" && settled.outcome["isSettled"] === true;
        end(isSettled ? reply : { status: "ok", outcome: nothingStored });
      });
    });
  };
  if (!step.needsSlot) return run(() => {});
  job.step((finish) => (job.isOver ? end({ status: "ok", outcome: nothingStored }) : run(finish)));
}
