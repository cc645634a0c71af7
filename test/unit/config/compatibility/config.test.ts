import assert from "node:assert/strict";
import fc from "fast-check";
import { stringify } from "yaml";
import { judgeRefused, runExitCode } from "../../../../automation/runs/results/verdicts";
import { verdictTable } from "../../../../automation/report/formats/table";
import { clusterNotes, matrixNotes } from "../../../../core/change/notes";
import { reviewCluster } from "../../../../core/config/compatibility/review";
import { ConfigError } from "../../../../core/validation/problem";
import { allVersions } from "../../../../core/mesos/versions";
import {
  mistakes,
  assertRefused,
  cluster,
  clusterFile,
  matrix,
  matrixFile,
  stack,
  stackFile,
} from "../problems";
import { cellResult, runReport } from "../../report/fixtures";
import { noteLine } from "../../../../core/model/spec/rule";
import { samplePlan } from "../../fixtures";

const OLD = 'mesos: { version: "1.3.0", image: simulator }\nagents: [{ version: «"0.28.3" }]';

describe("compatibility check of a cluster", () => {
  it("rejects an incompatible cluster with an error that explains how to fix it", () => {
    const expected = {
      path: "cluster.agents[0].version",
      kind: "incompatible" as const,
      message: /0\.28\.3.*ignored.*1\.3\.0/,
      remedy: /1\.0\.4.*allow: \[agent-ignored\]/,
    };
    assertRefused(cluster, clusterFile(OLD), expected);
    assertRefused(stack, stackFile(OLD), { ...expected, path: "mesos-matrix:cluster.agents[0].version" });
  });

  it('prints the reason, the suggested fix and the "explain" command on separate lines', () => {
    assert.throws(() => cluster(clusterFile(OLD.replace("«", ""))), {
      message:
        /: agents of Mesos .* 1\.3\.0\n {2}use agents .*\n {2}details: mesos-matrix explain agent-ignored$/,
    });
  });

  it("points to the cluster-wide Mesos version if that setting causes the error", () => {
    const shared = 'mesos: { version: «"0.22.1", image: simulator }\nmasters: { version: "0.25.0" }';
    const find = {
      path: "cluster.mesos.version",
      kind: "incompatible" as const,
      message: /find/,
      remedy: /agent-cannot-find-leader/,
    };
    assertRefused(cluster, clusterFile(shared), find);
    const short = 'mesos: «"0.22.1"\nmasters: { version: "0.25.0" }';
    assertRefused(cluster, clusterFile(short), { ...find, path: "cluster.mesos" });
  });

  it("reports all incompatibilities at once", () => {
    const both =
      'mesos: { version: "1.3.0", image: simulator }\nagents: [{ version: "0.28.3" }, { version: "0.22.1" }]';
    assert.deepEqual(
      mistakes(() => cluster(clusterFile(both))),
      [0, 1, 1].map((i) => `cluster.agents[${i}].version: incompatible`),
    );
  });

  it("refuses an even number of masters or ZooKeeper servers", () => {
    assertRefused(cluster, clusterFile('mesos: "1.7.1"\nmasters: { count: «2 }'), {
      path: "cluster.masters.count",
      kind: "incompatible" as const,
      message: /2 masters.*1/,
      remedy: /1.*3.*allow: \[masters-even\]/,
    });
    assertRefused(cluster, clusterFile('mesos: "1.7.1"\nzookeeper: { count: «4 }'), {
      path: "cluster.zookeeper.count",
      kind: "incompatible" as const,
      message: /4 ZooKeeper.*3/,
      remedy: /3.*5.*allow: \[zookeeper-even\]/,
    });
  });

  it('accepts an incompatible cluster if the violated rule is listed under "allow"', () => {
    const spec = cluster(clusterFile(`${OLD.replace("«", "")}\nallow: [agent-ignored]`));
    const lines = reviewCluster(spec).warnings.map(noteLine);
    assert.match(lines.join("\n"), /^allowed: agents\[0\]\.version: .* \(rule agent-ignored\)$/m);
  });

  it("only warns about a combination that is not known to work", () => {
    const spec = cluster(
      clusterFile('mesos: { version: "1.8.0-rc3", image: simulator }\nagents: [{ version: "1.8.0" }]'),
    );
    const { refused, warnings } = reviewCluster(spec);
    assert.deepEqual(refused, []);
    assert.deepEqual(
      warnings.filter(({ path }) => path === "agents[0].version").map(({ rule, allowed }) => [rule, allowed]),
      [["agent-newer-than-master", false]],
    );
  });
});

