import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync } from "node:fs";
import { accessFolder, programPlan, recordProgramPlan } from "../../../core/inventory/program-record";
import { planCluster } from "../../../core/plan/cluster";
import { withEnv } from "../../helpers/with-env";
import { engineWith, FakeDocker, useFakeDocker } from "../fake-docker";
import { clusterSpec, planInputs } from "../fixtures";

describe("the program that pulumi destroy runs", () => {
  /** Runs it with a fake docker client, and lists what remains of a program's cluster. */
  function remaining(client: string): string[] {
    using docker = new FakeDocker(client);
    using _state = withEnv({ XDG_STATE_HOME: docker.folder });
    using _client = { [Symbol.dispose]: useFakeDocker(docker.folder) };
    recordProgramPlan(planCluster(clusterSpec({ name: "c" }), planInputs()));
    const keys = accessFolder("c");
    mkdirSync(keys);
    execFileSync(process.execPath, [require.resolve("../../../automation/hosts/forget-keys-main"), "c"]);
    return [...(programPlan("c") === undefined ? [] : ["plan"]), ...(existsSync(keys) ? ["keys"] : [])];
  }

  it("deletes the plan and the keys of a cluster that is gone", () => {
    assert.deepEqual(remaining(""), []);
  });

  it("keeps the plan of a cluster that still runs", () => {
    const engine = engineWith([{ key: "master-1", role: "master" }]);
    assert.deepEqual(remaining(`case "$*" in ${engine} esac`), ["plan"]);
  });

  it("keeps the plan if the engine cannot be asked", () => {
    assert.deepEqual(remaining("exit 1"), ["plan"]);
  });
});
