import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readClusterFile } from "../../../automation/library/automation";
import { pulumiProgram } from "../../../core/system/pulumi-program";
import { Scratch } from "../../helpers/harness";
import { withEnv } from "../../helpers/with-env";

describe("a secret that Pulumi has put in a stack's config", function () {
  this.timeout(120_000);

  it("is decrypted with the stack's passphrase", () => {
    using scratch = new Scratch();
    using _ = withEnv({
      PULUMI_BACKEND_URL: `file://${scratch.path}`,
      PULUMI_HOME: scratch.at("home"),
      PULUMI_CONFIG_PASSPHRASE: undefined,
      PULUMI_CONFIG_PASSPHRASE_FILE: scratch.file("passphrase", " grüne Äpfel\n"),
    });
    scratch.file("Pulumi.yaml", "name: shop\nruntime: nodejs\n");
    const file = scratch.file("Pulumi.dev.yaml", "config:\n  mesos-matrix:cluster: { mesos: 1.11.0 }\n");
    const pulumi = (...args: string[]): unknown => execFileSync(pulumiProgram(), args, { cwd: scratch.path });
    pulumi("stack", "init", "dev");
    pulumi(
      "config",
      "set",
      "--secret",
      "--path",
      "mesos-matrix:cluster.masters.flags.credentials",
      "ann päss",
    );
    assert.deepEqual(readClusterFile(file).masters.flags.credentials, { secret: { value: "ann päss" } });
  });
});
