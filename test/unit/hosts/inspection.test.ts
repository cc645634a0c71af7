import assert from "node:assert/strict";
import type { ClusterSpec } from "../../../core/model/spec/spec";
import { identifyHosts } from "../../../core/hosts/new-addresses";
import { prepareRemote } from "../../../core/hosts/prepare";
import type { Deployed } from "../../../core/model/cluster-change";
import { sshHostsOf } from "../../../core/model/host-moves";
import type { SeenHost } from "../../../core/hosts/recognition";
import type { RemoteInputs } from "../../../core/model/inputs";
import { useFakeMachine } from "../fake/machine";
import * as c from "../state/fixtures";
import { hostsWithResources } from "../../../core/pulumi/state";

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

  it("keeps the id of a host whose containers are at a new address", async () => {
    addresses.h3 = ["192.0.2.3"];
    machines.silent = ["h2"];
    machines.engines = { h1: c.objectsOf(plan, "h1"), h3: c.objectsOf(plan, "h2") };
    const { hosts } = await prepare(c.specOf(c.onHostsSpec([1, 3])), deployed);
    assert.deepEqual(
      hosts.map(({ id, ip }) => [id ?? ip, ip]),
      [
        ["192.0.2.1", "192.0.2.1"],
        ["192.0.2.2", "192.0.2.3"],
      ],
    );
  });
});

describe("a machine at a new address", () => {
  const machines = useFakeMachine();
  const [, h2] = sshHostsOf(plan);
  const objects = c.objectsOf(plan, "h2");
  const seen: SeenHost = {
    ip: "192.0.2.3",
    login: { ...h2!.login, address: "192.0.2.3" },
    addresses: ["192.0.2.3"],
    containerIds: objects.filter(({ kind }) => kind === "container").map(({ id }) => id),
  };
  const identified = async (change: Partial<SeenHost> = {}): Promise<unknown> =>
    (await identifyHosts("c", [{ ...seen, ...change }], deployed))[0];
  const moved = { id: "192.0.2.2", ip: "192.0.2.3" };

  it("is the host whose containers it has, unless the old address still has them too", async () => {
    machines.onHost = () => ({ stdout: routes("192.0.2.2") });
    machines.engines.h2 = c.objectsOf(c.planOf({ id: c.theirId }));
    assert.deepEqual(await identified(), moved);
    machines.engines.h2.push(...objects);
    await assert.rejects(
      identified(),
      /nothing changed in c:\n192.0.2.3 and 192.0.2.2 have the same containers/,
    );
    assert.deepEqual(await identified({ addresses: [] }), moved);
    assert.deepEqual(await identified({ addresses: ["192.0.2.2", "192.0.2.3"] }), {
      ...moved,
      ip: "192.0.2.2",
    });
    machines.onHost = () => ({ stdout: routes("192.0.2.3") });
    assert.deepEqual(await identified(), moved);
    machines.silent = ["h2"];
    assert.deepEqual(await identified(), moved);
  });

  it("is refused if it has only the host's volumes, and is a new host if it has nothing", async () => {
    const volumes = objects.filter(({ kind }) => kind === "volume").map(({ name }) => name);
    await assert.rejects(
      identified({ containerIds: [], volumes }),
      /has volumes of .*\n.*name: h2, address: 192.0.2.3.*\n.*forget-host c root@192.0.2.3:22/,
    );
    assert.equal(await identified({ containerIds: [] }), undefined);
    assert.deepEqual(await identifyHosts("c", [seen], undefined), [undefined]);
  });
});
