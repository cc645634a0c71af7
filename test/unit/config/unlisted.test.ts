import assert from "node:assert/strict";
import { chooseCells } from "../../../automation/runs/selection/selection";
import { parseCluster } from "../../../core/config/cluster/cluster-file";
import { parseSettings } from "../../../core/config/cluster/settings";
import type { ClusterSpec } from "../../../core/model/spec/spec";
import { flagNames } from "../../../core/mesos/flags/flags";
import { planCluster } from "../../../core/plan/cluster";
import type { PlanInputs } from "../../../core/model/inputs";
import { clusterNotes, matrixNotes } from "../../../core/change/notes";
import { versionMismatch } from "../../../core/readiness/reported-version";
import { image, planInputs, samplePlan } from "../fixtures";
import { assertRefused, cluster, clusterFile, matrix, matrixFile, stack, stackFile } from "./problems";

const own = "{ archive: rc.tar }";
const ownOfCommit = "{ archive: commit.tar }";
const candidate = `{ version: 1.12.0-rc1, image: ${own} }`;
const commit = `{ commit: abcdef0123456789, base: 1.4.3, image: ${ownOfCommit} }`;

const specOf = (mesos: string, keys = ""): ClusterSpec => cluster(clusterFile(`mesos: ${mesos}\n${keys}`));

const axisFile = (values: string, keys = "mesos: { image: apache }", rest = ""): string =>
  matrixFile(keys, `axes:\n  mesos: [${values}]\n${rest}\ntest: { command: [a] }`);

/** The images of a cluster whose `--help` names the flags of 1.11.0, with these changes. */
function imagesWith(master: readonly string[], agent: readonly string[], gone = ""): PlanInputs["images"] {
  const flags = (role: "master" | "agent", more: readonly string[]): string[] =>
    [...flagNames(role, "1.11.0"), ...more].filter((name) => name !== gone);
  return {
    ...planInputs().images,
    masters: { ...image("rc"), reference: "my/rc:1", flags: flags("master", master) },
    "agents[0]": { ...image("rc"), reference: "my/rc:1", flags: flags("agent", agent) },
  };
}

/** The roles that are started with this argument. */
function given(spec: ClusterSpec, argument: string, images = planInputs().images): string[] {
  const { containers } = planCluster(spec, planInputs(1, { images }));
  return containers.filter(({ argv }) => argv.includes(argument)).map(({ role }) => role);
}

