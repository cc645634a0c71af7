import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import { testCommand } from "../../../automation/cli/info/test-command";
import type { TestSpec } from "../../../core/model/spec/spec";
import { SampleProject } from "../../helpers/build-tools/sample-project";
import { cli, root } from "../../helpers/harness";
import { matrixFile } from "../../helpers/matrix-file";
import { matrix } from "../config/problems";
import { initIn } from "./run-init";

type Files = Readonly<Record<string, string>>;

/** Reads back the test that `init` writes for a project. It must not matter whether the files were saved on Windows. */
function written(files: Files): TestSpec {
  const [plain, windows] = [
    (text: string) => text,
    (text: string) => `\uFEFF${text.replaceAll("\n", "\r\n")}`,
  ].map((save) => {
    const saved = Object.entries(files).map(
      ([name, text]) => [name, text.startsWith("#!") ? text : save(text)] as const,
    );
    return matrix(initIn("matrix", Object.fromEntries(saved)).replace("command: []", "command: [none]")).test;
  });
  assert.ok(plain);
  assert.deepEqual(windows, plain);
  return plain;
}

const command = (files: Files): string =>
  written(files).command.join(" ").replaceAll("${MESOS_MATRIX_OUT}", "OUT");
const takesTurns = (files: Files): boolean => written(files).parallel === false;

describe("mesos-matrix init for Gradle", () => {
  it("uses the wrapper, even if it is not executable", () => {
    assert.match(command({ "build.gradle": "", gradlew: "#!/bin/sh" }), /^\.\/gradlew test /);
    assert.match(command({ "build.gradle": "", gradlew: "" }), /^sh gradlew test /);
    assert.match(command({ "settings.gradle.kts": "" }), /^gradle test /);
  });

  it("builds and runs the task for integration tests, however it is declared", () => {
    for (const line of [
      "task integrationTest(type: Test) {",
      "tasks.register('integrationTest', Test) {",
      'tasks.register<Test>("integrationTest") {',
      "val integrationTest by tasks.registering(Test::class) {",
      "    integrationTest(JvmTestSuite) {",
    ]) {
      const test = written({ "settings.gradle": "", "app/build.gradle": `plugins {}\n${line}\n` });
      for (const words of [test.command, test.build])
        assert.deepEqual(words?.slice(1, 3), ["test", "integrationTest"], line);
    }
    for (const line of ["// task integrationTest(type: Test)", "sourceSets { integrationTest {} }"])
      assert.doesNotMatch(command({ "build.gradle": line }), /integrationTest/);
  });

  it("runs the system tests, and names the test tasks that it does not run", () => {
    using project = new SampleProject({
      "build.gradle": `task systemTest(type: Test) {}
task slow (dependsOn: jar, type: org.gradle.api.tasks.testing.Test)
task('smoke', type: Test)
tasks.create(name: 'load-test',
  type: Test)
task report(type: TestReport)
task pack(type: Jar, dependsOn: compileTest)
// task retired(type: Test)
tasks.withType(Test) {}`,
      "app/build.gradle.kts": `val chaos by tasks.creating(Test::class)
tasks.register<Test>("soak")
tasks.named<Test>("test") {}
val test by getting(JvmTestSuite::class)`,
    });
    const found = testCommand(project.path);
    assert.deepEqual(found?.command.slice(1, 4), ["test", "systemTest", "--continue"]);
    assert.match(found.note ?? "", /test tasks slow, smoke, load-test, chaos and soak; /);
  });

  it("turns off the configuration cache under each of its names", () => {
    const words = command({
      "build.gradle": "",
      "gradle.properties": "org.gradle.unsafe.configuration-cache = true\n",
    });
    assert.match(
      words,
      /-Dorg\.gradle\.configuration-cache=false -Dorg\.gradle\.unsafe\.configuration-cache=false$/,
    );
  });

  it("takes turns if every build rewrites the shared outputs", () => {
    assert.equal(takesTurns({ "build.gradle": "jar { manifest.attributes('Built': new Date()) }" }), true);
    assert.equal(
      takesTurns({ "build.gradle": "", "mesos-matrix.gradle": "outputs.upToDateWhen { false }" }),
      false,
    );
  });

  it("points out the command that it used to write, which may skip the tests", () => {
    const notes = (words: string[]): string => matrix(matrixFile({ command: words })).notes?.join() ?? "";
    assert.match(notes(["./gradlew", "cleanTest", "test"]), /Gradle may replay.*\n.*mesos-matrix init/);
    assert.equal(notes([...written({ "build.gradle": "" }).command]), "");
    assert.equal(notes(["make", "cleanTest"]), "");
  });

  it("writes its init script once, and never overwrites the user's", async () => {
    using project = new SampleProject({ "build.gradle": "" });
    const init = (file: string): ReturnType<typeof cli> => cli(["init", file], { cwd: project.path });
    const script = path.join(project.path, "mesos-matrix.gradle");
    assert.equal((await init("missing/matrix.yaml")).code, 3);
    assert.equal(existsSync(script), false);
    assert.match((await init("matrix.yaml")).stderr, /^wrote mesos-matrix\.gradle/m);
    writeFileSync(script, "// mine");
    assert.match((await init("matrix-2.yaml")).stderr, /uses your mesos-matrix\.gradle, which differs/);
    assert.equal(readFileSync(script, "utf8"), "// mine");
  });
});

