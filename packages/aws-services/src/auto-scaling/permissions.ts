// The permissions that calls to Application Auto Scaling need.
import { onResources, type PermissionRule } from "@azimuth/aws-protocol/aws-service.ts";
import { keysOf } from "@azimuth/iam/policy/access-request.ts";
import { nameIn, need, tableTarget } from "@azimuth/operations/permissions/need.ts";

export const scalingPermissions: PermissionRule = ({ operation, action, input }, context) => {
  const { ServiceNamespace, ResourceARN, ResourceId } = input;
  const keys = keysOf([["application-autoscaling:service-namespace", nameIn(ServiceNamespace) || undefined]]);
  const arn = /^(TagResource|UntagResource|ListTagsForResource)$/.test(operation) ? nameIn(ResourceARN) : "";
  const own = onResources(action, arn === "" ? [] : [arn]).map((each) => ({ ...each, keys }));
  if (operation !== "RegisterScalableTarget" && operation !== "PutScalingPolicy") return own;
  // Auto scaling has no service role here, so the caller needs the permission to change the table.
  return [...own, need("dynamodb:UpdateTable", tableTarget(nameIn(ResourceId).split("/")[1], context))];
};
