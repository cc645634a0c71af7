import assert from "node:assert/strict";
import { againstSpec } from "../../../automation/preview/against-spec";
import type { ClusterSpec } from "../../../core/model/spec/spec";
import { hostNeeds } from "../../../core/placement/needs";
import { agentGroup, clusterSpec, sshTarget } from "../fixtures";
import { gcpTarget } from "../gcp-fixtures";

describe("hosts in a preview", () => {
  const agents = [agentGroup({ image: { kind: "apache" }, flags: { isolation: "cgroups/mem" } })];
  const warns = (before: ClusterSpec | undefined, after: ClusterSpec): boolean =>
    againstSpec(before, after).review.warnings.some(({ rule }) => rule === "docker-needs-cgroup-v1");

  it("doubts a remote host's cgroups only if the update does not check them", () => {
    const checked = clusterSpec({ agents, target: sshTarget() });
    for (const spec of [checked, { ...checked, allow: ["isolation-cgroup-v2"] }])
      assert.equal(warns(undefined, spec), !hostNeeds(spec).cgroupV1);
    assert.equal(warns(undefined, checked), false);
  });

  it("doubts this machine's cgroups only if the change introduces the need", () => {
    const spec = clusterSpec({ agents });
    assert.deepEqual([warns(clusterSpec(), spec), warns(spec, spec)], [true, false]);
  });

  it("counts other addresses in Google's firewall as one change", () => {
    const from = (range: string): ClusterSpec =>
      clusterSpec({ target: { ...gcpTarget(), sshFrom: [range] } });
    assert.equal(againstSpec(from("192.0.2.0/24"), from("198.51.100.0/24")).changes.length, 1);
  });

  it("counts a new set-up of the hosts as one change", () => {
    const withSetup = (on: boolean): ClusterSpec =>
      clusterSpec({ target: { ...sshTarget(), firewall: on, prepare: on } });
    const { changes } = againstSpec(withSetup(true), withSetup(false));
    assert.deepEqual(
      changes.map(({ reasons }) => reasons.map(({ key }) => key)),
      [["target.firewall", "target.prepare"]],
    );
  });
});
