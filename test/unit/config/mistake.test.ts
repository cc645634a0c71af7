import assert from "node:assert/strict";
import { runInNewContext } from "node:vm";
import { parse } from "yaml";
import { matrixFileSchema } from "../../../core/config/files/file-schema";
import { defaultCluster } from "../../../core/config/files/load";
import { parseGivenConfig } from "../../../core/config/stack/program-config";
import { withCoercedValues } from "../../../core/validation/coercion";
import { formatPath } from "../../../core/validation/fault";
import { hintOf } from "../../../core/validation/hints";
import { inlineValue, type Mistake, render } from "../../../core/validation/mistake";
import { pathsIn, schemasAt } from "../../../core/validation/schema-walk";
import {
  cluster,
  clusterFile,
  KEY,
  matrix,
  matrixFile,
  mistakes,
  refusals,
  stack,
  stackFile,
} from "./problems";

const MESOS = 'mesos: "1.11.0"';

describe("the wording of a mistake", () => {
  const key = { kind: "unknown-key", expected: "a key of masters", known: ["count", "flags"] } as const;
  const value = { kind: "unknown-value", expected: "a mode", known: ["events", "poll"] } as const;
  const form = { label: "count", expected: "a whole number", example: "3" };
  const many = Array.from({ length: 32 }, (_, i) => `k${i}`);
  const cases: readonly (readonly [Mistake, message: string, remedy: string])[] = [
    [
      { ...key, given: "cuont", places: ["in test"] },
      '"cuont" is not a key of masters',
      "did you mean count?",
    ],
    [
      { ...key, given: "name", places: ["at the top level", "in cluster"] },
      '"name" is not a key of masters',
      "it belongs at the top level or in cluster",
    ],
    [{ ...key, given: "xyz" }, '"xyz" is not a key of masters', "remove it, or write count or flags"],
    [{ ...key, given: "a\u001B", known: [] }, '"a\\u001b" is not a key of masters', "remove it"],
    [{ ...value, given: "push" }, '"push" is not a mode', "write events or poll"],
    [
      { ...value, given: "push", known: many },
      '"push" is not a mode',
      "write one of the 32 known names, such as k0, k1, k2, k3, k4 or k5",
    ],
    [
      { ...form, kind: "missing", given: undefined },
      "count is missing, but it must be a whole number",
      "add it like 3",
    ],
    [
      { ...form, kind: "wrong-type", given: "x" },
      '"x" is text, but count must be a whole number',
      "write it like 3",
    ],
    [
      { ...form, kind: "wrong-type", given: null },
      "nothing was given, but count must be a whole number",
      "write it like 3",
    ],
    [
      { ...form, kind: "wrong-type", given: { password: "hunter2" }, example: undefined },
      "a mapping was given, but count must be a whole number",
      "correct it",
    ],
    [
      { ...form, kind: "wrong-type", given: 1.1, typed: "1.10" },
      "1.10 is a number, which YAML reads as 1.1, but count must be a whole number",
      "write it like 3",
    ],
  ];
  for (const [mistake, message, remedy] of cases)
    it(`${message}; ${remedy.slice(0, 40)}`, () => {
      const finding = render(mistake);
      assert.deepEqual([finding.kind, finding.message, finding.remedy], [mistake.kind, message, remedy]);
    });

  it("writes an example so that YAML and JavaScript read the same value", () => {
    const example = { image: "my/mesos:{version}", command: ["sh", "-c", "echo 'a'\n\"b\""], count: 2 };
    assert.deepEqual(parse(inlineValue(example)), example);
    assert.equal(runInNewContext(`JSON.stringify(${inlineValue(example)})`), JSON.stringify(example));
  });

  it("has only examples that their keys accept", () => {
    const refused = pathsIn(matrixFileSchema).filter((path) =>
      schemasAt(matrixFileSchema, path).some((schema) => {
        const example = hintOf(schema)?.example;
        // A host's key is shortened.
        if (example === undefined || example.includes("...")) return false;
        const view = { value: parse(example) as unknown, toDocument: () => [], textAt: () => example };
        return !schema.safeParse(withCoercedValues(view, schema).value).success;
      }),
    );
    assert.deepEqual(refused.map(formatPath), []);
  });
});

