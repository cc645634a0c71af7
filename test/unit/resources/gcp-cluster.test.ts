import assert from "node:assert/strict";
import { readFileSync, statSync } from "node:fs";
import * as os from "node:os";
import type * as pulumi from "@pulumi/pulumi";
import { clusterProgram, type StackOutputs } from "../../../automation/clusters/update/program";
import { sshRuleIn } from "../../../core/gcp/ssh-rule";
import { located, recordedHosts } from "../../../core/records/host-record";
import { packageRoot } from "../../../core/system/paths";
import { gcpPorts } from "../../../core/placement/ports";
import { preparedCluster } from "../../helpers/prepared-cluster";
import type { ClusterPlan } from "../../../core/model/plan";
import { agentGroup, clusterSpec, planInputs } from "../fixtures";
import { gcpTarget } from "../gcp-fixtures";
import { clearText, graphOf, plantedKey, promiseOf, type Registered } from "../../helpers/resource-graph";
import { useStateFolder } from "../../helpers/scratch";

const spec = clusterSpec({
  name: "cloud",
  target: gcpTarget({ count: 3 }),
  masters: { ...clusterSpec().masters, count: 3 },
  agents: [agentGroup({ count: 3 })],
});

describe("a cluster whose stack also creates its Google Cloud machines", () => {
  let graph: Registered[];
  let plan: ClusterPlan;
  let outputs: StackOutputs;
  const scratch = useStateFolder("suite");

  const of = (type: string): Registered[] => graph.filter((r) => r.type === type);
  const options = (r: Registered | undefined): pulumi.CustomResourceOptions => r?.options ?? {};
  const named = (list: readonly pulumi.Resource[]): Promise<string[]> =>
    Promise.all(list.map((r) => new Promise<string>((done) => void r.urn.apply(done))));

  before(async () => {
    const inputs = { ...planInputs(), subnet: undefined };
    graph = await graphOf(async () => {
      const prepared = preparedCluster(spec, { ...inputs, remote: gcpPorts(spec) });
      plan = prepared.plan;
      outputs = await clusterProgram(prepared);
    });
  });

  it("places each master in a different zone", () => {
    const masters = of("docker:index/container:Container")
      .filter((r) => r.name.startsWith("master-"))
      .sort((a, b) => a.name.localeCompare(b.name));
    const addresses = masters.map(({ inputs }) => /--ip=(\S+?)"/.exec(JSON.stringify(inputs.command))?.[1]);
    assert.deepEqual(addresses, ["10.201.0.11", "10.201.0.12", "10.201.0.13"]);
    const zones = of("gcp:compute/instance:Instance").map(({ inputs }) => inputs.zone);
    assert.equal(new Set(zones).size, 3);
  });

  it("does not reboot the machines if the cluster can run on cgroup v2", () => {
    const scripts = of("gcp:compute/instance:Instance").map(({ inputs }) => JSON.stringify(inputs.metadata));
    assert.deepEqual(
      scripts.map((text) => /MM_CGROUP=(\w+)/.exec(text)?.[1]),
      ["any", "any", "any"],
    );
  });

  it("connects to Docker on a machine only after the machine and its firewall are set up", async () => {
    for (const n of [1, 2, 3]) {
      const provider = graph.find((r) => r.name === `engine@10.201.0.${10 + n}`);
      assert.equal(provider?.inputs.host, `ssh://mesos@198.51.100.${n}:22`);
      const after = await named(options(provider).dependsOn as pulumi.Resource[]);
      assert.ok(
        after.some((urn) => urn.endsWith(`/h${n}-prepared`)),
        after.join(),
      );
      assert.ok(
        after.some((urn) => urn.endsWith(`/h${n}@10.201.0.${10 + n}`)),
        after.join(),
      );
    }
  });

  it("allows only the cluster's own machines to reach its ports", () => {
    const rules = of("command:local:Command").filter((r) => r.name.endsWith("-firewall"));
    assert.equal(rules.length, 3);
    for (const { inputs } of rules)
      for (const n of [1, 2, 3])
        assert.match(JSON.stringify(inputs.stdin), new RegExp(`-bar -s 10.201.0.1${n} -j RETURN`));
  });

  it("tells Pulumi that deleting a machine also deletes the resources on it", async () => {
    const types = [
      "docker:index/container:Container",
      "docker:index/volume:Volume",
      "command:remote:Command",
    ];
    const images = of("command:local:Command").filter(({ name }) => name.startsWith("image-"));
    const scripts = of("command:local:Command").filter(({ name }) => /-(?:check|firewall)$/.test(name));
    const onMachines = [...types.flatMap(of), ...images, ...scripts];
    assert.ok(images.length >= 3);
    assert.ok(onMachines.length > 20 + images.length);
    for (const resource of onMachines) {
      const { deletedWith, replaceWith = [] } = options(resource);
      assert.ok(deletedWith, resource.name);
      const [gone = "", machine = ""] = await named([deletedWith, ...replaceWith]);
      const [, key = "none"] = /Instance::mesos-cloud\/(h\d)$/.exec(machine) ?? [];
      assert.ok(gone.endsWith(resource.name.endsWith("-prepared") ? `/${key}` : `/${key}-prepared`), gone);
    }
  });

  it("records each machine's address for the logs, connect and ls commands", () => {
    assert.ok(plan.hosts.every((host) => host.kind === "ssh" && host.login.address === ""));
    const { hosts, readiness } = located(plan);
    for (const [i, host] of hosts.entries()) {
      assert.ok(host.kind === "ssh");
      const { address, user, hostKey, identity } = host.login;
      assert.deepEqual([address, user], [`198.51.100.${i + 1}`, "mesos"]);
      assert.equal(hostKey, `ssh-ed25519 AAAA-h${i + 1}-host-key`);
      assert.equal(identity, scratch.at("mesos-matrix", "keys", "cloud"));
    }
    assert.deepEqual(readiness.hosts, hosts);
    assert.ok(recordedHosts("cloud").every(({ made }) => made));
  });

  it("exports its machines so that other clusters can use them", async () => {
    assert.ok(outputs.hosts);
    const names = ((await promiseOf(outputs.hosts)) as Record<string, string>[]).map(
      ({ name, address }) => `${name} ${address}`,
    );
    assert.deepEqual(names, ["h1 198.51.100.1", "h2 198.51.100.2", "h3 198.51.100.3"]);
  });

  it("keeps the unencrypted SSH key in a private file rather than in the Pulumi state", () => {
    const file = scratch.at("mesos-matrix", "keys", "cloud");
    assert.ok(readFileSync(file, "utf8").startsWith(plantedKey));
    assert.equal(statSync(file).mode & 0o777, 0o600);
    for (const { name, inputs } of graph)
      assert.equal(JSON.stringify(clearText(inputs) ?? null).includes(plantedKey), false, name);
  });

  it("gives no resource a path of this machine", () => {
    const inputs = JSON.stringify(graph.map((one) => one.inputs));
    assert.deepEqual(
      [scratch.path, packageRoot, `${os.homedir()}/`, process.execPath].filter((own) => inputs.includes(own)),
      [],
    );
  });

  it("declares the rule for ssh under the name by which an update finds it", () => {
    const outputs = { project: "p", sourceRanges: ["203.0.113.7/32"] };
    const resources = graph.map(({ type, urn, name }) => ({ type, urn, outputs: { ...outputs, name } }));
    assert.deepEqual(sshRuleIn(resources, "cloud"), { ...outputs, name: "firewall-ssh" });
    assert.equal(sshRuleIn(resources, "another"), undefined);
  });
});
