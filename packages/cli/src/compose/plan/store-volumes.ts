// A drill repeats writes and deletions, and kills the project's stores. A store such as PostgreSQL therefore starts
// with empty volumes of its own, as the cluster does, and the user's volumes and folders keep their data.
import { isJson } from "@azimuth/harness/data/item.ts";
import { knownImageOf } from "../project/known-programs.ts";
import type { UserService } from "../project/read-project.ts";
import { listOf, splitAtColons, type ServiceDefinition } from "../project/service-fields.ts";
import { isStore } from "../propose-placement.ts";
import type { OverrideRequest } from "./planned-service.ts";

interface Mount {
  readonly source: string;
  readonly target: string;
  /** The name of the empty volume that can take its place. */
  readonly substitute: string;
  readonly isReadOnly: boolean;
}

/** Any other folder may have a store's settings or its init scripts. */
const dataFolder = /^\/(data(\/db)?|(var\/lib|bitnami)\/\w+(\/data|\/\d+\/docker)?)\/?$/;

/**
 * Outside the data directory, it leaves out a volume that another running service mounts, because that one may fill it
 * or need its socket. A backup service keeps the user's own data, and so saves none of a drill's.
 */
export function replacedVolumesOf(request: OverrideRequest, service: UserService): readonly Mount[] {
  const { active, programs, emulator } = request;
  const kind = programs.find((each) => each.service === service)?.kind;
  const hasData = kind === "tcp" || kind === "direct" ? knownImageOf(service) !== undefined : isStore(service, active);
  if (!hasData || service === emulator?.service) return [];
  const shared = active.filter((each) => each !== service).flatMap(dataMountsOf);
  return dataMountsOf(service).filter(
    ({ source, target, isReadOnly }) =>
      !isReadOnly && (dataFolder.test(target) || shared.every((each) => each.source !== source)),
  );
}

/** Returns the fields to merge into the service. Compose replaces a mount by its target. */
export function storeVolumesOf(request: OverrideRequest, service: UserService): ServiceDefinition {
  const volumes = replacedVolumesOf(request, service).map(({ substitute, target }) => `${substitute}:${target}`);
  return volumes.length > 0 ? { volumes } : {};
}

/** Returns the named volumes, and the folders that are mounted where a store keeps its data. */
function dataMountsOf({ name, fields }: UserService): readonly Mount[] {
  return listOf(fields["volumes"]).flatMap((entry) => {
    const [source, target, modes] = (
      isJson(entry)
        ? [entry["source"] ?? "", entry["target"], entry["read_only"] ? "ro" : ""]
        : splitAtColons(String(entry))
    ).map(String);
    if (!source || target === undefined) return [];
    // A single letter is a drive of Windows.
    const isNamed = /^[a-z\d][\w.-]+$/i.test(source);
    const substitute = `azimuth-own-${isNamed ? source : `${name}${target.replaceAll("/", "-")}`}`;
    const isReadOnly = /\bro\b/.test(modes ?? "");
    return isNamed || dataFolder.test(target) ? [{ source, target, substitute, isReadOnly }] : [];
  });
}
