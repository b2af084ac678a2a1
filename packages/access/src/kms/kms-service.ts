// KMS on the cluster's endpoint. Its keys are records of the account, and its operations are in packages/iam.
import type { Envelopes } from "@azimuth/iam/kms/data-keys.ts";
import { kmsOperations } from "@azimuth/iam/kms/kms.ts";
import { accountService, type AccountServiceDeps } from "../iam/account-services.ts";
import type { AwsService } from "@azimuth/aws-protocol/aws-service.ts";
import { jsonCall } from "@azimuth/aws-protocol/json-call.ts";

export interface KmsDeps extends AccountServiceDeps {
  readonly region: string;
  readonly isEnforced: boolean;
  readonly envelopes?: Envelopes;
}

export function createKms(deps: KmsDeps): AwsService {
  const authorizer = deps.isEnforced ? deps.authorizer : { require() {} };
  return {
    ...accountService({ ...deps, authorizer }, "kms", kmsOperations(deps.region, deps.envelopes)),
    read: (request) => jsonCall(request, "TrentService"),
  };
}
