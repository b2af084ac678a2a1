// Tests what `azimuth init` concludes from small projects, and that it changes nothing else.
import assert from "node:assert/strict";
import { appendFileSync, readdirSync, readFileSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { test, type TestContext } from "node:test";
import { parse } from "yaml";
import { temporaryProject } from "./temporary-project.ts";

const template =
  "Resources:\n  Orders:\n    Type: AWS::Serverless::SimpleTable\n    Properties: { TableName: orders }\n";

const always = { redirect: true, "no-auth": true };

async function init(t: TestContext, files: Readonly<Record<string, string | Buffer>>) {
  const { folder, run } = temporaryProject(t, files);
  const { code, out, warnings } = await run("init");
  assert.equal(code, 0, warnings.join());
  return { folder, out, warnings, settings: parse(readFileSync(join(folder, "azimuth.yaml"), "utf8")) };
}

test("init finds the command, the port, the tables and the emulator, and says where", async (t) => {
  const { settings, out } = await init(t, {
    "package.json": '{ "scripts": { "test": "mocha" } }',
    "template.yaml": Buffer.from(`\ufeff${template}`, "utf16le"),
    "compose.yaml":
      "services:\n  web:\n    ports:\n      - 8000:8000\n" +
      "  db:\n    image: amazon/dynamodb-local\n    ports:\n      - 8042:8000\n",
    "test/a.js": '// endpoint: "http://localhost:7000"\r\nnew DynamoDB({ endpoint: "http://localhost:8042" });\r\n',
    "test/b.js": 'require("dynamoose");\nfetch("http://localhost:3000/orders");\n',
    "node_modules/x/test.js": "process.env.DYNAMODB_URL",
  });
  assert.deepEqual(settings, { command: "npm test", port: 8042, ...always, tables: ["template.yaml"] });
  assert.match(out, /test\/a\.js:2 [^]*starts DynamoDB Local.*compose\.yaml:6[^]*npx azimuth run\n/);
  assert.doesNotMatch(out, /8000|7000|3000/);
});

test("init sets lenient-tables only for a table file that DynamoDB would reject", async (t) => {
  const table = (attributes: readonly string[]) => ({
    "pets.json": JSON.stringify({
      TableName: "Pets",
      BillingMode: "PAY_PER_REQUEST",
      KeySchema: [{ AttributeName: "id", KeyType: "HASH" }],
      AttributeDefinitions: attributes.map((AttributeName) => ({ AttributeName, AttributeType: "S" })),
    }),
  });
  assert.deepEqual((await init(t, table(["id"]))).settings, { ...always, tables: ["pets.json"] });
  const { settings, out } = await init(t, table(["id", "age"]));
  assert.deepEqual(settings, { ...always, tables: ["pets.json"], "lenient-tables": true });
  assert.match(out, /lenient-tables: true\n +DynamoDB rejects a table of pets\.json/);
});

test("init tells a URL from a host and a port", async (t) => {
  for (const [source, env] of Object.entries({
    'os.Getenv("DYNAMO_URL")': { DYNAMO_URL: "{endpoint}" },
    'os.environ.get("DDB_HOST", "http://localhost:8000")': { DDB_HOST: "{endpoint}" },
    'System.getenv("DYNAMODB_ADDR", "localhost:8000")': { DYNAMODB_ADDR: "{host}:{port}" },
    "const { DDB_HOST, DDB_PORT } = process.env;": { DDB_HOST: "{host}", DDB_PORT: "{port}" },
    "new DynamoDB({ endpoint: process.env.ENDPOINT })": { ENDPOINT: "{endpoint}" },
    "process.env.DYNAMODB_EXPORT + process.env.S3_ENDPOINT + process.env.PORT": undefined,
  }))
    assert.deepEqual((await init(t, { "db.js": source })).settings.env, env, source);
});

test("init chooses the command of the language whose tests use DynamoDB", async (t) => {
  for (const [command, files] of Object.entries<Record<string, string>>({
    "go test ./...": { "go.mod": "", "a_test.go": "dynamodb" },
    "./mvnw test": { "pom.xml": "", mvnw: "", "src/test/java/com/example/ATest.java": "DynamoDbClient" },
    "uv run python -m pytest": { "uv.lock": "", "tests/test_a.py": "dynamodb" },
    "npm test -- --run": {},
  }))
    assert.equal(
      (await init(t, { "package.json": '{"scripts":{"test":"vitest"}}', ...files })).settings.command,
      command,
    );
});

test("init uses the manager of the lock file, unless npm has installed the packages", async (t) => {
  const files = { "package.json": '{"scripts":{"test":"jest"}}', "yarn.lock": "" };
  assert.equal((await init(t, files)).settings.command, "yarn test");
  assert.equal((await init(t, { ...files, "node_modules/.package-lock.json": "{}" })).settings.command, "npm test");
});

test("init reads Maven's profile, execution, endpoint and system property", async (t) => {
  const { settings } = await init(t, {
    "pom.xml":
      "<artifactId>dynamodb</artifactId>\n<profile><id>slow</id>\n<artifactId>maven-failsafe-plugin</artifactId>\n" +
      "<execution><id>it</id>\n<ENDPOINT>http://localhost:8000</ENDPOINT>",
    "src/test/A.java": 'System.getProperty("dynamodb.url")',
    ".github/workflows/ci.yml": "image: localstack/localstack",
  });
  const command =
    "mvn -Ddynamodb.url=$AWS_ENDPOINT_URL_DYNAMODB test failsafe:integration-test@it failsafe:verify@it -Pslow";
  assert.deepEqual(settings, { command, port: 8000, ...always });
});

test("a moto suite that creates its tables gets neither tables nor an endpoint", async (t) => {
  const { settings, out } = await init(t, {
    "template.yaml": template,
    ".env": "DYNAMODB_URL=http://localhost:8000",
    "test_a.py": "from moto import mock_aws\nclient.create_table()",
  });
  assert.deepEqual(Object.keys(settings), ["command", ...Object.keys(always)]);
  assert.match(out, /test_a\.py:1 uses moto[^]*tests create tables \(test_a\.py:2\)/);
});

test("LocalStack moves to another port if the tests name its own", async (t) => {
  const { settings } = await init(t, { "test_a.py": 'client("dynamodb", endpoint_url="http://localhost:4566")' });
  assert.deepEqual([settings.port, settings["other-services"]], [4566, "http://127.0.0.1:4567"]);
});

test("init runs no script of the project", async (t) => {
  const script = 'require("fs").writeFileSync(__dirname + "/ran", "");';
  const files = {
    "jest-dynalite-config.js": script,
    "a.js": script,
    "serverless.yml": "service: a\nprovider: { name: aws }\nresources: ${file(a.js)}",
  };
  const { settings, folder } = await init(t, files);
  assert.deepEqual(settings.tables, ["jest-dynalite-config.js"]);
  assert.deepEqual(readdirSync(folder).sort(), [...Object.keys(files), "azimuth.yaml"].sort());
});

test("init replaces a settings file only with --force, and never the target of a link", async (t) => {
  const { folder, run } = temporaryProject(t, { "other.txt": "port: 1" });
  const read = (name: string): string => readFileSync(join(folder, name), "utf8");
  symlinkSync("other.txt", join(folder, "azimuth.yaml"));
  assert.match((await run("init")).warnings.join(), /already exists/);
  const { out } = await run("init --dry-run -- make check");
  assert.deepEqual([read("azimuth.yaml"), parse(out).command], ["port: 1", ["make", "check"]]);
  await run("init --force -- make check");
  assert.deepEqual([read("azimuth.yaml"), read("other.txt")], [out, "port: 1"]);
});

test("init lists a unittest file that pytest would not collect, and names a table that the AWS CLI creates", async (t) => {
  const { settings, out } = await init(t, {
    "unit/Orders.py": "class Orders(unittest.TestCase):",
    "tables.sh": "aws dynamodb create-table --table-name orders",
  });
  assert.equal(settings.command, "python3 -m pytest unit/Orders.py");
  assert.match(out, /tables\.sh:1 creates a table/);
});

test("the advice for a script that creates tables serves both run and explore", async (t) => {
  const { folder, out } = await init(t, {
    "package.json": '{"scripts":{"test":"jest"}}',
    "tables.sh": "aws dynamodb create-table",
  });
  appendFileSync(
    join(folder, "azimuth.yaml"),
    /add these settings:\n((?: {6}.*\n)+)/.exec(out)?.[1]?.replaceAll(/^ {6}/gm, "") ?? "",
  );
  assert.partialDeepStrictEqual(parse(readFileSync(join(folder, "azimuth.yaml"), "utf8")), {
    command: "npm test",
    setup: "bash tables.sh",
    run: { command: "bash tables.sh && npm test" },
  });
});

test("init knows DynamoDB Local under its name in AWS's registry", async (t) => {
  const { settings, out } = await init(t, {
    "compose.yaml":
      "services:\n  db:\n    image: public.ecr.aws/aws-dynamodb-local/aws-dynamodb-local\n    ports:\n      - 8200:8000\n",
  });
  assert.deepEqual([settings.port, settings.redirect], [8200, true]);
  assert.match(out, /starts DynamoDB Local.*compose\.yaml:3/);
});

test("init leaves jest-dynalite its port and its tables, also without its preset, and redirects its calls", async (t) => {
  const { out, settings } = await init(t, {
    "package.json": '{ "scripts": { "test": "jest" }, "devDependencies": { "jest-dynalite": "3" } }',
    "jest-dynalite-config.js": "module.exports = { tables: [], basePort: 8000 }; // endpoint: localhost:8001",
    "template.yml":
      "Resources:\n  Orders:\n    Type: AWS::Serverless::SimpleTable\n    Properties: { TableName: orders }",
    "before.js": 'require("jest-dynalite").setup(__dirname);',
    "a.test.js": 'import "jest-dynalite/withDb";',
  });
  assert.deepEqual(settings, { command: "npm test", ...always });
  assert.match(out, /jest-dynalite starts an emulator.*\(a\.test\.js:1, before\.js:1\)\. That can stay/);
  assert.doesNotMatch(out, /Before the first run/);
});

test("init adds the build tag of the Go tests that use DynamoDB", async (t) => {
  const files = {
    "go.mod": "",
    "a_test.go": "// +build integration\r\n\r\ndynamodb",
    "b_test.go": "//go:build linux\n\ndynamodb",
  };
  assert.equal((await init(t, files)).settings.command, "go test -tags integration ./...");
});

test("init takes the variables that a Makefile gives the tests", async (t) => {
  const Makefile =
    "all:\r\n\tCGO_ENABLED=0 go build\r\nslow:\r\n\t@INTEGRATION=true TAGS='a b' \\\r\n\t  go test ./...\r\n";
  assert.deepEqual((await init(t, { "go.mod": "", Makefile })).settings.env, { INTEGRATION: "true", TAGS: "a b" });
});

test("the cluster takes the port of @shelf/jest-dynamodb, which then starts nothing and creates the tables", async (t) => {
  const { settings } = await init(t, {
    "jest.config.js": 'module.exports = { preset: "@shelf/jest-dynamodb" }',
    "jest-dynamodb-config.js": "",
  });
  assert.deepEqual([settings.port, settings["reject-get"], settings.tables], [8000, true, undefined]);
  const byPath = await init(t, {
    "jest.config.js": 'export default { globalSetup: "./node_modules/@shelf/jest-dynamodb/lib/setup.js" }',
    "jest-dynamodb-config.js": "",
    "a.test.js": "new DynamoDB({\n  endpoint: { hostname: 'localhost', port: 5001 },\n})",
  });
  assert.deepEqual([byPath.settings.port, byPath.settings.tables], [5001, undefined]);
});

test("init chooses the script whose tests use DynamoDB", async (t) => {
  const files = { "test/unit/a.js": "", "test/setup.js": "dynamodb", "test/integ/b.js": "dynamodb" };
  for (const [script, command] of Object.entries({
    "mocha -r test/setup.js test/unit": "npm run test:integ",
    "npm run test:unit": "npm run test:integ",
    "npm run test:unit && npm run test:integ": "npm test",
    "mocha test": "npm test",
    jest: "npm test",
  })) {
    const scripts = { test: script, "test:unit": "mocha 'test/unit/*.js'", "test:integ": "mocha ./test/integ" };
    assert.equal(
      (await init(t, { ...files, "package.json": JSON.stringify({ scripts }) })).settings.command,
      command,
      script,
    );
  }
});

test("init takes the command and the variables from tox", async (t) => {
  const { settings, out } = await init(t, {
    "tox.ini":
      "[testenv]\nsetenv =\n  TABLE = Things\n  # a comment\n  STAGE={env:STAGE:dev}\n  LOG = {envtmpdir}/log\n" +
      "  AWS_ACCESS_KEY_ID = a\ncommands =\n  flake8\n  pytest -x \\\n    {posargs:tests}\n[testenv:docs]\nsetenv = DOCS = 1\n",
    "tests/test_a.py": "from moto import mock_aws # dynamodb",
  });
  assert.deepEqual(settings, {
    command: "python3 -m pytest -x tests",
    env: { TABLE: "Things", STAGE: "dev" },
    ...always,
  });
  assert.match(out, /tox\.ini computes LOG\./);
});

test("init takes the command and the variables from the job of CI that mentions DynamoDB", async (t) => {
  const variables =
    '{ DDB_URL: "http://db:8000", TABLE: 010, TOKEN: "${{ secrets.TOKEN }}", AWS_SECRET_ACCESS_KEY: b }';
  for (const [path, text] of Object.entries({
    ".github/workflows/ci.yml":
      "jobs:\n  unit: { steps: [{ run: npm run test:unit }] }\n" +
      `  db:\n    steps: [{ run: npm ci, env: { OTHER: a } }, { run: npm run test:db, env: ${variables} }]`,
    ".gitlab-ci.yml": `.base: &base { variables: ${variables} }\ndb: { <<: *base, script: [npm ci, npm run test:db] }`,
    ".circleci/config.yml": `jobs:\n  db:\n    steps: [checkout, { run: { command: npm run test:db, environment: ${variables} } }]`,
  })) {
    const { settings } = await init(t, {
      [path]: text,
      ".github/workflows/bad.yml": "{",
      "package.json": '{"scripts":{"test":"jest"}}',
    });
    assert.deepEqual(
      settings,
      { command: "npm run test:db", env: { DDB_URL: "{endpoint}", TABLE: "010" }, ...always },
      path,
    );
  }
});

test("init warns if the tests mock the SDK", async (t) => {
  for (const [path, text] of Object.entries({
    "a.test.js": "mockClient(DynamoDBDocumentClient)",
    "b.test.ts": 'vi.mock("@aws-sdk/lib-dynamodb")',
    "test_a.py": 'Stubber(boto3.client("dynamodb"))',
    "src/test/A.java": "mock(DynamoDbClient.class)",
  })) {
    const { warnings } = await init(t, {
      [path]: text,
      "c.test.js": 'new DynamoDB(); jest.mock("@aws-sdk/client-s3")',
    });
    assert.ok(
      warnings.join().includes(`mocked in 1 of the 2 test files that mention DynamoDB (${path}:1)`),
      warnings.join(),
    );
  }
});

test("init lists the tables of a Jest preset if the command starts only another runner", async (t) => {
  const files = {
    "jest.config.js": 'module.exports = { preset: "@shelf/jest-dynamodb" }',
    "jest-dynamodb-config.js": "",
  };
  for (const [script, isListed] of Object.entries({
    "vitest run": true,
    "npm run unit": true,
    "node --test": true,
    "npm run unit && jest": false,
    "./run-tests": false,
  })) {
    const { settings } = await init(t, {
      ...files,
      "package.json": JSON.stringify({ scripts: { test: script, unit: "npx mocha" } }),
    });
    assert.deepEqual(settings.tables, isListed ? ["jest-dynamodb-config.js"] : undefined, script);
  }
  const { settings } = await init(t, {
    ...files,
    "package.json": '{"scripts":{"test":"vitest run"}}',
    "vitest.config.js": 'export default { test: { globalSetup: "@shelf/jest-dynamodb/lib/setup.js" } }',
  });
  assert.equal(settings.tables, undefined);
});

test("init names the version that moto needs, unless the decorator shows a new one", async (t) => {
  for (const [name, mayBeOld] of Object.entries({ mock_dynamodb: true, mock_dynamodb2: true, mock_aws: false })) {
    const { out } = await init(t, { "test_a.py": `from moto import ${name}` });
    assert.deepEqual([/moto 3 or older/.test(out), /the rest to moto\./.test(out)], [mayBeOld, !mayBeOld], name);
  }
});
