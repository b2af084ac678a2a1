// Tests from which files of a project a command takes its secrets, and the references of a failure file.
import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { test, type TestContext } from "node:test";
import { parse } from "yaml";
import { withReferences, withSecrets } from "../src/experiments/secret-params.ts";
import { projectSecrets } from "../src/project-secrets.ts";

function projectWith(context: TestContext, contentByFile: Readonly<Record<string, string | Buffer>>) {
  const root = mkdtempSync(join(tmpdir(), "azimuth-project-"));
  context.after(() => rmSync(root, { recursive: true, force: true }));
  const folder = join(root, "app");
  for (const [file, content] of Object.entries(contentByFile)) {
    mkdirSync(dirname(join(folder, file)), { recursive: true });
    writeFileSync(join(folder, file), content);
  }
  return { invocation: { folder, defaultData: join(folder, "data") }, environment: { PARTNER: "marked-variable" } };
}

test("the secrets come from every file that the project's programs may read, however it was saved", (context) => {
  const project = projectWith(context, {
    "../.git/HEAD": "",
    "../.env": "A_TOKEN=marked-above",
    ".env/pyvenv.cfg": "",
    ".env.local": Buffer.from("\uFEFFA_TOKEN=marked-wide\r\n", "utf16le"),
    ".env.test": "A_TOKEN=marked-first\nexport A_TOKEN=marked#hash # remark\nB_KEY='marked-line1\nmarked-line2'",
    ".env.example": "A_TOKEN=put-1-token-here",
    "services/api/prod.env": "A_TOKEN=marked-below",
    "my settings": "A_TOKEN=marked-named",
    "compose.yaml": "services: { a: { image: a, env_file: a.vars, environment: { A_TOKEN: marked-inline } } }",
    "compose.broken.yaml": "services: [",
    "compose.azimuth.yaml":
      "services: { azimuth: { environment: { AZIMUTH_COMMAND: docker compose --env-file b.vars } } }",
    "a.vars": "B_TOKEN=marked-container",
    "b.vars": "B_TOKEN=marked-compose",
    "data/credentials": "[default]\naws_secret_access_key = marked-root1\n",
  });
  const given = { commands: ["node --env-file 'my settings' app.js"], variables: ["A={env.PARTNER}"] };
  const secrets = projectSecrets(project, given);
  const ends = "above wide first line2 below named inline container compose root1 variable".split(" ");
  for (const text of ["marked#hash", ...ends.map((end) => `marked-${end}`)])
    assert.equal(secrets.removeFrom(text), "***");
  assert.equal(secrets.removeFrom("put-1-token-here"), "put-1-token-here");
});

test("a value with escapes is masked as each kind of program reads it", (context) => {
  const readByWritten = {
    "Summer\\$2024": "Summer$2024",
    Autumn$$2024: "Autumn$2024",
    "Winter\\ and\\&2024": "Winter and&2024",
    "'Spring'\\''s2024' # remark": "Spring's2024",
    '"Easter"2024"': 'Easter"2024',
    '"Advent\\t2024"': "Advent\t2024",
  };
  const lines = Object.keys(readByWritten).map((written) => `DB_PASSWORD=${written}`);
  const url = "DATABASE_URL=postgres://app:Harvest\\$2024@db/shop";
  const secrets = projectSecrets(projectWith(context, { ".env": [...lines, url].join("\r\n") }));
  for (const read of [...Object.values(readByWritten), "Harvest$2024"]) assert.equal(secrets.removeFrom(read), "***");
  assert.equal(secrets.removeFrom("a remark"), "a remark");
});

test("a failure file refers to the secrets among the parameters, and a wrong reference is an error", (context) => {
  const source = "load: { params: { a/b: [marked-1], size: 3, name: plain } }\nvary: { load.params.c: [x-marked-1] }\n";
  const project = projectWith(context, { ".env": "A_TOKEN=marked-1", "own.yaml": source });
  const text = withReferences(source, "../own.yaml", projectSecrets(project));
  assert.doesNotMatch(text, /marked/);
  const reports = join(project.invocation.folder, "reports");
  assert.deepEqual(withSecrets(parse(text) as Record<string, unknown>, reports), parse(source));
  assert.throws(() => withSecrets({ a: "{secret ../own.yaml#/load/gone}" }, reports), /names no text in .*own\.yaml/);
});
