// Tests that the comparison with the steady state finds each kind of damage with its exact count, and accuses no
// service whose responses or items merely change with time.
import assert from "node:assert/strict";
import { test } from "node:test";
import { withRoutes, provisionalNameOf } from "../src/run/service/program-routes.ts";
import { idOf, judgeScript, timeOf, type Step } from "./route-history.ts";

const reading = { line: "GET /products" };
const isHit = ({ isFaulty, n }: Step): boolean => isFaulty && n % 10 === 0;

/** Reads, and responds with `hidden` if that has failed. */
const hiding =
  (usual: (step: Step) => unknown, hidden: unknown, status = 200) =>
  (step: Step): void => {
    step.get(isHit(step) ? { fate: "failed" } : {});
    step.respond(isHit(step) ? status : 200, isHit(step) ? hidden : usual(step));
  };

/** Stores an order and a task, which a worker turns into a shipment unless `ships` says otherwise. */
const shop =
  (ships: (step: Step) => boolean = () => true) =>
  (step: Step): void => {
    const { id, put, remove, respond } = step;
    put("Orders", { id: `order#${id}`, item: "tea", at: timeOf(step.n) });
    put("Outbox", { id });
    respond(201, { id });
    if (!ships(step)) return;
    put("Shipments", { id: `s-${step.n}`, order: id }, { after: 500 });
    remove("Outbox", id, { after: 510 });
  };

test("a correct service has no finding, and the responses and items of its later requests were compared", () => {
  const { found, checks } = judgeScript(shop());
  assert.deepEqual(
    [found, checks.map(({ subject, checked, unchecked }) => [subject, checked, unchecked])],
    [
      [],
      [
        ["responses", 240, []],
        ["items", 300, []],
      ],
    ],
  );
});

test("content that is gone from a 200 after a failed read is wrong, whatever form the response has", () => {
  const growing = ({ n }: Step) => ({
    products: Array.from({ length: n + 1 }, (_, at) => ({ name: `p${at}`, price: at })),
  });
  for (const [usual, hidden, text, status] of [
    [growing, { products: [] }, '200 with "products": []'],
    [growing, {}, "200 with {}"],
    [() => ({ values: [1, 2] }), { values: [1, null] }, '200 with "values[]": 1, null'],
    [() => [1, 2, 3], [1], "200 with a list of 1"],
    [() => ({ data: { n: 1 } }), { data: null }, '200 with "data": null'],
    [() => ({ n: 5 }), { n: 0 }, '200 with "n": 0'],
    [() => "ok", "error", '200 with "error"'],
    [() => `<p>${"tea ".repeat(99)}</p>`, "<p></p>", "200 with 7 bytes"],
    [() => [1], "", "204", 204],
  ] as const) {
    const {
      found,
      findings: [finding],
    } = judgeScript(hiding(usual, hidden, status), reading);
    assert.deepEqual(found, ["error: 6 wrong"], text);
    assert.ok(finding?.message.startsWith(`6 of 300 GET /products got ${text}`), finding?.message);
    assert.match(finding?.message ?? "", /after a failed GetItem; in the steady state each had /);
    assert.match(
      `${finding?.faulty.calls} ${finding?.faulty.faults}`,
      /instance-1: GetItem on Orders: InternalServerError, in 3 ms a fault/,
    );
  }
});

test("a cache that a failed read has emptied or shortened makes every later response of its instance wrong", () => {
  for (const cached of [[], ["tea"], ["tea", null]]) {
    const { found } = judgeScript(({ n, instance, get, respond }) => {
      if (n === 90) get({ fate: "failed" });
      respond(200, n >= 90 && instance === "instance-1" ? cached : ["tea", "coffee"]);
    }, reading);
    assert.deepEqual(found, ["error: 70 wrong"], JSON.stringify(cached));
  }
});

