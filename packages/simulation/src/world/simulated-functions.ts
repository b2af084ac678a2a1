// Functions that the simulated routers can call, as they call HTTP addresses and modules in production. A call takes
// a while; it may get lost on its way, or its answer may, after the function has run. A function also runs when its
// router has died meanwhile.
import type { FunctionInvoker } from "@azimuth/consumers/functions/function-invoker.ts";
import type { Random } from "@azimuth/foundation/random.ts";
import type { ProcessClock, VirtualTime } from "./virtual-time.ts";

const meanMs = 20;
const lossProbability = 0.02;
const slowProbability = 0.02;
const slowMs = 8000;
/** A router gives up waiting for an answer. */
const timeoutMs = 5000;

export class SimulatedFunctions {
  readonly #time: VirtualTime;
  readonly #random: Random;
  readonly #handlers = new Map<string, (event: unknown) => unknown>();
  /** True: nothing gets lost any more, and no call takes long. */
  isHealthy = false;

  constructor(time: VirtualTime, random: Random) {
    this.#time = time;
    this.#random = random;
  }

  serve(name: string, handler: (event: unknown) => unknown): void {
    this.#handlers.set(name, handler);
  }

  /** For one life of a router. */
  invokerOf(clock: ProcessClock): FunctionInvoker {
    const handlers = this.#handlers;
    return {
      get functions() {
        return [...handlers.keys()];
      },
      destinations: [],
      send: async () => false,
      call: (name, { event }) => new Promise((resolve) => {
        const random = this.#random;
        const fails = (probability: number): boolean => random.chance(probability) && !this.isHealthy;
        const isLost = fails(lossProbability);
        const delay = (): number => random.next() * 2 * meanMs + (fails(slowProbability) ? slowMs : 0);
        clock.after(timeoutMs, () => resolve({ kind: "failed", error: "it takes too long" }));
        if (isLost) return;
        this.#time.after(delay(), () => {
          const answer = this.#run(name, event);
          if (!fails(lossProbability)) this.#time.after(delay(), () => clock.run(() => resolve(answer)));
        });
      }),
    };
  }

  #run(name: string, event: string) {
    try {
      return { kind: "returned", output: this.#handlers.get(name)?.(JSON.parse(event)) } as const;
    } catch (error) {
      return { kind: "failed", error: (error as Error).message } as const;
    }
  }
}
