"use strict";

/**
 * The library drops events that arrive in one chunk, as they do on a busy machine. This passes them on one by one.
 * @param {import("mesos-framework").Scheduler} scheduler
 */
exports.splitEvents = (scheduler) =>
  scheduler.on("sent_subscribe", () => {
    const stream = scheduler.httpRequest.res;
    const emit = stream.emit.bind(stream);
    // In RecordIO, a line with the next event's length follows each event's JSON.
    stream.emit = (name, data) =>
      name === "data"
        ? data.split(/(?<=\})(?=\d+\n)/).every((/** @type {string} */ one) => emit(name, one))
        : emit(name, data);
  });
