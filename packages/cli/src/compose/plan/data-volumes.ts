// A drill repeats writes and deletions, and kills the project's programs. The application, a store such as PostgreSQL
// and an emulator therefore start with empty volumes of their own, as the cluster does, and the user's keep their data.
// Docker fills such a volume from the image, as in the project's first start. A mount that the project may need in
// order to start stays, and the command names it.
import { isJson } from "@azimuth/harness/data/item.ts";
import { knownImageOf } from "../project/known-programs.ts";
import type { Project, UserService } from "../project/read-project.ts";
import { hasAddressOf } from "../project/service-facts.ts";
import {
  commandOf,
  conditionsOf,
  listOf,
  mappingOf,
  splitAtColons,
  type ServiceDefinition,
} from "../project/service-fields.ts";
import { isStore } from "../propose-placement.ts";
import type { OverrideRequest } from "./planned-service.ts";

interface Mount {
  /** The service that declares it, from which others may inherit it with `volumes_from`. */
  readonly owner: UserService;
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
const dataFolder = new RegExp(
  String.raw`^/(data(/db)?|(var/lib|bitnami)/\w+(/data(/pgdata)?|/mnesia|/\d+/docker)?|usr/share/\w+/data|` +
    String.raw`tmp/localstack(/data)?)/?$`,
);
/** A folder of packages, which the user may have filled by hand, and can install again. */
const packageFolder = new RegExp(
  String.raw`/(node_modules|vendor|site-packages|gems|go/pkg|\.?(venv|bundle|cache|cargo|composer)|` +
    String.raw`\.(m2|gradle|ivy2|nuget|npm|yarn|pnpm-store|next))(/|$)`,
);
/** A folder that usually has builds, downloads or settings, but may have data. */
const ambiguousFolder = /^\/etc(\/|$)|\/(packages|deps|go|target|_?build|dist|models|\.ollama)(\/|$)/;
/** A place of sockets, init scripts or credentials. */
const startupFolder = /^\/((var\/)?run|docker-entrypoint[^/]*)(\/|$)|\/\.aws(\/|$)/;
/** A host's file of code or settings, or its folder of settings. A file such as app.sqlite or db.json may be data. */
const hostSettings =
  /\/package(-lock)?\.json$|\.(toml|co?nf|ini|env|lock|properties|[cm]?[jt]s|py|rb|sh)$|^\/etc\/(?!.*data)/;

/** Returns the fields to merge into the service. A mount replaces the service's own or inherited one by its target. */
export function dataVolumesOf(request: OverrideRequest, service: UserService): { readonly volumes?: string[] } {
  const volumes = replacedMountsOf(request, service).map(
    ({ replacement, target, modes }) => `${replacement}:${target}${modes.length > 0 ? `:${modes.join(",")}` : ""}`,
  );
  return volumes.length > 0 ? { volumes } : {};
}

/**
 * Returns the mounts that get an empty volume. All services that mount a volume of the application share its
 * replacement. That of a store goes to the drilled services and the setup jobs, so a backup service keeps the user's
 * data. A service that inherits a mount gets what its owner gets.
 */
export function replacedMountsOf(
  request: OverrideRequest,
  service: UserService,
): readonly (Mount & { readonly replacement: string })[] {
  const drilled = drilledServicesOf(request);
  const awaited = awaitedServicesOf(request.project, drilled);
  const emptied = drilled.flatMap((user) => dataMountsOf(request, user).map((data) => ({ user, data })));
  return mountsOf(request.project, service).flatMap((mount) => {
    const found = emptied.find(({ user, data }) => {
      if (data.source !== mount.source) return false;
      if (data.owner === mount.owner && data.target === mount.target) return true;
      // A drilled service may have its code in a folder that a store also mounts.
      if (drilled.includes(service)) return data.isNamed;
      const isSetupJob = (each: UserService): boolean =>
        awaited.has(each) || (listOf(each.fields["profiles"]).length > 0 && !mount.modes.includes("ro"));
      return !isKnownStore(request, user) || [service, mount.owner].some(isSetupJob);
    });
    if (found === undefined) return [];
    const { owner, source, target, isNamed } = found.data;
    return [{ ...mount, replacement: `azimuth-own-${isNamed ? source : owner.name + target.replaceAll("/", "-")}` }];
  });
}

/** Returns the user's own volumes and folders of data that a drill can still change through the service. */
export function exposedMountsOf(request: OverrideRequest, service: UserService): readonly Mount[] {
  const replaced = replacedMountsOf(request, service).map(({ target }) => target);
  // A backup service that shares a replacement saves a drill's data.
  if (replaced.length === 0 && !drilledServicesOf(request).includes(service)) return [];
  return writableMountsOf(request.project, service).filter(
    ({ target, isNamed }) =>
      !replaced.includes(target) &&
      ![packageFolder, startupFolder].some((folder) => folder.test(target)) &&
      (isNamed || !hostSettings.test(target)),
  );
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

/** Returns the services with the jobs that must complete before they start, even indirectly. */
function awaitedServicesOf(project: Project, services: readonly UserService[]): ReadonlySet<UserService> {
  const awaited = new Set(services);
  for (const { fields } of awaited) {
    for (const [name, condition] of conditionsOf(fields)) {
      const job = project.services.get(name);
      if (job !== undefined && condition === "service_completed_successfully") awaited.add(job);
    }
  }
  return awaited;
}

function isKnownStore({ active, programs, emulator }: OverrideRequest, service: UserService): boolean {
  if (service === emulator?.service) return true;
  const kind = programs.find((each) => each.service === service)?.kind;
  return kind === "tcp" || kind === "direct" ? knownImageOf(service) !== undefined : isStore(service, active);
}

/** Returns the mounts in which a drilled service keeps its data, and which can be empty. */
function dataMountsOf(request: OverrideRequest, service: UserService): readonly Mount[] {
  const { project, active } = request;
  const isStoring = isKnownStore(request, service);
  const allMountsOf = (services: readonly UserService[]) => services.flatMap((each) => mountsOf(project, each));
  // Outside a store's data directory, another running service may fill the volume or need its socket.
  const needed = isStoring
    ? allMountsOf(active).filter(
        ({ owner, target }) => owner !== service || target.startsWith("/etc/") || startupFolder.test(target),
      )
    : allMountsOf([...project.services.values()]).filter(
        ({ target, hasSubpath }) =>
          hasSubpath || [packageFolder, ambiguousFolder, startupFolder].some((folder) => folder.test(target)),
      );
  return writableMountsOf(project, service).filter(({ source, target, isNamed }) => {
    if (isStoring && inputFilesOf(service).some((file) => isWithin(file, target))) return false;
    if (isStoring && (dataFolder.test(target) || isWithin(service.environment["PGDATA"], target))) return true;
    return isNamed && !project.externalVolumes.has(source) && needed.every((each) => each.source !== source);
  });
}

/** Returns the files that the command names, except those that a store creates. */
function inputFilesOf({ fields }: UserService): readonly string[] {
  return commandOf(fields)
    .split(/[\s="';]+/)
    .filter((word) => /^\/.*\.(?!(log|pid|sock|db)$)[a-z]+$/.test(word));
}

function isWithin(path: string | undefined, folder: string): boolean {
  return path !== undefined && folder !== "" && `${path}/`.startsWith(folder.replace(/\/?$/, "/"));
}

function writableMountsOf(project: Project, service: UserService): readonly Mount[] {
  return mountsOf(project, service).filter(({ modes }) => !modes.includes("ro"));
}

/** Returns the service's own mounts, and those of `volumes_from` at other targets. `visited` ends a cycle. */
function mountsOf(project: Project, service: UserService, visited: readonly UserService[] = []): readonly Mount[] {
  if (visited.includes(service)) return [];
  const inherited = listOf(service.fields["volumes_from"]).flatMap((entry): readonly Mount[] => {
    const [name = "", ...rest] = String(entry).split(":");
    const from = project.services.get(name);
    // The mounts of a container outside the project are unknown, so a warning can only name the container.
    const mounts: readonly Mount[] =
      from === undefined
        ? [
            {
              owner: service,
              source: `the volumes of ${rest[0] ?? name}`,
              target: "",
              modes: [],
              isNamed: false,
              hasSubpath: false,
            },
          ]
        : mountsOf(project, from, [...visited, service]);
    return rest.includes("ro") ? mounts.map((mount) => ({ ...mount, modes: ["ro"] })) : mounts;
  });
  const all = [...inherited, ...ownMountsOf(service)];
  return [...new Map(all.map((mount) => [mount.target.replace(/\/$/, "") || mount.source, mount])).values()];
}

/** Leaves out anonymous volumes, which belong to one container. */
function ownMountsOf(owner: UserService): readonly Mount[] {
  return listOf(owner.fields["volumes"]).flatMap((entry) => {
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
    if (!source || target === undefined || (isJson(entry) && entry["type"] === "image")) return [];
    // A single letter is a drive of Windows.
    const isNamed = isJson(entry) ? entry["type"] === "volume" : /^[a-z\d][\w.-]+$/i.test(source);
    const kept = modes.split(",").filter((mode) => /^(ro|z|nocopy)$/.test(mode));
    return [{ owner, source, target, modes: kept, isNamed, hasSubpath: "subpath" in options }];
  });
}
