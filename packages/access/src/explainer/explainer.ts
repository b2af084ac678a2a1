// Azimuth's own API on the endpoint, for `azimuth explain-access` and the console. Its actions are `azimuth:…`.
//   ExplainAccess { Principal, Operation, Request?, Context? }   authorizes a request without executing it
//   DescribeAccess {}                                            the principals, this router's latest denials, and
//                                                                whether it authenticates callers
//   ReplaceRootKey {}                                            see root-key.ts
import type { Account } from "@azimuth/iam/account/account.ts";
import { identityOf, type Identity } from "@azimuth/iam/account/identity.ts";
import { Input } from "@azimuth/iam/api/input.ts";
import type { Explanation } from "@azimuth/iam/policy/explain.ts";
import { keyValueProblem } from "@azimuth/iam/policy/key-values.ts";
import { rootArn } from "@azimuth/iam/policy/principals.ts";
import { keysOf } from "@azimuth/iam/policy/access-request.ts";
import { awsApis } from "@azimuth/model/aws-apis.ts";
import { DynamoDbException, validationException } from "@azimuth/model/exceptions.ts";
import type { ParseContext } from "@azimuth/operations/operation.ts";
import { nameIn, objectIn } from "@azimuth/operations/permissions/need.ts";
import { needsOf } from "@azimuth/operations/permissions/needs.ts";
import { routerOperations, streamOperations } from "@azimuth/operations/registry.ts";
import { type AwsService, unsupported } from "@azimuth/aws-protocol/aws-service.ts";
import { jsonCall } from "@azimuth/aws-protocol/json-call.ts";
import type { AdmittedRequest } from "../authorization/gate.ts";
import { keysOfRequest } from "../kms/table-keys.ts";
import { parseBounded } from "@azimuth/cluster/client/outcomes.ts";
import { replaceRootKey, type RootKeyDeps } from "./root-key.ts";
import type { Sender } from "@azimuth/aws-protocol/sender.ts";
import { anonymousKeyId } from "../authentication/authenticate.ts";
import type { TableGateDeps } from "../authorization/table-gate.ts";
import { operationByAction, typicalRequest } from "./typical-request.ts";

type ExplainerDeps = RootKeyDeps & TableGateDeps;

const sessionName = /^(?:arn:aws:sts::\d+:)?assumed-role\/([^/]+)\/([^/]+)$/;

export function createExplainer(deps: ExplainerDeps): AwsService {
  return {
    api: awsApis.azimuth,
    // The console polls these.
    audit: { deniedOnly: new Set(["ExplainAccess", "DescribeAccess"]) },
    read: (request) => jsonCall(request, awsApis.azimuth.target),
    handle(operation, input, sender) {
      if (operation === "ExplainAccess") return parseBounded(() => explainAccess(deps, new Input(input), sender!));
      if (operation === "ReplaceRootKey") return replaceRootKey(deps, sender!);
      if (operation !== "DescribeAccess") throw unsupported(operation);
      const holders = deps.accountStore.copy.account.all("user", "role").map(({ kind, name }) => `${kind}/${name}`);
      const IdentifiesCallers = sender?.accessKeyId !== anonymousKeyId;
      return { Principals: [...holders.sort(), "root"], Denials: deps.authorizer.denials, IdentifiesCallers };
    },
  };
}

/** Explains a hypothetical request. It has the caller's network origin, unless Context overrides that. */
function explainAccess(deps: ExplainerDeps, input: Input, requester: Sender): object {
  const { accountStore, authorizer, tables } = deps;
  const principal = input.text("Principal");
  const identity = namedIdentity(accountStore.copy.account, principal, requester.now);
  const { name, operation } = namedOperation(input.text("Operation"));
  const { Request: written = {}, Context } = input.members;
  const entries = Object.entries(objectIn(Context)).map(([key, value]) => [nameIn(key), nameIn(value)] as const);
  const [problem] = entries.flatMap(([key, value]) => keyValueProblem(key, value) ?? []);
  if (problem !== undefined) throw validationException(problem);
  const given = keysOf(entries);
  const sender: Sender = {
    ...requester,
    request: { ...requester.request, vpcEndpoint: nameIn(given("aws:sourcevpce")) || requester.request.vpcEndpoint },
    identity: { ...identity, keys: (key) => given(key) ?? identity.keys(key) },
  };
  const { TableName, ...more } = objectIn(written);
  const hasOnlyTableName = typeof TableName === "string" && Object.keys(more).length === 0;
  const typical = hasOnlyTableName ? typicalRequest(name, nameIn(TableName), tables) : undefined;
  const request = typical ?? written;
  const kmsExplanations: Explanation[] = [];
  const keys =
    accountStore.copy.hasKmsKeys &&
    keysOfRequest(deps, sender, { operation, input: request }, (need, guard) =>
      kmsExplanations.push(authorizer.explain(sender, need, guard)),
    );
  if (typical === undefined) validate(operation, request, { ...tables, now: requester.now, ...(keys && { keys }) });
  const own = needsOf(operation.name, request, tables).map((need) => authorizer.explain(sender, need));
  if (own.length === 0) throw validationException(`${name} would execute nothing: no statement is well formed`);
  const explanations = [...own, ...kmsExplanations];
  return { Explanations: sessionName.test(principal) ? explanations.map(withUnknownSession) : explanations };
}

/** Only a session's token has its policies and tags, which can deny or allow a request. */
function withUnknownSession(explanation: Explanation): Explanation {
  const condition = "This holds only if the session has no policy and no tags, which its ARN does not show.";
  return { ...explanation, sentence: `${explanation.sentence} ${condition}` };
}

function validate(operation: AdmittedRequest["operation"], request: unknown, context: ParseContext): void {
  try {
    operation.parse(request, context);
  } catch (error) {
    if (!(error instanceof DynamoDbException)) throw error;
    const advice = error.type === "ValidationException" ? "Give the whole request as JSON." : "The table has to exist.";
    throw new DynamoDbException(error.type, `${advice} ${operation.name} rejects this request: ${error.message}`);
  }
}

/** Finds an operation by its name in the API, a policy or the AWS CLI: `GetItem`, `dynamodb:GetItem`, `get-item`. */
function namedOperation(written: string) {
  const wanted = written.toLowerCase().replace(/^dynamodb:|-/g, "");
  const operations = new Map([...routerOperations, ...streamOperations]);
  const name = [...operations.keys(), ...Object.keys(operationByAction)].find((each) => each.toLowerCase() === wanted);
  if (name === undefined) throw validationException(`DynamoDB has no operation ${written}`);
  return { name, operation: operations.get(operationByAction[name] ?? name)! };
}

/** Resolves `root`, `user/NAME`, `role/NAME`, `assumed-role/NAME/SESSION`, the ARN of any of them, or a bare name. */
function namedIdentity(account: Account, principal: string, now: number): Identity {
  if (principal === "root" || principal === rootArn(account.id)) return identityOf(account);
  const [, role, name] = sessionName.exec(principal) ?? [];
  const holder =
    role !== undefined
      ? account.find("role", role)
      : (account.holderAt(principal) ??
        account.find("user", principal.replace(/^user\//, "")) ??
        account.find("role", principal.replace(/^role\//, "")));
  if (holder === undefined) throw validationException(`There is no user or role ${principal}`);
  const session = name === undefined ? undefined : { name, accessKeyId: "", issuedAt: now, expiresAt: now };
  return identityOf(account, holder, session);
}
