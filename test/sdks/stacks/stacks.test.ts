// Checks the stacks of a drill's calls with the SDKs, servers and packaging that need a download.
import assert from "node:assert/strict";
import { join } from "node:path";
import { before, describe, test } from "node:test";
import { assertLines, runAsInstance } from "../../adapters/instance-run.ts";
import { maven, pipInstall, skipWithout, succeed } from "../tools.ts";

test(
  "the JavaScript SDK v2 keeps its retries, and it and Dynamoose have their lines",
  { skip: skipWithout("npm") },
  async () => {
    const cwd = join(import.meta.dirname, "javascript");
    await succeed(["npm", "install", "--ignore-scripts", "--no-audit", "--no-package-lock", "--prefer-offline"], {
      cwd,
    });
    // This SDK ignores the variable, except in a search.
    const { calls } = await runAsInstance(cwd, [process.execPath, "service.cjs"], { AWS_MAX_ATTEMPTS: "1" });
    assertLines(calls, cwd, "service.cjs", ["retried", "retried", "orm"]);
  },
);

describe("Python", { skip: skipWithout("python3 with venv") }, () => {
  const cwd = join(import.meta.dirname, "python");
  before(() => succeed(["sh", "-c", pipInstall], { cwd }));
  const uvicorn = "uvicorn service:asgi --fd FD --lifespan off";
  const asynchronous = ["awaited", "task", "thread", "executor", "anyio"];
  for (const [server, labels] of [
    ["gunicorn service:wsgi --bind fd://FD --timeout 0", ["retried", "retried", "orm"]],
    [`${uvicorn} --loop asyncio`, asynchronous],
    [`${uvicorn} --loop uvloop --workers 2 --timeout-worker-healthcheck 300`, asynchronous],
  ] as const) {
    test(`calls have only the project's lines under ${server}`, async () => {
      const { calls } = await runAsInstance(cwd, `target/bin/python serve_once.py target/bin/${server}`);
      assertLines(calls, cwd, "service.py", labels);
      assert.deepEqual(
        calls.flatMap(({ lines }) => lines.slice(1)),
        [],
      );
    });
  }
});

describe("the JVM", { skip: skipWithout("Maven") }, () => {
  const cwd = join(import.meta.dirname, "java");
  const variables = { JAVA_TOOL_OPTIONS: "-XX:TieredStopAtLevel=1" };
  before(async () => {
    await succeed([...maven, "compiler:compile", "jar:jar", "spring-boot:repackage"], { cwd });
    await succeed(["sh", "-c", "rm -rf BOOT-INF runtime && jar xf shop-1.jar BOOT-INF/lib"], {
      cwd: join(cwd, "target"),
    });
  });
  for (const command of ["java -jar target/shop-1.jar", "java -cp 'target/classes:target/BOOT-INF/lib/*' shop.Main"]) {
    test(`both SDKs have their lines under ${command}`, async () => {
      const { calls } = await runAsInstance(cwd, command, variables);
      assertLines(calls, cwd, "src/main/java/shop/Main.java", ["v2", "retried", "retried", "v1"]);
    });
  }

  test("without a compiler, the service runs and has no stacks", async () => {
    const { calls, output } = await runAsInstance(cwd, "java -jar target/shop-1.jar", { ...variables, JAVA_HOME: cwd });
    assert.deepEqual(
      calls.map(({ lines }) => lines),
      [[], [], [], []],
    );
    assert.doesNotMatch(output, /javac|javaagent/);
  });

  test("neither a runtime that cannot load agents nor a Node service beside pom.xml gets the agent", async () => {
    await succeed(["jlink", "--add-modules", "java.base", "--output", "target/runtime"], { cwd });
    for (const command of ["target/runtime/bin/java -version", "node -p process.env.JAVA_TOOL_OPTIONS"]) {
      assert.doesNotMatch((await runAsInstance(cwd, command)).output, /javaagent/);
    }
  });
});
