// The faults and the planned operations of main.ts, as the commands that a user types. Every fault ends by itself.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import type { Random } from "@azimuth/foundation/random.ts";
import { root } from "../../scripts/source-files.ts";
import type { TestCluster } from "../cluster/test-cluster.ts";
import { untilReplicated } from "../until-replicated.ts";
import { eventually } from "../wait.ts";

const zones = ["az-1", "az-2", "az-3"];
const temporaryFaults = [
  "kill NODE",
  "kill ZONE",
  "kill ZONE --silent",
  "kill router-1",
  "pause NODE",
  "cut ZONE",
  "cut NODE --one-way",
  "cut az-1 --from az-2",
  "delay ZONE --ms 80 --jitter-ms 40",
  "loss NODE --percent 20",
  "slow-disk NODE --ms 300",
  "full-disk NODE",
  "failed-sync NODE",
  "clock-jump NODE --ms 60000",
];
const diskFaults = ["wipe NODE --yes", "corrupt NODE --part log", "corrupt NODE --part database"];
const operations = ["restart", "restart", "replace", "split"];

export class Operator {
  /** The number of times that each kind of fault, operation and job has succeeded. */
  readonly countByKind = new Map<string, number>();
  readonly #restByKinds = new Map<readonly string[], readonly string[]>();
  readonly #cluster: TestCluster;

  constructor(cluster: TestCluster) {
    this.#cluster = cluster;
  }

  /** Runs a command, and returns its output. It throws unless the command exits with 0. */
  async azimuth(...words: readonly string[]): Promise<string> {
    const command = [join(root, "packages/cli/bin/azimuth.js"), ...words, "--data", this.#cluster.directory];
    say(words.join(" "));
    const { stdout } = await promisify(execFile)(process.execPath, command).catch((error) => {
      say(`${words.join(" ")} failed: ${`${error.stdout}${error.stderr}`.trim()}`);
      throw error;
    });
    return stdout;
  }

  count(kind: string): void {
    this.countByKind.set(kind, (this.countByKind.get(kind) ?? 0) + 1);
  }

  /** Returns the kinds of faults and operations that have not succeeded yet. */
  listMissing(): string[] {
    return [...new Set([...temporaryFaults, ...diskFaults, ...operations])].filter(
      (kind) => !this.countByKind.has(kind),
    );
  }

  /** Returns each kind once, in a random order, before it repeats one, so that a run of an hour has them all. */
  #choose(random: Random, kinds: readonly string[]): string {
    const [kind, ...rest] = this.#restByKinds.get(kinds) ?? [];
    this.#restByKinds.set(kinds, kind === undefined ? random.shuffle(kinds) : rest);
    return kind ?? this.#choose(random, kinds);
  }

  /** Injects one fault, or two that overlap, and waits for their end. */
  async injectFaults(random: Random): Promise<void> {
    const isOfDisk = random.chance(0.3);
    if (isOfDisk) {
      // The loss of a second replica would lose data by design, so earlier damage is found and repaired first.
      await eventually(() => this.azimuth("scrub"), { limitMs: 900_000 });
      await untilReplicated(() => this.#cluster.overview());
      await this.#inject(random, this.#choose(random, diskFaults));
    }
    const seconds = random.between(3, 15);
    for (let left = random.between(isOfDisk ? 0 : 1, isOfDisk ? 1 : 2); left > 0; left--)
      await this.#inject(random, this.#choose(random, temporaryFaults), "--for", `${seconds}s`);
    await sleep((seconds + random.between(5, 20)) * 1_000);
  }

  /** Performs one planned operation. A refusal beside a fault is expected, and the operation is then repeated. */
  async operate(random: Random): Promise<void> {
    const repeat = (...words: string[]) => eventually(() => this.azimuth(...words), { pollMs: 2_000 });
    const { name, zone } = random.pick(await this.#nodes());
    assert.ok(zone !== null);
    const kind = this.#choose(random, operations);
    if (kind === "restart") await repeat("restart", random.pick([name, zone, "router-1"]), "--wait", "1min");
    if (kind === "replace") {
      await repeat("add-node", "--zone", zone);
      await repeat("drain", name);
      await repeat("remove-node", name);
    }
    if (kind === "split") {
      // A job may delete the table meanwhile, so each attempt chooses again. Group 0 is the control plane.
      await eventually(async () => {
        const partitions = (await this.#cluster.overview()).partitions.filter(({ group }) => group !== 0);
        await this.azimuth("split", String(random.pick(partitions).group));
      });
    }
    this.count(kind);
    await sleep(random.between(20, 60) * 1_000);
  }

  /** A fault can be refused, for example because its node is down or was just removed. */
  async #inject(random: Random, fault: string, ...flags: readonly string[]): Promise<void> {
    const { name } = random.pick(await this.#nodes());
    const words = fault.replace("NODE", name).replace("ZONE", random.pick(zones)).split(" ");
    await this.azimuth("fault", ...words, ...flags).then(
      () => this.count(fault),
      () => undefined,
    );
  }

  async #nodes() {
    return (await eventually(() => this.#cluster.overview())).nodes;
  }
}

export function say(line: string): void {
  process.stdout.write(`${new Date().toISOString().slice(11, 19)} ${line}\n`);
}
