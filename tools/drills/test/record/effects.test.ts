// Tests services whose responses are the same whether or not a request has its effect.
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { test } from "node:test";
import { json } from "./models.ts";
import { recordAndRehearse, type StoredModel } from "./stored-models.ts";

/** Creates an item, and then sends `action` for it. `headersOf` tells the user its id. */
function createAnd(
  action: "Get" | "Update" | "Delete",
  headersOf: (id: string) => Record<string, string>,
  isHar = false,
) {
  let id = "";
  return recordAndRehearse(
    async ({ path }, call) => {
      if (path !== "/zettel") return void (await call(action, `z#${path.split("/")[2]}`));
      await call("Put", `z#${(id = randomUUID())}`);
      return { headers: headersOf(id) };
    },
    async (send) => [await send("POST /zettel"), await send(`POST /zettel/${id}`)],
    { isHar },
  );
}

test("an id is saved from any header, alone or in a URL", async () => {
  for (const [name, value] of [
    ["hx-redirect", "/zettel/ID"],
    ["x-next", "/zettel/ID;push"],
    ["link", '</a>; rel="up", <http://a.test/zettel/ID>; rel="self"'],
    ["refresh", "0; url=/show?z=ID"],
    ["entity-id", "ID"],
  ] as const) {
    const { text, report } = await createAnd("Delete", (id) => ({ [name]: value.replace("ID", id) }));
    assert.match(report + text, new RegExp(`2 of 2 routes replay.\\nname.*header ${name}`, "s"));
  }
});

test("a step that misses its item does not replay", async () => {
  assert.match(
    (await createAnd("Delete", () => ({}))).report,
    /differs +POST \/zettel\/\*: its DeleteItem on Notes met no .*1 of 2/s,
  );
  assert.match((await createAnd("Get", () => ({}))).report, /differs .* GetItem on Notes found nothing/);
  assert.match((await createAnd("Update", () => ({}))).report, /differs .* UpdateItem on Notes met no/);
  assert.match(
    (await createAnd("Delete", () => ({}), true)).report,
    /differs .* changed nothing.*A HAR file has no DynamoDB calls/s,
  );
});

test("a missing write is reported, and a read that the service has cached is not", async () => {
  const modelOf =
    (writes: boolean, isCached = false): StoredModel =>
    async ({ method }, call) => {
      if (method === "POST" && writes) await call("Update", "count");
      if (method === "GET" && !isCached) isCached = !(await call("Get", "settings"));
    };
  const { report } = await recordAndRehearse(
    modelOf(true),
    async (send) => [await send("GET /"), await send("POST /")],
    { replayed: modelOf(false) },
  );
  assert.match(
    report,
    /replays +GET.*differs +POST \/: it did not make the recorded UpdateItem.*No step makes .*: UpdateItem on Notes\./s,
  );
});

test("the calls, and not the names, tell a made-up word from one that the service interprets", async () => {
  for (const isHar of [false, true]) {
    const { text, report } = await recordAndRehearse(
      async ({ fields }, call) => {
        if (fields["name"] === "anlegen") await call("Create", `user#${fields["kennung"]}`);
      },
      (send) => send("POST /", { name: "anlegen", kennung: "anna" }),
      { isHar },
    );
    assert.match(report + text, /1 of 1.*name: anlegen, kennung: "\{kennung\}"/s);
  }
});

test("a number becomes fresh if a second user would replace the first one's item", async () => {
  const { text } = await recordAndRehearse(
    async ({ fields }, call) => void (await call("Put", `seat#${fields["platz"]}`)),
    (send) => send("POST /", { platz: 12 }),
  );
  assert.match(text, /platz: "\{platz\}"/);
});

test("a short key is saved whatever its name is", async () => {
  let count = 0;
  const { text, report } = await recordAndRehearse(
    async ({ fields: { beleg } }, call) =>
      beleg ? void (await call("Update", `b#${beleg}`)) : (await call("Put", `b#${++count}`), json({ nummer: count })),
    async (send) => [await send("POST /neu"), await send("POST /zahlen", { beleg: count })],
  );
  assert.match(report + text, /2 of 2.*save: \{ beleg: nummer \}/s);
});

test("each handler behind one route gets a step", async () => {
  const views = ["aa", "bb", "cc", "dd", "ee", "routes/ff"];
  for (const isHar of [false, true]) {
    const { text } = await recordAndRehearse(
      async ({ path }, call) => void (await call("Get", "a", views.indexOf(path.slice(4)))),
      async (send) => {
        for (const view of [...views, ...views]) await send(`GET /?v=${view}`);
      },
      { isHar },
    );
    assert.deepEqual(text.match(/(?<=v=).+/g), views);
  }
});

test("background calls and simultaneous requests are named as not compared", async () => {
  const model: StoredModel = async ({ path }, call) => void (await call(path === "/a" ? "Get" : "Update", "a"));
  const { report } = await recordAndRehearse(
    async (request, call, ids) => (await call("Put", "lease"), model(request, call, ids)),
    async (send, call) => [await call("Put", "lease"), await Promise.all([send("GET /a"), send("POST /b")])],
    { replayed: model },
  );
  assert.match(
    report,
    /2 of 2 routes replay.\n.*overlapped.*: GET \/a, POST \/b\.\n.*outside.*: PutItem on Notes\.\n$/,
  );
});

