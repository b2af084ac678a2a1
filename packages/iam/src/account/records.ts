// What the account consists of: users, groups, roles, managed policies, trails, keys of KMS and of sessions. Each is
// one record of plain JSON, which the control plane stores without reading it. Times are milliseconds since 1970.
import type { KmsKey } from "../kms/key-record.ts";

export type Tags = Readonly<Record<string, string>>;

interface Named {
  readonly name: string;
  /** Never given again, so that the sessions of a deleted role do not pass for those of a new one of its name. */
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
  readonly boundary?: string | undefined;
}

export interface AccessKey {
  readonly id: string;
  readonly secret: string;
  readonly status: "Active" | "Inactive";
  readonly createdAt: number;
  /** Absent: no use is recorded. */
  readonly lastUse?: { readonly at: number; readonly service: string; readonly region: string };
}

export interface User extends WithPolicies {
  readonly kind: "user";
  /** Their ids. */
  readonly groups: readonly string[];
  readonly keys: readonly AccessKey[];
}

export interface Group extends WithPolicies {
  readonly kind: "group";
}

export interface Role extends WithPolicies {
  readonly kind: "role";
  readonly trust: string;
  readonly sessionSecondsMax: number;
}

/** What can have policies. */
export type IamIdentity = User | Group | Role;

export interface ManagedPolicy extends Named {
  readonly kind: "policy";
  readonly versions: readonly { readonly id: string; readonly document: string; readonly createdAt: number }[];
  readonly defaultVersion: string;
  readonly versionsMade: number;
  /** AWS manages it, and it is not stored. */
  readonly isOfAws?: true;
}

export interface Seal {
  readonly kind: "seal";
  readonly name: "sessions";
  readonly secret: string;
}

/** A field of a trail's record, and lists of texts by the name of a comparison, as CloudTrail's API has it. */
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
  /** These are absent in older records. A cluster has one region, so a trail of all regions gets the same calls. */
  readonly tags?: Tags;
  readonly isMultiRegion?: boolean;
  /** True: it does not get the calls of IAM and STS. */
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

/** Names that differ only in case are one name. */
export function recordId({ kind, name }: Pick<AccountRecord, "kind" | "name">): string {
  return `${kind}/${name.toLowerCase()}`;
}
