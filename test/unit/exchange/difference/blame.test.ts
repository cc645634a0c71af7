import assert from "node:assert/strict";
import type { RecordedRun } from "../../../../automation/observation/difference/cases";
import { explainFailure, listChanges } from "../../../../automation/observation/difference/compare";
import type { RecordComparison } from "../../../../automation/observation/difference/result";
import { mismatches } from "../../../../automation/observation/difference/shape";
import type { Json } from "../../../../automation/observation/exchange/message";
import { refusedRequests } from "../../../../automation/runs/results/refusals";
import { Script } from "./script";

const old = (): Script => new Script("1.4.3").subscribe();
const recent = (): Script => new Script("1.11.0").subscribe();

function ties({ findings }: RecordComparison): string[] {
  return findings.flatMap(({ tie, text, case: name, confirmed }) =>
    tie === undefined ? [] : [name, confirmed && "confirmed", tie, text].filter(Boolean).join(": "),
  );
}

function blamed(failed: Script, passed: Script, failure = ""): string {
  const here = failed.teardown();
  const there = passed.teardown();
  return ties(explainFailure({ exchange: here, failure }, { exchange: there })).join("\n") || "nothing";
}

describe("looking backwards from a failure", () => {
  const refused = (script: Script, status: number): Script => script.call("UPDATE_FRAMEWORK", {}, status);

  it("blames nothing if the framework got past every difference, and still lists them", () => {
    const failed = refused(old(), 400).start("web");
    const passed = refused(recent(), 200).start("web").start("db");
    const { outcome, findings } = explainFailure({ exchange: failed.end() }, { exchange: passed.end() });
    assert.equal(outcome, "minor");
    assert.match(findings.map(({ text }) => text).join("\n"), /UPDATE_FRAMEWORK with 400[^]*TASK_STARTING/);
  });

  it("prefers what the test did last to an earlier refusal that it handled", () => {
    const failed = refused(old(), 400).start("job").get("/custom", 200, {});
    const passed = refused(recent(), 200).start("job").get("/custom", 200, { tasks: [] });
    assert.match(blamed(failed, passed), /^stopped: the answer to GET \/custom lacked tasks/);
  });

  it("blames a refused change that the test only discovered by reading", () => {
    const run = (status: number, infos: Json): Script =>
      recent().post("/quota", { role: "a" }, status).get("/quota", 200, { infos });
    assert.match(blamed(run(400, []), run(200, [{ role: "a" }])), /^stopped: .*POST \/quota with 400/);
  });

  it("does not blame a refused request after which the test used another", () => {
    const failed = recent().get("/state.json", 404).get("/state");
    assert.equal(blamed(failed, old().get("/state.json")), "nothing");
  });

  it("blames a refused request although the test then collected diagnostics", () => {
    const failed = recent().get("/state.json", 404).get("/metrics/snapshot");
    assert.match(blamed(failed, old().get("/state.json")), /^stopped: .*state.json with 404/);
  });

  it("does not blame a cleanup that fails because the test skipped the set-up", () => {
    const passed = recent().post("/create-volumes", {}).post("/destroy-volumes", {});
    assert.equal(blamed(recent().post("/destroy-volumes", {}, 400), passed, "port in use"), "nothing");
  });

  it("does not take a line number, another server's status or a task's history for a mention", () => {
    const run = (script: Script, status: number): Script =>
      refused(script.get("/state.json", status), status === 200 ? 200 : 400).start("web");
    const after = (failure: string): string => blamed(run(recent(), 404), run(old(), 200), failure);
    for (const failure of [
      "line 400, in main",
      "404 for http://registry/pkg",
      "port in use; saw TASK_STARTING, TASK_RUNNING",
    ])
      assert.equal(after(failure), "nothing");
    assert.match(after("['TASK_STARTING', 'TASK_RUNNING'] != ['TASK_RUNNING']"), /^named: .*TASK_STARTING/);
  });

  it("does not blame a task's state in an answer that was read a moment earlier", () => {
    const tasks = (script: Script, state: string): Script =>
      script.get("/tasks", 200, { tasks: [{ state }] });
    assert.equal(blamed(tasks(recent(), "TASK_STAGING"), tasks(old(), "TASK_RUNNING")), "nothing");
  });

  it("tells two requests to one endpoint apart, and blames the earlier one if the failure names it", () => {
    const run = (status: number): Script =>
      recent().post("/quota", { role: "batch" }, status, "no room").post("/quota", { role: "web" });
    assert.match(
      blamed(run(409), run(200), "batch: 409, web: 200"),
      /^named: .* 409 instead of 200, saying "no room"/,
    );
    assert.equal(blamed(run(409), run(200), "timed out after 409 s in quota.py:409"), "nothing");
  });

  it("blames a task that failed beside others, but not one that a later step or a relaunch left behind", () => {
    const db = { name: "db", run: "pg" };
    const side = (state: string): Script =>
      recent()
        .start("a")
        .start(db)
        .update("a", state)
        .start("b")
        .update("b", "FINISHED")
        .update("db", "FINISHED");
    assert.match(blamed(side("FAILED"), side("FINISHED")), /^stopped: .*TASK_FAILED for "a"/);
    const inTurn = (state: string): Script => recent().start("a").update("a", state).start(db);
    assert.equal(blamed(inTurn("FAILED"), inTurn("FINISHED")), "nothing");
    const once = (id: string, state: string, script = recent()): Script =>
      script.start({ name: "a", id }).update(id, state);
    assert.equal(blamed(once("2", "FINISHED", once("1", "FAILED")), once("1", "FINISHED")), "nothing");
  });

  it("does not blame Mesos for a task that ran another command, or for a request that only one test made", () => {
    const job = (run: string, state: string): Script =>
      recent().start({ name: "job", run }).update("job", state);
    assert.equal(blamed(job("mkdri a", "FAILED"), job("mkdir a", "FINISHED"), "job: TASK_FAILED"), "nothing");
    assert.match(blamed(job("mkdir a-3fa9c", "FAILED"), job("mkdir a-b7e01", "FINISHED")), /^stopped: /);
    assert.equal(blamed(recent().get("/typo", 404), recent(), "404"), "nothing");
  });

  it("blames how a killed task ended, unless the kill was only cleaning up after another difference", () => {
    const run = (state: string, status = 200): Script =>
      recent().start("web").get("/health", status).kill("web").update("web", state);
    assert.match(blamed(run("FINISHED"), run("KILLED")), /TASK_FINISHED for "web" instead of TASK_KILLED/);
    assert.match(blamed(run("FINISHED", 500), run("KILLED")), /GET \/health with 500/);
    const { findings, notes } = listChanges(
      { exchange: run("FINISHED").end() },
      { exchange: run("KILLED").end() },
    );
    assert.deepEqual([findings, notes[0]], [[], "differences that timing alone can cause are left out"]);
  });

  it("does not single out one of many fields, unless the failure names it in any client's spelling", () => {
    const full = { one: 1, two: 2, three: 3, four: 4, drain_info: 5 };
    const failed = () => old().get("/custom", 200, {});
    const passed = () => recent().get("/custom", 200, full);
    assert.equal(blamed(failed(), passed(), "one or two checks failed"), "nothing");
    for (const failure of ["KeyError: 'drain_info'", "hasDrainInfo() is false", "s.DrainInfo is nil"])
      assert.match(blamed(failed(), passed(), failure), /lacked drain_info, and differed in 4 more/);
  });

  it("names every changed field if both cells passed, instead of counting some", () => {
    const fields = (prefix: string, length: number): Json =>
      Object.fromEntries(
        Array.from({ length }, (_, i) => [prefix + "x".repeat(i % 20) + "y".repeat(i / 20), 1]),
      );
    const added = fields("added_", 200);
    const removed = fields("removed_", 5);
    const { findings, omitted } = listChanges(
      { exchange: recent().get("/custom", 200, added).end() },
      { exchange: old().get("/custom", 200, removed).end() },
    );
    const named = (verb: string): string[] =>
      findings.flatMap(({ text }) => text.split(` ${verb} `)[1]?.split(", ") ?? []);
    assert.deepEqual(
      [named("also had"), named("lacked"), omitted],
      [Object.keys(added ?? {}), Object.keys(removed ?? {}), undefined],
    );
  });

  it("blames a known lack in an answer, whatever else that answer happened to contain", () => {
    const failed = old().get("/custom", 200, { one: 1, two: 2, three: 3 });
    assert.match(blamed(failed, recent().get("/custom", 200, { done: [] })), /lacked done \(new in 1.10.0\)/);
  });

  it("blames a dropped field only if the test then looked for it", () => {
    const task = { name: "web", limits: { cpus: { value: 2 } } };
    assert.equal(blamed(old().start(task), recent().start(task)), "nothing");
    const failed = old().start(task).get("/task", 200, {});
    const passed = recent().start(task).get("/task", 200, { limits: {} });
    assert.match(blamed(failed, passed), /launched "web" with TaskInfo.limits, which 1.4.3 does not know/);
  });
});

