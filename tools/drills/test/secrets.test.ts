// Tests which values count as secrets, that none reaches a verdict or a history, and that masking changes no verdict.
import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { test } from "node:test";
import { parseEnv } from "node:util";
import { markup } from "@azimuth/foundation/text/markup.ts";
import { csvField } from "@azimuth/harness/report/csv-field.ts";
import { acceptedText, parseAccepted } from "@azimuth/problems/accepted-file.ts";
import { maskOutput } from "@azimuth/zonal-service/traffic/find-secrets.ts";
import { Secrets } from "@azimuth/zonal-service/traffic/secrets.ts";
import { parse, stringify } from "yaml";
import { isCovered, type ScopedProblem } from "../src/judge/problems/accepted-scope.ts";
import type { DrillVerdict } from "../src/judge/drill-verdict.ts";
import { concealed, concealedAccepted, concealedOptions, maskedFile, secretsOf } from "../src/evidence/conceal.ts";
import { Pseudonyms } from "../src/evidence/pseudonyms.ts";
import { secretsInItems } from "../src/evidence/stored-secrets.ts";
import { buildVerdict } from "../src/judge/build-verdict.ts";
import type { History } from "../src/evidence/history.ts";
import { historyLines, readHistory } from "../src/evidence/history-file.ts";
import { readCase } from "./recorded-histories.ts";
import { caseByName } from "./recording/cases.ts";

test("secrets are taken from variables, commands and URLs, and settings are not", () => {
  const secrets = secretsOf({
    variables: [
      "STRIPE_KEY=marked1",
      "DB=postgres://app:marked%402@db/app",
      "PGPASSWORD=swordfish",
      "HOOK=https://host/T0/a1b2c3d4e5f6g7h8i9j0k",
      "SQL=Server=db;Password=marked3;",
      "API_TOKEN=it's-marked4",
      "SESSION_TABLE=Sessions",
      "TOKEN_TTL=3600000",
      "PARTITION_KEY=userId",
      "AWS_SECRET_ACCESS_KEY=testing",
    ],
    environment: {
      GITHUB_TOKEN: "marked5",
      REDIS: "redis://:marked6@cache",
      PWD: "/home/ada",
      DESKTOP_SESSION: "ubuntu",
      SHA: "1a2b3c4d",
    },
    commands: [
      "SECRET='marked 7' node app.js --no-auth server.js",
      ["app", "--password", "marked8"],
      "curl http://host/?key=marked9&a=b",
    ],
  });
  for (const text of [
    "marked1",
    "marked@2",
    "swordfish",
    "a1b2c3d4e5f6g7h8i9j0k",
    "marked3",
    String.raw`it'\''s-marked4`,
    "marked5",
    "marked6",
    "marked 7",
    "marked8",
    "marked9",
  ])
    assert.equal(secrets.removeFrom(text), "***", text);
  const settings = "Sessions 3600000 userId /home/ada ubuntu 1a2b3c4d server.js postgres testing";
  assert.equal(secrets.removeFrom(settings), settings);
});

test("a plain secret spoils neither a route nor the files of a repeated command", async () => {
  const { drill } = (await readCase("shop-write-behind"))[0] as History;
  const secrets = secretsOf({ drill, variables: ["QUEUE_KEY=orders", "POSTGRES_PASSWORD=example"] });
  assert.equal(secrets.removeFrom("PUT /orders/{id}"), "PUT /orders/{id}");
  assert.deepEqual(
    concealedOptions({ "service-from": "examples/shop.yaml", env: ["POSTGRES_PASSWORD=example"] }, secrets),
    { "service-from": "examples/shop.yaml", env: ["POSTGRES_PASSWORD=***"] },
  );
});

test("a response or a log loses its secrets, and keeps its messages", () => {
  for (const text of [
    '{"user":{"accessToken":"%"}}',
    String.raw`{"log":"{\"api_key\":\"%\"}"}`,
    "{ password: '%' }",
    "amqp://app:%@queue failed",
    "GET /a?b=1&X-Amz-Signature=%&c=2",
    "Authorization: Bearer %",
    "config: DB_PASSWORD=%",
    '{"tokens":["%"]}',
  ])
    assert.equal(maskOutput(text.replace("%", "marked-123"), new Secrets()), text.replace("%", "***"));
  for (const text of [
    '{"password":"is required to log in to this site","nextToken":"order-123","tokenType":"Bearer"}',
    "GET /?token={token}",
    "auth: ProvisionedThroughputExceededException: slow down",
    "session: 2026-01-02T03:04:05Z",
    "at /app/token.js:10:15",
  ])
    assert.equal(maskOutput(text, new Secrets()), text);
});