test("a new text after failed calls is wrong also on a route with two usual ones, but once is only a warning", () => {
  const usual = ({ n }: Step) => ({ message: n % 2 === 0 ? "updated" : "already approved" });
  const { found, findings } = judgeScript(hiding(usual, { message: "no such ticket" }), reading);
  assert.deepEqual(found, ["error: 6 wrong"]);
  assert.match(findings[0]?.message ?? "", /each had "message": "already approved" or "updated"\.$/);
  const once = (step: Step) =>
    step.n === 90 ? hiding(usual, { message: "rare" })(step) : step.respond(200, usual(step));
  assert.deepEqual(judgeScript(once, reading).found, ["warning: 1 wrong"]);
  assert.deepEqual(
    judgeScript(
      hiding(({ n }) => ({ message: `text ${n}` }), { message: "other" }),
      reading,
    ).found,
    [],
  );
});

test("a single 4xx after a failed call is a warning", () => {
  const { found } = judgeScript(({ n, get, respond }) => {
    get(n === 90 ? { fate: "failed" } : {});
    respond(n === 90 ? 401 : 200);
  }, reading);
  assert.deepEqual(found, ["warning: 1 wrong"]);
});

test("a date, a leader's name, a list that grows and a value that varies anyway are not wrong, also amid failed calls", () => {
  for (const [name, body] of Object.entries<(n: number) => unknown>({
    "a date": (n) => ({
      today: n < 90 ? "2026-12-31" : "2027-01-01",
      at: `${n < 70 ? "23:59" : "00:00"}`,
      ms: timeOf(n),
    }),
    "a day": (n) => ({ day: n < 90 ? 31 : 1, weekday: n < 90 ? "Thursday" : "Friday" }),
    "a leader": (n) => ({ leader: n < 80 ? "a" : "b" }),
    "a list": (n) => ({ rows: n < 90 ? [] : [{ id: 1 }], ...(n > 100 && { next: "page" }) }),
    "a cache": (n) => ({ isCached: n < 60 || n % 40 !== 0 }),
    "a sold-out product": (n) => ({ offers: n >= 60 && n % 40 < 3 ? [] : ["tea"] }),
  })) {
    const { found } = judgeScript(({ n, isFaulty, get, respond }) => {
      get(isFaulty ? { fate: "failed" } : {});
      respond(200, body(n));
    }, reading);
    assert.deepEqual(found, [], name);
  }
});

test("a difference that no call explains, or that the status announces, is only a warning", () => {
  assert.deepEqual(judgeScript((step) => step.respond(200, isHit(step) ? [] : [1]), reading).found, [
    "warning: 6 wrong",
  ]);
  assert.deepEqual(
    judgeScript(
      hiding(() => ({ n: 1 }), { isQueued: true }, 202),
      reading,
    ).found,
    ["warning: 6 wrong"],
  );
});

test("a rule accepts a fallback by its route or its member, and the verdict names that", () => {
  const fallback = hiding(() => ({ source: "database", n: 1 }), { source: "cache", n: 1 });
  for (const [rule, count] of [
    [{ route: "GET /products" }, 0],
    [{ attribute: "source" }, 0],
    [{ attribute: "n" }, 1],
    [{ type: "lost" }, 1],
  ] as const) {
    const { found, tolerated } = judgeScript(fallback, { ...reading, ignore: [rule] });
    assert.deepEqual([found.length, tolerated], [count, count === 0 ? ["ignore-rule"] : []]);
  }
});

test("an acknowledged request whose write failed is lost, also if only its response has the id", () => {
  for (const line of ["PUT /orders/{id}", "POST /orders"]) {
    const { found, findings } = judgeScript(
      (step) => {
        step.put("Orders", { id: `order${step.id}` }, isHit(step) ? { fate: "failed" } : {});
        step.respond(201, { id: step.id });
      },
      { line },
    );
    assert.deepEqual(
      [found, findings[0]?.message],
      [
        ["error: 6 lost"],
        `6 of 300 ${line} left no item in Orders; in the steady state each left 1. They followed a failed PutItem.`,
      ],
    );
  }
});

test("an explanation that holds for only some of the requests says for how many", () => {
  const lost = judgeScript((step) => {
    if (step.n !== 200 && step.n !== 250) step.put("Orders", { id: step.id }, isHit(step) ? { fate: "failed" } : {});
    step.respond(201);
  });
  assert.match(lost.findings[0]?.message ?? "", /^8 of 300 .* each left 1\. 6 of them followed a failed PutItem\.$/);
  const refused = judgeScript((step) => {
    step.put("Orders", { id: step.id }, isHit(step) ? { fate: step.n === 70 ? "late" : "lost" } : {});
    step.respond(isHit(step) ? 409 : 201);
  });
  assert.match(refused.findings[0]?.message ?? "", /^6 of 300 .* stored\. 5 of them followed a PutItem whose response/);
});

