// These tests need a machine with cgroup v1, which Mesos' Linux launcher requires.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { globSync, mkdirSync, readFileSync, rmdirSync } from "node:fs";
import * as path from "node:path";
import { docker } from "../../core/engine/docker";
import { TestScheduler } from "../helpers/scheduler";
import { TestStack } from "../helpers/stack";
import type { HostOptions } from "../lab/host";
import { clusterImages } from "../lab/images";
import { Lab } from "../lab/lab";
import { needsCgroupV1, needsClusters, needsLab, needsNothing, needsRoot } from "../helpers/needs";
import {
  AgentCluster,
  debian,
  finishes,
  inDocker,
  launchWith,
  newVolume,
  sameVolume,
  volumeOwner,
} from "../helpers/agent-cluster";
import { processesNamed, succeeds, uniqueName } from "../helpers/harness";

const linux = { launcher: "linux", isolation: "cgroups/cpu,cgroups/mem" };
const resources = "cpus:1;mem:512;disk:64";

/** Lists the cgroups and mounts on this machine whose path contains the cluster's name. */
function leftOnHost(cluster: string): string[] {
  const mounts = readFileSync("/proc/self/mountinfo", "utf8").split("\n");
  return [...globSync(`/sys/fs/cgroup/*/*${cluster}*`), ...mounts.filter((line) => line.includes(cluster))];
}

/**
 * Starts a long-running task and returns its process name. `agent` selects the agent by the last octet of its
 * IP address.
 */
async function startBystander(framework: TestScheduler, agent = 1): Promise<string> {
  const name = uniqueName("bystander");
  const fits = (offer: string): boolean => new RegExp(`"hostname":"[\\d.]+\\.${agent}"`).test(offer);
  await launchWith(framework, name, `exec bash -c 'exec -a ${name} sleep 900'`, { fits });
  await framework.reached(name, "TASK_RUNNING");
  return name;
}

needsRoot("read the host's cgroups and mounts")
  .and(needsCgroupV1)
  .describe("Mesos with the Linux launcher", function () {
    this.timeout(900_000);

    needsClusters(2).it(
      "keeps one cluster's tasks running while another cluster is restarted or removed",
      async () => {
        await using first = new AgentCluster();
        await using second = new AgentCluster();
        // Use the cgroups/devices isolator. It moves tasks out of the agent container's cgroups, so they survive
        // when the container is removed.
        const escaping = { ...linux, isolation: `${linux.isolation},cgroups/devices` };
        await succeeds(
          first.up({ agents: [{ count: 2, resources, containerizers: "docker,mesos", flags: escaping }] }),
        );
        using one = await first.framework();
        const task = await startBystander(one, 2);

        await succeeds(second.up({ agents: [{ resources, flags: linux }] }));
        using two = await second.framework();
        const other = await startBystander(two);
        await succeeds(first.run("kill", "agent-1"));
        await succeeds(first.run("wait"));
        assert.equal(await processesNamed(other), 1);
        await succeeds(second.run("kill", "agent-1"));
        await succeeds(second.run("wait"));
        assert.notDeepEqual(leftOnHost(second.name), []);
        await succeeds(second.run("down"));
        assert.deepEqual(leftOnHost(second.name), []);

        await succeeds(first.run("upgrade", "--to", "1.10.0"));
        assert.equal(await processesNamed(task), 1);
        await succeeds(first.run("down"));
        assert.deepEqual([leftOnHost(first.name), await processesNamed(task)], [[], 0]);
      },
    );

    it("reports an upgrade as failed if a restarted agent kills another agent's tasks @soak", async () => {
      await using cluster = new AgentCluster();
      const agents = [
        {
          count: 2,
          resources,
          containerizers: "docker,mesos",
          flags: { launcher: "linux", cgroups_root: cluster.name },
        },
      ];
      try {
        await succeeds(cluster.up({ agents, allow: ["cgroups-root-shared"] }));
        using framework = await cluster.framework({ failover_timeout: 600 });
        const task = await startBystander(framework, 2);
        const { code, stderr } = await cluster.run("upgrade", "--to", "1.10.0");
        assert.equal(code, 4, stderr);
        assert.match(
          stderr,
          new RegExp(`ended when agent-1 restarted:\\n {2}- ${task} of test is TASK_FAILED`),
        );
      } finally {
        await cluster.run("down");
        for (const cgroup of globSync(`/sys/fs/cgroup/*/${cluster.name}{/*/,}`).sort().reverse())
          rmdirSync(cgroup);
      }
    });

    it("leaves nothing behind after pulumi destroy @soak", async () => {
      await using stack = new TestStack();
      stack.configure({
        mesos: { version: "1.11.0", image: "apache" },
        agents: [{ resources, containerizers: "docker,mesos", flags: linux }],
      });
      await stack.init();
      await stack.must("up", "--yes", "--skip-preview");
      await stack.must("refresh", "--yes", "--skip-preview");
      await stack.must("preview", "--expect-no-changes");
      const published = await docker(["port", `${stack.name}-master-1`, "5050/tcp"]);
      using framework = await TestScheduler.subscribe(
        { port: Number(published.trim().split(":")[1]) },
        volumeOwner,
      );
      await launchWith(framework, "hold", "sleep 600", { ...newVolume, ...inDocker() });
      await framework.reached("hold", "TASK_RUNNING");
      assert.match(leftOnHost(stack.name).join("\n"), /freezer[^]*\/data /);
      await stack.must("destroy", "--yes", "--skip-preview");
      assert.deepEqual(leftOnHost(stack.name), []);
    });

    it('leaves nothing behind after "down", even if the agent container was removed manually @soak', async () => {
      await using cluster = new AgentCluster();
      await succeeds(cluster.up({ agents: [{ resources, containerizers: "docker,mesos", flags: linux }] }));
      using framework = await cluster.framework(volumeOwner);
      await launchWith(framework, "hold", "sleep 600", { ...newVolume, ...inDocker() });
      await framework.reached("hold", "TASK_RUNNING");
      await docker(["rm", "--force", `${cluster.name}-agent-1`]);
      const { code, stderr } = await cluster.run("start");
      assert.equal(code, 3);
      assert.match(stderr, /the container of agent-1 was removed\n.*up again/);
      await succeeds(cluster.run("down"));
      assert.deepEqual(leftOnHost(cluster.name), []);
    });
  });

