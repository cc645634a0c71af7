import assert from "node:assert/strict";
import { docker } from "../../core/engine/docker";
import { labelled, neverRegisters, patient, uniqueName } from "../helpers/harness";
import { withPlan } from "../fixtures/stored/lost-plan";
import { stateOf } from "../fixtures/stored/stacks";
import { fails, Project, succeeds } from "../helpers/library-project";

const clusterType = "mesos:cluster:MesosCluster";

describe("a Cluster after an unsuccessful update", function () {
  this.timeout(900_000);

  it("keeps its containers and its plan, and rebuilds a plan that is missing @long", async () => {
    using project = new Project(uniqueName("lib-fail"));
    const filter = `mesos-matrix.cluster=${project.cluster}`;
    const ids = async (): Promise<string[]> =>
      (await docker(["ps", "--quiet", "--filter", `label=${filter}`])).trim().split("\n").sort();
    const credentials = project.file("credentials", "jane correct-horse\n");
    const agent = { count: 1, mounts: [{ source: credentials, target: "/shared" }] };
    const on = (version: string, more: object = {}): object => ({
      mesos: { version, image: "apache" },
      masters: { flags: { ...patient, credentials: { file: credentials } } },
      agents: [agent],
      ...more,
    });
    const stuck = { agents: [{ ...agent, flags: neverRegisters }], readyTimeout: "1s" };
    await project.must("stack", "init", "dev");
    try {
      await fails(project.update(on("1.7.3", stuck)), /not ready/);
      await succeeds(project.update(on("1.7.3")));
      const containers = await ids();
      assert.equal(containers.length, 3);
      const component = (await project.state()).deployment.resources?.find(
        ({ type }) => type === clusterType,
      );
      assert.match(component?.dependencies?.join() ?? "", /::source$/);

      await fails(project.update(on("1.7.3", { agents: [{ count: -1 }] })), /count/);
      assert.equal(await project.plannedVersion(), "1.7.3");

      const interrupted = project.update(on("1.8.1"));
      let output = "";
      const interrupt = (chunk: string): void => {
        output += chunk;
        if (!output.includes("/ready updating")) return;
        interrupted.child.stdout?.off("data", interrupt);
        interrupted.child.kill("SIGINT");
      };
      interrupted.child.stdout?.on("data", interrupt);
      await fails(interrupted, /cancel/);
      assert.notEqual(await project.plannedVersion(), undefined);

      await succeeds(project.update(on("1.8.1")));
      assert.deepEqual([await ids(), await project.plannedVersion()], [containers, "1.8.1"]);

      // Drop the plan as 8f4ca927 did, and its guard. The containers were created for 1.7.3, and now run 1.8.1.
      const state = await project.state();
      const resources = state.deployment.resources
        ?.filter(({ urn }) => !urn.includes(":StoredPlan") && !urn.endsWith("guard/clusters"))
        .map((one) => (one.type === clusterType ? { ...one, outputs: {} } : one));
      await project.load({ ...state, deployment: { ...state.deployment, resources } });
      const resized = on("1.8.1", { agents: [{ count: 1, resources: "cpus:1;mem:64" }] });
      const refused = await fails(project.update(resized), /agent-1 would be replaced[^]*earlier settings/);
      assert.doesNotMatch(refused.stdout + refused.stderr, /master-1 would|\n\s+at /);
      const restored = await succeeds(project.update(on("1.8.1", { flags: { logging_level: "WARNING" } })));
      assert.match(restored, /rebuilt from the containers/);
      assert.deepEqual([await ids(), await project.plannedVersion()], [containers, "1.8.1"]);
      assert.doesNotMatch(JSON.stringify(await project.state()), /correct-horse/);
    } finally {
      await project.must("destroy", "--yes", "--skip-preview");
    }
    assert.deepEqual(await labelled(filter), []);
  });

  it("keeps the plan of a stack from 8f4ca927, whose inputs were the settings", async () => {
    using project = new Project("forgot");
    await project.must("stack", "init", "dev");
    await project.load(stateOf(withPlan));
    const { stdout } = await fails(project.update({ agents: [{ count: -1 }] }), /error: Cluster "ci".*count/);
    assert.doesNotMatch(stdout, /error serializing|\n\s+at /);
    assert.equal(await project.plannedVersion(), "1.11.0");
  });
});
