// Runs `azimuth compose`: checks the request against the user's project, writes the override file and the placement,
// and says what it has chosen and what to run next.
import { basename, dirname, join, relative, resolve } from "node:path";
import { parseMessage } from "@azimuth/drills/spec/file/request-fields.ts";
import {
  checkOutput,
  entryAt,
  OutputError,
  writeOutput,
  type Output,
} from "@azimuth/foundation/disk/real-own-files.ts";
import { fileBytesMax } from "@azimuth/foundation/real-input-file.ts";
import { shellWord } from "@azimuth/harness/programs/program.ts";
import { readTableFiles } from "@azimuth/harness/tables/real-table-files.ts";
import { TemplateError } from "@azimuth/harness/templates/template-error.ts";
import { stringify } from "yaml";
import { CommandError } from "../command-error.ts";
import type { ServiceOptions } from "../commands/service-flags.ts";
import type { CommandContext } from "../context.ts";
import { checkServiceOptions, isReading } from "../drills/service-options.ts";
import { choicesOf, sizeText, warningsOf } from "./compose-messages.ts";
import { placeServices, type PlacementRequest } from "./place-services.ts";
import { placementText, readEditedPlacement } from "./placement-file.ts";
import { readOwnServices, type OwnService } from "./plan/cluster-services.ts";
import { overrideText } from "./plan/override-text.ts";
import { planOverride } from "./plan/plan-override.ts";
import type { OverrideRequest, PlannedService } from "./plan/planned-service.ts";
import { asEmulator, findEmulator, type Emulator } from "./project/find-emulator.ts";
import { readOptional } from "./project/optional-file.ts";
import { readProject, slashed, type Project, type UserService } from "./project/read-project.ts";
import { listOf, portsOf } from "./project/service-fields.ts";
import { withoutIncludedSecrets } from "./included-secrets.ts";
import { asLiteral } from "./project/variables.ts";

export interface ComposeCommand
  extends ServiceOptions, Pick<OverrideRequest, "env" | "isSingleProcess">, Pick<PlacementRequest, "port" | "zones"> {
  readonly name: string;
  readonly files: readonly string[];
  readonly envFiles: readonly string[];
  readonly profiles: readonly string[];
  readonly output: string | undefined;
  readonly force: boolean;
  readonly replace: string | undefined;
  readonly tables: readonly string[];
  readonly parameters: Readonly<Record<string, string>>;
}

const outputName = "compose.azimuth.yaml";

export async function writeOverride(context: CommandContext, command: ComposeCommand): Promise<void> {
  const {
    invocation: { folder },
    environment,
    print,
    warn,
  } = context;
  const { files: given, envFiles } = command;
  const project = readProject(folder, {
    given,
    envFiles,
    environment,
    output: resolve(folder, command.output ?? outputName),
  });
  const output = resolve(folder, command.output ?? join(project.folder, outputName));
  const written = slashed(relative(folder, output));
  const own = project.files.find((file) => resolve(folder, file) === output);
  if (own !== undefined) throw new CommandError(`--output must not be ${own} itself.`);
  const replaces = command.force ? "anything" : "nothing";
  const override: Output = { path: output, replaces, shown: written, remedy: "--force replaces it" };
  checkOutput(override);
  checkServiceOptions(command);
  const { front, emulator, active, profiles } = findRoles(project, command);
  const file = slashed(join(dirname(written), basename(written).replace(/(\.ya?ml)?$/, ".zones.yaml")));
  const text = readOptional(resolve(folder, file), fileBytesMax.zones);
  const edited = readEditedPlacement(text, file);
  const proposal = edited === undefined ? placementOutput(resolve(folder, file), file) : undefined;
  const others = active.filter((each) => each !== front && each !== emulator?.service);
  const placement = placeServices(project, { ...command, front, active, others, emulator, edited, file, text });
  const compose = [
    "docker compose",
    ...[...project.files, written].map((each) => `-f ${shellWord(each)}`),
    ...envFiles.map((each) => `--env-file ${shellWord(each)}`),
    ...profiles.map((profile) => `--profile ${shellWord(profile)}`),
  ].join(" ");
  const ownServices = readOwnServices();
  const request: OverrideRequest = {
    ...command,
    project,
    active,
    emulator,
    programs: placement.programs,
    command: `${compose} run --rm azimuth`,
    definition: `${placement.definition}${trafficOf(command)}`,
    own: (name) => ownServices[name] as OwnService,
    tableFlags: await tableFlagsOf(context, command, project.folder),
    ...freePortsOf(project, emulator),
  };
  const [planned, needed] = withoutIncludedSecrets(planOverride(request), project);
  checkNames(request, planned);
  const next = [`${compose} up -d --build`, `${request.command} drill all`].map((line) => `  ${line}\n`).join("");
  // Without the override file, Compose would not know the instances, and would leave them running.
  const stop = `To stop all its containers:\n  ${compose} down\n`;
  const header =
    `This file runs ${front.name} of ${basename(project.files[0] ?? "")} in three zones. ` +
    `\`azimuth compose\` wrote it, and you may edit it.\n\n${next}\n${stop.trimEnd()}`;
  write(override, overrideText(header, planned));
  if (proposal !== undefined) write(proposal, placementText(placement.proposalByName));
  const choices = choicesOf(request, placement)
    .map((line) => `  ${line}\n`)
    .join("");
  const source =
    edited === undefined
      ? `To change these places, edit ${file} and repeat this command with --force.`
      : `These places follow your changes in ${file}; delete it for a new proposal.`;
  print(`Wrote ${written}.\n${choices}${source}\n${sizeText(request, planned)}\n\nNext:\n${next}\n${stop}`);
  for (const each of [...needed, ...warningsOf(request, { hasTraffic: command.requests !== undefined })]) warn(each);
}

