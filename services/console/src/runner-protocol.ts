// The contract between the console and the runner of its drills (deploy/compose/drill-runner.ts). The console runs no
// commands and cannot reach a service's containers, so the service's load balancer polls POST /api/drills/runner and
// runs `azimuth drill` for it. An order has only names and values that the console has checked, and never a command.

/** What the runner sends. */
export interface RunnerPoll {
  /** The name of the service in the zones. */
  readonly service: string;
  readonly setting?: ServiceSetting | undefined;
  /** The scenarios of `azimuth drill all` for that service, each with its name for `only`. */
  readonly scenarios?: readonly { readonly name: string; readonly title: string }[] | undefined;
  /** The id of the order that it has taken last. */
  readonly id?: string | undefined;
  /** Present when the command of that order has ended. `error` explains a missing verdict. */
  readonly ended?: { readonly error: string } | undefined;
}

/** A choice that the service offers, such as a flaw of the example. */
export interface ServiceSetting {
  readonly title: string;
  readonly values: readonly string[];
  readonly value: string;
}

/** The response. The runner stops a command whose order is no longer in it. */
export interface RunnerReply {
  readonly order?: DrillOrder | undefined;
  readonly action?: "check" | "stop" | undefined;
}

export type DrillOrder = OrderedDrill & {
  readonly id: string;
  readonly seed?: number | undefined;
  /** The value that the setting gets first. */
  readonly value?: string | undefined;
};

/** A problem by its number and its drill's id. A runner that lacks the report of that drill runs `only` instead. */
export interface OrderedRecheck {
  readonly drill: string;
  readonly problem: number;
}

export type OrderedDrill =
  | { readonly kind: "built-in"; readonly name: string }
  | { readonly kind: "document"; readonly text: string }
  | { readonly kind: "all"; readonly only?: string | undefined; readonly recheck?: OrderedRecheck | undefined }
  | { readonly kind: "manual" };
