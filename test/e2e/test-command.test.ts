import assert from "node:assert/strict";
import { mkdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import type { RunReport } from "../../automation/report/run-report";
import { docker } from "../../core/engine/docker";
import { assertValidJunit } from "../unit/report/junit-schema";
import { cli, objectsOfRun, processesNamed, reportOf, root, Scratch, uniqueName } from "../helpers/harness";
import { matrixFile } from "../helpers/matrix-file";
import { needsClusters } from "../helpers/needs";

const base = "mesos-matrix/debian:bookworm";

/** Reads a file from the output folder of a matrix cell. */
function readOutput(report: RunReport, file: string): string {
  return readFileSync(path.join(report.out, report.cells[0]?.name ?? "", file), "utf8");
}

describe("the test command in a matrix", function () {
  it("can access the cluster and the project's files when it runs in test.image", async () => {
    using scratch = new Scratch();
    const script = `set -e
      test "$PWD" = ${root} && test -f package.json
      exec 3<>"/dev/tcp/\${MESOS_MATRIX_MASTER%:*}/\${MESOS_MATRIX_MASTER#*:}"
      printf 'GET /state HTTP/1.0\\r\\n\\r\\n' >&3; grep -ao '"version":"[^"]*"' <&3 | head -1
      hostname -I; env | grep ^MESOS_MATRIX_HOST_IP
      mkdir $MESOS_MATRIX_OUT/junit
      echo '<testsuite name="inside"><testcase name="it fails"><failure message="on purpose"/></testcase></testsuite>' >$MESOS_MATRIX_OUT/junit/a.xml
      echo "<html/>" >$MESOS_MATRIX_OUT/junit/b.xml
      echo "token \${#TOKEN}"; test "$(cat $MESOS_MATRIX_CLUSTER_FILE | head -c1)" = "{"
      exit 7`;
    const test = { image: base, junit: "junit/*.xml", env: { TOKEN: { secret: { env: "PLANTED" } } } };
    const file = scratch.file("m.yaml", matrixFile({ command: ["bash", "-c", script], test }));
    const { code, stdout, stderr } = await cli(["run", file, "--out", scratch.path, "--json"], {
      env: { PLANTED: "planted-4711" },
    });
    assert.equal(code, 5, stderr + stdout);
    const report = reportOf(stdout);
    const [cell] = report.cells;
    const log = readOutput(report, "test.log");
    assert.match(cell?.reason ?? "", /exit code 7/, log);
    assert.match(log, /"version":"1\.11\.0"/);
    const [, own = ""] = /^(\d+\.\d+\.\d+\.2) $/m.exec(log) ?? [];
    assert.match(log, new RegExp(`^MESOS_MATRIX_HOST_IP=${own}$`, "m"));
    assert.match(log, /^token 12$/m);
    assert.deepEqual([cell?.tests?.total, cell?.tests?.failures], [1, 1]);
    assert.deepEqual(
      cell?.unreadJunit?.map(({ file }) => file),
      ["junit/b.xml"],
    );
    assert.equal(cell.reached, true);
    assert.match(stdout, /no framework registered/);
    const junit = readFileSync(path.join(report.out, "junit.xml"), "utf8");
    await assertValidJunit(junit);
    assert.match(junit, /classname="\[mesos=1\.11\.0\] inside"/);
    assert.deepEqual(await objectsOfRun(report.run), []);
  });

  needsClusters(2).it(
    "runs in the image of its cell's version if test.image has {version} @long",
    async () => {
      using scratch = new Scratch();
      const repository = uniqueName("tests");
      const versions = ["1.8.1", "1.11.0"];
      await using images = new AsyncDisposableStack();
      for (const version of versions) {
        const dockerfile = scratch.file(`${version}/Dockerfile`, `FROM ${base}\nENV BUILT_FOR=${version}\n`);
        await docker(["build", "--tag", `${repository}:${version}`, path.dirname(dockerfile)]);
        images.defer(async () => {
          await docker(["image", "rm", `${repository}:${version}`]);
        });
      }
      const command = ["sh", "-c", 'test "$BUILT_FOR" = "$MESOS_MATRIX_MESOS_VERSION"'];
      const test = { image: `${repository}:{version}` };
      const file = scratch.file("m.yaml", matrixFile({ command, test, versions }));
      const { code, stdout, stderr } = await cli(["run", file, "--out", scratch.path, "--json"]);
      assert.equal(code, 0, stderr + stdout);
      assert.equal(reportOf(stdout).cells.length, 2);
    },
  );

  it("is killed along with its child processes if it times out in a test container @soak", async () => {
    using scratch = new Scratch();
    const marker = uniqueName("marker");
    const script = `trap "" TERM; setsid bash -c 'exec -a ${marker} sleep 94' & (exec -a ${marker} sleep 93)`;
    const command = ["bash", "-c", script];
    const file = scratch.file("m.yaml", matrixFile({ command, test: { image: base, timeout: "2s" } }));
    const { code, stdout, stderr } = await cli(["run", file, "--out", scratch.path, "--json"]);
    assert.equal(code, 5, stderr);
    assert.match(reportOf(stdout).cells[0]?.reason ?? "", /timed out after 2 s/);
    assert.deepEqual(await objectsOfRun(reportOf(stdout).run), []);
    assert.equal(await processesNamed(marker), 0);
  });

  it("fails before any cluster is created if its program or image is missing", async () => {
    using scratch = new Scratch();
    mkdirSync(scratch.at("bin"));
    const plain = scratch.at("plain.txt");
    writeFileSync(plain, "");
    const nowhere = `mesos-matrix-test/${uniqueName("nowhere")}:1`;
    for (const [command, image, answer] of [
      [["no-such-program"], undefined, /there is no program "no-such-program" for the test on this machine/],
      [["./no/such.sh"], undefined, /no program "\.\/no\/such\.sh".*\na path is relative to the folder/],
      [[plain], undefined, /".*plain\.txt" is not executable\nrun: chmod \+x /],
      [["no-such-program"], base, /no program "no-such-program" in the image mesos-matrix\/debian:bookworm/],
      [["true"], nowhere, /test\.image: mesos-matrix-test\/nowhere-.*:1 is not on the Docker engine/],
    ] as const) {
      const test = image === undefined ? {} : { image };
      const file = scratch.file("m.yaml", matrixFile({ command, test }));
      const { code, stderr } = await cli(["run", file, "--out", scratch.at("out")]);
      assert.equal(code, 3, stderr);
      assert.match(stderr, answer);
      assert.doesNotMatch(stderr, /: create/);
    }
    const left = await docker([
      "ps",
      "--all",
      "--filter",
      "name=mesos-matrix-look-",
      "--format",
      "{{.Names}}",
    ]);
    assert.equal(left, "");
  });

  needsClusters(2).it("is built once for all cells, before any cluster is created @long", async () => {
    using scratch = new Scratch();
    const program = scratch.at("my-test");
    // This build script fails if its output file already exists, so the build fails on the second run.
    const script = `echo compiling; test ! -e ${program} && printf '#!/bin/sh\\n' >${program} && chmod +x ${program}`;
    const versions = ["1.8.1", "1.11.0"];
    const test = { build: ["sh", "-c", script], framework: false };
    const file = scratch.file("m.yaml", matrixFile({ command: [program], versions, test }));
    const first = await cli(["run", file, "--out", scratch.at("out"), "--json"]);
    assert.equal(first.code, 0, first.stderr);
    assert.doesNotMatch(
      first.stdout,
      /no framework registered/,
      "the file declares that the test is not a framework",
    );
    assert.equal(readOutput(reportOf(first.stdout), path.join("..", "build.log")), "compiling\n");
    const { code, stderr } = await cli(["run", file, "--out", scratch.at("out")]);
    assert.equal(code, 3, stderr);
    assert.match(
      stderr,
      /the build of the test, sh -c .*, ended with exit code 1: compiling\n\s+log: .*build\.log/,
    );
    assert.doesNotMatch(stderr, /: create/);
  });

  it("can print 200 MB of invalid UTF-8 and escape codes without breaking the reports @soak", async () => {
    using scratch = new Scratch();
    const script = `head -c 100000000 /dev/zero | tr '\\0' x
      yes "a line of the test" | head -c 100000000
      printf '\\n\\377\\376 \\033[2J\\033]0;owned\\007 <b>&\\n' >&2
      until tail -c 1000000 "$MESOS_MATRIX_OUT/test.log" | grep -aq owned; do sleep 0.1; done
      exit 3`;
    const file = scratch.file("m.yaml", matrixFile({ command: ["sh", "-c", script] }));
    const { code, stdout, stderr } = await cli(["run", file, "--out", scratch.path, "--json", "--verbose"]);
    assert.equal(code, 5, stderr.slice(-2000));
    const report = reportOf(stdout);
    const [cell] = report.cells;
    const log = path.join(report.out, cell?.name ?? "", "test.log");
    assert.ok(statSync(log).size > 200_000_000);
    assert.ok(stderr.length < 1_000_000, `${stderr.length} characters of progress`);
    for (const name of ["report.html", "report.md", "junit.xml", "report.json"]) {
      const text = readFileSync(path.join(report.out, name), "utf8");
      assert.ok(text.length < 1_000_000, name);
      assert.doesNotMatch(text, /(?![\n\t])\p{Cc}/u, name);
      // Skip the Markdown report, which can safely show the raw `<b>` tag inside a code block.
      if (/html|xml/.test(name)) assert.doesNotMatch(text, /<b>/, name);
    }
    assert.doesNotMatch(stderr + stdout, /(?![\n\t])\p{Cc}/u);
    assert.match(stderr, /more lines/);
  });
});
