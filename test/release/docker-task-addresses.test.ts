import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { get } from "node:http";
import { promisify } from "node:util";
import type { Endpoints } from "../../automation/clusters/access/endpoints";
import { answerTo } from "../../core/engine/http-get";
import { localBase } from "../../core/images/debian-base";
import { apacheImage } from "../../core/images/sources/apache/apache";
import { docker } from "../../core/engine/docker";
import { eventually } from "../helpers/mesos";
import { TestScheduler } from "../helpers/scheduler";
import { cli, clusterText, labelled, quietOptions, Scratch, succeeds, uniqueName } from "../helpers/harness";

/**
 * A Perl HTTP server that responds to every request with its first argument. The second argument is its port.
 */
const program = `
  use IO::Socket::INET;
  my ($name, $port) = @ARGV;
  my $server = IO::Socket::INET->new(LocalPort => $port, Listen => 9, ReuseAddr => 1) or die $!;
  while (1) {
    my $client = $server->accept or next;
    while (<$client>) { last if /^\\r?$/ }
    print $client "HTTP/1.0 200 OK\\r\\n\\r\\n$name";
    close $client;
  }`;

/**
 * Returns a Marathon app that runs in a Docker container. Marathon health-checks the app over HTTP at the
 * task's advertised address.
 */
function app(name: string, network: "HOST" | "BRIDGE"): object {
  const port = network === "HOST" ? "$PORT0" : "8000";
  return {
    id: `/${name}`,
    cmd: `exec perl -e "$PROGRAM" ${name} ${port}`,
    env: { PROGRAM: program },
    ...{ cpus: 0.1, mem: 64, instances: 1 },
    container: {
      type: "DOCKER",
      docker: {
        ...{ image: localBase, network },
        ...(network === "HOST" ? {} : { portMappings: [{ containerPort: 8000, hostPort: 0 }] }),
      },
    },
    labels: { HAPROXY_GROUP: "external", HAPROXY_0_VHOST: `${name}.example` },
    healthChecks: [{ protocol: "HTTP", path: "/", gracePeriodSeconds: 60, intervalSeconds: 1 }],
  };
}

/** The fields that these tests read from the `docker inspect` output for a task's container. */
interface Inspected {
  readonly HostConfig: { readonly NetworkMode: string };
  readonly NetworkSettings: {
    readonly Ports: Readonly<Record<string, readonly { readonly HostIp: string }[] | null>>;
  };
}

const apps = { bridged: "BRIDGE", hosted: "HOST" } as const;

describe("a Docker task on Mesos 1.7.3 @soak", () => {
  const name = uniqueName("da");
  let endpoints: Endpoints;
  /** The `host:port` of each app's task, as reported by Mesos-DNS. */
  const places = new Map<string, string>();

  before(async () => {
    using scratch = new Scratch();
    const cluster = {
      mesos: { version: "1.7.3", image: "apache" },
      timings: "fast",
      marathon: { version: "1.7.216", image: "simulator" },
      mesosDns: "0.6.0",
      loadBalancer: { image: "haproxy" },
      agents: [{ count: 2, containerizers: "docker,mesos", resources: "cpus:1;mem:256" }],
      apps: Object.entries(apps).map(([id, network]) => app(id, network)),
    };
    const file = clusterText(cluster);
    const up = await cli(["up", scratch.file("c.yaml", file), "--name", name, "--json"]);
    assert.equal(up.code, 0, up.stderr);
    endpoints = JSON.parse(up.stdout) as Endpoints;
  });
  after(async () => {
    await succeeds(cli(["down", name]));
    assert.deepEqual(await labelled(`mesos-matrix.cluster=${name}`), []);
  });

  const dig = async (...question: readonly string[]): Promise<string[]> => {
    const [server = "", port = ""] = (endpoints.dns?.address ?? "").split(":");
    const args = [`@${server}`, "-p", port, "+short", "+time=3", "+tries=3", ...question];
    const { stdout } = await promisify(execFile)("dig", args, { timeout: 30_000 });
    return stdout.split("\n").filter(Boolean);
  };
  /** Fetches a page from a container in the cluster's network. */
  const fromCluster = (place: string): Promise<string> =>
    docker([
      ...["run", "--rm", "--network", `${name}-net`, localBase, "perl", "-MIO::Socket::INET", "-e"],
      'my $s = IO::Socket::INET->new(PeerAddr => shift) or die "refused"; print $s "GET / HTTP/1.0\\r\\n\\r\\n"; print <$s>',
      place,
    ]);

  it("is reachable at the agent address that Mesos-DNS returns", async () => {
    const agents = endpoints.agents.map(({ address }) => address.split(":")[0]);
    for (const id of Object.keys(apps)) {
      const [record = ""] = await eventually(`the address of ${id}`, 60, async () => {
        const found = await dig(`_${id}._tcp.marathon.mesos`, "SRV");
        return found.length > 0 ? found : undefined;
      });
      const [, , port = "", host = ""] = record.split(" ");
      const [address = ""] = await dig(host);
      assert.ok(agents.includes(address), `${record}: ${address}`);
      places.set(id, `${address}:${port}`);
      assert.match(await fromCluster(`${address}:${port}`), new RegExp(`\r\n\r\n${id}$`));
    }
  });

  it("is reachable through the load balancer", async () => {
    const [host = "", port = ""] = (endpoints.loadBalancer?.address ?? "").split(":");
    for (const id of Object.keys(apps)) {
      const received = await eventually(`${id} through HAProxy`, 60, () =>
        answer(host, port, `${id}.example`),
      );
      assert.equal(received, id);
    }
  });

  it("does not expose its ports on this machine's other addresses", async () => {
    const agents = endpoints.agents.map(({ key }) => `label=mesos-matrix.task-of=${name}-${key}`);
    const listed = await Promise.all(agents.map((filter) => docker(["ps", "--quiet", "--filter", filter])));
    const tasks = listed.join("").split("\n").filter(Boolean);
    assert.ok(tasks.length >= 2);
    for (const found of JSON.parse(await docker(["inspect", ...tasks])) as Inspected[]) {
      assert.notEqual(found.HostConfig.NetworkMode, "host");
      for (const { HostIp } of Object.values(found.NetworkSettings.Ports).flatMap((of) => of ?? []))
        assert.equal(HostIp, endpoints.hostIp);
    }
  });
});

