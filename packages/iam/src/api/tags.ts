// IAM's operations on the tags of users, roles and managed policies. Keys that differ only in case are one key.
import type { Tags } from "../account/records.ts";
import { requestTagKeys } from "../policy/access-request.ts";
import { checkQuota, type Call, type Operations } from "./call.ts";
import { namedIdentity, namedPolicy, tagList, titles } from "./entities.ts";

export function tagOperations(kind: "user" | "role" | "policy"): Operations {
  const change = (call: Call, added: Tags, removed: readonly string[]): void => {
    const keys = requestTagKeys(added, removed);
    const entity = kind === "policy" ? namedPolicy(call, "change", keys) : namedIdentity(call, kind, { keys });
    const gone = [...Object.keys(added), ...removed].map((key) => key.toLowerCase());
    const kept = Object.entries(entity.tags).filter(([key]) => !gone.includes(key.toLowerCase()));
    const tags = { ...Object.fromEntries(kept), ...added };
    checkQuota("TagsPerEntity", Object.keys(tags).length);
    call.put({ ...entity, tags });
  };
  return {
    [`Tag${titles[kind]}`]: (call) => change(call, call.input.tags(), []),
    [`Untag${titles[kind]}`]: (call) => change(call, {}, call.input.texts("TagKeys", 50)),
    [`List${titles[kind]}Tags`](call) {
      const { tags } = kind === "policy" ? namedPolicy(call, "read") : namedIdentity(call, kind);
      return { Tags: tagList(tags), IsTruncated: false };
    },
  };
}
