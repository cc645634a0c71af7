import assert from "node:assert/strict";
import { chmodSync } from "node:fs";
import * as path from "node:path";
import type { Command } from "commander";
import { program } from "../../../automation/cli/program";
import {
  type Candidates,
  fileForName,
  misusedVersion,
  unknownClusterRemedy,
  usageRemedy,
} from "../../../automation/cli/usage";
import { prepareTest } from "../../../automation/runs/test/test-program";
import { connectCluster, runMatrix } from "../../../automation/library/automation";
import { ttlRule } from "../../../core/validation/duration";
import { Scratch } from "../../helpers/harness";
import {
  assertRefused,
  cluster,
  clusterFile,
  matrix,
  matrixFile,
  stack,
  stackFile,
} from "../config/problems";

const MESOS = 'mesos: "1.11.0"';

describe("the advice for an incomplete command line", () => {
  const files = [
    { name: "my matrix.yaml", kind: "Matrix" },
    { name: "cluster.yaml", kind: "Cluster" },
  ];

  function remedy(line: string, clusters: string[]): string | undefined {
    const given = line.split(" ");
    const candidates: Candidates = {
      clusters: () => clusters,
      files: () => files,
      runs: () => ["runs/new", "runs/old"],
      fileOf: () => path.resolve("c.yaml"),
    };
    const parser = (): Command => program(() => Promise.resolve());
    const root = parser();
    let found: string | undefined;
    for (const command of [root, ...root.commands])
      command.configureOutput({
        writeErr: () => undefined,
        outputError: (error) => (found = usageRemedy(error, command, given, candidates, parser)?.text),
      });
    assert.throws(() => root.parse(given, { from: "user" }));
    return found;
  }

  for (const [line, clusters, expected] of [
    ["run --dry-run", [], "you may mean: mesos-matrix run 'my matrix.yaml' --dry-run"],
    ["check", [], "you may mean: mesos-matrix check 'my matrix.yaml'\nor: mesos-matrix check cluster.yaml"],
    ["kill agent-1", ["a"], "you may mean: mesos-matrix kill a agent-1"],
    ["kill agent-1", [], "for example: mesos-matrix kill try leader"],
    ["kill a", ["a"], "for example: mesos-matrix kill a leader"],
    ["down", ["a"], "add the cluster's name: a"],
    ["extend a", ["a"], "for example: mesos-matrix extend a --ttl 8h"],
    ["merge a b", [], "for example: mesos-matrix merge a b --out merged"],
    ["report", [], "you may mean: mesos-matrix report runs/new"],
    ["down --all", ["a", "b"], "remove each cluster by its name: a, b"],
    ["run m.yaml --keep", [], "add never, on-failure or always after it"],
    ["run m.yaml --timeout=5m", [], "leave it out, and write this under test in the file: timeout: 5m"],
    [
      "up c.yaml --zk 3",
      [],
      "leave it out, and write this under cluster in the file: zookeeper: { count: 3 }",
    ],
    ["up c.yaml --wait 5m", [], "leave it out, and write this under cluster in the file: readyTimeout: 5m"],
    [
      "run m.yaml --skip 1.4.3",
      [],
      'leave it out, and write this at the top of the file: exclude: [{ mesos: "1.4.3" }]',
    ],
    [
      "init --mesos 1.4.3",
      [],
      'leave it out, and then write this under axes in the new file: mesos: ["1.4.3"]',
    ],
    ["run cluster.yaml -- npm test", [], "for one cluster, use: mesos-matrix up cluster.yaml -- npm test"],
    [
      "run npm test",
      [],
      "write command: [npm, test] under test in a matrix file, and run: mesos-matrix run 'my matrix.yaml'",
    ],
    [
      "drill a agent-lost agent-1",
      [],
      "drill takes at most 2 arguments, as in: mesos-matrix drill a agent-lost",
    ],
    ["exec a agent-1 ls /", [], "each node is a container, so use: docker exec -it a-agent-1 ls /"],
    ["logs a leader leader", [], "logs takes at most 2 arguments, as in: mesos-matrix logs a leader"],
    ["status a --colour", ["a"], "leave it out; status takes --task, --json"],
    ["down a --dry-run", ["a"], "down has no dry run; to see what the cluster has: mesos-matrix status a"],
  ] as const)
    it(`answers "${line}" with ${clusters.length} clusters`, () =>
      assert.equal(remedy(line, [...clusters]), expected));

  for (const [line, meant] of [
    ["cluster.yaml", "up cluster.yaml"],
    ["get clusters", "ls"],
    ["destroy a --force", "down a"],
    ["up -d -f cluster.yaml", "up cluster.yaml"],
    ["up cluster.yaml --dry-run", "preview cluster.yaml"],
    ["run --config=m.yaml -j 2", "run m.yaml --concurrency 2"],
    ["run m.yaml --mesos 1.8.1", "run m.yaml --only mesos=1.8.1"],
    ["run m.yaml --keep failed", "run m.yaml --keep on-failure"],
    ["run m.yaml --rerun-failed", "run m.yaml --rerun failed"],
    ["logs --node agent-1 a", "logs a agent-1"],
    ["run m.yaml --on a b", "run m.yaml --on a,b"],
    ["run m.yaml --only mesos 1.8.1", "run m.yaml --only mesos=1.8.1"],
    ["run m.yaml --watch=true", "run m.yaml --watch"],
    ["extend a --by 2h", "extend a --ttl 2h"],
    ["test", "run 'my matrix.yaml'"],
    ["run m.yaml -w --versions 1.4.3,1.8.1", "run m.yaml --watch --only mesos=1.4.3 --only mesos=1.8.1"],
    ["run m.yaml --dry", "run m.yaml --dry-run"],
    ["run --retry m.yaml", "run --retry 1 m.yaml"],
    ["start --mesos 1.11.0 --name a", "up --mesos 1.11.0 --name a"],
    ["start -f cluster.yaml", "up cluster.yaml"],
    ["ls -o json", "ls --json"],
    ["status a --tsk", "status a --task"],
    ["drill leader-dies a", "drill a leader-dies"],
    ["watch m.yaml", "run m.yaml --watch"],
    ["list versions", "versions"],
    ["up -p 5050:5050", "up --fixed-ports"],
    ["run m.yaml --parallel", "run m.yaml --concurrency auto"],
    ["run --serial m.yaml", "run --concurrency 1 m.yaml"],
    ["run m.yaml --reporter json", "run m.yaml --json"],
    ["kill a --agent 1", "kill a agent-1"],
    ["down -f c.yaml", "down a"],
    ["upgrade a 1.8.1", "upgrade a --to 1.8.1"],
    ["bisect m.yaml 1.4.3 1.8.1", "bisect m.yaml --good 1.4.3 --bad 1.8.1"],
  ] as const)
    it(`corrects "${line}"`, () => assert.equal(remedy(line, ["a"]), `you may mean: mesos-matrix ${meant}`));

  for (const [line, name, expected] of [
    ["status stagin", "stagin", "you may mean: mesos-matrix status staging"],
    ["kill leader staging", "leader", "you may mean: mesos-matrix kill staging leader"],
    ["logs staging-agent-1 -f", "staging-agent-1", "you may mean: mesos-matrix logs staging agent-1 -f"],
    ["logs agent-1", "agent-1", "you may mean: mesos-matrix logs staging agent-1"],
    ["start other", "other", "to create it: mesos-matrix up --name other"],
  ] as const)
    it(`finds the cluster that "${line}" means`, () =>
      assert.equal(unknownClusterRemedy(name, line.split(" "), ["staging"]), expected));

  it("does not repeat a backend's password", () =>
    assert.doesNotMatch(
      unknownClusterRemedy("a", ["--backend=postgres://me:hunter2@db/x", "env", "a"], ["ab"]),
      /hunter2/,
    ));

  it("does not take a version of Mesos for a request to print ours", () => {
    assert.match(misusedVersion(["up", "--version", "1.8.1"]) ?? "", /write --mesos 1\.8\.1 instead$/);
    assert.equal(misusedVersion(["up", "--version"]), undefined);
    assert.equal(misusedVersion(["up", "--", "tool", "--version", "2"]), undefined);
  });

  it("names the cluster that was created from a file", () => {
    const fileOf = (name: string): string => path.resolve(`${name}-cluster.yaml`);
    assert.equal(fileForName("b-cluster.yaml", ["a", "b"], fileOf).remedy, "write b");
    assert.match(fileForName("c.yaml", ["a"], fileOf).remedy, /mesos-matrix ls$/);
  });
});

