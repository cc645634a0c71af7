import assert from "node:assert/strict";
import { isSourceOf, parseGivenConfig } from "../../../core/config/stack/program-config";
import { KEY, refusals, stack, stackFile } from "./problems";

const given = (cluster: unknown, hasSecrets = false) => ({
  key: KEY,
  values: { [KEY]: typeof cluster === "string" ? cluster : JSON.stringify(cluster), "gcp:project": "p" },
  hasSecrets,
});
const mesos = "1.11.0";

describe("the config that Pulumi passes to the program", () => {
  const file = stackFile(`mesos: "${mesos}"\nagents: [{ count: 1 }]`);

  it("comes from a file that has the same values, in any order", () => {
    assert.ok(isSourceOf(file, given({ agents: [{ count: 1 }], mesos })));
    assert.ok(isSourceOf(`config:\n  ${KEY}: '{"mesos": "1.9.0"}'\n`, given('{"mesos": "1.9.0"}')));
  });

  it("does not come from a file in which anything differs", () => {
    for (const other of [
      { mesos, agents: [{ count: 3 }] },
      { mesos, agents: [{ count: 1 }, { count: 1 }] },
      { mesos, agents: [{ count: 1 }], tls: true },
      { mesos },
    ])
      assert.equal(isSourceOf(file, given(other)), false, JSON.stringify(other));
    assert.equal(isSourceOf(file, { key: KEY, values: {}, hasSecrets: false }), false);
  });

  it("comes from a file whose unquoted words Pulumi has read in its own way", () => {
    const text = stackFile("env: { A: 010, B: 1_000, C: 2020-01-31, D: 1.10, E: ~, F: yes }");
    const env = { A: 8, B: 1000, C: "2020-01-31 00:00:00 +0000 UTC", D: 1.1, E: "", F: true };
    assert.ok(isSourceOf(text, given({ env })));
  });

  it("comes from a file with secrets only if it has secrets itself", () => {
    const values = { masters: { env: { A: "clear" } } };
    const [sealed, clear] = ["{ secure: v1:cipher }", "clear"].map((a) =>
      stackFile(`masters: { env: { A: ${a} } }`),
    );
    assert.ok(isSourceOf(sealed!, given(values, true)));
    assert.equal(isSourceOf(sealed!, given(values)), false);
    assert.equal(isSourceOf(clear!, given(values, true)), false);
  });

  it("gives the same cluster without its file", () => {
    assert.deepEqual(parseGivenConfig(given({ mesos, agents: [{ count: 1 }] }), "dev"), stack(file));
  });

  it("has errors without line numbers if its file is unknown", () => {
    const [problem] = refusals(
      () => parseGivenConfig(given({ mesos, masters: { count: 0 } }), "dev"),
      "mesos-matrix:cluster.masters.count: invalid",
    );
    assert.deepEqual([problem?.path, problem?.place.line], [`${KEY}.masters.count`, 0]);
  });

  it("is refused, and not quoted, if it has secrets and its file is unknown", () => {
    const problems = refusals(
      () => parseGivenConfig(given({ mesos, masters: { count: "hunter2" } }, true), "dev"),
      "mesos-matrix:cluster: invalid",
    );
    assert.match(problems[0]?.cure ?? "", /set MESOS_MATRIX_CONFIG_FILE/);
    assert.doesNotMatch(JSON.stringify(problems), /hunter2/);
  });
});
