// @ts-check
// A scheduler's connection to the leading master, over the HTTP API. It resubscribes after a disconnection.
"use strict";
const { EventEmitter } = require("node:events");
const { setTimeout: pause } = require("node:timers/promises");
const access = require("./access");
const { findLeader } = require("./leader");

/** Masters send a heartbeat every 15 seconds. A production framework would tolerate several missed heartbeats. */
const silenceSeconds = 20;
const callSeconds = 5;

/**
 * A connection to the leading master. It emits each master event under the event's type, such as `OFFERS`.
 */
class Connection extends EventEmitter {
  /** @type {{value: string} | undefined} */
  #frameworkId;
  /** @type {{host: string, port: string, streamId: string} | undefined} */
  #session;
  #closed = false;

  /** @param {string[]} masters @param {object} frameworkInfo @param {string | undefined} mistake */
  constructor(masters, frameworkInfo, mistake) {
    super();
    this.masters = masters;
    this.frameworkInfo = frameworkInfo;
    this.mistake = mistake;
  }

  /** Subscribes, and resubscribes after every disconnection until `teardown` is called. */
  async run() {
    while (!this.#closed) {
      const leader = await findLeader(this.masters);
      if (leader)
        await this.#listen(leader).catch(
          (error) => this.#closed || console.log(`connection: ${error.message}`),
        );
      this.#session = undefined;
      if (this.mistake === "no-resubscription" && this.#frameworkId) return;
      if (this.mistake === "new-framework-id") this.#frameworkId = undefined;
      await pause(250);
    }
  }

  /**
   * Sends a call to the master, and logs any failure. Most lost calls are harmless, because agents resend their updates
   * and the scheduler reconciles its tasks.
   * @param {string} type @param {object} [contents] @param {() => void} [onLost] called if the master does not answer
   */
  async call(type, contents, onLost) {
    if (!this.#session) return;
    const { streamId, ...leader } = this.#session;
    const call = { type, framework_id: this.#frameworkId, [type.toLowerCase()]: contents };
    try {
      const response = await post(leader, call, { "Mesos-Stream-Id": streamId }, callSeconds);
      response.resume();
      if (response.statusCode !== 202) console.log(`${type}: status ${response.statusCode}`);
    } catch (error) {
      console.log(`${type}: ${/** @type {Error} */ (error).message}`);
      onLost?.();
    }
  }

  /** Removes the framework and kills its tasks. */
  teardown() {
    this.#closed = true;
    return this.call("TEARDOWN");
  }

  /** Subscribes, and emits events until the connection ends. @param {{host: string, port: string}} leader */
  async #listen(leader) {
    const address = `${leader.host}:${leader.port}`;
    if (this.#frameworkId) console.log(`the leading master is now ${address}`);
    const id = this.#frameworkId;
    const call = {
      type: "SUBSCRIBE",
      framework_id: id,
      subscribe: { framework_info: { ...this.frameworkInfo, id } },
    };
    const response = await post(
      leader,
      call,
      {},
      this.mistake === "no-heartbeat-timeout" ? 0 : silenceSeconds,
    );
    // A new leader answers 503 until it has recovered its registry.
    if (response.statusCode !== 200) {
      response.resume();
      const message = `${address} answered SUBSCRIBE with status ${response.statusCode}`;
      // Trying again with the same credentials cannot help.
      if (response.statusCode === 401) this.emit("ERROR", { message });
      throw new Error(message);
    }
    for await (const event of records(response)) {
      if (event.type === "SUBSCRIBED") {
        this.#frameworkId = event.subscribed.framework_id;
        this.#session = { ...leader, streamId: String(response.headers["mesos-stream-id"]) };
        console.log(`subscribed as ${this.#frameworkId?.value} at ${address}`);
      }
      this.emit(event.type, event[event.type.toLowerCase()]);
    }
  }
}

/**
 * @param {{host: string, port: string}} leader @param {object} call @param {Record<string, string>} headers
 * @param {number} seconds how long the connection may be silent; 0 for no limit
 * @returns {Promise<import("node:http").IncomingMessage>}
 */
function post(leader, call, headers, seconds) {
  return new Promise((resolve, reject) => {
    const request = access.request({
      ...leader,
      method: "POST",
      path: "/api/v1/scheduler",
      headers: { "Content-Type": "application/json", Accept: "application/json", ...headers },
      timeout: seconds * 1000,
    });
    request.on("timeout", () => {
      console.log(`the master was silent for ${seconds} s`);
      request.destroy();
    });
    request.on("response", resolve).on("error", reject).end(JSON.stringify(call));
  });
}

/** Decodes RecordIO: each record is its length in bytes, a newline, and JSON. @param {AsyncIterable<Buffer>} stream */
async function* records(stream) {
  let buffer = Buffer.alloc(0);
  for await (const chunk of stream) {
    buffer = Buffer.concat([buffer, chunk]);
    for (let start = buffer.indexOf("\n") + 1; start > 0; start = buffer.indexOf("\n") + 1) {
      const end = start + Number(buffer.toString("ascii", 0, start));
      if (buffer.length < end) break;
      yield JSON.parse(buffer.toString("utf8", start, end));
      buffer = buffer.subarray(end);
    }
  }
}

module.exports = { Connection };
