import assert from "node:assert/strict";
import { mkdirSync, symlinkSync } from "node:fs";
import * as path from "node:path";
import { findComposeFile } from "../../../automation/cli/info/compose-project";
import { schemaLine } from "../../../automation/cli/info/schema-line";
import { testCommand } from "../../../automation/cli/info/test-command";
import { packageRoot } from "../../../core/system/paths";
import { clusterNotes, matrixNotes } from "../../../core/change/notes";
import { cluster, matrix } from "../config/problems";
import { Scratch } from "../../helpers/harness";
import { initIn } from "./run-init";

const withMake = { Makefile: "test:\n" };

/** Uncomments every commented-out key and list entry. */
const uncommentAll = (text: string): string =>
  text
    .split("\n")
    // If a key is followed by a commented-out example of the same key, keep only the example.
    .filter(
      (line, i, lines) =>
        !/^\s*# /.test(lines[i + 1] ?? "") ||
        keyOf(line) === undefined ||
        keyOf(lines[i + 1]) !== keyOf(line),
    )
    .map((line) => line.replace(/^(\s*)# (?=[a-z]\w*: )/, "$1"))
    .join("\n");

const keyOf = (line = ""): string | undefined => /^\s*(?:# )?([a-zA-Z]\w*):/.exec(line)?.[1];

describe("mesos-matrix init", () => {
  it("writes a valid cluster file that contains the default settings", () => {
    const text = initIn("cluster");
    const spec = cluster(text, "cluster");
    assert.deepEqual(clusterNotes(spec), []);
    assert.deepEqual(
      spec,
      cluster('apiVersion: mesos-matrix/v1\nkind: Cluster\ncluster: { mesos: "1.11.0" }\n', "cluster"),
    );
  });

  it("writes a matrix file that passes all compatibility checks", () => {
    const spec = matrix(initIn("matrix", withMake));
    assert.deepEqual(matrixNotes(spec), []);
    assert.equal(spec.cells.length, 2);
    assert.deepEqual([spec.test.timeout, spec.test.build], [600, undefined]);
  });

  it("says how to use a project's Compose file", () => {
    const hints = (example: string) =>
      findComposeFile(path.join(packageRoot, "examples", example), "m.yaml").notes;
    assert.match(hints("containers").join(), /"containers: compose\.yaml"[^]*\$\{MESOS_MATRIX_MASTER\}/);
    assert.deepEqual(hints("guide"), []);
  });

  it("writes files that stay valid when their examples are uncommented", () => {
    const spec = cluster(uncommentAll(initIn("cluster")));
    assert.equal(spec.name, "my-cluster");
    assert.equal(spec.agents[0]?.attributes.rack, "a");
    assert.equal(spec.masters.flags.max_completed_frameworks, "5");
    assert.equal(spec.marathon?.version, "1.8.244");
    assert.equal(spec.mesosDns?.domain, "mesos");
    assert.equal(spec.apps.length, 1);
    const { cells } = matrix(uncommentAll(initIn("matrix", withMake)));
    assert.deepEqual(
      cells.map(({ displayName }) => displayName),
      ["mesos=1.11.0", "mesos=1.6.2"],
    );
  });

  it("passes the master's address in the environment variable that the project already uses", () => {
    const found = (files: Record<string, string>): string =>
      Object.entries(matrix(initIn("matrix", { ...withMake, ...files })).test.env)
        .map(([name, value]) => `{ ${name}: ${JSON.stringify(value)} }`)
        .join();
    const go = 'addr := os.Getenv("TASKER_MASTER")';
    assert.equal(found({ "pkg/main.go": go }), '{ TASKER_MASTER: "${MESOS_MATRIX_MASTER}" }');
    assert.equal(
      found({ "f.ts": "const url = process.env.TASKER_MESOS_URL;" }),
      '{ TASKER_MESOS_URL: "http://${MESOS_MATRIX_MASTER}" }',
    );
    assert.equal(
      found({ "f.py": 'os.getenv("MESOS_URL", "localhost:5050")' }),
      '{ MESOS_URL: "${MESOS_MATRIX_MASTER}" }',
    );
    const python = 'M = os.environ.get("MESOS_URL", "http://localhost:5050")';
    assert.equal(found({ "f.py": python }), '{ MESOS_URL: "http://${MESOS_MATRIX_MASTER}" }');
    assert.equal(
      found({ "f.ts": "const m = process.env.MY_MASTER ?? fail();" }),
      '{ MY_MASTER: "${MESOS_MATRIX_MASTER}" }',
    );
    assert.equal(
      found({ "src/main.rs": '    #[arg(long, env = "SCHED_MASTER")]' }),
      '{ SCHED_MASTER: "${MESOS_MATRIX_MASTER}" }',
    );
    for (const files of [
      { "lib/a.rb": 'ENV.fetch("MESOS_MASTER", "localhost:5050")' },
      { "a.cpp": 'std::getenv("MESOS_MASTER")' },
      { "A.java": 'System.getenv().getOrDefault("MESOS_MASTER", "localhost:5050")' },
      { "A.kt": 'System.getenv()["MESOS_MASTER"]' },
      { "A.scala": 'sys.env.getOrElse("MESOS_MASTER", "localhost:5050")' },
    ])
      assert.equal(found(files), '{ MESOS_MASTER: "${MESOS_MATRIX_MASTER}" }');
    assert.equal(found({ "f.py": python, "pkg/main.go": go }), "", "two candidates are ambiguous");
    assert.equal(
      found({
        "node_modules/x/f.js": "process.env.MY_MASTER",
        "f.js": "process.env.MESOS_MATRIX_MASTER + process.env.MASTER_KEY",
        "f.rs": 'env::var("MESOS_NATIVE_JAVA_LIBRARY")',
      }),
      "",
    );
  });

  it("detects the project's test command", () => {
    const found = (files: Record<string, string>): string | undefined => {
      using project = new Scratch();
      for (const [name, text] of Object.entries(files)) project.file(name, text);
      const { command = [], build } = testCommand(project.path) ?? {};
      const before = build === undefined ? [] : [`once before: ${build.join(" ")}`];
      return command.length === 0 ? undefined : [command.join(" "), ...before].join(", ");
    };
    const script = (test: string): Record<string, string> => ({
      "package.json": JSON.stringify({ scripts: { test } }),
    });
    assert.equal(found(script("mocha -R dot")), "npm test -- --exit");
    assert.equal(found({ ...script("tsc && jest -i"), "yarn.lock": "" }), "yarn test --forceExit");
    for (const test of ["node --test", "mocha --exit -R dot", "jest && eslint ."])
      assert.equal(found(script(test)), "npm test");
    assert.equal(
      found({
        "package.json": '{"scripts": {"test": "echo \\"Error: no test specified\\" && exit 1"}}',
        Makefile: "all: x\ntest: all\n\t./run\n",
      }),
      "make test",
    );
    assert.equal(
      found({ "go.mod": "module x\n" }),
      "go test -count=1 ./..., once before: go test -exec=true ./...",
    );
    const ignored = { "Cargo.toml": "[package]", "tests/a.rs": "#[test]\n#[ignore]\nfn runs() {}\n" };
    assert.equal(
      found(ignored),
      "cargo test --no-fail-fast -- --include-ignored, once before: cargo test --no-run",
    );
    assert.equal(
      found({ "pom.xml": "<project/>" }),
      "mvn -B test -Dmaven.test.failure.ignore=false, once before: mvn -B test-compile",
    );
    assert.equal(found({ "test_a.py": "import unittest" }), "python3 -m unittest");
    assert.match(found({ "test_a.py": "import pytest", "uv.lock": "" }) ?? "", /^uv run python -m pytest /);
    assert.match(
      found({ "a_test.py": "import pytest", ".venv/bin/python": "" }) ?? "",
      /^\.venv\/bin\/python -m pytest /,
    );
    assert.match(found({ "setup.py": "", "a_test.py": "import pytest" }) ?? "", /^python3 -m pytest /);
    assert.equal(found({ Rakefile: "Rake::TestTask.new" }), "rake test");
    assert.equal(found({ Rakefile: "task :test do", Gemfile: "" }), "bundle exec rake test");
    assert.equal(found({ Rakefile: "task :build do" }), undefined);
    assert.equal(found({ ".rspec": "", Gemfile: "" }), "bundle exec rspec");
    assert.match(
      found({ "CMakeLists.txt": "project(x)\nenable_testing()" }) ?? "",
      /^ctest .*--output-on-failure.*, once before: sh -c cmake -B build && /,
    );
    assert.equal(found({ "CMakeLists.txt": "project(x)" }), undefined);
    assert.equal(found({ "pyproject.toml": "[project]" }), undefined);
    assert.equal(found({ Makefile: "all:\n" }), undefined);
  });

  it("writes a file that fails validation until the user fills in the missing test command", () => {
    const text = initIn("matrix");
    assert.throws(() => matrix(text), /test\.command: the command is empty\n {2}write the program/);
  });

  it("refers to the JSON Schema only if the project has it, so that the path is right in every checkout", () => {
    using scratch = new Scratch();
    assert.match(initIn("cluster"), /^# For completion/);
    const firstLine = (target: string): string => schemaLine("cluster", target);
    const target = scratch.at("ci", "c.yaml");
    assert.match(firstLine(target), /^# For completion .*`mesos-matrix schema cluster`/);
    mkdirSync(scratch.at("node_modules"));
    symlinkSync(packageRoot, scratch.at("node_modules", "mesos-matrix"));
    assert.equal(
      firstLine(target),
      "# yaml-language-server: $schema=../node_modules/mesos-matrix/schema/cluster.json",
    );
    mkdirSync(scratch.at("ci", ".git"), { recursive: true });
    assert.match(firstLine(target), /^# For completion/);
    assert.equal(
      firstLine(path.join(packageRoot, "c.yaml")),
      "# yaml-language-server: $schema=schema/cluster.json",
    );
  });
});
