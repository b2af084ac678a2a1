// IAM and STS on the cluster's endpoint: their protocol, their names for the errors that all services have, and the
// running of an operation of packages/iam against the account.
import type { Random } from "@azimuth/foundation/random.ts";
import type { Operations } from "@azimuth/iam/api/call.ts";
import { iamOperations } from "@azimuth/iam/api/iam.ts";
import { Input } from "@azimuth/iam/api/input.ts";
import { stsOperations } from "@azimuth/iam/api/sts.ts";
import { DynamoDbException } from "@azimuth/model/exceptions.ts";
import type { AwsService } from "@azimuth/aws-protocol/aws-service.ts";
import { queryCall } from "@azimuth/aws-protocol/query-call.ts";
import type { AccountStore } from "../account/account-store.ts";
import type { Authorizer } from "../authorization/authorizer.ts";

export interface AccountServiceDeps {
  readonly random: Random;
  readonly accountStore: AccountStore;
  readonly authorizer: Pick<Authorizer, "require">;
}

const queryErrors: Readonly<Record<string, readonly [code: string, status: number]>> = {
  AccessDeniedException: ["AccessDenied", 403],
  UnrecognizedClientException: ["InvalidClientTokenId", 403],
  InvalidSignatureException: ["SignatureDoesNotMatch", 403],
  MissingAuthenticationTokenException: ["MissingAuthenticationToken", 403],
  ExpiredTokenException: ["ExpiredToken", 403],
  IncompleteSignatureException: ["IncompleteSignature", 400],
  ValidationException: ["ValidationError", 400],
  SerializationException: ["MalformedInput", 400],
  UnknownOperationException: ["InvalidAction", 400],
  InternalServerError: ["ServiceFailure", 500],
};

export function createIamAndSts(deps: AccountServiceDeps): readonly AwsService[] {
  return [
    { ...accountService(deps, "iam", iamOperations), read: readQuery("iam", "2010-05-08") },
    { ...accountService(deps, "sts", stsOperations), read: readQuery("sts", "2011-06-15") },
  ];
}

/** Sessions are given from this router's copy of the account, so applications get them without the control plane. */
export function accountService(
  { random, accountStore, authorizer }: AccountServiceDeps, service: string, operations: Operations,
): Omit<AwsService, "read"> {
  return {
    signedFor: service,
    authorizesItself: true,
    answer(name, members, sender) {
      if (!Object.hasOwn(operations, name)) throw unsupported(name);
      const { identity: caller, now } = sender!;
      if (service === "iam" && caller.session !== undefined && caller.roleArn === undefined) {
        // As on AWS, where the credentials of GetSessionToken need MFA for IAM.
        throw new DynamoDbException("UnrecognizedClientException",
          "The security token included in the request is invalid");
      }
      return accountStore.run((changes) => operations[name]!({
        ...changes, caller, now, input: new Input(members), random: random.forSecrets(),
        authorize: (resource, { action = `${service}:${name}`, keys, guard } = {}) =>
          authorizer.require(sender!, { action, resource, keys }, guard),
      }) ?? {}, { mayBeOld: service === "sts" });
    },
  };
}

export function unsupported(operation: string): DynamoDbException {
  return new DynamoDbException("UnknownOperationException", `${operation}: not supported by this version of Azimuth`);
}

function readQuery(service: string, version: string): AwsService["read"] {
  const api = { version, namespace: `https://${service}.amazonaws.com/doc/${version}/` };
  return (request) => {
    const call = queryCall(request, api);
    return call && {
      ...call,
      refuse({ type, message, status: usual }) {
        const [code, status] = queryErrors[type] ?? [type, usual];
        return call.refuse(new DynamoDbException(code, message, status));
      },
    };
  };
}
