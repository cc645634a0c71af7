// The test of own-resources.yaml: deploys a role's weight onto the cell's cluster, and checks that Mesos has it.
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { local } from "@pulumi/command";
import { automation } from "@pulumi/pulumi";
import { startCluster } from "mesos-matrix/automation";

const { leaderUrl, stop } = await startCluster({ mesos: "1.11.0" }, { useCell: true });
const program = () => {
  const create = `curl -sSf -X PUT -d '[{"role":"shop","weight":2}]' ${leaderUrl}/weights`;
  return Promise.resolve({ weight: new local.Command("weight", { create }).id });
};

// Cells run at the same time, so each has its own state.
const workDir = mkdtempSync(`${tmpdir()}/state-`);
const envVars = { PULUMI_BACKEND_URL: `file://${workDir}`, PULUMI_CONFIG_PASSPHRASE: "temporary" };
try {
  const about = { projectName: "shop", stackName: "cell", program };
  const stack = await automation.LocalWorkspace.createStack(about, { workDir, envVars });
  await stack.up({ onOutput: console.log });
  assert.deepEqual(await (await fetch(`${leaderUrl}/weights`)).json(), [{ role: "shop", weight: 2 }]);
  await stack.destroy({ remove: true });
} finally {
  rmSync(workDir, { recursive: true });
  await stop();
}
