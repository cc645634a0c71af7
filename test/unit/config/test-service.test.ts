import assert from "node:assert/strict";
import type { MatrixSpec } from "../../../core/model/spec/spec";
import { matrix, matrixFile, refusals } from "./problems";

function withTest(test: string, sut = "depends_on: [db]"): MatrixSpec {
  const cluster = `mesos: { image: apache }\ncontainers: { db: { image: db }, sut: { image: sut, ${sut} } }`;
  return matrix(matrixFile(cluster, `axes: { mesos: ["1.8.1", "1.11.0"] }\ntest: { ${test} }`));
}

describe("test.service", () => {
  for (const [test, mistake, expected] of [
    ["timeout: 1m", "test.command: missing", /service:/],
    ["service: sutt", "test.service: unknown-value", /sut\?/],
    ["service: db", "test.service: invalid", /sut.* db/],
    ["service: sut, image: node", "test.image: invalid", /own image/],
    ["service: sut, mounts: [{ source: ., target: /a }]", "test.mounts: invalid", /volumes/],
    ['service: sut, junit: "/**/*.xml"', "test.junit: invalid", /no folder/],
    ['service: sut, env: { A: "${MESOS_MATRIX_CLUSTER_FILE}" }', "test.env: invalid", /not get/],
    ["service: sut, drill: scheduler-dies", "test.service: invalid", /that container/],
    ['command: [a], junit: "/reports/*.xml"', "test.junit: invalid", /MESOS_MATRIX_OUT/],
  ] as const)
    it(`gives one message for ${test}`, () => {
      const [first, ...others] = refusals(() => withTest(test), mistake);
      assert.match(`${first?.message} ${first?.cure}`, expected);
      assert.deepEqual(others, []);
    });

  it("keeps the password out of the container's arguments", () => {
    const { cells } = withTest(
      'service: sut, command: [sh, -c, "a ${MESOS_MATRIX_SECRET} ${MESOS_MATRIX_ZK} $B"]',
    );
    assert.equal(
      cells[0]?.cluster.containers?.[1]?.entrypoint[2],
      "a $${MESOS_MATRIX_SECRET} ${MESOS_MATRIX_ZK} $$B",
    );
  });
});
