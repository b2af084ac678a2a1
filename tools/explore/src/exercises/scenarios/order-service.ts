// The scenarios of exercises/tasks/order-service.md. A slow machine can only make a program look more persistent, and
// the limit for a reply has a margin, so the rules about time hold under load.
//
// A count of requests does not show that a program retries its write. Two faults therefore hit the attempts that would
// have stored the order, whatever their form, and the order must be stored after them.
import { durationText } from "@azimuth/foundation/text/durations.ts";
import { errorResponse } from "@azimuth/problems/calls/responses.ts";
import type { Reply } from "@azimuth/harness/http-messages.ts";
import { tableOf, type Exercise } from "../exercise.ts";
import { serially, staySilent, type Outage, type OutageAttempt } from "../outage.ts";
import { saveItems } from "../saved-items.ts";
import type { Attempt, RequestOptions, Trial, WorkerNumber } from "../trial.ts";
import { demand, SuspectedViolation } from "../violation.ts";
import { runZoneDrill } from "../zone-drill.ts";

const replyMsMax = 10_000;
const marginMs = 4_000;
const errorMsMin = 3_000;
const requestsMin = 3;
const requestsMax = 20;
const shortOutageMs = 1_000;
/** A program that retries for `errorMsMin` still has an attempt after this time. */
const shortOutageMsMax = 2_000;

export const orderService: Exercise = {
  tables: [tableOf("Orders")],
  keepsSdkAttempts: true,
  workers: 3,
  scenarios: [
    {
      name: "Orders are stored before, during and after the loss of a zone",
      faults: [],
      play: (trial) =>
        runZoneDrill(trial, {
          table: "Orders",
          request: (worker, outage) =>
            outage === undefined ? newOrder(trial, worker).store() : newOrder(trial, worker).storeDuring(outage),
          lastRequest: (worker, outage) => newOrder(trial, worker).sendOnce(outage),
        }),
    },
    {
      name: "An order gets a reply in time while the endpoint is silent",
      faults: [],
      play: (trial) =>
        newOrder(trial).storeDuring({
          description: "the endpoint accepts the request and never responds",
          handle: staySilent,
        }),
    },
    {
      name: "An order is retried, with pauses, while the endpoint is unavailable",
      faults: [],
      async play(trial) {
        const order = newOrder(trial);
        // Undoing a write takes the grader's time, which must not count as a pause of the program.
        let [failures, beganAt, arrivedAt, undoingMs] = [0, Infinity, 0, 0];
        await order.storeAfter({
          description: "writes of the order fail with HTTP 503, twice and for one second",
          handle: order.failingWrites(
            () => {
              arrivedAt = trial.clock.now();
              const outageMs = Math.min(shortOutageMs + undoingMs, shortOutageMsMax);
              return failures >= requestsMin - 1 && arrivedAt >= beganAt + outageMs;
            },
            (attempt) => {
              if (failures++ === 0) beganAt = trial.clock.now();
              else undoingMs += trial.clock.now() - arrivedAt;
              return unavailable(attempt);
            },
          ),
        });
        await newOrder(trial).storeDuring({ description: "every request fails with HTTP 503", handle: unavailable });
      },
    },
    {
      name: "An order is stored although its first request gets no response",
      faults: [],
      async play(trial) {
        let requests = 0;
        await newOrder(trial).storeDuring({
          description: "the first request is accepted and never gets a response",
          handle: (attempt) => (requests++ === 0 ? staySilent(attempt) : attempt.next()),
        });
        const order = newOrder(trial);
        let failures = 0;
        await order.storeAfter({
          description: "the first write of the order is accepted and never gets a response",
          handle: order.failingWrites(
            () => failures > 0,
            (attempt) => (failures++, staySilent(attempt)),
          ),
        });
      },
    },
    {
      name: "An order is stored although a response is lost or a call is throttled",
      faults: ["lost-response", "throttling"],
      play: (trial) => newOrder(trial).storeDuring(undefined),
    },
  ],
};

async function unavailable({ markFault }: OutageAttempt): Promise<Reply> {
  markFault();
  return errorResponse(503, "ServiceUnavailable", { message: "The service is unavailable" });
}

