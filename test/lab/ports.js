// @ts-check
// Port helper for a network namespace. `listen` accepts connections until stdin closes, `scan` lists an
// address's open ports, and `knock` retries ports until they open.
// Usage: ports.js listen PORT... | ports.js scan ADDRESS [PORT...] | ports.js knock ADDRESS PORT...
"use strict";
const net = require("node:net");
const { setImmediate } = require("node:timers");
const { setTimeout: pause } = require("node:timers/promises");

const [what, ...args] = process.argv.slice(2);
const maxConcurrency = 4000;
/**
 * The connection timeout in milliseconds. It can be short, because a local connection succeeds at once unless
 * the port is filtered.
 */
const connectTimeout = 1500;
/**
 * How long to keep retrying a port that should be open, in milliseconds. Retries are needed because its
 * listener may be restarting.
 */
const knockTimeout = 30_000;

/** @param {number[]} ports */
async function listen(ports) {
  const servers = ports.map((port) => net.createServer((socket) => socket.end()).listen(port));
  await Promise.all(servers.map((server) => new Promise((resolve) => server.once("listening", resolve))));
  console.log("ready");
  process.stdin.resume().once("end", () => process.exit());
}

/**
 * @param {string} host @param {number} port
 * @returns {Promise<string | undefined>} the connection error, or undefined on success
 */
function connectError(host, port) {
  return new Promise((resolve) => {
    const socket = net.connect({ host, port });
    const end = (/** @type {string | undefined} */ why) => {
      socket.destroy();
      resolve(why);
    };
    // Defer the timeout so that a pending connect event is handled first. On a busy machine the timer can
    // fire even though the connection succeeded.
    socket.setTimeout(connectTimeout, () => setImmediate(end, "no answer"));
    socket.once("connect", () => end(undefined));
    socket.once("error", (error) => end(error.message));
  });
}

/** @param {string} host @param {number[]} ports the ports to scan, or an empty list to scan all ports */
async function scan(host, ports) {
  const left = ports.length > 0 ? [...ports] : Array.from({ length: 65535 }, (_, i) => 65535 - i);
  /** @type {number[]} */
  const open = [];
  await Promise.all(
    Array.from({ length: maxConcurrency }, async () => {
      for (let port = left.pop(); port !== undefined; port = left.pop())
        if ((await connectError(host, port)) === undefined) open.push(port);
    }),
  );
  console.log(JSON.stringify(open.sort((a, b) => a - b)));
}

/** @param {string} host @param {number[]} ports */
async function knock(host, ports) {
  const end = Date.now() + knockTimeout;
  const last = await Promise.all(
    ports.map(async (port) => {
      let why = await connectError(host, port);
      while (why !== undefined && Date.now() < end) {
        await pause(200);
        why = await connectError(host, port);
      }
      return why === undefined ? [] : [`${port}: ${why}`];
    }),
  );
  console.log(JSON.stringify(last.flat()));
}

if (what === "listen") void listen(args.map(Number));
else if (what === "scan") void scan(args[0] ?? "", args.slice(1).map(Number));
else void knock(args[0] ?? "", args.slice(1).map(Number));
