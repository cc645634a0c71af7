import assert from "node:assert/strict";
import { parseDocument } from "yaml";
import { assertRefused, cluster, clusterFile, matrix, refusals, stack, mistakes } from "./problems";

const BOMB = [
  "a: &a [x, x, x, x, x, x, x, x, x, x]",
  ..."abcdefgh".split("").map((name, i) => {
    const next = String.fromCharCode(name.charCodeAt(0) + 1);
    return `${next}: &${next} [${Array.from({ length: 10 }, () => `*${name}`).join(", ")}] # ${i}`;
  }),
].join("\n");

for (const [name, read] of [
  ["a cluster file", cluster],
  ["a matrix file", matrix],
  ["a stack's config", stack],
] as const) {
  describe(`YAML parsing of ${name}`, () => {
    it("reports the first syntax error", () => {
      const problems = refusals(() => read("a: {b: 1\nc: ]\n"), ": syntax");
      assert.equal(problems[0]?.place.line, 2);
    });

    it("reports a single error for a pasted Markdown code fence", () => {
      assertRefused(read, "«```yaml\na: 1\n  b: [\n```\n", {
        path: "",
        kind: "syntax",
        message: /Markdown fence/,
        remedy: /1.*4/,
      });
    });

    it("rejects tab indentation with a clear error", () => {
      assertRefused(read, "a:\n«\tb: 1\n", { path: "", kind: "syntax", message: /tab/ });
    });

    it("rejects a second YAML document", () => {
      assertRefused(read, "a: 1\n«---\nb: 2\n", {
        path: "",
        kind: "syntax",
        message: /second YAML document/,
      });
    });

    it("rejects custom tags", () => {
      assertRefused(read, "a: «!ruby/object x\n", { path: "", kind: "syntax", message: /YAML tags/ });
    });

    it("rejects nested aliases that expand exponentially", () => {
      const [problem] = refusals(() => read(BOMB), ": syntax");
      assert.match(problem?.message ?? "", /50000.*\*name/);
    });

    it("rejects an alias that contains itself", () => {
      const [problem] = refusals(() => read("a: &a [*a]\n"), ": syntax");
      assert.match(problem?.message ?? "", /50.*alias/);
    });

    it("rejects excessive nesting", () => {
      for (const text of ["[".repeat(20_000), `${"[".repeat(300)}${"]".repeat(300)}`, "- ".repeat(20_000)]) {
        const problems = refusals(() => read(text), ": syntax");
        assert.equal(problems.length, 1);
        assert.match(problems[0]?.message ?? "", /nested/);
      }
    });

    it("rejects a document that is a scalar or a list", () => {
      for (const text of ["hello", "- a\n- b\n", "3.5", "true"]) {
        assert.match(mistakes(() => read(text)).join(), /^(?:: wrong-type|config: missing)$/);
      }
    });

    it("rejects keys that are not strings", () => {
      const [problem] = refusals(() => read("? [a]\n: b\n"), ": invalid", ...mistakes(() => read("{}")));
      assert.match(problem?.message ?? "", /plain text/);
    });
  });
}

