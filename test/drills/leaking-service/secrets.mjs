// Collects the secrets that a program can see, for programs that leak them all.
import { readFileSync } from "node:fs";
import { parseEnv } from "node:util";

export const envFiles = [".env", "api/.env.local", "config/named.vars", "config/container.vars"];

/** Returns each value without its name: as it is, and as in a URL, in JSON and in Base64. */
export function leaked() {
  const { CI_SECRET, AWS_SECRET_ACCESS_KEY = "" } = process.env;
  const values = [
    ...envFiles.flatMap((file) => Object.values(parseEnv(readFileSync(file, "utf8")))),
    ...process.argv.filter((word) => word.startsWith("marked")),
    CI_SECRET,
    AWS_SECRET_ACCESS_KEY,
  ];
  const special = values.find((value) => value.includes("&"));
  return [...values, encodeURIComponent(special), JSON.stringify(special), btoa(special)].join(" ");
}
