// The SDKs under test. Each has the same program in programs/, which puts one item into the table Orders with the SDK's
// default retries. It takes three arguments:
//   MODE      `right` fails if the write fails; `wrong` swallows the error
//   ENDPOINT  the endpoint to set in code, unless it is empty
//   PROFILE   the profile to name in code, unless it is empty
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { maven, pipInstall, succeed, type Tool } from "./tools.ts";

export interface Sdk {
  /** The name of its rows in docs/reference/sdks.md. */
  readonly name: string;
  readonly tools: readonly Tool[];
  /** Downloads and compiles what the program needs, and returns the SDK's version. */
  build(): Promise<string>;
  command(home: string): readonly string[];
}

export const programs = join(import.meta.dirname, "programs");
const javascript = join(programs, "javascript");
const go = join(programs, "go");
const java = join(programs, "java");
const python = join(programs, "python");

export const installJavaScript = buildOnce(javascript, [
  "npm",
  "install",
  "--no-save",
  "--ignore-scripts",
  "--no-audit",
  "--prefer-offline",
]);
export const installPython = buildOnce(python, ["sh", "-c", pipInstall]);
export const buildJava = buildOnce(java, [
  ...maven,
  "compile",
  "dependency:build-classpath",
  "-Dmdep.outputFile=target/libraries",
]);

export const sdks: readonly Sdk[] = [
  goSdk("Go v1", "v1", "github.com/aws/aws-sdk-go"),
  goSdk("Go v2", "v2", "github.com/aws/aws-sdk-go-v2/service/dynamodb"),
  javaSdk("Java v1", "V1", "aws-java-sdk-dynamodb"),
  javaSdk("Java v2", "V2", "dynamodb"),
  javaSdk("Java v2, asynchronous", "V2Async", "dynamodb"),
  {
    name: "JavaScript v2",
    tools: ["npm"],
    async build() {
      await installJavaScript();
      return npmVersion("aws-sdk");
    },
    command: () => [process.execPath, join(javascript, "v2.mjs")],
  },
  {
    name: "JavaScript v3",
    tools: [],
    build: async () => npmVersion("@aws-sdk/client-dynamodb"),
    command: () => [process.execPath, join(javascript, "v3.mjs")],
  },
  {
    name: "boto3",
    tools: ["python3 with venv"],
    async build() {
      await installPython();
      return succeed(["target/bin/python", "-c", "import boto3; print(boto3.__version__)"], { cwd: python });
    },
    command: () => [join(python, "target/bin/python"), join(python, "put_order.py")],
  },
];

/** Several test files build in the same folder, so the command locks it, and must leave a finished build unchanged. */
function buildOnce(cwd: string, command: readonly string[]): () => Promise<string> {
  let build: Promise<string> | undefined;
  return () => (build ??= succeed([...(process.platform === "linux" ? ["flock", "."] : []), ...command], { cwd }));
}

function goSdk(name: string, folder: string, module: string): Sdk {
  return {
    name,
    tools: ["Go"],
    async build() {
      await succeed(["go", "build", "-o", `target/${folder}`, `./${folder}`], { cwd: go });
      return (await succeed(["go", "list", "-m", "-f", "{{.Version}}", module], { cwd: go })).replace(/^v/, "");
    },
    command: () => [join(go, "target", folder)],
  };
}

function javaSdk(name: string, className: string, artifact: string): Sdk {
  const libraries = (): string => readFileSync(join(java, "target/libraries"), "utf8");
  return {
    name,
    tools: ["Maven"],
    async build() {
      await buildJava();
      return new RegExp(`/${artifact}-([\\d.]+)\\.jar`).exec(libraries())?.[1] ?? "unknown";
    },
    // Java takes the home directory from the user database, not from HOME.
    command: (home) => [
      "java",
      "-XX:TieredStopAtLevel=1",
      "-XX:+UseSerialGC",
      `-Duser.home=${home}`,
      "-classpath",
      `${join(java, "target/classes")}:${libraries()}`,
      `orders.${className}`,
    ],
  };
}

function npmVersion(name: string): string {
  return (createRequire(join(javascript, "package.json"))(`${name}/package.json`) as { version: string }).version;
}