describe("what frameworks trip over", () => {
  const asking = (before: Json, now: Json): string =>
    blamed(recent().get("/custom", 200, now), old().get("/custom", 200, before));

  it("includes a request to an agent", () => {
    const run = (script: Script, status: number): Script =>
      script.getFromAgent("/monitor/statistics.json", status);
    assert.match(
      blamed(run(recent(), 404), run(old(), 200)),
      /statistics.json on an agent with 404 .*removed in 1.8.0/,
    );
  });

  it("includes another type or enum value, but not a hidden value", () => {
    assert.match(
      asking({ a: { port: 1 } }, { a: { port: "1" } }),
      /had a string instead of a number in a.port$/,
    );
    assert.match(
      asking({ mode: "ONE_WAY" }, { mode: "OTHER_WAY" }),
      /had OTHER_WAY instead of ONE_WAY in mode$/,
    );
    assert.equal(asking({ pin: 1234 }, { pin: "[secret:0a1b2c3d]" }), "nothing");
  });

  it("includes a missing list, even if only the other cell held an offer at that moment", () => {
    const asked = (script: Script, more: object, lists: object): Script =>
      script.post("/api/v1", { type: "GET_FRAMEWORKS" }, 200, {
        get_frameworks: { frameworks: [{ active: true, ...more }], ...lists },
      });
    const holding = { offers: [{}], offered_resources: [{}], offer_constraints: {} };
    assert.match(
      blamed(asked(old(), {}, {}), asked(recent(), holding, { completed_frameworks: [] })),
      /^stopped: .* lacked get_frameworks\.completed_frameworks/,
    );
  });

  it("leaves out the order of tasks, which is a matter of chance", () => {
    for (const key of ["id", "task_id"]) {
      const body = (...names: string[]): Json => ({ tasks: names.map((name) => ({ name, [key]: name })) });
      assert.deepEqual(mismatches([body("web", "db")], [body("db", "web")]), []);
    }
  });

  it("includes the order of named items in an offer, if the failure points to it", () => {
    const offered = (script: Script, ...names: string[]): Script => {
      const resources = names.map((name) => ({ name, [name === "ports" ? "ranges" : "scalar"]: {} }));
      return script.event("OFFERS", { offers: [{ resources }] });
    };
    const run = (failure: string): string =>
      blamed(offered(recent(), "ports", "cpus"), offered(old(), "cpus", "ports"), failure);
    for (const failure of ["KeyError: 'scalar'", "expected cpus, got ports"])
      assert.match(run(failure), /OFFERS had the order ports, cpus instead of cpus, ports in resources$/);
    assert.equal(run("not enough cpus"), "nothing");
  });
});