test("the deletion of seed data is recognized by its call", async () => {
  const { report, sent } = await recordAndRehearse(
    async ({ fields }, call) => void (await call("Delete", fields["name"]!)),
    (send) => send("POST /weg", { name: "Green tea" }),
    { seeded: ["Green tea"] },
  );
  assert.match(report, /it deletes data that the journey has not created/);
  assert.deepEqual(sent, []);
});

/** Creates a note for POST /zettel, and passes other requests to `other`. */
function notesWith(other: StoredModel): StoredModel {
  return async (request, call, ids) => {
    if (request.path !== "/zettel") return other(request, call, ids);
    const id = randomUUID();
    await call("Put", id);
    return json({ id });
  };
}

const deleteAll: StoredModel = async (_, call, ids) => {
  await call("Scan", "");
  for (const id of ids) await call("Delete", id);
};

test("a step that empties a table is left out, and is not sent if the recording shows that", async () => {
  const models: readonly StoredModel[] = [
    deleteAll,
    async (request, call, ids) => void [await deleteAll(request, call, ids), await call("Put", "seed")],
    async (_, call) => void (await call("DeleteTable", "")),
  ];
  for (const model of models) {
    const { report, sent } = await recordAndRehearse(notesWith(model), async (send) => [
      await send("POST /zettel"),
      await send("POST /neu"),
    ]);
    assert.match(report, /replays +POST \/zettel\n +left out +POST \/neu: it deletes data that the journey has not/);
    assert.ok(sent.every(({ path }) => path !== "/neu"));
  }
});

test("a step that empties a table is left out although the table was empty in the recording", async () => {
  const { report, text } = await recordAndRehearse(notesWith(deleteAll), async (send) => [
    await send("POST /neu"),
    await send("POST /zettel"),
  ]);
  assert.match(report, /left out +POST \/neu: it deletes data that the journey has not created/);
  assert.doesNotMatch(text, /POST \/neu/);
});

test("a step stays if it scans for the user's own item, by an id or with a filter", async () => {
  for (const hasId of [true, false]) {
    const { report } = await recordAndRehearse(
      notesWith(async ({ fields }, call, ids) => {
        await call("Scan", hasId ? "" : "ann");
        await call("Delete", fields["id"] ?? [...ids].at(-1)!);
      }),
      async (send) =>
        send("POST /weg", JSON.parse([(await send("POST /zettel")).body, "{}"][hasId ? 0 : 1]!) as object),
    );
    assert.match(report, /2 of 2 routes replay/);
  }
});

test("each user books a period of their own, with the recorded length", async () => {
  for (const [von, bis] of [
    ["2030-05-01", "2030-05-04"],
    ["2030-05-01T23:30:00+02:00", "2030-05-02T01:00:00+02:00"],
  ] as const) {
    const { report, text } = await recordAndRehearse(
      async ({ fields }, call) => {
        const [start, end] = [Date.parse(fields["von"]!), Date.parse(fields["bis"]!)];
        const isValid = start >= Date.parse(von) && end - start === Date.parse(bis) - Date.parse(von);
        return { status: isValid && !(await call("Create", String(start))) ? 201 : 409 };
      },
      (send) => send("POST /stays", { geboren: "1990-01-02", von, bis }),
    );
    assert.match(report + text, /1 of 1.*bis: (date 3|time 90).*geboren: "?1990-01-02/s);
  }
});

test("a page that only reads is no deletion, whatever its name is", async () => {
  const { report } = await recordAndRehearse(
    async (_, call) => void (await call("Get", "7")),
    (send) => send("GET /notes/7/delete"),
    { seeded: ["7"] },
  );
  assert.match(report, /1 of 1 routes replay/);
});

test("a recording without any call says that no effect was compared", async () => {
  assert.match(
    (
      await recordAndRehearse(
        async () => {},
        (send) => send("POST /"),
      )
    ).report,
    /saw no DynamoDB call, so it was not checked/,
  );
});

test("a deletion that asks for the password is no login", async () => {
  const actionByPath = { "/join": "Put", "/enter": "Get", "/leave": "Delete" } as const;
  const { text } = await recordAndRehearse(
    async ({ path, fields }, call) => {
      await call(actionByPath[path as keyof typeof actionByPath], `u#${fields["email"]}`);
    },
    async (send) => {
      for (const path of Object.keys(actionByPath))
        await send(`POST ${path}`, { email: "ann@example.org", password: "Own-secret-1" });
    },
  );
  assert.match(text, /\/enter.*login: true.*\/leave/s);
  assert.doesNotMatch(text, /\/leave.*login: true/s);
});

test("a step that empties a table is left out although it has an id that names nothing deleted", async () => {
  const deleteTable: StoredModel = async (_, call) => void (await call("DeleteTable", ""));
  for (const model of [deleteAll, deleteTable]) {
    const { report, sent } = await recordAndRehearse(notesWith(model), async (send) => [
      await send("POST /zettel"),
      await send("POST /neu", { runId: "run-4711" }),
    ]);
    assert.match(report, /it deletes data that the journey has not created/);
    assert.ok(sent.every(({ path }) => path !== "/neu"));
  }
});