describe("a mistake in a file", () => {
  it("is reported with all the others, in the file's order", () => {
    const keys = `${MESOS}\nagnets: []\nmasters: 3\ntimings: quick\nagents: [{ count: 0, mounts: [{ source: a }] }]`;
    assert.deepEqual(
      mistakes(() => cluster(clusterFile(keys))),
      [
        "cluster.agnets: unknown-key",
        "cluster.masters: wrong-type",
        "cluster.timings: unknown-value",
        "cluster.agents[0].count: invalid",
        "cluster.agents[0].mounts[0].target: missing",
      ],
    );
  });

  it("is reported once if several versions lack a flag", () => {
    const rest = 'axes: { mesos: ["1.4.3", "1.11.0"] }\ntest: { command: [a] }';
    assert.deepEqual(
      mistakes(() => matrix(matrixFile("flags: { qqq: 1 }", rest))),
      ["cluster.flags.qqq: unknown-key"],
    );
  });

  it("has what was expected, and an example", () => {
    const [problem] = refusals(
      () => cluster(clusterFile(`${MESOS}\nzookeeper: 3.10`)),
      "cluster.zookeeper: wrong-type",
    );
    assert.equal(problem?.example, '"3.10"');
    assert.match(problem.expected ?? "", /ZooKeeper/);
  });

  for (const [keys, rest, path, place] of [
    [`${MESOS}\nresources: "cpus:1"`, undefined, "cluster.resources", "in cluster.agents[0]"],
    [`${MESOS}\ntest: { command: [a] }`, "axes: { timings: [fast] }", "cluster.test", "at the top level"],
    [MESOS, "axes: { timings: [fast] }\ntest: {}\ncommand: [a]", "command", "in test"],
  ] as const)
    it(`names the place of a key that belongs ${place}, and does not report it as missing there`, () => {
      const problems = refusals(() => matrix(matrixFile(keys, rest)), `${path}: unknown-key`);
      assert.deepEqual(
        problems.map(({ kind, cure }) => [kind, cure]),
        [["unknown-key", `it belongs ${place}`]],
      );
    });

  for (const keys of ['version: "1.11.0"', 'messo: "1.11.0"'])
    it(`does not also lack a version if it is ${keys}`, () =>
      assert.deepEqual(
        mistakes(() => cluster(clusterFile(keys))),
        [`cluster.${keys.split(":")[0]!}: unknown-key`],
      ));

  it("is a single problem if the file is of another kind", () => {
    assert.deepEqual(
      mistakes(() => cluster(matrixFile(MESOS))),
      ["kind: invalid"],
    );
    assert.deepEqual(
      mistakes(() => cluster(stackFile(MESOS))),
      ["config: invalid"],
    );
  });

  for (const name of ["shop:cluster", "mesos-matrix:mesos"])
    it(`is found in a stack's config key ${name}`, () => {
      assert.deepEqual(
        mistakes(() => stack(`config:\n  ${name}: { ${MESOS} }\n`)),
        [`${name}: unknown-key`],
      );
      const given = { key: KEY, values: { [name]: '{"mesos":"1.8.1"}' }, hasSecrets: false };
      assert.deepEqual(
        mistakes(() => parseGivenConfig(given, "dev")),
        [`${name}: unknown-key`],
      );
    });

  it("does not repeat the values of an unknown key or a wrong collection, which may be secret", () => {
    const keys = "agents: { env: [A=hunter2] }\nregistry: [{ password: hunter2 }]\npassword: hunter2";
    assert.doesNotMatch(
      JSON.stringify(
        refusals(
          () => cluster(clusterFile(`${MESOS}\n${keys}`)),
          "cluster.agents: wrong-type",
          "cluster.registry: wrong-type",
          "cluster.password: unknown-key",
        ),
      ),
      /hunter2/,
    );
  });

  it("is found for each of 400 unknown keys", () => {
    const keys = Array.from({ length: 400 }, (_, i) => `qqq${i}: 1`).join("\n");
    assert.equal(mistakes(() => cluster(clusterFile(`${MESOS}\n${keys}`))).length, 400);
  });
});

describe("a mistake in a cluster without a file", () => {
  it("has the option as its path", () => {
    assert.deepEqual(
      mistakes(() => defaultCluster({}, { masters: 2 })),
      ["--masters: incompatible"],
    );
    assert.deepEqual(
      mistakes(() => defaultCluster({ version: "1.10", isUpgrade: true })),
      ["--to: invalid"],
    );
    assert.deepEqual(
      mistakes(() => defaultCluster({ image: "apach" })),
      ["--image: unknown-value"],
    );
  });
});
