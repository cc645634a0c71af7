import assert from "node:assert/strict";
import { filesToStore } from "../../../core/hosts/logins";
import { writeKeyFile } from "../../../core/hosts/hosts-of-stack";
import { overridingVariables } from "../../../core/engine/provider-settings";
import { plannedCluster } from "../../../components/cluster";
import { hostsInState, identityHere, type LoginFiles, sshHostType } from "../../../core/ssh/stored-login";
import { portableLogin } from "../../../core/model/logins";
import * as command from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import { clusterSpec, samplePlan, sshTarget } from "../fixtures";
import { graphOf, promiseOf } from "../../helpers/resource-graph";
import { useEnv, useScratch, useStateFolder } from "../../helpers/scratch";

describe("a program's connections to its hosts", () => {
  const scratch = useScratch();
  useStateFolder();
  useEnv(() => ({ HOME: scratch.at("home") }));
  const { login } = sshTarget().hosts[0]!;
  const storedFor = (identity: string): Promise<LoginFiles> =>
    filesToStore({ key: "h1", login: { ...login, identity } });

  it("store only the path of an identity, in a form that another machine can follow", async () => {
    scratch.file("home/infra/Pulumi.yaml", "");
    const files = ["home/.ssh/id", "home/infra/keys/id", "elsewhere/id"].map((name) =>
      scratch.file(name, "KEY"),
    );
    const before = process.cwd();
    process.chdir(scratch.at("home/infra"));
    try {
      const stored = await Promise.all(files.map(storedFor));
      assert.deepEqual(stored, [{ identity: "~/.ssh/id" }, { identity: "keys/id" }, { identity: files[2] }]);
      assert.deepEqual(stored.map(identityHere), files);
    } finally {
      process.chdir(before);
    }
  });

  it("store the text of a privateKey", async () => {
    assert.deepEqual(await storedFor(writeKeyFile("pool", 0, "KEY")), { privateKey: "KEY\n" });
  });

  it("keep an earlier release's copy of an identity only on a machine that needs it to log in", async () => {
    const identity = scratch.file("home/id", "KEY");
    const host = {
      key: "h1",
      login: portableLogin({ ...login, identity }, { stack: "o/p/s", cluster: "old" }),
    };
    const outputs = { host, files: '{"privateKey":"KEY"}' };
    hostsInState([{ type: sshHostType, urn: "urn::old/h1", outputs }], "old");
    assert.deepEqual(await filesToStore(host), { privateKey: "KEY" });
    assert.deepEqual(await storedFor(identity), { identity: "~/id" });
  });

  it("ignore the variables that would lead the Docker provider to another engine", async () => {
    const plan = samplePlan(clusterSpec({ target: sshTarget() }));
    const hosts = Object.fromEntries(plan.hosts.map(({ key }) => [key, { engine: "ssh://h" }]));
    const graph = await graphOf(() => {
      plannedCluster("c", { plan, secrets: {}, files: {}, hosts });
    });
    const { inputs } = graph.find(({ type }) => type === "pulumi:providers:docker")!;
    for (const setting of Object.keys(overridingVariables)) assert.equal(inputs[setting], "", setting);
  });

  it("are used for an update's first step only once the hosts can be reached", async () => {
    const spec = clusterSpec({ target: sshTarget() });
    const plan = samplePlan(spec);
    const nothing = (): Promise<void> => Promise.resolve();
    const steps = { noteContainers: nothing, containersRecorded: nothing };
    const update = {
      note: "note",
      number: 1,
      begin: undefined,
      ...steps,
      applied: () => Promise.resolve(undefined),
      stored: () => undefined,
    };
    let prepared!: pulumi.Resource;
    const graph = await graphOf(() => {
      prepared = new command.local.Command("prepared", {});
      const hosts = Object.fromEntries(
        plan.hosts.map(({ key }) => [key, { engine: "ssh://h", dependsOn: [prepared] }]),
      );
      plannedCluster("c", { plan, secrets: {}, files: {}, hosts, update });
    });
    const { dependsOn } = graph.find(({ name }) => name === "update")!.options;
    assert.ok([await promiseOf(pulumi.output(dependsOn))].flat().includes(prepared));
  });
});