/** The services that the command names activate their profiles, as they do on Compose's command line. */
function findRoles(project: Project, { name, replace, zones, profiles: given }: ComposeCommand) {
  const all = [...project.services.values()];
  const front = serviceNamed(project, name);
  const listed = given.length > 0 ? given : (project.variables["COMPOSE_PROFILES"]?.split(",") ?? []);
  const profiles = listed.map((profile) => profile.trim()).filter(Boolean);
  const profilesOf = ({ fields }: UserService): readonly string[] => listOf(fields["profiles"]).map(String);
  const isActive = (service: UserService): boolean =>
    profilesOf(service).length === 0 ||
    profiles.some((profile) => profile === "*" || profilesOf(service).includes(profile));
  for (const service of [front, ...zones.map((each) => serviceNamed(project, each.name))]) {
    if (!isActive(service)) profiles.push(...profilesOf(service).slice(0, 1));
  }
  const candidates = all.filter((each) => each !== front);
  const emulator =
    replace === "none"
      ? undefined
      : replace !== undefined
        ? asEmulator(serviceNamed(project, replace), true)
        : (findEmulator(candidates.filter(isActive), all) ?? findEmulator(candidates, all));
  const names = [name, ...zones.map((each) => each.name), ...listOf(emulator?.name)];
  const twice = names.find((each, position) => names.indexOf(each) !== position);
  if (twice !== undefined) {
    throw new CommandError(`${String(twice)} can have only one role: the service, the emulator, or one --zone.`);
  }
  if (front.fields["network_mode"] !== undefined) {
    throw new CommandError(`${name} has a "network_mode", but each instance needs an address in a Compose network.`);
  }
  return { front, emulator, profiles, active: all.filter(isActive) };
}

function serviceNamed({ services, files }: Project, name: string): UserService {
  const service = services.get(name);
  if (service !== undefined) return service;
  throw new CommandError(`${files[0]} has no service ${name}; there are ${[...services.keys()].join(", ")}.`);
}

/** Returns the field `traffic` of a drill file. */
function trafficOf({ requests = [], verify, rate }: ComposeCommand): string {
  const entries = requests.map((send) =>
    verify === undefined || isReading(parseMessage(send)) ? send : { send, verify },
  );
  return requests.length === 0
    ? ""
    : asLiteral(stringify({ traffic: { rate: rate && Number(rate), requests: entries } }, { lineWidth: 0 }));
}

/** Reads the files now, so that an error does not wait for `up`. The endpoint has the project's folder at /work. */
async function tableFlagsOf(context: CommandContext, { tables, parameters }: ComposeCommand, project: string) {
  const paths = tables.map((file) => resolve(context.invocation.folder, file));
  const outside = paths.findIndex((path) => relative(project, path).startsWith(".."));
  if (outside !== -1) throw new CommandError(`--tables: ${tables[outside]} must be in the folder of the compose file.`);
  await readTableFiles(paths, { parameters, notify: context.warn }).catch((error: unknown) => {
    throw error instanceof TemplateError ? new CommandError(error.message) : error;
  });
  return [
    ...paths.map((path) => `--tables=/work/${relative(project, path).replaceAll("\\", "/")}`),
    ...Object.entries(parameters).map(([name, value]) => `--parameter=${name}=${value}`),
  ].map(asLiteral);
}

function freePortsOf({ services }: Project, emulator: Emulator | undefined) {
  const publishedBy = ({ fields }: UserService) =>
    listOf(fields["ports"])
      .map(portsOf)
      .map(({ target, published }) => {
        const [first = 0, last = first] = published?.split("-").map(Number) ?? [];
        return { target, first, last };
      });
  const taken = [...services.values()].flatMap(publishedBy);
  const free = (port: number): number =>
    taken.some(({ first, last }) => port >= first && port <= last) ? free(port + 10) : port;
  const own = emulator && publishedBy(emulator.service).find(({ target }) => target === emulator.port);
  return { endpointPort: own?.first || free(8000), consolePort: free(8080) };
}

function checkNames({ project: { services, files }, programs }: OverrideRequest, planned: readonly PlannedService[]) {
  const twice = planned.find((each, at) => planned.findIndex((other) => other.name === each.name) !== at)?.name;
  if (twice !== undefined) {
    const owner = programs.find(({ instances }) => instances.some(({ container }) => container === twice))?.service
      .name;
    const own = services.has(twice) ? twice : owner;
    throw new CommandError(`Azimuth needs the name ${twice} for another container: rename ${own} in ${files[0]}.`);
  }
  const taken = planned.find(({ name, existing }) => services.has(name) && existing === undefined)?.name;
  if (taken !== undefined) throw new CommandError(`${files[0]} has a service ${taken}, and Azimuth needs that name.`);
}

/** An existing file is an unedited placement, whose first line has the checksum of the rest. */
function placementOutput(path: string, shown: string): Output {
  const output: Output = { path, replaces: entryAt(path)?.isFile() ? "anything" : "nothing", shown };
  checkOutput(output);
  return output;
}

function write(output: Output, text: string): void {
  try {
    writeOutput(output, text);
  } catch (error) {
    if (!(error instanceof OutputError)) throw error;
    throw new CommandError(
      `${error.message} With \`docker run\`, add \`--user 0\`; the file then gets the owner of its folder.`,
    );
  }
}
