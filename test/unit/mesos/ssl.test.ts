import assert from "node:assert/strict";
import { schedulerSslVariables } from "../../../core/mesos/flags/ssl";

describe("a scheduler's TLS variables", () => {
  it("include SSL_ENABLED only for the releases whose library reads no other name", () => {
    const versions = ["1.0.4", "1.1.3", "1.2.0", "1.11.0", "master"];
    assert.deepEqual(
      versions.filter((version) => schedulerSslVariables(version).SSL_ENABLED === "true"),
      ["1.0.4", "1.1.3"],
    );
  });
});
