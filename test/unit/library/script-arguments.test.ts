import assert from "node:assert/strict";
import * as library from "../../../automation/library/automation";
import { clusterFrom, matrixFrom } from "../../../automation/library/spec-from-argument";

const cluster = { mesos: "1.11.0" };
const matrix = { axes: { mesos: ["1.11.0"] }, test: { command: ["true"] } };
const circular: Record<string, unknown> = { ...cluster };
circular.masters = circular;

const mistakes: [keyof typeof library, unknown[], string][] = [
  ["runMatrix", [], "runMatrix: matrix: "],
  ["runMatrix", ["no-such.yaml"], "no-such.yaml: there is no such file"],
  ["runMatrix", [{ ...matrix, axes: { mesoss: ["1.11.0"] } }], "runMatrix: axes.mesoss: "],
  ["runMatrix", [{ ...matrix, test: { command: "npm test" } }], "runMatrix: test.command: "],
  ["runMatrix", [matrix, null], "runMatrix: options: "],
  ["runMatrix", [matrix, { retrys: 1 }], "runMatrix: options.retrys: "],
  ["runMatrix", [matrix, { concurrency: 0 }], "runMatrix: options.concurrency: "],
  ["runMatrix", [matrix, { select: { shard: { index: 0, count: 2 } } }], "runMatrix: options.select.shard: "],
  ["runMatrix", [matrix, { select: { only: ["mesos=2"] } }], "runMatrix: options.select.only: "],
  ["formatReport", [Promise.resolve()], "formatReport: report: "],
  ["startCluster", [{ ...cluster, masters: 3 }], "startCluster: masters: "],
  ["startCluster", [{ ...cluster, readyTimeout: 60 }], "startCluster: readyTimeout: "],
  ["startCluster", [{ mesos: Promise.resolve("1.11.0") }], "startCluster: mesos: a value of type Promise"],
  ["startCluster", [{ ...cluster, agents: [{ count: NaN }] }], "startCluster: agents[0].count: NaN"],
  ["startCluster", [circular], "startCluster: masters: this object contains itself"],
  ["startCluster", [cluster, { signal: new AbortController() }], "startCluster: options.signal: "],
  ["withCluster", [cluster], "withCluster: fn: "],
  ["upCluster", [cluster], "upCluster: name: a lasting cluster needs a name"],
  [
    "previewCluster",
    [{ ...cluster, name: "a" }, { confirm: ["task-lost"] }],
    "previewCluster: options.confirm: ",
  ],
  ["connectCluster", [cluster], "connectCluster: name: "],
  ["destroyCluster", [cluster], "destroyCluster: name: "],
  ["destroyCluster", ["no-such.yaml"], "no-such.yaml: there is no such file"],
  ["clusterSpec", [{ ...cluster, timings: "slow" }], "cluster: cluster.timings: "],
  ["matrixSpec", [{ ...matrix, cluster: {}, test: {} }], "matrix: test.command: "],
  ["clusterSpec", [circular], "clusterSpec: masters: this object contains itself"],
  ["matrixSpec", [{ ...matrix, name: 1n }], "matrixSpec: name: a value of type BigInt"],
  ["formatReport", [{ cells: [undefined], exitCode: 0 }], "formatReport: report: "],
  ["readClusterFile", ["a.yaml", { version: 1.11 }], "readClusterFile: overrides.version: "],
  ["clusterSpec", [{ ...cluster, name: "a" }, "b"], "clusterSpec: name: "],
  ["runMatrix", [matrix, { retries: 1 }], "runMatrix: options.retries: "],
  ["runMatrix", [{ ...matrix, test: () => 0 }], "runMatrix: test: "],
  ["runMatrix", [new URL("file:///matrix.yaml")], "runMatrix: a value of type URL"],
  ["startCluster", ["1.11.0"], "1.11.0: "],
  ["startCluster", [{ ...cluster, reuse: true }], "startCluster: reuse: "],
  ["startCluster", [cluster, { idleTimeout: "soon" }], "startCluster: options.idleTimeout: "],
  ["startCluster", [cluster, () => 0], "startCluster: options: "],
  ["withCluster", [cluster, {}, () => 0], "withCluster: fn: "],
  ["withCluster", [library.clusterSpec(cluster), () => 0, { mine: true }], "withCluster: options.mine: "],
  ["upCluster", ["staging"], "staging: "],
  ["readClusterFile", [], "readClusterFile: path: "],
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

  it("get the nearest option, else the place where it exists, else the list", async () => {
    const options = { retrys: 1, only: ["mesos=1.11.0"], giveUp: true } as library.RunMatrixOptions;
    await assert.rejects(library.runMatrix(matrix, options), ({ problems }: library.ConfigError) => {
      assert.match(problems.map(({ cure }) => cure).join("\n"), /retry\?\n.*in select\n.*reporter, select/);
      return true;
    });
  });
});
