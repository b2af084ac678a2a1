// Executes the changes of a global table's members, and spreads its settings. The durable state is the table's
// definition in each region's control plane, and every step is idempotent (control-plane/src/decide/global-tables). So
// all routers of a region run the same jobs without a lease, and a failover or a network partition only delays them.
import type { ControlCommand } from "@azimuth/cluster/control/commands.ts";
import type { Timer } from "@azimuth/foundation/clock.ts";
import { memberIn, peersOf, type GlobalTable } from "@azimuth/model/global-table.ts";
import type { UpdateReplicasCommand } from "@azimuth/model/replicas/replica-commands.ts";
import type { ParseContext, TableAccess } from "@azimuth/operations/operation.ts";
import type { GlobalTablesDeps } from "../global-tables-deps.ts";
import { LocalTables } from "./local-tables.ts";
import { isUnavailable, type MembershipDeps } from "./membership-deps.ts";
import { MembershipJob } from "./membership-job.ts";
import { ask, membershipService, type Messages } from "./membership-messages.ts";
import { createMembershipService } from "./membership-service.ts";
import { rejectPausedSettings } from "./paused-settings.ts";

/** The period of the jobs. Each takes one step in it, so that clients can observe every state. */
const tickMs = 200;
/** A region that does not respond in this time is left to the job, which finds the same conflicts later. */
const inspectionTimeoutMs = 2000;

type Inspection = Messages["inspect"]["response"];

export class Membership {
  readonly #deps: MembershipDeps;
  /** The jobs by the id of this region's member. */
  readonly #jobByMember = new Map<string, MembershipJob>();
  #timer: Timer | undefined;

  constructor(deps: GlobalTablesDeps, progress: MembershipDeps["progress"]) {
    const own = { ...deps, random: deps.random.split("membership") };
    this.#deps = { ...own, progress, local: new LocalTables(own) };
  }

  start(): void {
    const { clock, regionLinks } = this.#deps;
    regionLinks.serve(membershipService, createMembershipService(this.#deps));
    this.#timer = clock.every(tickMs, () => this.#tick());
  }

  stop(): void {
    this.#timer?.cancel();
  }

  /** Throws if a client's command changes the shared settings of a table whose replication is paused. */
  rejectIfPaused(command: ControlCommand): void {
    rejectPausedSettings(this.#deps, command);
  }

  /**
   * Adds to a client's command what the control plane cannot know: the other regions' tables and keys, and items. Calls
   * `authorize` first. A region that does not respond is missing there, so that its replica can still be deleted.
   */
  async inspect(
    command: UpdateReplicasCommand,
    authorize: ParseContext["authorizeReplicas"],
  ): Promise<UpdateReplicasCommand> {
    const { name, change } = command;
    const table = this.#deps.catalog.find(name);
    const check = (answers: readonly (Inspection | undefined)[]): void => {
      const tableByRegion = new Map<string, TableAccess>();
      if (table !== undefined) tableByRegion.set(this.#deps.region, { policy: table.policy, tags: table.tags });
      for (const answer of answers) if (answer?.access) tableByRegion.set(answer.region, answer.access);
      authorize?.(tableByRegion);
    };
    if (change.kind !== "create" && change.kind !== "delete") {
      const updated = authorize !== undefined && change.kind === "update" ? change.replicas : [];
      const others = updated.filter(({ region }) => region !== this.#deps.region);
      check(await Promise.all(others.map(({ region }) => this.#inspectRegion(region, name, undefined))));
      return command;
    }
    const asked =
      change.kind === "create"
        ? change.replicas
        : regionsToInspect(table?.global, change.regions).map((region) => ({ region, key: undefined }));
    const mustBeEmpty = change.kind === "create" && change.consistency === "STRONG" && table !== undefined;
    const [hasItems, ...answers] = await Promise.all([
      mustBeEmpty && this.#deps.local.hasItems(table),
      ...asked.map(({ region, key }) => this.#inspectRegion(region, name, key?.named)),
    ]);
    check(answers);
    const regions = answers.filter((answer) => answer !== undefined).map(({ access: _access, ...finding }) => finding);
    const unreachable = asked.filter((_, position) => answers[position] === undefined).map(({ region }) => region);
    return { ...command, findings: { hasItems, regions, unreachable } };
  }

  async #inspectRegion(region: string, name: string, key: string | undefined): Promise<Inspection | undefined> {
    try {
      return await ask(this.#deps.regionLinks, region, { kind: "inspect", name, key }, inspectionTimeoutMs);
    } catch (error) {
      if (isUnavailable(error)) return undefined;
      throw error;
    }
  }

  #tick(): void {
    const ended = new Set(this.#jobByMember.keys());
    for (const table of this.#deps.follower.tables()) {
      const { global } = table;
      const id = global && memberIn(global)?.id;
      if (global === undefined || id === undefined) continue;
      ended.delete(id);
      const job = this.#jobByMember.get(id) ?? new MembershipJob(this.#deps);
      this.#jobByMember.set(id, job);
      job.run({ ...table, global });
    }
    for (const id of ended) this.#jobByMember.delete(id);
  }
}

/** A deletion can cancel a creation that any member holds up, so all are asked while one is CREATING. */
function regionsToInspect(global: GlobalTable | undefined, deleted: readonly string[]): readonly string[] {
  const peers = global === undefined ? [] : peersOf(global).filter(({ status }) => status !== "DELETING");
  if (!peers.some(({ status }) => status === "CREATING")) return deleted;
  return [...new Set([...deleted, ...peers.map(({ region }) => region)])];
}
