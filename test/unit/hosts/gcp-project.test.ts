import assert from "node:assert/strict";
import { declareMachines } from "../../../automation/hosts/gcp/machines";
import { gcpTarget } from "../gcp-fixtures";

describe("machines of Google Cloud", () => {
  it("are refused where nothing names a project, with the settings that count", async () => {
    const ownership = { run: "r", cell: "c", expires: undefined };
    const order = { name: "demo", target: gcpTarget({ project: undefined }), ownership };
    await assert.rejects(
      declareMachines("demo-hosts", order),
      /^PreconditionError: .*gcloud's setting is not used; write project: .*GOOGLE_PROJECT=ID$/,
    );
  });
});
