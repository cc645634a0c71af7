import assert from "node:assert/strict";
import { cluster, clusterFile, stack, stackFile } from "./problems";

const MESOS = 'mesos: "1.11.0"';

const NO_SERVICES = {
  marathon: undefined,
  mesosDns: undefined,
  loadBalancer: undefined,
  apps: [],
  appsTimeout: 300,
};

describe("cluster config", () => {
  it("defaults to a minimal cluster if only a Mesos version is given", () => {
    assert.deepEqual(cluster(clusterFile(MESOS), "Small Cluster"), {
      name: "small-cluster",
      target: { kind: "local" },
      registry: undefined,
      zookeeper: { count: 1, version: undefined, image: undefined },
      masters: {
        count: 1,
        version: "1.11.0",
        commit: undefined,
        image: { kind: "apache" },
        flags: {},
        env: {},
      },
      agents: [
        {
          count: 1,
          version: "1.11.0",
          commit: undefined,
          image: { kind: "apache" },
          resources: undefined,
          attributes: {},
          flags: {},
          env: {},
        },
      ],
      ...NO_SERVICES,
      flags: {},
      timings: "default",
      allow: [],
      confirm: [],
      readyTimeout: 120,
      ttl: undefined,
    });
  });

  it("keeps every value that the user sets", () => {
    const spec = cluster(
      clusterFile(
        [
          "name: mine",
          "target: { kind: local }",
          "mesos: { version: 1.9.0, image: redjack }",
          "zookeeper: { count: 3, version: 3.9.5 }",
          'masters: { count: 5, version: 1.11.0, image: mesosphere, env: { A: "1" } }',
          "agents:",
          "  - count: 2",
          "  - count: 4",
          "    version: 1.8.0-rc3",
          "    image: mesos",
          '    resources: "cpus:1;mem:512"',
          "    attributes: { rack: a }",
          "    env: { B: two }",
          "timings: fast",
          "allow: [agent-newer-than-master]",
          "confirm: [tasks-lost]",
          "readyTimeout: 1m30s",
          "ttl: 8h",
        ].join("\n"),
      ),
    );
    assert.deepEqual(spec, {
      name: "mine",
      target: { kind: "local" },
      registry: undefined,
      zookeeper: { count: 3, version: "3.9.5", image: undefined },
      masters: {
        count: 5,
        version: "1.11.0",
        commit: undefined,
        image: { kind: "mesosphere" },
        flags: {},
        env: { A: "1" },
      },
      agents: [
        {
          count: 2,
          version: "1.9.0",
          commit: undefined,
          image: { kind: "redjack" },
          resources: undefined,
          attributes: {},
          flags: {},
          env: {},
        },
        {
          count: 4,
          version: "1.8.0-rc3",
          commit: undefined,
          image: { kind: "mesos" },
          resources: "cpus:1;mem:512",
          attributes: { rack: "a" },
          flags: {},
          env: { B: "two" },
        },
      ],
      ...NO_SERVICES,
      flags: {},
      timings: "fast",
      allow: ["agent-newer-than-master"],
      confirm: ["tasks-lost"],
      readyTimeout: 90,
      ttl: 8 * 3600,
    });
  });

  it("produces the same cluster whether it comes from a file or a Pulumi stack config", () => {
    const keys = `${MESOS}\nzookeeper: "3.8"\nagents: [{ count: 2, resources: "cpus:1" }]\nname: same`;
    assert.deepEqual(cluster(clusterFile(keys)), stack(stackFile(keys)));
  });

  it("lets an SSH host inherit missing settings from the target", () => {
    const hosts = "[10.0.0.1, { address: b.example.org, port: 2222, roles: [agent] }]";
    const { target } = cluster(clusterFile(`${MESOS}\ntarget: { kind: ssh, user: jane, hosts: ${hosts} }`));
    assert.ok(target.kind === "ssh");
    const login = { port: 22, user: "jane", identity: undefined, hostKey: undefined, knownHosts: undefined };
    assert.deepEqual(target.hosts[0]?.login, { ...login, address: "10.0.0.1" });
    assert.equal(target.hosts[0].roles.length, 6);
    assert.deepEqual(target.hosts[1]?.login, { ...login, address: "b.example.org", port: 2222 });
    assert.deepEqual([target.hosts[1].name, target.hosts[1].roles], ["h2", ["agent"]]);
  });

  it("reads user@host:port, and leaves what the file omits to the ssh configuration", () => {
    const hosts = "[jane@a:2200, b:2200, { address: ann@c }, d]";
    const { target } = cluster(clusterFile(`${MESOS}\ntarget: { kind: ssh, hosts: ${hosts} }`));
    assert.ok(target.kind === "ssh");
    assert.deepEqual(
      target.hosts.map(({ login, omitted }) => [login.user, login.address, login.port, omitted]),
      [
        ["jane", "a", 2200, undefined],
        ["root", "b", 2200, ["user"]],
        ["ann", "c", 22, ["port"]],
        ["root", "d", 22, ["port", "user"]],
      ],
    );
  });

  it("does not need a cluster-wide version if every role sets its own", () => {
    const spec = cluster(clusterFile("masters: { version: 1.11.0 }\nagents: [{ version: 1.10.0 }]"));
    assert.equal(spec.masters.version, "1.11.0");
    assert.equal(spec.agents[0]?.version, "1.10.0");
  });

  it("substitutes each role's version into a custom image's tag", () => {
    const image = '{ custom: { repository: "localhost:5000/my/mesos", tag: "v{version}-deb" } }';
    const spec = cluster(
      clusterFile(`mesos: { version: 1.9.0, image: ${image} }\nagents: [{ version: 1.8.0-rc3 }]`),
    );
    const repository = "localhost:5000/my/mesos";
    assert.deepEqual(spec.masters.image, { kind: "custom", repository, tag: "v1.9.0-deb" });
    assert.deepEqual(spec.agents[0]?.image, { kind: "custom", repository, tag: "v1.8.0-rc3-deb" });
  });

  it("records where a secret comes from without reading the secret", () => {
    const env = "{ MESOS_CREDENTIALS: { secret: { env: HOME } }, MESOS_ACLS: { secret: { file: pw.txt } } }";
    const spec = cluster(clusterFile(`${MESOS}\nmasters: { env: ${env} }`));
    assert.deepEqual(spec.masters.env, {
      MESOS_CREDENTIALS: { secret: { env: "HOME" } },
      MESOS_ACLS: { secret: { file: "pw.txt" } },
    });
  });

  it("expands YAML aliases", () => {
    const spec = cluster(
      clusterFile(`${MESOS}\nagents:\n  - &group { count: 2, attributes: { rack: a } }\n  - *group`),
    );
    assert.equal(spec.agents.length, 2);
    assert.deepEqual(spec.agents[1], spec.agents[0]);
  });

  it("accepts environment variables named after members of Object.prototype", () => {
    const spec = cluster(clusterFile(`${MESOS}\nmasters: { env: { constructor: a, toString: b } }`));
    assert.deepEqual(Object.entries(spec.masters.env), [
      ["constructor", "a"],
      ["toString", "b"],
    ]);
  });

  it("prefers a name given in the file to the default name", () => {
    assert.equal(cluster(`name: outer\n${clusterFile(MESOS)}`, "x").name, "outer");
    assert.equal(cluster(clusterFile(`name: inner\n${MESOS}`), "x").name, "inner");
  });

  it("accepts attributes and resources in every format that the agent's flags accept", () => {
    const list = [
      { name: "disk", type: "SCALAR", scalar: { value: 2048 }, disk: { source: { type: "PATH" } } },
    ];
    const { agents } = cluster(
      clusterFile(
        [
          MESOS,
          "agents:",
          '  - { attributes: "rack:a; zone:eu-1;", resources: "cpus:1" }',
          `  - { resources: ${JSON.stringify(list)} }`,
          `  - { resources: '${JSON.stringify(list)}' }`,
        ].join("\n"),
      ),
    );
    assert.deepEqual(agents[0]?.attributes, { rack: "a", zone: "eu-1" });
    assert.equal(agents[1]?.resources, JSON.stringify(list));
    assert.equal(agents[2]?.resources, JSON.stringify(list));
  });

  it('accepts versions with a leading "v", as in git tags', () => {
    const spec = cluster(
      clusterFile(
        "mesos: { version: v1.7.3 }\nmarathon: v1.7.216\nmesosDns: v0.5.2\nagents: [{ version: v1.7.1 }]",
      ),
    );
    assert.deepEqual(
      [spec.masters.version, spec.marathon?.version, spec.mesosDns?.version, spec.agents[0]?.version],
      ["1.7.3", "1.7.216", "0.5.2", "1.7.1"],
    );
  });
});
