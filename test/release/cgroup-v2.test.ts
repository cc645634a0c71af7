import assert from "node:assert/strict";
import { localBase } from "../../core/images/debian-base";
import { preloadLibrary } from "../../core/images/sources/helper-images";
import { cli, clusterText, quietOptions, root, succeeds, uniqueName } from "../helpers/harness";
import { useScratch } from "../helpers/scratch";
import { clusterImages } from "../lab/images";
import { Lab } from "../lab/lab";
import { finish, type Finished } from "../lab/run";
import { needsLab } from "../helpers/needs";

describe("the cgroup v2 compatibility library", function () {
  this.timeout(600_000);

  it("requires no versioned symbols, so that it loads with any C library", async () => {
    const library = Buffer.from(await preloadLibrary("cgroup-view", "x86_64", quietOptions), "base64");
    assert.ok(library.includes("libdl.so.2"));
    assert.ok(!library.includes("GLIBC_"));
  });
});

needsLab.describe("an SSH host with only cgroup v2", function () {
  this.timeout(600_000);
  const name = uniqueName("cgroup-v2");
  const scratch = useScratch("suite");
  let lab: Lab;

  before(async () => {
    lab = await Lab.start([{ images: await clusterImages(), cgroupV2: true }]);
    const { address, hostKey } = lab.host(1);
    const cluster = {
      mesos: { version: "1.4.3", image: "apache" },
      target: { kind: "ssh", identity: lab.identity, hosts: [{ address, hostKey }] },
      agents: [{ resources: "cpus:2;mem:256", containerizers: "docker,mesos" }],
    };
    const file = clusterText(cluster, name);
    await succeeds(cli(["up", scratch.file("cluster.yaml", file)], { seconds: 500 }));
  });
  after(async () => {
    await cli(["down", name], { seconds: 300 });
    await lab[Symbol.asyncDispose]();
  });

  /** Runs a command in the agent's container with `program` as its argv[0]. */
  const runAs = (program: string, ...command: string[]): Promise<Finished> =>
    lab
      .host(1)
      .exec(["docker", "exec", `${name}-agent-1`, "bash", "-c", 'exec -a "$0" "$@"', program, ...command]);

  it("lets an agent run a Docker task", async () => {
    const host = lab.host(1);
    assert.equal(await host.must("docker", "info", "--format", "{{.CgroupVersion}}"), "2\n");
    // Run the framework on the host itself, because the host's firewall blocks all other machines.
    const onHost = ["ip", "netns", "exec", lab.network.hostNamespace(1)];
    const task = [process.execPath, `${root}/dist/test/lab/docker-task.js`, localBase];
    const masters = `MESOS_MATRIX_MASTERS=${host.address}:5050`;
    await succeeds(finish([...onHost, "env", masters, ...task], { seconds: 180 }));
  });

  it("does not let tasks inherit the agent's LD_PRELOAD", async () => {
    assert.match((await runAs("wrapper", "env")).stdout, /^LD_PRELOAD=.*cgroup-view/m);
    const { stdout } = await runAs("mesos-slave", "env");
    assert.match(stdout, /^PATH=/m);
    assert.doesNotMatch(stdout, /LD_PRELOAD/);
  });

  it('hides the "0::/" cgroup line from the agent, because Mesos 1.3.0 and earlier cannot handle it', async () => {
    // Read the file with sed, which calls fopen just as Mesos does.
    const read = ["sed", "", "/proc/1/cgroup"];
    const { code, stdout } = await runAs("mesos-slave", ...read);
    assert.deepEqual([code, stdout], [0, ""]);
    assert.match((await runAs("sed", ...read)).stdout, /^0::\//m);
  });
});
