// Describes faults for every tool that shows or begins them: the name by which a fault is known while it lasts, a
// sentence for people, which kinds of processes it strikes, and how long it lasts when nobody says.
import type { CurrentFault, Fault, FaultKind } from "./fault.ts";

const tenMinutesMs = 600_000;

/** Null: until it is healed, as these commands always did. */
export function defaultForMs(kind: FaultKind): number | null {
  return ["kill", "pause", "stop", "cut"].includes(kind) ? null : tenMinutesMs;
}

const nodes = ["storage-node"];
const routers = ["request-router"];

/** The kinds of processes that it can strike; undefined: all. */
export function kindsInjectedBy(kind: FaultKind): readonly string[] | undefined {
  switch (kind) {
    case "kill": case "pause": case "stop": case "restart":
      return undefined;
    case "cut": case "delay": case "loss": case "clock-jump": case "clock-drift":
      return [...nodes, ...routers];
    case "slow-disk": case "full-disk": case "failed-sync": case "index-lag":
      return nodes;
    case "answers": case "stale-reads":
      return routers;
  }
}

/** A fault of the same name takes its place: the name has everything but the strength. */
export function nameOf(fault: Fault): string {
  const words: (string | undefined)[] = [fault.kind, fault.target ?? "all"];
  if (fault.kind === "cut" && fault.oneWay === true) words.push("one way");
  if ("from" in fault && fault.from !== undefined) words.push("from", fault.from);
  if (fault.kind === "answers") words.push(fault.disturbance, fault.operation, fault.table, fault.keyPrefix);
  if (fault.kind === "answers" && fault.nth !== undefined) words.push(`nth ${fault.nth}`);
  return words.filter((word) => word !== undefined).join(" ");
}

/** One sentence without its full stop, such as "az-2 is cut off from az-1". */
export function describeFault(fault: Fault): string {
  const { target = "every process concerned" } = fault;
  switch (fault.kind) {
    case "kill": return `${target} is killed`;
    case "pause": return `${target} is paused`;
    case "stop": return `${target} is stopped`;
    case "restart": return `${target} is started again`;
    case "cut":
      return fault.oneWay === true
        ? `${target} hears ${fault.from ?? "the others"} and is not heard`
        : `${target} is cut off from ${fault.from ?? "the others"}`;
    case "delay": {
      const jitter = fault.jitterMs === undefined ? "" : ` (± ${fault.jitterMs})`;
      return `messages between ${target} and ${fault.from ?? "the others"} take ${fault.ms} ms${jitter} longer`;
    }
    case "loss":
      return `between ${target} and ${fault.from ?? "the others"} ${fault.percent} % of the packets are lost`;
    case "slow-disk": return `each write to the disk of ${target} takes ${fault.ms} ms longer`;
    case "full-disk": return `the disk of ${target} is full`;
    case "failed-sync": return `the next write to the disk of ${target} fails`;
    case "clock-jump": return `the clock of ${target} is ${Math.abs(fault.ms)} ms ${fault.ms < 0 ? "slow" : "fast"}`;
    case "clock-drift":
      return `the clock of ${target} runs ${Math.abs(fault.percent)} % ${fault.percent < 0 ? "slower" : "faster"}`;
    case "answers": return describeAnswers(fault);
    case "stale-reads": return "eventually consistent reads show the state of a second ago";
    case "index-lag": return `changes reach global indexes ${fault.ms} ms later`;
  }
}

function describeAnswers(fault: Extract<Fault, { readonly kind: "answers" }>): string {
  const { disturbance, ms = 0, table, keyPrefix } = fault;
  const some = [
    describeSelection(fault), table === undefined ? "" : ` on ${table}`,
    keyPrefix === undefined ? "" : ` for keys with ${keyPrefix}…`,
  ].join("");
  const isOne = (fault.times ?? (fault.nth === undefined ? Infinity : 1)) === 1 && (fault.attempts ?? 1) === 1;
  const are = isOne ? "is" : "are";
  switch (disturbance) {
    case "late": return `${some} ${are} answered ${ms} ms late`;
    case "partly": return `${some} ${are} carried out in part`;
    case "lost": return `${some} ${are} carried out and never answered`;
    default: return `${some} ${are} answered with ${disturbance}`;
  }
}

/** For example "20 % of the requests", "the 3rd UpdateItem" or "the first 2 attempts of all PutItem calls". */
function describeSelection(fault: Extract<Fault, { readonly kind: "answers" }>): string {
  const { percent, operation, nth, times, attempts } = fault;
  if ((nth ?? times ?? attempts) === undefined) return `${percent ?? 100} % of the ${operation ?? "requests"}`;
  const calls = operation === undefined ? "calls" : `${operation} calls`;
  const chosen = nth === undefined && times === undefined ? `all ${calls}`
    : (times ?? 1) === 1 ? `the ${ordinal(nth ?? 1)} ${operation ?? "call"}`
      : nth === undefined ? `the first ${times} ${calls}` : `${times} ${calls} from the ${ordinal(nth)}`;
  const share = percent === undefined ? chosen : `${chosen} (each chosen with ${percent} %)`;
  if (attempts === undefined) return share;
  return `the first ${attempts === 1 ? "attempt" : `${attempts} attempts`} of ${share}`;
}

function ordinal(number: number): string {
  const suffix = Math.floor(number / 10) % 10 === 1 ? undefined : ["th", "st", "nd", "rd"][number % 10];
  return `${number}${suffix ?? "th"}`;
}

/** Combines what several host agents list: one fault may strike processes of each. */
export function mergeFaults(lists: readonly (readonly CurrentFault[])[]): readonly CurrentFault[] {
  const merged = new Map<string, CurrentFault>();
  for (const fault of lists.flat()) {
    const known = merged.get(fault.id);
    merged.set(fault.id, known === undefined ? fault : {
      ...known,
      processes: [...new Set([...known.processes, ...fault.processes])].toSorted(),
      since: Math.min(known.since, fault.since),
      until: known.until === null || fault.until === null ? null : Math.max(known.until, fault.until),
    });
  }
  return [...merged.values()].toSorted((left, right) => left.since - right.since);
}