test("pseudonyms keep the names and numbers of a call, and the segment by which its request is traced", () => {
  const secrets = new Secrets();
  secrets.addGiven(["orders", "123456", "first0segment/second0segment"]);
  const Item = { orders: { S: "orders" }, count: { N: "123456" }, token: { S: "first0segment/second0segment" } };
  const call = { began: 1123456.5, input: JSON.stringify({ TableName: "orders", Item }), returned: ["second0segment"] };
  const masked = { ...Item, orders: { S: "xxxxx1" }, token: { S: "xxxxxxxxxxxx1/xxxxxxxxxxxxx1" } };
  assert.deepEqual(new Pseudonyms(secrets).apply(call), {
    began: call.began,
    input: JSON.stringify({ TableName: "orders", Item: masked }),
    returned: ["xxxxxxxxxxxxx1"],
  });
});

test("a history masks a token that only an item has, unless it was made from its request's id", async () => {
  const history = (await readCase("own-condition"))[0] as History;
  const id = history.service?.requests[0]?.sent?.[0] ?? assert.fail();
  const input = JSON.stringify({
    Item: { token: { S: "marked-1" }, session: { S: `of-${id}` }, title: { S: "plain-1" } },
  });
  const log = { ...history.log, requests: [{ ...history.log.requests[0]!, input }] };
  const text = [...historyLines({ ...history, log }, new Secrets())].join();
  assert.deepEqual(
    ["marked-1", `of-${id}`, "plain-1"].map((value) => text.includes(value)),
    [false, true, true],
  );
});

/** Adds a copy of the first call that has these items as its input, and returns the lines of the history. */
function linesWithItems(history: History, items: readonly object[], secrets = new Secrets()): readonly string[] {
  const requests = [...history.log.requests, { ...history.log.requests[0]!, input: JSON.stringify({ items }) }];
  return [...historyLines({ ...history, log: { ...history.log, requests } }, secrets)];
}

test("a history masks a plain password as a whole word, and keeps short ones and the order of numbers", async () => {
  const history = (await readCase("own-condition"))[0] as History;
  const rows = [
    ["password", "correcthorsebattery", "xxxxxxxxxxxxxxxxxx1"],
    ["password", "open sesame", "xxx1 xxxxx3"],
    ["token", "482913", "900002"],
    ["token", "482912", "900001"],
    ["id", "code#482913", "code#900002"],
    ...["a", "none", "123", "required"].map((value) => ["password", value, value]),
    ...["a482913f", "sesame", "a table, none of 123"].map((value) => ["title", value, value]),
  ];
  const itemsOf = (column: number) => rows.map((row) => ({ [row[0]!]: { S: row[column] } }));
  const secrets = new Secrets();
  const { log } = (await readHistory(linesWithItems(history, itemsOf(1), secrets))) as History;
  assert.deepEqual(JSON.parse(log.requests.at(-1)?.input ?? ""), { items: itemsOf(2) });
  assert.equal(secrets.removeFrom("sesame 482913"), "sesame 482913");
  const passphrase = { S: "correct horse, battery staple" };
  assert.doesNotMatch(linesWithItems(history, [{ passphrase }]).join(), /horse|staple/);
});

test("a result loses a plain or short password beside its name, and keeps the same text elsewhere", () => {
  for (const value of ["correcthorsebattery", "correct horse battery staple", "482913", "a"]) {
    const resultOf = (shown: string) => ({
      items: [`Users {password: "${shown}", token: "${shown}", title: "${value}", secret: "none"}`],
      state: ["password", `"${shown}"`],
      message: `Unexpected token "${value}" in a table`,
    });
    assert.deepEqual(concealed(resultOf(value), new Secrets()), resultOf("***"));
  }
});

const decisionsOf = ({ outcome, assertions, guarantees, findings, problems, users }: DrillVerdict) => ({
  outcome,
  results: [...assertions, ...guarantees].map(({ result }) => result),
  problems: problems?.map(({ key }) => key),
  findings: [...findings, ...(users?.findings ?? [])].map(({ type }) => type),
});

