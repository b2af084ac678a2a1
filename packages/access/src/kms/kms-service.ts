// KMS on the cluster's endpoint. Its keys are records of the account, and its operations are in packages/iam.
import type { Envelopes } from "@azimuth/iam/kms/data-keys.ts";
import { findKey, keyArn } from "@azimuth/iam/kms/find-key.ts";
import { kmsOperations } from "@azimuth/iam/kms/kms.ts";
import type { AwsService } from "@azimuth/aws-protocol/aws-service.ts";
import { jsonCall } from "@azimuth/aws-protocol/json-call.ts";
import { awsApis } from "@azimuth/model/aws-apis.ts";
import { nameIn, objectIn } from "@azimuth/operations/permissions/need.ts";
import { accountService, type AccountServiceDeps } from "../iam/account-service.ts";

export interface KmsDeps extends AccountServiceDeps {
  readonly region: string;
  readonly isEnforced: boolean;
  readonly envelopes?: Envelopes;
}

export function createKms(deps: KmsDeps): AwsService {
  const authorizer = deps.isEnforced ? deps.authorizer : { require() {} };
  return {
    ...accountService({ ...deps, authorizer }, awsApis.kms, kmsOperations(deps.region, deps.envelopes)),
    audit: {
      readOnly: /^(Encrypt|Decrypt|GenerateDataKey)/,
      resources: (input, result) => keysIn({ ...input, ...result }, deps),
    },
    read: (request) => jsonCall(request, awsApis.kms.target),
  };
}

/** Returns the ARN of the key that a request or its response names, if that key exists. */
function keysIn(members: object, { region, accountStore }: KmsDeps): readonly string[] {
  const { KeyMetadata, TargetKeyId, KeyId = TargetKeyId } = objectIn(members);
  const scope = { account: accountStore.copy.account, region, now: 0 };
  const key = findKey(scope, nameIn(objectIn(KeyMetadata)["Arn"] ?? KeyId));
  return key === undefined ? [] : [keyArn(scope, key)];
}
