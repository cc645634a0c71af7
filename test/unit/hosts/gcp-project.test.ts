import assert from "node:assert/strict";
import { declareMachines } from "../../../components/hosts/declare-machines";
import { gcpTarget } from "../gcp-fixtures";

describe("declareMachines", () => {
  it("explains how to set a Google Cloud project if none is configured", async () => {
    const ownership = { run: "r", cell: "c", expires: undefined };
    const order = { name: "demo", target: gcpTarget({ project: undefined }), ownership };
    await assert.rejects(
      declareMachines("demo-hosts", order),
      /^PreconditionError: .*gcloud's setting is not used\nwrite project: .*GOOGLE_PROJECT=ID$/,
    );
  });
});
