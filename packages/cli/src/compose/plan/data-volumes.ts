// A drill repeats writes and deletions, and kills the project's programs. The application, a store such as PostgreSQL
// and an emulator therefore start with empty volumes of their own, as the cluster does, and the user's keep their data.
// Docker fills such a volume from the image, as in the project's first start. A mount that the project may need in
// order to start stays, and the command names it.
import { isJson } from "@azimuth/harness/data/item.ts";
import { knownImageOf } from "../project/known-programs.ts";
import type { UserService } from "../project/read-project.ts";
import { hasAddressOf } from "../project/service-facts.ts";
import { listOf, mappingOf, splitAtColons, type ServiceDefinition } from "../project/service-fields.ts";
import { isStore } from "../propose-placement.ts";
import type { OverrideRequest } from "./planned-service.ts";

interface Mount {
  readonly source: string;
  readonly target: string;
  /** The options of the short syntax, such as "ro". */
  readonly modes: readonly string[];
  /** Whether it is a named volume, rather than a folder or a file of the host. */
  readonly isNamed: boolean;
  /** Whether it mounts a folder within the volume, which an empty one would lack. */
  readonly hasSubpath: boolean;
}

/** Any other folder may have a store's settings or its init scripts. */
const dataFolder = /^\/(data(\/db)?|(var\/lib|bitnami)\/\w+(\/data|\/\d+\/docker)?|tmp\/localstack(\/data)?)\/?$/;
/** A folder of packages, builds or downloads, which the user may have filled by hand. */
const packageFolder = new RegExp(
  String.raw`/(node_modules|vendor|(site-)?packages|deps|gems|go|target|_?build|dist|models|\.?(venv|bundle|cache)|` +
    String.raw`\.(m2|gradle|ivy2|nuget|npm|yarn|pnpm-store|next|ollama)|\.?(cargo|composer))(/|$)`,
);
/** A place of sockets, settings or init scripts. */
const settingsFolder = /^\/((var\/)?run|etc|docker-entrypoint[^/]*)(\/|$)|\/\.aws(\/|$)/;

/** Returns the fields to merge into the service. Compose replaces a mount by its target. */
export function dataVolumesOf(request: OverrideRequest, service: UserService): { readonly volumes?: string[] } {
  const volumes = replacedMountsOf(request, service).map(({ source, target, modes, isNamed }) => {
    const name = isNamed ? source : `${service.name}${target.replaceAll("/", "-")}`;
    return `azimuth-own-${name}:${target}${modes.length > 0 ? `:${modes.join(",")}` : ""}`;
  });
  return volumes.length > 0 ? { volumes } : {};
}

/**
 * All services that mount a volume of the application share its replacement, even those of an inactive profile. That
 * of a store goes only to the drilled services, so a backup service keeps the user's data and saves none of a drill's.
 */
export function replacedMountsOf(request: OverrideRequest, service: UserService): readonly Mount[] {
  const drilled = drilledServicesOf(request);
  const owners = drilled.filter((each) => drilled.includes(service) || !isKnownStore(request, each));
  const shared = owners.flatMap((each) => dataMountsOf(request, each)).filter(({ isNamed }) => isNamed);
  const own = drilled.includes(service) ? dataMountsOf(request, service) : [];
  return mountsOf(service).filter(
    ({ source, target }) => shared.some((each) => each.source === source) || own.some((each) => each.target === target),
  );
}

/** Returns the user's own volumes and folders that a drill can still change through the service. */
export function exposedMountsOf(request: OverrideRequest, service: UserService): readonly Mount[] {
  if (!drilledServicesOf(request).includes(service)) return [];
  const replaced = replacedMountsOf(request, service).map(({ target }) => target);
  return writableMountsOf(service).filter(({ target }) => !replaced.includes(target) && !settingsFolder.test(target));
}

/** Returns the services that a drill's requests may reach. An emulator of DynamoDB alone no longer runs. */
function drilledServicesOf({ project, active, programs, emulator }: OverrideRequest): readonly UserService[] {
  return [...project.services.values()].filter((service) =>
    service === emulator?.service
      ? emulator.servesOthers
      : active.includes(service) &&
        (isStore(service, active) ||
          programs.some((program) => program.service === service || hasAddressOf(program.service, service))),
  );
}

function isKnownStore({ active, programs, emulator }: OverrideRequest, service: UserService): boolean {
  if (service === emulator?.service) return true;
  const kind = programs.find((each) => each.service === service)?.kind;
  return kind === "tcp" || kind === "direct" ? knownImageOf(service) !== undefined : isStore(service, active);
}

/** Returns the mounts in which a drilled service keeps its data, and which can be empty. */
function dataMountsOf(request: OverrideRequest, service: UserService): readonly Mount[] {
  const { project, active } = request;
  if (isKnownStore(request, service)) {
    // Outside the data directory, another running service may fill the volume or need its socket.
    const shared = active.filter((each) => each !== service).flatMap(mountsOf);
    return writableMountsOf(service).filter(
      ({ source, target, isNamed }) =>
        dataFolder.test(target) || (isNamed && shared.every((each) => each.source !== source)),
    );
  }
  const partial = [...project.services.values()].flatMap(mountsOf).filter(({ hasSubpath }) => hasSubpath);
  return writableMountsOf(service).filter(
    ({ source, target, isNamed }) =>
      isNamed &&
      !packageFolder.test(target) &&
      !settingsFolder.test(target) &&
      !project.externalVolumes.has(source) &&
      partial.every((each) => each.source !== source),
  );
}

function writableMountsOf(service: UserService): readonly Mount[] {
  return mountsOf(service).filter(({ modes }) => !modes.includes("ro"));
}

/** Leaves out anonymous volumes, which belong to one container. */
function mountsOf({ fields }: UserService): readonly Mount[] {
  return listOf(fields["volumes"]).flatMap((entry) => {
    const options: ServiceDefinition = isJson(entry) ? mappingOf(entry["volume"]) : {};
    const [source, target, modes = ""] = (
      isJson(entry)
        ? [
            entry["source"] ?? "",
            entry["target"],
            `${entry["read_only"] ? "ro" : ""},${options["nocopy"] ? "nocopy" : ""}`,
          ]
        : splitAtColons(String(entry))
    ).map(String);
    if (!source || target === undefined) return [];
    // A single letter is a drive of Windows.
    const isNamed = /^[a-z\d][\w.-]+$/i.test(source);
    const kept = modes.split(",").filter((mode) => /^(ro|z|nocopy)$/.test(mode));
    return [{ source, target, modes: kept, isNamed, hasSubpath: "subpath" in options }];
  });
}
