import assert from "node:assert/strict";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import * as path from "node:path";
import { localBase } from "../../../core/images/debian-base";
import { holdersOf } from "../../../core/records/holds/hold";
import { stackNames } from "../../../core/pulumi/stack-folder";
import type { RunReport } from "../../../automation/report/run-report";
import { docker } from "../../../core/engine/docker";
import { labelled, patient, root, type Running } from "../../helpers/harness";
import { failuresIn } from "../../helpers/sweep-example";
import { until } from "../../helpers/until";
import { fullCluster, messyTest, Project } from "../../helpers/warm-project";
import { keepFailedRuns } from "./kept-runs";
import { needsClusters } from "../../helpers/needs";

const framework = `node "${path.join(root, "examples/node-framework/main.js")}" 1`;
const oneStep = ["--only", "when=before ACCEPT"];

/** A sweep that runs one cell at a time. Its script finds the number of its attempt within the run in `$n`. */
class Sweep extends Project {
  constructor(readonly out: string) {
    super();
  }

  begin(script: string, args: readonly string[], { cluster = {}, drills = ["message-lost"] } = {}): Running {
    this.write({
      command: ["sh", "-ec", `echo $MESOS_MATRIX_CLUSTER >> used; n=$(wc -l < used); ${script}`],
      cluster: { masters: { flags: patient }, ...cluster },
      axes: { drill: drills },
      test: { drill: { when: "every" }, timeout: "3m" },
    });
    return this.start("run", "matrix.yaml", "--json", "--concurrency", "1", "--out", this.out, ...args);
  }

  /** The cluster of each attempt so far. */
  used(): string[] {
    const file = this.scratch.at("used");
    return existsSync(file) ? readFileSync(file, "utf8").split("\n").slice(0, -1) : [];
  }

  /** Gives each of those clusters a letter, as in `aab`. */
  pattern(): string {
    const distinct = [...new Set(this.used())];
    return this.used()
      .map((name) => "abcdef"[distinct.indexOf(name)])
      .join("");
  }

  async assertNothingLeft(): Promise<void> {
    for (const name of new Set(this.used()))
      assert.deepEqual([await labelled(`mesos-matrix.cluster=${name}`), this.filesOf(name)], [[], []]);
  }

  override async [Symbol.asyncDispose](): Promise<void> {
    for (const name of this.inState(stackNames)) await this.cli("down", name);
    await super[Symbol.asyncDispose]();
  }
}

async function reportOf({ ended }: Running): Promise<RunReport & { readonly stderr: string }> {
  const { stdout, stderr } = await ended;
  assert.notEqual(stdout, "", stderr);
  return { ...(JSON.parse(stdout) as RunReport), stderr };
}

needsClusters(2).describe("a sweep without --reuse", function () {
  this.timeout(900_000);
  const out = keepFailedRuns(this);

  it("shares a cluster with three masters, TLS and a container, but not with an ordinary cell", async () => {
    await using sweep = new Sweep(out());
    const cluster = {
      ...{ tls: true, authentication: true, masters: { count: 3, flags: patient } },
      containers: {
        db: { image: localBase, command: ["sleep", "3600"], init: true, volumes: ["data:/data"] },
      },
    };
    // mkdir fails if an earlier cell's folder still exists.
    const script = `docker exec $MESOS_MATRIX_CLUSTER-db mkdir /data/row /row; ${framework}`;
    const args = [...oneStep, "--only", "drill=none"];
    const report = await reportOf(sweep.begin(script, args, { cluster, drills: ["none", "message-lost"] }));
    assert.deepEqual([failuresIn(report), report.exitCode, sweep.pattern()], [[], 0, "aaab"]);
    assert.deepEqual(
      report.cells.map((cell) => cell.cluster),
      [undefined, sweep.used()[0]],
    );
    assert.doesNotMatch(
      report.stderr + readFileSync(path.join(report.out, "report.md"), "utf8"),
      /warm|reused/,
    );
    assert.ok(!readdirSync(report.out).includes(sweep.used()[0]!), "the cluster has a folder of its own");
    await sweep.assertNothingLeft();
  });

  it("leaves the next cell no task, framework, reservation or volume, and cleans up after Ctrl-C", async () => {
    await using sweep = new Sweep(out());
    const messy = messyTest.map((arg) => `"${arg}"`).join(" ");
    const script = `if [ $n = 1 ]; then ${messy}; touch messy; else test -e messy; ${messy} look; touch clean; sleep 600; fi`;
    const running = sweep.begin(script, [], { cluster: fullCluster });
    const isClean = () => existsSync(sweep.scratch.at("clean"));
    await until("the second baseline", () => isClean() || running.child.exitCode !== null || undefined, 600);
    running.child.kill("SIGINT");
    const report = await reportOf(running);
    assert.deepEqual(
      [isClean(), report.exitCode, sweep.pattern()],
      [true, 130, "aa"],
      failuresIn(report).join("\n"),
    );
    await sweep.assertNothingLeft();
  });

  it("retries a step after a reset, and keeps its cluster if it fails again", async () => {
    await using sweep = new Sweep(out());
    const script = `case $n in 3|4) docker exec $MESOS_MATRIX_CLUSTER-agent-1 touch /tmp/attempt-$n; exit 1;; esac; ${framework}`;
    const args = ["--only", "when=* ACCEPT", "--retry", "1", "--keep", "on-failure"];
    const { cells, out: run } = await reportOf(sweep.begin(script, args));
    assert.deepEqual([cells.map(({ kept }) => kept), sweep.pattern()], [[true, false], "aaaab"]);
    const { cluster = "", name } = cells[0]!;
    const events = readFileSync(path.join(run, name, "engine-events.jsonl"), "utf8");
    assert.deepEqual([events.includes("attempt-3"), events.includes("attempt-4")], [false, true]);
    await sweep.cli("gc", cluster);
    assert.equal(
      (await docker(["exec", `${cluster}-agent-1`, "sh", "-c", "ls /tmp/attempt-*"])).trim(),
      "/tmp/attempt-4",
    );
    for (const command of ["status", "logs", "down"])
      assert.equal((await sweep.cli(command, cluster)).code, 0, command);
    await sweep.assertNothingLeft();
  });

  it("goes on with new clusters if a reset fails", async () => {
    await using sweep = new Sweep(out());
    const script = `rm -f "${sweep.state}/stacks/$MESOS_MATRIX_CLUSTER/blueprint.json"; ${framework}`;
    const report = await reportOf(sweep.begin(script, oneStep));
    assert.deepEqual([failuresIn(report), sweep.pattern()], [[], "abc"]);
    assert.match(report.stderr, /get new clusters, because the reset of \S+ failed/);
    await sweep.assertNothingLeft();
  });

  it("loses its cluster to gc once it has been killed, but not before", async () => {
    await using sweep = new Sweep(out());
    const running = sweep.begin("[ $n = 1 ] || sleep 600", []);
    const cluster = await until("the second baseline", () => sweep.used()[1], 600);
    await sweep.cli("gc", cluster);
    const objects = await labelled(`mesos-matrix.cluster=${cluster}`);
    running.child.kill("SIGKILL");
    assert.deepEqual([objects.length > 0, sweep.pattern(), sweep.clusters()], [true, "aa", []]);
    await until(
      "the worker's exit",
      () => sweep.inState(() => holdersOf(cluster)).length === 0 || undefined,
      120,
    );
    assert.equal((await sweep.cli("gc", cluster)).code, 0);
    await sweep.assertNothingLeft();
  });
});
