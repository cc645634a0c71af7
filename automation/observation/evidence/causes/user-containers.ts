import { failsHealthCheck, troubleOf } from "../../../../core/observation/judge-user";
import { crashOutput } from "../../../../core/observation/stack-traces";
import type { Evidence, NodeEvidence } from "../evidence";
import { nodesWithRole, type Cause } from "./cause";
import { securityProblem } from "./secured";
import { oneLine } from "../../../report/text";
import { loggedProblemOf } from "./logged-problem";

/** A cause is cut at a fixed length, and its remedy comes last. */
const longestQuote = 330;
const longestEnd = 130;

/** Detects a failure of one of the user's own containers. */
export const userContainerFailed: Cause = {
  id: "container-failed",
  title: "one of your own containers exited, or did not become healthy",
  source: "docker: exit code and health status",
  find: (evidence) => {
    const troubled = nodesWithRole(evidence, "user").flatMap((node) => {
      const what = troubleIn(node, evidence);
      return what === undefined ? [] : [{ node, what }];
    });
    const exited = troubled
      .filter(({ node }) => node.finalState?.status !== "running")
      .toSorted((a, b) => endOf(a.node, evidence).localeCompare(endOf(b.node, evidence)));
    const first = exited[0] ?? troubled[0];
    if (first === undefined) return undefined;
    const { node, what } = first;
    const { key } = node.plan;
    const [, missing] = /exec: (".+": .+?)(?:: unknown)?$/.exec(node.finalState?.error ?? "") ?? [];
    if (missing !== undefined)
      return `your container ${key} cannot run ${oneLine(missing, longestQuote)}\n  check the command, entrypoint and image of containers.${key}`;
    const remedy =
      securityProblem(evidence) ?? loggedProblemOf(node, evidence)?.remedy ?? `read ${node.plan.name}.log`;
    return `your container ${key} ${what}. ${quotedOutput(node, evidence)}\n  ${remedy}`;
  },
};

function quotedOutput({ plan, log }: NodeEvidence, { up }: Evidence): string {
  const { lines, error } = crashOutput(log.map(({ text }) => text));
  if (lines.length === 0) return "It printed nothing";
  // The cell's reason already has the log of the container that kept the cluster from being ready.
  const isQuoted = up.kind === "not-ready" && up.quotedContainer === plan.name;
  const all = lines.join(" | ");
  const last = lines.at(-1) ?? "";
  if (!isQuoted && all.length <= longestQuote) return `Its last lines: ${oneLine(all, longestQuote)}`;
  // The program may have handled that error, so show how the log ends too.
  if (error !== undefined && error !== last)
    return `Its error: ${oneLine(error, longestQuote - longestEnd)}; its last line: ${oneLine(last, longestEnd)}`;
  return `Its ${error === undefined || error === log.at(-1)?.text ? "last line" : "error"}: ${oneLine(last, longestQuote)}`;
}

function troubleIn(
  { plan, finalState }: NodeEvidence,
  { plan: cluster, test, up }: Evidence,
): string | undefined {
  // The engine may merely have failed to describe the container.
  if (finalState === undefined) return undefined;
  const trouble = troubleOf(finalState, {
    isJob: cluster.readiness.nodes.some(({ key, user }) => key === plan.key && user?.finishes),
    faulted: test?.faults?.some(({ nodes }) => nodes.includes(plan.key)) === true,
  });
  const isOverdue =
    finalState.status === "running" && finalState.health === "starting" && up.kind === "not-ready";
  return trouble ?? (isOverdue ? failsHealthCheck : undefined);
}

/** The first container to exit probably took the others with it. */
function endOf({ plan }: NodeEvidence, { engine }: Evidence): string {
  return engine.findLast(({ node, action }) => node === plan.key && action === "die")?.at ?? "";
}
