// Finds the files of the functions and destinations that a start names. Relative paths begin where it was typed.
import { existsSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { isAddress } from "@azimuth/consumers/functions/function-flags.ts";
import { ClusterError } from "../start-failure.ts";
import type { StartRequest } from "../start-flags.ts";

type Named = Pick<StartRequest, "functions" | "destinations">;

/** Functions and destinations with the whole paths of their files; throws when one of them cannot be there. */
export function findTargets({ functions, destinations }: Named, within: string): Named {
  const found = (targets: StartRequest["functions"], isNeeded: boolean): StartRequest["functions"] =>
    targets && new Map(Array.from(targets, ([name, target]) => {
      if (isAddress(target)) return [name, target];
      const file = resolve(within, target);
      const folder = isNeeded ? file : dirname(file);
      if (!existsSync(folder)) throw new ClusterError(`${name}=${target}: there is no ${folder}.`);
      return [name, file];
    }));
  return { functions: found(functions, true), destinations: found(destinations, false) };
}
