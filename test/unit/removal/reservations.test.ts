import assert from "node:assert/strict";
import { deleteLocalRecords } from "../../../automation/clusters/removal/remove-cluster";
import { reserve } from "../../../core/system/reservation";
import { useStateFolder } from "../../helpers/scratch";

describe("a removed cluster's reservations", () => {
  useStateFolder();

  it("are free at once, while those of other clusters stay", () => {
    const kinds = ["subnets", "ports-192.0.2.1", "ports-192.0.2.2"] as const;
    for (const kind of kinds) {
      reserve(kind, "first", "removed");
      reserve(kind, "second", "other");
    }
    deleteLocalRecords("removed");
    for (const kind of kinds)
      assert.deepEqual(
        [reserve(kind, "first", "next"), reserve(kind, "second", "next")],
        [true, false],
        kind,
      );
  });
});