describe("a suite", () => {
  /** @param late by how many milliseconds the estimates of the cases' times are off */
  function suite(version: string, late = 0): RecordedRun {
    const script = new Script(version);
    const [gone, failure] = version === "1.11.0" ? [404, "no"] : [200, undefined];
    const one = (name: string, steps: (script: Script) => unknown, fails?: string) => {
      const played = script.testCase(
        name,
        () => [steps(script.subscribe({ name }).wait(100)), script.call("TEARDOWN")],
        fails,
      );
      return { ...played, started: new Date(Date.parse(played.started!) + late).toISOString() };
    };
    const cases = [
      one("tolerant", (s) => s.get("/state.json", gone)),
      one("own fault", (s) => s.start("web"), failure),
      one("roles", (s) => s.get("/roles.json", gone), failure),
      one("tasks", (s) => s.get("/tasks.json", gone), failure),
      one("last", (s) => s.start({ name: "db", run: "pg" })),
    ];
    return { exchange: script.end(), cases };
  }

  for (const late of [0, 30])
    it(`gives each failed case its own lead, or none, if the times are ${late} ms late`, () => {
      const comparison = explainFailure(suite("1.11.0", late), suite("1.4.3", late));
      assert.deepEqual(
        ties(comparison).map((text) => text.replace(/ with 404.*/, "")),
        ["roles: stopped: Mesos answered GET /roles.json", "tasks: stopped: Mesos answered GET /tasks.json"],
      );
      assert.deepEqual(comparison.notes, ["no difference explains the failure of own fault"]);
    });

  it("ties a short case to the refusal before its estimate only if its failure quotes the status", () => {
    const quick = (version: string, status: number, late: number, failure?: string): RecordedRun => {
      const script = new Script(version);
      const cases = [
        script.testCase("health", () => script.get("/health", 200)),
        script.testCase("agents", () => script.get("/state.json", status), failure),
      ].map((one) => ({ ...one, started: new Date(Date.parse(one.started!) + late).toISOString() }));
      return { exchange: script.end(), cases };
    };
    const leads = (late: number, failure: string): string =>
      ties(explainFailure(quick("1.11.0", 404, late, failure), quick("1.4.3", 200, 100))).join();
    for (const late of [100, 600])
      assert.match(leads(late, "HTTP Error 404: Not Found"), /^agents: stopped: .*GET \/state\.json/);
    assert.equal(leads(100, "assert 1 == 2"), "");
  });

  it("ties the last case to its refusal whether either cell's estimate is early, exact or late", () => {
    const quick = (version: string, status: number, offset: number, failure?: string): RecordedRun => {
      const exchange = new Script(version).get("/health").get("/state.json", status).end();
      const times = exchange.messages.map(({ at }) => Date.parse(at));
      const cases = ["health", "agents"].map((name, i) => ({
        name,
        started: new Date(times[2 * i]! + offset).toISOString(),
        seconds: (times[2 * i + 1]! - times[2 * i]!) / 1000,
        failure: i === 1 ? failure : undefined,
      }));
      return { exchange, cases };
    };
    const offsets = [-10, -4, -1, 0, 1, 4, 30, 600];
    const missed = offsets
      .flatMap((here) => offsets.map((there) => ({ here, there })))
      .filter(({ here, there }) => {
        const comparison = explainFailure(quick("1.11.0", 404, here, "HTTP 404"), quick("1.4.3", 200, there));
        return !/^agents: stopped: .*GET \/state\.json with 404/.test(ties(comparison).join());
      });
    assert.deepEqual(missed, []);
  });

  describe("of quick cases with one request each", () => {
    type Step = readonly [status: number, failure?: string | undefined, usualStatus?: number];
    const attempt = (steps: readonly Step[], offset: number): RecordedRun => {
      const script = new Script();
      const cases = steps
        .map(([status, failure], i) =>
          script.testCase("abcd"[i]!, () => script.get(`/${"abcd"[i]}`, status), failure),
        )
        .map((one) => ({ ...one, started: new Date(Date.parse(one.started!) + offset).toISOString() }));
      return { exchange: script.end(), cases };
    };
    /** Returns the distinct results for estimates that are off by these many milliseconds, as in `b /b`. */
    const leads = (steps: readonly Step[], offsets = [-10, -1, 0, 1, 4, 30, 600]): string[] => {
      const usual = steps.map((step): Step => [step[2] ?? 200]);
      const all = offsets.flatMap((here) =>
        offsets.map((there) =>
          ties(explainFailure(attempt(steps, here), attempt(usual, there)))
            .map((text) => text.replace(/: stopped: .*GET (\S+).*/, " $1"))
            .join(),
        ),
      );
      return [...new Set(all)];
    };
    const fine: Step = [200];
    const refused: Step = [400, "HTTP Error 400: Bad Request"];

    it("ties a case to its refusal wherever it is in the suite", () => {
      assert.deepEqual(leads([refused, fine, fine]), ["a /a"]);
      assert.deepEqual(leads([fine, refused, fine]), ["b /b"]);
    });

    it("gives cases that quote the same status their refusals in turn", () => {
      assert.deepEqual(leads([fine, refused, refused, fine]), ["b /b,c /c"]);
      assert.deepEqual(leads([fine, refused, fine, refused]), ["b /b,d /d"]);
    });

    it("passes over a neighbour's refusal that has another status, or that both cells got", () => {
      assert.deepEqual(leads([[404], refused, [400, undefined, 400]]), ["b /b"]);
    });

    it("chooses between its own refusal and one that a neighbour tolerated only if the failure names it", () => {
      assert.deepEqual(leads([[400], [400, "400 for http://m:5050/b"], [400], fine]), ["b /b"]);
      assert.deepEqual(leads([[400], refused, [400], fine], [600]), [""]);
    });

    it("does not take a line number or another server's status for a neighbour's refusal", () => {
      for (const failure of ["line 400, in main", "400 for http://registry/pkg"])
        assert.deepEqual(leads([[400], [200, failure], fine], [0, 600]), [""]);
    });
  });

  it("says how many failed cases it did not examine", () => {
    const cases = Array.from({ length: 22 }, (_, i) => ({ name: `${i}`, seconds: 0, failure: "no" }));
    assert.match(
      explainFailure({ ...suite("1.11.0"), cases }, suite("1.4.3")).notes.join(),
      /2 more were not/,
    );
  });

  it("goes only by the failures' words if the cases have no times, or ran in parallel", () => {
    const failed = suite("1.11.0");
    for (const times of [{ started: undefined }, { started: failed.cases![0]!.started, seconds: 5 }]) {
      const cases = failed.cases!.map((one) => ({
        ...one,
        ...times,
        ...(one.name === "roles" && { failure: "http://h:5050/roles.json" }),
      }));
      assert.match(
        ties(explainFailure({ ...failed, cases }, suite("1.4.3"))).join("\n"),
        /^roles: named: [^\n]*roles.json[^\n]*$/,
      );
    }
  });
});

