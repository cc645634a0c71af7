import assert from "node:assert/strict";
import { factsOf } from "../../../core/checks/engine-review";
import { reviewCluster } from "../../../core/config/compatibility/review";
import { agentGroup, clusterSpec } from "../fixtures";

const info = {
  Architecture: "x86_64",
  CgroupVersion: "2",
  ServerVersion: "28.2.1",
  NCPU: 2,
  MemTotal: 4 * 1024 ** 3,
};

describe("Docker engine inspection", () => {
  it("extracts the architecture, cgroup version, engine version, CPUs and memory", () => {
    assert.deepEqual(factsOf(info), {
      architecture: "x86_64",
      cgroup: "v2",
      engine: "28.2.1",
      cpus: 2,
      memory: 4096,
    });
    assert.deepEqual(factsOf({ ...info, CgroupVersion: "1", ServerVersion: "20.10.24+dfsg1" }), {
      architecture: "x86_64",
      cgroup: "v1",
      engine: "20.10.24+dfsg1",
      cpus: 2,
      memory: 4096,
    });
    assert.deepEqual(factsOf({ ServerVersion: "dev", NCPU: 0 }), {
      architecture: undefined,
      cgroup: undefined,
      engine: undefined,
      cpus: undefined,
      memory: undefined,
    });
  });

  it('accepts Go\'s architecture names, such as "amd64"', () => {
    assert.equal(factsOf({ Architecture: "amd64" }).architecture, "x86_64");
    assert.equal(factsOf({ Architecture: "arm64" }).architecture, "aarch64");
  });

  it("treats an incompatible engine as an error, but a lack of resources only as a warning", () => {
    const old = { version: "0.25.0", image: { kind: "mesosphere" }, resources: "cpus:8;mem:512" } as const;
    const spec = clusterSpec({
      masters: { count: 1, version: "0.25.0", image: { kind: "mesosphere" }, flags: {}, env: {} },
      agents: [
        agentGroup({ ...old, count: 1, flags: { containerizers: "docker,mesos", launcher: "linux" } }),
      ],
    });
    const rules = (found: readonly { readonly rule: string }[]): string[] => found.map(({ rule }) => rule);
    const { refused, warnings } = reviewCluster(spec, factsOf(info));
    assert.ok(rules(refused).includes("isolation-cgroup-v2"), rules(refused).join());
    assert.ok(rules(warnings).includes("resources-exceed-host"), rules(warnings).join());
    assert.deepEqual(rules(reviewCluster(spec).refused), []);
  });
});
