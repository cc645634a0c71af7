// @ts-check
// Finds the leading master. In every Mesos version, any live master's /redirect points to it.
"use strict";
const fs = require("node:fs");
const access = require("./access");

/**
 * @param {string[]} masters `host:port` each
 * @returns {Promise<{host: string, port: string} | undefined>} undefined while there is no leader
 */
async function findLeader(masters) {
  for (const master of masters) {
    const location = await redirect(master);
    // The location is `//host:port`, with an `http:` prefix before Mesos 0.23. Newer versions append the
    // path.
    const [, host, port] = location?.match(/^(?:http:)?\/\/([^:/]+):(\d+)/) ?? [];
    if (!host || !port) continue;
    const reachable = reachableAs(`${host}:${port}`, masters);
    if (await answers(reachable)) return split(reachable);
  }
  return undefined;
}

/**
 * Translates a master's internal address to its published address, using the cluster file. If Docker runs in a virtual
 * machine (macOS, Windows), masters redirect to addresses that only containers can reach.
 * @param {string} address `host:port` @param {string[]} masters @returns {string} `host:port`
 */
function reachableAs(address, masters) {
  const file = process.env.MESOS_MATRIX_CLUSTER_FILE;
  if (masters.includes(address) || !file) return address;
  /** @type {{masters: {address: string, published: string}[]}} */
  const cluster = JSON.parse(fs.readFileSync(file, "utf8"));
  return cluster.masters.find((master) => master.address === address)?.published ?? address;
}

/** @param {string} address `host:port` */
function split(address) {
  const at = address.lastIndexOf(":");
  return { host: address.slice(0, at), port: address.slice(at + 1) };
}

/**
 * Checks that a master is alive, because a redirect may briefly point to a dead master.
 * @param {string} master
 * @returns {Promise<boolean>}
 */
const answers = async (master) => (await get(master, "/health"))?.statusCode === 200;

/** @param {string} master @returns {Promise<string | undefined>} */
const redirect = async (master) => (await get(master, "/redirect"))?.headers.location;

/**
 * @param {string} master @param {string} path
 * @returns {Promise<import("node:http").IncomingMessage | undefined>}
 */
function get(master, path) {
  return new Promise((resolve) => {
    const request = access.request({ ...split(master), path, timeout: 2000 });
    request.on("response", (response) => {
      response.resume();
      resolve(response);
    });
    request.on("timeout", () => request.destroy());
    request.on("error", () => resolve(undefined));
    request.end();
  });
}

module.exports = { findLeader };
