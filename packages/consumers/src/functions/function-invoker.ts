// The interface through which functions are called: one more of the system's doors to the outside. The router's process
// has HTTP addresses and module files behind it, the simulator functions of its own.

export interface Invocation {
  readonly requestId: string;
  readonly functionArn: string;
  /** JSON. */
  readonly event: string;
}

export type Answer =
  /** `output`: what the function returned, from JSON; undefined: nothing. */
  | { readonly kind: "returned"; readonly output: unknown }
  /** It threw, ended or took too long. */
  | { readonly kind: "failed"; readonly error: string }
  /** It was not reached, so it has done nothing. */
  | { readonly kind: "unreachable"; readonly error: string };

export interface FunctionInvoker {
  /** Names of the functions that can be called. */
  readonly functions: readonly string[];
  /** Names of the places that take messages of what was given up. */
  readonly destinations: readonly string[];
  call(name: string, invocation: Invocation): Promise<Answer>;
  /** False: it did not arrive. */
  send(destination: string, message: object): Promise<boolean>;
}

export const noFunctions: FunctionInvoker = {
  functions: [], destinations: [],
  call: async () => ({ kind: "unreachable", error: "there are no functions here" }),
  send: async () => false,
};
