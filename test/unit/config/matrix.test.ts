import assert from "node:assert/strict";
import { assertRefused, type Expected, matrix, matrixFile, refusals } from "./problems";

const TEST = 'test: { command: ["true"] }';
const SIMULATED = "mesos: { image: simulator }";

const cellsOf = (keys: string, rest: string): string[] =>
  matrix(matrixFile(keys, `${rest}\n${TEST}`)).cells.map(({ displayName }) => displayName);

describe("matrix config", () => {
  it("keeps ZooKeeper's image: apache on an axis of its versions", () => {
    const text = `apiVersion: mesos-matrix/v1
kind: Matrix
cluster: { mesos: { version: "1.11.0", image: apache }, zookeeper: { image: apache } }
axes: { zookeeper: ["3.4", "3.9"] }
test: { command: ["true"] }`;
    assert.deepEqual(
      matrix(text).cells.map(({ cluster }) => cluster.zookeeper),
      ["3.4", "3.9"].map((version) => ({ count: 1, version, image: { kind: "apache" } })),
    );
  });

  it("warns if the test command uses shell syntax or is a single argument containing a space", () => {
    const notes = (command: string): readonly string[] =>
      matrix(matrixFile(SIMULATED, `axes: { mesos: ["1.11.0"] }\ntest: { command: ${command} }`)).notes ?? [];
    assert.match(
      notes('[npm, ci, "&&", npm, test]')[0] ?? "",
      /npm gets "&&" as an argument\n {2}write \["sh", "-c", "npm ci && npm test"\]/,
    );
    assert.match(notes('["npm test"]')[0] ?? "", /with the space/);
    assert.deepEqual(notes('[sh, -c, "npm ci && npm test"]'), []);
    assert.deepEqual(notes('["/opt/my tools/test", a]'), []);
    assert.match(notes('[mvn, "-Dm=${MESOS_MATRIX_MASTR}"]')[0] ?? "", /mean \$\{MESOS_MATRIX_MASTER\}\?/);
    assert.match(notes('[mvn, "-Dm=$MESOS_MATRIX_MASTER"]')[0] ?? "", /write \$\{MESOS_MATRIX_MASTER\}/);
    assert.deepEqual(notes('[sh, -c, "test $MESOS_MATRIX_MASTER"]'), []);
  });

  it("adds a note if a cell already runs the version that the test upgrades to", () => {
    const test = 'test: { command: ["true"], upgrade: { to: "1.11.0" } }';
    const text = matrixFile("mesos: { image: apache }", `axes: { mesos: ["1.7.3", "1.11.0"] }\n${test}`);
    const [note = ""] = matrix(text).notes ?? [];
    assert.match(note, /changes nothing in mesos=1\.11\.0, which is Mesos 1\.11\.0 from the start/);
  });

  it("creates a cell for every combination, with the first axis varying slowest", () => {
    const axes = 'axes:\n  mesos: ["1.9.0", "1.8.0-rc3"]\n  zookeeper: ["3.8", "3.9"]';
    assert.deepEqual(cellsOf(SIMULATED, axes), [
      "mesos=1.9.0 zookeeper=3.8",
      "mesos=1.9.0 zookeeper=3.9",
      "mesos=1.8.0-rc3 zookeeper=3.8",
      "mesos=1.8.0-rc3 zookeeper=3.9",
    ]);
  });

  it('allows test.upgrade only for releases that are available as "image: apache"', () => {
    const file = (image: string, test: string): string =>
      matrixFile(
        `mesos: { image: ${image} }`,
        `axes: { mesos: ["1.8.1"] }\ntest: { command: ["true"], ${test} }`,
      );
    const { test } = matrix(file("apache", 'upgrade: { to: "1.11.0", after: 10s }'));
    assert.deepEqual(test.upgrade, { to: "1.11.0", after: 10 });
    assertRefused(matrix, file("simulator", '«upgrade: { to: "1.11.0" }'), {
      path: "test.upgrade",
      kind: "invalid",
      message: /mesos=1\.8\.1/,
    });
    assertRefused(matrix, file("apache", 'upgrade: { to: «"1.8.0-rc1" }'), {
      path: "test.upgrade.to",
      kind: "invalid",
      message: /apache.*1\.8\.0-rc1/,
      remedy: /1\.8\.1/,
    });
  });

  it("changes only the cluster settings that the axes name", () => {
    const { cells } = matrix(
      matrixFile(
        `${SIMULATED}\nzookeeper: { count: 3 }`,
        `axes: { mesos: [1.9.0], zookeeper: ["3.8"] }\n${TEST}`,
      ),
    );
    assert.deepEqual(cells[0]?.coordinates, { mesos: "1.9.0", zookeeper: "3.8" });
    assert.equal(cells[0].cluster.masters.version, "1.9.0");
    assert.deepEqual(cells[0].cluster.masters.image, { kind: "simulator" });
    assert.deepEqual(cells[0].cluster.zookeeper, { count: 3, version: "3.8", image: undefined });
  });

  it("accepts field paths such as agents[1].version as axes", () => {
    const { cells } = matrix(
      matrixFile(
        'mesos: "1.11.0"\nagents: [{ count: 1 }, { count: 1 }]',
        [
          "axes:",
          "  agents[1].version: [1.9.0]",
          "  agents.*.image: [simulator]",
          "  agents[0].attributes.rack: [b]",
          "  masters.count: [3]",
          '  masters.env.MESOS_LOGGING_LEVEL: ["WARNING"]',
          "  timings: [fast]",
          TEST,
        ].join("\n"),
      ),
    );
    const [cell] = cells;
    assert.ok(cell !== undefined);
    const { cluster: spec, displayName } = cell;
    assert.deepEqual(
      spec.agents.map(({ version, image, attributes }) => [version, image.kind, attributes]),
      [
        ["1.11.0", "simulator", { rack: "b" }],
        ["1.9.0", "simulator", {}],
      ],
    );
    assert.equal(spec.masters.count, 3);
    assert.deepEqual(spec.masters.env, { MESOS_LOGGING_LEVEL: "WARNING" });
    assert.equal(spec.timings, "fast");
    assert.match(displayName, /^agents\[1\]\.version=1\.9\.0 .* masters\.count=3 /);
  });

  it("lets an axis set a field whose parent section is omitted or written in short form", () => {
    const { cells } = matrix(
      matrixFile("mesos: 1.9.0", `axes: { mesos.image: [simulator], agents.*.version: [1.8.0] }\n${TEST}`),
    );
    assert.deepEqual(cells[0]?.cluster.masters.image, { kind: "simulator" });
    assert.equal(cells[0].cluster.masters.version, "1.9.0");
    assert.equal(cells[0].cluster.agents[0]?.version, "1.8.0");
  });

  it('applies the "exclude" and "include" lists to the generated cells', () => {
    const rest = [
      "axes:",
      "  mesos: [1.9.0, 1.11.0]",
      '  zookeeper: ["3.8", "3.9"]',
      'exclude: [{ mesos: 1.9.0, zookeeper: "3.9" }]',
      'include: [{ mesos: 0.28.3, zookeeper: "3.8" }]',
    ];
    assert.deepEqual(cellsOf(SIMULATED, rest.join("\n")), [
      "mesos=1.9.0 zookeeper=3.8",
      "mesos=1.11.0 zookeeper=3.8",
      "mesos=1.11.0 zookeeper=3.9",
      "mesos=0.28.3 zookeeper=3.8",
    ]);
  });

  it('excludes every cell that matches all values of an "exclude" entry', () => {
    const rest = 'axes: { mesos: [1.9.0, 1.11.0], zookeeper: ["3.8", "3.9"] }\nexclude: [{ mesos: 1.9.0 }]';
    assert.deepEqual(cellsOf(SIMULATED, rest), ["mesos=1.11.0 zookeeper=3.8", "mesos=1.11.0 zookeeper=3.9"]);
  });

  it('reads the settings in the "test" section', () => {
    const test =
      'test: { command: [node, t.js], image: "node:26", timeout: 1h, junit: "**/*.xml", env: { A: "1", B: { secret: { env: PW } } } }';
    const spec = matrix(matrixFile(SIMULATED, `axes: { mesos: [1.9.0] }\n${test}`));
    assert.deepEqual(spec.test, {
      command: ["node", "t.js"],
      image: "node:26",
      timeout: 3600,
      env: { A: "1", B: { secret: { env: "PW" } } },
      junit: "**/*.xml",
    });
  });

  it("provides defaults for the test timeout and the matrix name", () => {
    const text = matrixFile(SIMULATED, `axes: { mesos: [1.9.0] }\n${TEST}`);
    assert.equal(matrix(text).test.timeout, 600);
    assert.equal(matrix(text).name, "matrix");
    assert.equal(matrix(`name: nightly\n${text}`).name, "nightly");
  });

  it("returns the same result when the same text is parsed twice", () => {
    const text = matrixFile(SIMULATED, `axes: { mesos: [1.9.0, 1.11.0] }\n${TEST}`);
    assert.equal(JSON.stringify(matrix(text)), JSON.stringify(matrix(text)));
  });
});

