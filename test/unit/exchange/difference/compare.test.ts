import assert from "node:assert/strict";
import type { Exchange, JsonFields } from "../../../../automation/observation/exchange/message";
import { compareExchanges, Script } from "./script";

const old = (): Script => new Script("1.4.3").subscribe();
const recent = (): Script =>
  new Script("1.11.0").subscribe({ master: { capabilities: [{ type: "AGENT_UPDATE" }] } });

/** The outcome, followed by the first finding. */
function first(failed: Exchange, passed: Exchange, failure = ""): string {
  const { outcome, findings } = compareExchanges(failed, passed, { failure });
  return `${outcome}: ${findings[0]?.text ?? ""}`;
}

describe("the difference that explains a failure", () => {
  it("is a new state, if the framework gave up after it", () => {
    const failed = recent().offer().launch("web").update("web", "STARTING").send("web", "RUNNING").teardown();
    const passed = old().start("web").teardown();
    const { outcome, findings } = compareExchanges(failed, passed);
    const [{ text, message, counterpart, reaction, change } = assert.fail()] = findings;
    assert.equal(outcome, "found");
    assert.equal(text, 'Mesos sent TASK_STARTING for "web" before TASK_RUNNING (new in 1.5.0)');
    assert.match(JSON.stringify(failed.messages.find(({ id }) => id === message)), /TASK_STARTING/);
    assert.match(JSON.stringify(passed.messages.find(({ id }) => id === counterpart)), /TASK_RUNNING/);
    assert.equal(failed.messages.find(({ id }) => id === reaction)?.type, "TEARDOWN");
    assert.equal(change?.fact, "the built-in executors send TASK_STARTING");
  });

  it("is a new state, also if the framework cleans up as usual", () => {
    const failed = recent()
      .offer()
      .launch("web")
      .update("web", "STARTING")
      .kill("web")
      .update("web", "RUNNING");
    const passed = old().start("web").kill("web").update("web", "KILLED");
    assert.match(
      first(failed.update("web", "KILLED").teardown(), passed.teardown()),
      /^found: Mesos sent TASK_STARTING/,
    );
  });

  it("is a later failure, not a kill that happened to follow a state which other tasks got past", () => {
    const job = { name: "job", run: "./job" };
    const failed = recent().start(job).launch("web").update("web", "STARTING").kill("web");
    const passed = old().start(job).start("web").kill("web");
    assert.match(
      first(
        failed.update("web", "KILLED").update("job", "FAILED").teardown(),
        passed.update("web", "KILLED").update("job", "FINISHED").teardown(),
      ),
      /^found: Mesos sent TASK_FAILED for "job" instead of TASK_FINISHED/,
    );
  });

  it("is a new state that was never acknowledged, and not the update that it held back", () => {
    const failed = recent().offer().launch("web").send("web", "STARTING").wait(60_000).end();
    assert.match(first(failed, old().start("web").teardown()), /^found: Mesos sent TASK_STARTING/);
  });

  it("is a missing state that the framework waited for", () => {
    const passed = recent().start("web").kill("web").teardown();
    assert.match(
      first(old().start("web").wait(9000).teardown(), passed),
      /^found: .*RUNNING for "web" without TASK_STARTING before it \(new in 1.5.0\)/,
    );
  });

  it("is a new or missing state that the test's failure names, although a driver acknowledged every update", () => {
    const newer = recent().start("web").teardown();
    const older = old().start("web").teardown();
    assert.match(
      first(newer, older, "expected:<TASK_RUNNING> but was:<TASK_STARTING>"),
      /^found: Mesos sent TASK_STARTING /,
    );
    assert.match(
      first(older, newer, "expected:<TASK_STARTING> but was:<TASK_RUNNING>"),
      /^found: .* without TASK_STARTING/,
    );
    assert.match(first(newer, older, "no answer after TASK_RUNNING"), /^minor: /);
  });

  it("is not an empty field that the libmesos driver added", () => {
    const against = (offer_constraints: JsonFields): string => {
      const failed = new Script().subscribe({ sent: { offer_constraints } }).start("web").teardown();
      const messages = failed.messages.map((one) => ({ ...one, protocol: "libmesos" as const }));
      return first({ ...failed, messages }, old().start("web").teardown());
    };
    assert.match(against({}), /^minor: Mesos sent TASK_STARTING/);
    assert.match(against({ role_constraints: { web: {} } }), /with offer_constraints/);
  });

  it("is not a new state or field that the framework lived with", () => {
    const failed = recent().start("web").get("/master/state.json", 404).teardown();
    const { findings } = compareExchanges(failed, old().start("web").get("/master/state.json").teardown());
    assert.deepEqual(
      findings.filter(({ tie }) => tie).map(({ text }) => text),
      ["Mesos answered GET /master/state.json with 404 instead of 200 (removed in 1.8.0)"],
    );
  });

  it("is the failure of a task, and not the new state before it", () => {
    const failed = recent()
      .offer()
      .launch("web")
      .update("web", "STARTING")
      .send("web", "FAILED", { message: "no such image" });
    assert.match(
      first(failed.teardown(), old().start("web").teardown()),
      /^found: Mesos sent TASK_FAILED for "web", saying "no such image"/,
    );
  });

  it("is an update that never came, and not the new state before it", () => {
    const failed = recent().offer().launch("web").update("web", "STARTING").wait(30_000).teardown();
    assert.equal(
      first(failed, old().start("web").teardown()),
      'found: Mesos never sent TASK_RUNNING for "web" in the 30 s that the test waited',
    );
  });

  it("finds the one task of many that hangs", () => {
    const run = (finished: readonly string[]): Exchange => {
      const script = recent().start("job-1").start("job-2").start("job-3");
      for (const id of finished) script.update(id, "FINISHED");
      return script.wait(20_000).teardown();
    };
    assert.match(
      first(run(["job-3", "job-1"]), run(["job-1", "job-2", "job-3"])),
      /^found: Mesos never sent TASK_FINISHED for "job-2"/,
    );
  });

  it("blames a field that only one release knows for another outcome of its task", () => {
    const task = { name: "job", max_completion_time: { nanoseconds: 1e9 } };
    const ends = recent()
      .start(task)
      .update("job", "FAILED", { reason: "REASON_MAX_COMPLETION_TIME_REACHED" })
      .teardown();
    const runs = old().start(task).wait(20_000).teardown();
    const field =
      "the framework sent TaskInfo.max_completion_time, which 1.4.3 does not know \\(new in 1.6.0\\)";
    assert.match(first(runs, ends), new RegExp(`^found: ${field}, and Mesos never sent TASK_FAILED`));
    assert.match(first(ends, runs), new RegExp(`^found: ${field}, and Mesos sent TASK_FAILED`));
  });

  it("does not blame such a field for the failure of something else", () => {
    const task = { name: "web", limits: { cpus: { value: 2 } } };
    const failed = old().start(task).call("UPDATE_FRAMEWORK", {}, 400, "Failed to convert JSON").teardown();
    assert.match(
      first(failed, recent().start(task).call("UPDATE_FRAMEWORK", {}).teardown()),
      /^found: Mesos answered UPDATE_FRAMEWORK with 400 instead of 202 \(new in 1.9.0\)/,
    );
  });

  it("lists a field that was silently dropped before other harmless differences", () => {
    const task = { name: "web", limits: { cpus: { value: 2 } } };
    assert.equal(
      first(old().start(task).teardown(), recent().start(task).teardown()),
      'minor: the framework launched "web" with TaskInfo.limits, which 1.4.3 does not know (new in 1.10.0)',
    );
  });

  it("is a new field, if the framework went no further", () => {
    assert.equal(
      first(recent().end(), old().start("web").teardown()),
      "found: SUBSCRIBED also had master_info.capabilities (new in 1.5.0)",
    );
    const declines = recent().offer().call("DECLINE").end();
    assert.match(first(declines, old().start("web").teardown()), /^minor: /);
  });

  it("comes with a warning if an offer that followed it differed too", () => {
    const failed = recent().offer({ mem: 512, cpus: 1 }).teardown();
    assert.match(
      compareExchanges(failed, old().start("web").teardown()).notes.join(),
      /^the test may also have stopped at this: OFFERS/,
    );
  });

  it("prefers the field that the test's failure names", () => {
    const failed = new Script("1.4.3").get("/metrics/snapshot", 200, { "master/elected": 1 }).end();
    const keys = { "master/elected": 1, "master/http_cache_hits": 0, "master/operations/total": 0 };
    const passed = new Script().get("/metrics/snapshot", 200, keys).end();
    assert.match(
      first(failed, passed),
      /^found: .* lacked master\/http_cache_hits, master\/operations\/total \(new in 1.8.0\)$/,
    );
    assert.match(
      first(failed, passed, "KeyError: 'master/operations/total'"),
      /^found: .* lacked master\/operations\/total \(new in 1.8.0\), and differed in 1 more field$/,
    );
  });

  it("prefers an outer field to an inner one, if nothing else decides", () => {
    const failed = new Script("1.4.3").get("/custom", 200, { first: { id: 1 } }).end();
    const passed = new Script().get("/custom", 200, { first: { id: 1, inner: 1 }, outer: 1 }).end();
    assert.match(first(failed, passed), / lacked outer, first\.inner$/);
  });

  it("links another wording to the release that changed it", () => {
    const run = (version: string, message: string): Exchange =>
      new Script(version).subscribe().offer().launch("big").update("big", "ERROR", { message }).teardown();
    assert.match(
      first(run("1.1.0", "Total resources cpus:9"), run("1.0.4", "Task uses more resources cpus:9")),
      /said "Total resources cpus:9" instead of .* \(changed in 1.1.0\)$/,
    );
  });

  it("is not the error that a master sends to a driver as it exits", () => {
    const exits = (script: Script): Exchange =>
      script.event("ERROR", { message: "Framework disconnected" }).end();
    const told = (message: string): Script => recent().start("web").event("ERROR", { message });
    assert.match(
      first(exits(told("Wrong principal")), told("Framework failed over").teardown()),
      /^found: ERROR said "Wrong principal" instead of "Framework failed over"$/,
    );
    const passed = recent().start("web").teardown();
    assert.equal(first(exits(recent().start("web")), passed), first(recent().start("web").end(), passed));
  });

  it("is a resource that was never offered", () => {
    const passed = recent().offer({ cpus: 4, gpus: 1 }).launch("train").update("train", "RUNNING").teardown();
    assert.match(
      first(recent().offer({ cpus: 4 }).wait(9000).end(), passed),
      /^found: Mesos never sent an offer with gpus/,
    );
  });

  it("is a refusal that never ended, but not one that a retry overcame", () => {
    const passed = new Script().get("/state", 503).get("/state").end();
    assert.equal(first(new Script().get("/state").end(), passed), "none: ");
    assert.equal(
      first(new Script().get("/state", 503).get("/state", 503).end(), passed),
      "found: Mesos answered GET /state with 503 instead of 200",
    );
  });

  it("is a redirect, but only if the test did not follow it", () => {
    const passed = new Script().get("/state").end();
    assert.equal(
      first(new Script().get("/state", 307).get("/state").end(), passed),
      "minor: Mesos answered GET /state with 307",
    );
    assert.match(first(new Script().get("/state", 307).end(), passed), /^found: .* 307 instead of 200$/);
  });

  it("is a task that fails when it is killed", () => {
    const run = (state: string): Exchange => recent().start("web").kill("web").update("web", state).end();
    assert.match(
      first(run("FAILED"), run("KILLED")),
      /^found: .*TASK_FAILED for "web" instead of TASK_KILLED$/,
    );
  });

  it("notices a failure that became the rule", () => {
    const run = (failures: number): Exchange => {
      const script = recent();
      for (let i = 0; i < 6; i++)
        script.start(`job-${i}`).update(`job-${i}`, i < failures ? "FAILED" : "FINISHED");
      return script.teardown();
    };
    assert.match(first(run(5), run(1)), /TASK_FAILED for "job-4" 5 of 6 times, instead of 1 of 6$/);
  });

  it("follows a framework that subscribed before the test", () => {
    const run = (state: string): Exchange => new Script().start("app").update("app", state).end();
    assert.match(first(run("FAILED"), run("FINISHED")), /^found: .*"app" instead of TASK_FINISHED$/);
  });

  it("counts a wait from the task's last update, if tasks start slowly", () => {
    const slow = (): Script => recent().offer().launch("job").wait(25_000).update("job", "RUNNING");
    assert.match(
      first(slow().wait(10_000).end(), slow().update("job", "FINISHED").end()),
      /never sent TASK_FINISHED/,
    );
  });

  it("matches tasks whose names are random", () => {
    const run = (name: string, state: string): Exchange =>
      recent()
        .start({ name, run: `echo ${name}` })
        .update(name, state)
        .teardown();
    assert.match(
      first(run("brave-otter", "ERROR"), run("calm-heron", "FINISHED")),
      /^found: .* for "brave-otter" instead of TASK_FINISHED/,
    );
  });

  it("does not take a newer release for the reason if the agents are the same", () => {
    const failed = {
      ...recent().offer().launch("web").update("web", "STARTING").teardown(),
      versions: { masters: "1.11.0", agents: ["1.4.3"] },
    };
    assert.doesNotMatch(first(failed, old().start("web").teardown()), /new in/);
  });
});

