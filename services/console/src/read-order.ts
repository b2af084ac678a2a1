// Reads the body of POST /api/drills as an order for the runner of a service in the zones. The runner passes the order
// to `azimuth drill`, which could run commands, so a document may have no field that starts one.
import type { Drill } from "@azimuth/drills/spec/drill.ts";
import { numberAt, stringAt } from "@azimuth/operator/json-fields.ts";
import type { Runner } from "./drill-orders.ts";
import type { OrderedDrill } from "./runner-protocol.ts";

export const allName = "all";

/** The body of POST /api/drills. */
export interface DrillRequest {
  readonly name?: string;
  readonly document?: unknown;
  readonly load?: unknown;
  readonly perSecond?: unknown;
  readonly seed?: number;
  readonly value?: string;
  readonly only?: string;
  readonly recheck?: unknown;
}

/** `drill` is the drill that the body names; undefined for `all`. Returns a sentence if it cannot be ordered. */
export function readOrder(
  body: DrillRequest,
  drill: Drill | undefined,
  { service, setting }: Runner,
): (OrderedDrill & { readonly value: string | undefined }) | string {
  const { name, document, only, recheck, value: given } = body;
  const value = setting?.values.find((each) => each === (given ?? setting.value));
  if (given !== undefined && value === undefined) {
    return setting === undefined
      ? `${service} has no setting that takes a "value".`
      : `"value" must be one of ${setting.values.join(", ")}.`;
  }
  if (drill === undefined) {
    const isValid = only === undefined || /^\w[\w.-]{0,99}$/.test(only);
    if (!isValid) return '"only" must be the name of a scenario.';
    if (recheck === undefined) return { kind: "all", only, value };
    const [id, problem] = [stringAt(recheck, "drill"), numberAt(recheck, "problem")];
    return id === null || problem === null || only === undefined
      ? '"recheck" needs the id of a "drill" and the number of a "problem", and "only" beside it.'
      : { kind: "all", only, value, recheck: { drill: id, problem } };
  }
  if (name !== undefined) return { kind: "built-in", name: drill.name, value };
  if (document === undefined) return { kind: "manual", value };
  const parts = [...drill.steps.map(({ fault }) => fault), ...(drill.serviceAssertions ?? [])];
  if ((drill.service ?? drill.traffic) !== undefined || parts.some(({ kind }) => kind === "command")) {
    return (
      `The drill runs on ${service} with its own traffic: "service", "traffic" and "command" work only in ` +
      "`azimuth drill run`."
    );
  }
  return { kind: "document", text: typeof document === "string" ? document : JSON.stringify(document), value };
}