test("a later step that sends the value of an earlier one is not said to lack a unique value", () => {
  const { checks } = judgeScript((step) => {
    step.put("Orders", { id: step.id });
    step.respond(201);
    step.respond(200, "", { line: "DELETE /orders/{id}" });
  });
  assert.deepEqual(
    checks.find(({ route, subject }) => route === "DELETE /orders/{id}" && subject === "items")?.unchecked,
    ["the requests reuse the values of earlier requests, so their own writes cannot be traced"],
  );
});

test("an item that was never written is not taken for one that a later write removed", () => {
  const { findings } = judgeScript((step) => {
    step.put("Orders", { id: `a ${step.id}` });
    step.put("Orders", { id: `b ${step.id}` }, isHit(step) ? { fate: "failed" } : {});
    step.respond(201);
  });
  assert.match(
    findings[0]?.message ?? "",
    /left 1 item in Orders; in the steady state each left 2\. They followed a failed PutItem\.$/,
  );
});

test("a request that failed or was redirected is not lost, and its partial work is a warning", () => {
  for (const status of [503, 307, 308]) {
    const { findings } = judgeScript((step) => {
      step.put("Orders", { id: step.id });
      step.put("Charges", { id: step.id }, isHit(step) ? { fate: "failed" } : {});
      step.respond(isHit(step) ? status : 201);
    });
    assert.deepEqual(
      findings.map(({ level, message }) => [level, message]),
      status < 400
        ? []
        : [
            [
              "warning",
              "6 of 300 PUT /orders/{id} failed after only some of their writes, and left no item in Charges.",
            ],
          ],
    );
  }
});

test("a request that is refused although its write was applied is wrong, and one that fails openly is not", () => {
  for (const [status, expected] of [
    [409, ["error: 6 wrong"]],
    [503, []],
    [429, []],
  ] as const) {
    const { found, findings } = judgeScript((step) => {
      step.put("Orders", { id: step.id }, isHit(step) ? { fate: "lost" } : {});
      step.respond(isHit(step) ? status : 201);
    });
    assert.deepEqual(found, expected);
    for (const { message } of findings)
      assert.match(message, /409, but are stored\. They followed a PutItem whose response was lost/);
  }
});

test("a repetition that is applied twice is a finding for PUT, and a warning for POST", () => {
  const charging = (step: Step): void => {
    step.put("Charges", { id: `a${step.n}`, order: step.id }, isHit(step) ? { fate: "lost" } : {});
    if (isHit(step)) step.respond(503);
    if (isHit(step)) step.put("Charges", { id: `b${step.n}`, order: step.id }, { after: 22 });
    step.respond(201);
  };
  const {
    found,
    findings: [finding],
  } = judgeScript(charging);
  assert.deepEqual(
    [found, finding?.normal?.items.length, finding?.faulty.items.length],
    [["error: 6 duplicated"], 1, 2],
  );
  assert.deepEqual(judgeScript(charging, { line: "POST /orders/{id}" }).found, ["warning: 6 duplicated"]);
});

test("what a paused worker writes again is duplicated, and the finding names the pause", () => {
  const { found, findings } = judgeScript(
    (step) => {
      shop()(step);
      if (step.n >= 57 && step.n < 60)
        step.put("Shipments", { id: `late-${step.n}`, order: step.id }, { after: 6_500, by: "instance-1" });
    },
    { periods: [{ instance: "instance-1", state: "paused", began: timeOf(60), ended: timeOf(120) }] },
  );
  assert.deepEqual(found, ["error: 3 duplicated"]);
  assert.match(
    findings[0]?.message ?? "",
    /left 2 items in Shipments; in the steady state each left 1\. instance-1 wrote the later ones after its pause\.$/,
  );
});

test("an extra item that also occurs without a fault, or that nothing explains, is only a warning", () => {
  for (const hasExtra of [({ n }: Step) => n >= 60 && n % 50 === 0, isHit]) {
    const { found } = judgeScript((step) => {
      step.put("Orders", { id: step.id }, hasExtra !== isHit && step.isFaulty ? { fate: "lost" } : {});
      if (hasExtra(step)) step.put("Orders", { id: `gift-${step.n}`, order: step.id });
      step.respond(201);
    });
    assert.match(found.join(), /^warning: \d duplicated$/);
  }
});

