import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdirSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import {
  defaultCluster,
  loadClusterFile,
  loadMatrixFile,
  loadStackConfig,
  parseAny,
  requireReadableByPulumi,
} from "../../../core/config/files/load";
import { ConfigError } from "../../../core/validation/problem";
import { clusterFile, KEY, refusalOf, refusals, type Mistake, stackFile, mistakes } from "./problems";
import { useScratch } from "../../helpers/scratch";

const MESOS = 'mesos: "1.11.0"';

describe("config file loading", () => {
  const scratch = useScratch();

  const refusal = (file: string): string => {
    const problems = refusals(() => loadMatrixFile(file), ": invalid");
    assert.equal(problems.length, 1);
    assert.deepEqual(problems[0]?.place, { file, line: 0, column: 0 });
    return new ConfigError(problems).message.replace(scratch.path, "DIR");
  };

  it("names the key whose file is missing, and says where a file of resources is read", () => {
    const problemIn = (mistake: Mistake, ...lines: string[]): string =>
      refusalOf(
        () => loadClusterFile(scratch.file("c.yaml", clusterFile([MESOS, ...lines].join("\n")))),
        mistake,
      );
    assert.match(
      problemIn("agents[0].resources: invalid", 'agents: [{ resources: "file:///no/offer" }]'),
      /^\/no\/offer: agents\[0\]\.resources: .*no such file\n.*this machine/,
    );
    assert.match(
      problemIn("apps: invalid", 'marathon: "1.7.216"', "apps: [{ file: no.json }]"),
      /no\.json: apps: .*no such file/,
    );
  });

  it("holds only a stack's file and its project's to the YAML that Pulumi reads", () => {
    requireReadableByPulumi(scratch.file("cluster.yaml", "name:\u00A0a"));
    const project = scratch.file("Pulumi.yaml", "runtime: nodejs\nname:\u00A0a");
    const [problem] = refusals(
      () => requireReadableByPulumi(scratch.file("Pulumi.dev.yaml", stackFile(MESOS))),
      ": syntax",
    );
    assert.deepEqual(problem?.place, { file: project, line: 2, column: 6 });
  });

  it("names an unnamed cluster after its file", () => {
    const file = scratch.file("My small_one.cluster.yaml", clusterFile(MESOS));
    assert.equal(loadClusterFile(file).name, "my-small-one-cluster");
  });

  it('gives "command line" as the location of an error in a command-line option', () => {
    const problems = refusals(() => defaultCluster({ version: "1.8.99" }), "--mesos: invalid");
    assert.match(new ConfigError(problems).message, /^command line: --mesos: "1\.8\.99"/);
  });

  it("builds a simple cluster from command-line options without a file", () => {
    const { masters, agents } = defaultCluster({ version: "1.8.1" }, { masters: 3, agents: 4 });
    assert.deepEqual([masters.count, agents.map(({ count }) => count)], [3, [4]]);
    const [problem] = refusals(() => defaultCluster({}, { masters: 2 }), "--masters: incompatible");
    assert.match(problem?.message ?? "", /^2 masters.* 1/);
  });

  it("loads a Pulumi stack config", () => {
    const file = scratch.file("Pulumi.Dev.yaml", stackFile(MESOS));
    assert.equal(loadStackConfig({ file, projectKey: KEY, name: "Dev.1" }).name, "dev-1");
  });

  it('reports only the "kind" error if a cluster file\'s kind is wrong or missing', () => {
    const text = clusterFile(MESOS);
    for (const kind of ["kind: Clusters", ""]) {
      assert.deepEqual(
        mistakes(() => parseAny(text.replace("kind: Cluster", kind), "c.yaml")),
        [kind === "" ? "kind: missing" : "kind: invalid"],
      );
    }
  });

  it("reports the file, line and column of an error", () => {
    const file = scratch.file("c.yaml", clusterFile(`${MESOS}\nmasters: { count: 2 }`));
    const [problem] = refusals(() => loadClusterFile(file), "cluster.masters.count: incompatible");
    assert.deepEqual(problem?.place, { file, line: 5, column: 21 });
  });

  it("reports correct positions in a file with a byte order mark and Windows line endings", () => {
    const file = scratch.file(
      "w.yaml",
      `\uFEFF${clusterFile(`${MESOS}\nmasters: { count: 2 }`).replaceAll("\n", "\r\n")}`,
    );
    const [problem] = refusals(() => loadClusterFile(file), "cluster.masters.count: incompatible");
    assert.equal(
      `${problem?.place.line}:${problem?.place.column} ${problem?.path}`,
      "5:21 cluster.masters.count",
    );
  });

  it("rejects a missing file", () => {
    assert.match(refusal(scratch.at("matrx.yaml")), /^DIR\/matrx\.yaml: .*no such file/);
  });

  it("rejects a directory", () => {
    mkdirSync(scratch.at("d.yaml"));
    assert.match(refusal(scratch.at("d.yaml")), /^DIR\/d\.yaml: .*directory/);
  });

  it("rejects a path that uses a file as a directory", () => {
    const file = scratch.file("a.yaml", "");
    assert.match(refusal(join(file, "b.yaml")), /its path/);
  });

  it("rejects a symbolic link loop", () => {
    symlinkSync("loop.yaml", scratch.at("loop.yaml"));
    assert.match(refusal(scratch.at("loop.yaml")), /symbolic links/);
  });

  it("rejects a named pipe without blocking", () => {
    execFileSync("mkfifo", [scratch.at("pipe.yaml")]);
    assert.match(refusal(scratch.at("pipe.yaml")), /regular file/);
  });

  it("rejects a 10 MB file before parsing it", () => {
    const file = scratch.file("big.yaml", Buffer.alloc(10_000_000, "{"));
    assert.match(refusal(file), /1 MiB \(9\.5 MiB\)/);
  });

  it("rejects a file that is not UTF-8", () => {
    assert.match(refusal(scratch.file("l.yaml", Buffer.from([0x61, 0xff, 0x62]))), /UTF-8.*\n.*UTF-8/);
    assert.match(refusal(scratch.file("u.yaml", Buffer.from("\uFEFFa: 1", "utf16le"))), /UTF-8.*\n.*UTF-16/);
  });

  it("escapes terminal control characters in a file name", () => {
    const text = new ConfigError(refusals(() => loadMatrixFile("/nowhere/\u001b[31m.yaml"), ": invalid"))
      .message;
    assert.match(text, /^\/nowhere\/\\x1b\[31m\.yaml: /);
  });
});
