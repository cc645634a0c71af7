import assert from "node:assert/strict";
import { mkdirSync } from "node:fs";
import { runMatrix } from "../../../automation/library/automation";
import { chooseCells } from "../../../automation/runs/selection/selection";
import { similarFileRemedy, similarPath } from "../../../core/config/files/similar-files";
import { parseGivenConfig } from "../../../core/config/stack/program-config";
import { outdentedSettings } from "../../../core/config/stack/stack-keys";
import { Scratch } from "../../helpers/harness";
import { cluster, clusterFile, KEY, matrix, matrixFile, refusals, stack } from "../config/problems";

const MESOS = 'mesos: "1.11.0"';
const AXES = 'axes: { mesos: ["1.4.3", "1.11.0"] }';
const TEST = "test: { command: [a] }";

const remedies = (read: () => unknown): string[] => [...new Set(refusals(read).map(({ cure }) => cure))];

describe("the only remedy for a cluster's mistake keeps the user's value", () => {
  it("for a version and an image that belong below mesos", () =>
    assert.deepEqual(
      remedies(() => cluster(clusterFile("version: 1.10.0\nimage: apache"))),
      ['remove it, and write mesos: { version: "1.10.0", image: apache }'],
    ));

  it("for a version that has lost its zero on the way", () =>
    assert.match(
      remedies(() => cluster(clusterFile('mesos: "1.1"'))).join(),
      /^write "1\.10\.0" for 1\.10, /,
    ));

  const app = (fields: string): string => `marathon: "1.8.244"\napps: [{ id: /a, ${fields} }]`;

  for (const [keys, remedy] of [
    ["workers: 3", "write agents: [{ count: 3 }] instead"],
    ["masters: [{ replicas: 3 }]", "write masters: { count: 3 }"],
    ["masters: {count:3}", "put a space after the colon: count: 3"],
    ["masters:\ncount: 3", "remove it, and write masters: { count: 3 }"],
    ["agents: { a: { count: 1 }, b: { count: 5 } }", "write agents: [{ count: 1 }, { count: 5 }]"],
    ["agents: [{ cpu: 2, memory: 1G }]", 'remove it, and write resources: "cpus:2;mem:1024"'],
    ["agents: [{ resources: { cpus: 500m, mem: 64 } }]", 'write resources: "cpus:0.5;mem:64"'],
    ['agents: [{ resources: "cpu:2;memory:1G" }]', 'write "cpus:2;mem:1024"'],
    ['agents: [{ volumes: ["/a:/b"] }]', "write mounts: [{ source: /a, target: /b }] instead"],
    ["agents: [{ gc_delay: 1days }]", 'it is a flag of Mesos: write flags: { gc_delay: "1days" } instead'],
    ["agents: [{ java: openjdk-11 }]", "write java: 11"],
    ['flags: ["--quiet", "--log_dir=/a"]', "write flags: { quiet: true, log_dir: /a }"],
    ["image: apache", 'remove it, and write mesos: { version: "1.11.0", image: apache }'],
    ["hosts: [a, b]", "remove it, and write target: { kind: ssh, hosts: [a, b] }"],
    ["target: { type: ssh, hosts: [a] }", "did you mean kind?"],
    ["ready_timeout: 5min", 'write readyTimeout: "5m" instead'],
    ["agents: [{ resources: [cpus: 2, mem: 64] }]", 'write resources: "cpus:2;mem:64"'],
    ["readyTimeout: 2.5m", "write 2m30s"],
    ["marathon: { image: simulator }", 'add version: "1.8.244" below marathon:'],
    ["timeout: 5m", "did you mean readyTimeout?"],
    ["security: { tls: true }", "move tls up one level, next to security, and remove it"],
    ["containers: [{ name: db, image: redis }]", "write containers: { db: { image: redis } }"],
    ["marathon: simulator", 'write { version: "1.8.244", image: simulator }'],
    ["numAgents: 2", "remove it, and write agents: [{ count: 2 }]"],
    ["mesosImage: apache", 'remove it, and write mesos: { version: "1.11.0", image: apache }'],
    ["ssh: { hosts: [a] }", "remove it, and write target: { kind: ssh, hosts: [a] }"],
    ["auth: { user: a }", "write authentication: true instead"],
    ["ha: true", "remove it, and write masters: { count: 3 }"],
    ["frameworks: [marathon]", 'remove it, and write marathon: "1.8.244"'],
    [
      "masters: { port: 5050 }",
      "remove it: each cluster gets free ports, unless you pass --fixed-ports to up",
    ],
    ['agents: [{ flags: "--no-strict" }]', "write flags: { strict: false }"],
    ["masters: { version: mesos-1.8.1 }", 'write "1.8.1"'],
    ["readyTimeout: 30000", "write 30s if you meant milliseconds"],
    ["target: ssh://me@a", "write { kind: ssh, hosts: [me@a] }, or local for this machine"],
    ["agents: { count: 2, cpus: 2 }", 'write agents: [{ count: 2, resources: "cpus:2" }]'],
    ["cpus: 2\nmemory: 1G", 'remove it, and write agents: [{ resources: "cpus:2;mem:1024" }]'],
    [
      "nodes: { masters: 1, agents: 2 }",
      "remove it, and write masters: { count: 1 } and agents: [{ count: 2 }]",
    ],
    ["agents: [{ packages: [curl] }]", 'write install: "apt-get update && apt-get install -y curl" instead'],
    ["masters: { simulator: true }", "write image: simulator instead"],
    ['masters: { image: "apache:1.11.0" }', "write apache"],
    [
      "target: { kind: gcp, zone: us-east1-b }",
      "remove it, and write region: us-east1 and zones: [us-east1-b]",
    ],
    ["target: { kind: gcp, zones: [us-east1-b] }", "add region: us-east1"],
    [
      "zookeeper: 3.6.4\n  count: 3",
      "move the value to a line of its own below zookeeper:, as version: 3.6.4",
    ],
    [app("command: x"), "rename command to cmd"],
    [app("cmd: x, mem: 1G"), "write mem: 1024"],
  ] as const)
    it(JSON.stringify(keys), () =>
      assert.deepEqual(
        remedies(() => cluster(clusterFile(`${MESOS}\n${keys}`))),
        [remedy],
      ),
    );

  it("except for what may be secret", () => {
    const keys = "agents: { env: [A=hunter2] }\nregistry: [{ address: a.b, username: c, password: hunter2 }]";
    assert.doesNotMatch(remedies(() => cluster(clusterFile(`${MESOS}\n${keys}`))).join(), /hunter2/);
  });
});

