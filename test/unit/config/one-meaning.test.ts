import assert from "node:assert/strict";
import Ajv2020 from "ajv/dist/2020";
import { parse } from "yaml";
import { fileJsonSchema } from "../../../core/config/files/json-schema";
import { parseAny } from "../../../core/config/files/load";
import {
  assertRefused,
  cluster,
  clusterFile,
  matrix,
  matrixFile,
  stack,
  stackFile,
  type Expected,
} from "./problems";

const MESOS = 'mesos: "1.8.1"';
const MARATHON = `${MESOS}\nmarathon: "1.7.216"`;

describe("lenient parsing of unambiguous values", () => {
  const same: readonly (readonly [typed: string, clean: string, before?: string])[] = [
    ['masters: { count: "3" }', "masters: { count: 3 }"],
    [
      'agents: [{ count: "2" }]\nzookeeper: { count: "3" }',
      "agents: [{ count: 2 }]\nzookeeper: { count: 3 }",
    ],
    ["zookeeper: 3.8", 'zookeeper: "3.8"'],
    ["name: 2024", 'name: "2024"'],
    ["timings: Fast", "timings: fast"],
    ["target: LOCAL", "target: local"],
    ["masters: { image: Apache }", "masters: { image: apache }"],
    [
      'marathon: { version: "1.7.216", image: Simulator, count: "2" }',
      'marathon: { version: "1.7.216", image: simulator, count: 2 }',
    ],
    [
      "agents: [{ attributes: { rack: 1, ssd: true } }]",
      'agents: [{ attributes: { rack: "1", ssd: "true" } }]',
    ],
    ["masters: { env: { GLOG_v: 2 } }", 'masters: { env: { GLOG_v: "2" } }'],
    [
      "agents: [{ mounts: [{ source: /a, target: /b, readOnly: no }] }]",
      "agents: [{ mounts: [{ source: /a, target: /b, readOnly: false }] }]",
    ],
    [
      'target: { kind: SSH, hosts: [192.0.2.10], port: "2222", prepare: "True", firewall: Unmanaged }',
      "target: { kind: ssh, hosts: [192.0.2.10], port: 2222, prepare: true, firewall: unmanaged }",
    ],
    [
      'mesosDns: { version: "0.6.0", config: { ttl: "5", externalon: "false" } }',
      'mesosDns: { version: "0.6.0", config: { ttl: 5, externalon: false } }',
      'mesos: "1.7.3"',
    ],
    [
      'apps: [{ id: /a, cmd: "7", instances: "2", cpus: "0.5", ports: ["0"], requirePorts: "false", env: { mem: "1" } }]',
      'apps: [{ id: /a, cmd: "7", instances: 2, cpus: 0.5, ports: [0], requirePorts: false, env: { mem: "1" } }]',
      MARATHON,
    ],
  ];
  let isValid: (file: unknown) => boolean;
  before(() => (isValid = new Ajv2020({ strict: false }).compile(fileJsonSchema("cluster"))));

  for (const [typed, clean, before = MESOS] of same) {
    it(`accepts \`${typed.replace("\n", ", ")}\``, () => {
      const given = `${before}\n${typed}`;
      const wanted = `${before}\n${clean}`;
      assert.deepEqual(cluster(clusterFile(given)), cluster(clusterFile(wanted)));
      assert.deepEqual(stack(stackFile(given)), stack(stackFile(wanted)));
      assert.ok(isValid(parse(clusterFile(given))));
    });
  }

  it('accepts a file\'s "kind" in any letter case', () => {
    for (const kind of ["matrix", "MATRIX"]) {
      const text = matrixFile(MESOS).replace("Matrix", kind);
      assert.deepEqual(parseAny(text, "matrix.yaml"), { kind: "Matrix", matrix: matrix(matrixFile(MESOS)) });
      assertRefused(cluster, text.replace(`kind: ${kind}`, `kind: «${kind}`), {
        path: "kind",
        kind: "invalid",
        message: /describes a matrix/,
      });
    }
    const text = clusterFile(MESOS).replace("Cluster", "cluster");
    assert.equal(parseAny(text, "cluster.yaml").kind, "Cluster");
    assert.ok(isValid(parse(text)));
  });

  it("also applies to matrix axes and the test section", () => {
    const rest =
      'axes: { masters.count: ["1", "3"] }\ntest: { command: [sleep, 10], env: { CI: true }, framework: "no" }';
    const { cells, test } = matrix(matrixFile(MESOS, rest));
    assert.deepEqual(
      cells.map(({ cluster }) => cluster.masters.count),
      [1, 3],
    );
    assert.deepEqual([test.command, test.env, test.framework], [["sleep", "10"], { CI: "true" }, false]);
  });
});

