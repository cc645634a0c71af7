import assert from "node:assert/strict";
import { likelyCause } from "../../../automation/observation/evidence/causes/table";
import { driverException } from "../../../automation/observation/evidence/driver-exception";
import { deactivation } from "../../../automation/observation/exchange/message";
import { call, event, type Sent, subscribe, update } from "../claims/wire";
import { recorded } from "./fixtures";

const thrown = [
  'Exception in thread "Thread-7" java.lang.IllegalStateException: one greeting is enough',
  "\tat example.State.greet(State.java:12)",
  "a line of another thread",
  "\tat example.Scheduler.registered(Scheduler.java:40)",
];
const asked = "I0131 12:00:12.000000 17 sched.cpp:2062] Asked to abort the driver";
const handled = ["java.io.IOException: handled", "\tat example.Scheduler.statusUpdate(Scheduler.java:70)"];
const ofWorker = [
  "java.lang.RuntimeException: wrapped",
  "\tat java.lang.Thread.run(Thread.java:750)",
  "Caused by: java.io.IOException: the store is gone",
  "\tat example.Store.save(Store.java:5)",
];
const driver = { protocol: "libmesos", pid: "scheduler-1@10.0.0.1:4000" } as const;
const abort = (second: number): Sent => call(second, deactivation, {}, driver);

function causeOf(wire: readonly Sent[], log: readonly string[] = []): string {
  const exception = driverException(log);
  const testExceptions = exception === undefined ? [] : [{ file: "scheduler.log", exception }];
  const { id, text } = likelyCause(recorded([...subscribe(10, "web", driver), ...wire], { testExceptions }));
  return id === "driver-aborted" ? text : "another";
}

describe("the cause of a failure after a driver has aborted", () => {
  it("is the exception that escaped a callback, whatever is logged later", () => {
    const text =
      "the scheduler's driver aborted, because registered() threw java.lang.IllegalStateException: one greeting is enough\n  at example.State.greet(State.java:12); see scheduler.log";
    assert.equal(causeOf([abort(12)], [...thrown, asked, ...handled, ...ofWorker]), text);
    assert.equal(causeOf([], thrown), text, "the driver had no master to tell");
  });

  it("is the root of an exception in another thread that came just before the abort", () => {
    assert.match(
      causeOf([abort(12)], [...handled, ...ofWorker, asked, ...handled]),
      /aborted after java\.io\.IOException: the store is gone\n {2}at example\.Store\.save/,
    );
  });

  it("is found in the output of a scheduler that is a task, but not in an executor's", () => {
    const idWith = (...lines: string[]): string => {
      const task = {
        id: "web.1",
        agent: "agent-1",
        state: "TASK_RUNNING",
        stdout: "",
        stderr: lines.join("\n"),
      };
      return likelyCause(recorded([], { tasks: [task] })).id;
    };
    assert.equal(idWith(...thrown, asked), "driver-aborted");
    assert.equal(idWith(...thrown), "unknown");
  });

  it("is Mesos' error, or else the abort alone", () => {
    const error = event(11, "ERROR", { message: "Framework failed over" }, driver);
    assert.match(causeOf([error, abort(11)]), /because Mesos sent it the error "Framework failed over"/);
    assert.match(causeOf([abort(12)]), /aborted, so Mesos deactivated the framework/);
  });

  it("is found in indented output, and before an exception that a logger prints", () => {
    const later = [
      "WARN poll failed: java.net.ConnectException",
      "\tat java.lang.Thread.run(Thread.java:750)",
    ];
    assert.match(
      causeOf(
        [abort(12)],
        [...thrown, ...later].map((line) => `    ${line}`),
      ),
      /registered\(\) threw/,
    );
  });

  it("is not the abort of a replaced driver, nor one on the way out of a failed assertion", () => {
    assert.equal(causeOf([...subscribe(11, "web", { ...driver, pid: "other" }), abort(12)]), "another");
    const assertion = [
      'Exception in thread "main" java.lang.AssertionError: 1',
      "\tat Test.main(Test.java:3)",
    ];
    assert.equal(causeOf([abort(19)], [asked, ...assertion]), "another");
  });

  it("is not an abort that was overcome, or that was the test's own way out", () => {
    assert.equal(causeOf([abort(12), ...subscribe(13, "web", driver)], thrown), "another");
    assert.equal(causeOf([abort(19)]), "another");
    assert.equal(causeOf([{ ...update(11, "a", "FAILED", { uuid: "" }), ...driver }, abort(11)]), "another");
    assert.equal(causeOf([], handled), "another");
  });
});