describe("the only remedy for a matrix's mistake keeps the user's value", () => {
  const read = (rest: string): ReturnType<typeof matrix> => matrix(matrixFile("timings: fast", rest));

  for (const [rest, remedy] of [
    [`versions: ["1.9.0"]\n${TEST}`, 'write axes: { mesos: ["1.9.0"] } instead'],
    [`axes: { mesos: 1.4.3..1.9.0 }\n${TEST}`, 'write mesos: ">=1.4.3 <=1.9.0 latest-patch"'],
    [`axes: { mesos: ["1.9.0"], masters: [1, 3] }\n${TEST}`, "did you mean masters.count?"],
    [`${AXES}\ntest: { run: make check }`, "write command: [make, check] instead"],
    [`${AXES}\ntest: { command: [a], junit: { path: a.xml } }`, "write junit: a.xml"],
    [`axes:\n  mesos: >=1.8\n${TEST}`, 'write ">=1.8"'],
    [`axes: { mesos: ^1.8.0 }\n${TEST}`, 'write mesos: ">=1.8.0 latest-patch"'],
    [
      `${AXES}\ntest: { command: [a], env: ["A=\${MESOS_MATRIX_ZK}"] }`,
      'write env: { A: "${MESOS_MATRIX_ZK}" }',
    ],
    [`${AXES}\ncommand: [a]`, "it belongs to test"],
    [`${AXES}\ntest: { command: [a], retries: 2 }`, "remove it, and pass --retry 2 to run"],
    [`${AXES}\ntest: { command: [a], args: [b] }`, "remove it, and write command: [a, b]"],
    [`${AXES}\n${TEST}\nrunOn: [a, b]`, "write runOn: { kind: ssh, hosts: [a, b] }"],
    [`${AXES}\n${TEST}\nexclude: { mesos: ["1.4.3"] }`, 'write exclude: [{ mesos: "1.4.3" }]'],
  ] as const)
    it(JSON.stringify(rest), () =>
      assert.deepEqual(
        remedies(() => read(rest)),
        [remedy],
      ),
    );

  it("or is not needed, if the value has one meaning", () =>
    assert.equal(
      read(`${AXES}\ntest: { command: [a], junit: "\${MESOS_MATRIX_OUT}/a.xml" }`).test.junit,
      "a.xml",
    ));

  it("if the versions are under the cluster", () => {
    const remedy = (mesos: string): string => remedies(() => matrix(matrixFile(mesos, TEST))).join();
    assert.equal(remedy('mesos: "1.8.1"'), 'add axes: { mesos: ["1.8.1"] }');
    assert.match(
      remedy('mesos: { versions: ["1.8.1", "1.9.0"] }'),
      /write axes: \{ mesos: \["1\.8\.1", "1\.9\.0"\] \}/,
    );
  });

  it("in a filter", () =>
    assert.throws(
      () => chooseCells(read(`${AXES}\n${TEST}`), { only: ["mesos=1.4,1.11"] }),
      /write --only mesos=1\.4\.3 --only mesos=1\.11\.0/,
    ));

  it("in a warning about what would be ignored", () => {
    const text = matrixFile("mesos: apache", `${AXES}\ntest: { command: [a, "\${{ matrix.mesos }}"] }`);
    assert.match(
      matrix(text).notes?.join() ?? "",
      /write mesos: \{ image: apache \}.*MESOS_MATRIX_MESOS_VERSION/s,
    );
  });

  it("in a warning", () => {
    const { notes = [] } = read(`${AXES}\ntest: { command: [npm ci, npm test], env: { A: $TOKEN } }`);
    assert.match(notes.join(), /\["sh", "-c", "npm ci && npm test"\].*\{ secret: \{ env: TOKEN \} \}/s);
  });
});