// A case takes about a second, so every fourth is used.
for (const name of Object.keys(caseByName).filter((_, position) => position % 4 === 0)) {
  test(`the case ${name} keeps its verdict if ids, names of tables and words of the format are secrets`, async () => {
    const history = (await readCase(name))[0] as History;
    const ids =
      history.service?.requests.flatMap(({ sent = [] }) => sent).filter((id) => /\d/.test(id) && id.length > 19) ?? [];
    const secrets = new Secrets();
    secrets.addSeen([
      ...ids,
      ...history.log.requests.flatMap(({ tables }) => tables),
      "timeout",
      "status",
      "requests",
      "instance",
      "PutItem",
      String(history.times.began).slice(0, 6),
    ]);
    const words = ["failed", "password", "orders", "message", "a", "none", "123"];
    const lines = linesWithItems(
      history,
      words.map((S) => ({ password: { S } })),
      secrets,
    ).filter((line) => !line.includes(String.raw`{\"items\":[{\"password`));
    assert.deepEqual(
      ids.slice(0, 5).filter((id) => lines.some((line) => line.includes(id))),
      [],
    );
    assert.deepEqual(
      decisionsOf(buildVerdict((await readHistory(lines)) as History)),
      decisionsOf(buildVerdict(history)),
    );
  });
}

const settingsOf = (text: string) => Object.entries(parseEnv(text)) as [string, string][];

test("the password of a URL in a .env file is masked although its slash is not escaped", () => {
  const secrets = secretsOf({ settings: [["DATABASE_URL", "postgres://app:marked/1@db/app"]] });
  assert.equal(
    secrets.removeFrom("Invalid URL postgres://app:marked/1@db/app"),
    "Invalid URL postgres://app:***@db/app",
  );
});

test("each value of a .env file is a secret, unless it has the name or the form of a setting", () => {
  const hidden = settingsOf(`
    PAYMENT_API_KEY=madeUp4fT9qLw27ZxKb81RnVd
    DB_PASS=swordfish
    ENCRYPTION_KEY=mysupersecretkey
    HASH_SALT=pepperandsalt
    MASTER_KEY=8273645509182736
    PIN_CODE_PASSWORD=481516
    STRIPE=sk_live_4eC39HqLyjWD
    MAILER="correct horse battery staple"
    VENDOR=hunter2!
    LICENCE=123e4567-e89b-12d3-a456-426614174000
    SEALER=/k3J9xQ2mZ7vB1nL0pR5tY8wE4uI6oAb
    SIGNER=/k3J9+xQ2mZ7vB1nL0pR5tY8wE4uI6oA=
  `);
  const kept = settingsOf(`
    PORT=3000
    NODE_ENV=production
    TABLE=Orders
    ORDERS_TABLE=Shop-OrdersTable315BB997-1A2B3C4D5E6F7
    SESSION_TABLE=sessions-v2
    AWS_REGION=ap-southeast-2
    AWS_SECRET_ACCESS_KEY=testing
    DYNAMO=http://localhost:8000
    CACHE=redis.internal:6379
    MAIN=src/app.mjs
    CERTIFICATES=/var/folders/b7Tn3WcY8hJd5/certs
    OWNER=ada@example.org
    ACCENT=#1a2b3c
    WAIT=1500ms
    ACCEPT=application/json
    RETRY_ON=ProvisionedThroughputExceededException
    MAX_TOKENS=100000
    AUTH=disabled
    SESSION=database
    MIRROR=http://registry:4873/@shop/cart
    DB_PASSWORD=test
    ADMIN_PASSWORD=password
  `);
  const urls = settingsOf(
    "DB=postgres://app:marked1@db/app\nHOOK_URL=https://host/T0/x9Kq2LmP7zRt4\nAPP_LOGIN=ann:marked2",
  );
  const secrets = secretsOf({ settings: [...hidden, ...kept, ...urls] });
  for (const [name, value] of hidden) assert.equal(secrets.removeFrom(`uses ${value}.`), "uses ***.", name);
  for (const [name, value] of kept) assert.equal(secrets.removeFrom(`uses ${value}.`), `uses ${value}.`, name);
  assert.deepEqual(
    urls.map(([, value]) => secrets.removeFrom(value)),
    ["***", "postgres://app:***@db/app", "https://host/T0/***"],
  );
});

