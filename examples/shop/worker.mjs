// The shop's worker as a program of its own, for system.yaml. Otherwise it runs inside each instance of server.mjs.
import { createBreaker } from "./limits.mjs";
import { startShipping } from "./shipping.mjs";
import { createStore, parseFlaws } from "./store.mjs";

const flaws = parseFlaws(process.env.SHOP_FLAW ?? "");
startShipping(createStore(createBreaker({ failuresMax: 8, retryAfterMs: 500 }), flaws), flaws);
