import assert from "node:assert/strict";
import { once } from "node:events";
import * as path from "node:path";
import { readClusterFile, startCluster, upCluster } from "../../../automation/library/automation";
import { lastingName } from "../../../automation/library/lasting-cluster";
import { clusterFrom, matrixFrom } from "../../../automation/library/spec-from-argument";
import { Scratch } from "../../helpers/harness";
import { withEnv } from "../../helpers/with-env";

const stackConfig = (cluster: string): string => `config:\n  mesos-matrix:cluster: ${cluster}\n`;
const matrixOf = (cluster: string) =>
  matrixFrom("runMatrix", { cluster, axes: { mesos: ["1.9.0", "1.11.0"] }, test: { command: ["true"] } });

describe("a stack's config in a script", () => {
  const settings =
    '{"name": "own", "mesos": "1.10.0", "masters": {"count": 3, "env": {"A": "1.10"}}, "flags": {"acls": {"file": "acls.json"}}}';

  for (const [form, cluster] of Object.entries({ mapping: settings, "JSON text": `'${settings}'` }))
    it(`is read from a ${form}, with paths beside the file`, () => {
      using project = new Scratch();
      const acls = project.file("acls.json", "{}");
      const file = project.file("Pulumi.dev.yaml", stackConfig(cluster));
      const specs = [
        clusterFrom("startCluster", file),
        readClusterFile(file, { version: "1.8.1" }),
        ...matrixOf(file).cells.map((cell) => cell.cluster),
      ];
      assert.deepEqual(
        specs.map(({ masters, flags }) => [masters.version, masters.count, masters.env.A, flags.acls]),
        ["1.10.0", "1.8.1", "1.9.0", "1.11.0"].map((version) => [version, 3, "1.10", { file: acls }]),
      );
    });

  it("is refused with the line of a mistake, and if a value is not encrypted with a passphrase", () => {
    using project = new Scratch();
    const wrong = project.file("Pulumi.a.yaml", stackConfig("{ mesos: 1.11.0, master: {} }"));
    assert.throws(() => matrixOf(wrong), /Pulumi\.a\.yaml:2:/);
    const secret = project.file(
      "Pulumi.b.yaml",
      stackConfig("{ mesos: 1.11.0, flags: { acls: { secure: v1:x } } }"),
    );
    for (const read of [matrixOf, readClusterFile])
      assert.throws(
        () => read(secret),
        /flags\.acls: this value is not encrypted with a passphrase[^]*secret: \{ env/,
      );
  });

  it("is not deployed by upCluster", async () => {
    using project = new Scratch();
    await assert.rejects(
      upCluster(project.file("Pulumi.dev.yaml", stackConfig("{ mesos: 1.11.0 }"))),
      /pulumi up/,
    );
  });
});

describe("a cluster file in a script", () => {
  const text =
    "apiVersion: mesos-matrix/v1\nkind: Cluster\ncluster: { mesos: 1.11.0, masters: { count: 3 } }\n";

  it("is the cluster of a matrix", () => {
    using project = new Scratch();
    assert.equal(matrixOf(project.file("small.yaml", text)).cells[0]?.cluster.masters.count, 3);
  });

  it("names the cluster to destroy, as do its spec and settings", () => {
    using project = new Scratch();
    const file = project.file("small.yaml", text);
    for (const cluster of ["small", file, readClusterFile(file), { name: "small", mesos: "1.11.0" }])
      assert.equal(lastingName("destroyCluster", cluster), "small");
  });
});

describe("startCluster in a matrix", () => {
  const cluster = { mesos: "1.11.0" };
  const inCell = (folder: string): Disposable =>
    withEnv({
      MESOS_MATRIX_CLUSTER_FILE: path.join(folder, "cluster.json"),
      MESOS_MATRIX_CELL: "mesos=1.4.3",
      MESOS_MATRIX_MASTER: "127.0.0.1:9",
    });

  it("gives the cell's cluster with useCell, without Docker", async () => {
    using out = new Scratch();
    out.file("cluster.json", '{ "cluster": "cell" }');
    using _cell = inCell(out.path);
    await using started = await startCluster(cluster, { useCell: true });
    assert.deepEqual([started.name, started.leaderUrl], ["cell", "http://127.0.0.1:9"]);
  });

  it("otherwise warns that the cell is not tested", async () => {
    using _cell = inCell("gone");
    const warned = once(process, "warning");
    await assert.rejects(startCluster(cluster, { signal: AbortSignal.abort() }), { name: "AbortError" });
    assert.match(String(await warned), /Mesos 1\.11\.0, so it does not test mesos=1\.4\.3\n.*useCell: true/);
  });

  it("refuses the variables of a cluster that is gone", async () => {
    using _cell = inCell("gone");
    await assert.rejects(startCluster(cluster, { useCell: true }), /unset it/);
  });
});
