import assert from "node:assert/strict";
import { protectedRemovals } from "../../../core/inventory/resource-history";
import { plannedCluster } from "../../../components/cluster";
import { clusterSpec, samplePlan, sshTarget } from "../fixtures";
import { graphOf, type Registered } from "../../helpers/resource-graph";

/** The commands of a cluster on ssh hosts that prepares them, in a component with the given options. */
async function commands(options: { protect?: boolean; retainOnDelete?: boolean }): Promise<Registered[]> {
  const spec = clusterSpec({ target: { ...sshTarget(), prepare: true, firewall: true } });
  const plan = samplePlan(spec);
  const shell = { host: "192.0.2.10", port: 22, user: "root", privateKey: undefined, hostKey: undefined };
  const hosts = Object.fromEntries(plan.hosts.map(({ key }) => [key, { engine: "ssh://h", shell }]));
  const graph = await graphOf(() => {
    plannedCluster("c", { plan, secrets: {}, files: {}, hosts, delivery: { registry: undefined } }, options);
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
    const rerun = (await commands({ protect: true })).filter(({ name }) => /^(?:ready|retired)/.test(name));
    assert.ok(rerun.length > 1);
    for (const { name, inputs, options } of rerun) {
      const ignored = name.startsWith("ready") ? ["triggers", "logging"] : ["triggers"];
      const values = { MESOS_MATRIX_TRIGGERS: (inputs.triggers as string[]).join(" ") };
      assert.deepEqual([options.ignoreChanges, inputs.environment], [ignored, values]);
    }
  });

  it("show the next update that the cluster was protected, whatever its program says then", async () => {
    const spec = clusterSpec({ target: sshTarget() });
    const plan = samplePlan(spec);
    const smaller = { ...plan, containers: plan.containers.filter(({ key }) => key !== "agent-1") };
    const state = async (protect: boolean) =>
      (await commands({ protect })).map((one) => ({ ...one, outputs: one.inputs }));
    const stored = await state(true);
    assert.deepEqual(protectedRemovals(stored, smaller), [`${plan.cluster}-agent-1`]);
    assert.deepEqual(
      [protectedRemovals(stored, plan), protectedRemovals(await state(false), smaller)],
      [[], []],
    );
  });

  it("stop no container of a protected cluster", async () => {
    const verbs = async (protect: boolean): Promise<unknown[]> => [
      ...new Set(
        (await commands({ protect }))
          .filter(({ name }) => name.startsWith("retired"))
          .map(({ inputs }) => inputs.create),
      ),
    ];
    assert.deepEqual([await verbs(true), await verbs(false)], [["refuse"], ["stop"]]);
  });
});
