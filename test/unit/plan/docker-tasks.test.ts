import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { taskContainers } from "../../../core/engine/task-containers";
import type { AgentGroupSpec } from "../../../core/model/spec/spec";
import { hostsWithSurplus, isSurplus } from "../../../core/change/relocation";
import { changesBetween } from "../../../core/update/changes/changes";
import { planCluster } from "../../../core/plan/cluster";
import type { PlanInputs } from "../../../core/model/inputs";
import type { ClusterPlan, ContainerPlan } from "../../../core/model/plan";
import { assertRefused, cluster, clusterFile } from "../config/problems";
import { useFakeMachine } from "../fake/machine";
import { agentGroup, clusterSpec, containerIn, image, planInputs } from "../fixtures";

/** The plan inputs of a cluster created by a mesos-matrix release that had no Docker API proxy. */
const before: PlanInputs = {
  ...planInputs(),
  docker: { roots: { local: "/data/docker" }, clients: { "agents[0]": "/opt/docker" } },
};
const inputs: PlanInputs = {
  ...before,
  images: { ...before.images, dockerProxy: image("docker-proxy") },
};

function plan(change: Partial<AgentGroupSpec>, given = inputs): ClusterPlan {
  const flags = { containerizers: "docker,mesos", ...change.flags };
  return planCluster(clusterSpec({ agents: [agentGroup({ count: 1, ...change, flags })] }), given);
}

const agent = (change: Partial<AgentGroupSpec>, given = inputs): ContainerPlan =>
  containerIn(plan(change, given), "agent-1");

const flag = (plan: ContainerPlan, name: string): string | undefined =>
  plan.argv.find((word) => word.startsWith(`--${name}=`))?.slice(name.length + 3);