test("a plain word within a value of a .env file is no secret, unless it has the name of one", () => {
  const settings = settingsOf('DB="Server=localhost;Database=orders;Password=swordfish"\nBANNER="Sorry, failed"');
  const text = "orders failed at localhost with swordfish";
  assert.equal(secretsOf({ settings }).removeFrom(text), "orders failed at localhost with ***");
});

test("a failure file keeps the paths that it needs, although a password is the name of their folder", () => {
  const fileWith = (secret: string) => ({
    load: {
      script: "../shop-v2/a.mjs",
      params: { script: secret, token: "{secret ../shop-v2/a.yaml#/load/params/a}" },
    },
  });
  const masked = maskedFile("a.yaml", stringify(fileWith("shop-v2")), secretsOf({ keys: ["shop-v2"] }));
  assert.deepEqual(parse(masked), fileWith("***"));
});

test("a short or a common password is masked only beside its name", () => {
  const secrets = secretsOf({ commands: ["DB_PASSWORD=test app --secret password --db pg://app:pw1@db --auth false"] });
  assert.equal(
    secrets.removeFrom(
      "DB_PASSWORD=test npm test --secret password pg://app:pw1@db: the latest password, --auth false",
    ),
    "DB_PASSWORD=*** npm test --secret *** pg://app:***@db: the latest password, --auth false",
  );
});

test("a short password is masked beside its name in JSON, YAML and logs, and alone unless it is a word or a number", () => {
  const secrets = secretsOf({
    variables: ["DB_PASSWORD=root", "A_PASSWORD=x7#Qp", "API_KEY=k9z2", "B_PASSWORD=ab", "C_PASSWORD=4821"],
  });
  const cases = [
    ['{"password":"root","user":"root"}', '{"password":"***","user":"root"}'],
    [String.raw`{\"apiKey\": \"root\"}`, String.raw`{\"apiKey\": \"***\"}`],
    ["{ password: 'root', pwd: 4821 }", "{ password: '***', pwd: *** }"],
    ['{"password":4821} in 4821 ms', '{"password":***} in 4821 ms'],
    ["password = root, B_PASSWORD=ab", "password = ***, B_PASSWORD=***"],
    ["bad secret: DB_PASSWORD=root", "bad secret: DB_PASSWORD=***"],
    ["token: mysql://ann:root@db", "token: mysql://ann:***@db"],
    ["cannot log in with x7#Qp or x7%23Qp", "cannot log in with *** or ***"],
    ["the key k9z2. The id ak9z2b stays", "the key ***. The id ak9z2b stays"],
    ["ALTER USER root PASSWORD 'root'", "ALTER USER root PASSWORD '***'"],
    ["CREATE USER root IDENTIFIED BY 'root'", "CREATE USER root IDENTIFIED BY '***'"],
    ['{"password" => "root"} <password>root</password>', '{"password" => "***"} <password>***</password>'],
    ["password:   root", "password:   ***"],
    ["the root of ab; password: required", "the root of ab; password: required"],
  ] as const;
  for (const [text, masked] of cases) assert.equal(secrets.removeFrom(text), masked);
  assert.equal(maskedFile("a.json", '{"output":"with k9z2"}', secrets), '{"output":"with ***"}');
});

test("a short password of the traffic is masked beside its name", () => {
  const secrets = new Secrets();
  secrets.addConfigured("4821");
  assert.equal(secrets.removeFrom('{"password":"4821"} in 4821 ms'), '{"password":"***"} in 4821 ms');
  assert.deepEqual(secrets.given(), []);
});

test("the words of a command are secrets by their option or their form, and its paths and names are not", () => {
  const hidden = ["two words&more", "a;b,c(d)e", "made-up-7Hq2xV9pLm", "marked-1", "marked-2"];
  const kept = ["/var/folders/x9Kq2LmP7zRt4a1b2c3d4e5f6/app.js", "-Dtest=OrderServiceTest", "orders-v2", "1000:1000"];
  const [first, second, third] = hidden as [string, string, string];
  const command = ["app", "--password", first, `--api-key=${second}`, "-p", third, "-u", "ann:marked-1", ...kept];
  const secrets = secretsOf({
    commands: [command, "docker run --user 1000:1000"],
    environment: { APP_LOGIN: "ann:marked-2" },
  });
  for (const word of hidden) assert.equal(secrets.removeFrom(word), "***");
  for (const word of kept) assert.equal(secrets.removeFrom(word), word);
});

