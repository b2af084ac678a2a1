// The guard builds the environment of a user's program, and keeps the program away from the real AWS
// (docs/reference/aws-guard.md). `run`, fault search, drills and the test helpers all use it. real-guard.ts implements
// this interface.
import type { ApplicationTarget } from "../environment/application-environment.ts";
import type { CommandLine, Environment } from "../programs/program.ts";
import type { DirectConnection } from "./outside-hosts.ts";

export type OpenGuard = (spec: GuardSpec) => Promise<Guard>;

/** What the user can choose. */
export interface ProgramOptions {
  /** Whether the user's credentials and AWS's hosts stay available. The default comes from AZIMUTH_ALLOW_AWS. */
  readonly allowAws?: boolean | undefined;
  /** More variables, such as `DYNAMO_URL={endpoint}`. */
  readonly env?: readonly string[] | undefined;
  /** A port of both loopback addresses that leads to the endpoint. */
  readonly port?: number | undefined;
  /** Whether the DynamoDB calls for every local endpoint go to the cluster (docs/reference/redirect.md). */
  readonly redirect?: boolean | undefined;
}

export interface GuardSpec extends ProgramOptions {
  readonly environment: Environment;
  readonly target: ApplicationTarget & { readonly controlUrl?: string | undefined };
  /** What will run, and where. `redirect` finds from it whether Go or the JVM needs a hook. */
  readonly programs?: { readonly commands: readonly CommandLine[]; readonly folder: string } | undefined;
  /** The caller's own variables. An undefined value removes one. */
  readonly variables?: Environment;
  /** Whether the services that the cluster lacks keep their endpoints, instead of getting the cluster's. */
  readonly keepsOtherEndpoints?: boolean;
  /** The folder in which the guard creates its own; by default the system's temporary folder. */
  readonly parentFolder?: string | undefined;
}

export interface Guard {
  /** The program's whole environment. */
  readonly environment: Environment;
  /** The same as changes to the given environment, with undefined for a variable to remove. */
  readonly changes: Environment;
  /** Sentences about the parts of the guard that cannot work here. */
  readonly warnings: readonly string[];
  /** Returns what has happened since the last call. */
  takeEvents(): GuardEvents;
  /** It is absent if AWS is allowed, which switches off all refusals. */
  readonly outside?: OutsideGuard | undefined;
  close(): Promise<void>;
}

/** The refusal of hosts outside the private networks, which is off at first (outside-hosts.ts). */
export interface OutsideGuard {
  refuse(isOn: boolean): void;
  /** Returns the hosts that were refused since the last call. */
  takeHosts(): readonly string[];
  /** It resolves if the program has a connection that cannot be refused. Its calls must then not be repeated. */
  readonly direct: Promise<DirectConnection>;
}

export interface GuardEvents {
  readonly refusedHosts: readonly string[];
  /** The loopback ports to which a Node or Python process tried to connect while nothing listened there. */
  readonly closedPorts: readonly number[];
  /** The redirected endpoints, as `host:port`, at which nothing answered as an emulator does. */
  readonly nonEmulators?: readonly string[];
}

/** The content of settings.json, which the hooks read from the folder in AZIMUTH_GUARD. */
export interface HookSettings {
  readonly folder: string;
  readonly allowAws: boolean;
  readonly allowedHosts: readonly string[];
  /** The variables that the guard has set. */
  readonly variables: Environment;
  /** The user's values of the variables for files and proxies, with null for none. A nested guard starts from these. */
  readonly replaced: Readonly<Record<string, string | null>>;
  /** The default paths of the AWS files, each with the generated file that SDKs read instead. */
  readonly generatedFiles: readonly (readonly [string, string])[];
  readonly prefixes: readonly Prefix[];
  /** The names of the proxy variables, if the user has no proxy. */
  readonly addedProxies: readonly string[];
}

/** An entry that a variable with a list, such as PYTHONPATH, must have. */
export interface Prefix {
  readonly name: string;
  readonly value: string;
  readonly separator: string;
}

/** The program cannot be started as requested. The message is meant for the user. */
export class GuardError extends Error {
  override readonly name = "GuardError";
}

export function allowsAws({ allowAws, environment }: Pick<GuardSpec, "allowAws" | "environment">): boolean {
  return allowAws ?? environment["AZIMUTH_ALLOW_AWS"] === "1";
}