describe("mesos-matrix init for Maven and sbt", () => {
  it("takes turns, and looks for the JUnit files where the tool writes them", () => {
    for (const [file, report] of [
      ["pom.xml", "app/target/surefire-reports/TEST-A.xml"],
      ["pom.xml", "target/failsafe-reports/TEST-A.xml"],
      ["build.sbt", "app/target/test-reports/A.xml"],
    ] as const) {
      const { parallel, junit = "" } = written({ [file]: "" });
      assert.deepEqual([parallel, path.matchesGlob(report, junit)], [false, true], report);
    }
  });

  it("runs Failsafe's tests, and turns off Maven's build cache", () => {
    assert.equal(
      command({ "pom.xml": "", "it/pom.xml": "maven-failsafe-plugin" }),
      "mvn -B verify -Dmaven.test.failure.ignore=false",
    );
    assert.equal(
      command({ "pom.xml": "", mvnw: "#!/bin/sh", ".mvn/extensions.xml": "maven-build-cache-extension" }),
      "./mvnw -B -Dmaven.build.cache.enabled=false test -Dmaven.test.failure.ignore=false",
    );
  });

  it("compiles the tests in the syntax of the project's sbt", () => {
    const compile = (version: string): string | undefined =>
      written({ "build.sbt": "", "project/build.properties": `sbt.version=${version}\n` }).build?.at(-1);
    assert.deepEqual(["0.13.18", "1.0.4"].map(compile), ["test:compile", "test:compile"]);
    assert.deepEqual(["1.1.0", "2.0.1"].map(compile), ["Test/compile", "Test/compile"]);
  });

  it("runs all tests of sbt 2, without its server", () => {
    assert.match(
      command({ "build.sbt": "", "project/build.properties": "sbt.version = 2.0.1\n" }),
      / --server .* testFull$/,
    );
    assert.match(
      command({ "build.sbt": "", "project/build.properties": "sbt.version=1.2.8\n" }),
      /^(?!.* --server ).* test$/,
    );
  });
});

describe("mesos-matrix init for Python", () => {
  const overridden = (files: Files): string[] => {
    const { TOX_OVERRIDE: overrides } = written(files).env;
    assert.ok(typeof overrides === "string");
    return overrides.split(";").map((one) => one.replace(/\+=MESOS_\*,LIBPROCESS_\*$/, ""));
  };

  it("adds the variables to every pass_env of tox, wherever its settings are", () => {
    assert.deepEqual(overridden({ "tox.ini": "[tox]\n" }), ["testenv.pass_env"]);
    assert.deepEqual(
      overridden({
        "tox.ini": "[testenv]\npassenv = A\n\n[testenv:lint]\n[testenv:{a,b}-it,3.12]\npass_env =\n  B\n",
      }),
      ["testenv.passenv", "testenv:a-it.pass_env", "testenv:b-it.pass_env", "testenv:3\\.12.pass_env"],
    );
    assert.deepEqual(overridden({ "tox.ini": "[testenv:it]\n" }), [
      "testenv.pass_env",
      "testenv:it.pass_env",
    ]);
    assert.deepEqual(overridden({ "setup.cfg": "[tox:tox]\n" }), ["testenv.pass_env"]);
    assert.deepEqual(
      overridden({
        "pyproject.toml": '[tool.tox]\nlegacy_tox_ini = """\n  [testenv:it]\n  passenv = A\n"""',
      }),
      ["testenv.pass_env", "testenv:it.passenv"],
    );
    assert.deepEqual(
      overridden({ "pyproject.toml": '[tool.tox.env.it]\ncommands = [\n  ["a"]\n]\npass_env = ["A"]\n' }),
      ["tool.tox.env_run_base.pass_env", "tool.tox.env.it.pass_env"],
    );
    assert.deepEqual(overridden({ "tox.toml": 'env_list = ["a"]\n' }), ["env_run_base.pass_env"]);
  });

  it("finds the JUnit file that tox's own command writes", () => {
    const { junit = "" } = written({
      "tox.ini": "[testenv]\ncommands = pytest --junitxml={toxworkdir}{/}junit.{envname}.xml\n",
    });
    for (const file of [".tox/junit.py311.xml", "reports/junit.py311.xml"])
      assert.ok(path.matchesGlob(file, junit), file);
  });

  it("does not mistake a tox.ini with other tools' settings for a tox project", () => {
    assert.match(command({ "tox.ini": "[flake8]\n[pytest]\n" }), /^python3 -m pytest /);
  });

  it("chooses pytest for tests that unittest would not find", () => {
    assert.match(command({ "tests/it/test_a.py": "import os\n\ndef test_a(): pass\n" }), /-m pytest /);
    assert.equal(command({ "a_test.py": "import unittest" }), "python3 -m unittest discover -p *_test.py");
  });

  it("gives each cell its own files for pytest and its plugins", () => {
    assert.equal(
      command({ "pytest.ini": "" }),
      "python3 -m pytest --junitxml=OUT/junit.xml -o cache_dir=OUT/.pytest_cache",
    );
    assert.doesNotMatch(
      command({ "pytest.ini": "addopts = -p no:cacheprovider --strict-config" }),
      /cache_dir/,
    );
    assert.deepEqual(Object.keys(written({ "pytest.ini": "addopts = --cov=a --testmon" }).env), [
      "COVERAGE_FILE",
      "TESTMON_DATAFILE",
    ]);
  });
});