needsRoot("read the host's cgroups and mounts")
  .and(needsCgroupV1)
  .describe("isolators that need extra privileges", function () {
    this.timeout(900_000);
    const mesos = (more: object): object => ({ container: { type: "MESOS", ...more } });

    it("runs tasks with namespaces, volumes, resource limits and a CNI network", async () => {
      await using cluster = new AgentCluster();
      const { path: folder } = cluster.scratch;
      execFileSync("apt-get", ["download", "-qq", "containernetworking-plugins"], {
        cwd: folder,
        stdio: "ignore",
      });
      execFileSync("dpkg-deb", ["-x", globSync(`${folder}/*.deb`)[0]!, folder]);
      const ipam = { type: "host-local", subnet: "198.18.9.0/24", routes: [{ dst: "0.0.0.0/0" }] };
      const network = {
        // Mesos finds no address in the results of later versions.
        cniVersion: "0.2.0",
        name: "inner",
        type: "bridge",
        bridge: "inner0",
        isGateway: true,
        ipam,
      };
      const mounts = [
        { source: path.join(folder, "usr/lib/cni"), target: "/cni/bin" },
        {
          source: cluster.scratch.file("inner.conf", JSON.stringify(network)),
          target: "/cni/conf/inner.conf",
        },
      ];
      const isolation = [
        ...[
          "filesystem/linux",
          "namespaces/pid",
          "namespaces/ipc",
          "volume/secret",
          "volume/host_path",
          "linux/devices",
        ],
        ...["posix/rlimits", "linux/nnp", "disk/du"],
        ...[
          "cgroups/cpu",
          "cgroups/mem",
          "cgroups/pids",
          "cgroups/cpuset",
          "cgroups/blkio",
          "cgroups/devices",
        ],
      ].join(",");
      const flags = {
        ...{ launcher: "linux", isolation },
        ...{ network_cni_config_dir: "/cni/conf", network_cni_plugins_dir: "/cni/bin" },
      };
      await succeeds(cluster.up({ agents: [{ resources, flags, mounts }] }));
      using framework = await cluster.framework();
      const secret = { type: "SECRET", secret: { type: "VALUE", value: { data: btoa("word") } } };
      const scenes: Record<string, [string, object]> = {
        pid: ["! grep -q keeper /proc/1/cmdline", {}],
        ipc: ["test ! -e /dev/shm/of-agent", { linux_info: { ipc_mode: "PRIVATE" } }],
        nnp: ["grep -q 'NoNewPrivs:.1' /proc/self/status", {}],
        secret: [
          "grep -q word given",
          { volumes: [{ container_path: "given", mode: "RW", source: secret }] },
        ],
        path: [
          "test -f cni/inner.conf",
          { volumes: [{ container_path: "cni", host_path: "/cni/conf", mode: "RO" }] },
        ],
        limit: [
          'test "$(ulimit -n)" = 99',
          { rlimit_info: { rlimits: [{ type: "RLMT_NOFILE", soft: 99, hard: 99 }] } },
        ],
        cni: ["ip address show eth0 | grep -q 198.18.9.", { network_infos: [{ name: "inner" }] }],
      };
      await docker(["exec", `${cluster.name}-agent-1`, "touch", "/dev/shm/of-agent"]);
      for (const [id, [command, container]] of Object.entries(scenes))
        await finishes(framework, id, command, mesos(container));
      await succeeds(cluster.run("down"));
      assert.deepEqual(leftOnHost(cluster.name), []);
    });

    it("runs a task from a container image without the Docker containerizer @soak", async () => {
      await using cluster = new AgentCluster();
      const images = cluster.scratch.at("images");
      mkdirSync(images);
      // Mesos expects an image archive that is named after the repository and contains the requested tag.
      await docker(["tag", debian, cluster.name]);
      await docker(["save", "--output", `${images}/${cluster.name}.tar`, `${cluster.name}:latest`]).finally(
        () => docker(["rmi", cluster.name]),
      );
      const flags = {
        launcher: "linux",
        isolation: "filesystem/linux,docker/runtime",
        image_providers: "docker",
        docker_registry: "/images",
      };
      // Use Mesos 1.4.3, because later releases need /proc/sysrq-trigger, which some kernels lack.
      const old = { version: "1.4.3", image: "apache" };
      await succeeds(
        cluster.up({
          mesos: old,
          agents: [{ resources, flags, mounts: [{ source: images, target: "/images" }] }],
        }),
      );
      using framework = await cluster.framework();
      const image = { type: "DOCKER", docker: { name: cluster.name } };
      await finishes(framework, "image", "test ! -e /usr/lib/mesos", mesos({ mesos: { image } }));
    });
  });

