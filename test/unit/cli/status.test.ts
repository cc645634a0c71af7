import assert from "node:assert/strict";
import { clusterTable } from "../../../automation/cli/cluster/ls";
import { alignedRows } from "../../../core/base/text";
import { exitLines, versionsText } from "../../../automation/cli/cluster/status";
import { clientScheme } from "../../../core/model/scheme";
import { agentGroup, clusterSpec, samplePlan } from "../fixtures";

describe("status", () => {
  const image = { kind: "apache" } as const;
  const spec = clusterSpec({
    tls: true,
    leaderAddress: true,
    masters: { ...clusterSpec().masters, image },
    agents: [agentGroup({ count: 3, image })],
  });
  const { nodes } = samplePlan(spec).readiness;

  it("names every version of a half-upgraded cluster", () => {
    const withOld = (...keys: string[]): string =>
      versionsText(nodes.map((node) => ({ node, version: keys.includes(node.key) ? "1.8.1" : "1.11.0" })));
    assert.equal(withOld("zookeeper-1"), "1.11.0");
    assert.equal(withOld("agent-2", "agent-3"), "1.11.0 (1 master, 1 agent) and 1.8.1 (2 agents)");
  });

  it("does not call a crash an exit by design", () => {
    const master = nodes.find(({ role }) => role === "master")!;
    const textAfter = (line: string): string => exitLines(master, { at: "", line }).join();
    assert.match(textAfter("EXIT with status 1: Lost leadership... committing suicide!"), /by design/);
    assert.doesNotMatch(textAfter("F0101 Check failed"), /by design/);
  });

  it("gives leader.mesos the masters' scheme", () => {
    assert.equal(clientScheme(nodes, "leader.mesos"), "https");
  });
});

describe("the tables of ls and status", () => {
  it("keep a value in its column if the one before it is empty", () => {
    const rows = [
      ["master-1", "", "1.11.0", "http://a"],
      ["dns", "", "", "http://b"],
    ];
    assert.deepEqual(alignedRows(rows), ["master-1  1.11.0  http://a", "dns               http://b"]);
  });

  it("give the state, and then the name, a line of its own in a narrow terminal", () => {
    const rows = [
      ["NAME", "MESOS", "STATE"],
      ["a-long-name", "1.11.0", "kept by run 1"],
      ["b", "1.4.3", ""],
    ];
    assert.equal(clusterTable(rows)[1], "a-long-name  1.11.0  kept by run 1");
    assert.deepEqual(clusterTable(rows, 20), [
      "NAME         MESOS",
      "a-long-name  1.11.0",
      "  kept by run 1",
      "b            1.4.3",
    ]);
    assert.deepEqual(clusterTable(rows, 16).slice(2, 5), ["a-long-name", "  1.11.0", "  kept by run 1"]);
  });
});
