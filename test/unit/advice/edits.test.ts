import assert from "node:assert/strict";
import { defaultCluster } from "../../../core/config/files/load";
import { problemText } from "../../../core/validation/problem";
import { cluster, clusterFile, matrix, matrixFile, refusals } from "../config/problems";
import { badSuggestions, suggestionsIn } from "./edits";

describe("the tests' check of suggested edits", () => {
  for (const [remedy, suggestions] of [
    ["did you mean agents?", ["agents"]],
    ["write 1 or 3, or allow: [masters-even]", ["1", "3", "allow: [masters-even]"]],
    ["write agents: [{ count: 3 }]", ["agents: [{ count: 3 }]"]],
    ["write a number from 10 to 2000, such as 30", ["30"]],
    ["write 1 or more, or remove the group", ["1"]],
    ["write {version} in an image or a build", ["{version}"]],
    ["write the path of a file", []],
  ] as const)
    it(`finds the values in: ${remedy}`, () => assert.deepEqual(suggestionsIn(remedy), suggestions));

  it("reports a value that is refused too, and one that the file has already", () => {
    const text = clusterFile('mesos: "1.11.0"\ntimings: slow');
    const [problem] = refusals(() => cluster(text));
    const bad = (remedy: string): string[] => badSuggestions({ ...problem!, cure: remedy }, text, cluster);
    assert.deepEqual(bad("write fast"), []);
    assert.match(bad("write fast or quick").join(), /^[^]*but quick leads to\n.*"quick" is not/);
    assert.match(bad("write timings: slow").join(), /but timings: slow leads to/);
  });
});

describe("the advice for a test's image that should follow the version", () => {
  const build = (value: string): string => `{ build: { context: tests, args: { MESOS: "${value}" } } }`;
  const axes = 'axes: { mesos: ["1.4.3", "1.11.0"] }';

  for (const value of ["${MESOS_MATRIX_MESOS_VERSION}", "{version}"])
    it(`names test.service for ${value}`, () => {
      const text = matrixFile(
        "mesos: { image: apache }",
        `${axes}\ntest: { image: ${build(value)}, command: [a] }`,
      );
      assert.match(refusals(() => matrix(text))[0]?.cure ?? "", /cluster\.containers.*test\.service/);
    });

  it("gives each cell its own build", () => {
    const keys = `mesos: { image: apache }\ncontainers: { tests: ${build("{version}")} }`;
    const { cells } = matrix(matrixFile(keys, `${axes}\ntest: { service: tests, command: [a] }`));
    assert.deepEqual(
      cells.map((cell) => /"MESOS":"(.*?)"/.exec(JSON.stringify(cell.cluster.containers))?.[1]),
      ["1.4.3", "1.11.0"],
    );
  });
});

describe("the advice for a cluster without a file", () => {
  const advice = (...args: Parameters<typeof defaultCluster>): string =>
    refusals(() => defaultCluster(...args))
      .map(problemText)
      .join("\n");

  it("names the option, and no key", () => {
    assert.match(advice({}, { masters: 2 }), /^--masters: .*\n {2}write 1 or 3\n/);
  });

  it("names the option of upgrade for its version", () => {
    assert.match(advice({ version: "1.10", isUpgrade: true }), /^--to: /);
  });

  it("says how to get a file if only a key helps", () => {
    assert.match(advice({ version: "1.8.99" }), /^--mesos: [^]*\n {2}.*mesos-matrix init cluster\.yaml$/);
  });
});
