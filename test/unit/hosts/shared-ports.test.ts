import assert from "node:assert/strict";
import { servicePortProblem } from "../../../core/change/app-ports";
import type { ClusterSpec } from "../../../core/model/spec/spec";
import { prepareRemote } from "../../../core/hosts/prepare";
import { planCluster } from "../../../core/plan/cluster";
import { portRangeText } from "../../../core/model/spec/port-ranges";
import { claimingNodes, portsOfExisting, portsTakenBy } from "../../../core/placement/port-claims";
import type { RemoteInputs } from "../../../core/model/inputs";
import { LABEL } from "../../../core/model/labels";
import { portsFrom } from "../../../core/placement/ports";
import { unresolvedInputs } from "../../../core/plan/sample-inputs";
import { containersOf, onHosts, useSharedHosts, withBalancer, writtenRange } from "./shared-hosts";

const ownRange = "{ local_port_min: 25000, local_port_max: 25099 }";

describe("the ports that a node takes on its host", () => {
  const json = "[{ name: cpus, type: SCALAR, scalar: { value: 1 } }]";
  const rows: readonly [what: string, settings: string, key: string, ports: string][] = [
    ["an agent's range of our choice", "", "agent-1", "5051 31000-31099"],
    ["written ranges", 'agents: [{ resources: "ports:[80-80,4000-4099]" }]', "agent-1", "5051 80 4000-4099"],
    [
      "Mesos' default for resources in JSON",
      `agents: [{ resources: ${json} }]`,
      "agent-1",
      "5051 31000-32000",
    ],
    [
      "a range of our choice beside a written one",
      'agents: [{ resources: "cpus:1" }, { resources: "ports:[31050-31150]" }]',
      "agent-1",
      "5051 31200-31299",
    ],
    ["Marathon's service ports", withBalancer(), "load-balancer", "9091 80 9090 10000-20000"],
    [
      "a range in Marathon's flags",
      withBalancer({ flags: ownRange }),
      "load-balancer",
      "9091 80 9090 25000-25099",
    ],
    [
      "the ports of marathon-lb",
      withBalancer({ image: "marathon-lb" }),
      "load-balancer",
      "9090 80 10000-20000",
    ],
  ];
  for (const [what, settings, key, ports] of rows) {
    it(`include ${what}, both in its plan and for its neighbours`, () => {
      const spec = onHosts("c", 1, settings);
      const inputs = unresolvedInputs(spec);
      const node = claimingNodes(spec, inputs.remote!).find((one) => one.key === key)!;
      assert.equal(portsTakenBy(node, inputs.remote!.ports[key]).map(portRangeText).join(" "), ports);

      const existing = planCluster(spec, inputs).containers.map((one) => ({
        ...one,
        ports: portsFrom(one.labels[LABEL.ports]!)!,
      }));
      const marathon = existing.find(({ role }) => role === "marathon");
      const own = existing.find((one) => one.key === key)!;
      assert.equal(portsOfExisting(own, marathon).map(portRangeText).join(" "), ports);
    });
  }
});

