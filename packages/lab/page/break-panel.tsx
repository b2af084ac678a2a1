// Begins and heals faults. The form is made of the vocabulary's own table of fields, so it has every fault there is.
import { describeFault, kindsInjectedBy, nameOf } from "@azimuth/faults/fault-names.ts";
import type { FaultKind } from "@azimuth/faults/fault.ts";
import { faultShapes, parseFault, type Field as Shape } from "@azimuth/faults/parse-fault.ts";
import { useState } from "preact/hooks";
import type { View } from "../src/player/player.ts";
import { runMsMax, zones } from "../src/run/experiment.ts";
import { processesOf } from "../src/run/processes.ts";
import { tableName } from "../src/run/requests.ts";
import { Choice, Field, Form, type Typed } from "./form.tsx";
import { act, change } from "./store.ts";

const labels: Readonly<Record<string, string>> = {
  target: "Where", from: "Towards", oneWay: "One way only", ms: "Milliseconds", jitterMs: "± milliseconds",
  percent: "Percent", disturbance: "Answers are", operation: "Only operation", table: "Only table",
  keyPrefix: "Only keys with prefix",
};
const meanings: Readonly<Record<FaultKind, string>> = {
  kill: "The power is cut. Only what was synced to disk is sure to survive.",
  pause: "The process freezes, and later goes on as if no time had passed.",
  stop: "The process ends; in the lab this is the same as kill.",
  restart: "The process ends and is started again at once.",
  cut: "The process runs on, but its messages do not get through.",
  delay: "Messages take longer, in both directions.",
  loss: "Packets are lost and sent again, so messages stall.",
  "slow-disk": "Each sync of the disk takes longer.",
  "full-disk": "The disk has no room for more data.",
  "failed-sync": "The next sync fails, so the node ends and is started again.",
  "clock-jump": "The wall clock jumps forward, or back with a negative number.",
  "clock-drift": "The clock runs faster, or slower with a negative number.",
  answers: "Routers delay, lose or refuse their answers to clients.",
  "stale-reads": "Eventual reads show the state of a second ago.",
  "index-lag": "Changes wait longer in the queue to the index.",
};
const initials: Readonly<Record<string, number>> = { ms: 200, percent: 30 };

export function BreakPanel({ view }: { view: View }) {
  const [kind, setKind] = useState<FaultKind>("kill");
  const { required, optional } = faultShapes[kind];
  const shapes = Object.entries({ ...required, ...optional });
  const begin = (typed: Typed): void => {
    const given = shapes.filter(([name]) => typed(name) !== "").map(([name, { type }]) =>
      [name, type === "number" ? Number(typed(name)) : type === "yes or no" ? true : typed(name)]);
    const forMs = 1000 * Number(typed("for"));
    if (!(forMs >= 0 && forMs <= runMsMax)) {
      return change({ notice: `"For seconds" is a number from 0 to ${runMsMax / 1000}.` });
    }
    const parsed = parseFault({ kind, ...Object.fromEntries(given), ...(typed("for") === "" ? {} : { forMs }) });
    if (parsed.kind === "wish") return act({ kind: "fault", fault: parsed.wish });
    change({ notice: parsed.sentence.replaceAll(/(?<=")\w+(?=")/g, (name) => labels[name] ?? name) });
  };
  const optionsOf = (name: string, shape: Shape) => {
    if (shape.type === "choice") return shape.choices;
    if (shape.type === "yes or no") return [["", "no"] as const, "yes"];
    if (name !== "target" && name !== "from") return undefined;
    const struck = processesOf(view.settings.nodes)
      .filter((process) => kindsInjectedBy(kind)?.some((one) => one.endsWith(process.kind)) ?? true);
    const first = name in required ? `leader of ${tableName}` : ["", "all"] as const;
    return [first, ...zones, ...struck.map((process) => process.name).toSorted()];
  };
  return <>
    <Form verb="Begin fault" submit={begin}>
      <Choice label="Fault" name="kind" options={Object.keys(faultShapes)} changed={(to) => setKind(to as FaultKind)} />
      {shapes.map(([name, shape]) => {
        const options = optionsOf(name, shape);
        const label = labels[name] ?? name;
        // Answers are late at first, which needs a time.
        const initial = name in required || name === "ms" ? initials[name] : "";
        // A list whose first option changes is made anew, or the browser would choose the second.
        return options ? <Choice key={`${name} ${name in required}`} label={label} name={name} options={options} />
          : <Field key={`${kind} ${name}`} label={label} name={name} initial={initial} />;
      })}
      <Field label="For seconds (optional)" name="for" />
    </Form>
    <p class="quiet" aria-live="polite">{meanings[kind]}</p>
    <h3>Broken now</h3>
    {view.faults.map(({ fault }) => <p class="row">
      {describeFault(fault)}
      <button aria-label={`Heal ${nameOf(fault)}`}
        onClick={() => act({ kind: "heal", name: nameOf(fault) })}>Heal</button>
    </p>)}
    {view.faults.length === 0 ? <p class="quiet">Nothing.</p>
      : <p><button onClick={() => act({ kind: "heal", name: "all" })}>Heal all</button></p>}
  </>;
}
