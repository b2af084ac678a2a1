// Refuses connections to hosts outside the private networks while the guard asks for that. A name is judged by the
// address that it resolves to. A connection from the program's start is ended at its next write, and an HTTP/2
// session refuses its next request or write.
// @ts-check
"use strict";
const { connect: connectHttp2 } = require("node:http2");
const { isIP, Socket } = require("node:net");
const { isOutsideHost, outsideMessage, plainHost } = require("./aws-hosts.cjs");
const { recordEvent, refusesOutside } = require("./settings.cjs");

/** @typedef {import("./settings.cjs").HookSettings} HookSettings */
/** @typedef {import("node:http2").ClientHttp2Session} Session */
/** @typedef {() => Error | undefined} Check */

/**
 * The check of each socket that leads to an outside host.
 * @type {WeakMap<object, Check>}
 */
const checkBySocket = new WeakMap();
/** @type {WeakMap<object, (error: unknown, address?: string) => void>} */
const listenerBySocket = new WeakMap();
/**
 * The same checks by the socket's local port, because an HTTP/2 session hides its socket.
 * @type {Map<number | undefined, Check>}
 */
const checkByPort = new Map();
let checksWrites = false;

/**
 * Returns the error for a host that is an IP address. For a name, it destroys the socket after the lookup.
 * @param {HookSettings} settings
 * @param {import("node:net").Socket} socket
 * @param {string} host
 */
function checkOutside({ folder, allowAws, allowedHosts }, socket, host) {
  if (allowAws || host === "") return undefined;
  const check = () => {
    if (!refusesOutside(folder)) return undefined;
    recordEvent(folder, "outside", plainHost(host));
    return Object.assign(new Error(`${outsideMessage(host)}.`), { code: "ECONNREFUSED" });
  };
  const onConnect = () => notePort(folder, socket);
  const checkAddress = (/** @type {string} */ address) => {
    if (!isOutsideHost(address, address, [])) return undefined;
    socket.off("connect", onConnect).once("connect", onConnect);
    if (!isOutsideHost(host, address, allowedHosts)) return undefined;
    checkBySocket.set(socket, check);
    if (!checksWrites) checkWrites();
    return check();
  };
  // A socket may connect again, and to another host.
  checkBySocket.delete(socket);
  const earlier = listenerBySocket.get(socket);
  if (earlier !== undefined) socket.off("lookup", earlier);
  if (isIP(host)) return checkAddress(host);
  const listener = (/** @type {unknown} */ _error, /** @type {string | undefined} */ address) => {
    const error = address && checkAddress(address);
    if (error) socket.destroy(error);
  };
  listenerBySocket.set(socket, listener);
  socket.on("lookup", listener);
  return undefined;
}

/**
 * Tells the guard that this connection does not bypass it.
 * @param {string} folder
 * @param {import("node:net").Socket} socket
 */
function notePort(folder, socket) {
  const [port, check] = [socket.localPort, checkBySocket.get(socket)];
  recordEvent(folder, "hooked", `${port}:${socket.remotePort}`);
  if (check === undefined) return;
  checkByPort.set(port, check);
  socket.once("close", () => checkByPort.delete(port));
}

function checkWrites() {
  checksWrites = true;
  // A TLS socket may wrap one that has connected without TLS.
  checkWritesOf(Socket.prototype, (socket) => checkBySocket.get(socket) ?? checkBySocket.get(socket._parent));
  checkHttp2();
}

/**
 * @param {object} prototype the prototype of a class of streams
 * @param {(stream: any) => Check | undefined} findCheck
 */
function checkWritesOf(prototype, findCheck) {
  for (const method of ["_write", "_writev"]) {
    const write = Reflect.get(prototype, method);
    /** @type {(this: import("node:stream").Duplex, ...words: any[]) => unknown} */
    const checked = function (...words) {
      const error = findCheck(this)?.();
      if (!error) return Reflect.apply(write, this, words);
      // An HTTP/2 stream would stay open after a failed write.
      this.destroy(error);
      return words[words.length - 1](error);
    };
    Reflect.set(prototype, method, checked);
  }
}

/** A session writes to its socket's handle. Its classes are not exported, so they come from one that leads nowhere. */
function checkHttp2() {
  const openUnconnected = () => connectHttp2("http://localhost", { createConnection: () => new Socket() });
  const sample = openUnconnected();
  // A test runner may have replaced the module with a mock.
  if (!sample) return;
  const { request } = sample;
  const findCheck = (/** @type {Session | undefined} */ session) =>
    session && !session.destroyed ? checkByPort.get(session.socket.localPort) : undefined;
  checkWritesOf(Object.getPrototypeOf(sample.request().destroy()), (stream) => findCheck(stream.session));
  /** @type {(this: Session, ...words: unknown[]) => unknown} */
  Object.getPrototypeOf(sample).request = function (...words) {
    const error = findCheck(this)?.();
    if (!error) return Reflect.apply(request, this, words);
    // The caller expects a stream, which then reports the error.
    const session = openUnconnected();
    const stream = Reflect.apply(request, session, words).destroy(error);
    session.destroy();
    return stream;
  };
  sample.destroy();
}

module.exports = { checkOutside, checkWritesOf };
