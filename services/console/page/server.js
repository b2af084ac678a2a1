// The page's client for the console's API. Errors are shown in the line above the content.
import { byId } from "./dom.js";

/** Shows a message, which screen readers announce immediately. An empty message hides the line. */
export function showMessage(/** @type {string} */ message) {
  byId("message").textContent = message;
  byId("message").hidden = message === "";
}

/** Returns whether the visitor has the guest login, for which the console marks the page. guest.css hides controls. */
export function isGuest() {
  return document.body.classList.contains("is-guest");
}

/** Sends a GET request. Throws an Error of one sentence if it does not succeed. @param {string} path */
export async function get(path) {
  return bodyOf(await fetch(urlOf(path)));
}

/**
 * Like `get`, for POST requests.
 * @param {string} path
 * @param {unknown} body
 */
export async function post(path, body) {
  const headers = { "content-type": "application/json" };
  return bodyOf(await fetch(urlOf(path), { method: "POST", headers, body: JSON.stringify(body) }));
}

/** A relative URL would inherit a login from the page's address, and `fetch` refuses a URL that has one. */
function urlOf(/** @type {string} */ path) {
  return `${location.origin}/api/${path}`;
}

/** @param {Response} reply */
async function bodyOf(reply) {
  const body = await reply.json().catch(() => ({}));
  if (reply.ok) return body;
  throw new Error(body.error ?? body.problems?.join(" ") ?? `the console returned ${reply.status}`, { cause: body });
}
