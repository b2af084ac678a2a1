// Enforces the KMS keys of tables, after the table's own policies have allowed a request. A request that needs a
// table's key is rejected while the key is not enabled, or if the caller may not decrypt with it. The table's status is
// derived from the key and never stored, so the two cannot disagree. In an account without keys, only a key of another
// account is rejected here.
import { findKey, keyArn, notFound, problemOf, type KeyScope } from "@azimuth/iam/kms/find-key.ts";
import { contextKeysOf, effectivePolicyOf } from "@azimuth/iam/kms/key-guard.ts";
import type { KmsKey } from "@azimuth/iam/kms/key-record.ts";
import type { Guard } from "@azimuth/iam/policy/evaluate.ts";
import { DynamoDbException } from "@azimuth/model/exceptions.ts";
import type { TableDefinition } from "@azimuth/model/table.ts";
import type { TableKeys } from "@azimuth/operations/operation.ts";
import { nameIn, objectIn, tableTarget, type Need } from "@azimuth/operations/permissions/need.ts";
import { otherRegionIn } from "@azimuth/operations/request/table-name.ts";
import { chosenKeyIn } from "@azimuth/operations/tables/encryption-settings.ts";
import type { Gate, AdmittedRequest } from "../authorization/gate.ts";
import type { Sender } from "@azimuth/aws-protocol/sender.ts";
import type { TableGateDeps } from "../authorization/table-gate.ts";
import { dynamoDbAudit } from "../trail/dynamodb-audit.ts";

/** The management operations that need the key. DynamoDB allows all other table changes without it. */
const needingKey = /^(UpdateTimeToLive|UpdateContributorInsights|CreateBackup|(Export|Restore)TableToPointInTime)$/;
const restores: ReadonlySet<string> = new Set(["RestoreTableToPointInTime", "RestoreTableFromBackup"]);

export function withTableKeys<Inner extends Pick<Gate, "authorize">>(gate: Inner, deps: TableGateDeps): Inner {
  const authorize: Gate["authorize"] = (request, admitted, given) => {
    let context = gate.authorize(request, admitted, given);
    if (deps.isEnforced && restores.has(admitted.operation.name)) {
      const requester = deps.senderOf(request, admitted.caller, context.now);
      context = { ...context, authorizeSourceKey: (key, table) => requireSourceKey(deps, requester, key, table) };
    }
    if (!deps.accountStore.copy.hasKmsKeys && !isForeign(chosenKeyIn(admitted.input), deps.tables)) return context;
    const sender = deps.senderOf(request, admitted.caller, context.now);
    const keys = keysOfRequest(deps, sender, admitted, (need, guard) => {
      if (deps.isEnforced) deps.authorizer.require(sender, need, guard);
    });
    return { ...context, keys };
  };
  return { ...gate, authorize };
}

/** Returns the ARN of an enabled key; undefined if the account has no keys. No caller's permissions are checked. */
export function findTableKey({ accountStore, tables }: TableGateDeps, named: string, now: number): string | undefined {
  if (!accountStore.copy.hasKmsKeys) return undefined;
  const scope = { account: accountStore.copy.account, region: tables.region, now };
  const key = findKey(scope, named);
  if (key === undefined) throw toDynamoDbError(notFound(scope, named));
  const problem = problemOf(scope, key);
  if (problem !== undefined) throw toDynamoDbError(problem);
  return keyArn(scope, key);
}

/** Returns the record of a table's key without its secret, for a region that restores the table. */
export function publicKeyRecord({ accountStore }: TableGateDeps, arn: string): KmsKey | undefined {
  const key = keyAt(accountStore.copy, arn);
  // An empty secret marks a deleted key.
  return key && { ...key, secret: key.secret && "withheld" };
}

/** Throws unless the sender may decrypt with the key of a table in another region. */
function requireSourceKey(deps: TableGateDeps, sender: Sender, key: KmsKey, table: TableDefinition): void {
  const region = table.encryptionKey?.split(":")[3] ?? deps.tables.region;
  const check: CheckPermission = (need, guard) => deps.authorizer.require(sender, need, guard);
  new RequestKeys({ ...deps, tables: { ...deps.tables, region } }, sender, check).requireDecrypt(key, table);
}

/** Throws while the key of a stream's table is not enabled. No caller's permissions are checked. */
export function requireStreamKey({ accountStore, tables }: TableGateDeps, streamArn: string, now: number): void {
  if (!accountStore.copy.hasKmsKeys) return;
  const scope = { account: accountStore.copy.account, region: tables.region, now };
  const key = keyAt(scope, ownerOf(streamArn, tables)?.encryptionKey);
  const problem = key && problemOf(scope, key);
  if (problem !== undefined) throw toDynamoDbError(problem);
}

/** Returns the named table, or that of the named stream. */
function ownerOf(nameOrArn: unknown, tables: TableGateDeps["tables"]): TableDefinition | undefined {
  // A stream outlives its table, and a new table may have the same name.
  const [, name, label] = /:table\/([^/]+)\/stream\/(.+)$/.exec(nameIn(nameOrArn)) ?? [];
  if (label === undefined) return tableTarget(nameOrArn, tables).table;
  return tables
    .tables?.()
    .find((each) => (each.formerName ?? each.name) === name && each.streams?.some((stream) => stream.label === label));
}

function keyAt({ account }: Pick<KeyScope, "account">, arn: string | undefined): KmsKey | undefined {
  return arn === undefined ? undefined : account.find("key", arn.slice(arn.indexOf("/") + 1));
}

/** Returns whether `named` is the ARN of a key or an alias in another account. */
function isForeign(named: unknown, { accountId }: TableGateDeps["tables"]): boolean {
  return typeof named === "string" && named.startsWith("arn:") && named.split(":")[4] !== accountId;
}

