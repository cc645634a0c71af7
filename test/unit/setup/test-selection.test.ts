import assert from "node:assert/strict";
import { root, Scratch } from "../../helpers/harness";
import { load } from "../../helpers/load";

interface Choice {
  name: string;
  files?: string[];
}

const { testsFor, filesOf, jobsOf, changedFiles, filesAt } = load(
  "packages/toolchain/test-runner/selection.js",
) as Record<
  "testsFor" | "filesOf" | "changedFiles" | "filesAt",
  (first?: string, second?: string) => string[]
> & { jobsOf: (choice: Choice) => { name: string }[] };
const { readRequest } = load("packages/toolchain/test-runner/request.js") as {
  readRequest: (args: string[]) => { choices: Choice[]; later: Choice[] };
};
const { subjects } = load("packages/toolchain/test-runner/subjects.js") as {
  subjects: Record<string, (string | RegExp)[]>;
};
const { allSuites } = load("packages/toolchain/test-runner/suites.js") as { allSuites: object };
const faults = load("test/soak/faults/faults.json") as { file: string; noticedBy: string }[];

const checks = ["format", "types", "lint", "unit", "simulator"];
const chosen = (...args: string[]) => readRequest(args).choices.map(({ name }) => name);
const chosenFiles = (...args: string[]) =>
  readRequest(args).choices.flatMap(({ name, files }) => files ?? filesOf(name));

describe("the suites that a change needs", () => {
  it("are known for every source file", () => {
    const sources = filesAt("").filter((file) => /\/.*(\.(m?[jt]s|py|go|c|cpp|sh)|Dockerfile)$/.test(file));
    assert.ok(sources.length > 1000);
    const orphans = sources.filter((file) => testsFor(file).length === 0);
    assert.deepEqual(orphans, [], "add their folders to packages/toolchain/test-runner/subjects.js");
  });

  it("come from a table of existing paths, and can be any suite", () => {
    const files = filesAt("");
    assert.deepEqual(
      Object.keys(subjects).filter((start) => !files.some((file) => file.startsWith(start))),
      [],
    );
    const exists = (wanted: string | RegExp) =>
      typeof wanted === "string" ? wanted in allSuites : files.some((file) => wanted.test(file));
    assert.deepEqual(
      Object.values(subjects)
        .flat()
        .filter((wanted) => !exists(wanted)),
      [],
    );
    assert.deepEqual(chosen("test:changed", "--all", root), Object.keys(allSuites));
  });

  it("can include every test file, without the rest of its tier", () => {
    const selectable = new Set(Object.keys(subjects).flatMap((start) => testsFor(start)));
    const files = filesAt("test").filter((file) => /^test\/(?!unit)\w+\/[^/]+\.test\.ts$/.test(file));
    assert.ok(files.length > 100);
    assert.deepEqual(
      files.filter((file) => !selectable.has(file)),
      [],
      "name them in packages/toolchain/test-runner/subjects.js",
    );
  });

  it("include the test that catches each fault in faults.json", () => {
    const missed = faults.filter(
      ({ file, noticedBy }) => !chosenFiles("test:changed", file).includes(noticedBy),
    );
    assert.deepEqual(missed, []);
  });

  it("are only the checks for a page of the manual", () => {
    assert.deepEqual(chosen("test:changed", "docs/hosts.md", "images/mesos/README.md"), checks);
  });

  it("are CI's files on the subject of a source file, and the later tiers are only named", () => {
    const { choices, later } = readRequest(["test:changed", "automation/clusters/warm/reset.ts"]);
    assert.deepEqual(
      choices.slice(checks.length).map(({ name, files }) => files ?? name),
      [
        "mesos",
        ["drills-partition", "library-program", "local-cluster", "reuse", "stack-updates", "warm-run"].map(
          (name) => `test/e2e/${name}.test.ts`,
        ),
        "pulumi",
      ],
    );
    assert.deepEqual(
      later.map(({ name }) => name),
      ["long", "variations", "pairs", "warm"],
    );
  });

  it("run a changed test file alone, unless its suite is needed anyway", () => {
    const test = "test/e2e/reuse.test.ts";
    const files = (...changed: string[]) =>
      readRequest(["test:changed", ...changed])
        .choices.slice(checks.length)
        .map((one) => [one.name, one.files]);
    assert.deepEqual(files(test), [
      ["e2e", [test]],
      ["long", [test]],
    ]);
    assert.deepEqual(files("test/e2e/quick/run.test.ts", "Pulumi.dev.yaml")[0], ["mesos", undefined]);
  });

  it("include the tests that import a changed helper, or start a changed program", () => {
    assert.ok(
      chosenFiles("test:changed", "--all", "test/helpers/sweep-example.ts").includes(
        "test/soak/sweeps/example.test.ts",
      ),
    );
    assert.ok(
      chosenFiles("test:changed", "test/fixtures/programs/log-argv.ts").includes("test/e2e/secrets.test.ts"),
    );
  });

  it("follow from a branch's commits, moves, edits and new files, but not from later commits of its base", () => {
    using scratch = new Scratch();
    const git = (line: string) => scratch.git(...line.split(" "));
    for (const name of ["edited", "moved", "same", "theirs"]) scratch.file(name, name);
    ["init -b main", "add .", "commit -m one", "branch mine", "rm theirs", "commit -m two"].forEach(git);
    ["checkout mine", "mv moved here", "commit -m three"].forEach(git);
    for (const name of ["edited", "new é"]) scratch.file(name, "changed");
    assert.deepEqual(changedFiles("main", scratch.path), ["edited", "here", "moved", "new é"]);
    assert.deepEqual(changedFiles(undefined, scratch.path), ["edited", "new é"]);
    git("update-ref refs/remotes/origin/main main");
    assert.deepEqual(changedFiles(undefined, scratch.path), changedFiles("main", scratch.path));
    assert.throws(() => changedFiles("mian", scratch.path), /no common commit of HEAD and mian/);
  });
});

describe("a path given to npm test", () => {
  it("runs only that file, in the suite that has it", () => {
    const { choices } = readRequest(["test", "./test/e2e/run.test.ts"]);
    const jobs = choices.flatMap((choice) => jobsOf(choice));
    assert.deepEqual(
      jobs.map(({ name }) => name),
      ["test/e2e/run.test.ts"],
    );
    assert.deepEqual(chosen("test:release", "test/e2e/reuse.test.ts"), ["e2e", "long"]);
    assert.deepEqual(chosen("test", "test/soak/gcp/boot.test.ts"), ["gcp-boot"]);
    assert.deepEqual(chosen("test", "lint", "test/unit/plan/"), ["lint", "unit"]);
  });

  it("runs once with --grep, even if it has tests of several tiers", () => {
    assert.deepEqual(chosenFiles("test:release", "--file", "e2e/reuse", "--grep", "warm"), [
      "test/e2e/reuse.test.ts",
    ]);
  });

  it("is refused if it has no tests", () => {
    assert.throws(
      () => chosen("test", "test/unit/no.test.ts", "core/plan/cluster.ts"),
      /no tests at test\/unit\/no.test.ts or core\/plan\/cluster.ts\n/,
    );
  });
});
