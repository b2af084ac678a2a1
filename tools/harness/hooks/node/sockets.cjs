// Refuses connections to AWS, and records connections to closed loopback ports. node:http, node:http2, node:tls and
// fetch all connect through net.Socket. Mocks such as nock respond before that, so their requests are not refused.
// A connection that was opened while AWS was not refused is ended at its next write.
// @ts-check
"use strict";
const { errorMonitor } = require("node:events");
const { isIP, Socket } = require("node:net");
const { isLoopbackHost, isRefusedHost, plainHost, refusalMessage } = require("./aws-hosts.cjs");
const { checkOutside, checkWritesOf } = require("./outside-hosts.cjs");
const { recordEvent } = require("./settings.cjs");

/** @typedef {import("./settings.cjs").HookSettings} HookSettings */

const { nextTick } = process;
const proxyRequestLine = /^(?:CONNECT |[A-Z]+ https?:\/\/)(\[[^\]]+\]|[^\s:/]+)/;
const requestLineBytesMax = 300;

/** @param {() => HookSettings} currentSettings */
function guardSockets(currentSettings) {
  /** @type {WeakSet<object>} */
  const checked = new WeakSet();
  checkWritesOf(Socket.prototype, (socket) => {
    const host = checked.has(socket) || checked.has(socket._parent) ? undefined : connectedHost(socket);
    return host ? () => maybeRefuse(currentSettings(), host) : undefined;
  });
  const { connect } = Socket.prototype;
  Socket.prototype.connect = function (/** @type {unknown[]} */ ...words) {
    const settings = currentSettings();
    if (!settings.allowAws) checked.add(this);
    const [options, callback] = Array.isArray(words[0]) ? words[0] : words;
    const { host, port } = destinationOf(options, callback);
    if (options?.lookup && !isIP(host) && refuses(settings, host)) {
      connect.call(this, { ...options, lookup: lookUpLoopback }, callback);
      return refuseAtHandle(settings, this, host);
    }
    const error = maybeRefuse(settings, host) ?? checkOutside(settings, this, host);
    if (error !== undefined) {
      // A connecting socket buffers writes. The caller adds its listeners in this tick or the next.
      Reflect.set(this, "connecting", true);
      nextTick(() => nextTick(() => this.destroy(error)));
      return this;
    }
    if (isLoopbackHost(host) && port > 0) watchForClosedPort(settings, this, port);
    Reflect.apply(connect, this, words);
    // This comes last, because `connect` resets the socket's `write`.
    checkFirstWrite(settings, this);
    return this;
  };
}

/**
 * Returns the name to which a client's socket has connected, directly or with TLS through a proxy's tunnel.
 * @param {any} socket
 * @returns {string | undefined}
 */
function connectedHost(socket) {
  if (socket.server || isTakenOver(socket._handle)) return undefined;
  return socket._host || (socket._parent && (socket.servername || socket._parent._host)) || undefined;
}

/**
 * Tells whether a socket's handle has a `connect` of its own, as under a mock (see `refuseAtHandle`).
 * @param {object | null | undefined} handle
 */
function isTakenOver(handle) {
  return Object.prototype.hasOwnProperty.call(handle ?? {}, "connect");
}

/**
 * Reads the arguments of `connect`: options, a port and a host, or a path.
 * @param {{ host?: unknown, port?: unknown, path?: unknown } | string | number} first
 * @param {unknown} second
 */
function destinationOf(first, second) {
  const { host, port, path } = typeof first === "object" && first !== null ? first : { port: first, host: second };
  if (path) return { host: "", port: 0 };
  return { host: typeof host === "string" ? host : "localhost", port: Number(port) };
}

/**
 * @param {HookSettings} settings
 * @param {string} host
 */
function refuses({ allowAws, allowedHosts }, host) {
  return !allowAws && isRefusedHost(host, allowedHosts);
}

/** @type {import("node:net").LookupFunction} */
function lookUpLoopback(_host, { all }, callback) {
  nextTick(callback, null, all ? [{ address: "127.0.0.1", family: 4 }] : "127.0.0.1", 4);
}

/**
 * Refuses at the last moment. Recent versions of nock and MSW call `connect` with a `lookup` of their own, and
 * replace the same method of the socket's handle in order to respond themselves.
 * @param {HookSettings} settings
 * @param {import("node:net").Socket} socket
 * @param {string} host
 */
function refuseAtHandle(settings, socket, host) {
  const handle = Reflect.get(socket, "_handle");
  if (!handle || isTakenOver(handle)) return socket;
  handle.connect = () => void nextTick(() => socket.destroy(maybeRefuse(settings, host)));
  return socket;
}

/**
 * Records a refusal and returns its error, whose code no SDK retries.
 * @param {HookSettings} settings
 * @param {string} host
 */
function maybeRefuse(settings, host) {
  if (!refuses(settings, host)) return undefined;
  recordEvent(settings.folder, "refused", plainHost(host));
  // The SDK for JavaScript v2 would overwrite both members, and then retry for half a minute.
  const fixed = (/** @type {unknown} */ value) => ({ get: () => value, set() {}, configurable: true });
  return Object.defineProperties(new Error(`${refusalMessage(host)}.`), {
    code: fixed("ERR_AZIMUTH_AWS_REFUSED"),
    retryable: fixed(false),
  });
}

/**
 * @param {HookSettings} settings
 * @param {import("node:events").EventEmitter} socket
 * @param {number} port
 */
function watchForClosedPort({ folder }, socket, port) {
  if (socket.listenerCount(errorMonitor) > 0) return;
  socket.once(errorMonitor, (error) => {
    const causes = [error, ...(error?.errors ?? [])];
    if (causes.some((cause) => cause?.code === "ECONNREFUSED")) recordEvent(folder, "closed", port);
  });
}

/**
 * Refuses a request that asks a proxy for an AWS host, because the program may name a proxy in its code.
 * @param {HookSettings} settings
 * @param {import("node:net").Socket} socket
 */
function checkFirstWrite(settings, socket) {
  const { write } = socket;
  let isFirst = true;
  socket.write = function (/** @type {unknown[]} */ ...words) {
    if (isFirst) {
      isFirst = false;
      const [data] = words;
      const start = Buffer.isBuffer(data) ? data.toString("latin1", 0, requestLineBytesMax) : data;
      const error = typeof start === "string" && maybeRefuse(settings, proxyRequestLine.exec(start)?.[1] ?? "");
      if (error) socket.destroy(error);
    }
    return Reflect.apply(write, this, words);
  };
}

module.exports = { guardSockets };
