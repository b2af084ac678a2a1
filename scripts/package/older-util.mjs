// node:util for the package on Node 18, whose util has no `parseEnv`. Elsewhere the native one is used.
import util from "node:util";

export * from "node:util";
// oxlint-disable-next-line import/no-default-export -- The module that this file replaces has one.
export default util;

const assignment = /^[ \t]*(?:export +)?([^\s#=]+)[ \t]*=[ \t]*(?:"([^"]*)"|'([^']*)'|`([^`]*)`|([^#\n]*))/gm;

export function olderParseEnv(text) {
  return Object.fromEntries(
    [...text.replaceAll("\r", "").matchAll(assignment)].map(([, name, double, single, back, plain]) => [
      name,
      double?.replaceAll("\\n", "\n") ?? single ?? back ?? plain.trim(),
    ]),
  );
}

export const parseEnv = util.parseEnv ?? olderParseEnv;
