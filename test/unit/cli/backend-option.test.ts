import assert from "node:assert/strict";
import { backend } from "../../../automation/cli/options";
import { folderOf } from "../../../core/launch/backend";

describe("the --backend option", () => {
  it("resolves a relative folder against the working directory", () => {
    for (const url of ["file://state", "file://./state", "file://state?metadata=skip"])
      assert.equal(folderOf(backend(url)), `${process.cwd()}/state`, url);
    assert.match(backend("file://state?metadata=skip"), /\?metadata=skip$/);
  });

  it("leaves URLs such as file:///state and s3://bucket/state unchanged", () => {
    for (const url of ["file:///state", "file://~/state", "file://.", "s3://bucket/state"])
      assert.equal(backend(url), url);
  });
});