describe("a lead", () => {
  const attempt = (first: number, second: number): RecordedRun => {
    const script = recent().get("/a", first);
    return { exchange: (first === 200 ? script.get("/b", second) : script).teardown() };
  };
  const after = (...earlier: RecordedRun[]): string =>
    ties(explainFailure(attempt(200, 404), attempt(200, 200), earlier)).join();

  it("becomes a cause only if an earlier attempt failed at the same difference", () => {
    assert.match(after(), /^stopped: /);
    assert.match(after(attempt(404, 200), { exchange: undefined }, attempt(200, 200)), /^stopped: /);
    assert.match(after(attempt(404, 200), attempt(200, 404)), /^confirmed: stopped: .*GET \/b/);
  });
});

describe("a lead about an answer", () => {
  it("is not confirmed by an attempt whose answer differed in another field", () => {
    const attempt = (script: Script, body: Json): RecordedRun => ({
      exchange: script.get("/x", 200, body).end(),
    });
    const passed = attempt(old(), { a: 1, b: 1 });
    const earlier = attempt(recent(), { a: "1", b: 1 });
    assert.match(
      ties(explainFailure(attempt(recent(), { a: 1 }), passed, [earlier])).join(),
      /^stopped: .* lacked b$/,
    );
  });
});

describe("the refusals in a record", () => {
  it("are every 4xx, 5xx and ERROR with Mesos' words, the latest first, and repeats count as one", () => {
    const record = new Script()
      .call("SUBSCRIBE", {}, 401)
      .get("/state", 307)
      .post("/reserve", {}, 409, "no room on 10.0.0.1")
      .post("/reserve", {}, 409, "no room on 10.0.0.2")
      .getFromAgent("/x", 404, "404 Not Found.")
      .get("/state", 503, "not ready")
      .event("ERROR", { message: "Framework has been removed" });
    assert.deepEqual(
      refusedRequests(record.end()).map(({ text, count }) => `${count} ${text}`),
      [
        '1 the framework: ERROR, saying "Framework has been removed"',
        '1 GET /state: 503 Service Unavailable, saying "not ready"',
        "1 GET /x on an agent: 404 Not Found",
        '2 POST /reserve: 409 Conflict, saying "no room on 10.0.0.2"',
        "1 SUBSCRIBE: 401 Unauthorized",
      ],
    );
  });
});