describe("a cluster on a host that has another", () => {
  const machines = useSharedHosts();
  let said: string[];
  const prepare = (spec: ClusterSpec, options = {}): Promise<RemoteInputs> =>
    prepareRemote(spec, { onProgress: (line) => said.push(line), signal: undefined, ...options });
  const running = (settings: string): void =>
    void (machines.engines.h1 = containersOf(onHosts("old", 1, settings)));
  const problems = (): string[] => said.map((line) => line.split("\n")[0]!);
  beforeEach(() => (said = []));

  it("gets a range outside of the one that the other has written", async () => {
    running('agents: [{ resources: "ports:[31150-31160,31000-31099]" }]');
    const { ports } = await prepare(onHosts("c", 1));
    assert.deepEqual([ports["agent-1"]?.tasks, said], [[31_200, 31_299], []]);
  });

  it("is warned of a written range that the other offers too", async () => {
    running("");
    await prepare(onHosts("c", 1, writtenRange));
    assert.deepEqual(problems(), ["warning: old holds ports 31000-31099 on h1, which agent-1 needs"]);
  });

  it("is not warned of the range that the other has only in its label", async () => {
    running('agents: [{ resources: "ports:[4000-4099]" }]');
    await prepare(onHosts("c", 1, writtenRange));
    assert.deepEqual(said, []);
  });

  it("is warned of Marathon's service ports, unless it has a range of its own", async () => {
    running(withBalancer());
    await prepare(onHosts("c", 1, withBalancer({ flags: ownRange })));
    assert.equal(said.length, 0);
    await prepare(onHosts("c", 1, withBalancer()));
    assert.match(said.join(), /^warning: old holds ports 10000-20000 on h1, .*\n.*local_port_min/);
  });

  it("is warned of an app's service port on which the other's load balancer listens", async () => {
    running(withBalancer({ port: 60_001 }));
    machines.listening.h1 = [60_001];
    await prepare(onHosts("c", 1, withBalancer({ port: 60_001, flags: ownRange })));
    assert.match(said.join(), /^warning: old holds port 60001 on h1, .*\n.*another service port$/);
  });

  it("is not warned of its own service port", async () => {
    const spec = onHosts("c", 1, withBalancer({ port: 60_001 }));
    machines.listening.h1 = [60_001];
    await prepare(spec);
    assert.deepEqual(problems(), [
      "warning: another program holds port 60001 on h1, which load-balancer needs",
    ]);
    machines.engines.h1 = containersOf(spec);
    await prepare(spec);
    assert.equal(said.length, 1);
  });

  it("is refused if its load balancer cannot leave a port on which the other listens", async () => {
    running(withBalancer());
    machines.listening.h1 = [80];
    await assert.rejects(
      prepare(onHosts("c", 1, withBalancer({ image: "marathon-lb" }))),
      /port 80, which load-balancer needs, is already in use by old\n/,
    );
  });

  it("sees the ranges of one that is only planned, but not of one that is only previewed", async () => {
    await prepare(onHosts("shown", 1, writtenRange), { reportOnly: true });
    await prepare(onHosts("first", 1, 'agents: [{ resources: "ports:[31090-31110]" }]'));
    await assert.rejects(
      prepare(onHosts("c", 1, writtenRange), { refusesHeldPorts: true }),
      /: first holds ports 31090-31099 on h1, which agent-1 needs$/,
    );
    // The refused cluster has reserved nothing.
    await prepare(onHosts("next", 1, 'agents: [{ resources: "ports:[31000-31050]" }]'));
    assert.deepEqual(said, []);
  });
});

describe("the service ports that a load balancer could not bind", () => {
  const machines = useSharedHosts();

  it("count only for the ports that the file's apps have now", async () => {
    const inUse = (app: string, port: number) => ({ app, why: `port ${port} is in use on this machine` });
    const refused = [inUse("/named", 81), inUse("/moved", 82), inUse("/any", 10_000), inUse("/by-hand", 83)];
    const wanted = Object.entries({ "/named": 81, "/moved": 84, "/any": 0, "/bad": 85 });
    const status = { services: [], refused: [...refused, { app: "/bad", why: "label HAPROXY_0_MODE: no" }] };
    const apps = wanted.map(([id, port]) => ({
      definition: { id, labels: { HAPROXY_GROUP: "external" }, portDefinitions: [{ port }] },
    }));
    const spec = { ...onHosts("c", 1, withBalancer()), apps };
    const plan = planCluster(spec, unresolvedInputs(spec));
    await machines.serve(
      plan.readiness.nodes.find(({ role }) => role === "load-balancer")!,
      () => status,
    );
    const options = { onProgress: () => undefined, signal: new AbortController().signal, timeoutSeconds: 0 };
    assert.match(
      (await servicePortProblem(plan, options))!,
      /bind port 81 for \/named, port 10000 for \/any, which/,
    );
  });

  it("do not count if they become free by its next sync", async () => {
    const spec = onHosts("c", 1, withBalancer({ port: 81 }));
    const plan = planCluster(spec, unresolvedInputs(spec));
    const statuses = [
      { services: [{ app: "/other", port: 81 }], refused: [{ app: "/bad", why: "no" }] },
      { services: [], refused: [{ app: "/web", why: "port 81 is in use" }] },
      { services: [{ app: "/web", port: 81 }], refused: [] },
    ];
    await machines.serve(
      plan.readiness.nodes.find(({ role }) => role === "load-balancer")!,
      () => statuses.shift(),
    );
    const options = { onProgress: () => undefined, signal: new AbortController().signal };
    assert.deepEqual([await servicePortProblem(plan, options), statuses], [undefined, []]);
  });
});