describe("a Docker task with a containerised executor", () => {
  it("keeps running at the same address after an agent restart", async () => {
    using scratch = new Scratch();
    const name = uniqueName("da");
    const { reference } = await apacheImage("1.11.0", quietOptions);
    // Mesos' default of two seconds is too short for executors on a busy machine.
    const flags = { docker_mesos_image: reference, executor_reregistration_timeout: "10secs" };
    const cluster = {
      mesos: { version: "1.11.0", image: "apache" },
      timings: "fast",
      // Keep the master from removing the agent while it restarts.
      masters: { flags: { agent_ping_timeout: "15secs" } },
      agents: [{ containerizers: "docker,mesos", resources: "cpus:1;mem:256", flags }],
    };
    const file = clusterText(cluster);
    try {
      const up = await cli(["up", scratch.file("c.yaml", file), "--name", name, "--json"]);
      assert.equal(up.code, 0, up.stderr);
      const { leader, agents } = JSON.parse(up.stdout) as Endpoints;
      const port = Number(leader.published?.split(":")[1]);
      using scheduler = await TestScheduler.subscribe({ port }, { checkpoint: true });
      for (const [id, network] of Object.entries(apps)) {
        const at = network === "HOST" ? 31_001 : 31_000;
        const value = `exec perl -e "$PROGRAM" ${id} ${network === "HOST" ? at : 8000}`;
        const mapped = { port_mappings: [{ host_port: at, container_port: 8000 }] };
        const info = { image: localBase, network, ...(network === "HOST" ? {} : mapped) };
        const of = (resource: string, amount: number): object => ({
          name: resource,
          type: "SCALAR",
          scalar: { value: amount },
        });
        await scheduler.launch(id, value, 0.1, {
          command: { value, environment: { variables: [{ name: "PROGRAM", value: program }] } },
          container: { type: "DOCKER", docker: info },
          resources: [
            ...[of("cpus", 0.1), of("mem", 64)],
            { name: "ports", type: "RANGES", ranges: { range: [{ begin: at, end: at }] } },
          ],
        });
        await scheduler.reached(id, "TASK_RUNNING");
      }
      const host = agents[0]?.address.split(":")[0] ?? "";
      const both = async (): Promise<true | undefined> => {
        const received = await Promise.all([31_000, 31_001].map((at) => answer(host, String(at), "")));
        return received.join() === "bridged,hosted" || undefined;
      };
      await eventually("both tasks at the agent's address", 30, both);
      // Wait until Mesos has checkpointed the tasks' pids, because it cannot recover the tasks before then.
      const search = ["find", "/var/lib/mesos-volume/meta", "-name", "forked.pid"];
      await eventually("both tasks in the agent's records", 30, async () => {
        const found = await docker(["exec", `${name}-agent-1`, ...search]);
        return found.trim().split("\n").length === 2 || undefined;
      });
      const before = scheduler.updates.length;
      await docker(["restart", "--time", "1", `${name}-agent-1`], { timeout: 60 });
      await succeeds(cli(["wait", name]));
      assert.equal(await both(), true);
      assert.deepEqual(
        scheduler.updates.slice(before).filter(({ state }) => state !== "TASK_RUNNING"),
        [],
      );
    } finally {
      await succeeds(cli(["down", name]));
    }
  });
});

/** Sends a request to a virtual host. Returns the body if the status is 200, or undefined otherwise. */
async function answer(host: string, port: string, virtual: string): Promise<string | undefined> {
  const options = { host, port, headers: { Host: virtual }, signal: AbortSignal.timeout(5_000) };
  const reply = await answerTo(get(options)).catch(() => undefined);
  return reply?.status === 200 ? reply.body : undefined;
}
