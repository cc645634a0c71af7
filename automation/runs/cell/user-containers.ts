import { quoteLines } from "../../../engine/container-log";
import { inspectContainers } from "../../../engine/docker-queries";
import type { DockerContainer } from "../../../engine/docker-types";
import { errorMessage } from "../../../engine/error-message";
import { linkOf, withHosts } from "../../../engine/hosts";
import type { ClusterPlan, ReadinessNode } from "../../../plan/types";
import { troubleOf } from "../../../readiness/user-trouble";
import { containerStatusOf } from "../../observation/evidence/inspect";
import type { IntendedFault } from "../../clusters/inventory/fault-log";
import { located } from "../../clusters/inventory/host-addresses";
import type { ContainersAfterTest, TroubledContainer } from "../../observation/evidence/facts";

const quotedLines = 3;

export function hasUserContainers({ containers }: ClusterPlan): boolean {
  return containers.some(({ role }) => role === "user");
}

/** Inspects the user's containers once, and quotes the logs of those that are in trouble. Never rejects. */
export async function observeAfterTest(
  plan: ClusterPlan,
  faults: readonly IntendedFault[],
): Promise<ContainersAfterTest> {
  try {
    const troubled = await eachUserContainer(located(plan), async (node, container, engine) => {
      const trouble = troubleOf(container && containerStatusOf(container), {
        isJob: node.user?.finishes === true,
        isTesting: true,
        faulted: faults.some(({ nodes }) => nodes.includes(node.key)),
      });
      if (trouble === undefined) return [];
      const lastLines = container === undefined ? [] : await quoteLines(node, quotedLines, engine);
      return [{ key: node.key, trouble, lastLines }];
    });
    return { troubled };
  } catch (error) {
    return { gap: errorMessage(error) };
  }
}

/** All of the user's containers are on one host. */
async function eachUserContainer(
  { readiness }: ClusterPlan,
  work: (
    node: ReadinessNode,
    container: DockerContainer | undefined,
    engine: string | undefined,
  ) => Promise<TroubledContainer[]>,
): Promise<TroubledContainer[]> {
  const nodes = readiness.nodes.filter(({ role }) => role === "user");
  const host = nodes[0]?.host ?? "";
  const hosts = readiness.hosts.filter(({ key }) => key === host);
  return withHosts(hosts, async (links) => {
    const { engine } = linkOf(links, host);
    const names = nodes.map(({ container }) => container);
    const inspected = await inspectContainers(names, { engine });
    const results = nodes.map((node) =>
      work(
        node,
        inspected.find(({ Name }) => Name === `/${node.container}`),
        engine,
      ),
    );
    return (await Promise.all(results)).flat();
  });
}
