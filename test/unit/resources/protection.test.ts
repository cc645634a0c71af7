import assert from "node:assert/strict";
import { refuseProtectedRemoval } from "../../../core/inventory/resource-history";
import * as programState from "../../../core/pulumi/program-state";
import { plannedCluster } from "../../../components/cluster";
import { clusterSpec, samplePlan, sshTarget } from "../fixtures";
import { groundType, logicalName, typeAndName } from "../../../core/model/logical-names";
import type { StateResource } from "../../../core/pulumi/state";
import { replace } from "../../helpers/replace";
import { resource } from "../state/fixtures";
import { graphOf, type Registered } from "../../helpers/resource-graph";
import { useFakeMachine } from "../fake/machine";

/** The commands of a cluster on ssh hosts that prepares them, in a component with the given options. */
async function commands(
  options: { protect?: boolean; retainOnDelete?: boolean },
  more = {},
): Promise<Registered[]> {
  const spec = clusterSpec({ target: { ...sshTarget(), prepare: true, firewall: true } });
  const plan = samplePlan(spec);
  const shell = { host: "192.0.2.10", port: 22, user: "root", privateKey: undefined, hostKey: undefined };
  const hosts = Object.fromEntries(plan.hosts.map(({ key }) => [key, { engine: "ssh://h", shell }]));
  const graph = await graphOf(() => {
    plannedCluster(
      "c",
      { plan, secrets: {}, files: {}, hosts, delivery: { registry: undefined }, ...more },
      options,
    );
  });
  return graph.filter(({ type }) => type === "command:local:Command");
}

describe("the commands of a cluster with protect and retainOnDelete", () => {
  it("inherit them only if their deletion undoes something", async () => {
    const all = await commands({ protect: true, retainOnDelete: true });
    assert.deepEqual([...new Set(all.map(({ inputs }) => "delete" in inputs))].sort(), [false, true]);
    for (const { name, inputs, options } of all) {
      const own = "delete" in inputs ? undefined : false;
      assert.deepEqual([options.protect, options.retainOnDelete], [own, own], name);
    }
  });

  it("are updated rather than replaced when a protected cluster grows", async () => {
    const { inputs, options } = (await commands({ protect: true })).find(({ name }) => name === "ready")!;
    const values = { MESOS_MATRIX_TRIGGERS: (inputs.triggers as string[]).join(" ") };
    assert.deepEqual([options.ignoreChanges, inputs.environment], [["triggers", "logging"], values]);
  });

  it("include an earlier release's `retired` only on request, and then it runs nothing", async () => {
    const retired = async (keepsRetirement: boolean): Promise<unknown[]> =>
      (await commands({ protect: true }, { keepsRetirement })).flatMap(({ name, inputs }) =>
        name.startsWith("retired@") ? inputs : [],
      );
    assert.deepEqual([await retired(false), await retired(true)], [[], sshTarget().hosts.map(() => ({}))]);
  });
});

describe("an update that drops a container", () => {
  useFakeMachine();
  const plan = samplePlan(clusterSpec({ name: "c", target: sshTarget() }));
  const smaller = { ...plan, containers: plan.containers.filter(({ key }) => key !== "agent-1") };
  const containers = plan.containers.map((one) =>
    resource("docker:index/container:Container", `c/${logicalName(plan, one)}`, {
      outputs: { name: one.name },
    }),
  );
  const ground = (isProtected: boolean, cluster = "c"): StateResource =>
    resource(groundType, "base", { outputs: { cluster, isProtected } });
  const retired = (create: string): StateResource =>
    resource(`${groundType}$command:local:Command`, "c/retired@192.0.2.10", { outputs: { create } });

  for (const [title, stored, isRefused] of [
    ["is refused if the last update had protect", [ground(true)], true],
    ["is refused if an earlier release has protected the cluster", [retired("refuse")], true],
    ["is allowed if that release has not", [retired("stop")], false],
    ["is allowed once an update has lifted that", [ground(false), retired("refuse")], false],
    ["is allowed if only another cluster is protected", [ground(true, "d")], false],
  ] as const)
    it(title, async () => {
      const state = [...containers, ...stored].map((one) => ({ ...one, type: typeAndName(one.urn)[0] }));
      replace(programState, "ownState", () => state);
      await refuseProtectedRemoval(plan);
      if (isRefused) await assert.rejects(refuseProtectedRemoval(smaller), /would stop c-agent-1\n/);
      else await refuseProtectedRemoval(smaller);
    });
});