test("the name of a table stays, although a .env file has it under another name or as a password", () => {
  const secrets = secretsOf({ settings: settingsOf("STORE=shop-v2\nDB_PASSWORD=orders\nVENDOR=other-v2") });
  const result = { tables: ["shop-v2-carts", "orders"], message: "shop-v2-carts, orders and other-v2" };
  assert.deepEqual(concealed(result, secrets), { ...result, message: "shop-v2-carts, orders and ***" });
});

test("a result loses the secret attributes of the items that it quotes, and the history keeps its own ids", () => {
  const resultOf = (value: string) => ({
    items: [`Users {id: "user-17", apiKey: "${value}", nextToken: "page-2-of-9", session: "closed"}`],
    calls: [`UpdateItem Users SET password = "${value}"`],
    returned: `apiKey "${value}", id "user-17"`,
    state: [
      ["apiKey", `"${value}"`],
      ["id", '"user-17"'],
    ],
  });
  const secrets = new Secrets();
  for (const value of ["marked-1", "marked-2…"]) assert.deepEqual(concealed(resultOf(value), secrets), resultOf("***"));
  assert.equal(secrets.removeFrom("marked-1"), "marked-1");
});

test("a member with the name of a term loses a secret, and keeps a term that is also a password", () => {
  const secrets = secretsOf({ keys: ["marked-1", "failed"] });
  const result = [{ result: "failed" }, { result: "marked-1" }, { result: '{note: "failed"}' }];
  assert.deepEqual(concealed(result, secrets), [{ result: "failed" }, { result: "***" }, { result: '{note: "***"}' }]);
  assert.doesNotMatch(JSON.stringify(new Pseudonyms(secrets).apply(result)), /marked/);
});

test("a file of each format loses every encoding of a secret, and nothing else", () => {
  const secret = String.raw`"marked"<1>&\é, +'`;
  const secrets = secretsOf({ keys: [secret, "result", "123456"], settings: settingsOf("PORT=3000\nPASSWORD=test") });
  const forms = [secret, encodeURIComponent(secret), JSON.stringify(secret).slice(1, -1), String(markup`${secret}`)];
  const rest = "result test 3000";
  for (const form of forms) {
    const json = (text: string) =>
      `{\n "result": 1234567890123456789012, ${JSON.stringify(text)}: [${JSON.stringify(`${text} ${rest}`)}]}`;
    const page = (text: string) => `${markup`<a title="${text}">${text}</a>`}<b>${rest}</b>`;
    const csv = (text: string) => `123456,${csvField(`a,${text}`)},${rest}\n`;
    const textByFile = {
      "a.json": json,
      "a.sarif": json,
      "a.html": page,
      "a.xml": page,
      "a.csv": csv,
      "a.md": String,
    };
    for (const [file, textOf] of Object.entries(textByFile)) {
      assert.equal(maskedFile(file, textOf(form), secrets), textOf("***"), `${file} ${form}`);
    }
    assert.deepEqual(parse(maskedFile("a.yaml", stringify({ form, rest }), secrets)), { form: "***", rest });
  }
  const encoded = Buffer.from(`ann:${secret}`).toString("base64");
  assert.match(maskedFile("a.json", JSON.stringify(encoded), secrets), /^"YW5uO\w?\*\*\*.{0,3}"$/);
});

test("a given secret is still masked after any number of others", () => {
  const secrets = new Secrets();
  const many = (from: number) => Array.from({ length: 55_000 }, (_, count) => `t${(from + count).toString(36)}-k`);
  secrets.addSeen(many(1e6));
  secrets.addGiven(["marked-1"]);
  secrets.addSeen(many(2e6));
  assert.equal(secrets.removeFrom("marked-1"), "***");
});