test("the requests that a dead worker has left were never completed, unless it was still making progress", () => {
  const dead = shop(({ n }) => n < 100);
  const { found, findings } = judgeScript(dead);
  assert.deepEqual(found, ["error: 200 never completed"]);
  assert.match(
    findings[0]?.message ?? "",
    /left no item in Shipments; .* The last write to Shipments was that of instance-1 at 10/,
  );
  const busy = judgeScript(dead, { isSettled: false });
  assert.deepEqual([busy.found, busy.unchecked], [[], "a worker was still busy with 200 of them"]);
  assert.deepEqual(judgeScript(shop(({ n }) => n < 295)).found, []);
});

test("an item that stays in an earlier state was never completed, and one that a retry has raised is changed", () => {
  const pending = judgeScript((step) => {
    step.put("Orders", { id: step.id, state: "pending" });
    step.respond(201);
    if (!isHit(step)) step.put("Orders", { id: step.id, state: "paid" }, { after: 300 });
  });
  assert.deepEqual(pending.found, ["error: 6 never completed"]);
  const { found, findings } = judgeScript((step) => {
    step.put("Carts", { id: step.id, quantity: 1 }, isHit(step) ? { fate: "lost" } : {});
    if (isHit(step)) step.put("Carts", { id: step.id, quantity: 2 }, { after: 6 });
    step.respond(200);
  });
  assert.deepEqual([found, findings[0]?.attributes], [["error: 6 changed"], ["quantity"]]);
  assert.match(
    findings[0]?.message ?? "",
    /left "quantity": 2 in Carts; in the steady state each left "quantity": 1\. They followed a PutItem whose response/,
  );
});

test("an attribute that changes with the date or the leader is not changed", () => {
  const { found, tolerated } = judgeScript(({ n, id, isFaulty, put, respond }) => {
    put(
      "Orders",
      { id, day: n < 90 ? 31 : 1, date: n < 90 ? "2026-12-31" : "2027-01-01", by: n < 70 || n > 200 ? "a" : "b" },
      isFaulty && n % 5 === 0 ? { fate: "lost" } : {},
    );
    respond(201);
  });
  assert.deepEqual([found, tolerated.toSorted()], [[], ["lasting-change", "varies-anyway"]]);
});

test("in an item that requests share, an id that is there twice is duplicated, and one that was overwritten is lost", () => {
  const lines: string[] = [];
  const { found } = judgeScript(
    (step) => {
      if (step.n === 81) lines.pop();
      lines.push(...(step.n === 70 || step.n === 100 ? [step.id, step.id] : [step.id]));
      step.put("Carts", { id: "shared", lines: [...lines] }, isHit(step) ? { fate: "lost" } : {});
      step.respond(200, { lines });
    },
    { line: "POST /cart/{id}" },
  );
  assert.deepEqual(found.toSorted(), ["error: 1 lost", "error: 2 duplicated"]);
});

test("an item that a later request has deleted, or that has expired, is not lost", () => {
  const deleted = judgeScript((step) => {
    const isDeleting = step.isFaulty && step.n % 10 === 1;
    step.put("Orders", { id: step.id });
    step.respond(201);
    if (isDeleting) step.remove("Orders", idOf(step.n - 1));
    if (isDeleting) step.respond(204, "", { line: "DELETE /orders/{order}", sent: [idOf(step.n - 1)] });
  });
  assert.deepEqual(deleted.found, []);
  assert.match(deleted.unchecked, /6 of 300 were changed by later requests/);
  const expired = judgeScript(shop(), { expires: ({ table, key }) => table === "Orders" && key.includes(idOf(70)) });
  assert.deepEqual([expired.found, expired.unchecked], [[], "1 of 300 have an item that has expired"]);
});

