import assert from "node:assert/strict";
import { fingerprint } from "../../../automation/runs/results/cell-basics";
import { clusterDrills } from "../../../core/model/spec/drill-spec";
import { assertRefused, matrix, matrixFile, type Expected } from "../config/problems";

const apache = 'mesos: { version: "1.11.0", image: apache }';
const three = `${apache}\nmasters: { count: 3 }`;
const withKey = (cluster: string, drill: string, more = ""): string =>
  matrixFile(cluster, `axes: { masters.env.AXIS: [a] }\ntest: { command: ["true"], ${drill}${more} }`);
const withAxis = (cluster: string, axes: string, test = ""): string =>
  matrixFile(cluster, `axes: ${axes}\ntest: { command: ["true"]${test} }`);

describe("drill config in a matrix file", () => {
  it("starts a drill by default as soon as the first task is running", () => {
    assert.deepEqual(matrix(withKey(three, "drill: leader-dies")).cells[0]?.drill, {
      ...{ name: "leader-dies", when: "task", after: 0, for: undefined, recovery: 90 },
    });
    const timed = "drill: { name: Leader-Freezes, when: framework, after: 5s, for: 1m, recovery: 2m }";
    assert.deepEqual(matrix(withKey(three, timed)).cells[0]?.drill, {
      ...{ name: "leader-freezes", when: "framework", after: 5, for: 60, recovery: 120 },
    });
  });

  it("combines the drill name from an axis with the timing from test.drill", () => {
    const { cells, test } = matrix(
      withAxis(three, `{ drill: [${clusterDrills.join(", ")}, none] }`, ", drill: { after: 3s }"),
    );
    assert.deepEqual(
      cells.map(({ displayName, drill }) => [displayName, drill?.name, drill?.after]),
      [...clusterDrills.map((name) => [`drill=${name}`, name, 3]), ["drill=none", undefined, undefined]],
    );
    assert.equal(new Set(cells.map((cell) => fingerprint(cell, test))).size, 8);
  });

  it("waives claims for every drill on an axis, and changes the fingerprint only if it waives any", () => {
    const waiving = (ids: string) =>
      matrix(withAxis(three, "{ drill: [agent-lost, leader-dies] }", `, drill: { waive: ${ids} }`));
    const { cells, test } = waiving("[strays, Updates, strays]");
    assert.deepEqual(
      cells.map(({ drill }) => drill?.waive?.join()),
      ["updates,strays", "updates,strays"],
    );
    const [plain] = matrix(withAxis(three, "{ drill: [agent-lost] }")).cells;
    assert.notEqual(fingerprint(cells[0]!, test), fingerprint(plain!, test));
    assert.equal(fingerprint(waiving("[]").cells[0]!, test), fingerprint(plain!, test));
  });

  it("accepts a matrix that excludes the cells in which the drill cannot run", () => {
    const axes = "{ masters.count: [1, 3], drill: [leader-dies] }\nexclude: [{ masters.count: 1 }]";
    assert.equal(matrix(withAxis(apache, axes)).cells.length, 1);
  });

  const refused: readonly (readonly [string, string, Expected])[] = [
    [
      "the leader-dies drill on a cluster with one master",
      withKey(apache, "«drill: leader-dies"),
      { path: "test.drill", kind: "invalid", message: /has only 1$/, remedy: /masters: \{ count: 3 \}/ },
    ],
    [
      "the leader-freezes drill on single-master cells with just one error message",
      withAxis(
        apache,
        "{ masters.count: [1, 3], timings: [default, fast], drill: [agent-lost, «leader-freezes] }",
      ),
      {
        path: "axes.drill[1]",
        kind: "invalid",
        message: /leader-freezes needs/,
        remedy: /exclude: \[\{ masters\.count: 1, drill.*\}\]/,
      },
    ],
    [
      "the agent-restarts drill with an image that cannot keep tasks alive",
      withKey('mesos: { version: "1.11.0", image: simulator }', "«drill: agent-restarts"),
      { path: "test.drill", kind: "invalid", message: /tasks alive/, remedy: /image: apache/ },
    ],
    [
      "an agent restart that may miss the master's last ping",
      withKey(`${apache}\ntimings: fast`, "«drill: { name: agent-restarts, for: 3s }"),
      { path: "test.drill", kind: "invalid", message: /give up.* 3 s$/, remedy: /agent_ping_timeout/ },
    ],
    [
      "a partition that the master would not notice before the test's timeout",
      withKey(
        `${apache}\nflags: { agent_ping_timeout: 1mins }`,
        "«drill: agent-partitioned",
        ", timeout: 5m",
      ),
      { path: "test.drill", kind: "invalid", message: /300/, remedy: /test\.timeout/ },
    ],
    [
      "a misspelt drill name",
      withKey(three, "drill: «leader-die"),
      { path: "test.drill", kind: "unknown-value" },
    ],
    [
      "a misspelt drill name on an axis",
      withAxis(three, "{ drill: [«agent-lots] }"),
      { path: "axes.drill[0]", kind: "unknown-value" },
    ],
    [
      'an unknown value for "when"',
      withKey(three, "drill: { name: agent-lost, when: «soon }"),
      { path: "test.drill.when", kind: "unknown-value" },
    ],
    [
      "a time without a unit",
      withKey(three, "drill: { name: agent-lost, for: «20 }"),
      { path: "test.drill.for", kind: "wrong-type" },
    ],
    [
      "a waiver for an unknown claim",
      withKey(three, "drill: { name: agent-lost, waive: [tasks, «orphans] }"),
      { path: "test.drill.waive[1]", kind: "unknown-value" },
    ],
    [
      "a waiver that is not a list",
      withKey(three, "drill: { name: agent-lost, waive: «strays }"),
      { path: "test.drill.waive", kind: "wrong-type" },
    ],
    [
      "a drill without a name",
      withKey(three, "«drill: { for: 5s }"),
      { path: "test.drill", kind: "invalid", message: /has no name/ },
    ],
    [
      "a list of drills",
      withKey(three, "drill: «[agent-lost, leader-dies]"),
      { path: "test.drill", kind: "wrong-type" },
    ],
    [
      'an axis named "test.drill" instead of "drill"',
      withAxis(three, "{ «test.drill: [agent-lost] }"),
      { path: 'axes["test.drill"]', kind: "unknown-key" },
    ],
    [
      "a drill during an upgrade",
      withKey(three, "drill: agent-lost", ', «upgrade: { to: "1.8.1" }'),
      { path: "test.upgrade", kind: "invalid", message: /both/ },
    ],
  ];
  for (const [what, text, expected] of refused)
    it(`refuses ${what}`, () => assertRefused(matrix, text, expected));
});
