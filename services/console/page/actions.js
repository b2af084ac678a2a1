// Runs a button's action: sends one request, then refreshes the page.
import { byId, element } from "./dom.js";
import { post, showMessage } from "./server.js";

/** How long a restart waits for the control plane's permission. The list of problems says meanwhile what for. */
const permissionMs = 15_000;

/** Refreshes the page. It is set by page.js, which does the polling. @type {() => void} */
let pollAgain = () => {};

/** @param {() => void} refresh */
export function afterEachAction(refresh) {
  pollAgain = refresh;
}

/**
 * The button that replaces a pressed one, and the element that had the focus then.
 * @type {{ selector: string, pressed: Element | null } | null}
 */
let successor = null;

/** Moves the focus when the pressed button is removed or disabled. Called after each render. */
export function keepFocus() {
  if (successor === null) return;
  const { selector, pressed } = successor;
  const active = document.activeElement;
  // The user has moved the focus since.
  if (active !== document.body && active !== pressed) successor = null;
  else if (active === document.body || active?.matches(":disabled")) {
    /** @type {HTMLElement | null} */
    const next = document.querySelector(`${selector}:enabled`);
    if (next === null) return;
    next.focus({ preventScroll: true });
    successor = null;
  }
}

/**
 * @param {string} path
 * @param {unknown} body
 * @param {string} what names the action in an error message
 * @param {string} [next] selects the button that gets the focus when the pressed one goes away
 * @returns {Promise<any>} the response, or undefined after a failure, which is shown to the user
 */
export async function act(path, body, what, next) {
  showMessage("");
  successor = next === undefined ? null : { selector: next, pressed: document.activeElement };
  try {
    return await post(path, body);
  } catch (error) {
    showMessage(`${what}: ${error.message}`);
    if (error.cause?.isUnsafe === true) offerForce(path, body, what);
  } finally {
    // Refresh immediately, because a split can finish within a second.
    pollAgain();
  }
}

/** @param {string} target @param {string} what */
export function restartWhenSafe(target, what) {
  return act("planned-stop", { action: "restart", target, waitMs: permissionMs }, what);
}

/**
 * Adds a button to the message of an operation that was refused as unsafe.
 * @param {string} path @param {any} body @param {string} what
 */
function offerForce(path, body, what) {
  const onclick = () => void act(path, { ...body, force: true }, what);
  byId("message").append(" ", element("button", { type: "button", onclick }, `${what} anyway`));
}
