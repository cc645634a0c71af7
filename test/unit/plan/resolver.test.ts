import assert from "node:assert/strict";
import type { ClusterSpec } from "../../../core/model/spec/spec";
import { lacksResolver } from "../../../core/update/keep/withheld-features";
import { changesBetween } from "../../../core/update/changes/changes";
import { planCluster } from "../../../core/plan/cluster";
import { taskNetworkNotes } from "../../../core/update/keep/notes";
import { hostNetworks } from "../../../core/model/host-networks";
import { preparedCluster } from "../../helpers/prepared-cluster";
import { unresolvedInputs } from "../../../core/plan/sample-inputs";
import type { ClusterPlan } from "../../../core/model/plan";
import { cluster, clusterFile } from "../config/problems";
import { resolverNetwork } from "../../../core/model/subnet";
import { samplePlan } from "../fixtures";

const dns = 'mesosDns: "0.6.0"';
const dockerAgents = 'agents: [{ count: 2, containerizers: "docker,mesos" }]';
const onHosts = "target: { kind: ssh, hosts: [10.0.0.1, 10.0.0.2, 10.0.0.3] }";

const specOf = (keys: readonly string[], mesos = "1.7.3"): ClusterSpec =>
  cluster(clusterFile([`mesos: { version: "${mesos}", image: apache }`, ...keys].join("\n")));
const usersOf = ({ containers }: ClusterPlan): string[] =>
  containers.flatMap(({ key, resolver }) => (resolver === undefined ? [] : key));

describe("the resolver of tasks", () => {
  it("is the nameserver of agents and of the user's containers, unless they name their own", () => {
    const containers = "containers: { app: { image: app }, own: { image: app, dns: 10.0.0.53 } }";
    assert.deepEqual(usersOf(samplePlan(specOf([dns, containers]))), ["agent-1", "app"]);
    assert.deepEqual(usersOf(samplePlan(specOf([dns, dockerAgents]))), ["agent-1-docker", "agent-2-docker"]);
    assert.deepEqual(usersOf(samplePlan(specOf([containers]))), []);
  });

  it("runs on each host that has an agent, at the gateway of a network of its own", () => {
    const plan = samplePlan(specOf([dns, dockerAgents, onHosts]));
    const hostsOf = (role: string): string[] =>
      plan.containers.filter((one) => one.role === role).map(({ host }) => host);
    assert.deepEqual(hostsOf("resolver"), hostsOf("agent"));
    assert.deepEqual(
      hostNetworks(plan).map(({ host, addresses }) => [host, addresses?.gateway]),
      plan.containers.filter(({ role }) => role === "agent").map(({ host, resolver }) => [host, resolver]),
    );
  });

  it("never takes a subnet near the metadata servers of clouds", () => {
    for (let n = 0; n < 20_000; n++) {
      const [, third = ""] = /^169\.254\.(\d+)\.\d+\/30$/.exec(resolverNetwork(`c${n}`).subnet) ?? [];
      assert.ok(Number(third) >= 32 && Number(third) < 160, `c${n}`);
    }
  });

  it("names mesosDns as the reason why adding it replaces the agents, and the danger", () => {
    const { changes } = changesBetween(samplePlan(specOf([])), samplePlan(specOf([dns])));
    const agents = changes.find(({ subject }) => subject === "agents[0]");
    assert.deepEqual(
      agents?.reasons.map(({ key }) => key),
      ["mesosDns"],
    );
    assert.ok(agents.dangers.includes("tasks-lost"));
  });

  for (const target of ["target: local", onHosts])
    it(`is not added to a cluster of an earlier release, whose user gets a note (${target})`, () => {
      const spec = specOf([dns, dockerAgents, target]);
      const current = unresolvedInputs(spec);
      const { resolver: _, ...images } = current.images;
      const earlier = planCluster(spec, { ...current, images });
      assert.ok(lacksResolver(earlier));
      const updated = preparedCluster(spec, { ...current, images }, earlier).plan;
      assert.deepEqual(changesBetween(earlier, updated).operations, []);
      assert.match(
        taskNetworkNotes(earlier).join(),
        /do not resolve the names of Mesos-DNS\nup --refresh-images/,
      );

      const renewed = preparedCluster(spec, current, earlier, true).plan;
      assert.deepEqual(changesBetween(renewed, samplePlan(spec)).operations, []);
      assert.deepEqual(taskNetworkNotes(renewed), []);
    });

  it("warns about a Docker proxy that leaves BRIDGE tasks on Docker's default network", () => {
    const plan = samplePlan(specOf([dockerAgents]));
    const withProxy = (more: object): ClusterPlan => ({
      ...plan,
      images: { ...plan.images, dockerProxy: { ...plan.images.dockerProxy!, source: "build", ...more } },
    });
    assert.match(taskNetworkNotes(withProxy({})).join(), /BRIDGE tasks do not reach the cluster/);
    assert.deepEqual(taskNetworkNotes(withProxy({ attachesTasks: true })), []);
  });
});

describe("Mesos-DNS 0.6.0", () => {
  for (const [mesos, patched] of [
    ["1.7.3", false],
    ["1.8.0", true],
    ["1.11.0", true],
  ] as const)
    it(`is ${patched ? "" : "not "}patched for Mesos ${mesos}`, () => {
      const { entrypoint } = samplePlan(specOf([dns], mesos)).containers.find(
        ({ role }) => role === "mesos-dns",
      )!;
      assert.equal(entrypoint[0] === "/mesos-dns-patched", patched);
    });
});
