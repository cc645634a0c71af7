import assert from "node:assert/strict";
import { againstSpec } from "../../../automation/preview/against-spec";
import { clusterSpec } from "../fixtures";

describe("preview of a subnet change", () => {
  const compare = (...subnets: readonly (string | undefined)[]): { changes: boolean; warns: boolean } => {
    const [before, after] = subnets.map((subnet) =>
      clusterSpec({ target: { kind: "local", ...(subnet === undefined ? {} : { subnet }) } }),
    );
    const { changes, remarks } = againstSpec(before, after!);
    return {
      changes: changes.length > 0,
      warns: remarks.some((text) => /run `mesos-matrix down \S+` first/.test(text)),
    };
  };

  it("replaces nothing if the cluster can keep its addresses", () => {
    assert.deepEqual(compare("10.99.0.0/16", undefined), { changes: false, warns: false });
    assert.deepEqual(compare("10.99.0.0/16", "10.0.0.0/8"), { changes: false, warns: true });
    assert.deepEqual(compare(undefined, "10.99.0.0/16"), { changes: false, warns: true });
  });

  it("reports that the cluster must be removed before it can move to another address range", () => {
    assert.deepEqual(compare("10.99.0.0/16", "10.98.0.0/16"), { changes: true, warns: true });
  });
});