describe("a cluster of a version that the table lacks", () => {
  for (const [version, source] of [
    ["1.12.0-rc1", '{ custom: { repository: my/mesos, tag: "{version}" } }'],
    ["1.11.1", own],
    ["1.10.1-rc1", "{ build: { context: rc } }"],
    ["2.0.0", "{ installTree: rc }"],
    ["1.11.0-0.99.0", "clusterd"],
    ["1.11.0-0.99.0", "{ clusterd: { key: key.asc } }"],
  ] as const) {
    it(`is planned for ${version} from ${source}, with one note`, () => {
      const spec = specOf(`{ version: ${version}, image: ${source} }`);
      const master = planCluster(spec, planInputs()).readiness.nodes.find(({ role }) => role === "master");
      assert.deepEqual([master?.version, master?.reports], [version, version.split("-")[0]]);
      assert.equal(clusterNotes(spec).length, 1);
      assert.match(clusterNotes(spec).join(), /is not in our tables, so the rules of .* apply/);
    });
  }

  it("is planned with Docker tasks and every service", () => {
    const services = "marathon: 1.8.222\nmesosDns: 0.6.0\nloadBalancer: { image: haproxy }";
    for (const version of ["1.10.1-rc1", "1.12.0-rc1", "1.11.0-0.99.0"]) {
      const keys = `${services}\nagents: [{ containerizers: "docker,mesos" }]`;
      const spec = specOf(`{ version: ${version}, image: ${own} }`, keys);
      const roles = samplePlan(spec).containers.map(({ role }) => role);
      for (const role of ["agent", "marathon", "mesos-dns", "load-balancer"] as const)
        assert.ok(roles.includes(role), role);
    }
  });

  it("is accepted in a stack's config and in a program's settings", () => {
    const value = { mesos: { version: "1.12.0-rc1", image: { archive: "rc.tar" } } };
    assert.equal(stack(stackFile(`mesos: ${candidate}`)).masters.version, "1.12.0-rc1");
    assert.equal(
      parseSettings({ value, secrets: [], shown: "", defaultName: "a" }).masters.version,
      "1.12.0-rc1",
    );
  });

  for (const [keys, path] of [
    ["mesos: «1.12.0-rc1", "cluster.mesos"],
    ["mesos: { version: «1.12.0-rc1, image: apache }", "cluster.mesos.version"],
    ["mesos: { version: «1.12.0-rc1, image: simulator }", "cluster.mesos.version"],
    ["mesos: { version: «1.12.0-rc1, image: clusterd }", "cluster.mesos.version"],
    ["mesos: 1.11.0\nagents: [{ version: «1.12.0-rc1 }]", "cluster.agents[0].version"],
  ] as const) {
    it(`is refused without a source of the user's: ${keys.replace("\n", ", ")}`, () => {
      assertRefused(cluster, clusterFile(keys), {
        path,
        kind: "invalid",
        message: /known/,
        remedy: /1\.11\.0.*image/,
      });
    });
  }

  it("is refused if its version is malformed", () => {
    const text = clusterFile(`mesos: { version: «1.12-RC1, image: ${own} }`);
    assertRefused(cluster, text, {
      path: "cluster.mesos.version",
      kind: "invalid",
      message: /Mesos version/,
    });
  });

  it("gives tests the nearest earlier libmesos, and says so", () => {
    const spec = specOf(candidate, "libmesos: true");
    assert.equal(spec.libmesos, "1.11.0");
    assert.match(clusterNotes(spec).join("\n"), /tests of 1\.12\.0-rc1 get libmesos 1\.11\.0/);
  });

  it("warns of agents that are a later candidate than their masters", () => {
    const notes = (agents: string): string =>
      clusterNotes(
        specOf(
          '{ version: 1.12.0-rc2, image: { archive: "{version}.tar" } }',
          `agents: [{ version: ${agents} }]`,
        ),
      ).join();
    assert.match(notes("1.12.0-rc3"), /should not be newer/);
    assert.doesNotMatch(notes("1.12.0-rc1"), /should not be newer/);
  });

  it("replaces a file's commit if it is given on the command line", () => {
    const options = { defaultName: "a", overrides: { version: "1.12.0-rc1" } };
    const { masters } = parseCluster(clusterFile(`mesos: ${commit}`), "c.yaml", options);
    assert.deepEqual([masters.version, masters.commit], ["1.12.0-rc1", undefined]);
  });

  describe("in the readiness check", () => {
    const mismatch = (
      asked: string,
      reported: { version: string; commit?: string; tag?: string },
    ): string | undefined => {
      const { nodes } = planCluster(specOf(`{ version: ${asked}, image: ${own} }`), planInputs()).readiness;
      const node = nodes.find(({ role }) => role === "master")!;
      return versionMismatch({
        node,
        container: undefined,
        healthy: true,
        metrics: {},
        error: undefined,
        unmet: [],
        ...reported,
      });
    };

    it("may report its release number, and the last known commit of master", () => {
      assert.equal(mismatch("1.12.0-rc1", { version: "1.12.0", commit: "c1b42f79d157" }), undefined);
    });

    it("must not report another release", () => {
      assert.equal(mismatch("1.12.0-rc1", { version: "1.11.0" }), "1.11.0");
    });

    it("must not report a version older than the new base of its commit", () => {
      const spec = specOf(`{ commit: abcdef1, base: 1.12.0-rc1, image: ${own} }`);
      const node = planCluster(spec, planInputs()).readiness.nodes.find(({ role }) => role === "master")!;
      const silent = { node, container: undefined, healthy: true, metrics: {}, error: undefined, unmet: [] };
      assert.deepEqual(
        ["1.4.3", "1.12.0", "1.13.0"].map((version) => versionMismatch({ ...silent, version })),
        ["1.4.3", undefined, undefined],
      );
    });

    it("cannot put control characters into the message", () => {
      assert.match(mismatch("1.12.0-rc1", { version: "2\u001b[2J\npassed" }) ?? "", /^2[ -~]+passed$/);
    });

    it("must not report another candidate", () => {
      assert.equal(mismatch("1.12.0-rc2", { version: "1.12.0-rc1" }), "1.12.0-rc1");
      assert.equal(mismatch("1.12.0-rc2", { version: "1.12.0", tag: "1.12.0-rc1" }), "1.12.0-rc1");
    });

    it("may report the tag of its release, which can be the same commit", () => {
      assert.equal(mismatch("1.12.0-rc2", { version: "1.12.0", tag: "1.12.0" }), undefined);
    });

    it("must not report the commit of a known tag", () => {
      const reported = { version: "1.11.0", commit: "abc0162cc105e5cf0cb777128f1542915b451d58" };
      assert.equal(mismatch("1.11.0-0.99.0", reported), "1.11.0-0.9.0 (commit abc0162cc105)");
    });
  });
});

