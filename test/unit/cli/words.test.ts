import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { Command } from "commander";
import { withEnv } from "../../helpers/with-env";
import { forThisShell } from "../../../core/system/invocation";
import { asTyped } from "../../../core/base/advice";
import { addClusterCommands } from "../../../automation/cli/cluster/commands";
import { addHelp } from "../../../automation/cli/help";
import { completion } from "../../../automation/cli/info/completion";
import { addInfoCommands } from "../../../automation/cli/info/commands";
import { addMatrixCommands } from "../../../automation/cli/matrix/commands";
import type { CellResult } from "../../../automation/report/run-report";
import { confirmCommand, suggestedCommand } from "../../../automation/cli/matrix/next-steps";
import { currentCommandLine } from "../../../automation/cli/typed";
import { widthOf, wrapped } from "../../../automation/terminal/wrap";
import { cellResult } from "../report/fixtures";

/** The suggestion after a rerun that has kept its clusters, which leaves only `bisect` and `compare`. */
const nextStep = (cells: readonly Partial<CellResult>[], run = {}): string[] =>
  suggestedCommand(cells.map(cellResult), { file: "m.yaml", keep: "on-failure", rerun: "failed", ...run });

describe("a message that suggests a command", () => {
  it("uses the program name that the user typed, so that the command can be pasted", () => {
    const message = "remove it with: mesos-matrix down a; see mesos-matrix's docs, or npx mesos-matrix run";
    assert.equal(asTyped(message, { cli: "mesos-matrix" }), message);
    assert.equal(
      asTyped("to remove: mesos-matrix down mesos-matrix", { cli: "bin/mesos-matrix" }),
      "to remove: bin/mesos-matrix down mesos-matrix",
    );
    using _typed = withEnv({ MESOS_MATRIX_TYPED: "/my $x/it's" });
    assert.equal(forThisShell("mesos-matrix ls"), "'/my $x/it'\\''s' ls");
    assert.equal(asTyped("mesos-matrix ls", { cli: "npx mesos-matrix" }), "npx mesos-matrix ls");
  });

  it("inserts the suggested option between the user's arguments and the test command", () => {
    assert.equal(
      currentCommandLine("up", ["--keep"], ["--quiet", "up", "my cluster.yaml", "--", "sh", "-c", "a && up"]),
      "mesos-matrix up --quiet 'my cluster.yaml' --keep -- sh -c 'a && up'",
    );
  });

  it("confirms a lead with a run that also has the passing cell", () => {
    const given = [
      "run",
      "m.yaml",
      "--shard",
      "1/2",
      "--retry=0",
      "--only",
      "a=1 b=2",
      "--rerun=failed",
      "--watch",
    ];
    assert.equal(confirmCommand(given), "mesos-matrix run m.yaml --only 'a=1 b=2' --retry 1");
  });

  it("suggests keeping the cluster of an unexplained failure, or else running only the failed cells", () => {
    const after = (verdicts: CellResult["verdict"][], options = {}): string[] =>
      suggestedCommand(
        verdicts.map((verdict) => cellResult({ verdict })),
        { file: "m.yaml", keep: "never", ...options },
        ["run", "m.yaml"],
      );
    assert.deepEqual(after(["passed", "failed"]), [
      "to keep a failed cluster for inspection: mesos-matrix run m.yaml --rerun=failed --keep=on-failure",
    ]);
    assert.deepEqual(after(["passed", "failed"], { keep: "on-failure" }), [
      "to run only what failed: mesos-matrix run m.yaml --rerun=failed",
    ]);
    assert.deepEqual(after(["not-ready"]), [
      "to keep a failed cluster for inspection: mesos-matrix run m.yaml --keep=on-failure",
    ]);
    assert.deepEqual(after(["passed", "failed"], { keep: "on-failure", rerun: "failed" }), []);
    assert.doesNotMatch(after(["passed", "failed"], { shard: { index: 2, count: 2 } }).join(), /--rerun/);
    assert.deepEqual(after(["passed", "refused"]), []);
  });

  it("suggests bisecting where the verdict changes", () => {
    const verdicts = { "1.11.0": "passed", "1.4.3": "failed", "1.8.1": "error", "1.7.3": "failed" } as const;
    const cells = Object.entries(verdicts).map(([mesos, verdict]) => ({ coordinates: { mesos }, verdict }));
    assert.deepEqual(nextStep(cells, { file: "my m.yaml" }), [
      "to find the version that changed the result: mesos-matrix bisect 'my m.yaml' --bad 1.7.3 --good 1.11.0",
    ]);
    assert.match(nextStep(cells, { out: "out" })[0] ?? "", / --out out$/);
    assert.deepEqual(nextStep(cells.slice(1)), []);
    const oneCommit = [
      { coordinates: { mesos: "1.8.0-rc3" }, verdict: "passed" },
      { coordinates: { mesos: "1.8.0" }, verdict: "failed" },
    ] as const;
    assert.deepEqual(nextStep(oneCommit), []);
    const twoAxes = cells.map((cell) => ({ ...cell, coordinates: { ...cell.coordinates, timings: "fast" } }));
    assert.deepEqual(nextStep(twoAxes), []);
  });

  it("suggests bisecting up to a candidate that the table lacks, but not between neighbours", () => {
    const between = (good: string, bad: string): string[] =>
      nextStep([
        { coordinates: { mesos: bad }, verdict: "failed" },
        { coordinates: { mesos: good }, verdict: "passed" },
      ]);
    assert.match(between("1.10.0", "1.12.0-rc2").join(), /--good 1\.10\.0 --bad 1\.12\.0-rc2$/);
    assert.deepEqual(between("1.12.0-rc1", "1.12.0-rc2"), []);
    assert.deepEqual(between("1.11.0", "1.12.0-rc1"), []);
    assert.deepEqual(between("1.11.0", "1.10.0"), []);
  });

  it("suggests comparing a cell that failed again with one that passed in the earlier run", () => {
    const cell = (mesos: string, verdict: CellResult["verdict"], more = {}): CellResult =>
      cellResult({ displayName: `mesos=${mesos}`, coordinates: { mesos }, verdict, ...more });
    const earlier = [cell("1.4.3", "passed"), cell("1.9.0", "passed"), cell("1.11.0", "failed")];
    const again = [cell("1.11.0", "failed")];
    assert.deepEqual(nextStep(again, { earlier }), [
      "to compare it with a cell that passed earlier: mesos-matrix compare mesos=1.11.0 mesos=1.9.0",
    ]);
    assert.match(
      nextStep(again, { earlier, out: "my runs", previous: "old/report.json" })[0] ?? "",
      / mesos=1.11.0 old\/mesos=1.9.0 --out 'my runs'$/,
    );
    assert.deepEqual(nextStep([cell("1.11.0", "passed")], { earlier }), []);
    assert.deepEqual(nextStep([cell("1.11.0", "failed", { difference: { findings: [] } })], { earlier }), []);
    assert.deepEqual(nextStep(again, { earlier: again }), []);
  });
});

