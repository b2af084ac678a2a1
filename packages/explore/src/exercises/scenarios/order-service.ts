// The scenarios of exercises/tasks/order-service.md. A slow machine can only make a program look more persistent, and
// the limit for a reply has a margin, so the rules about time hold under load.
import { durationText } from "@azimuth/harness/duration.ts";
import { errorResponse } from "../../calls/responses.ts";
import type { Reply } from "../../explore-deps.ts";
import { tableOf, type Exercise } from "../exercise.ts";
import type { RequestOptions, Trial } from "../trial.ts";
import { demand, SuspectedViolation } from "../violation.ts";

const replyMsMax = 10_000;
const marginMs = 4_000;
const errorMsMin = 3_000;
const requestsMin = 3;
const requestsMax = 20;

const limit = {
  limitMs: replyMsMax + marginMs,
  lateText: `Worker 1 had not replied after ${durationText(replyMsMax + marginMs)}. The limit is 10 s.`,
};

export const orderService: Exercise = {
  tables: [tableOf("Orders")],
  keepsSdkAttempts: true,
  scenarios: [{
    name: "Orders are stored before, during and after the loss of a zone",
    faults: [],
    async play(trial) {
      const { cluster } = trial.testbed;
      await order(trial);
      trial.note("cuts the power of the node that leads Orders, the only node of its zone");
      await cluster.kill("leader of Orders");
      trial.injected.add("a zone loses power");
      try {
        await order(trial, { mayFail: true });
        await order(trial, { mayFail: true });
      } finally {
        await cluster.heal();
      }
    },
  }, {
    name: "An order gets a reply in time while the endpoint is silent",
    faults: [],
    async play(trial) {
      const description = "the endpoint accepts the request and never responds";
      await order(trial, { outage: { description, reply: ({ ended }) => ended.over.then(() => "reset") } });
    },
  }, {
    name: "An order is retried, with pauses, while the endpoint is unavailable",
    faults: [],
    async play(trial) {
      await order(trial, { outage: { description: "every request fails with HTTP 503", reply: unavailable } });
    },
  }, {
    name: "An order is stored although its first request gets no response",
    faults: [],
    async play(trial) {
      let requests = 0;
      await order(trial, {
        outage: {
          description: "the first request is accepted and never gets a response",
          reply: ({ ended }) => (requests++ === 0 ? ended.over.then(() => "reset") : undefined),
        },
      });
    },
  }, {
    name: "An order is stored although a response is lost or a call is throttled",
    faults: ["lost-response", "throttling"],
    play: (trial) => order(trial, { mayFail: true }),
  }],
};

async function unavailable(): Promise<Reply> {
  return errorResponse(503, "ServiceUnavailable", { message: "The service is unavailable" });
}

/** Sends an order. If it fails within the rules, it is sent again without the outage, and must then succeed. */
async function order(trial: Trial, options: Pick<RequestOptions, "outage"> & { mayFail?: boolean } = {}) {
  const [id, cents] = [trial.id("order"), String(trial.random.between(100, 9_999))];
  const request = `order ${id} ${cents}`;
  let answer: string | undefined;
  if (options.outage !== undefined || options.mayFail === true) {
    const attempt = await trial.askOnce(1, request, { ...limit, ...options });
    const { response, durationMs, requests } = attempt;
    const effort = `${requests} ${requests === 1 ? "request" : "requests"} in ${durationText(durationMs)}`;
    demand(response.kind === "reply", "Worker 1 exited instead of replying.");
    demand(requests <= requestsMax, `Worker 1 sent ${effort} for one order. The limit is ${requestsMax} requests.`);
    answer = attempt.answer;
    if (answer === undefined && (requests < requestsMin || durationMs < errorMsMin)) {
      throw new SuspectedViolation(`Worker 1 gave up after ${effort}. It must try at least ${requestsMin} times, ` +
        `and for at least ${durationText(errorMsMin)}.`);
    }
    if (answer === undefined) trial.note("sends the order again, without a fault of the endpoint");
  }
  answer ??= await trial.ask(1, request, limit);
  demand(answer === "stored", `Worker 1 replied "${answer}" instead of "stored".`);
  demand((await trial.get("Orders", id))?.["cents"]?.N === cents,
    `The reply was "stored", but Orders has no item ${id} with the number ${cents} in cents.`);
}