const AXIS = 'axes: { mesos: ["1.9.0", "1.11.0"] }';

const cases: readonly [title: string, rest: string, expected: Expected][] = [
  [
    "a matrix without axes",
    `axes: «{}\n${TEST}`,
    { path: "axes", kind: "invalid", message: /no axes/, remedy: /mesos:/ },
  ],
  [
    "an axis without values",
    `axes: { mesos: [1.9.0], timings: «[] }\n${TEST}`,
    { path: "axes.timings", kind: "invalid", message: /no values/ },
  ],
  [
    "an axis that is not a list",
    `axes: { mesos: «1.9.0 }\n${TEST}`,
    { path: "axes.mesos", kind: "wrong-type" },
  ],
  [
    "equal values on an axis",
    `axes: { mesos: [1.9.0, 1.11.0, «1.9.0] }\n${TEST}`,
    { path: "axes.mesos[2]", kind: "invalid", message: /"1\.9\.0" appears twice/ },
  ],
  [
    "a misspelled axis",
    `axes: { mesos: [1.9.0], «zookeper: ["3.8"] }\n${TEST}`,
    { path: "axes.zookeper", kind: "unknown-key" },
  ],
  [
    "a misspelled field path",
    `axes: { mesos: [1.9.0], «"agents[0].verison": [1.9.0] }\n${TEST}`,
    { path: 'axes["agents[0].verison"]', kind: "unknown-key" },
  ],
  [
    "an axis that resembles no field",
    `axes: { mesos: [1.9.0], «colour: [red] }\n${TEST}`,
    { path: "axes.colour", kind: "unknown-key" },
  ],
  [
    "an axis named like an Object.prototype member",
    `axes: { mesos: [1.9.0], «constructor: [x] }\n${TEST}`,
    { path: "axes.constructor", kind: "unknown-key" },
  ],
  [
    "an agents axis without a group index",
    `axes: { mesos: [1.9.0], «agents.version: [1.9.0] }\n${TEST}`,
    {
      path: 'axes["agents.version"]',
      kind: "invalid",
      message: /which group/,
      remedy: /agents\.\*\.version/,
    },
  ],
  [
    "an axis on an agent group that does not exist",
    `axes: { mesos: [1.9.0], «"agents[1].version": [1.9.0] }\n${TEST}`,
    { path: 'axes["agents[1].version"]', kind: "invalid", message: /exist.*1/, remedy: /agents\[0\]/ },
  ],
  [
    "an axis on a field that must be the same for all cells",
    `axes: { mesos: [1.9.0], «target: [local] }\n${TEST}`,
    { path: "axes.target", kind: "invalid", message: /all cells/, remedy: /under cluster:/ },
  ],
  [
    "two axes that set the same field",
    `axes: { mesos: [1.9.0], «mesos.version: [1.11.0] }\n${TEST}`,
    { path: 'axes["mesos.version"]', kind: "invalid", message: /sets.*"mesos"/ },
  ],
  [
    "an unknown version on an axis without repeating the error for each cell",
    `axes: { mesos: [1.9.0, «1.99.0], timings: [fast, default] }\n${TEST}`,
    { path: "axes.mesos[1]", kind: "invalid", message: /"1\.99\.0".*known Mesos/, remedy: /1\.11\.0/ },
  ],
  [
    "a number on a version axis",
    `axes: { mesos: [1.9.0, «1.10] }\n${TEST}`,
    { path: "axes.mesos[1]", kind: "wrong-type" },
  ],
  [
    "an unprintable value",
    `axes: { mesos: [1.9.0], masters.env.A: [«"\\e[2J"] }\n${TEST}`,
    { path: 'axes["masters.env.A"][0]', kind: "invalid", message: /"\\u001b\[2J"/, remedy: /plainer/ },
  ],
  [
    "a value that is not a scalar",
    `axes: { mesos: [1.9.0, «[1.8.0]] }\n${TEST}`,
    { path: "axes.mesos[1]", kind: "invalid", message: /given/ },
  ],
  [
    "too many masters on an axis",
    `axes: { mesos: [1.9.0], masters.count: [1, «7] }\n${TEST}`,
    { path: 'axes["masters.count"][1]', kind: "invalid", message: /7 masters/, remedy: /write 5/ },
  ],
  [
    "an included cell that already exists",
    `${AXIS}\ninclude:\n  - «mesos: 1.9.0\n${TEST}`,
    { path: "include[0]", kind: "invalid", message: /mesos=1\.9\.0/ },
  ],
  [
    "the same cell included twice",
    `${AXIS}\ninclude:\n  - mesos: 1.8.0\n  - «mesos: 1.8.0\n${TEST}`,
    { path: "include[1]", kind: "invalid", message: /mesos=1\.8\.0/ },
  ],
  [
    "an included cell that omits an axis",
    `axes: { mesos: [1.9.0], timings: [fast] }\ninclude: [«{ mesos: 1.8.0 }]\n${TEST}`,
    { path: "include[0]", kind: "invalid", message: /timings is missing/, remedy: /add timings:/ },
  ],
  [
    "an included version that never existed",
    `${AXIS}\ninclude: [{ mesos: «1.8.9 }]\n${TEST}`,
    { path: "include[0].mesos", kind: "invalid", message: /"1\.8\.9".*known Mesos/, remedy: /1\.8\.1/ },
  ],
  [
    "an unknown axis in an exclusion",
    `${AXIS}\nexclude: [{ «meso: 1.9.0 }]\n${TEST}`,
    { path: "exclude[0].meso", kind: "unknown-key" },
  ],
  [
    "an exclusion that excludes nothing",
    `${AXIS}\nexclude: [«{ mesos: 1.8.0 }]\n${TEST}`,
    { path: "exclude[0]", kind: "invalid", message: /mesos=1\.8\.0/, remedy: /correct/ },
  ],
  [
    "an empty exclusion",
    `${AXIS}\nexclude: [«{}]\n${TEST}`,
    { path: "exclude[0]", kind: "invalid", message: /entry/, remedy: /axis/ },
  ],
  [
    "the exclusion of every cell",
    `${AXIS}\n«exclude: [{ mesos: 1.9.0 }, { mesos: 1.11.0 }]\n${TEST}`,
    { path: "exclude", kind: "invalid", message: /every.*excluded/ },
  ],
  ["a matrix without a test", AXIS, { path: "test", kind: "missing" }],
  [
    "an empty command",
    `${AXIS}\ntest: { command: «[] }`,
    { path: "test.command", kind: "invalid", message: /empty/, remedy: /command: \[node/ },
  ],
  [
    "a command given as a single string",
    `${AXIS}\ntest:\n  command: «npm test --silent`,
    { path: "test.command", kind: "wrong-type" },
  ],
  [
    "a command that needs a shell",
    `${AXIS}\ntest:\n  command: «npm test && echo "ok"`,
    { path: "test.command", kind: "wrong-type" },
  ],
  [
    "a command argument that YAML reads as a number",
    `${AXIS}\ntest: { command: [sleep, «0.50] }`,
    { path: "test.command[1]", kind: "wrong-type" },
  ],
  [
    "a timeout without a unit",
    `${AXIS}\ntest: { command: [x], timeout: «"90" }`,
    { path: "test.timeout", kind: "invalid", message: /"90"/ },
  ],
  [
    "a test image with a name that Docker refuses",
    `${AXIS}\ntest: { command: [x], image: «"Node:26" }`,
    { path: "test.image", kind: "invalid", message: /"Node:26".*valid/ },
  ],
  [
    "JUnit files outside the cell's own folder",
    `${AXIS}\ntest: { command: [x], junit: «"../build/*.xml" }`,
    { path: "test.junit", kind: "invalid", message: /MESOS_MATRIX_OUT/, remedy: /JUnit/ },
  ],
  [
    "a variable that mesos-matrix sets itself",
    `${AXIS}\ntest: { command: [x], env: { «MESOS_MATRIX_ZK: a } }`,
    { path: "test.env.MESOS_MATRIX_ZK", kind: "invalid", message: /mesos-matrix passes/ },
  ],
  [
    "a reference to an unknown MESOS_MATRIX_* variable",
    `${AXIS}\ntest: { command: [x], env: { A: «"\${MESOS_MATRIX_MASTR}" } }`,
    { path: "test.env.A", kind: "unknown-value" },
  ],
  [
    "a variable reference without braces",
    `${AXIS}\ntest: { command: [x], env: { A: «$MESOS_MATRIX_ZK } }`,
    { path: "test.env.A", kind: "invalid", message: /test unchanged/, remedy: /write \$\{MESOS_MATRIX_ZK\}/ },
  ],
  [
    "a test variable that would make libmesos abort",
    `${AXIS}\ntest: { command: [x], env: { «MESOS_VERSION: "1.9.0" } }`,
    { path: "test.env.MESOS_VERSION", kind: "invalid", message: /framework/, remedy: /MY_MESOS_VERSION/ },
  ],
  [
    "a cluster key at the top level of the file",
    `${AXIS}\n${TEST}\n«masters: { count: 1 }`,
    { path: "masters", kind: "unknown-key" },
  ],
];

describe("matrix validation", () => {
  for (const [title, rest, expected] of cases) {
    it(`rejects ${title}`, () => {
      const file = matrixFile(SIMULATED, rest);
      assertRefused(matrix, rest.includes("«") ? file : `«${file}`, expected);
    });
  }

  it("reports invalid axis values even if the matrix also has too many cells", () => {
    const many = (field: string): string =>
      `  ${field}: [${Array.from({ length: 40 }, (_, i) => `v${i}`).join(", ")}]`;
    const axes = `axes:\n  mesos: [1.9.0, 1.99.0]\n${["A", "B", "C"].map((name) => many(`masters.env.${name}`)).join("\n")}`;
    const problems = refusals(
      () => matrix(matrixFile(SIMULATED, `${axes}\n${TEST}`)),
      "axes: invalid",
      "axes.mesos[1]: invalid",
    );
    assert.deepEqual(
      problems.map(({ path }) => path),
      ["axes", "axes.mesos[1]"],
    );
    assert.match(problems[0]?.message ?? "", /128000 cells, more than the 1000/);
  });

  it("reports each problem once, in file order", () => {
    const text = [
      "apiVersion: mesos-matrix/v2",
      "kind: Matrix",
      "name: My Matrix",
      "cluster:",
      "  mesos: { image: simulatr }",
      "  agnets: [{ count: 1 }]",
      "  masters: { count: 7 }",
      "axes:",
      "  mesos: [1.10, 1.99.0, 1.11.0, 1.11.0]",
      "  colour: [red]",
      "include: [{ mesos: 1.8.9, colour: red }]",
      "test:",
      "  command: npm test",
      "  timeout: 2",
      "",
    ].join("\n");
    const problems = refusals(
      () => matrix(text),
      "apiVersion: invalid",
      "name: invalid",
      "cluster.mesos.image: unknown-value",
      "cluster.agnets: unknown-key",
      "cluster.masters.count: invalid",
      "axes.mesos[0]: wrong-type",
      "axes.mesos[1]: invalid",
      "axes.mesos[3]: invalid",
      "axes.colour: unknown-key",
      "include[0].mesos: invalid",
      "test.command: wrong-type",
      "test.timeout: wrong-type",
    );
    assert.deepEqual(
      problems.map(({ place, path }) => `${place.line}:${place.column} ${path}`),
      [
        "1:13 apiVersion",
        "3:7 name",
        "5:19 cluster.mesos.image",
        "6:3 cluster.agnets",
        "7:21 cluster.masters.count",
        "9:11 axes.mesos[0]",
        "9:17 axes.mesos[1]",
        "9:33 axes.mesos[3]",
        "10:3 axes.colour",
        "11:20 include[0].mesos",
        "13:12 test.command",
        "14:12 test.timeout",
      ],
    );
  });
});
