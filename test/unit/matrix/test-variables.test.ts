import assert from "node:assert/strict";
import { withVariables } from "../../../automation/matrix/cell/test-variables";

describe("variables in the words of a test", () => {
  const known = { MESOS_MATRIX_MASTER: "10.0.0.1:5050", MESOS_MATRIX_CELL: "a $& b" };

  it("are replaced by what the test is given, whatever stands around them", () => {
    assert.equal(withVariables("http://${MESOS_MATRIX_MASTER}/state", known), "http://10.0.0.1:5050/state");
    assert.equal(withVariables("${MESOS_MATRIX_CELL}", known), "a $& b");
  });

  it("stay for a shell where the test is not given them, or where the shell does more than read them", () => {
    const text = "${MESOS_MATRIX_MARATHON} ${MESOS_MATRIX_MASTER:-none} $MESOS_MATRIX_MASTER ${toString}";
    assert.equal(withVariables(text, known), text);
  });
});