describe("mesos-matrix init for Go and Cargo", () => {
  it("includes the tests behind a build tag, in every module of a Go workspace", () => {
    const work = 'use ./a // first\nuse (\n\t.\n\t"./b c/"\n\t// ./old\n)\n';
    assert.deepEqual(
      written({ "go.work": work, "a/a_test.go": "//go:build linux && e2e\n" }).command.slice(2),
      [...["-count=1", "-tags=e2e"], ...["./a/...", "./...", "./b c/..."]],
    );
    assert.equal(
      command({ "go.mod": "", "a_test.go": "//go:build !integration\n" }),
      "go test -count=1 ./...",
    );
  });

  it("tests each nested module that has tests in its own folder", () => {
    const files = { "go.mod": "", "a_test.go": "", "it's/go.mod": "", "it's/a/a_test.go": "" };
    const script = (options: string): string =>
      `failed=0; go test ${options} ./... || failed=1; (cd './it'\\''s' && go test ${options} ./...) || failed=1; exit $failed`;
    const { command, build } = written({ ...files, "tools/go.mod": "" });
    assert.deepEqual(command, ["sh", "-c", script("-count=1")]);
    assert.deepEqual(build, ["sh", "-c", script("-exec=true")]);
  });

  it("leaves out the root module if all code is in a nested one", () => {
    assert.equal(
      command({ "go.mod": "", "it/go.mod": "", "it/a_test.go": "" }),
      "sh -c failed=0; (cd ./it && go test -count=1 ./...) || failed=1; exit $failed",
    );
  });

  it("keeps the root module if it has code, even if its tests are in a folder named build", () => {
    const nested = { "it/go.mod": "", "it/a_test.go": "" };
    assert.match(
      command({ "go.mod": "", "main.go": "", "build/a_test.go": "", ...nested }),
      /^sh -c failed=0; go test /,
    );
  });

  it("turns the workspace off for a module that go.work does not use", () => {
    const modules = { "a/go.mod": "", "a/a_test.go": "", "b/go.mod": "", "b/b_test.go": "" };
    assert.equal(
      command({ "go.work": "use ./a\n", ...modules }),
      "sh -c failed=0; go test -count=1 ./a/... || failed=1; (cd ./b && GOWORK=off go test -count=1 ./...) || failed=1; exit $failed",
    );
  });

  it("ignores modules in the folders that Go ignores", () => {
    for (const folder of ["a/testdata/m", "_old", "vendor/m"])
      assert.equal(
        command({ "go.mod": "", [`${folder}/go.mod`]: "", [`${folder}/a_test.go`]: "" }),
        "go test -count=1 ./...",
      );
  });

  it("passes the tests of all modules through one gotestsum", () => {
    assert.match(
      command({ "go.mod": "tool gotest.tools/gotestsum\n", "it/go.mod": "", "it/a_test.go": "" }),
      /^go tool gotestsum --junitfile=OUT\/junit\.xml --raw-command -- sh -c .*cd \.\/it && go test -json /,
    );
  });

  it("writes JUnit files if gotestsum is one of the module's tools", () => {
    assert.equal(
      command({ "go.mod": "tool gotest.tools/gotestsum\n" }),
      "go tool gotestsum --junitfile=OUT/junit.xml -- -count=1 ./...",
    );
    assert.equal(written({ "go.mod": "require gotest.tools/gotestsum v1.12.0\n" }).junit, undefined);
  });

  it("includes the ignored tests of a whole Cargo workspace, but not its ignored examples", () => {
    assert.equal(
      command({
        "Cargo.toml": "[workspace]\n",
        "a/src/lib.rs": '/// ```rust,ignore\n    #[ignore = "cluster"]\n',
      }),
      "cargo test --workspace --tests --no-fail-fast -- --include-ignored",
    );
  });
});

