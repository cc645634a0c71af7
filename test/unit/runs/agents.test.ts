import assert from "node:assert/strict";
import type { Json, Message } from "../../../automation/observation/exchange/message";
import { htmlReport } from "../../../automation/report/formats/html";
import { junitReport } from "../../../automation/report/formats/junit";
import { markdownReport } from "../../../automation/report/formats/markdown";
import { replyReport } from "../../../automation/report/formats/reply";
import { verdictTable } from "../../../automation/report/formats/table";
import { standingOf } from "../../../automation/report/summary";
import { judgeAttempt } from "../../../automation/runs/cell/judge";
import { AgentCensus } from "../../../automation/runs/test/agent-census";
import { cluster, clusterFile } from "../config/problems";
import { cellResult, runReport } from "../report/fixtures";
import { factsOf, lenient, plain } from "./attempt-facts";
import { samplePlan } from "../fixtures";

const spec = cluster(
  clusterFile('mesos: "1.11.0"\nagents: [{}, { version: "1.7.3" }]\ncontainers: { render: { image: x } }'),
);
const plan = samplePlan(spec);
const [first, second, render] = plan.readiness.nodes.filter(
  ({ role }) => role === "agent" || role === "user",
);

const agent = (id: string, node: typeof first, version: string): Json => ({
  id,
  version,
  pid: `slave(1)@${node?.address ?? ""}:5051`,
});
const ours = [agent("a", first, "1.11.0"), agent("b", second, "1.7.3")];
/** A master's state with one finished task on each of the agents in `ranOn`. */
const state = (slaves: readonly Json[], ...ranOn: string[]): Json => ({
  slaves,
  completed_frameworks: [
    {
      completed_tasks: ranOn.map((id) => ({
        id: "t",
        framework_id: "f",
        slave_id: id,
        state: "TASK_FINISHED",
      })),
    },
  ],
});
const event = (type: string, body: Json): Message => ({
  kind: "event",
  id: 1,
  at: "",
  master: "master-1",
  connection: 1,
  protocol: "json",
  framework: "f",
  type,
  body,
});
const update = (on: string, source = "SOURCE_EXECUTOR"): Message =>
  event("UPDATE", {
    update: { status: { task_id: { value: "t" }, agent_id: { value: on }, state: "TASK_RUNNING", source } },
  });

function censusOf(...states: Json[]): AgentCensus {
  const census = new AgentCensus(plan);
  for (const one of states) census.addState(one);
  return census;
}

const standings = (census: AgentCensus, allow: string[] = []): string =>
  [lenient, plain]
    .map((policy) =>
      standingOf(judgeAttempt({ ...factsOf(), agents: census.agents() }, { ...policy, allow })),
    )
    .join();

describe("the agents that took part in a test", () => {
  const old = agent("x", render, "1.4.3");

  it("are listed as the master saw them, with each task once", () => {
    const census = censusOf(state([...ours, old], "a", "x"));
    census.addMessage(update("x"));
    assert.deepEqual(census.agents(), [
      { name: first?.key, version: "1.11.0", tasks: 1 },
      { name: second?.key, version: "1.7.3", tasks: 0 },
      { name: "render", version: "1.4.3", tasks: 1, foreign: true, otherVersion: true },
    ]);
  });

  for (const [what, states, expected] of [
    ["all tasks ran on another version", [state([...ours, old], "x")], "untested,failed"],
    ["some did", [state([...ours, old], "a", "x")], "unverified,failed"],
    ["that agent has left again", [state([old]), state(ours, "x")], "untested,failed"],
    ["no master listed a task's agent", [state(ours, "x")], "unverified,failed"],
    ["the other version ran no task", [state([...ours, old], "a")], "passed,passed"],
    ["the file has agents of two versions", [state(ours, "a", "b")], "passed,passed"],
    ["a container has one of those", [state([...ours, agent("x", render, "1.7.3")], "x")], "passed,passed"],
    ["an agent was upgraded", [state(ours), state([agent("b", second, "1.8.1")], "b")], "passed,passed"],
  ] as const)
    it(`make the cell ${expected} if ${what}`, () => assert.equal(standings(censusOf(...states)), expected));

  it("may have another version if the file allows it", () => {
    const census = censusOf(state([old], "x"));
    assert.equal(standings(census, ["task-on-other-version"]), "passed,passed");
  });

  it("are looked up once when the exchange shows them, and keep the tasks that a new leader lacks", () => {
    const census = censusOf(state(ours));
    const asks = [update("y", "SOURCE_MASTER"), update("x"), update("x")].map((one) =>
      census.addMessage(one),
    );
    assert.deepEqual(asks, [false, true, false]);
    census.addState(state([...ours, old]));
    assert.equal(standings(census), "untested,failed");
  });

  it("include one of ours under an id that only an offer showed", () => {
    const census = censusOf(state(ours, "again"));
    const url = { address: { ip: first?.address, port: 5051 } };
    census.addMessage(event("OFFERS", { offers: { offers: [{ agent_id: { value: "again" }, url }] } }));
    assert.deepEqual(census.agents()[0], { name: first?.key, version: "1.11.0", tasks: 1 });
    assert.equal(standings(census), "passed,passed");
  });

  it("get no credit for a task that ended before the test", () => {
    const census = new AgentCensus(plan);
    census.addState(state(ours, "a"), true);
    census.addState(state([...ours, old], "a", "x"));
    assert.equal(standings(census), "untested,failed");
  });

  it("are in every format, even if the test failed", () => {
    const agents = censusOf(state([...ours, old], "x")).agents();
    const report = runReport([cellResult({ verdict: "failed", reason: "exit code 1", agents })]);
    for (const format of [verdictTable, markdownReport, replyReport, junitReport, htmlReport])
      assert.match(format(report).replaceAll("\\", ""), /Mesos 1\.4\.3 \(render\)/, format.name);
  });
});
