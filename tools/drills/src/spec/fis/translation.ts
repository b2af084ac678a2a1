// The result of translating one action of an AWS Fault Injection Service template, and what the translators share.
import type { FaultSpec } from "@azimuth/faults/fault.ts";
import type { ServiceFault } from "@azimuth/zonal-service/instances/conditions.ts";
import type { DrillStep } from "../drill.ts";
import type { FisAction } from "./template.ts";

/** All texts are clauses, such as "its scope is s3". */
export type Translation =
  | Translated
  /** The action is known not to affect calls to DynamoDB. */
  | { readonly skipped: string }
  /** The action may affect them, but the template does not show how. */
  | { readonly untested: string };

export interface Translated extends Pick<DrillStep, "tableTags" | "tableNames" | "tableShare" | "preferredRegion"> {
  readonly faults: readonly (FaultSpec | ServiceFault)[];
  /** Whether the faults have no duration, as a restart has none. */
  readonly isInstant?: boolean;
  /** The length of the faults, if it is not that of the action. */
  readonly forMs?: number;
  /** A parameter that was not translated. The faults are injected, but the action counts as untested. */
  readonly unknownParameter?: string;
  /** The ways in which the faults differ from the action on AWS. */
  readonly differences?: readonly string[];
}

/** The experiment runs in the cluster's first region. */
export const experimentRegion = "region 1";
export const otherRegion = "region 2";
export const zoneCount = 3;
/** Every process receives the whole list of faults at each change. */
export const actionFaultsMax = 100;

/** Maps us-east-1a and use1-az1 to az-1, and so on. A region's fourth zone is az-1 again. */
export function zoneOf(name: string): string | undefined {
  const [, letter, number] = /^[a-z]{2}(?:-[a-z]+)+-\d+([a-z])$|^[a-z]+\d*-az([1-9]\d*)$/.exec(name) ?? [];
  if ((letter ?? number) === undefined) return undefined;
  const position = letter === undefined ? Number(number) - 1 : letter.charCodeAt(0) - "a".charCodeAt(0);
  return `az-${(position % zoneCount) + 1}`;
}

export function zonesOf(names: readonly string[] = []): readonly string[] {
  return [...new Set(names.flatMap((name) => zoneOf(name) ?? []))];
}

/**
 * Returns another of `names` that is a different zone on AWS, but the same one here. A name and an id are not compared,
 * because each account pairs them differently.
 */
export function zoneMergedWith(name: string, names: readonly string[]): string | undefined {
  const regionOf = (zone: string): string => zone.replace(/([a-z]|\d+)$/, "");
  return names.find((other) => other !== name && regionOf(other) === regionOf(name) && zoneOf(other) === zoneOf(name));
}

/** Describes the difference if a fault at the endpoint stands for an action on some of the application's machines. */
export function describeWidening({ target }: FisAction): readonly string[] {
  if (target === undefined) return [];
  const part =
    target.zones.length > 0
      ? `resources in ${target.zones.join(" and ")}`
      : target.share !== undefined
        ? "a sample of its resources"
        : "the resources of its target";
  return [`on AWS it affects ${part}, and here the whole application`];
}

/** Adds to the translation the first of the action's parameters that is not listed. It may change the effect. */
export function checkParameters(action: FisAction, known: readonly string[], translation: Translation): Translation {
  const unknownParameter = Object.keys(action.parameters).find((name) => name !== "duration" && !known.includes(name));
  return unknownParameter !== undefined && "faults" in translation ? { ...translation, unknownParameter } : translation;
}

/** A parameter with an unusable value, such as a placeholder. It makes its action untested, with this clause. */
export class ParameterError extends Error {}

export function numberOf({ parameters }: FisAction, parameter: string, otherwise: number): number {
  const text = parameters[parameter];
  if (text === undefined) return otherwise;
  if (/^\d+(\.\d+)?$/.test(text)) return Number(text);
  throw new ParameterError(`its "${parameter}" must be a number, not ${JSON.stringify(text)}`);
}
