import assert from "node:assert/strict";
import { locatorFor } from "../../../config/files-beside";
import { withMountedPaths } from "../../../config/mounted-paths";
import type { ContainerSpec } from "../../../config/spec";
import {
  assertRefused,
  cluster,
  clusterFile,
  matrix,
  matrixFile,
  refusals,
  stack,
  stackFile,
} from "./problems";
import { containerImage } from "../../../automation/clusters/images/sources/container-image";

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

  const mistakes: readonly (readonly [string, RegExp, RegExp])[] = [
    ["a: { image: x, depends_on: «[b] }\nb: { image: x, depends_on: [a] }", /a -> b -> a/, /remove one/],
    ["a: { image: x, depends_on: «[a] }", /a -> a/, /remove one/],
    ["a: { image: x, depends_on: «[mesos-master] }", /"mesos-master" is not one of/, /once Mesos is ready/],
    ["«master-1: { image: x }", /uses for its own containers/, /my-master-1/],
    ["«test: { image: x }", /uses for its own containers/, /rename/],
    ["a-b: { image: x }\na_b: «{ image: x }", /same variables/, /rename/],
    ["a: «{ ports: [80] }", /has no image/, /build: FOLDER/],
    ["a: { image: x, «restart: always }", /no key "restart"/, /stays down/],
    ["a: { image: x, «privileged: true }", /no key "privileged"/, /keys here are image, build/],
    ['a: { image: x, ports: [«"0.0.0.0:80:80"] }', /not loopback/, /remove the address/],
    ['a: { image: x, ports: [«"53/udp"] }', /only TCP/, /remove it/],
    ['a: { image: x, ports: [«"80-90"] }', /not one port/, /each port/],
    ['a: { image: x, volumes: [«"rows"] }', /not SOURCE:\/TARGET/, /rows:\/data/],
    ['a: { image: x, volumes: ["/a", «"b:/a/"] }', /two volumes/, /its own/],
    ['a: { image: x, command: «"echo \'a" }', /not closed/, /close it/],
    ["a: { image: x, healthcheck: { test: ok, interval: «soon } }", /not a time/, /500ms/],
    ['a: { image: x, environment: { A: «"${HOME:-x}" } }', /"\$\{HOME\}" is not a variable/, /secret/],
    ['a: { image: x, environment: { A: «"pa$sword" } }', /^(?!.*sword).*has a \$/, /write \$\$/],
    ['a: { image: x, environment: [«"A=${MESOS_MATRIX_A_PORT}"] }', /not a variable that/, /list the port/],
    ['a: { image: x, command: «"run ${MESOS_MATRIX_SECRET}" }', /password into/, /environment/],
    ['a: { image: x, command: «redis-server --save "" }', /after "--save" is empty/, /sh -c/],
    ['a: { image: x, command: [redis-server, --save, «""] }', /argument is empty/, /sh -c/],
    [
      'a: { image: x, command: «"run --principal ${MESOS_MATRIX_PRINCIPAL}" }',
      /without authentication/,
      /--principal=\$\{MESOS_MATRIX_PRINCIPAL\}/,
    ],
    [
      "a: { image: x, entrypoint: «[], command: [run] }",
      /cannot clear the image's/,
      /whole command under entrypoint/,
    ],
    ['a: { image: x, command: «"" }', /cannot clear the image's/, /program under entrypoint/],
    ["a: { image: x, entrypoint: «[run, $MESOS_MATRIX_LB] }", /without loadBalancer/, /--flag=/],
  ];
  for (const [marked, message, cure] of mistakes)
    it(`refuses ${marked.replace("«", "").replaceAll("\n", ", ")}`, () =>
      assertRefused(cluster, file(marked), { message, cure }));

  it("accepts a variable that has a value, or is only part of an argument", () => {
    cluster(file('a: { image: x, command: "run --principal=${MESOS_MATRIX_PRINCIPAL} $$MESOS_MATRIX_LB" }'));
    cluster(
      clusterFile(`authentication: true\n${keys("a: { image: x, command: run $MESOS_MATRIX_PRINCIPAL }")}`),
    );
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
    assert.throws(() => withMountedPaths(spec, "c.yaml", () => undefined), /named volume pgdata/);
  });

  it("warns about a writable folder only if several cells share it", () => {
    const notes = (mode: string, values: string): string => {
      const rest = `axes: { containers.db.image: [${values}] }\ntest: { command: [x] }`;
      return matrix(matrixFile(keys(`db: { volumes: ["./a:/a:${mode}"] }`), rest)).notes?.join() ?? "";
    };
    assert.match(notes("rw", "a, b"), /^containers\.db\.volumes: "\.\/a" is writable.*named volume/);
    assert.deepEqual([notes("rw", "a"), notes("ro", "a, b")], ["", ""]);
  });

  it("reports all problems together", () => {
    const text = file("a: { image: x, restart: always, depends_on: [a] }\nleader: { build: ., ports: [0] }");
    assert.equal(refusals(() => cluster(text)).length, 4);
  });

  it("names the container whose Dockerfile is missing", async () => {
    const { image } = specOf(`build: ${JSON.stringify(__dirname)}`);
    const options = { say: () => undefined, signal: undefined, registry: undefined, refresh: false };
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
      message: /not the address/,
      cure: /DB_HOST/,
    });
  });

  it("accepts a stack's encrypted value in the environment", () => {
    const text = stackFile(keys("db: { image: x, environment: { A: { secure: abc } } }"));
    const { containers } = stack(text, { containers: { db: { environment: { A: "clear" } } } });
    assert.deepEqual(containers?.[0]?.env, { A: { secret: { value: "clear" } } });
  });
});
