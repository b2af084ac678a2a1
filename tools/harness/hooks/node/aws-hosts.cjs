// Decides which hosts the guard refuses: the service domains of all AWS partitions, and the addresses at which EC2, ECS
// and EKS hand out credentials. While a program is repeated, it also refuses hosts outside the private networks. The
// proxy and the Node hook share this file.
// @ts-check
"use strict";
const { domains, metadataAddresses, privateAddress } = require("../aws-hosts.json");

const privatePattern = new RegExp(privateAddress);

/**
 * @param {string} host
 * @param {readonly string[]} allowedHosts
 */
function isRefusedHost(host, allowedHosts = []) {
  const name = plainHost(host);
  const isAws = metadataAddresses.includes(name) || domains.some((domain) => `.${name}`.endsWith(`.${domain}`));
  return isAws && !allowedHosts.includes(name);
}

/**
 * Returns a host in lower case, without the brackets of an IPv6 address or a final dot.
 * @param {string} host
 */
function plainHost(host) {
  return host.toLowerCase().replace(/^\[|\]$|\.$/g, "");
}

/** @param {string} host */
function isLoopbackHost(host) {
  return /^(localhost|127(\.\d+){3}|0\.0\.0\.0|::1)$/.test(plainHost(host));
}

/** @param {string} host */
function refusalMessage(host) {
  return `Azimuth refused a connection to ${host}, which belongs to AWS`;
}

/**
 * Returns whether a host lies outside this machine and the private networks, and is not allowed.
 * @param {string} host
 * @param {string} address the host's IP address, or "" if only the user's proxy knows it
 * @param {readonly string[]} allowedHosts
 */
function isOutsideHost(host, address, allowedHosts) {
  const isAllowed = allowedHosts.includes("*") || allowedHosts.includes(plainHost(host));
  return !isAllowed && !privatePattern.test(plainHost(address));
}

/** @param {string} host */
function outsideMessage(host) {
  return `Azimuth refused a connection to ${host}, because it repeats this program's calls`;
}

module.exports = {
  domains,
  metadataAddresses,
  isRefusedHost,
  isLoopbackHost,
  isOutsideHost,
  outsideMessage,
  plainHost,
  refusalMessage,
};
