import assert from "node:assert/strict";
import { downLines } from "../../../core/checks/stopped-nodes";
import { recordProgramPlace } from "../../../core/records/program-record";
import { planCluster } from "../../../core/plan/cluster";
import { Scratch } from "../../helpers/harness";
import { withEnv } from "../../helpers/with-env";
import { clusterSpec, planInputs } from "../fixtures";

describe("the remedy for a node whose container was removed", () => {
  it("is pulumi up for a program's cluster, and otherwise mesos-matrix up", () => {
    using scratch = new Scratch();
    using _state = withEnv({ XDG_STATE_HOME: scratch.path });
    const node = planCluster(clusterSpec(), planInputs()).readiness.nodes[0]!;
    const remedy = (cluster: string): string => downLines(cluster, [{ node, state: "missing" }]).join("\n");
    recordProgramPlace("of-program", { folder: scratch.path, stack: "dev", backend: "local" });
    assert.match(remedy("of-program"), /run \S*pulumi up --refresh --stack dev --cwd /);
    assert.match(remedy("of-cli"), /run mesos-matrix up/);
  });
});