describe("config file header validation", () => {
  const MESOS = 'mesos: "1.11.0"';

  it("requires apiVersion and kind", () => {
    assert.deepEqual(
      mistakes(() => cluster(`cluster: { ${MESOS} }\n`)),
      ["apiVersion: missing", "kind: missing"],
    );
  });

  it("rejects an unsupported apiVersion", () => {
    assertRefused(cluster, clusterFile(MESOS).replace("mesos-matrix/v1", "«mesos-matrix/v2"), {
      path: "apiVersion",
      kind: "invalid",
      message: /"mesos-matrix\/v2"/,
      remedy: /write apiVersion: mesos-matrix\/v1/,
    });
  });

  it('reports only the "kind" error for a file of the wrong kind', () => {
    assertRefused(matrix, clusterFile(MESOS).replace("Cluster", "«Cluster"), {
      path: "kind",
      kind: "invalid",
      message: /needed/,
    });
    assertRefused(cluster, clusterFile(MESOS).replace("Cluster", "«Matrix"), {
      path: "kind",
      kind: "invalid",
      message: /needed/,
    });
    assertRefused(cluster, clusterFile(MESOS).replace("Cluster", "«Clusters"), {
      path: "kind",
      kind: "invalid",
      message: /"Clusters".*kind/,
      remedy: /kind: Cluster/,
    });
  });

  it("reports only one error for a misspelt required key", () => {
    assertRefused(cluster, clusterFile(MESOS).replace("cluster:", "«clsuter:"), {
      path: "clsuter",
      kind: "unknown-key",
    });
  });

  it("rejects a top-level name that differs from cluster.name", () => {
    assertRefused(cluster, `name: a\n${clusterFile(`${MESOS}\nname: «b`)}`, {
      path: "cluster.name",
      kind: "invalid",
      message: /named "a".*"b"/,
    });
  });
});

describe("no-break space handling in YAML", () => {
  it("treats a no-break space as an ordinary space, except inside a value", () => {
    const spec = cluster(
      'apiVersion:\u00a0mesos-matrix/v1\nkind: Cluster\ncluster:\n\u00a0\u00a0mesos: "1.11.0"\n\u00a0 agents:\n  -\u00a0{ env: { A: "a\u00a0b" } }\n',
    );
    assert.deepEqual(spec.agents[0]?.env, { A: "a\u00a0b" });
  });
});

describe("whitespace handling in config files", () => {
  const text = clusterFile('mesos: "1.11.0"\ntimings: fast');

  it("accepts CRLF and CR line endings", () => {
    for (const end of ["\r\n", "\r"]) assert.deepEqual(cluster(text.replaceAll("\n", end)), cluster(text));
  });

  it("reports a tab only once, with no follow-on errors for later lines", () => {
    assertRefused(cluster, text.replace("  timings", "«\ttimings"), {
      path: "",
      kind: "syntax",
      message: /tab/,
    });
  });
});

describe("YAML indentation error reporting", () => {
  const lines = [
    ...["apiVersion: mesos-matrix/v1", "kind: Matrix", "cluster:", "  masters:", "    count: 1"],
    ...["  agents:", "    - count: 2", '      resources: "cpus:1;mem:512"'],
    ...["axes:", '  mesos: ["1.7.3", "1.8.1"]'],
    ...["test:", "  command: [npm, test]", "  timeout: 5m", "  env:", "    A: b"],
  ];
  const columnOf = (line: string): number => line.search(/\S/);
  const shifted = (at: number, by: number): string =>
    lines.map((line, i) => (i === at ? " ".repeat(columnOf(line) + by) + line.trimStart() : line)).join("\n");

  it("points to a line near the wrongly indented one", () => {
    let checked = 0;
    for (const [at, line] of lines.entries()) {
      for (const by of [-1, 1].filter((one) => columnOf(line) + one >= 0)) {
        const text = shifted(at, by);
        if (parseDocument(text).errors.length === 0) continue;
        checked += 1;
        const problems = refusals(() => matrix(text), ": syntax");
        // The parser notices the first key of a mapping only at the next one.
        assert.ok(
          problems.some(({ place }) => Math.abs(place.line - (at + 1)) <= 3),
          text,
        );
      }
    }
    assert.ok(checked > 15, String(checked));
  });
});

describe("the error for an unquoted variable in a YAML flow mapping", () => {
  it("is a single problem on its line", () => {
    for (const value of ["http://${MESOS_MATRIX_MASTER}", "${MESOS_MATRIX_MASTER}/x"]) {
      const problems = refusals(() => matrix(`test:\n  env: { A: b, X: ${value}, C: d }\n`), ": syntax");
      assert.deepEqual(
        problems.map(({ kind, place }) => [kind, place.line]),
        [["syntax", 2]],
      );
    }
  });
});
