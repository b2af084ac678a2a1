// Tests that `azimuth compose` copies no secret of a .env file into the files that it writes.
import assert from "node:assert/strict";
import { test } from "node:test";
import { fillVariables } from "../src/compose/project/variables.ts";
import { compose } from "./compose-folder.ts";

const included = `services:
  api:
    image: shop
    ports: ["3000:3000"]
    command: node app.js --token \${API_TOKEN}
    environment:
      - DATABASE_URL=postgres://app:\${DB_PASSWORD}@db/app
      - MODE=\${MODE}
      - SESSION_SECRET
      - OUTER_TOKEN=\${OUTER_TOKEN}
`;

test("the secrets of an included project become required variables, and its settings are filled in", async () => {
  const secrets = { API_TOKEN: "marked-token-1", DB_PASSWORD: "marked$pass-2", SESSION_SECRET: "marked-session-3" };
  const lines = Object.entries({ ...secrets, MODE: "production" }).map(([name, value]) => `${name}='${value}'\n`);
  const files = {
    "compose.yaml": "include: [shop/compose.yaml]\n",
    ".env": "OUTER_TOKEN=marked-outer-4\n",
    "shop/compose.yaml": included,
    "shop/.env": lines.join(""),
  };
  const { code, output, text, places, services } = await compose(files, "api");
  assert.equal(code, 0, output);
  assert.doesNotMatch(`${text}${places}${output}`, /marked/);
  for (const name of Object.keys(secrets)) assert.match(output, new RegExp(`project in shop: set ${name} to it`));
  const filled = JSON.stringify(fillVariables(services, secrets));
  for (const part of ["--token marked-token-1", "app:marked$pass-2@db", "marked-session-3", "production"]) {
    assert.ok(filled.includes(part), part);
  }
});
