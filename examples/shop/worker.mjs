// The shop's worker as a program of its own, for system.yaml. Otherwise it runs inside each instance of server.mjs.
import { createBreaker } from "./limits.mjs";
import { startShipping } from "./shipping.mjs";
import { createStore } from "./store.mjs";

const { SHOP_FLAW = "" } = process.env;
startShipping(createStore(createBreaker({ failuresMax: 8, retryAfterMs: 500 }), SHOP_FLAW), SHOP_FLAW);
