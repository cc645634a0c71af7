import assert from "node:assert/strict";
import { withVariables } from "../../../automation/clusters/access/test-variables";

describe("variable expansion in a test command", () => {
  const known = { MESOS_MATRIX_MASTER: "10.0.0.1:5050", MESOS_MATRIX_CELL: "a $& b" };

  it("expands a known variable anywhere in an argument", () => {
    assert.equal(withVariables("http://${MESOS_MATRIX_MASTER}/state", known), "http://10.0.0.1:5050/state");
    assert.equal(withVariables("${MESOS_MATRIX_CELL}", known), "a $& b");
  });

  it("leaves unknown variables and other shell syntax unchanged", () => {
    const text = "${MESOS_MATRIX_MARATHON} ${MESOS_MATRIX_MASTER:-none} $MESOS_MATRIX_MASTER ${toString}";
    assert.equal(withVariables(text, known), text);
  });
});