function newOrder(trial: Trial, worker: WorkerNumber = 1) {
  const [id, cents] = [trial.id("order"), String(trial.random.between(100, 9_999))];
  const [request, limitMs] = [`order ${id} ${cents}`, replyMsMax + marginMs];
  const limit: RequestOptions = {
    limitMs,
    lateText: `Worker ${worker} had not replied after ${durationText(limitMs)}. The limit is 10 s.`,
  };
  const isStored = async (): Promise<boolean> => (await trial.get("Orders", id))?.["cents"]?.N === cents;
  const send = (outage: Outage | undefined): Promise<Attempt> => trial.askOnce(worker, request, { ...limit, outage });
  const expectStored = async (answer: string): Promise<void> => {
    demand(answer === "stored", `Worker ${worker} replied "${answer}" instead of "stored".`);
    demand(await isStored(), `The reply was "stored", but Orders has no item ${id} with the number ${cents} in cents.`);
  };
  const store = async (): Promise<void> => expectStored(await trial.ask(worker, request, limit));
  /** An order that has failed within the rules is sent again without the outage, and must then succeed. */
  const conclude = (attempt: Attempt): Promise<void> => {
    demand(attempt.response.kind === "reply", `Worker ${worker} exited instead of replying.`);
    if (attempt.answer !== undefined) return expectStored(attempt.answer);
    if (attempt.failedRequests < requestsMin || attempt.durationMs < errorMsMin) {
      const failed = attempt.failedRequests < attempt.requests ? `, of which ${attempt.failedRequests} failed` : "";
      throw new SuspectedViolation(
        `Worker ${worker} gave up after ${effortText(attempt)}${failed}. It must try at ` +
          `least ${requestsMin} times, and for at least ${durationText(errorMsMin)}.`,
      );
    }
    trial.note("sends the order again, without a fault of the endpoint");
    return store();
  };
  return {
    store,
    /** Allows any failure, but no false reply. */
    async sendOnce(outage: Outage): Promise<void> {
      const { answer } = await send(outage);
      if (answer !== undefined) await expectStored(answer);
    },
    /** Allows an error within the rules. */
    async storeDuring(outage: Outage | undefined): Promise<void> {
      const attempt = await send(outage);
      demand(
        attempt.requests <= requestsMax,
        `Worker ${worker} sent ${effortText(attempt)} for one order. The limit is ${requestsMax} requests.`,
      );
      await conclude(attempt);
    },
    /** Requires that the program outlasts the outage, unless the cluster itself fails. */
    async storeAfter(outage: Outage): Promise<void> {
      const attempt = await send(outage);
      const hasGivenUp = attempt.response.kind === "reply" && attempt.answer === undefined;
      if (hasGivenUp && !attempt.hasServerError && !(await isStored())) {
        throw new SuspectedViolation(
          `Worker ${worker} gave up after ${effortText(attempt)}, and did not write the ` +
            "order again after a short failure.",
        );
      }
      await conclude(attempt);
    },
    /** Executes each call. Until `isOver`, one that has stored the order is undone, and gets the reply of `fail`. */
    failingWrites(isOver: () => boolean, fail: Outage["handle"]): Outage["handle"] {
      const inTurn = serially();
      return async (attempt) =>
        (
          await inTurn(async (): Promise<{ reply: Reply | Promise<Reply> }> => {
            const { call, next } = attempt;
            if (isOver() || call.access === "read") return { reply: await next() };
            const restore = await saveItems(trial.testbed);
            // The cluster would remember the token, and ignore the retry of a transaction that was undone.
            const token = "ClientRequestToken" in call.request ? { ClientRequestToken: trial.id("token") } : {};
            const reply = await next({ ...call.request, ...token });
            if (!(await isStored())) return { reply };
            await restore();
            return { reply: fail(attempt) };
          })
        ).reply;
    },
  };
}

function effortText({ requests, durationMs }: Attempt): string {
  return `${requests} ${requests === 1 ? "request" : "requests"} in ${durationText(durationMs)}`;
}