for (const [name, mesos] of Object.entries({
  "a version that the table lacks": candidate,
  "a commit": commit,
})) {
  describe(`the flags of ${name}`, () => {
    it("may include a new flag, a new value and a new isolator", () => {
      const flags =
        "{ brand_new: 1, recovery_timeout: forever, isolation: 'volume/host_path,filesystem/linux,brand/new', launcher: linux }";
      const spec = specOf(mesos, `agents: [{ flags: ${flags} }]`);
      for (const argument of ["--brand_new=1", "--recovery_timeout=forever"])
        assert.deepEqual(given(spec, argument), ["agent"]);
    });

    it("may include a new value in the environment", () => {
      const spec = specOf(
        mesos,
        "agents: [{ env: { MESOS_RECOVERY_TIMEOUT: forever, MESOS_NEW: { secret: { env: A } } } }]",
      );
      assert.doesNotMatch(clusterNotes(spec).join(), /MESOS_/);
    });

    it("reach only the role whose image has them", () => {
      const spec = specOf(mesos, "flags: { brand_new: 1, isolation: posix/cpu }");
      assert.deepEqual(given(spec, "--brand_new=1", imagesWith(["brand_new"], [])), ["master"]);
      assert.deepEqual(given(spec, "--isolation=posix/cpu"), ["agent"]);
    });

    it("lose a default of ours that the image no longer has", () => {
      assert.deepEqual(given(specOf(mesos), "--switch_user=false", imagesWith([], [])), ["agent"]);
      assert.deepEqual(given(specOf(mesos), "--switch_user=false", imagesWith([], [], "switch_user")), []);
    });

    for (const [flags, expected] of [
      [
        "«quorum: 1",
        { path: "cluster.masters.flags.quorum", kind: "invalid", message: /mesos-matrix itself/ },
      ],
      ['«"../../x": { file: a }', { path: 'cluster.masters.flags["../../x"]', kind: "unknown-key" }],
      ['«"a=b --c": 1', { path: 'cluster.masters.flags["a=b --c"]', kind: "unknown-key" }],
      [
        "credentials: «hunter2",
        { path: "cluster.masters.flags.credentials", kind: "invalid", message: /absolute path/ },
      ],
    ] as const) {
      it(`still exclude ${flags.replace("«", "")}`, () => {
        assertRefused(cluster, clusterFile(`mesos: ${mesos}\nmasters: { flags: { ${flags} } }`), expected);
      });
    }
  });
}

