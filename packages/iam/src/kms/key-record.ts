// A KMS key as a record of the account, with its aliases and grants. Times are milliseconds since 1970.

export interface KmsKey {
  readonly kind: "key";
  /** The key id. */
  readonly name: string;
  readonly createdAt: number;
  readonly description: string;
  readonly tags: Readonly<Record<string, string>>;
  readonly policy: string;
  /** 32 bytes in base64. Empty in the record of a deleted key, which stays so that its tables remain inaccessible. */
  readonly secret: string;
  readonly disabledAt?: number | undefined;
  readonly deletionAt?: number | undefined;
  readonly rotationDays?: number | undefined;
  readonly aliases: readonly Alias[];
  readonly grants: readonly Grant[];
  /** Marks an AWS managed key, which is not stored. */
  readonly isOfAws?: true;
}

export interface Alias {
  readonly name: string;
  readonly createdAt: number;
  readonly updatedAt: number;
}

export type EncryptionContext = Readonly<Record<string, string>>;

export interface Grant {
  /** The grant id, which is also its token. */
  readonly name: string;
  readonly createdAt: number;
  /** The grant's members, named as in the API. */
  readonly terms: {
    readonly Name: string;
    readonly GranteePrincipal: string;
    readonly RetiringPrincipal: string | undefined;
    readonly Operations: readonly string[];
    readonly Constraints?: { readonly [Kind in `EncryptionContext${"Equals" | "Subset"}`]?: EncryptionContext };
  };
}

export function stateOf({ secret, isOfAws, disabledAt, deletionAt }: KmsKey, now: number) {
  if (secret === "" && isOfAws !== true) return "Deleted";
  if (deletionAt !== undefined) return deletionAt <= now ? "Deleted" : "PendingDeletion";
  return disabledAt === undefined ? "Enabled" : "Disabled";
}
