import { withoutLogNoise } from "../../../mesos/log-noise";
import type { Evidence, NodeEvidence } from "../evidence";
import { nodesWithRole, type Cause } from "./cause";

const quotedLines = 3;

/** Detects a failure of one of the user's own containers. */
export const userContainerFailed: Cause = {
  id: "container-failed",
  title: "one of your own containers exited, or did not become healthy",
  source: "docker: exit code and health status",
  find: (evidence) => {
    const own = nodesWithRole(evidence, "user");
    const exited = own
      .filter((node) => hasCrashed(node, evidence))
      .toSorted((a, b) => endOf(a, evidence).localeCompare(endOf(b, evidence)));
    const node =
      exited[0] ?? own.find(({ fate }) => fate?.status === "running" && isFailing(fate.health, evidence));
    if (node?.fate === undefined) return undefined;
    const { status, exitCode, outOfMemory, error } = node.fate;
    const ending = outOfMemory ? "ran out of memory" : `exited with code ${exitCode}`;
    const what =
      status === "running" ? "fails its health check" : error === "" ? ending : `cannot start (${error})`;
    const lines = withoutLogNoise(node.log.map(({ text }) => text)).slice(-quotedLines);
    const output = lines.length === 0 ? "It printed nothing" : `Its last lines: ${lines.join(" | ")}`;
    return `your container ${node.plan.key} ${what}. ${output}\n  read ${node.plan.name}.log`;
  },
};

function hasCrashed({ plan, fate }: NodeEvidence, { plan: cluster, test }: Evidence): boolean {
  if (fate?.status === "created") return fate.error !== "";
  if (fate?.status !== "exited") return false;
  if (test?.faults?.some(({ nodes }) => nodes.includes(plan.key)) === true) return false;
  // A scheduler may exit with 0 during the test, because its work is done.
  const mayFinish =
    test !== undefined || cluster.readiness.nodes.some((n) => n.key === plan.key && n.user?.finishes);
  return fate.exitCode !== 0 || !mayFinish;
}

function isFailing(health: string | undefined, { up }: Evidence): boolean {
  return health === "unhealthy" || (health === "starting" && up.kind === "not-ready");
}

/** The first container to exit probably took the others with it. */
function endOf({ plan }: NodeEvidence, { engine }: Evidence): string {
  return engine.findLast(({ node, action }) => node === plan.key && action === "die")?.at ?? "";
}
