import assert from "node:assert/strict";
import { existsSync, readFileSync } from "node:fs";
import type { Endpoints } from "../../automation/clusters/access/endpoints";
import { localBase } from "../../core/images/debian-base";
import { eventually } from "../helpers/mesos";
import { TestScheduler } from "../helpers/scheduler";
import { useScratch } from "../helpers/scratch";
import { clusterImages } from "../lab/images";
import type { LabHost } from "../lab/host";
import { Lab } from "../lab/lab";
import { finish } from "../lab/run";
import { needsLab } from "../helpers/needs";
import { cli, start, succeeds, uniqueName, type Running } from "../helpers/harness";
import { services, serviceSteps, split } from "../helpers/service-steps";

needsLab.describe("a cluster with Marathon, Mesos-DNS and a load balancer on SSH hosts", () => {
  const name = uniqueName("hosts-sv");
  let lab: Lab;
  const scratch = useScratch("suite");
  /** The `connect` process, which keeps tunnels to all services open. */
  let connected: Running;
  let endpoints: Endpoints;

  before(async () => {
    const images = await clusterImages();
    lab = await Lab.start([{ images }, { images }, { images }]);
    const file = scratch.file(
      "cluster.yaml",
      JSON.stringify({
        ...{ apiVersion: "mesos-matrix/v1", kind: "Cluster", name },
        cluster: {
          ...services,
          target: {
            kind: "ssh",
            identity: lab.identity,
            hosts: lab.hosts.map(({ address, hostKey }) => ({ address, hostKey })),
          },
          agents: [{ count: 3, resources: "cpus:1;mem:256", containerizers: "docker,mesos" }],
        },
      }),
    );
    await succeeds(cli(["up", file], { seconds: 600 }));
    const listed = scratch.at("endpoints.json");
    const command = `cp "$MESOS_MATRIX_CLUSTER_FILE" ${listed}.new && mv ${listed}.new ${listed} && exec sleep 900`;
    connected = start(["bin/mesos-matrix", "connect", name, "--", "sh", "-c", command], { seconds: 900 });
    await eventually("open tunnels", 120, () => Promise.resolve(existsSync(listed) || undefined));
    endpoints = JSON.parse(readFileSync(listed, "utf8")) as Endpoints;
  });
  after(async () => {
    connected.child.kill("SIGINT");
    await connected.ended;
    await cli(["down", name], { seconds: 300 });
    await lab[Symbol.asyncDispose]();
  });

  const hostOf = async (key: string): Promise<LabHost> => {
    for (const host of lab.hosts)
      if ((await host.must("docker", "ps", "--all", "--format", "{{.Names}}")).includes(`${name}-${key}\n`))
        return host;
    throw new Error(`no host has ${key}`);
  };
  const everywhere = async (command: string): Promise<string[]> =>
    (await Promise.all(lab.hosts.map((host) => host.must("sh", "-c", command)))).flatMap((text) =>
      text.split("\n").filter(Boolean),
    );

  it("lets each container resolve its own hostname and the names in the host's /etc/hosts", async () => {
    for (const host of lab.hosts) {
      const names = (await host.must("docker", "ps", "--format", "{{.Names}}")).trim().split("\n");
      // A resolver looks up no name of its own, and its address is not the host's.
      const containers = names.filter((one) => !/-resolver\.|^firewall\./.test(one));
      for (const container of containers) {
        const lookUp = `getent hosts "$(hostname)" h${host.n} | tr -s " "`;
        assert.equal(
          await host.must("docker", "exec", container, "sh", "-c", lookUp),
          `${host.address} ${container.slice(name.length + 1)}\n${host.address} h${host.n}\n`,
        );
      }
    }
  });

  serviceSteps(() => ({
    endpoints,
    marathons: (endpoints.marathon?.all ?? []).map(({ published = "" }) => `http://${published}`),
    balancer: endpoints.loadBalancer?.published ?? "",
    page: endpoints.loadBalancer?.page.published ?? "",
    // sshd does not forward UDP, so query from one of the cluster's hosts.
    dig: async (...question) => {
      const [address, port] = split(endpoints.dns?.address ?? "");
      const clientNamespace = lab.network.hostNamespace(2);
      const args = [`@${address}`, "-p", port, "+short", "+time=3", "+tries=3", ...question];
      const { stdout } = await finish(["ip", "netns", "exec", clientNamespace, "dig", ...args]);
      return stdout.split("\n").filter(Boolean).sort();
    },
    docker: (verb, keys) =>
      Promise.all(keys.map(async (key) => (await hostOf(key)).must("docker", ...verb, `${name}-${key}`))),
  }));

  it("removes a Docker task's container when the cluster is removed", async () => {
    const [, port] = split(endpoints.leader.published ?? "");
    using scheduler = await TestScheduler.subscribe({ port: Number(port) });
    const container = { type: "DOCKER", docker: { image: localBase, network: "HOST" } };
    await scheduler.launch("ends", "true", 0.1, { container });
    await scheduler.reached("ends", "TASK_FINISHED");
    await scheduler.launch("stays", "sleep 600", 0.1, { container });
    await scheduler.reached("stays", "TASK_RUNNING");
    const tasks = "docker ps --quiet --filter name=^/?mesos-";
    assert.equal((await everywhere(tasks)).length >= 1, true);
    await succeeds(cli(["down", name], { seconds: 300 }));
    const left = await everywhere(
      "docker ps -aq; docker volume ls -q; iptables-save | grep mesos-; ls /etc/mesos-matrix 2>/dev/null; true",
    );
    assert.deepEqual(left, []);
  });
});
