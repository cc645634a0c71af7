import assert from "node:assert/strict";
import { existsSync, readFileSync } from "node:fs";
import * as path from "node:path";
import { eventually } from "../helpers/mesos";
import { clusterImages } from "../lab/images";
import { Lab } from "../lab/lab";
import { needsClusters, needsLab } from "../helpers/needs";
import { writeFiles } from "../helpers/compose-project";
import {
  assertPassed,
  debian,
  greeter,
  type Ran,
  runMatrix,
  textsBelow,
} from "../helpers/containers-example";
import { cli, clustersIn, Scratch, start, vendorMesos } from "../helpers/harness";
import { matrixFile } from "../helpers/matrix-file";
import { askMaster, awaitSubscription, shellContainer, subscribe } from "../helpers/shell-containers";

const service = "sut";
const results = (name: string, inner = ""): string =>
  `<testsuite><testcase name='${name}'>${inner}</testcase></testsuite>`;
const awaitFile = (name: string): string => `until [ -e "$MESOS_MATRIX_OUT/${name}" ]; do sleep 0.2; done`;
const fileOf = ({ report }: Ran, file: string): string =>
  readFileSync(path.join(report.out, report.cells[0]?.name ?? "", file), "utf8");
const casesOf = ({ report }: Ran): unknown =>
  report.cells.map(({ tests }) => tests?.cases.map(({ name }) => name));