describe("a comparison without a difference", () => {
  const whole = (): Script => recent().start("web").update("web", "FINISHED");

  it("points to the call that the test left out", () => {
    const { outcome, notes } = compareExchanges(
      whole().teardown(),
      whole().start({ name: "db", run: "pg" }).teardown(),
    );
    assert.equal(outcome, "none");
    assert.match(notes.join("\n"), /never launched "db"/);
  });

  it("is unknown if either record is missing, has a gap or lacks a body", () => {
    const clipped = whole().get("/state").end();
    const lacking = [
      undefined,
      whole().gap().teardown(),
      { ...clipped, messages: clipped.messages.map((one) => ({ ...one, clipped: 9e6 })) },
    ];
    for (const exchange of lacking) {
      assert.equal(compareExchanges(exchange, whole().teardown()).outcome, "unknown");
      assert.equal(compareExchanges(whole().teardown(), exchange).outcome, "unknown");
    }
  });

  it("does not claim that an update was never sent if it may be in a gap", () => {
    const failed = recent().start("web").gap().wait(60_000).teardown();
    assert.deepEqual(compareExchanges(failed, whole().teardown()), {
      outcome: "unknown",
      findings: [],
      notes: [
        "the record of this cell is incomplete: the capture lost packets",
        "numbers and text inside the messages, such as Mesos' version, were not compared",
      ],
    });
  });

  // A master may stay unrecorded after its gap, and a loss is reported before the messages that wait to be sorted.
  it("does not claim that an update was never sent if the task was launched after a gap", () => {
    const waits = (script: Script): Exchange => script.start("web").wait(60_000).teardown();
    assert.equal(first(waits(recent().gap()), whole().teardown()), "unknown: ");
    assert.equal(first(whole().teardown(), waits(recent().gap())), "unknown: ");
  });

  it("does not take a state that an incomplete record lacks for a difference", () => {
    const lacking = recent().gap().offer().launch("web").update("web", "RUNNING").teardown();
    assert.equal(first(lacking, recent().start("web").teardown()), "unknown: ");
    const stops = recent().offer().launch("web").update("web", "STARTING").teardown();
    assert.equal(first(stops, lacking), "unknown: ");
  });

  it("follows a framework whose TEARDOWN was refused", () => {
    assert.equal(
      first(whole().call("TEARDOWN", undefined, 503).teardown(), whole().teardown()),
      "minor: Mesos answered TEARDOWN with 503",
    );
    const run = (state: string): Exchange =>
      recent().start("web").call("TEARDOWN", undefined, 401).update("web", state).end();
    assert.match(first(run("FAILED"), run("FINISHED")), /^found: .*instead of TASK_FINISHED/);
  });

  it("says that plain values were not compared", () => {
    const asks = (version: string): Exchange => new Script(version).get("/version", 200, { version }).end();
    assert.match(compareExchanges(asks("1.10.0"), asks("1.9.0")).notes.join(), /were not compared/);
  });

  it("still finds a difference after a gap", () => {
    const failed = whole().gap().get("/state", 500).end();
    assert.match(first(failed, whole().get("/state").end()), /^found: .* 500 instead of 200$/);
  });
});