describe("parsing of ambiguous or invalid values", () => {
  const refused: readonly (readonly [keys: string, expected: Expected])[] = [
    ['masters: { count: «"three" }', { path: "cluster.masters.count", kind: "wrong-type" }],
    [
      'masters: { count: «"7" }',
      { path: "cluster.masters.count", kind: "invalid", message: /^7 masters/, remedy: /./ },
    ],
    [
      "agents: [{ attributes: { rack: «007 } }]",
      { path: "cluster.agents[0].attributes.rack", kind: "wrong-type" },
    ],
    ["name: «Blue", { path: "cluster.name", kind: "invalid", message: /"Blue"/, remedy: /blue/ }],
    [
      "apps: [{ id: /a, cmd: x, env: { V: «1.10 } }]",
      { path: "cluster.apps[0].env.V", kind: "invalid", message: /YAML.*1\.10.*1\.1/, remedy: /"1\.10"/ },
    ],
  ];
  for (const [keys, expected] of refused) {
    it(`rejects \`${keys.replace("«", "")}\``, () => {
      assertRefused(cluster, clusterFile(`${MARATHON}\n${keys}`), expected);
    });
  }
});

describe("role validation in agent resources", () => {
  const file = (resources: string, version = "1.8.1"): string =>
    clusterFile(`mesos: { version: "${version}", image: simulator }\nagents: [{ resources: ${resources} }]`);
  const reserved = (...roles: string[]): string =>
    JSON.stringify([
      {
        name: "cpus",
        type: "SCALAR",
        scalar: { value: 1 },
        reservations: roles.map((role) => ({ type: "STATIC", role })),
      },
    ]);

  it("accepts every role name that Mesos accepts", () => {
    for (const role of ["*", "web", " web ", "eng/web", "ops@example", "büro", "a+b", "..."]) {
      const resources = `cpus(${role}):1;mem:512`;
      assert.equal(cluster(file(`"${resources}"`)).agents[0]?.resources, resources);
    }
    cluster(file(reserved("eng", "eng/web")));
    cluster(file('"cpus(eng/web):1"', "0.26.0"));
  });

  it("rejects a role that would make the agent exit", () => {
    const wrong = (resources: string, message: RegExp, version?: string): void =>
      assertRefused(cluster, file(`«${resources}`, version), {
        path: "cluster.agents[0].resources",
        kind: "invalid",
        message,
      });
    for (const role of ["", "my role", "-web", ".", "..", "/web", "web/", "a//b", "a/*", "a/-b"]) {
      wrong(`"mem:512;cpus(${role}):1"`, /Mesos accepts/);
      wrong(reserved(role), /Mesos accepts/);
    }
    wrong(`'[{"name":"cpus","type":"SCALAR","scalar":{"value":1},"role":"-web"}]'`, /"-web".*role/);
    wrong('"cpus(eng/web):1"', /1\.2\.0.*1\.3\.0/, "1.2.0");
    wrong(reserved("*"), /reserved.*"\*"/);
    wrong(reserved("eng", "ops"), /"ops".*refine.*"eng"/);
  });
});
