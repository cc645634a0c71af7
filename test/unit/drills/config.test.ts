import assert from "node:assert/strict";
import { fingerprint } from "../../../automation/runs/results/cell-basics";
import { clusterDrills } from "../../../core/model/spec/drill-spec";
import { assertRefused, matrix, matrixFile, expecting, type Reason } from "../config/problems";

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

  const refused: readonly (readonly [string, string, Reason, RegExp?])[] = [
    [
      "the leader-dies drill on a cluster with one master",
      withKey(apache, "«drill: leader-dies"),
      /has only 1$/,
      /masters: \{ count: 3 \}/,
    ],
    [
      "the leader-freezes drill on single-master cells with just one error message",
      withAxis(
        apache,
        "{ masters.count: [1, 3], timings: [default, fast], drill: [agent-lost, «leader-freezes] }",
      ),
      /^leader-freezes needs masters that can take over/,
      /^add exclude: \[\{ masters\.count: 1, drill: leader-freezes \}\]$/,
    ],
    [
      "the agent-restarts drill with an image that cannot keep tasks alive",
      withKey('mesos: { version: "1.11.0", image: simulator }', "«drill: agent-restarts"),
      /cannot keep tasks alive/,
      /image: apache/,
    ],
    [
      "an agent restart that lasts longer than the master's agent timeout",
      withKey(`${apache}\ntimings: fast`, "«drill: { name: agent-restarts, for: 4s }"),
      /gives up an agent after 4 s/,
      /agent_ping_timeout/,
    ],
    [
      "a partition that the master would not notice before the test's timeout",
      withKey(
        `${apache}\nflags: { agent_ping_timeout: 1mins }`,
        "«drill: agent-partitioned",
        ", timeout: 5m",
      ),
      /takes at least 300 s, but the test is stopped after 300 s/,
      /test\.timeout/,
    ],
    ["a misspelt drill name", withKey(three, "drill: «leader-die"), "unknown-value"],
    ["a misspelt drill name on an axis", withAxis(three, "{ drill: [«agent-lots] }"), "unknown-value"],
    [
      'an unknown value for "when"',
      withKey(three, "drill: { name: agent-lost, when: «soon }"),
      "unknown-value",
    ],
    ["a time without a unit", withKey(three, "drill: { name: agent-lost, for: «20 }"), "wrong-type"],
    [
      "a waiver for an unknown claim",
      withKey(three, "drill: { name: agent-lost, waive: [tasks, «orphans] }"),
      "unknown-value",
    ],
    [
      "a waiver that is not a list",
      withKey(three, "drill: { name: agent-lost, waive: «strays }"),
      "wrong-type",
    ],
    ["a drill without a name", withKey(three, "«drill: { for: 5s }"), /has no name/, /axis called drill/],
    ["a list of drills", withKey(three, "drill: «[agent-lost, leader-dies]"), "wrong-type"],
    [
      'an axis named "test.drill" instead of "drill"',
      withAxis(three, "{ «test.drill: [agent-lost] }"),
      "unknown-key",
    ],
    [
      "a drill during an upgrade",
      withKey(three, "drill: agent-lost", ', «upgrade: { to: "1.8.1" }'),
      /both an upgrade and a drill/,
      /file of its own/,
    ],
  ];
  for (const [what, text, message, remedy] of refused)
    it(`refuses ${what}`, () => assertRefused(matrix, text, expecting(message, remedy)));
});