describe("planning agents that run Docker tasks", () => {
  it("gives the agent the mounts and privileges that it needs to run Docker tasks", () => {
    const found = agent({});
    assert.deepEqual(
      found.hostMounts.map(({ source, path }) => [source, path]),
      [
        ["/var/run/docker.sock", "/run/docker.sock"],
        ["/sys/fs/cgroup", "/sys/fs/cgroup"],
        ["/opt/docker", "/usr/bin/docker"],
        ["/data/docker/volumes/test-agent-1-docker/_data", "/run/mesos-matrix"],
      ],
    );
    assert.equal(flag(found, "docker"), "/usr/bin/docker");
    assert.deepEqual(found.capabilities, ["CAP_SYS_ADMIN", "CAP_SYS_PTRACE"]);
    assert.equal(found.hostProcesses, true);
  });

  it("mounts the work_dir volume at the same path as on the host", () => {
    const found = agent({});
    const [mount] = found.mounts;
    assert.match(mount?.path ?? "", /^\/data\/docker\/volumes\/test-agent-1-work-[0-9a-f]{8}\/_data$/);
    assert.equal(flag(found, "work_dir"), mount?.path);
  });

  it("turns off docker_kill_orphans by default in versions that have the flag", () => {
    assert.equal(flag(agent({}), "docker_kill_orphans"), "false");
    assert.equal(flag(agent({ version: "0.22.2" }), "docker_kill_orphans"), undefined);
    assert.equal(flag(agent({ flags: { docker_kill_orphans: "true" } }), "docker_kill_orphans"), "true");
  });

  it("installs a client wrapper if Mesos requires a Docker client older than 1.8", () => {
    const found = agent({ version: "0.22.1" });
    const [wrapper] = found.uploads;
    assert.ok(wrapper !== undefined && "content" in wrapper && wrapper.executable === true);
    assert.equal(flag(found, "docker"), wrapper.path);
    const output = execFileSync("sh", ["-c", wrapper.content, "docker", "version"]).toString();
    assert.match(output, /^Client version: 1\.7/);
    assert.doesNotMatch(JSON.stringify(agent({ version: "0.22.2" }).uploads), /Client version/);
  });

  it("wraps the Docker client of every agent that has no proxy", () => {
    const ownSocket = agent({ flags: { docker_socket: "/run/docker.sock" } });
    const direct = agent({}, before);
    for (const found of [ownSocket, direct]) {
      assert.deepEqual(
        found.uploads.map(({ path }) => path),
        [flag(found, "docker")],
      );
      assert.equal(flag(found, "docker_socket"), "/run/docker.sock");
    }
    assert.deepEqual(agent({}).uploads, []);
  });

  it("wraps the client behind a proxy only if it may be too old for the proxy", () => {
    const ownClient = { ...inputs, docker: { roots: {}, clients: {} } };
    assert.equal(
      flag(agent({ image: { kind: "mesosphere" } }, ownClient), "docker"),
      "/etc/mesos-matrix/docker",
    );
    assert.equal(flag(agent({ image: { kind: "apache" } }, ownClient), "docker"), undefined);
  });

  it("routes the agent's Docker calls through the Docker API proxy in every Mesos version", () => {
    const socket = "/run/mesos-matrix/docker.sock";
    assert.equal(flag(agent({ version: "0.25.0" }), "docker_socket"), socket);
    const old = agent({ version: "0.24.2" });
    assert.equal(flag(old, "docker_socket"), undefined);
    const [wrapper] = old.uploads;
    assert.ok(wrapper !== undefined && "content" in wrapper);
    assert.equal(flag(old, "docker"), wrapper.path);
    assert.ok(wrapper.content.includes(`export DOCKER_HOST=unix://${socket}\n`));
    const proxy = containerIn(plan({}), "agent-1-docker");
    const [settings] = proxy.uploads;
    assert.ok(settings !== undefined && "content" in settings);
    assert.deepEqual(JSON.parse(settings.content), {
      agent: "test-agent-1",
      proxy: "test-agent-1-docker",
      address: "10.192.17.1",
      gateway: "10.192.16.1",
      engine: "/run/docker.sock",
      folder: "/run/mesos-matrix",
      folderOnHost: "/data/docker/volumes/test-agent-1-docker/_data",
    });
  });

  it("runs the agent in the network namespace of its Docker proxy", () => {
    const proxy = containerIn(plan({}), "agent-1-docker");
    const found = agent({});
    assert.equal(found.networkOf, proxy.key);
    assert.deepEqual([proxy.address, proxy.hostname], [found.address, "agent-1"]);
    assert.deepEqual([proxy.publish, found.publish], [[{ port: 5051, protocol: "tcp" }], []]);
    assert.deepEqual([proxy.capabilities, proxy.hostProcesses], [[], false]);
  });

  it("recreates an agent when its Docker proxy changes, but not vice versa", () => {
    const change = (after: ClusterPlan): string[] =>
      changesBetween(plan({}), after).operations.flatMap(({ kind, key, operation }) =>
        kind === "container" ? [`${operation} ${key}`] : [],
      );
    assert.deepEqual(change(plan({ flags: { docker_stop_timeout: "1secs" } })), ["replace agent-1"]);
    const images = { ...inputs.images, dockerProxy: image("newer") };
    assert.deepEqual(change(plan({}, { ...inputs, images })), ["replace agent-1-docker", "replace agent-1"]);
    assert.deepEqual(change(plan({ count: 2 })), ["create agent-2-docker", "create agent-2"]);
  });

  it("stops an agent first if its new Docker proxy needs its address", () => {
    const host = { kind: "local", key: "local" } as const;
    const after = plan({});
    const asked = (from: ClusterPlan): unknown => hostsWithSurplus(after, changesBetween(from, after));
    assert.deepEqual([asked(plan({}, before)), asked(after)], [[host], []]);
    const stops = (networks: string[]): boolean =>
      isSurplus({ name: "test-agent-1", labels: after.labels, networks }, host, after);
    assert.deepEqual([stops(["test-net"]), stops([])], [true, false]);
  });

  it("adds no Docker proxy to a cluster that was created without one", () => {
    const old = plan({}, before);
    assert.equal(
      old.containers.some(({ role }) => role === "docker-proxy"),
      false,
    );
    const found = containerIn(old, "agent-1");
    assert.equal(flag(found, "docker_socket"), "/run/docker.sock");
    assert.deepEqual(
      found.hostMounts.map(({ path }) => path),
      ["/run/docker.sock", "/sys/fs/cgroup", "/usr/bin/docker"],
    );
  });

  it("adds no Docker proxy if the user sets docker_socket", () => {
    const own = { docker_socket: "/var/run/docker.sock" };
    const found = plan({ flags: own });
    assert.equal(flag(containerIn(found, "agent-1"), "docker_socket"), own.docker_socket);
    assert.equal(
      found.containers.some(({ role }) => role === "docker-proxy"),
      false,
    );
  });

  it("gives no host access to agents without the Docker containerizer", () => {
    const found = agent({ flags: { containerizers: "mesos" } });
    assert.deepEqual([found.hostMounts, found.capabilities, found.hostProcesses], [[], [], false]);
    assert.deepEqual(
      plan({ flags: { containerizers: "mesos" } }).containers.map(({ key }) => key),
      ["zookeeper-1", "master-1", "agent-1"],
    );
  });

  it('accepts Mesos\' comma-separated syntax in the "containerizers" key', () => {
    const text = (value: string): string =>
      clusterFile(`mesos: { version: "1.7.3", image: simulator }\nagents: [{ containerizers: ${value} }]`);
    assert.equal(cluster(text('"docker,mesos"')).agents[0]?.flags.containerizers, "docker,mesos");
    assertRefused(cluster, text("«docker mesos"), {
      path: "cluster.agents[0].containerizers",
      kind: "invalid",
      message: /supported containerizers/,
      remedy: /docker,mesos/,
    });
  });
});

describe("the task containers of a cluster", () => {
  const machine = useFakeMachine();

  it("are those whose sandbox is on a volume of one of its agents", async () => {
    machine.engines.local = Object.entries({
      "mesos-1": "/var/lib/docker/volumes/x-agent-2-1-work-0a1b2c3d/_data/slaves/S0/runs/1",
      "mesos-2": "/var/lib/docker/volumes/x-agent-1-agent-1-work-0a1b2c3d/_data/slaves/S0/runs/1",
      "mesos-3": "/home/x-agent-1-work-0a1b2c3d",
      "mesos-4": "/var/lib/docker/volumes/x-master-1-work/_data",
    }).map(([name, Source]) => ({
      kind: "container",
      id: name,
      name,
      labels: {},
      mounts: [{ Source, Destination: "/s" }],
    }));
    const found = await Promise.all(["x", "x-agent-1", "x-agent-2", "y"].map((name) => taskContainers(name)));
    assert.deepEqual(found, [["mesos-1"], ["mesos-2"], [], []]);
  });
});
