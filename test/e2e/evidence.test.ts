import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import * as path from "node:path";
import type { RunReport } from "../../automation/report/run-report";
import { docker } from "../../core/engine/docker";
import { cli, labelled, objectsOfRun, reportOf, root, Scratch, succeeds } from "../helpers/harness";
import { matrixFile } from "../helpers/matrix-file";
import { needsClusters } from "../helpers/needs";

/** A test script whose outcome depends on the Mesos version. */
const failing = `
case $MESOS_MATRIX_MESOS_VERSION in
  1.11.0) echo "2 of 3 tasks finished"; exit 1 ;;
  1.4.3) docker kill $MESOS_MATRIX_CLUSTER-agent-1
    until grep -q '"Action":"die"' "$MESOS_MATRIX_OUT/engine-events.jsonl"; do sleep 0.1; done
    exit 1 ;;
  *) exit 0 ;;
esac`;

needsClusters(3).describe("a failed matrix cell", function () {
  const scratch = new Scratch();
  let report: RunReport;
  let table = "";
  const cell = (version: string): RunReport["cells"][number] =>
    report.cells.find(({ coordinates }) => coordinates.mesos === version)!;

  before(async () => {
    const versions = ["1.11.0", "1.4.3", "1.8.1"];
    const file = scratch.file("m.yaml", matrixFile({ versions, command: ["sh", "-c", failing] }));
    const out = scratch.at("out");
    const { code, stdout, stderr } = await cli(["run", file, "--out", out, "--keep", "on-failure"]);
    assert.equal(code, 5, stderr);
    table = stdout;
    const folder = /^report: (\S+)\/report\.html$/m.exec(stdout)?.[1] ?? "";
    report = reportOf(readFileSync(path.join(folder, "report.json"), "utf8"));
  });
  after(async () => {
    for (const { name, kept } of report.cells) if (kept) await cli(["down", name]);
    scratch[Symbol.dispose]();
  });

  it("has the likely cause of its failure shown in every report format", () => {
    assert.equal(cell("1.11.0").cause?.id, "unknown");
    assert.equal(cell("1.4.3").cause?.id, "killed");
    assert.equal(cell("1.8.1").cause, null);
    const expected = "agent-1 was killed from outside (exit code 137, SIGKILL) while the test ran";
    for (const file of ["report.md", "report.html", "junit.xml"]) {
      const text = readFileSync(path.join(report.out, file), "utf8");
      assert.ok(text.includes(expected), file);
      assert.match(text, /more details on mesos=\S+ are in its logs: see test\.log/, file);
    }
    assert.match(table, /^more details on mesos=\S+ .* story\.txt$/m);
    assert.ok(table.includes(`likely cause: ${expected}`), table);
  });

  it("has a single timeline of Docker, node and test events", () => {
    const { events } = cell("1.4.3");
    const place = (source: string, text: string): number => {
      const found = events.findIndex((event) => event.source === source && event.text.includes(text));
      assert.ok(
        found >= 0,
        `${source}: ${text} in\n${events.map((e) => `${e.source}: ${e.text}`).join("\n")}`,
      );
      return found;
    };
    assert.ok(place("master-1", "Elected as the leading master") < place("master-1", "Registered agent"));
    assert.ok(place("master-1", "Registered agent") < place("test", "the test starts"));
    assert.ok(place("test", "the test starts") < place("agent-1", "exits with code 137"));
    assert.ok(place("agent-1", "exits with code 137") < place("test", "the test exits with code 1"));
  });

  it("keeps its cluster for debugging if --keep on-failure is given", async () => {
    const kept = report.cells.filter((one) => one.kept).map(({ coordinates }) => coordinates.mesos);
    assert.deepEqual(kept, ["1.11.0", "1.4.3"]);
    assert.deepEqual(await labelled(`mesos-matrix.cluster=${cell("1.8.1").name}`), []);
    const { name } = cell("1.11.0");
    assert.match(table, new RegExp(`^the cluster ${name} is kept\n  addresses: \\S+ env ${name}`, "m"));
    const env = await cli(["env", name, "--json"]);
    assert.equal(env.code, 0, env.stderr);
    const { MESOS_MATRIX_MASTER: master = "" } = JSON.parse(env.stdout) as Record<string, string>;
    assert.equal((await fetch(`http://${master}/health`)).status, 200);
    const logs = await cli(["logs", name, "master-1"]);
    assert.match(logs.stdout, /Elected as the leading master/);
    const ls = await cli(["ls"]);
    assert.match(
      ls.stdout,
      new RegExp(`^${name} .*kept by run ${report.run} in .*/${path.basename(root)}$`, "m"),
    );
    for (const one of ["1.11.0", "1.4.3"]) {
      await succeeds(cli(["down", cell(one).name]));
    }
    assert.deepEqual(await objectsOfRun(report.run), []);
    await assert.rejects(docker(["volume", "inspect", `${name}-kept`]));
  });
});
