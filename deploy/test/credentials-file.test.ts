// Tests the file in which the endpoint of the Compose cluster keeps the root access key.
import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { CredentialsFile } from "../compose/credentials-file.ts";

test("a key that cannot be written is reported once, and is written when that is possible again", async (context) => {
  const folder = mkdtempSync(join(tmpdir(), "azimuth-credentials-"));
  context.after(() => rmSync(folder, { recursive: true }));
  const path = join(folder, "aws");
  const messages: string[] = [];
  const file = new CredentialsFile(path, (message) => void messages.push(message));
  const refresh = (accessKeyId: string) => file.refresh(async () => ({ accessKeyId, secretAccessKey: "s" }));
  await refresh("OLD");
  // A folder in the place of the temporary file also stops a user who may write anywhere.
  mkdirSync(`${path}.new`);
  await refresh("OLD");
  assert.equal(messages.length, 0, "an unchanged key needs no write");
  await refresh("NEW");
  await refresh("NEW");
  assert.match(messages.join("\n"), /^.*aws cannot be updated, so its access key may be out of date.*$/);
  assert.match(readFileSync(path, "utf8"), /=OLD\n/);
  rmSync(`${path}.new`, { recursive: true });
  await refresh("NEW");
  assert.equal(readFileSync(path, "utf8"), "[default]\naws_access_key_id=NEW\naws_secret_access_key=s\n");
  assert.match(messages[1] ?? "", /has the current access key again/);
});
