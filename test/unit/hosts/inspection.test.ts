import assert from "node:assert/strict";
import type { ClusterSpec } from "../../../core/model/spec/spec";
import { prepareRemote } from "../../../core/hosts/prepare";
import type { Deployed } from "../../../core/model/cluster-change";
import type { RemoteInputs } from "../../../core/model/inputs";
import { useFakeMachine } from "../fake/machine";
import * as c from "../state/fixtures";
import { hostsWithResources } from "../../../core/pulumi/state";
import { sshTarget } from "../fixtures";
import { placements } from "../../../core/model/spec/agent-placement";

const plan = c.planOf({}, c.onHostsSpec());
const deployed = { plan, ...hostsWithResources("c", c.stateOf(plan).resources) } as Deployed;
const routes = (...addresses: string[]): string =>
  addresses.map((ip) => `|-- ${ip}\n /32 host LOCAL\n`).join("");

describe("inspecting a cluster's hosts", () => {
  const machines = useFakeMachine();
  const spec = c.specOf(c.onHostsSpec());
  let addresses: Record<string, string[]>;
  let answers: Record<string, object>;
  const prepare = (of: ClusterSpec = spec, running?: Deployed): Promise<RemoteInputs> =>
    prepareRemote(of, { onProgress: () => undefined, signal: undefined }, running?.plan, running);
  const masterPort = ({ ports }: RemoteInputs): number | undefined => ports["master-1"]?.listen[0];

  beforeEach(() => {
    addresses = { h1: ["192.0.2.1"], h2: ["192.0.2.2"] };
    answers = {};
    machines.onHost = (host, command) =>
      command.includes("fib_trie")
        ? { stdout: routes(...addresses[host]!) }
        : (Object.entries(answers).find(([part]) => RegExp(part).exec(`${host} ${command}`))?.[1] ?? {});
  });

  it("gives the planner their addresses, and the volumes that they have", async () => {
    machines.engines.h2 = c.objectsOf(plan, "h2");
    const { hosts, callerIp } = await prepare();
    const volumes = plan.volumes.filter(({ host }) => host === "h2").map(({ name }) => name);
    assert.deepEqual(
      hosts.map((host) => [host.name, host.ip, host.volumes]),
      [
        ["h1", "192.0.2.1", []],
        ["h2", "192.0.2.2", volumes],
      ],
    );
    assert.equal(callerIp, "192.0.2.254");
  });

  it("does not take a host whose engine fails for an empty one", async () => {
    machines.withoutEngine = ["h2"];
    await assert.rejects(prepare(), /no Docker engine answers/);
  });

  it("keeps a running node's port, and avoids those of other clusters and processes", async () => {
    answers["^h1 cat /proc/net/tcp"] = { stdout: "0: 00000000:13BA 00000000:0000 0A" };
    machines.engines.h1 = c.objectsOf(plan, "h1");
    assert.equal(masterPort(await prepare()), 5050);
    assert.notEqual(masterPort(await prepare({ ...spec, name: "second" })), 5050);
    machines.engines = {};
    await assert.rejects(prepare(), /port 5050, which master-1 needs, is already in use/);
  });

  it("does not give two clusters that start together the same port", async () => {
    assert.equal(masterPort(await prepare()), 5050);
    assert.notEqual(masterPort(await prepare({ ...spec, name: "second" })), 5050);
  });

  it("refuses one machine under two names", async () => {
    addresses = { h1: ["192.0.2.1", "192.0.2.2"], h2: ["192.0.2.1", "192.0.2.2"] };
    await assert.rejects(
      prepare(),
      /^HostError: [^\n]*its address 192.0.2.2 is also that of [^\n]*\n[^\n]*$/,
    );
    addresses.h2 = ["192.0.2.2"];
    await prepare();
  });

  it("tests the way to a new host, but not to one whose firewall is up already", async () => {
    answers["^h2 bash"] = { stdout: "192.0.2.1:5050\n" };
    await assert.rejects(prepare(), /cannot reach .* on port 5050 \(master-1\)/);
    await prepare(spec, deployed);
    machines.engines.h1 = c.objectsOf(plan, "h1");
    await prepare();
  });

  it("tests exactly the connections that cross from one host to another", async () => {
    const tested: string[] = [];
    const { onHost } = machines;
    machines.onHost = (host, command) => {
      if (command.startsWith("bash")) tested.push(`${host} ${command.replace(/.* bash /s, "")}`);
      return onHost(host, command);
    };
    await prepare();
    assert.deepEqual(tested, ["h1 192.0.2.2:5051", "h2 192.0.2.1:2181 192.0.2.1:5050"]);
  });

  it("takes the first IPv4 address of each name in /etc/hosts", async () => {
    const lines = [
      ...["127.0.0.1 localhost", "127.0.1.1\th1.example h1 # itself", "::1 ip6-localhost"],
      ...["#192.0.2.1 off", "0.0.0.0 ads.example", "  192.0.2.7 artifacts h1", ""],
    ];
    answers["/etc/hosts"] = { stdout: lines.join("\r\n") };
    const { hostsFile } = (await prepare()).hosts[0]!;
    assert.deepEqual(hostsFile, { "h1.example": "127.0.1.1", h1: "127.0.1.1", artifacts: "192.0.2.7" });
  });

  const target = sshTarget({
    hosts: [{ ...sshTarget().hosts[0]!, roles: placements, privateAddress: "192.0.2.1" }],
  });

  it("names a host's own addresses, except loopback, if it lacks the given one", async () => {
    machines.onHost = (_, command) => ({
      stdout: command.includes("fib_trie")
        ? `|-- 10.0.0.0\n /24 link UNICAST\n${routes("10.0.0.11", "127.0.0.1")}`
        : "",
    });
    await assert.rejects(
      prepare({ ...spec, target }),
      /192.0.2.1 is not one of its own addresses \(10.0.0.11\)/,
    );
  });

  for (const [what, socket, isTaken] of [
    ["a TCP server", "0: 0100000A:0035 00000000:0000 0A", true],
    ["a UDP server", "sl local_address drops\n0: 00000000:0035 00000000:0000 07", true],
    ["a connection", "0: 0100000A:0035 0200000A:D431 01", false],
    ["a resolver of ours", "0: 0120FEA9:0035 00000000:0000 0A", false],
    ["systemd's resolver", "0: 3500007F:0035 00000000:0000 0A", false],
  ] as const)
    it(`${isTaken ? "refuses" : "allows"} Mesos-DNS if ${what} has port 53`, async () => {
      answers["cat /proc/net/tcp"] = { stdout: socket };
      const mesosDns = { version: "0.6.0", image: undefined, domain: "mesos", config: {} };
      const outcome = await prepare({ ...spec, mesosDns, target }).then(() => "", String);
      assert.match(outcome, isTaken ? /port 53, which mesos-dns\S* needs, is already in use/ : /^$/);
    });

  describe("with a machine at a new address", () => {
    const objects = c.objectsOf(plan, "h2");
    const identified = async (): Promise<string[]> => {
      const { id, ip } = (await prepare(c.specOf(c.onHostsSpec([1, 3])), deployed)).hosts[1]!;
      return [id ?? ip, ip];
    };
    const moved = ["192.0.2.2", "192.0.2.3"];
    beforeEach(() => {
      addresses.h3 = ["192.0.2.3"];
      machines.engines = { h1: c.objectsOf(plan, "h1"), h3: objects };
    });

    it("takes it for the host whose containers it has, unless the old address still has them too", async () => {
      machines.engines.h2 = c.objectsOf(c.planOf({ id: c.theirId }));
      assert.deepEqual(await identified(), moved);
      machines.engines.h2.push(...objects);
      await assert.rejects(
        identified(),
        /nothing changed in c:\n192.0.2.3 and 192.0.2.2 have the same containers/,
      );
      addresses.h3 = [];
      assert.deepEqual(await identified(), moved);
      addresses.h3 = moved;
      assert.deepEqual(await identified(), ["192.0.2.2", "192.0.2.2"]);
      addresses.h2 = addresses.h3 = ["192.0.2.3"];
      assert.deepEqual(await identified(), moved);
      machines.silent = ["h2"];
      assert.deepEqual(await identified(), moved);
    });

    it("refuses it if it has only the host's volumes, and takes it for a new host if it has nothing", async () => {
      machines.engines.h3 = objects.filter(({ kind }) => kind === "volume");
      await assert.rejects(
        identified(),
        /has volumes of .*\n.*name: h2, address: 192.0.2.3.*\n.*forget-host c root@192.0.2.3:22/,
      );
      machines.engines.h3 = [];
      assert.deepEqual(await identified(), ["192.0.2.3", "192.0.2.3"]);
    });
  });
});
