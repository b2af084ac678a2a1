// The form of a row in the table of routes (routes.ts).
import type * as v from "valibot";
import type { Projection } from "../sharing/projection.ts";

/** Stands for the type of a successful JSON response. It has no value at run time. */
export interface Json<Body> {
  readonly body?: Body;
}

export interface Row<Schema extends v.GenericSchema, Body, Other> {
  /** The schema of a POST's body. That of a GET is `nothing`, or `restOfPath` if the route ends with an asterisk. */
  readonly request: Schema;
  readonly response: Json<Body>;
  /** The response to a form of the request that only other clients than the page send. */
  readonly otherResponse?: Json<Other>;
  /** What the guest login gets of the response. Without it, a guest is refused. */
  readonly guest?: Projection<NoInfer<Body | Other>>;
  /** Returns a sentence if a guest may use the route, but not with this request. */
  readonly refusalOfGuest?: (request: NoInfer<v.InferOutput<Schema>>) => string | undefined;
}

export function json<Body>(): Json<Body> {
  return {};
}

/** The response of a route that serves a page, a report or metrics. The page links to these, and does not call them. */
export const file: Json<string | Uint8Array> = {};

/** The response of a route that has nothing to report. */
export type Empty = Readonly<Record<string, never>>;

/** Declares a route that changes nothing, so that the page may repeat its request at any time. */
export function query<Schema extends v.GenericSchema, Body, Other = never>(row: Row<Schema, Body, Other>) {
  return { ...row, isQuery: true } as const;
}

/** Declares a route that changes the cluster, or what all visitors see. */
export function action<Schema extends v.GenericSchema, Body, Other = never>(row: Row<Schema, Body, Other>) {
  return { ...row, isQuery: false } as const;
}