describe("settings in the wrong place", () => {
  it("are not also reported as missing", () =>
    assertRefused(matrix, matrixFile(`${MESOS}\n«test: { command: [a] }`, "axes: { timings: [fast] }"), {
      message: /no key "test"/,
      remedy: /belongs to the top of the file/,
    }));

  it("include a version without mesos", () =>
    assertRefused(cluster, clusterFile('«version: "1.11.0"'), { message: /no key/, remedy: /mean mesos\?/ }));

  it("include a whole cluster file in a stack's config", () =>
    assertRefused(stack, stackFile(clusterFile(MESOS).replace("cluster:", "«cluster:")), {
      message: /one level too deep/,
      remedy: /remove apiVersion, kind and cluster$/,
    }));

  it("include a cluster in the project's namespace", () =>
    assertRefused(stack, `config:\n  «shop:cluster: { ${MESOS} }\n`, {
      message: /"shop:cluster" is not a config key/,
      remedy: /did you mean mesos-matrix:cluster\?/,
    }));

  it("include a setting as a config key of its own", () =>
    assertRefused(stack, `config:\n  «mesos-matrix:${MESOS}\n`, {
      message: /"mesos-matrix:mesos" is not a config key/,
      remedy: /go under mesos-matrix:cluster:/,
    }));

  it("include a file of the other kind, whose name is in the advice", () =>
    assertRefused(cluster, matrixFile(MESOS).replace("Matrix", "«Matrix"), {
      message: /describes a matrix/,
      remedy: /`mesos-matrix run cluster\.yaml`/,
    }));
});

