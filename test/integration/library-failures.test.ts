import assert from "node:assert/strict";
import { symlinkSync } from "node:fs";
import * as path from "node:path";
import type { StackState } from "../../automation/pulumi/state";
import { docker } from "../../engine/docker";
import type { ClusterPlan } from "../../plan/types";
import {
  type Ended,
  labelled,
  neverRegisters,
  patient,
  root,
  type Running,
  Scratch,
  start,
  uniqueName,
} from "../e2e/harness";
import { forgottenSettings, withPlan } from "../stored/lost-plan";
import { stateOf } from "../stored/stacks";

const clusterType = "mesos:cluster:MesosCluster";

/** A user's Pulumi project with one `MesosCluster`, and a backend of its own. */
class Project extends Scratch {
  constructor(readonly cluster: string) {
    super();
    this.file("Pulumi.yaml", "name: shop\nruntime: { name: nodejs, options: { typescript: false } }\n");
    symlinkSync(path.join(root, "node_modules"), path.join(this.path, "node_modules"));
  }

  start(...args: string[]): Running {
    const env = { PULUMI_BACKEND_URL: `file://${this.path}` };
    return start(["bin/pulumi", "--non-interactive", ...args], { env, cwd: this.path, seconds: 400 });
  }

  async must(...args: string[]): Promise<string> {
    const { code, stdout, stderr } = await this.start(...args).ended;
    assert.equal(code, 0, stdout + stderr);
    return stdout;
  }

  /** Starts an update. The cluster's `timings` come from another resource, as a host's address would. */
  update(settings: object): Running {
    const library = JSON.stringify(path.join(root, "dist", "automation", "library", "program.js"));
    const all = JSON.stringify({ name: this.cluster, ...forgottenSettings, ...settings });
    const lines = [
      'const source = new (require("@pulumi/command").local.Command)("source", { create: "printf fast" });',
      `new (require(${library}).MesosCluster)("ci", { ...${all}, timings: source.stdout });`,
    ];
    this.file("index.js", lines.join("\n"));
    return this.start("up", "--yes", "--skip-preview");
  }

  async state(): Promise<{ deployment: StackState }> {
    return JSON.parse(await this.must("stack", "export")) as { deployment: StackState };
  }

  async load(state: object): Promise<void> {
    await this.must("stack", "import", "--file", this.file("state.json", JSON.stringify(state)));
  }

  /** The masters' version in the stored plan. */
  async plannedVersion(): Promise<string | undefined> {
    const { resources } = (await this.state()).deployment;
    const plan = resources?.find(({ type }) => type === clusterType)?.outputs?.plan as
      | ClusterPlan
      | undefined;
    return plan?.readiness.nodes.find(({ role }) => role === "master")?.version;
  }
}

async function fails({ ended }: Running, reason: RegExp): Promise<Ended> {
  const end = await ended;
  assert.notEqual(end.code, 0, end.stdout);
  assert.match(end.stdout + end.stderr, reason);
  return end;
}

async function succeeds({ ended }: Running): Promise<string> {
  const { code, stdout, stderr } = await ended;
  assert.equal(code, 0, stdout + stderr);
  return stdout;
}

describe("a MesosCluster after an unsuccessful update", function () {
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

      // Drop the plan as 8f4ca927 did. The containers were created for 1.7.3, and now run 1.8.1.
      const state = await project.state();
      const resources = state.deployment.resources?.map((one) =>
        one.type === clusterType ? { ...one, outputs: {} } : one,
      );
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
    await fails(project.update({ agents: [{ count: -1 }] }), /count/);
    assert.equal(await project.plannedVersion(), "1.11.0");
  });
});