describe('the "allow" key', () => {
  it("rejects an unknown rule id and suggests the closest one", () => {
    assertRefused(cluster, clusterFile('mesos: "1.7.1"\nallow: [«agent-ignore]'), {
      path: "cluster.allow[0]",
      kind: "unknown-value",
    });
    assertRefused(cluster, clusterFile('mesos: "1.7.1"\nallow: «agent-ignored'), {
      path: "cluster.allow",
      kind: "wrong-type",
    });
  });

  it("removes duplicate rule ids", () => {
    const spec = cluster(clusterFile('mesos: "1.7.1"\nallow: [env-no-flag, env-no-flag]'));
    assert.deepEqual(spec.allow, ["env-no-flag"]);
  });
});

describe("compatibility check of matrix cells", () => {
  const skewed = matrixFile(
    "mesos: { image: simulator }\nagents: [{ version: 0.28.3 }]",
    'axes: { mesos: ["1.0.4", "1.1.0", "1.3.0"] }\ntest: { command: ["true"] }',
  );

  it("refuses only the incompatible cell, not the whole matrix", () => {
    const { cells } = matrix(skewed);
    assert.deepEqual(
      cells.map(({ refused }) => refused.map(({ rule }) => rule)),
      [[], [], ["agent-ignored"]],
    );
    assert.deepEqual(
      cells.map(({ warnings }) => warnings.some(({ rule }) => rule === "agent-never-supported")),
      [false, true, false],
    );
  });

  it("prints a single warning that says how many cells are affected", () => {
    const notes = matrixNotes(matrix(skewed));
    assert.equal(notes.filter((line) => line.includes("explain agent-never-supported")).length, 1);
    assert.match(notes.join("\n"), /^warning: agents\[0\]\.version: .*\(1 of 3 cells\)$/m);
  });

  it("fails the run if no other cell has the value of an incompatible one", () => {
    const spec = matrix(skewed);
    const judged = judgeRefused(spec.cells[2]!, spec, false);
    assert.deepEqual([judged.verdict, judged.exitCode], ["refused", 2]);
    assert.match(judged.reason, /are ignored by masters[^]*\nno cell can test /);
  });

  it("tolerates incompatible cells in a run as long as another cell passes", () => {
    const refused = { verdict: "refused" as const, exitCode: 0 };
    const passed = { verdict: "passed" as const, exitCode: 0 };
    assert.equal(runExitCode([refused, passed]), 0);
    assert.equal(runExitCode([refused, refused]), 2);
    assert.equal(runExitCode([refused, { verdict: "skipped", exitCode: 130 }]), 130);
    assert.equal(runExitCode([{ ...refused, exitCode: 2 }, passed]), 2);
  });

  it("lists incompatible cells and overridden rules in the table of results", () => {
    const allowed = "allowed: agents[0].version: agents and masters (rule agent-ignored)";
    const report = runReport([
      cellResult({ verdict: "refused", reason: "no such pair", seconds: 0 }),
      cellResult({ displayName: "mesos=1.8.0", warnings: [allowed] }),
      cellResult({ displayName: "mesos=1.9.0", warnings: [allowed, "a log is missing"] }),
    ]);
    const table = verdictTable(report);
    assert.match(table, /refused/);
    assert.match(table, /^ {2}no such pair$/m);
    assert.match(table, /^in 2 of 3 cells, allowed: agents\[0\]\.version: .*agent-ignored/m);
  });
});

const tags = allVersions().map(({ tag }) => tag);

/**
 * Generates a valid value 29 times out of 30. At that rate, about half of the random clusters pass schema
 * validation and go on to the compatibility rules.
 */
