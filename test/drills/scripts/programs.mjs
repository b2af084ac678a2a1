// Small programs whose results must be equal in Node.js and in a simulation. None depends on the speed of the machine.
import { AsyncLocalStorage } from "node:async_hooks";
import { randomUUIDv7 } from "node:crypto";
import { EventEmitter, once } from "node:events";
import timers from "node:timers";
import {
  scheduler,
  setImmediate as immediate,
  setInterval as periods,
  setTimeout as sleep,
} from "node:timers/promises";
import { inspect, promisify, types } from "node:util";

const errorOf = ({ name, code, message, cause }) => ({ name, code, message, cause: cause?.name ?? cause });
const outcomeOf = (run) =>
  Promise.resolve()
    .then(run)
    .then((value) => ({ value }), errorOf);
const each = async (values, run) => {
  const results = [];
  for (const value of values) results.push(await outcomeOf(() => run(value)));
  return results;
};

/** Returns what `start` has noted after a later timer and an immediate. */
async function orderOf(start, ms = 30) {
  const order = [];
  start((name) => void order.push(name));
  await sleep(ms);
  await immediate();
  return order;
}

/** Returns whether a wait of 20 ms is neither far too long nor far too short. */
async function takes20Ms(wait) {
  const began = performance.now();
  const first = await Promise.race([wait().then(() => "wait"), sleep(200, "bound")]);
  return [first, performance.now() - began > 10];
}

const delays = [
  undefined,
  null,
  0,
  -5,
  0.4,
  1.9,
  NaN,
  Infinity,
  2 ** 31,
  "3",
  "3e0",
  "500ms",
  true,
  [2],
  {},
  1n,
  Symbol("a"),
];

