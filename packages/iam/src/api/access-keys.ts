// IAM's operations on the access keys of users. A secret is returned only once, when its key is created.
import type { AccessKey, User } from "../account/records.ts";
import { checkQuota, newId, newSecret, awsError, type Call, type Operations } from "./call.ts";
import { namedIdentity, namedOrCallingUser } from "./entities.ts";

export const accessKeyOperations: Operations = {
  CreateAccessKey(call) {
    const { random, now: createdAt } = call;
    const user = namedOrCallingUser(call);
    checkQuota("AccessKeysPerUser", user.keys.length + 1);
    const key: AccessKey = { id: newId(random, "AKIA"), secret: newSecret(random), status: "Active", createdAt };
    call.put({ ...user, keys: [...user.keys, key] });
    return { AccessKey: { ...describeKey(user, key), SecretAccessKey: key.secret } };
  },
  ListAccessKeys(call) {
    const user = namedOrCallingUser(call);
    return { AccessKeyMetadata: user.keys.map((key) => describeKey(user, key)), IsTruncated: false };
  },
  GetAccessKeyLastUsed(call) {
    const id = call.input.text("AccessKeyId");
    const found = call.account.key(id);
    if (found === undefined) {
      call.authorize("*");
      throw noSuchKey(id);
    }
    const { name } = namedIdentity(call, "user", { name: found.user.name });
    const { at, service = "N/A", region = "N/A" } = found.key.lastUse ?? {};
    const LastUsedDate = at === undefined ? undefined : new Date(at);
    return { UserName: name, AccessKeyLastUsed: { LastUsedDate, ServiceName: service, Region: region } };
  },
  UpdateAccessKey: (call) =>
    replaceKey(call, (key) => [{ ...key, status: call.input.choice("Status", ["Active", "Inactive"]) }]),
  DeleteAccessKey: (call) => replaceKey(call, () => []),
};

function describeKey({ name }: User, { id, status, createdAt }: AccessKey): object {
  return { UserName: name, AccessKeyId: id, Status: status, CreateDate: new Date(createdAt) };
}

function replaceKey(call: Call, replace: (key: AccessKey) => readonly AccessKey[]): void {
  const user = namedOrCallingUser(call);
  const id = call.input.text("AccessKeyId");
  if (user.keys.every((key) => key.id !== id)) throw noSuchKey(id);
  call.put({ ...user, keys: user.keys.flatMap((key) => (key.id === id ? replace(key) : key)) });
}

function noSuchKey(id: string): Error {
  return awsError("NoSuchEntity", `The Access Key with id ${id} cannot be found.`);
}
