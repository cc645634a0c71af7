import assert from "node:assert/strict";
import { declareMachines } from "../../../components/hosts/declare-machines";
import { checkVariable } from "../../../core/gcp/project-check";
import { parseStamp } from "../../../core/gcp/stamp";
import { graphOf } from "../../helpers/resource-graph";
import { withEnv } from "../../helpers/with-env";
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

  it("stamps a temporary cluster's network with the end of its machines, if that is later", async () => {
    using _env = withEnv({ [checkVariable]: "off" });
    const inAnHour = new Date(Date.now() + 3_600_000).toISOString();
    const ownership = { run: "r", cell: "c", expires: inAnHour, owner: "1.1@boot" };
    const graph = await graphOf(async () => {
      await declareMachines("demo-hosts", { name: "demo", target: gcpTarget({ count: 1 }), ownership });
    });
    const { description } = graph.find(({ name }) => name === "network")?.inputs ?? {};
    const { expires = "" } = parseStamp(String(description)) ?? {};
    assert.equal(Math.round((Date.parse(expires) - Date.now()) / 3_600_000), 8);
  });
});
