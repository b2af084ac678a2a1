// The page's client for the console's API. Errors are shown in the line above the content.
import { byId } from "./dom.js";

/** Shows a message, which screen readers announce immediately. An empty message hides the line. */
export function showMessage(/** @type {string} */ message) {
  byId("message").textContent = message;
  byId("message").hidden = message === "";
}

/** Sends a GET request. Throws an Error of one sentence if it does not succeed. @param {string} path */
export async function get(path) {
  return bodyOf(await fetch(`/api/${path}`));
}

/**
 * Like `get`, for POST requests.
 * @param {string} path
 * @param {unknown} body
 */
export async function post(path, body) {
  const headers = { "content-type": "application/json" };
  return bodyOf(await fetch(`/api/${path}`, { method: "POST", headers, body: JSON.stringify(body) }));
}

/** @param {Response} reply */
async function bodyOf(reply) {
  const body = await reply.json().catch(() => ({}));
  if (reply.ok) return body;
  throw new Error(body.error ?? body.problems?.join(" ") ?? `the console returned ${reply.status}`);
}