test("the tokens from the middle of a long run are masked, also where they are escaped, and other ids are not", () => {
  const secrets = new Secrets();
  const digest = (count: number): string => createHash("sha256").update(String(count)).digest("hex");
  const forms = [
    (count: number) => digest(count).slice(0, 32),
    (count: number) => `${digest(count).slice(0, 10)}/${digest(count).slice(10, 20)}=`,
    (count: number) => `session-${count.toString(36)}-k`,
  ];
  const tokenOf = (count: number): string => forms[count % forms.length]!(count);
  for (let count = 0; count < 120_000; count++) {
    if (count % 10 === 0) secrets.add(tokenOf(count));
    else secrets.addSeen([tokenOf(count)]);
  }
  for (let count = 0; count < 120_000; count += 97) {
    const [token, other] = [tokenOf(count), tokenOf(count + 120_000)];
    assert.equal(
      secrets.removeFrom(`S#${token} id%3D${encodeURIComponent(token)} ${other}`),
      `S#*** id%3D*** ${other}`,
    );
    assert.equal(
      secrets.removeFrom(token, (_, { isSent }) => String(isSent)),
      String(count % 10 === 0),
    );
  }
});

test("an accepted file loses the passwords that 0.8 has recorded, and its entries keep their commands", () => {
  const entry = (key: string, command: string) => ({ key, command, call: "", summary: "" });
  const before = [
    entry("a", "app --password marked-1"),
    entry("b", "app --password marked-1"),
    entry("c", "TOKEN=marked-3 other"),
  ];
  const secrets = secretsOf({ commands: ["app --password marked-2"] });
  const found = [
    { key: "a", call: "", summary: "" },
    { key: "d", call: "", summary: "It printed marked-2." },
  ];
  const text = acceptedText(before, "app --password marked-2", found, true, (change) =>
    concealedAccepted(change, secrets),
  );
  assert.deepEqual(parseAccepted(text, "file"), [
    entry("a", "app --password ***"),
    entry("c", "TOKEN=*** other"),
    { ...entry("d", "app --password ***"), summary: "It printed ***." },
  ]);
});

test("an entry covers a problem whichever of them has a masked route, and covers no other route", () => {
  const [plain, masked] = ["GET /hook/marked-1/run", "GET /hook/***/run"];
  const covers = (entry: string, route: string) =>
    isCovered({ key: "a", routes: [route] } as unknown as ScopedProblem, [{ key: "a", routes: [entry] }]);
  assert.deepEqual(
    [covers(plain, masked), covers(masked, plain), covers(masked, "GET /hook/a/b/run"), covers(masked, "GET /other")],
    [true, true, false, false],
  );
});

test("a history masks a plain password in a URL, and keeps the names and numbers of JSON", () => {
  for (const [password, body, expected] of [
    ["open sesame", "password=open+sesame", "password=xxx1+xxxxx1"],
    ["open sesame", "?password=open%20sesame", "?password=xxx1%20xxxxx1"],
    ["correcthorse", "a%20correcthorse", "a%20xxxxxxxxxxx1"],
    ["decade", "100%decade", "100%xxxxx1"],
    ["password", '{"password" : "x", "a": "password"}', '{"password" : "x", "a": "xxxxxxx1"}'],
    ["1234.56", '{"price":1234.56,"a":[1234.56,"1234.56"]}', '{"price":1234.56,"a":[1234.56,"xxx1.x1"]}'],
    ["482913", '{"password": 482913,"count":482913}', '{"password": 900001,"count":482913}'],
    ["482913", "codes [482913, 1]", "codes [900001, 1]"],
  ] as const) {
    const masked = new Pseudonyms(new Secrets(), [password]).applyToJson(JSON.stringify({ body }));
    assert.deepEqual(JSON.parse(masked), { body: expected });
  }
});

test("a stored password is a secret although it resembles a variable, or its name is abbreviated", () => {
  const secretsIn = (name: string, S: string) => secretsInItems(JSON.stringify({ [name]: { S } }));
  for (const name of ["pwd", "userPwd"]) assert.deepEqual(secretsIn(name, "correcthorse"), ["correcthorse"]);
  for (const value of ["{Xy7!kq9 z", "$SECRET1", "a{b}c-1"]) assert.deepEqual(secretsIn("password", value), [value]);
  for (const value of ["{password}", "******", "2026-01-02T03:04:05Z"]) assert.deepEqual(secretsIn("token", value), []);
});

test("a result loses a random value that a message calls unexpected", () => {
  const messages = ['unexpected token "eyJhbGciOiJI1x9Z8kQ2"', 'Unexpected password "Xy7kq9zAbC12"'];
  assert.deepEqual(concealed(messages, new Secrets()), ['unexpected token "***"', 'Unexpected password "***"']);
});
