import assert from "node:assert/strict";
import { mkdirSync, readdirSync, realpathSync } from "node:fs";
import * as path from "node:path";
import { bisect } from "../../../automation/runs/bisect/bisect";
import { readRunReport } from "../../../automation/runs/results/run-folder";
import { loadMatrixFile, readConfigText } from "../../../core/config/files/load";
import type { MatrixSpec } from "../../../core/model/spec/spec";
import { cli } from "../../helpers/harness";
import { matrixFile } from "../../helpers/matrix-file";
import { useScratch } from "../../helpers/scratch";
import { runReport } from "../../unit/report/fixtures";

const cluster = {
  marathon: { version: "1.7.216", image: "simulator" },
  apps: [{ file: "out/app.json" }],
  masters: { flags: { acls: { file: "out/acls.json" } } },
  agents: [{ resources: "file://out/resources", mounts: [{ source: "out/a.jar", target: "/a.jar" }] }],
};
const app = (cmd: string): string => JSON.stringify({ id: "/web", cmd, cpus: 0.1, mem: 32 });

describe("files that test.build creates", function () {
  this.timeout(120_000);
  const scratch = useScratch();
  beforeEach(() => {
    mkdirSync(scratch.at("out"));
  });

  // The matrix file is not in the working folder, so a path can be located only once its file exists.
  const write = (test: Record<string, unknown> = { build: ["true"] }): string =>
    scratch.file("m.yaml", matrixFile({ command: ["true"], versions: ["1.8.1", "1.11.0"], cluster, test }));
  const build = (cmd = "serve"): void => {
    const files = { "app.json": app(cmd), "acls.json": "{}", resources: "cpus:3;mem:512", "a.jar": "" };
    for (const [name, text] of Object.entries(files)) scratch.file(`out/${name}`, text);
  };
  const assertBuilt = (matrix: MatrixSpec | undefined, cmd = "serve"): void => {
    assert.ok(matrix?.afterBuild);
    const { cells } = matrix.afterBuild(matrix);
    assert.equal(cells.length, matrix.cells.length);
    for (const {
      cluster: { apps, masters, agents },
    } of cells) {
      assert.match(JSON.stringify(apps), new RegExp(`"cmd":"${cmd}"`));
      assert.deepEqual(masters.flags.acls, { file: scratch.at("out/acls.json") });
      assert.equal(agents[0]?.resources, "cpus:3;mem:512");
      assert.equal(
        realpathSync(agents[0].mounts?.[0]?.source ?? ""),
        realpathSync(`${scratch.path}/out/a.jar`),
      );
    }
  };

  it("may be missing until the build has run", () => {
    const matrix = loadMatrixFile(write());
    build();
    assertBuilt(matrix);
  });

  it("are read again after the build, for the cells that watch mode picked", () => {
    build("old");
    const matrix = loadMatrixFile(write());
    assert.match(JSON.stringify(matrix.cells[0]?.cluster.apps), /"old"/);
    build("new");
    assertBuilt({ ...matrix, cells: matrix.cells.slice(1) }, "new");
  });

  it("may be invalid before the build, which could otherwise never repair them", () => {
    build();
    scratch.file("out/app.json", "[");
    const matrix = loadMatrixFile(write());
    build();
    assertBuilt(matrix);
  });

  it("are resolved for the cells that bisect runs", async () => {
    const file = write();
    let first: MatrixSpec | undefined;
    const run = (matrix: MatrixSpec): Promise<ReturnType<typeof runReport>> => {
      first = matrix;
      return Promise.resolve(runReport([]));
    };
    const { signal } = new AbortController();
    const search = { good: "1.8.1", bad: "1.11.0", earlier: [], onProgress: () => undefined };
    await bisect(readConfigText(file), file, { ...search, run, signal });
    build();
    assertBuilt(first);
  });

  it("are required at once if there is no build", () => {
    assert.throws(() => loadMatrixFile(write({})), /out\/app\.json.*there is no such file/);
  });

  it("end the run with code 2 if the build did not create them", async () => {
    const out = scratch.at("runs");
    const { code, stderr } = await cli(["run", write(), "--out", out]);
    assert.equal(code, 2, stderr);
    assert.match(stderr, /building the test[^]*out\/app\.json.*there is no such file/);
    assert.equal(readRunReport(path.join(out, readdirSync(out)[0] ?? "")).exitCode, 2);
  });

  it("get a note from check while they are missing, and are checked once they exist", async () => {
    const file = write({ build: ["false"] });
    const fresh = await cli(["check", file]);
    assert.equal(fresh.code, 0, fresh.stderr);
    const noted = [...fresh.stdout.matchAll(/out\/(\S+) does not exist yet/g)].map(([, name]) => name);
    assert.deepEqual(noted.sort(), ["a.jar", "acls.json", "app.json", "resources"]);
    scratch.file("out/app.json", "[]");
    assert.equal((await cli(["check", file])).code, 2);
  });
});