const mostly = <T>(good: readonly T[], bad: readonly T[]): fc.Arbitrary<T> =>
  fc.oneof(
    { weight: 29, arbitrary: fc.constantFrom(...good) },
    { weight: 1, arbitrary: fc.constantFrom(...bad) },
  );

const version = mostly(tags, ["1.8", "9.9.9"]);
const image = mostly(["simulator", "mesosphere", "redjack", "mesos"], ["nobody"]);
const env = fc.dictionary(
  fc.constantFrom(
    ...["MESOS_ISOLATOR", "MESOS_PORT", "MESOS_QUORUM", "MESOS_CONTAINERIZERS", "MESOS_REGISTRY_STRICT"],
    ...["LIBPROCESS_ADVERTISE_IP", "mesos_work_dir", "MESOS_", "PLAIN", "MESOS___PROTO__"],
    ...["MESOS_CONSTRUCTOR", "MESOS_TOSTRING"],
  ),
  fc.oneof(fc.string(), fc.constantFrom("tcp://1.2.3.4:5", "1", "true", "docker,mesos", "file:///etc/x")),
  { maxKeys: 2 },
);
const role = fc.record({ version, image, env }, { requiredKeys: [] });
const group = fc.record(
  { count: mostly([1, 2, 3], [0]), resources: mostly(["cpus:1;mem:512", "ports:[1-5,3-9]"], ["cpu:1", ""]) },
  { requiredKeys: [] },
);
const clusters = fc.record(
  {
    mesos: fc.oneof(version, fc.record({ version, image })),
    zookeeper: mostly<unknown>(["3.4", "3.3", "3.9.5", { count: 3, version: "3.8" }], ["4"]),
    masters: fc
      .tuple(role, fc.record({ count: mostly([1, 3, 5], [2]) }, { requiredKeys: [] }))
      .map(([one, more]) => ({ ...one, ...more })),
    agents: fc.array(
      fc.tuple(role, group).map(([one, more]) => ({ ...one, ...more })),
      { minLength: 1, maxLength: 3 },
    ),
    timings: mostly(["default", "fast"], ["slow"]),
    allow: fc.array(mostly(["agent-ignored", "simulator-mixed", "env-bad-value"], ["no-rule"]), {
      maxLength: 3,
    }),
  },
  { requiredKeys: ["mesos"] },
);

/** The number of random clusters to test. Set ORACLE_RUNS=10000 for a thorough run. */
const runs = Number(process.env.ORACLE_RUNS ?? 500);

describe("validation of random clusters", () => {
  it("gives the same result for a cluster file, a stack config and a matrix cell", async () => {
    let read = 0;
    let refused = 0;
    await fc.assert(
      fc.property(clusters, (keys) => {
        const text = stringify(keys);
        const problems = (parse: () => unknown): number => {
          try {
            parse();
            return 0;
          } catch (error) {
            if (!(error instanceof ConfigError)) throw error;
            for (const { place, message, cure } of error.problems) {
              assert.ok(place.line >= 1 && message !== "" && cure !== "");
              assert.doesNotMatch(`${message}${cure}`, /[\p{Cc}\p{Cf}]/u);
            }
            return error.problems.length;
          }
        };
        const ofFile = problems(() => {
          const spec = cluster(clusterFile(text));
          for (const note of clusterNotes(spec)) assert.doesNotMatch(note, /(?!\n {2})[\p{Cc}\p{Cf}]/u);
          assert.ok(samplePlan(spec).containers.length >= 3);
        });
        assert.equal(
          problems(() => stack(stackFile(text))),
          ofFile,
        );
        let cells = 0;
        problems(() => {
          for (const cell of matrix(matrixFile(text)).cells) cells += cell.refused.length === 0 ? 1 : 0;
        });
        if (ofFile === 0) {
          read += 1;
          assert.equal(cells, 1, "a valid file yields no refused cell");
        } else {
          refused += 1;
        }
      }),
      { numRuns: runs },
    );
    assert.ok(
      read > runs / 100 && refused > runs / 100,
      `both outcomes occur: ${read} read, ${refused} refused`,
    );
  });
});