const programs = {
  "Date has its name, length and text": () => [Date.name, Date.length, String(Date), Object.keys(Date)],
  "a date has the constructor Date": () =>
    [new Date(), new Date(0), structuredClone(new Date())].map((date) => [
      date.constructor === Date,
      Object.getPrototypeOf(date) === Date.prototype,
      types.isDate(date),
      Reflect.ownKeys(date),
    ]),
  "Date can be extended"() {
    class Day extends Date {}
    return [
      new Day().constructor.name,
      new Day() instanceof Date,
      new Date() instanceof Day,
      Math.abs(new Day() - Date.now()) < 6e4,
    ];
  },
  "Date takes any arguments": () => [
    inspect(new Date(undefined)),
    +new Date(null),
    new Date(2020, 1).getMonth(),
    Date.UTC(2020),
    Date.parse("2020"),
    typeof Date(0),
  ],
  "all wall clocks agree"() {
    const format = new Intl.DateTimeFormat("en", { year: "numeric", month: "numeric" });
    return [
      format.format() === format.format(new Date()),
      format.formatToParts()[2].value === String(new Date().getFullYear()),
      Math.abs(Date.parse(Date()) - Date.now()) < 6e4,
      Math.abs(performance.timeOrigin + performance.now() - Date.now()) < 6e4,
    ];
  },
  "Temporal has the time of Date"() {
    const { Now } = Temporal;
    const isNow = ({ epochMilliseconds }) => Math.abs(epochMilliseconds - Date.now()) < 6e4;
    const joined = Now.plainDateISO("UTC").toPlainDateTime(Now.plainTimeISO("UTC"));
    return [
      isNow(Now.instant()),
      isNow(Now.zonedDateTimeISO()),
      isNow(Now.plainDateTimeISO("Asia/Tokyo").toZonedDateTime("Asia/Tokyo")),
      isNow(joined.toZonedDateTime("UTC")),
      Now.zonedDateTimeISO().timeZoneId === Now.timeZoneId(),
    ];
  },
  "a UUID of version 7 has the time of Date"() {
    const [, high, low] = /^(\w{8})-(\w{4})-7\w{3}-[89ab]\w{3}-\w{12}$/.exec(randomUUIDv7());
    return Math.abs(Number.parseInt(high + low, 16) - Date.now()) < 6e4;
  },
  "a timeout takes any delay": () => each(delays, (delay) => orderOf((note) => setTimeout(note, delay, "fired"), 8)),
  "an interval takes any delay": () =>
    each(delays, (delay) =>
      orderOf((note) => {
        const timer = setInterval(() => note("fired") ?? clearInterval(timer), delay);
      }, 8),
    ),
  "an interval of 0 repeats": () =>
    new Promise((resolve) => {
      let count = 0;
      const timer = setInterval(() => ++count === 5 && resolve(clearInterval(timer) ?? count), 0);
    }),
  "a sleep takes any delay": () => each(delays, (delay) => sleep(delay, "value")),
  "a sleep takes any options": () =>
    each([null, 1, [], { signal: 1 }, { signal: null }, { ref: 1 }, {}], (bad) => sleep(1, 2, bad)),
  "a callback must be a function": () => each([setTimeout, setInterval, setImmediate], (set) => set("code")),
  "anything can be cleared": () =>
    each([undefined, null, 0, 7, "a", {}], (timer) => [clearTimeout(timer), clearInterval(timer)]),
  "a callback gets its timer and arguments": () =>
    each(
      [setTimeout, setInterval, setImmediate],
      (set) =>
        new Promise((resolve) => {
          const timer = set(
            function (...values) {
              resolve([this === timer, timer.constructor.name, values]);
              clearInterval(timer);
            },
            1,
            "a",
          );
        }),
    ),
  "a timer can be cancelled in each way": () =>
    orderOf((note) => {
      clearTimeout(+setTimeout(note, 1, "number"));
      clearTimeout(`${setTimeout(note, 1, "text")}`);
      clearInterval(setTimeout(note, 1, "other kind"));
      setTimeout(note, 1, "closed").close().refresh();
      setTimeout(note, 1, "disposed")[Symbol.dispose]();
      clearImmediate(setImmediate(note, "immediate"));
      clearTimeout(setImmediate(note, "an immediate is no timeout"));
    }),
  "a timer has a reference": () => [
    setTimeout(() => {}).hasRef(),
    setTimeout(() => {})
      .unref()
      .hasRef(),
    setImmediate(() => {}).hasRef(),
  ],
  "a timer that has fired can be refreshed": () =>
    new Promise((resolve) => {
      let count = 0;
      const timer = setTimeout(() => (++count === 3 ? resolve(count) : timer.refresh()), 1);
    }),
  "ticks and promises run between timers": () =>
    orderOf((note) => {
      for (const name of ["a", "b"]) {
        setTimeout(() => {
          void Promise.resolve(`promise ${name}`).then(note);
          process.nextTick(note, `tick ${name}`);
        }, 5);
      }
    }),
  "promises run between immediates": () =>
    orderOf((note) => {
      for (const name of ["a", "b"]) setImmediate(() => note(name) ?? Promise.resolve("promise").then(note));
    }),
  "work cancels a timeout of the same millisecond": () =>
    orderOf((note) => {
      void sleep(5).then(() => clearTimeout(timeout));
      const timeout = setTimeout(note, 5, "timeout");
    }),
  "a timer's immediate precedes its timeout": () =>
    new Promise((resolve) =>
      setTimeout(() => {
        setTimeout(resolve, 50, "timeout");
        setImmediate(resolve, "immediate");
      }),
    ),
  "equal delays keep their order": () =>
    orderOf((note) => {
      setTimeout(note, 5, "timeout");
      const timer = setInterval(() => note("interval") ?? clearInterval(timer), 5);
    }),
  "a timer keeps its context"() {
    const storage = new AsyncLocalStorage();
    return storage.run("mine", () => new Promise((resolve) => setTimeout(() => resolve(storage.getStore()))));
  },
  "the modules have the same timers": () => [
    timers.setTimeout === setTimeout,
    promisify(setTimeout) === sleep,
    promisify(setImmediate) === immediate,
    setTimeout.name,
  ],
  "the scheduler waits and yields": async () => [await takes20Ms(() => scheduler.wait(20)), await scheduler.yield()],
  async "periods are yielded until an abort"() {
    const [controller, values] = [new AbortController(), []];
    const outcome = await outcomeOf(async () => {
      for await (const value of periods(20, "a", { signal: controller.signal }))
        if (values.push(value) === 1) controller.abort("enough");
    });
    return [values[0], outcome];
  },
  "an aborted wait throws an AbortError": () =>
    each(
      [
        (signal) => sleep(5000, 1, { signal }),
        (signal) => immediate(1, { signal }),
        (signal) => scheduler.wait(5000, { signal }),
        (signal) => periods(5000, 1, { signal }).next(),
      ],
      async (wait) => {
        const controller = new AbortController();
        const later = wait(controller.signal).catch(errorOf);
        controller.abort("later");
        return [await later, await wait(AbortSignal.abort("before")).catch(errorOf)];
      },
    ),
  "a signal times out": async () => [
    await sleep(5000, 1, { signal: AbortSignal.any([AbortSignal.timeout(2)]) }).catch(errorOf),
    await takes20Ms(() => once(new EventEmitter(), "never", { signal: AbortSignal.timeout(20) }).catch(() => {})),
  ],
  "a signal takes only whole delays": () => each(delays, (delay) => AbortSignal.timeout(delay).aborted),
  async "marks and measures use the clock of performance.now"() {
    const before = performance.now();
    const { startTime, detail } = performance.mark("a", { detail: 1 });
    await sleep(20);
    const measures = [[], ["a"], [{ start: "a" }], [{ detail: 2 }], ["a", performance.mark("b").name]].map((values) =>
      performance.measure("m", ...values),
    );
    const after = performance.now();
    return [
      detail,
      startTime >= before && startTime < after,
      performance.measure("n", { start: 1, duration: 2 }).duration,
      measures
        .map((entry) => [entry.detail, entry.startTime + entry.duration])
        .map(([own, end]) => [own, end > before + 10, end < after + 1]),
    ];
  },
  "a wrong mark or measure throws": () =>
    each([() => performance.mark(), () => performance.mark("a", 1), () => performance.measure("m", "none")], (run) =>
      run(),
    ),
};

/** Returns each result as text. */
export async function runPrograms(more) {
  const results = {};
  for (const [name, run] of Object.entries({ ...programs, ...more }))
    results[name] = inspect(await run(), { depth: 9 });
  return results;
}