describe("a service as the test", () => {
  needsClusters(2).it(
    "gives each cell its exit code, its output and its own JUnit files from a shared folder",
    async () => {
      using scratch = new Scratch();
      writeFiles(scratch.path, { "reports/stale.xml": results("stale", "<failure/>") });
      // Docker does not keep the order between stdout and stderr, so each cell prints to only one of them.
      const script = `[ "$MESOS_MATRIX_MESOS_VERSION" = 1.11.0 ] || exec >&2
      curl -fsS greeter; echo " $WORD $KEY in $MESOS_MATRIX_CELL"; echo kept >"$MESOS_MATRIX_OUT/notes.txt"
      echo "${results("$MESOS_MATRIX_MESOS_VERSION")}" >/reports/all.xml
      [ "$MESOS_MATRIX_MESOS_VERSION" = 1.11.0 ] || { echo too old; exit 7; }`;
      const sut = await shellContainer(script, { volumes: ["./reports:/reports:rw"], restart: "always" });
      const env = { WORD: "$5", KEY: { secret: { env: "KEY" } } };
      const ran = await runMatrix(
        scratch,
        {
          versions: ["1.11.0", "1.4.3"],
          cluster: { containers: { greeter: { ...greeter, init: true }, sut } },
          test: { service, junit: "/reports/*.xml", env },
        },
        { env: { KEY: "kq7-not-for-reports" } },
      );
      assert.deepEqual(
        ran.report.cells.map(({ verdict, reason, cause }) => [verdict, reason, cause?.id]),
        [
          ["passed", "", undefined],
          ["failed", "the test ended with exit code 7: too old", "unknown"],
        ],
      );
      assert.deepEqual(casesOf(ran), [["1.11.0"], ["1.4.3"]]);
      assert.match(fileOf(ran, "test.log"), /^hello \$5 \[secret.*\] in mesos=1\.11\.0\n$/);
      assert.equal(fileOf(ran, "notes.txt"), "kept\n");
      assert.ok(!textsBelow(ran.report.out).includes("kq7-"));
    },
  );

  it("is stopped at its timeout, and starts afresh on a retry @soak", async () => {
    using scratch = new Scratch();
    const script =
      'ls "$MESOS_MATRIX_OUT"; trap \'echo bye >"$MESOS_MATRIX_OUT/last.txt"\' TERM; echo waiting; while :; do sleep 0.2; done';
    const sut = await shellContainer(script, { user: "nobody", read_only: true, tty: true });
    const config = { cluster: { containers: { sut } }, test: { service, timeout: "10s" } };
    const ran = await runMatrix(scratch, config, { args: ["--retry", "1"] });
    const [cell] = ran.report.cells;
    assert.match(cell?.reason ?? "", /^attempt 2: the test timed out after 10 s; it printed: waiting/);
    assert.equal(cell?.cause?.id, "unknown");
    assert.deepEqual(
      ["test.log", "last.txt", "attempt-1/last.txt"].map((file) => fileOf(ran, file).trim()),
      ["waiting", "bye", "bye"],
    );
  });

  it("says so if its image lacks its program @soak", async () => {
    using scratch = new Scratch();
    const cluster = { containers: { sut: { image: debian, command: ["pytest"] } } };
    const { code, report } = await runMatrix(scratch, { cluster, test: { service } });
    assert.equal(code, 5);
    assert.match(
      report.cells[0]?.cause?.text ?? "",
      /cannot run "pytest": .*not found.*\n.*containers\.sut$/,
    );
  });

  it("is removed with its cluster after Ctrl-C @soak", async () => {
    using scratch = new Scratch();
    const sut = await shellContainer("touch /project/begun; exec sleep 600", {
      init: false,
      volumes: [".:/project:rw"],
    });
    scratch.file("matrix.yaml", matrixFile({ cluster: { containers: { sut } }, test: { service } }));
    const run = start(["bin/mesos-matrix", "run", "matrix.yaml", "--out", "runs"], { cwd: scratch.path });
    await eventually("the test's start", 200, () =>
      Promise.resolve(existsSync(scratch.at("begun")) || undefined),
    );
    run.child.kill("SIGINT");
    assert.equal((await run.ended).code, 130);
    assert.deepEqual(await clustersIn(scratch.at("runs")), []);
  });

  it("runs test.command in a new container each time on a warm cluster with TLS @soak", async () => {
    using scratch = new Scratch();
    const ask = 'curl -fsS --cacert "$MESOS_MATRIX_CA_FILE" https://${MESOS_MATRIX_MASTER}/health';
    const config = {
      command: [
        "sh",
        "-ec",
        `mkdir /once \${MESOS_MATRIX_OUT}/junit; ${ask}; echo "${results("warm")}" >$MESOS_MATRIX_OUT/junit/a.xml`,
      ],
      cluster: { tls: true, containers: { sut: await shellContainer("false") } },
      test: { service, junit: "junit/*.xml" },
    };
    const first = await runMatrix(scratch, config, { args: ["--reuse"] });
    try {
      assertPassed(first);
      const second = await runMatrix(scratch, config, { args: ["--reuse"] });
      assertPassed(second);
      assert.deepEqual([second.report.cells[0]?.reused, casesOf(second)], [true, [["warm"]]]);
    } finally {
      await cli(["down", first.report.cells[0]?.cluster ?? ""]);
    }
  });

  for (const how of ["in place", "that replaces the nodes"])
    it(`keeps running through an upgrade ${how}, and learns of its end @soak`, async () => {
      using scratch = new Scratch();
      const script = `MASTER=$MESOS_MATRIX_MASTER; ${subscribe} & ${awaitSubscription}; ${awaitFile("upgraded")}`;
      const to = how === "in place" ? "1.11.0" : await vendorMesos("1.11.0");
      const test = { service, timeout: "5m", upgrade: { to, after: "1s" } };
      const cluster = { containers: { sut: await shellContainer(script) } };
      assertPassed(await runMatrix(scratch, { versions: ["1.8.1"], cluster, test }));
    });

  needsClusters(2).it("learns of a drill and its end @soak", async () => {
    using scratch = new Scratch();
    const sut = await shellContainer(`${askMaster}; echo "$MESOS_MATRIX_DRILL"; ${awaitFile("drilled")}`);
    const test = {
      service,
      timeout: "5m",
      framework: false,
      drill: { name: "agent-restarts", when: "now", after: "2s" },
    };
    const ran = await runMatrix(scratch, { cluster: { containers: { sut } }, test });
    assertPassed(ran);
    assert.equal(fileOf(ran, "test.log"), "agent-restarts\n");
  });

  needsLab.it(
    "runs on an ssh host, where only its own requests count and another master is found too @soak",
    async () => {
      using scratch = new Scratch();
      await using lab = await Lab.start([{ images: await clusterImages() }]);
      const { address, hostKey } = lab.host(1);
      const script = `echo "${results("far")}" >/tmp/results.xml
      [ "$DOES" = nothing ] || curl -fsS greeter
      [ "$DOES" != master ] || grep -m1 'started on' <(mesos-master --work_dir=/tmp/master --advertise_port=1 2>&1)`;
      const ran = await runMatrix(scratch, {
        axes: { "containers.sut.environment.DOES": ["ask", "nothing", "master"] },
        cluster: {
          target: { kind: "ssh", identity: lab.identity, hosts: [{ address, hostKey }] },
          containers: { greeter: { ...greeter, init: true }, sut: await shellContainer(script) },
        },
        test: { service, junit: "/tmp/results.xml" },
      });
      assert.deepEqual(
        ran.report.cells.map(({ reason }) => reason.split(/[,\n]/)[0]),
        ["", "the test reached no node of its cluster", "your container sut ran another Mesos master"],
      );
      assert.deepEqual(casesOf(ran), [["far"], ["far"], ["far"]]);
    },
  );
});