test("what cannot be traced or compared is reported as not checked, and is no finding", () => {
  const storing =
    (key: (step: Step) => string, after = 2) =>
    (step: Step): void => {
      if (!isHit(step)) step.put("Orders", { id: key(step) }, { after });
      step.respond(201);
    };
  for (const [script, options, reason] of [
    [storing(({ n }) => `${n}`), {}, /^no item contains a value of the requests or their responses$/],
    [storing(({ n }) => `${n}`), { line: "POST /orders" }, /^the requests have no unique value/],
    [
      storing(({ id }) => id, 5_500),
      {},
      /^\d of the 10 requests that a comparison needs were complete before the first fault/,
    ],
    [
      storing(({ id }) => id),
      { blindSpans: [{ began: timeOf(60), ended: timeOf(120) }] },
      /^61 of 300 came while writes were not recorded$/,
    ],
    [
      (step: Step) => step.n % 20 || step.respond(200, step.n < 60 ? [1] : []),
      reading,
      /^the steady state had 3 of the 10 responses/,
    ],
  ] as const) {
    const { found, unchecked } = judgeScript(script, options);
    assert.deepEqual(found, []);
    assert.match(unchecked, reason);
  }
});

test("the requests of a program get routes by the form of their ids, by their variety, and by their GraphQL query", () => {
  const words = Array.from({ length: 30 }, (_, at) => "w".repeat(at + 1));
  const messages = [
    ...words.flatMap((word, at) => [[`/orders/${idOf(at)}?key=1`], [`/v1/users/${word}/posts/${at}`]]),
    ["/v1/users/me"],
    ["/products"],
    ...["a", "b"].flatMap((id) => [
      ["/graphql", `{"query":"{order(id:\\"${id}\\"){id}}"}`],
      ["/graphql", '{"query":"{orders{id}}"}'],
    ]),
  ].map(([path = "", body]) => ({ method: "POST", path, headers: {}, body }));
  const requests = messages.map((message) => ({
    name: provisionalNameOf(message),
    arrival: 1,
    attempt: 1,
    began: 0,
    ended: 0,
    instance: null,
    status: 200,
    failure: null,
    result: "ok" as const,
  }));
  assert.deepEqual(
    [...new Set(withRoutes(requests).map(({ name }) => name.slice(5)))],
    ["/orders/{id}", "/v1/users/{id}/posts/{id}", "/v1/users/me", "/products", "/graphql", "/graphql (2)"],
  );
});

test("a repeated write that gets another result is a warning", () => {
  const { found, findings } = judgeScript((step) => {
    step.put("Orders", { id: step.id });
    if (isHit(step)) step.respond(503);
    step.respond(200, { success: !isHit(step) });
  });
  assert.deepEqual(found, ["warning: 6 wrong"]);
  assert.match(findings[0]?.message ?? "", /got 200 with "success": false, when their users repeated them/);
});

test("an item is not lost because its generated key did not look like an id in the response", () => {
  let link = "";
  const { found } = judgeScript((step) => {
    if (link !== "") step.respond(200, "", { line: "GET /{link}", sent: [link] });
    link = `link${step.id.slice(-12)}`;
    step.put("Links", { id: link, target: step.id });
    step.respond(200, { link: isHit(step) ? "short" : link });
  });
  assert.deepEqual(
    found.filter((each) => each.includes("lost")),
    [],
  );
});

test("a repeated request that sends no unique value is unchecked, because its duplicate cannot be found", () => {
  const { checks } = judgeScript(
    (step) => {
      if (isHit(step)) step.respond(503);
      step.put("Payments", { id: step.id });
      step.respond(200, { id: step.id });
    },
    { line: "POST /payments" },
  );
  assert.match(checks.at(-1)?.unchecked.join() ?? "", /^6 of \d+ were repeated, and sent no unique value/);
});

test("a 4xx after a failed call is wrong, unless it invites a retry, also occurs without faults, or follows no bad call", () => {
  const { found, findings } = judgeScript(
    hiding(() => [1], "No such user.", 404),
    reading,
  );
  assert.deepEqual(
    [found, findings[0]?.message],
    [
      ["error: 6 wrong"],
      "6 of 300 GET /products got 404, which blames the request, after a failed GetItem; in the steady state none did.",
    ],
  );
  for (const status of [409, 429, 503])
    assert.deepEqual(
      judgeScript(
        hiding(() => [1], "", status),
        reading,
      ).found,
      [],
      `${status}`,
    );
  assert.deepEqual(judgeScript((step) => step.respond(isHit(step) ? 404 : 200), reading).found, []);
  assert.deepEqual(
    judgeScript(({ n, isFaulty, get, respond }) => {
      get(isFaulty ? { fate: "failed" } : {});
      respond(n % 10 === 0 ? 404 : 200);
    }, reading).found,
    [],
  );
  assert.deepEqual(
    judgeScript(
      hiding(() => [1], "", 404),
      { ...reading, ignore: [{ route: "GET /products" }] },
    ).found,
    [],
  );
});

