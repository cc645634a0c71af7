// @ts-check
// The true cause of each scenario, written down before its first run. Do not fit a pattern to what the product says.
"use strict";

/**
 * @typedef {object} Scenario
 * @property {string} cause
 * @property {string} failsOn
 * @property {RegExp} [names] matches a sentence that names the cause, if the version is to blame
 * @property {Record<string, RegExp>} [cases] the same for each failed case, if the test is a JUnit suite
 * @property {boolean} [flaky] whether only the first attempt fails
 * @property {string} [mayBeMissed] why the record cannot tie the cause to the failure. A wrong answer still fails.
 */

/** @type {Record<string, Scenario>} */
const scenarios = {
  "libmesos-handover": {
    cause: "Since 1.9.0, a scheduler that takes over a framework under another principal is refused.",
    failsOn: "1.11.0",
    names: /principal/i,
  },
  "protobuf-paused-queue": {
    cause: "1.4.3 silently drops suppressed_roles from SUBSCRIBE, so a paused scheduler gets offers.",
    failsOn: "1.4.3",
    // The untimely offer counts as the cause too, but what an offer contains does not.
    names: /suppress|^(?!.*(order|\[0\]|ports|allocation_info|\bno offer)).*\boffers?\b/i,
    mayBeMissed: "Both cells get offers, only at different times, and the framework goes on to use them.",
  },
  "json-tenant-budget": {
    cause: "1.4.3 refuses UPDATE_QUOTA during the set-up, so the role is later offered more than its limit.",
    failsOn: "1.4.3",
    names: /quota/i,
    mayBeMissed: "The test goes on after the refusal, just as one does that has no need of the call.",
  },
  "json-log-viewer": {
    cause: "An agent of 1.4.3 answers /files/read with 404, because it lacks the short path of a sandbox.",
    failsOn: "1.4.3",
    names: /files\/read|runs\/latest|sandbox/i,
  },
  "json-console": {
    cause:
      "In 1.11.0, /roles has a count of ports instead of their ranges, and reconciling a task that its agent " +
      "does not know gives TASK_GONE instead of TASK_UNKNOWN.",
    failsOn: "1.11.0",
    cases: {
      test_shows_port_ranges: /roles.*ports|ports.*(roles|string|number|31000)/i,
      test_forgets_stale_tasks: /TASK_GONE|TASK_UNKNOWN/,
    },
  },
  "json-restore": {
    cause: "The scheduler's own checkpoint is truncated. It is read just after a harmless 404 from an agent.",
    failsOn: "1.11.0",
  },
  "protobuf-profile": {
    cause: "The test's profile for one cell misspells a command. An earlier refusal is harmless.",
    failsOn: "1.4.3",
  },
  "libmesos-snapshot": {
    cause: "A job was renamed, and only one cell's snapshot was updated. It is compared last of all.",
    failsOn: "1.4.3",
  },
  "json-agent-crash": {
    cause: "The test kills the agent, and its scheduler loses a race and relaunches on a rescinded offer.",
    failsOn: "1.11.0",
    flaky: true,
  },
  "json-history": {
    cause: "A backup holds the lock on the scheduler's database when the job ends.",
    failsOn: "1.4.3",
    flaky: true,
  },
};

module.exports = { scenarios };
