import assert from "node:assert/strict";
import { exitLines, versionsText } from "../../../automation/cli/cluster/status";
import { planCluster } from "../../../core/plan/cluster";
import { unresolvedInputs } from "../../../core/plan/sample-inputs";
import { clientScheme } from "../../../core/plan/scheme";
import { agentGroup, clusterSpec } from "../fixtures";

describe("status", () => {
  const image = { kind: "apache" } as const;
  const spec = clusterSpec({
    tls: true,
    leaderAddress: true,
    masters: { ...clusterSpec().masters, image },
    agents: [agentGroup({ count: 3, image })],
  });
  const { nodes } = planCluster(spec, unresolvedInputs(spec)).readiness;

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
