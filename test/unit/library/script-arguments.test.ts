import assert from "node:assert/strict";
import * as library from "../../../automation/library/automation";
import { clusterFrom, matrixFrom } from "../../../automation/library/spec-from-argument";
import type { Mistake } from "../config/problems";

const cluster = { mesos: "1.11.0" };
const matrix = { axes: { mesos: ["1.11.0"] }, test: { command: ["true"] } };
const circular: Record<string, unknown> = { ...cluster };
circular.masters = circular;

const mistakes: [
  call: keyof typeof library,
  args: unknown[],
  place: string,
  mistake: Mistake,
  detail?: RegExp,
][] = [
  ["runMatrix", [], "runMatrix", "matrix: missing"],
  ["runMatrix", ["no-such.yaml"], "no-such.yaml", ": invalid", /no such file/],
  ["runMatrix", [{ ...matrix, axes: { mesoss: ["1.11.0"] } }], "runMatrix", "axes.mesoss: unknown-key"],
  ["runMatrix", [{ ...matrix, test: { command: "npm test" } }], "runMatrix", "test.command: wrong-type"],
  ["runMatrix", [matrix, null], "runMatrix", "options: wrong-type"],
  ["runMatrix", [matrix, { retrys: 1 }], "runMatrix", "options.retrys: unknown-key"],
  ["runMatrix", [matrix, { concurrency: 0 }], "runMatrix", "options.concurrency: wrong-type"],
  [
    "runMatrix",
    [matrix, { select: { shard: { index: 0, count: 2 } } }],
    "runMatrix",
    "options.select.shard: wrong-type",
  ],
  ["runMatrix", [matrix, { select: { only: ["mesos=2"] } }], "runMatrix", "options.select.only: invalid"],
  ["formatReport", [Promise.resolve()], "formatReport", "report: wrong-type"],
  ["startCluster", [{ ...cluster, masters: 3 }], "startCluster", "masters: wrong-type"],
  ["startCluster", [{ ...cluster, readyTimeout: 60 }], "startCluster", "readyTimeout: wrong-type"],
  ["startCluster", [{ mesos: Promise.resolve("1.11.0") }], "startCluster", "mesos: invalid", /Promise/],
  [
    "startCluster",
    [{ ...cluster, agents: [{ count: NaN }] }],
    "startCluster",
    "agents[0].count: invalid",
    /NaN/,
  ],
  ["startCluster", [circular], "startCluster", "masters: invalid", /itself/],
  [
    "startCluster",
    [cluster, { signal: new AbortController() }],
    "startCluster",
    "options.signal: wrong-type",
  ],
  ["withCluster", [cluster], "withCluster", "fn: missing"],
  ["upCluster", [cluster], "upCluster", "name: invalid", /lasting/],
  [
    "previewCluster",
    [{ ...cluster, name: "a" }, { confirm: ["task-lost"] }],
    "previewCluster",
    "options.confirm: wrong-type",
  ],
  ["connectCluster", [cluster], "connectCluster", "name: missing"],
  ["destroyCluster", [cluster], "destroyCluster", "name: missing"],
  ["destroyCluster", ["no-such.yaml"], "no-such.yaml", ": invalid", /no such file/],
  ["clusterSpec", [{ ...cluster, timings: "slow" }], "cluster", "cluster.timings: unknown-value"],
  ["matrixSpec", [{ ...matrix, cluster: {}, test: {} }], "matrix", "test.command: missing"],
  ["clusterSpec", [circular], "clusterSpec", "masters: invalid", /itself/],
  ["matrixSpec", [{ ...matrix, name: 1n }], "matrixSpec", "name: invalid", /BigInt/],
  ["formatReport", [{ cells: [undefined], exitCode: 0 }], "formatReport", "report: wrong-type"],
  ["readClusterFile", ["a.yaml", { version: 1.11 }], "readClusterFile", "overrides.version: wrong-type"],
  ["clusterSpec", [{ ...cluster, name: "a" }, "b"], "clusterSpec", "name: invalid"],
  ["runMatrix", [matrix, { retries: 1 }], "runMatrix", "options.retries: unknown-key"],
  ["runMatrix", [{ ...matrix, test: () => 0 }], "runMatrix", "test: invalid"],
  ["runMatrix", [new URL("file:///matrix.yaml")], "runMatrix", ": invalid", /URL/],
  ["startCluster", ["1.11.0"], "1.11.0", ": invalid"],
  ["startCluster", [{ ...cluster, reuse: true }], "startCluster", "reuse: unknown-key"],
  ["startCluster", [cluster, { idleTimeout: "soon" }], "startCluster", "options.idleTimeout: wrong-type"],
  ["startCluster", [cluster, () => 0], "startCluster", "options: wrong-type"],
  ["withCluster", [cluster, {}, () => 0], "withCluster", "fn: wrong-type"],
  [
    "withCluster",
    [library.clusterSpec(cluster), () => 0, { mine: true }],
    "withCluster",
    "options.mine: unknown-key",
  ],
  ["upCluster", ["staging"], "staging", ": invalid"],
  ["readClusterFile", [], "readClusterFile", "path: missing"],
];

describe("the arguments of a script in JavaScript", () => {
  for (const [name, args, place, mistake, detail] of mistakes) {
    it(`get the ConfigError "${mistake}" in ${place}`, async () => {
      const call = library[name] as (...args: unknown[]) => unknown;
      await assert.rejects(
        Promise.resolve().then(() => call(...args)),
        (error) => {
          assert.ok(error instanceof library.ConfigError, String(error));
          const [first] = error.problems;
          assert.deepEqual([first?.place.file, `${first?.path}: ${first?.kind}`], [place, mistake]);
          if (detail !== undefined) assert.match(error.message, detail);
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