test("a request whose worker in another program was killed is never completed, and not lost", () => {
  const periods = [{ instance: "mailer@az-1", state: "killed" as const, began: timeOf(90), ended: timeOf(120) }];
  const { found, findings } = judgeScript(
    ({ n, id, put, respond }) => {
      respond(202);
      if (n !== 90) put("Mails", { id }, { after: 300, by: "mailer@az-1" });
    },
    { periods },
  );
  assert.deepEqual(found, ["error: 1 never completed"]);
  assert.match(findings[0]?.message ?? "", /mailer@az-1 does this work, and was down at that time\.$/);
});

test("a counter whose failed write is acknowledged is lost, unless the write was applied, repeated or left for later", () => {
  const found = (fate: "failed" | "lost", { status = 200, againAfter = 0 } = {}) =>
    judgeScript(
      (step) => {
        step.put("Counters", { id: "visits", n: step.n }, isHit(step) ? { fate, after: 1 } : {});
        if (isHit(step) && againAfter > 0) step.put("Counters", { id: "visits", n: step.n }, { after: againAfter });
        step.respond(isHit(step) ? status : 200);
      },
      { line: "POST /visits" },
    ).found.filter((each) => each.startsWith("error"));
  assert.deepEqual(found("failed"), ["error: 6 lost"]);
  assert.deepEqual(found("lost"), []);
  for (const options of [{ status: 503 }, { status: 202 }, { againAfter: 5 }, { againAfter: 50 }]) {
    assert.deepEqual(found("failed", options), [], JSON.stringify(options));
  }
});

test("a page that shrinks after failed reads is wrong, and one whose size varies anyway is not", () => {
  const page = (length: number): string => `<p>${"x".repeat(length)}</p>`;
  assert.deepEqual(
    judgeScript(
      hiding(({ n }) => page(100 + n), page(90)),
      reading,
    ).found,
    ["error: 6 wrong"],
  );
  for (const lengthAt of [
    (n: number) => 400 - n,
    (n: number) => (n < 75 ? 100 : 101),
    (n: number) => 100 + ((n * 37) % 211),
  ]) {
    const { found } = judgeScript(
      (step) => hiding(({ n }) => page(lengthAt(n)), page(lengthAt(step.n)))(step),
      reading,
    );
    assert.deepEqual(found, [], `${lengthAt}`);
  }
});

test("a wrong response is not blamed on an error if the service's calls only succeeded late", () => {
  const { symptoms } = judgeScript((step) => {
    step.get(isHit(step) ? { fate: "late" } : {});
    step.respond(200, isHit(step) ? [] : [1]);
  }, reading);
  assert.deepEqual(
    symptoms.map(({ diagnosis }) => diagnosis.rule.kind),
    ["changed-response"],
  );
});

test("a changed response is explained by a retried addition only if that call returns the item", () => {
  const kindsWith = (returns: string) =>
    judgeScript((step) => {
      step.add(isHit(step), returns);
      step.respond(200, { likes: isHit(step) ? 2 : 1 });
    }).symptoms.map(({ diagnosis }) => diagnosis.rule.kind);
  assert.deepEqual([kindsWith("ALL_NEW"), kindsWith("NONE")], [["applied-twice"], ["changed-response"]]);
});