describe("the remedy for a script's option keeps the user's value", () => {
  for (const [options, remedy] of [
    [{ parallel: 2 }, "did you mean concurrency?"],
    [{ parallel: true }, 'write concurrency: "auto" instead'],
    [{ outputDir: "a" }, "did you mean out?"],
    [{ versions: ["1.4.3"] }, 'write select: { only: ["mesos=1.4.3"] } instead'],
    [{ select: { mesos: "1.4.3" } }, 'write only: ["mesos=1.4.3"] instead'],
    [{ timeout: 60_000 }, 'move it below test in the matrix, as timeout: "60s"'],
    [{ keep: true }, 'pass "always"'],
    [{ verbose: true }, 'write reporter: "verbose" instead'],
    [{ only: "mesos=1.4.3" }, 'write select: { only: ["mesos=1.4.3"] } instead'],
  ] as const)
    it(JSON.stringify(options), () =>
      assert.rejects(
        runMatrix({ axes: { mesos: ["1.11.0"] }, test: { command: ["a"] } }, options as object),
        (error: Error) => error.message.includes(remedy),
      ),
    );
});

describe("a wrong path", () => {
  it("is corrected with its folder and extension", () => {
    using scratch = new Scratch();
    const file = scratch.file("nightly.yaml", "");
    assert.equal(similarFileRemedy(file.replace(".yaml", "")), `did you mean ${file}?`);
  });

  it("is not corrected to a folder with a similar name", () => {
    using scratch = new Scratch();
    mkdirSync(`${scratch.path}/tests`);
    assert.equal(similarPath(`${scratch.path}/test.js`), undefined);
  });
});

describe("the remedy for a matrix file that is used as a cluster file", () => {
  it("suggests a version from the matrix's axis", () =>
    assert.match(
      remedies(() => cluster(matrixFile("timings: fast", `axes: { mesos: ["1.4.3"] }\n${TEST}`))).join(),
      /kind: Cluster, set cluster\.mesos\.version to "1\.4\.3", and remove axes/,
    ));
});

