import assert from "node:assert/strict";
import { locatorFor } from "../../../core/config/files/files-beside";
import { withMountedPaths } from "../../../core/config/files/mounted-paths";
import type { ContainerSpec } from "../../../core/model/spec/spec";
import {
  refusalOf,
  assertRefused,
  cluster,
  clusterFile,
  matrix,
  matrixFile,
  refusals,
  stack,
  stackFile,
  type Expected,
} from "./problems";
import { buildNotes } from "../../../core/change/notes";
import { containerImage } from "../../../core/images/sources/container-image";

const keys = (containers: string): string =>
  `mesos: "1.11.0"\ncontainers:\n  ${containers.replaceAll("\n", "\n  ")}`;
const file = (containers: string): string => clusterFile(keys(containers));
const specOf = (settings: string): ContainerSpec =>
  cluster(file(`db: { ${settings} }\nother: { image: b }`)).containers![0]!;

describe("containers", () => {
  const spellings: readonly (readonly [string, string])[] = [
    ["environment: { A: b=c, N: 1, MESOS_MATRIX_ZK: }", "environment: [A=b=c, N=1, MESOS_MATRIX_ZK]"],
    [String.raw`command: [sh, -c, 'echo "a b"', "c d"]`, String.raw`command: sh -c 'echo "a b"' c\ d`],
    ["depends_on: { other: { condition: service_healthy } }", "depends_on: [other]"],
    ["ports: [{ target: 80, mode: host }, { target: 81, mode: ingress }]", "ports: [80, 81]"],
    ["ports: [{ target: 80, published: 8080 }, 81, 82]", 'ports: ["127.0.0.1:8080:80/tcp", "1:81", "82"]'],
    [
      "volumes: [{ type: volume, source: rows, target: /a, read_only: true }, { type: bind, source: ./b, target: /b }]",
      'volumes: ["rows:/a:ro", "./b:/b:ro"]',
    ],
    ["build: { context: ., args: { A: b } }", "build: { args: [A=b] }"],
    ['volumes: ["./a:/a:ro", "b:/b"]', 'volumes: ["./a:/a:ro,z", "b:/b:Z"]'],
    ["build: { context: db }", "build: db"],
    ["ports: [80, 81, 82]", 'ports: ["80-82"]'],
    ['volumes: ["./a:/a"]', 'volumes: ["${PWD}/a:/a"]'],
    ["entrypoint: [run, it]", "entrypoint: [], command: run it"],
    ["user: b", "user: b, command: null, restart: no, expose: [80], x-note: 1"],
    ["user: b, init: true", "<<: [{ user: b }, { user: c, init: false }], init: true"],
    [
      "mem_limit: 1g, cpus: 0.5, restart: on-failure:2",
      "deploy: { resources: { limits: { memory: 1g, cpus: '0.5' } }, restart_policy: { condition: on-failure, max_attempts: 2 } }",
    ],
    ["healthcheck: { test: [CMD-SHELL, ok], interval: 90s }", "healthcheck: { test: ok, interval: 1m30s }"],
  ];
  for (const [long, short] of spellings)
    it(`reads ${short} like its other spelling`, () => {
      assert.deepEqual(specOf(`image: a, ${short}`), specOf(`image: a, ${long}`));
      assert.notDeepEqual(specOf(`image: a, ${short}`), specOf("image: a"));
    });

  it("lets a container write to a folder only with :rw", () => {
    const { mounts } = specOf('image: a, volumes: ["./a:/a", "./b:/b:rw"]');
    assert.deepEqual(
      mounts?.map(({ readOnly }) => readOnly),
      [true, false],
    );
  });

  const mistakes: readonly (readonly [string, Expected])[] = [
    [
      "a: { image: x, depends_on: «[b] }\nb: { image: x, depends_on: [a] }",
      { path: "cluster.containers.a.depends_on", kind: "invalid", message: /-> b/ },
    ],
    [
      "a: { image: x, depends_on: «[a] }",
      { path: "cluster.containers.a.depends_on", kind: "invalid", message: /a -> a/ },
    ],
    [
      "a: { image: x, depends_on: «[mesos-master] }",
      { path: "cluster.containers.a.depends_on", kind: "unknown-value" },
    ],
    [
      "«master-1: { image: x }",
      {
        path: "cluster.containers.master-1",
        kind: "invalid",
        message: /own containers/,
        remedy: /my-master-1/,
      },
    ],
    [
      "«test: { image: x }",
      { path: "cluster.containers.test", kind: "invalid", message: /own containers/, remedy: /rename/ },
    ],
    [
      "a-b: { image: x }\na_b: «{ image: x }",
      { path: "cluster.containers.a_b", kind: "invalid", message: /same variables/, remedy: /rename/ },
    ],
    [
      "a: «{ ports: [80] }",
      { path: "cluster.containers.a", kind: "invalid", message: /has no image/, remedy: /build: FOLDER/ },
    ],
    [
      "a: { image: x, restart: «often }",
      {
        path: "cluster.containers.a.restart",
        kind: "invalid",
        message: /restart policy/,
        remedy: /on-failure/,
      },
    ],
    ["a: { image: x, «restrat: always }", { path: "cluster.containers.a.restrat", kind: "unknown-key" }],
    [
      "a: { image: x, «env_file: a.env }",
      { path: "cluster.containers.a.env_file", kind: "unknown-key", remedy: /containers: compose\.yaml/ },
    ],
    [
      "a: { image: x, privileged: «true }",
      {
        path: "cluster.containers.a.privileged",
        kind: "invalid",
        message: /controls the machine/,
        remedy: /cap_add/,
      },
    ],
    [
      "a: { image: x, network_mode: «host }",
      { path: "cluster.containers.a.network_mode", kind: "invalid", message: /share/ },
    ],
    [
      "a: { image: x, hostname: «master-1 }",
      { path: "cluster.containers.a.hostname", kind: "invalid", message: /our nodes/ },
    ],
    [
      "a: { image: x, mem_limit: «lots }",
      { path: "cluster.containers.a.mem_limit", kind: "invalid", message: /not a size/, remedy: /512m/ },
    ],
    [
      "a: { image: x, labels: { «mesos-matrix.role: b } }",
      {
        path: 'cluster.containers.a.labels["mesos-matrix.role"]',
        kind: "invalid",
        message: /label of mesos-matrix/,
      },
    ],
    [
      'a: { image: x, working_dir: «"$HOME" }',
      { path: "cluster.containers.a.working_dir", kind: "invalid", message: /variable/ },
    ],
    [
      'a: { build: { args: { A: «"${B:-c}" } } }',
      { path: "cluster.containers.a.build.args.A", kind: "invalid", message: /"\$\{B\}"/ },
    ],
    [
      'a: { build: { args: [«"A=$B"] } }',
      { path: "cluster.containers.a.build.args[0]", kind: "invalid", message: /"\$\{B\}"/ },
    ],
    [
      'a: { image: x, volumes: [«"./${B}:/b"] }',
      { path: "cluster.containers.a.volumes[0]", kind: "invalid", message: /"\$\{B\}".*filled/ },
    ],
    [
      'a: { image: «"x:${MESOS_MATRIX_MESOS_VERSION}" }',
      {
        path: "cluster.containers.a.image",
        kind: "invalid",
        message: /not filled in/,
        remedy: /\{version\}/,
      },
    ],
    [
      'a: { image: x, ports: [«"90-80"] }',
      { path: "cluster.containers.a.ports[0]", kind: "invalid", message: /not a port/ },
    ],
    [
      'a: { image: x, ports: [«"1-1000"] }',
      { path: "cluster.containers.a.ports[0]", kind: "invalid", message: /100 ports/ },
    ],
    [
      'a: { image: x, volumes: [«"rows"] }',
      {
        path: "cluster.containers.a.volumes[0]",
        kind: "invalid",
        message: /not SOURCE:\/TARGET/,
        remedy: /rows:\/data/,
      },
    ],
    [
      'a: { image: x, volumes: ["/a", «"b:/a/"] }',
      { path: "cluster.containers.a.volumes[1]", kind: "invalid", message: /two volumes/ },
    ],
    [
      'a: { image: x, command: «"echo \'a" }',
      { path: "cluster.containers.a.command", kind: "invalid", message: /not closed/ },
    ],
    [
      "a: { image: x, healthcheck: { test: ok, interval: «soon } }",
      {
        path: "cluster.containers.a.healthcheck.interval",
        kind: "invalid",
        message: /not a time/,
        remedy: /500ms/,
      },
    ],
    [
      'a: { image: x, environment: { A: «"${HOME:-x}" } }',
      {
        path: "cluster.containers.a.environment.A",
        kind: "invalid",
        message: /"\$\{HOME\}"/,
        remedy: /secret/,
      },
    ],
    [
      'a: { image: x, environment: { A: «"pa$sword" } }',
      {
        path: "cluster.containers.a.environment.A",
        kind: "invalid",
        message: /^(?!.*sword).*has a \$/,
        remedy: /write \$\$/,
      },
    ],
    [
      'a: { image: x, environment: [«"A=${MESOS_MATRIX_A_PORT}"] }',
      { path: "cluster.containers.a.environment[0]", kind: "unknown-value" },
    ],
    [
      'a: { image: x, command: «"run ${MESOS_MATRIX_SECRET}" }',
      {
        path: "cluster.containers.a.command",
        kind: "invalid",
        message: /password into/,
        remedy: /environment/,
      },
    ],
    [
      "a: { image: x, entrypoint: «[] }",
      { path: "cluster.containers.a.entrypoint", kind: "invalid", message: /nothing to run/ },
    ],
  ];
  for (const [marked, expected] of mistakes)
    it(`refuses ${marked.replace("«", "").replaceAll("\n", ", ")}`, () =>
      assertRefused(cluster, file(marked), expected));

  it("moves a command that the Docker provider would refuse into the entrypoint", () => {
    const programOf = (settings: string): unknown => {
      const { entrypoint, command, extendsEntrypoint = false } = specOf(`image: a, ${settings}`);
      return [entrypoint, command, extendsEntrypoint];
    };
    assert.deepEqual(programOf('command: redis --save ""'), [["redis", "--save", ""], [], true]);
    assert.deepEqual(programOf("command: []"), [[], [], true]);
    assert.deepEqual(programOf("entrypoint: a, command: [$MESOS_MATRIX_LB]"), [
      ["a", "$MESOS_MATRIX_LB"],
      [],
      false,
    ]);
    assert.deepEqual(programOf("command: [-l$MESOS_MATRIX_LB]"), [[], ["-l$MESOS_MATRIX_LB"], false]);
  });

  it("lists what it ignores in one note, with the variables to use for a fixed port", () => {
    const db = 'db: { image: x, container_name: pg, ports: ["5432:5432", "53/udp"], networks: [back] }';
    const app =
      "app: { image: x, logging: {}, deploy: { replicas: 2 }, networks: { front: { ipv4_address: a } } }";
    assert.deepEqual(buildNotes(cluster(file(`${db}\n${app}`))), [
      "containers: ignored: host ports (db), ports other than TCP (db), container_name (db), networks (db, app), " +
        "logging (app), networks.ipv4_address (app), deploy.replicas (app)\n" +
        "  instead of a host port, use MESOS_MATRIX_DB_HOST and MESOS_MATRIX_DB_PORT",
    ]);
    assert.deepEqual(
      buildNotes(cluster(file("db: { image: x, ports: [80], networks: [back], restart: always }"))),
      [],
    );
  });

  it("keeps every name by which Compose would let others reach a container", () => {
    const db = "db: { image: x, container_name: pg, hostname: h, networks: { back: { aliases: [store] } } }";
    const { containers } = cluster(file(`${db}\napp: { image: x, links: ["db:sql"] }`));
    assert.deepEqual(containers?.[0]?.aliases, ["store", "pg", "h", "sql"]);
    assert.deepEqual(containers[1]?.dependsOn, { db: "service_started" });
  });

  it("shares settings through an x- key, and reports a mistake in them at the anchor", () => {
    const text = (key: string): string =>
      `x-all: &all { image: x, ${key}: nobody }\n${file("a: { <<: *all }")}`;
    assert.equal(cluster(text("user")).containers?.[0]?.user, "nobody");
    assertRefused(cluster, text("«usr"), { path: "cluster.containers.a.usr", kind: "unknown-key" });
  });

  it("asks for :rw if a volume has no mount point in a read-only folder", () => {
    const check = (mode: string, there: readonly string[]): unknown => {
      const spec = cluster(file(`a: { image: x, volumes: ["./src:/app${mode}", /app/node_modules] }`));
      return withMountedPaths(spec, "c.yaml", (real) =>
        there.includes(real) ? { real, kind: "folder" } : undefined,
      );
    };
    assert.match(
      refusalOf(() => check("", ["./src"]), "containers.a.volumes: invalid"),
      /add :rw .*"src\/node_modules"/,
    );
    check(":rw", ["./src"]);
    check("", ["./src", "src/node_modules"]);
  });

  it("keeps the image's test in a health check without one", () => {
    const { healthcheck } = specOf("image: a, healthcheck: { interval: 5s }");
    assert.deepEqual([healthcheck?.test, healthcheck?.interval], [[], 5000]);
  });

  it("expands ~ in a path", () => {
    const locate = locatorFor("project", () => false, "/home/me");
    assert.deepEqual(["~/x", "~", "~x", "a/~/x"].map(locate), ["/home/me/x", "/home/me", "~x", "a/~/x"]);
  });

  it("suggests a named volume for a missing folder", () => {
    const spec = cluster(file('db: { image: x, volumes: ["./pgdata:/data"] }'));
    assert.match(
      refusalOf(() => withMountedPaths(spec, "c.yaml", () => undefined), "containers.db.volumes: invalid"),
      /named volume pgdata/,
    );
  });

  it("reports all problems together", () => {
    const text = file("a: { image: x, restart: often, depends_on: [a] }\nleader: { build: ., ports: [0] }");
    assert.equal(
      refusals(
        () => cluster(text),
        "cluster.containers.a.restart: invalid",
        "cluster.containers.a.depends_on: invalid",
        "cluster.containers.leader: invalid",
        "cluster.containers.leader.ports[0]: invalid",
      ).length,
      4,
    );
  });

  it("names the container whose Dockerfile is missing", async () => {
    const { image } = specOf(`build: ${JSON.stringify(__dirname)}`);
    const options = { onProgress: () => undefined, signal: undefined, registry: undefined, refresh: false };
    await assert.rejects(containerImage("containers.db", image, options), {
      name: "PreconditionError",
      message: /^containers\.db: build: there is no .*Dockerfile\nset dockerfile:/,
    });
  });

  it("takes an image from an axis, and a build for the test", () => {
    const rest =
      'axes: { containers.db.image: ["pg:15", "pg:16"] }\ntest: { command: [x], image: { build: t } }';
    const { cells, test } = matrix(matrixFile(keys("db: { ports: [5432] }"), rest));
    assert.deepEqual(
      cells.map(({ cluster: { containers } }) => containers?.[0]?.image),
      ["15", "16"].map((tag) => ({ kind: "custom", repository: "pg", tag })),
    );
    assert.deepEqual(test.image, { kind: "build", context: "t", dockerfile: undefined, args: {} });
  });

  it("lets a test refer only to containers that exist", () => {
    const rest =
      'axes: { timings: [fast] }\ntest: { command: [x], env: { A: "${MESOS_MATRIX_DB_HOST}", B: «"${MESOS_MATRIX_DV_HOST}" } }';
    assertRefused(matrix, matrixFile(keys("db: { image: x }"), rest), {
      path: "test.env.B",
      kind: "unknown-value",
    });
  });

  it("accepts a stack's encrypted value in the environment", () => {
    const text = stackFile(keys("db: { image: x, environment: { A: { secure: abc } } }"));
    const { containers } = stack(text, { containers: { db: { environment: { A: "clear" } } } });
    assert.deepEqual(containers?.[0]?.env, { A: { secret: { value: "clear" } } });
  });
});
