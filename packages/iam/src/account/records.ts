// The records of the account: users, groups, roles, managed policies, trails, KMS keys and the session key. Each is
// plain JSON, which the control plane stores without interpreting it. Times are milliseconds since 1970.
import type { KmsKey } from "../kms/key-record.ts";

export type Tags = Readonly<Record<string, string>>;

interface Named {
  readonly name: string;
  /** An id that is never reused, so that the sessions of a deleted role are invalid for a new role with its name. */
  readonly id: string;
  readonly path: string;
  readonly createdAt: number;
  readonly tags: Tags;
  readonly description?: string | undefined;
}

interface WithPolicies extends Named {
  readonly inline: readonly { readonly name: string; readonly document: string }[];
  /** ARNs of managed policies. */
  readonly attached: readonly string[];
  /** The ARN of the permissions boundary. */
  readonly boundary?: string | undefined;
}

export interface AccessKey {
  readonly id: string;
  readonly secret: string;
  readonly status: "Active" | "Inactive";
  readonly createdAt: number;
  /** The key's last use, if one is recorded. */
  readonly lastUse?: { readonly at: number; readonly service: string; readonly region: string };
}

export interface User extends WithPolicies {
  readonly kind: "user";
  /** The ids of the user's groups. */
  readonly groups: readonly string[];
  readonly keys: readonly AccessKey[];
}

export interface Group extends WithPolicies {
  readonly kind: "group";
}

export interface Role extends WithPolicies {
  readonly kind: "role";
  /** The trust policy document. */
  readonly trust: string;
  readonly sessionSecondsMax: number;
}

/** An IAM identity: an entity that can have policies. */
export type IamIdentity = User | Group | Role;

export interface ManagedPolicy extends Named {
  readonly kind: "policy";
  readonly versions: readonly { readonly id: string; readonly document: string; readonly createdAt: number }[];
  readonly defaultVersion: string;
  /** The number of versions ever created, including deleted ones. */
  readonly versionsMade: number;
  /** Marks an AWS managed policy, which is not stored. */
  readonly isOfAws?: true;
}

/** The key that signs session tokens and derives their secrets. */
export interface Seal {
  readonly kind: "seal";
  readonly name: "sessions";
  readonly secret: string;
}

/** A CloudTrail field selector: a field of a record, and lists of values by comparison operator. */
export type FieldSelector = { readonly Field: string } & {
  readonly [Test in `${"" | "Not"}${"Equals" | "StartsWith" | "EndsWith"}`]?: readonly string[];
};

export interface BasicSelector {
  readonly ReadWriteType: "All" | "ReadOnly" | "WriteOnly";
  readonly IncludeManagementEvents: boolean;
  readonly DataResources: readonly { readonly Type: string; readonly Values: readonly string[] }[];
  readonly ExcludeManagementEventSources: readonly string[];
}

export interface Trail {
  readonly kind: "trail";
  readonly name: string;
  readonly bucket: string;
  readonly prefix: string | undefined;
  readonly isLogging: boolean;
  /** These are absent in older records. A cluster has one region, so a multi-region trail gets the same events. */
  readonly tags?: Tags;
  readonly isMultiRegion?: boolean;
  /** If true, the trail omits IAM and STS events. */
  readonly omitsGlobalServices?: boolean;
  /** Settings that are stored and reported, but have no effect. Absent in older records. */
  readonly inactiveSettings?: Readonly<Record<string, string | boolean | undefined>>;
  readonly selectors: {
    readonly EventSelectors?: readonly BasicSelector[];
    readonly AdvancedEventSelectors?: readonly {
      readonly Name: string | undefined;
      readonly FieldSelectors: readonly FieldSelector[];
    }[];
  };
}

export type AccountRecord = IamIdentity | ManagedPolicy | KmsKey | Seal | Trail;
export type RecordOf<Kind extends AccountRecord["kind"]> = AccountRecord & { readonly kind: Kind };

/** Returns a record's id. Names are case-insensitive. */
export function recordId({ kind, name }: Pick<AccountRecord, "kind" | "name">): string {
  return `${kind}/${name.toLowerCase()}`;
}
