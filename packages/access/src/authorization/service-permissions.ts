// Evaluates a service's permission rule for one call.
import { onResources } from "@azimuth/aws-protocol/aws-service.ts";
import type { NamedCall } from "@azimuth/aws-protocol/service-request.ts";
import { namespaceOf } from "@azimuth/model/aws-apis.ts";
import type { ParseContext } from "@azimuth/operations/operation.ts";
import { objectIn, type Need } from "@azimuth/operations/permissions/need.ts";

/** Returns the permissions to check before the call runs; none if the service checks them itself. */
export function servicePermissions({ service, operation, input }: NamedCall, tables: ParseContext): readonly Need[] {
  const { api, permissions } = service;
  if (permissions === "self") return [];
  const action = `${namespaceOf(api)}:${operation}`;
  return permissions?.({ operation, action, input: objectIn(input) }, tables) ?? onResources(action, []);
}