/** Receives each key permission that a request needs, and may throw a denial. */
type CheckPermission = (need: Need, guard: Guard) => void;
type Call = Pick<AdmittedRequest, "operation" | "input">;

/** Checks the keys of the request's tables now. The result checks, during parsing, a key that the request chooses. */
export function keysOfRequest(deps: TableGateDeps, sender: Sender, call: Call, check: CheckPermission): TableKeys {
  const keys = new RequestKeys(deps, sender, check);
  const isRestore = call.operation.name === "RestoreTableToPointInTime";
  for (const name of tablesToDecrypt(call)) {
    // The key of a source in another region is checked when that region has sent its record.
    if (!isRestore || otherRegionIn(nameIn(name), deps.tables) === undefined) keys.requireOf(name);
  }
  return keys;
}

/** Returns the names or ARNs of the tables and streams whose keys the request needs. */
function tablesToDecrypt({ operation, input }: Call): readonly unknown[] {
  // An extra StreamArn member must not override the stream that the iterator names.
  if (operation.name === "GetRecords") return operation.tableNames({ ...objectIn(input), StreamArn: undefined });
  if (dynamoDbAudit.dataOperations.has(operation.name)) return operation.tableNames(input);
  const { TableName, TableArn, SourceTableName, SourceTableArn, SSESpecification } = objectIn(input);
  const isNeeded = needingKey.test(operation.name) || (operation.name === "UpdateTable" && Boolean(SSESpecification));
  return isNeeded ? [TableName, TableArn, SourceTableName, SourceTableArn] : [];
}

class RequestKeys implements TableKeys {
  readonly #deps: TableGateDeps;
  readonly #sender: Sender;
  readonly #scope: KeyScope;
  readonly #check: CheckPermission;

  constructor(deps: TableGateDeps, sender: Sender, check: CheckPermission) {
    this.#check = check;
    this.#deps = deps;
    this.#sender = sender;
    this.#scope = { account: deps.accountStore.copy.account, region: deps.tables.region, now: sender.now };
  }

  /** Throws unless the caller can decrypt with the key of this table or stream. */
  requireOf(nameOrArn: unknown): void {
    const table = ownerOf(nameOrArn, this.#deps.tables);
    const key = keyAt(this.#scope, table?.encryptionKey);
    if (table !== undefined && key !== undefined) this.requireDecrypt(key, table);
  }

  requireDecrypt(key: KmsKey, { formerName, name }: TableDefinition): void {
    this.#require(key, "kms:Decrypt", formerName ?? name);
  }

  choose(named: string): string {
    if (isForeign(named, this.#deps.tables)) {
      throw toDynamoDbError(
        new DynamoDbException(
          "AccessDeniedException",
          `User: ${this.#sender.identity.arn} is not authorized to perform: kms:DescribeKey on this resource ` +
            "because the resource does not exist in this Region, " +
            "no resource-based policies allow access, or a resource-based policy explicitly denies access",
        ),
      );
    }
    const key = findKey(this.#scope, named);
    if (key === undefined) throw toDynamoDbError(notFound(this.#scope, named));
    if (key.isOfAws !== true) for (const action of ["kms:DescribeKey", "kms:CreateGrant"]) this.#require(key, action);
    return keyArn(this.#scope, key);
  }

  inaccessibleSince(arn: string | undefined): number | undefined {
    return keyAt(this.#scope, arn)?.disabledAt;
  }

  refusalByKey(): ReturnType<TableKeys["refusalByKey"]> {
    const { authorizer, isEnforced } = this.#deps;
    return Object.fromEntries(
      this.#scope.account.all("key").flatMap((key) => {
        const problem =
          problemOf(this.#scope, key) ??
          (isEnforced
            ? authorizer.denialOf(this.#sender, this.#need(key, "kms:Decrypt"), effectivePolicyOf(key))
            : undefined);
        if (problem === undefined) return [];
        const { type, message } = toDynamoDbError(problem);
        return [[keyArn(this.#scope, key), { type, message }]];
      }),
    );
  }

  #require(key: KmsKey, action: string, table?: string): void {
    const problem = problemOf(this.#scope, key);
    if (problem !== undefined) throw toDynamoDbError(problem);
    try {
      this.#check(this.#need(key, action, table), effectivePolicyOf(key));
    } catch (error) {
      throw error instanceof DynamoDbException ? toDynamoDbError(error) : error;
    }
  }

  #need(key: KmsKey, action: string, table?: string) {
    const { account, region } = this.#scope;
    const ofKey = contextKeysOf(this.#scope, key, {
      "aws:dynamodb:subscriberId": account.id,
      ...(table === undefined ? {} : { "aws:dynamodb:tableName": table }),
    });
    const keys = (name: string) =>
      name === "kms:viaservice"
        ? `dynamodb.${region}.amazonaws.com`
        : name === "kms:grantisforawsresource" && action === "kms:CreateGrant"
          ? "true"
          : ofKey(name);
    return { action, resource: keyArn(this.#scope, key), keys };
  }
}

/** Wraps a KMS error as DynamoDB reports it. */
function toDynamoDbError({ type, message }: DynamoDbException): DynamoDbException {
  const isDenied = type === "AccessDeniedException";
  const kind = isDenied ? "key access denied" : type === "DisabledException" ? "key disabled" : "validation";
  return new DynamoDbException(
    isDenied ? type : "ValidationException",
    `KMS ${kind} error: com.amazonaws.services.kms.model.${isDenied ? "AWSKMSException" : type}: ${message} ` +
      `(Service: AWSKMS; Status Code: 400; Error Code: ${type})`,
  );
}