test("a 200 whose body may report its failed call is undecided, and neither wrong nor lost", () => {
  const writing =
    (failure: object) =>
    (step: Step): void => {
      step.put("Orders", { id: step.id }, isHit(step) ? { fate: "failed" } : {});
      step.respond(200, isHit(step) ? failure : { gut: true });
    };
  for (const [{ found, checks }, quote] of [
    [
      judgeScript(
        hiding(() => ({ rows: [1] }), { fehler: "nein" }),
        reading,
      ),
      '"fehler": "nein"',
    ],
    [judgeScript(writing({ fehler: "nein" })), '"fehler": "nein"'],
    [judgeScript(writing({ gut: false })), '"gut": false'],
  ] as const) {
    const reason = checks[0]?.undecided?.[0]?.reason ?? "";
    assert.deepEqual(
      [found, reason.includes(quote), reason.startsWith("after a failed call, 6 ")],
      [[], true, true],
      reason,
    );
  }
  assert.deepEqual(judgeScript(writing({ gut: true })).found, ["error: 6 lost"]);
});

/** A worker ships each order, but not during the fault. A list shows whether the latest order is shipped. */
const listing =
  (isShipped: (step: Step) => boolean, { hides = false } = {}) =>
  (step: Step): void => {
    const { id, n, put, get, poll, respond, isFaulty } = step;
    poll({ after: 40, ...(isFaulty && { fate: "failed" }) });
    if (n % 2 === 1) {
      get(hides && isFaulty ? { fate: "failed" } : {});
      return respond(200, { latest: { item: "tea", ...(isShipped(step) && { carrier: "post" }) } }, reading);
    }
    put("Orders", { id });
    respond(201, { id });
    put("Orders", { id, carrier: "post" }, { after: isFaulty ? 100 * (120 - n) + 50 : 50 });
  };

test("a list that may show a worker's unfinished work leaves no verdict, unless a rule accepts it", () => {
  const script = listing(({ isFaulty }) => !isFaulty);
  const reasonsOf = ({ checks }: ReturnType<typeof judgeScript>) =>
    checks.flatMap(({ undecided = [] }) => undecided.map(({ reason }) => reason));
  const result = judgeScript(script);
  assert.deepEqual(result.found, ["warning: 30 wrong"]);
  assert.match(reasonsOf(result).join(), /^30 GET \/products .* a worker's unfinished work on Orders; .*`ignore`/);
  const accepted = judgeScript(script, { ignore: [{ type: "wrong", route: reading.line, attribute: "latest" }] });
  assert.deepEqual([accepted.found, reasonsOf(accepted)], [[], []]);
});

test("a worker excuses neither a list whose own call has failed, nor one that differs at only one instance", () => {
  assert.deepEqual(judgeScript(listing(({ isFaulty }) => !isFaulty, { hides: true })).found, ["error: 30 wrong"]);
  const impatient = (step: Step): void =>
    listing(({ isFaulty }) => !isFaulty)({ ...step, get: () => step.get(step.isFaulty ? { after: 20 } : {}) });
  assert.deepEqual(judgeScript(impatient).found, ["error: 30 wrong"], "the route has not waited for its call");
  const readingToo = (step: Step): void => {
    step.get({ after: 60 });
    listing(({ isFaulty }) => !isFaulty, { hides: true })(step);
  };
  assert.deepEqual(judgeScript(readingToo).found, ["error: 30 wrong"], "the worker makes the same call as the route");
  assert.deepEqual(judgeScript(listing(({ isFaulty, instance }) => !isFaulty || instance !== "instance-1")).found, [
    "error: 10 wrong",
  ]);
});

test("an item is compared beyond 150 paths, and one that is too deep or too wide makes the check partial", () => {
  const membersOf = (length: number, value: unknown) =>
    Object.fromEntries(Array.from({ length }, (_, at) => [`member${at}`, value]));
  const nested = (depth: number): unknown => (depth === 0 ? 1 : { in: nested(depth - 1) });
  const judge = (contentOf: (step: Step) => object) => {
    const { found, checks } = judgeScript((step) => {
      if (isHit(step)) step.get({ fate: "failed" });
      step.put("Orders", { id: step.id, ...contentOf(step) });
      step.respond(201, { id: step.id });
    });
    return [found, checks.find(({ subject }) => subject === "items")?.isPartial];
  };
  assert.deepEqual(
    judge((step) => ({ ...membersOf(10, membersOf(20, 1)), totals: { count: isHit(step) ? 2 : 1 } })),
    [["error: 6 changed"], undefined],
  );
  for (const content of [{ deep: nested(9) }, membersOf(50, 1)]) {
    assert.deepEqual(
      judge(() => content),
      [[], true],
    );
  }
});
