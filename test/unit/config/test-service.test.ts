import assert from "node:assert/strict";
import type { MatrixSpec } from "../../../core/model/spec/spec";
import { matrix, matrixFile, refusals } from "./problems";

function withTest(test: string, sut = "depends_on: [db]"): MatrixSpec {
  const cluster = `mesos: { image: apache }\ncontainers: { db: { image: db }, sut: { image: sut, ${sut} } }`;
  return matrix(matrixFile(cluster, `axes: { mesos: ["1.8.1", "1.11.0"] }\ntest: { ${test} }`));
}

describe("test.service", () => {
  const mistakes = {
    "timeout: 1m": /no command.*or service:/,
    "service: sutt": /did you mean sut\?/,
    "service: db": /sut depends on db/,
    "service: sut, image: node": /its own image/,
    "service: sut, mounts: [{ source: ., target: /a }]": /its own volumes/,
    'service: sut, junit: "/**/*.xml"': /names no folder/,
    'service: sut, env: { A: "${MESOS_MATRIX_CLUSTER_FILE}" }': /does not get/,
    "service: sut, drill: scheduler-dies": /because that container is the test/,
    'command: [a], junit: "/reports/*.xml"': /below the folder MESOS_MATRIX_OUT/,
  };
  for (const [test, expected] of Object.entries(mistakes))
    it(`gives one message for ${test}`, () => {
      const [first, ...others] = refusals(() => withTest(test));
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
