import assert from "node:assert/strict";
import { once } from "node:events";
import * as library from "../../../automation/library/automation";
import { clusterFrom, matrixFrom } from "../../../automation/library/spec-from-argument";

const cluster = { mesos: "1.11.0" };
const matrix = { axes: { mesos: ["1.11.0"] }, test: { command: ["true"] } };
const circular: Record<string, unknown> = { ...cluster };
circular.masters = circular;

const mistakes: [keyof typeof library, unknown[], string][] = [
  ["runMatrix", [], "runMatrix: matrix: undefined was given"],
  ["runMatrix", ["no-such.yaml"], "no-such.yaml: there is no such file"],
  ["runMatrix", [{ ...matrix, axes: { mesoss: ["1.11.0"] } }], "runMatrix: axes.mesoss: "],
  ["runMatrix", [{ ...matrix, test: { command: "npm test" } }], "runMatrix: test.command: "],
  ["runMatrix", [matrix, null], "runMatrix: options: null was given"],
  ["runMatrix", [matrix, { retrys: 1 }], "runMatrix: options.retrys: there is no such option"],
  ["runMatrix", [matrix, { concurrency: 0 }], "runMatrix: options.concurrency: 0 was given"],
  ["runMatrix", [matrix, { select: { shard: { index: 0, count: 2 } } }], "runMatrix: options.select.shard: "],
  ["runMatrix", [matrix, { select: { only: ["mesos=2"] } }], "runMatrix: options.select.only: "],
  ["formatReport", [Promise.resolve()], "formatReport: report: a value of type Promise"],
  ["startCluster", [{ ...cluster, masters: 3 }], "startCluster: masters: "],
  ["startCluster", [{ ...cluster, readyTimeout: 60 }], "startCluster: readyTimeout: "],
  ["startCluster", [{ mesos: Promise.resolve("1.11.0") }], "startCluster: mesos: a value of type Promise"],
  ["startCluster", [{ ...cluster, agents: [{ count: NaN }] }], "startCluster: agents[0].count: NaN"],
  ["startCluster", [circular], "startCluster: masters: this object contains itself"],
  ["startCluster", [cluster, { signal: new AbortController() }], "startCluster: options.signal: "],
  ["withCluster", [cluster], "withCluster: fn: undefined was given"],
  ["upCluster", [cluster], "upCluster: name: a lasting cluster needs a name"],
  [
    "previewCluster",
    [{ ...cluster, name: "a" }, { confirm: ["task-lost"] }],
    "previewCluster: options.confirm: ",
  ],
  ["connectCluster", [cluster], "connectCluster: name: undefined was given"],
  ["destroyCluster", [cluster], "destroyCluster: name: undefined was given"],
  ["destroyCluster", ["no-such.yaml"], "no-such.yaml: there is no such file"],
  ["clusterSpec", [{ ...cluster, timings: "slow" }], "cluster: cluster.timings: "],
  ["matrixSpec", [{ ...matrix, cluster: {}, test: {} }], "matrix: test.command: "],
  ["clusterSpec", [circular], "clusterSpec: cluster.masters: this object contains itself"],
  ["matrixSpec", [{ ...matrix, name: 1n }], "matrixSpec: name: a value of type BigInt"],
  ["formatReport", [{ cells: [undefined], exitCode: 0 }], "formatReport: report: a value of type Object"],
  ["readClusterFile", ["a.yaml", { version: 1.11 }], "readClusterFile: overrides.version: 1.11 was given"],
  ["readClusterFile", [], "readClusterFile: path: undefined was given"],
];

const remedies: typeof mistakes = [
  ["runMatrix", [new URL("file:///matrix.yaml")], "fileURLToPath(url)"],
  ["startCluster", [{ ...cluster, agents: { count: 2 } }], "write agents: [{ count: 2 }]"],
  [
    "startCluster",
    [{ ...cluster, agents: { count: 2, java: true } }],
    "write agents: [{ count: 2, java: true }]",
  ],
  ["runMatrix", [{ ...matrix, cluster: "1.11.0" }], 'pass { mesos: "1.11.0" }'],
  ["startCluster", ["1.11.0"], 'pass { mesos: "1.11.0" }'],
  ["startCluster", [{ ...cluster, readyTimeout: 60000 }], 'write "60s" if you meant milliseconds'],
  ["startCluster", [{ ...cluster, readyTimeout: 60 }], 'write "60s" for seconds'],
  ["startCluster", [{ ...cluster, reuse: true }], "startCluster(settings, { reuse: ... })"],
  ["startCluster", [cluster, { idleTimeout: "soon" }], 'such as "5m"'],
  ["runMatrix", [{ ...matrix, retries: 1 }], "runMatrix(settings, { retries: ... })"],
  ["runMatrix", [{ ...matrix, test: { command: "npm test" } }], 'command: ["npm", "test"]'],
  ["runMatrix", [{ ...matrix, test: "go test ./..." }], 'test: { command: ["go", "test", "./..."] }'],
  ["runMatrix", [{ ...matrix, test: () => 0 }], "pass the function to withCluster"],
  ["runMatrix", [matrix, { reporter: "junit" }], "every run writes junit.xml"],
  ["runMatrix", [matrix, { junit: "x.xml" }], "junit.xml in report.out"],
  ["runMatrix", [matrix, { onProgress: () => 0 }], "pass onEvent, or reporter"],
  ["clusterSpec", [{ ...cluster, name: "a" }, "b"], 'the settings name the cluster "a"'],
];

describe("the arguments of a script in JavaScript", () => {
  for (const [name, args, start] of mistakes) {
    it(`get the ConfigError "${start}..."`, async () => {
      const call = library[name] as (...args: unknown[]) => unknown;
      await assert.rejects(
        Promise.resolve().then(() => call(...args)),
        (error) => {
          assert.ok(error instanceof library.ConfigError, String(error));
          assert.ok(error.message.startsWith(start), error.message);
          return true;
        },
      );
    });
  }

  for (const [name, args, remedy] of remedies) {
    it(`get the hint: ${remedy}`, async () => {
      const call = library[name] as (...args: unknown[]) => unknown;
      const said = await Promise.resolve()
        .then(() => call(...args))
        .then(() => "accepted", String);
      assert.ok(said.includes(remedy), said);
    });
  }

  it("may name a spec in its settings, and leave out a matrix's cluster", () => {
    assert.equal(library.clusterSpec({ ...cluster, name: "mine" }).name, "mine");
    assert.equal(library.matrixSpec(matrix).cells.length, 1);
  });

  it("may give idleTimeout a unit", async () => {
    const options = { idleTimeout: "5m", signal: AbortSignal.abort() };
    await assert.rejects(library.startCluster(cluster, options), { name: "AbortError" });
  });

  it("describe the same cluster as settings, as a spec and as a copy of that spec", () => {
    const spec = library.clusterSpec(cluster);
    assert.deepEqual(clusterFrom("test", cluster), clusterFrom("test", { ...spec }));
    assert.deepEqual(matrixFrom("test", matrix).cells[0]?.cluster, { ...spec, name: "matrix" });
  });

  it("cause only a warning for an unknown option that an earlier release ignored", async () => {
    const warned = once(process, "warning");
    const options = { signal: AbortSignal.abort(), mine: true };
    await assert.rejects(
      library.withCluster(library.clusterSpec(cluster), () => 0, options),
      { name: "AbortError" },
    );
    assert.match(String(await warned), /options\.mine: there is no such option/);
  });
});