describe("terminal text wrapping", () => {
  it("wraps at spaces and indents the continuation lines", () => {
    const text = `${"word ".repeat(10).trim()}\n  since     ${"fact ".repeat(9).trim()}\n\nshort`;
    assert.deepEqual(wrapped(text, 42).split("\n"), [
      "word word word word word word word word",
      "  word word",
      "  since     fact fact fact fact fact fact",
      "            fact fact fact",
      "",
      "short",
    ]);
    assert.equal(wrapped(text, widthOf({ columns: 42 })), text, "text is not wrapped without a terminal");
  });

  it("never breaks commands, addresses or paths", () => {
    for (const part of [
      "mesos-matrix up --name a-long-name --keep -- sh -c 'a; b, c'",
      'eval "$(mesos-matrix env a-very-long-name-of-a-cluster)"',
      "'/home/my user/mesos-matrix' logs a-very-long-name-of-a-cluster master-1",
      "http://10.241.144.21:5050/a/very/long/path/that/fills/a/whole/line/by/itself",
    ]) {
      const lines = wrapped(`it was not kept; to see what it was: ${part}; or wait a little for it`, 60);
      assert.ok(
        lines.split("\n").some((line) => line.trim().replace(/;$/, "") === part),
        lines,
      );
    }
    const path = "report: /home/my user/my project with a long name/.mesos-matrix/runs/1/report.html";
    assert.equal(wrapped(path, 60), path);
    const command = "    $ echo a; curl --output a-file-with-a-name https://example.org/a-file-with-a-name";
    assert.equal(wrapped(command, 60), command);
  });
});