describe("a cluster in the namespace of the user's project", () => {
  it("is recognised in the config that Pulumi passes to a program", () => {
    const given = { key: KEY, values: { "shop:cluster": '{"mesos":"1.8.1"}' }, hasSecrets: false };
    assert.match(refusals(() => parseGivenConfig(given, "dev"))[0]?.path ?? "", /shop:cluster/);
  });
});

describe("a setting next to a stack's cluster", () => {
  it("gets a warning, unless it has a project's namespace", () => {
    const config = { [KEY]: {}, masters: { count: 3 }, "shop:agents": 2 };
    assert.deepEqual(
      outdentedSettings({ config }, KEY).map((text) => text.split(" ")[0]),
      ["masters"],
    );
  });
});

describe("the remedy for a stack's config keeps the user's version", () => {
  it("if it was set without --path", () =>
    assert.match(
      remedies(() => stack(`config:\n  ${KEY}.mesos.version: 1.8.1\n`)).join(),
      /pulumi config set --path mesos-matrix:cluster\.mesos\.version 1\.8\.1 && pulumi config rm \S+$/,
    ));

  it("if it has a key of its own", () =>
    assert.match(remedies(() => stack("config:\n  shop:mesosVersion: 1.8.1\n")).join(), /mesos: "1\.8\.1"/));
});

describe("a remedy", () => {
  for (const keys of [
    `agents: [{ flags: { docker_config: '{"auths":{"r":{"auth":"S3CRET"}}}' } }]\nagentCount: 2`,
    'agents: [{ install: "curl -u S3CRET a" }]\ncpus: 2',
  ])
    it(`does not repeat the free text of other settings in ${JSON.stringify(keys)}`, () => {
      const [remedy] = remedies(() => cluster(clusterFile(`${MESOS}\n${keys}`)));
      assert.match(remedy!, /^remove it, and write agents: .*: \.\.\..*2/);
      assert.doesNotMatch(remedy!, /S3CRET/);
    });

  it("does not replace an encrypted value with a plain one", () =>
    assert.doesNotMatch(
      remedies(() => stack("config:\n  mesos-matrix:registry.password: { secure: v1:a:b }\n")).join(),
      /config (?:rm|set)/,
    ));

  for (const [keys, remedy] of [
    ["auth: none", /^remove it: that is the default$/],
    ["nam: marathon", /^did you mean name\?$/],
    ['ports: "[31000-32000]"', /resources: "?ports:\[31000-32000\]/],
  ] as const)
    it(`does not contradict ${keys}`, () =>
      assert.match(remedies(() => cluster(clusterFile(`${MESOS}\n${keys}`))).join(), remedy));

  it("has the scheme for a guessed variable with a URL", () => {
    const text = matrixFile(
      MESOS,
      `${AXES}\ntest: { command: [a], env: { M: "\${MESOS_MATRIX_MASTER_URL}" } }`,
    );
    assert.deepEqual(
      remedies(() => matrix(text)),
      ["write http://${MESOS_MATRIX_MASTER}"],
    );
  });

  it("is not given for another program's own placeholder", () => {
    const text = matrixFile(MESOS, `${AXES}\ntest: { command: [mvn, "-Dv=\${version}", "{{master}}"] }`);
    assert.deepEqual(matrix(text).notes ?? [], []);
  });

  it("is found for an unknown option that is no data", () =>
    assert.rejects(
      runMatrix({ axes: { mesos: ["1.11.0"] }, test: { command: ["a"] } }, { onTimeout: () => 0 } as object),
      { name: "ConfigError" },
    ));

  // If each key's remedy looked at all the other keys, this test would time out.
  it("is found for each of 400 unknown keys", () => {
    const keys = Array.from({ length: 400 }, (_, i) => `qqq${i}: 1`).join("\n");
    assert.throws(() => cluster(clusterFile(`${MESOS}\n${keys}`)), { name: "ConfigError" });
  });
});
