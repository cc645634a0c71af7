import assert from "node:assert/strict";
import { clusterImages } from "../lab/images";
import { Lab } from "../lab/lab";
import { closedPorts, listeners, listeningPorts, openPorts } from "../lab/ports";
import { needsLab } from "../helpers/needs";
import { changes, TestStack } from "../helpers/stack";
import { inOrder } from "../helpers/in-order";

const control = 8099;

needsLab.describe("pulumi up on unprepared hosts", function () {
  inOrder(this);
  const stack = new TestStack();
  let lab: Lab;

  const cluster = (change: object): Record<string, unknown> => ({
    mesos: { version: "1.11.0", image: "apache" },
    timings: "fast",
    ttl: "8h",
    agents: [{ count: 3, resources: "cpus:1;mem:256" }],
    target: {
      kind: "ssh",
      identity: lab.identity,
      hosts: lab.hosts.map(({ address, hostKey, options: { user = "root" } }) => ({
        address,
        hostKey,
        user,
      })),
      ...change,
    },
  });
  const rules = async (host: number): Promise<string[]> => {
    const { code, stdout } = await lab.host(host).exec(["iptables-save", "-t", "mangle"]);
    return code === 0 ? stdout.split("\n").filter((line) => line.includes("mesos-")) : [];
  };

  before(async () => {
    const images = await clusterImages();
    lab = await Lab.start([{ docker: false }, { images }, { images, user: "jane" }]);
    const sudo = "apt-get update -qq && apt-get install -y -qq sudo";
    await lab.host(3).must("sh", "-c", `${sudo} && echo 'jane ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/jane`);
    stack.configure(cluster({}));
    await stack.init();
  });
  after(async () => {
    await stack[Symbol.asyncDispose]();
    await lab[Symbol.asyncDispose]();
  });

  it("lists a host's missing prerequisites in the preview", async () => {
    const { code, stdout, stderr } = await stack.pulumi("preview");
    assert.notEqual(code, 0);
    const output = `${stdout}${stderr}`;
    assert.match(
      output,
      /host h1 \(root@\S+\): Docker is not installed\s+install Docker .* or write prepare: true/,
    );
    assert.match(output, /host h3 \(jane@\S+\): the user jane may not use Docker's socket\n.* prepare: true/);
    assert.doesNotMatch(output, /host h2 .*: /);
  });

  it("shows in the preview what will be done to the hosts", async () => {
    stack.configure(cluster({ prepare: true }));
    const preview = await stack.must("preview");
    assert.match(preview, /host h1 \(\S+\): will install Docker from Debian's packages/);
    assert.match(preview, /host h3 \(\S+\): will let jane into the group docker/);
    for (const step of ["prepare", "check", "firewall"])
      assert.match(preview, new RegExp(`\\+ .*command:local:Command +${stack.name}/h1@\\S+-${step} +create`));
  });

  it("starts a cluster on hosts that expose only their SSH port", async () => {
    await stack.must("up", "--yes", "--skip-preview");
    for (const host of [1, 3])
      assert.match(await lab.host(host).must("docker", "ps", "--format", "{{.Names}}"), /agent|master/);
    const outside = lab.network.outsider();
    await Promise.all(
      lab.hosts.map(async (host) => {
        await using opened = await listeners(lab.network.hostNamespace(host.n), [control]);
        assert.ok(opened);
        // Probe only the listening ports, because host-scripts.test.ts already scans all 65,535 ports.
        const used = await listeningPorts(lab.network.hostNamespace(host.n));
        assert.ok(used.length > 2, `h${host.n}: ${used.join(" ")}`);
        assert.deepEqual(await openPorts(outside, host.address, used), [22, control], `h${host.n}`);
      }),
    );
    const first = lab.host(1).address;
    const second = lab.network.hostNamespace(2);
    assert.deepEqual(await closedPorts(second, first, [2181, 5050]), [], "the hosts reach each other");
  });

  it('changes nothing on a second "up"', async () => {
    assert.deepEqual(Object.keys(changes(await stack.must("up", "--yes", "--skip-preview", "--json"))), [
      "same",
    ]);
    const state = await stack.must("stack", "export");
    assert.match(state, /script-main\.js/);
    assert.doesNotMatch(state, /PRIVATE KEY/);
  });

  it('has its firewall and sshd changes reverted by "pulumi destroy"', async () => {
    for (const host of [1, 2, 3]) assert.notDeepEqual(await rules(host), []);
    await stack.must("destroy", "--yes", "--skip-preview");
    for (const host of [1, 2, 3]) {
      assert.deepEqual(await rules(host), []);
      assert.equal(await lab.host(host).must("ls", "/etc/ssh/sshd_config.d"), "");
      assert.equal((await lab.host(host).exec(["ls", "/etc/mesos-matrix"])).code, 2);
      assert.equal(await lab.host(host).must("docker", "ps", "--all", "--quiet"), "");
    }
  });
});