describe("mesos-matrix init for make", () => {
  const rule = "test:\n\t./run\n";

  it("declares the target phony if a file or folder has its name", () => {
    for (const other of ["", ".PHONY: unit-test tests\n", ".PHONY: all # test\n"])
      for (const file of ["test", "test/run"])
        assert.equal(command({ Makefile: other + rule, [file]: "" }), "make --eval=.PHONY:test test", other);
  });

  it("runs plain make if that runs the target anyway", () => {
    assert.equal(command({ Makefile: rule }), "make test");
    for (const phony of [".PHONY: all test clean\n", ".PHONY:test\n", ".PHONY: all \\\n\ttest\n"])
      assert.equal(command({ Makefile: rule + phony, "test/run": "" }), "make test", phony);
  });
});

describe("mesos-matrix init for npm", () => {
  const manifest = (test: string, scripts = {}, rest = {}): Files => ({
    "package.json": JSON.stringify({ scripts: { test, ...scripts }, ...rest }),
  });

  it("runs cells in parallel only if the script does nothing but test", () => {
    for (const test of ["jest -i", "NODE_ENV=test mocha", "vitest run", "node --import tsx --test"])
      assert.equal(takesTurns(manifest(test)), false, test);
    for (const test of [
      "tsc && jest",
      "jest --coverage",
      "nyc mocha",
      "jest; rm -r tmp",
      "./test.sh",
      "echo start && mocha",
    ])
      assert.equal(takesTurns(manifest(test)), true, test);
    assert.equal(takesTurns(manifest("jest", { pretest: "tsc" })), true);
  });

  it("asks for JUnit files only if the runner can write them", () => {
    const junit = (files: Files): boolean => written(files).junit !== undefined;
    assert.deepEqual(
      ["mocha", "vitest", "node --test", "jest", "mocha -R dot"].map((test) => junit(manifest(test))),
      [true, true, true, false, false],
    );
    assert.equal(junit(manifest("jest", {}, { devDependencies: { "jest-junit": "16" } })), true);
  });

  it("makes Mocha report a failure both on the console and in the JUnit file", async () => {
    using project = new SampleProject({
      ...manifest("mocha"),
      "test/a.js": 'it("launches the worker", () => { throw new Error("no offer"); });',
    });
    assert.equal((await cli(["init", "matrix.yaml"], { cwd: project.path })).code, 0);
    const { test } = matrix(readFileSync(path.join(project.path, "matrix.yaml"), "utf8"));
    const args = test.command.slice(3).map((word) => word.replace("${MESOS_MATRIX_OUT}", project.home));
    const mocha = path.join(root, "node_modules/mocha/bin/mocha.js");
    const run = spawnSync(process.execPath, [mocha, ...args], { cwd: project.path, encoding: "utf8" });
    assert.equal(run.status, 1, run.stderr);
    for (const text of [run.stdout, readFileSync(path.join(project.home, test.junit ?? ""), "utf8")])
      assert.match(text, /launches the worker[^]*no offer/);
  });

  it("names the JUnit file with the option that Mocha 5 has too", () => {
    assert.match(command(manifest("mocha")), / --reporter-options=output=/);
  });

  it("passes flags through pnpm run, because pnpm test refuses them before pnpm 10", () => {
    assert.equal(command({ ...manifest("jest"), "pnpm-lock.yaml": "" }), "pnpm run test --forceExit");
  });

  it("gives Mocha no reporter if the script changes to another folder", () => {
    assert.equal(command(manifest("cd server && mocha")), "npm test -- --exit");
  });

  it("keeps Vitest out of its watch mode", () => {
    assert.match(command(manifest("vitest")), /^npm test -- --run /);
  });

  it("turns off the caches of Turborepo and Nx", () => {
    assert.equal(written(manifest("turbo run test")).env.TURBO_FORCE, "true");
    assert.equal(written(manifest("nx run-many -t test")).env.NX_SKIP_NX_CACHE, "true");
  });

  it("runs the workspaces' tests if the root has none", () => {
    const files = {
      "package.json": '{"workspaces": ["p/*"]}',
      "p/a/package.json": '{"scripts": {"test": "jest"}}',
    };
    assert.equal(command(files), "npm test --workspaces --if-present");
  });

  it("ignores a package.json that is broken", () => {
    for (const text of ["{", "null", '{"scripts": 1}'])
      assert.equal(command({ "package.json": text }), "none");
  });
});
