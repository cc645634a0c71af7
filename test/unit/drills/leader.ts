// A leading master on the fake machine, with two agents.
import { type LeaderView, leaderView } from "../../../automation/drills/leader-view";
import { withHosts } from "../../../core/connection/host-links";
import type { FakeMachine } from "../fake/machine";
import { prepared } from "../runs/cell-scene";

export const { plan } = prepared("agents: [{ count: 2 }]");
const { readiness } = plan;

/** Has the master list these frameworks. The agents' ids are S1 and S2. */
export function serveLeader(machine: FakeMachine, frameworks: readonly object[]): Promise<void> {
  const slaves = readiness.nodes
    .filter(({ role }) => role === "agent")
    .map(({ address, port }, i) => ({ id: `S${i + 1}`, pid: `slave(1)@${address}:${port}` }));
  const master = readiness.nodes.find(({ role }) => role === "master")!;
  return machine.serve(master, (url) =>
    url === "/state" ? { slaves, frameworks } : { "master/elected": 1 },
  );
}

export async function viewWith(machine: FakeMachine, frameworks: readonly object[]): Promise<LeaderView> {
  await serveLeader(machine, frameworks);
  return (await withHosts(plan.hosts, (links) => leaderView(readiness, links)))!;
}
