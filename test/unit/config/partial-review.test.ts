import assert from "node:assert/strict";
import { parse } from "yaml";
import { parseSettings } from "../../../core/config/cluster/settings";
import { cluster, clusterFile, matrix, matrixFile, refusals, stack, stackFile } from "./problems";

const mesos = 'mesos: "1.11.0"';
const even = `${mesos}\nmasters: { count: 2 }`;
const kindsOf = (read: () => unknown): string[] =>
  refusals(read)
    .map(({ rule = "other" }) => rule)
    .sort();

describe("a cluster that has an error and breaks a rule", () => {
  const readers: Record<string, (keys: string) => unknown> = {
    "a cluster file": (keys) => cluster(clusterFile(keys)),
    "a matrix": (keys) => matrix(matrixFile(keys)),
    "a stack": (keys) => stack(stackFile(keys)),
    "a program": (keys) => parseSettings({ value: parse(keys), secrets: [], shown: "ci", defaultName: "ci" }),
  };
  for (const [name, read] of Object.entries(readers))
    it(`gets both reported in ${name}`, () => {
      for (const keys of [
        `${even}\ncolour: red`,
        `${mesos}\nmasters: { count: 2, colour: red }`,
        `${mesos}\nmasers: { count: 2 }`,
        `${even}\nttl: soon`,
        `${even}\nagents: [{ flags: { no_such_flag: a } }]`,
      ])
        assert.deepEqual(
          kindsOf(() => read(keys)),
          ["masters-even", "other"],
          keys,
        );
    });

  it("gets no refusal that the error has caused", () => {
    for (const keys of [
      `${even}\nalow: [masters-even]`,
      `${even}\nallow: [masters-evn]`,
      'mesos: "1.4.3"\nmasters: { version: "1.11.0", count: many }\nagents: [{ version: "1.11.0" }]',
    ])
      assert.deepEqual(
        kindsOf(() => cluster(clusterFile(keys))),
        ["other"],
        keys,
      );
  });

  it("gets no refusal in a matrix that has other cells to run", () => {
    const rest = 'axes: { masters.count: [2, 3] }\ntest: { command: ["true"], colour: red }';
    assert.deepEqual(
      kindsOf(() => matrix(matrixFile(mesos, rest))),
      ["other"],
    );
  });
});