/** Builds the CLI with all of its commands. Their actions do nothing. */
function commands(): Command {
  const act = (): Promise<void> => Promise.resolve();
  const root = new Command("mesos-matrix").exitOverride().option("--quiet");
  for (const add of [addMatrixCommands, addInfoCommands, addClusterCommands]) add(root, act);
  addHelp(root);
  return root;
}

describe("shell completion", () => {
  /** Two fake docker clients. The first lists the clusters try-1 and try-2; the second cannot reach an engine. */
  const docker = `docker() { case "$*" in *cluster=try-1*) echo master-1 ;; *) printf 'try-2\\ntry-1\\ntry-1\\n' ;; esac; }`;
  const noDocker = "docker() { echo 'Cannot connect to the Docker daemon' >&2; return 1; }";

  const completedWith = (client: string, words: readonly string[]): string => {
    const program = `${client}; XDG_STATE_HOME=/nowhere
      ${completion(commands(), "bash")}
      COMP_WORDS=("$@"); COMP_CWORD=$(($# - 1)); _mesos_matrix; echo "\${COMPREPLY[@]}"`;
    const { stdout, stderr } = spawnSync("bash", ["-c", program, "bash", "mesos-matrix", ...words]);
    assert.equal(stderr.toString(), "");
    return stdout.toString().trim();
  };
  const completed = (...words: string[]): string => completedWith(docker, words);

  it("completes commands, options and option values", () => {
    assert.equal(completed("bi"), "bisect");
    assert.equal(completed("--quiet", "run", "--re"), "--rerun --retry --reuse --refresh-images");
    assert.equal(completed("report", "--format", "j"), "json junit");
    assert.equal(completed("preview", "--format", ""), "text json markdown annotations");
    assert.equal(completed("upgrade", "try-1", "--to", "1.10"), "1.10.0-rc1 1.10.0");
    assert.equal(completed("run", "--keep", "=", "on"), "on-failure");
    assert.equal(completed("run", "--keep", "="), "never on-failure always");
    assert.equal(completed("run", "--keep", "=", "always", "--ret"), "--retry");
    assert.equal(completed("schema", "m"), "matrix");
    assert.equal(completed("run", ""), "", "file names are left to the shell");
    assert.equal(completed("up", "--", "--"), "", "the user's own command is not completed");
  });

  it("completes cluster and node names if Docker is reachable", () => {
    assert.equal(completed("down", "t"), "try-1 try-2");
    assert.equal(completed("logs", "--tail", "5", "try-1", ""), "leader master-1");
    assert.equal(completed("kill", "try-1", ""), "leader master-1");
    assert.equal(completedWith(noDocker, ["down", ""]), "");
  });
});

describe("CLI help", () => {
  it("gives every command a category and an example", async () => {
    const root = commands();
    let text = "";
    for (const command of root.commands) {
      assert.notEqual(command.helpGroup(), "", command.name());
      command.configureOutput({ writeOut: (part) => (text += part) });
      await assert.rejects(root.parseAsync([command.name(), "--help"], { from: "user" }), /outputHelp/);
      assert.match(text, new RegExp(`Example:\\n  .*mesos-matrix ${command.name()}\\b`), command.name());
    }
  });
});