needsLab.describe("an agent on an SSH host @soak", function () {
  this.timeout(900_000);
  const hosts: [string, HostOptions, object][] = [
    ["cgroup v1", {}, linux],
    ["Docker 26 and cgroup v2", { current: "stable" }, {}],
  ];
  for (const [kind, options, flags] of hosts) {
    (flags === linux ? needsCgroupV1 : needsNothing).it(
      `runs Docker tasks with volumes on a host that has ${kind}`,
      async () => {
        // A host that uses containerd's image store cannot share this machine's images, so they are uploaded
        // over SSH.
        await using lab = await Lab.start([
          options.current === undefined ? { images: await clusterImages() } : options,
        ]);
        await using cluster = new AgentCluster();
        const host = lab.host(1);
        const { address, hostKey } = host;
        const target = {
          kind: "ssh",
          identity: lab.identity,
          firewall: "unmanaged",
          hosts: [{ address, hostKey }],
        };
        const agents = [{ resources, containerizers: "docker,mesos", flags }];
        await succeeds(cluster.up({ target, agents, readyTask: true }));
        const agent = `${cluster.name}-agent-1`;
        await host.must("docker", "stop", agent);
        await succeeds(cluster.run("start"));

        const image = (await host.must("docker", "inspect", "--format", "{{.Image}}", agent)).trim();
        await host.must("docker", "tag", image, debian);
        using framework = await TestScheduler.subscribe({ host: address, port: 5050 }, volumeOwner);
        await finishes(framework, "write", "echo kept > $MESOS_SANDBOX/data/row", {
          ...newVolume,
          ...inDocker(),
        });
        await finishes(framework, "read", "grep kept $MESOS_SANDBOX/data/row", {
          ...sameVolume,
          ...inDocker(),
        });
        await launchWith(framework, "hold", "sleep 600", { ...sameVolume, ...inDocker() });
        await framework.reached("hold", "TASK_RUNNING");
        const mounts = (): Promise<string> => host.must("cat", "/proc/1/mountinfo");
        assert.match(await mounts(), new RegExp(`${cluster.name}.*/data `));
        await succeeds(cluster.run("down"));
        assert.doesNotMatch(await mounts(), new RegExp(cluster.name));
        // Lab hosts share this machine's cgroup v1 hierarchies, so check for leftovers locally.
        assert.deepEqual(
          [leftOnHost(cluster.name), await host.must("docker", "volume", "ls", "--quiet")],
          [[], ""],
        );
      },
    );
  }
});
