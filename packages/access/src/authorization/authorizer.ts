// Evaluates a required permission (a `Need`) against the policies of the sender and of the resource. It keeps the
// latest denials and their explanations in memory, for `azimuth explain-access` and the console.
import { denialMessage, evaluate, type Guard } from "@azimuth/iam/policy/evaluate.ts";
import { explain, type Explanation } from "@azimuth/iam/policy/explain.ts";
import { readPolicy } from "@azimuth/iam/policy/policy.ts";
import { tagKey, type AccessRequest } from "@azimuth/iam/policy/access-request.ts";
import { DynamoDbException } from "@azimuth/model/exceptions.ts";
import type { ResourcePolicy } from "@azimuth/model/table.ts";
import type { Need } from "@azimuth/operations/permissions/need.ts";
import { originKey, type Sender } from "@azimuth/aws-protocol/sender.ts";

export interface Denial extends Explanation {
  readonly time: string;
  readonly requestId: string;
}

const denialsKept = 20;

export class Authorizer {
  /** The latest denials, newest first. */
  readonly denials: Denial[] = [];
  readonly #region: string;
  readonly #guardByPolicy = new WeakMap<ResourcePolicy, Guard>();

  constructor(region: string) {
    this.#region = region;
  }

  /**
   * Throws an AccessDeniedException unless the permission is granted. `guard` is the resource policy to apply, by
   * default the resource's own.
   */
  require(sender: Sender, need: Need, guard = this.#effectivePolicyOf(sender, need)): void {
    const { identity, now, request } = sender;
    if (identity.isRoot && guard === undefined) return;
    const denial = this.denialOf(sender, need, guard);
    if (denial === undefined) return;
    const accessRequest = this.#accessRequest(sender, need);
    const time = new Date(now).toISOString();
    this.denials.unshift({ time, requestId: request.id, ...explain(identity, accessRequest, guard) });
    this.denials.splice(denialsKept);
    throw denial;
  }

  /** Returns the denial, if any, without recording it. */
  denialOf(sender: Sender, need: Need, guard: Guard | undefined): DynamoDbException | undefined {
    const accessRequest = this.#accessRequest(sender, need);
    const verdict = evaluate(sender.identity, accessRequest, guard);
    if (verdict.decision === "allowed") return undefined;
    return new DynamoDbException("AccessDeniedException", denialMessage(sender.identity, accessRequest, verdict));
  }

  explain(sender: Sender, need: Need, guard = this.#effectivePolicyOf(sender, need)): Explanation {
    return explain(sender.identity, this.#accessRequest(sender, need), guard);
  }

  #accessRequest(sender: Sender, { action, resource, keys, table, tags = table?.tags }: Need): AccessRequest {
    return {
      action,
      resource,
      keys: (name) =>
        sender.identity.keys(name) ??
        keys?.(name) ??
        originKey(name, sender, this.#region) ??
        (tags && tagKey(name, "aws:resourcetag/", tags)),
    };
  }

  /** Returns the resource's policy. The root user can always delete one, so that no table is locked permanently. */
  #effectivePolicyOf({ identity }: Sender, { policy, action, resource }: Need): Guard | undefined {
    if (policy === undefined || (identity.isRoot && action === "dynamodb:DeleteResourcePolicy")) return undefined;
    let guard = this.#guardByPolicy.get(policy);
    if (guard === undefined) {
      const name = resource.replace(/^.*?:table\/|\/index\/.*$/g, "");
      guard = { layer: "resource-based policy", policy: readPolicy(policy.document, { name, kind: "resource" }) };
      this.#guardByPolicy.set(policy, guard);
    }
    return guard;
  }
}