describe("a value on the mesos axis that brings its own source", () => {
  const names = (text: string): string[] => matrix(text).cells.map(({ displayName }) => displayName);

  it("can share the axis with releases from the cluster's source", () => {
    const { cells } = matrix(axisFile(`1.11.0, ${candidate}, ${commit}`));
    assert.deepEqual(
      cells.map(({ displayName, cluster: { masters } }) => [
        displayName,
        masters.version,
        masters.image.kind,
      ]),
      [
        ["mesos=1.11.0", "1.11.0", "apache"],
        ["mesos=1.12.0-rc1", "1.12.0-rc1", "archive"],
        ["mesos=1.4.3+abcdef012345", "1.4.3", "archive"],
      ],
    );
    assert.equal(cells[2]?.cluster.agents[0]?.commit, "abcdef0123456789");
  });

  it("leaves the other cells' clusters as they were", () => {
    assert.deepEqual(matrix(axisFile(`1.11.0, ${candidate}`)).cells[0], matrix(axisFile("1.11.0")).cells[0]);
  });

  it("inherits the cluster's image if it has none", () => {
    const text = axisFile(
      "1.11.0, { commit: abcdef1, base: master }",
      'mesos: { version: 1.9.0, image: { archive: "{version}.tar" } }',
    );
    assert.deepEqual(matrix(text).cells[1]?.cluster.masters.image, { kind: "archive", file: "abcdef1.tar" });
  });

  it("is named after its source if another value has its version", () => {
    const values = `{ version: 1.11.0, image: ${own} }, ">=1.11"`;
    assert.deepEqual(names(axisFile(values)), ["mesos=1.11.0+archive", "mesos=1.11.0"]);
  });

  it("is selected by its name", () => {
    const { cells } = chooseCells(matrix(axisFile(`1.4.3, ${commit}`)), {
      only: ["mesos=1.4.3+abcdef012345"],
    });
    assert.deepEqual(
      cells.map(({ cell }) => cell.cluster.masters.commit),
      ["abcdef0123456789"],
    );
  });

  it("keeps its source in entries of include and exclude that name it", () => {
    const rest = `  timings: [default]\nexclude: [{ mesos: 1.12.0-rc1 }]\ninclude: [{ mesos: 1.12.0-rc1, timings: fast }, { mesos: ${commit}, timings: fast }]`;
    assert.deepEqual(names(axisFile(`1.11.0, ${candidate}`, undefined, rest)), [
      "mesos=1.11.0 timings=default",
      "mesos=1.12.0-rc1 timings=fast",
      "mesos=1.4.3+abcdef012345 timings=fast",
    ]);
  });

  it("also works on an axis of the masters' version", () => {
    const axes = `axes: { masters.version: [1.11.0, ${candidate}] }\ntest: { command: [a] }`;
    const { masters, agents } = matrix(matrixFile("mesos: { version: 1.11.0, image: apache }", axes))
      .cells[1]!.cluster;
    assert.deepEqual([masters.image.kind, agents[0]?.image.kind], ["archive", "apache"]);
  });

  it("gets a new flag that the releases beside it start without", () => {
    const spec = matrix(
      axisFile(`1.11.0, ${candidate}`, "mesos: { image: apache }\nmasters: { flags: { brand_new: 1 } }"),
    );
    assert.deepEqual(
      spec.cells.map((cell) => given(cell.cluster, "--brand_new=1")),
      [[], ["master"]],
    );
    assert.match(matrixNotes(spec).join("\n"), /masters of 1\.11\.0 start without --brand_new/);
  });

  const withCommit = "mesos: { «commit: abcdef1, base: master, image: { archive: '{version}.tar' } }";
  const ownImages = "masters: { image: apache }\nagents: [{ image: apache }]";
  for (const [what, text, expected] of [
    [
      "a commit under cluster",
      axisFile("1.11.0, master", withCommit),
      {
        path: "cluster.mesos.commit",
        kind: "invalid",
        message: /mesos chooses/,
        remedy: /value: \{ commit: "abcdef1", base: "master" \}/,
      },
    ],
    [
      "a base under cluster",
      axisFile("{ commit: abcdef1 }", `mesos: { «base: master, image: ${own} }`),
      { path: "cluster.mesos.base", kind: "invalid", message: /base belongs/ },
    ],
    [
      "one image for two candidates",
      axisFile(`{ version: 1.12.0-rc1, image: «${own} }, { version: 1.12.0-rc2, image: ${own} }`),
      {
        path: "axes.mesos[0].image",
        kind: "invalid",
        message: /Mesos 1\.12\.0-rc1, 1\.12\.0-rc2/,
        remedy: /\{version\}/,
      },
    ],
    [
      "a misspelt flag that no new build would get",
      matrixFile(
        "mesos: { version: 1.11.0, image: apache }\nmasters: { flags: { «offer_timeuot: 5secs } }",
        `axes:\n  agents.*.version: [${candidate}]\ntest: { command: [a] }`,
      ),
      { path: "cluster.masters.flags.offer_timeuot", kind: "unknown-key" },
    ],
    [
      "a misspelt key",
      axisFile(`«{ version: 1.12.0-rc1, imgae: ${own} }`),
      { path: "axes.mesos[0]", kind: "unknown-key" },
    ],
    [
      "a source without image:",
      axisFile("«{ version: 1.12.0-rc1, archive: a }"),
      { path: "axes.mesos[0]", kind: "unknown-key" },
    ],
    [
      "no version",
      axisFile(`«{ image: ${own} }`),
      { path: "axes.mesos[0]", kind: "invalid", message: /has no version/ },
    ],
    [
      "a commit without a base",
      axisFile(`{ «commit: abcdef1, image: ${own} }`),
      { path: "axes.mesos[0].commit", kind: "invalid", message: /are unknown/, remedy: /base: master/ },
    ],
    [
      "a commit on the cluster's apache",
      axisFile("{ «commit: abcdef1, base: master }"),
      { path: "axes.mesos[0].commit", kind: "invalid", message: /contain commit/, remedy: /installTree/ },
    ],
    [
      "a fault inside its image",
      axisFile("{ version: 1.12.0-rc1, image: { archive: «'{v}' } }"),
      { path: "axes.mesos[0].image.archive", kind: "invalid", message: /only \{version\}/, remedy: /./ },
    ],
    [
      "two values of one name",
      axisFile(`${candidate}, «${candidate}`),
      { path: "axes.mesos[1]", kind: "invalid", message: /appears twice/ },
    ],
    [
      "an axis of images beside it",
      axisFile(candidate.replace("1.12.0-rc1", "1.9.0"), undefined, "  «mesos.image: [apache]"),
      { path: 'axes["mesos.image"]', kind: "invalid", message: /brings/, remedy: /./ },
    ],
    [
      "an image that no node would use",
      axisFile(`{ version: 1.11.0, «image: ${own} }`, ownImages),
      { path: "axes.mesos[0].image", kind: "invalid", message: /be used/, remedy: /cluster\.mesos/ },
    ],
  ] as const) {
    it(`reports ${what} where it was written`, () => assertRefused(matrix, text, expected));
  }
});
