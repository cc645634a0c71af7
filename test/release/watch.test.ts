import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdirSync, readdirSync, renameSync } from "node:fs";
import type { RunReport } from "../../automation/report/run-report";
import { until } from "../helpers/until";
import { Project } from "../helpers/warm-project";
import { patient, reportOf, type Running } from "../helpers/harness";
import { matrixFile } from "../helpers/matrix-file";
import { needsClusters } from "../helpers/needs";

const settings = { test: { framework: false }, cluster: { masters: { flags: patient } } };

/** Resolves when the watch command has become idle for the n-th time. */
const idle = (running: Running, n: number): Promise<void> =>
  running.sees(new RegExp(`(?:^watching for changes[^]*?){${n}}`, "m"));

async function stop(running: Running): Promise<void> {
  running.child.kill("SIGINT");
  await running.ended;
}

const summary = ({ cells }: RunReport): string[] =>
  cells.map(({ verdict, reused }) => `${verdict} on a ${reused === true ? "warm" : "new"} cluster`);

describe("run --watch", function () {
  this.timeout(900_000);
  needsClusters(2).it("tests every save of a session on warm clusters, and rests otherwise", async () => {
    await using project = new Project();
    const { scratch } = project;
    // Save by renaming, so that a stall between truncating and writing a file cannot cause an extra round.
    const save = (name: string, text: string): void =>
      renameSync(scratch.file(`${name}~`, text), scratch.at(name));
    const saveMatrix = (matrix: Parameters<typeof matrixFile>[0]): void =>
      save("matrix.yaml", matrixFile(matrix));
    save(".gitignore", "broken\nignored\ntarget\n");
    save("broken", "1.11.0\n");
    execFileSync("sh", ["-c", "git init --quiet && git add --force broken"], { cwd: scratch.path });
    saveMatrix({ ...settings, command: ["sleep", "600"], test: { ...settings.test, timeout: "10m" } });
    const options = ["--watch", "--json", "--out", "runs", "--concurrency", "1"];
    const running = project.start("run", "matrix.yaml", ...options);
    await using _ = { [Symbol.asyncDispose]: () => stop(running) };

    // Editing the matrix cancels the running test, and only the new cell gets a new cluster.
    await running.sees(/: test$/m);
    const script = 'date >>ignored; ! grep -qx "$MESOS_MATRIX_MESOS_VERSION" broken';
    saveMatrix({ ...settings, versions: ["1.8.1", "1.11.0"], command: ["sh", "-c", script] });
    await idle(running, 1);

    // The file is ignored but tracked. The cell that failed starts first.
    save("broken", "");
    await idle(running, 2);

    save("matrix.yaml", "kind: [");
    await idle(running, 3);

    // The cluster is replaced by one that writes to the project, and that mounts the build's output.
    const logs = scratch.at("logs");
    for (const name of ["logs", "target"]) mkdirSync(scratch.at(name));
    const mounts = [
      { source: "logs", target: "/logs", readOnly: false },
      { source: "target", target: "/target" },
    ];
    saveMatrix({
      command: ["sh", "-c", '[ ! -e litter ] || date >"log-$$"'],
      test: { ...settings.test, build: ["sh", "-c", "date +%N >target/built"] },
      cluster: { masters: { flags: { ...patient, log_dir: "/logs" }, mounts } },
    });
    await idle(running, 4);
    const startups = (): number => readdirSync(logs).filter((name) => name.includes(".log.INFO.")).length;
    await until("the reset restarts the master", () => startups() > 1 || undefined, 180);

    // From now on, the test creates another file in every round.
    save("litter", "");
    await idle(running, 5);

    await stop(running);
    const { code, stdout, stderr } = await running.ended;
    assert.equal(code, 130, stderr);
    const story = /^changed: .*|^\S+(?=: test$)|^matrix\.yaml:1|^.*out of date.*|^.* is a writable mount/gm;
    const littering = ["mesos=1.11.0", "this round may be out of date: log-N changed", "changed: log-N"];
    assert.deepEqual(stderr.replaceAll(/log-\d+/g, "log-N").match(story), [
      ...["mesos=1.11.0", "this round may be out of date: matrix.yaml changed"],
      ...["changed: matrix.yaml", "mesos=1.8.1", "mesos=1.11.0"],
      ...["changed: broken", "mesos=1.11.0", "mesos=1.8.1"],
      ...[
        "changed: matrix.yaml",
        "matrix.yaml:1",
        "nothing was tested, so the verdicts above are out of date",
      ],
      ...["changed: matrix.yaml", "logs is a writable mount", "mesos=1.11.0"],
      ...["changed: litter", ...littering, ...littering, ...littering, ...littering],
      ...["mesos=1.11.0", "the verdicts above may be out of date: log-N changed"],
    ]);
    const reports = stdout.split(/(?<=^\}\n)/m).map((text) => reportOf(text));
    assert.deepEqual(reports.map(summary), [
      ["passed on a new cluster", "failed on a warm cluster"],
      ["passed on a warm cluster", "passed on a warm cluster"],
      ["passed on a new cluster"],
      ...Array<string[]>(5).fill(["passed on a warm cluster"]),
    ]);
    const kept = readdirSync(scratch.at("runs")).filter((name) => !name.startsWith("."));
    // The second of these rounds has the newest result of 1.8.1.
    const expected = [...reports.slice(1, 2), ...reports.slice(-5)].map(({ run }) => run);
    assert.deepEqual(kept.sort(), expected.sort());
    assert.equal(
      project.clusters().length,
      2,
      "the removed cell's cluster stays, and the replaced one does not",
    );
  });
});