describe("a test's program that exists but cannot be started", () => {
  it("is not reported as missing", async () => {
    using scratch = new Scratch();
    const file = scratch.file("test.sh", "#!/bin/sh\n");
    const { test } = matrix(matrixFile(MESOS));
    const prepare = (program = file): Promise<unknown> =>
      prepareTest({ ...test, command: [program] }, "run", {
        onProgress: () => undefined,
        signal: new AbortController().signal,
      });
    await assert.rejects(prepare(), /is not executable\nrun: chmod \+x .*test\.sh/);
    chmodSync(file, 0o755);
    await prepare();
    await assert.rejects(prepare(file.replace("test.sh", "tset.sh")), /did you mean .*test\.sh\?$/);
    await assert.rejects(prepare("A=b"), /move A to test\.env/);
  });
});

describe("a flag of both roles that is written with dashes", () => {
  it("is not sent to the other role", () =>
    assertRefused(cluster, clusterFile(`${MESOS}\nmasters: { flags: { «--quiet: true } }`), {
      message: /is not a flag of masters/,
      remedy: /did you mean quiet\?/,
    }));
});

describe("a script's arguments", () => {
  it("get the rule for a cluster's name", () =>
    assert.rejects(connectCluster("my_cluster"), /not a valid name.*\n {2}write my-cluster$/));

  it("include a promise that was not awaited", async () => {
    const report = runMatrix("missing.yaml");
    assert.throws(() => Reflect.get(report, "exitCode"), /write await runMatrix\(\.\.\.\)/);
    await assert.rejects(report, /no such file/);
  });
});

describe("advice that keeps what the user meant", () => {
  const withAxes = (text: string): string => matrixFile(MESOS, `${text}\ntest: { command: [a] }`);

  it("lists versions that are in one text", () =>
    assertRefused(matrix, withAxes('axes: { mesos: «"1.4.3, 1.11.0" }'), {
      message: /is one text/,
      remedy: /^write \["1\.4\.3", "1\.11\.0"\]$/,
    }));

  it("excludes the version that was written", () =>
    assertRefused(matrix, withAxes('axes: { mesos: ["1.4.3", "1.11.0"] }\nexclude: [«"1.4.3"]'), {
      message: /must be a mapping/,
      remedy: /^write \{ mesos: "1\.4\.3" \}$/,
    }));

  it("restores the zero that Pulumi drops from a version", () =>
    assertRefused(stack, stackFile("mesos: «1.1"), { message: /is a number/, remedy: /^write "1\.10\.0"/ }));

  it("moves an agent's amount to its resources", () =>
    assertRefused(cluster, clusterFile(`${MESOS}\nagents: [{ «cpus: 1 }]`), {
      message: /no key "cpus"/,
      remedy: /write resources: "cpus:1"/,
    }));

  it("offers a lifetime that is long enough", () => assert.match(ttlRule("2")?.remedy ?? "", /^write 2h /));
});
