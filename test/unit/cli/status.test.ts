import assert from "node:assert/strict";
import * as exits from "../../../automation/cli/cluster/last-exit";
import * as listing from "../../../automation/cli/cluster/list-clusters";
import * as terminal from "../../../automation/terminal/wrap";
import { alignedRows } from "../../../core/base/text";
import { clientScheme } from "../../../core/model/scheme";
import * as readiness from "../../../core/readiness/judge";
import { replace } from "../../helpers/replace";
import { useFakeMachine } from "../fake/machine";
import { agentGroup, clusterSpec, samplePlan } from "../fixtures";
import { planOf, recordOf } from "../state/fixtures";
import { command } from "./command-line";

describe("status", () => {
  const machine = useFakeMachine();
  const plan = planOf({}, { agents: [agentGroup({ count: 3 })] });

  /** Starts a ready cluster in which these nodes still run 1.8.1, and returns a function that prints its status. */
  async function start(...old: string[]): Promise<() => Promise<string>> {
    machine.deploy(plan);
    machine.record(recordOf(plan, { hasStack: false }));
    for (const node of plan.readiness.nodes)
      await machine.serve(node, () => ({ version: old.includes(node.key) ? "1.8.1" : "1.11.0" }));
    replace(readiness, "judge", () => ({ missing: [] }));
    return async () => (await command("status", "c")).stdout;
  }

  for (const [old, versions] of [
    [["zookeeper-1"], "1.11.0"],
    [["agent-2", "agent-3"], "1.11.0 (1 master, 1 agent) and 1.8.1 (2 agents)"],
  ] as const)
    it(`names the versions of Mesos as ${versions}`, async () => {
      const status = await start(...old);
      assert.equal(/^c is ready: .* Mesos (.*)$/m.exec(await status())?.[1], versions);
    });

  it("does not call a crash an exit by design", async () => {
    const status = await start();
    machine.engines.local!.find(({ name }) => name === "c-master-1")!.restarts = 1;
    const textAfter = (line: string): Promise<string> => {
      replace(exits, "lastExit", () => ({ at: "noon", line }));
      return status();
    };
    assert.match(await textAfter("EXIT with status 1: Lost leadership... committing suicide!"), /by design/);
    assert.match(await textAfter("F0101 Check failed"), /after logging:\n +F0101 Check failed\nagent-1 /);
  });

  it("gives leader.mesos the masters' scheme", () => {
    const image = { kind: "apache" } as const;
    const masters = { ...clusterSpec().masters, image };
    const spec = clusterSpec({ tls: true, leaderAddress: true, masters, agents: [agentGroup({ image })] });
    assert.equal(clientScheme(samplePlan(spec).readiness.nodes, "leader.mesos"), "https");
  });
});

describe("the tables of ls and status", () => {
  useFakeMachine();

  it("keep a value in its column if the one before it is empty", () => {
    const rows = [
      ["master-1", "", "1.11.0", "http://a"],
      ["dns", "", "", "http://b"],
    ];
    assert.deepEqual(alignedRows(rows), ["master-1  1.11.0  http://a", "dns               http://b"]);
  });

  it("give the state, and then the name, a line of its own in a narrow terminal", async () => {
    const usual = { mesos: "1.11.0", running: 3, containers: 3, created: "", target: "local" } as const;
    const clusters = [
      { ...usual, name: "a-long-name", kept: true, run: "1" },
      { ...usual, name: "b" },
    ];
    replace(listing, "listClusters", () => ({ clusters, problems: [] }));
    const linesAt = async (width: number | undefined): Promise<string[]> => {
      replace(terminal, "widthOf", () => width);
      return (await command("ls")).stdout.trimEnd().split("\n");
    };
    const columns = "1.11.0  3/3      -    never    local";
    assert.equal((await linesAt(undefined))[1], `a-long-name  ${columns}   kept by run 1`);
    assert.deepEqual(await linesAt(50), [
      "NAME         MESOS   RUNNING  AGE  EXPIRES  TARGET",
      `a-long-name  ${columns}`,
      "  kept by run 1",
      `b            ${columns}`,
    ]);
    assert.deepEqual((await linesAt(49)).slice(2, 5), ["a-long-name", `  ${columns}`, "  kept by run 1"]);
  });
});
