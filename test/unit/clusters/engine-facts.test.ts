import assert from "node:assert/strict";
import { engineFacts, reviewForLocalEngine } from "../../../core/checks/engine-review";
import { reviewCluster } from "../../../core/config/compatibility/review";
import { useFakeMachine } from "../fake/machine";
import { agentGroup, clusterSpec } from "../fixtures";

const info = {
  Architecture: "x86_64",
  CgroupVersion: "2",
  ServerVersion: "28.2.1",
  NCPU: 2,
  MemTotal: 4 * 1024 ** 3,
};

describe("Docker engine inspection", () => {
  const machine = useFakeMachine();

  const facts = { architecture: "x86_64", cgroup: "v2", engine: "28.2.1", cpus: 2, memory: 4096 };
  const none = Object.fromEntries(Object.keys(facts).map((key) => [key, undefined]));
  for (const [what, reported, expected] of [
    ["the architecture, cgroup version, engine version, CPUs and memory", info, facts],
    ["cgroup v1", { CgroupVersion: "1" }, { ...none, cgroup: "v1" }],
    ["Debian's engine version", { ServerVersion: "20.10.24+dfsg1" }, { ...none, engine: "20.10.24+dfsg1" }],
    ["Go's name for x86-64", { Architecture: "amd64" }, { ...none, architecture: "x86_64" }],
    ["Go's name for ARM", { Architecture: "arm64" }, { ...none, architecture: "aarch64" }],
    ["nothing from values that make no sense", { ServerVersion: "dev", NCPU: 0 }, none],
  ] as const)
    it(`reads ${what}`, async () => {
      machine.dockerInfo = reported;
      const { architecture, cgroup, engine, cpus, memory } = await engineFacts();
      assert.deepEqual({ architecture, cgroup, engine, cpus, memory }, expected);
    });

  it("treats an incompatible engine as an error, but a lack of resources only as a warning", async () => {
    machine.dockerInfo = info;
    const old = { version: "0.25.0", image: { kind: "mesosphere" }, resources: "cpus:8;mem:512" } as const;
    const spec = clusterSpec({
      masters: { count: 1, version: "0.25.0", image: { kind: "mesosphere" }, flags: {}, env: {} },
      agents: [
        agentGroup({ ...old, count: 1, flags: { containerizers: "docker,mesos", launcher: "linux" } }),
      ],
    });
    const rules = (found: readonly { readonly rule: string }[]): string[] => found.map(({ rule }) => rule);
    const { refused, warnings } = await reviewForLocalEngine(spec);
    assert.ok(rules(refused).includes("isolation-cgroup-v2"), rules(refused).join());
    assert.ok(rules(warnings).includes("resources-exceed-host"), rules(warnings).join());
    assert.deepEqual(rules(reviewCluster(spec).refused), []);
  });
});
