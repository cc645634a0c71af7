import assert from "node:assert/strict";
import { type Deployment, LocalWorkspace, PulumiCommand, Stack } from "@pulumi/pulumi/automation";
import { plannedCluster } from "../../components/cluster";
import { readDeclarations } from "../../core/inventory/declarations";
import { resourceArgs } from "../../components/cluster-args";
import { clusterProgram } from "../../automation/clusters/update/program";
import { readDeployed } from "../../core/inventory/deployed";
import { noOverrides } from "../../core/engine/provider-settings";
import { reconcile } from "../../core/inventory/reconcile";
import { pulumiPreview } from "../../automation/preview/pulumi";
import type { StackState } from "../../core/pulumi/state";
import { Scratch } from "../helpers/harness";
import { planAgain, stateOf, type StoredStack, storedStacks } from "../fixtures/stored/stacks";

/**
 * Returns the operations that a real Pulumi preview plans for the stack. It does not refresh, so the
 * containers need not exist.
 */
async function operationsOn(state: Deployment, { spec, madeBy, component }: StoredStack): Promise<string[]> {
  const stored = state.deployment as StackState;
  const [name = "", project = ""] = stored.resources?.[0]?.urn.replace("urn:pulumi:", "").split("::") ?? [];
  using scratch = new Scratch();
  const root = process.env.MESOS_MATRIX_PULUMI_ROOT;
  const workspace = await LocalWorkspace.create({
    workDir: scratch.path,
    pulumiCommand: await PulumiCommand.get(root === undefined ? {} : { root }),
    projectSettings: { name: project, runtime: "nodejs" },
    envVars: { PULUMI_BACKEND_URL: `file://${scratch.path}` },
    program: async () => {
      // Read the deployed state in the same way as the program that created the stack. The mesos-matrix CLI
      // reads the state before starting Pulumi, whereas other programs get it from the Pulumi engine.
      const deployed = madeBy.startsWith("mesos-matrix")
        ? reconcile(stored, undefined)
        : await readDeployed(spec().name, "program");
      const prepared = planAgain(spec(), deployed!.plan!);
      if (component !== undefined) plannedCluster(component, await resourceArgs(prepared));
      else if (madeBy === "pulumi up") {
        const { shortDiff, keepsRetirement } = await readDeclarations(prepared.plan);
        plannedCluster(prepared.spec.name, { ...(await resourceArgs(prepared)), shortDiff, keepsRetirement });
      } else await clusterProgram(prepared, { keepsRetirement: deployed?.keepsRetirement });
    },
  });
  const stack = await Stack.create(name, workspace);
  await stack.importStack(state);
  const operations = await pulumiPreview(stack, { refresh: false, signal: new AbortController().signal });
  // The first update removes this machine's paths from every command, which only makes the command run again.
  const others = operations.filter(
    ({ operation, properties }) => `${operation} ${properties.join()}` !== "update interpreter",
  );
  return others.map(({ operation, name, properties }) => [operation, name, ...properties].join(" "));
}

describe("pulumi preview on a stack from an earlier release", () => {
  for (const stored of storedStacks) {
    it(`changes only the paths and the apps' scripts in a stack created with ${stored.madeBy} at commit ${stored.release}`, async () => {
      // An app's command once deployed the app. It loses its scripts in place, which runs nothing, whereas a
      // replacement would run the old script that deletes the app.
      const records = ((stateOf(stored).deployment as StackState).resources ?? [])
        .flatMap(({ urn }) => /::(app-[^:]+-applied)$/.exec(urn)?.[1] ?? [])
        .map((name) => `update ${name} create delete interpreter stdin update`);
      assert.deepEqual(await operationsOn(stateOf(stored), stored), records);
    });
  }

  it("ignores another build of a plugin, but not another address of the engine", async () => {
    const stored = storedStacks[1]!;
    const withProviders = (inputs: object, type = "pulumi:providers:"): Deployment => {
      const state = stateOf(stored);
      const { resources } = state.deployment as { resources: { type: string; inputs?: object }[] };
      for (const one of resources) if (one.type.startsWith(type)) one.inputs = { ...one.inputs, ...inputs };
      return state;
    };
    assert.deepEqual(
      await operationsOn(withProviders({ "__pulumi-go-provider-version": "v0.1.0" }), stored),
      [],
    );
    const moved = withProviders(
      { ...noOverrides, host: "unix:///elsewhere.sock" },
      "pulumi:providers:docker",
    );
    assert.deepEqual(await operationsOn(moved, stored), ["update engine host"]);
  });

  it("plans to replace a command resource whose triggers have changed", async () => {
    const stored = storedStacks[1]!;
    const text = JSON.stringify(stateOf(stored)).replaceAll(/"triggers":\["(?!urn:)/g, "$&other");
    assert.deepEqual(await operationsOn(JSON.parse(text) as Deployment, stored), ["replace ready"]);
  });

  for (const madeBy of ["mesos-matrix up", "pulumi up"])
    it(`keeps the command \`retired\` that Pulumi protects in a stack created with ${madeBy}`, async () => {
      const stored = storedStacks.findLast((one) => one.madeBy === madeBy && one.component === undefined)!;
      const text = JSON.stringify(stateOf(stored))
        .replaceAll('"create":"stop"', '"create":"refuse"')
        .replace(/"urn":"[^"]*\/retired"/, '$&,"protect":true');
      assert.match(text, /"protect":true/);
      assert.deepEqual(await operationsOn(JSON.parse(text) as Deployment, stored), []);
    });
});
