import { quoteLines } from "../../../engine/container-log";
import { inspectContainers } from "../../../engine/docker-queries";
import type { DockerContainer } from "../../../engine/docker-types";
import { errorMessage } from "../../../engine/error-message";
import { linkOf, withHosts } from "../../../engine/hosts";
import type { SecretFilter } from "../../../plan/hidden/filter";
import type { ClusterPlan, ReadinessNode } from "../../../plan/types";
import { troubleOf } from "../../../readiness/user-trouble";
import { observeContact } from "../../cluster/contact";
import { startUserContainers } from "../../cluster/prove-again";
import { recordEarlier } from "../../drills/earlier";
import { containerStatusOf } from "../../evidence/inspect";
import type { IntendedFault } from "../../inventory/fault-log";
import { located } from "../../inventory/host-addresses";
import type { Contact } from "../../report/run-report";
import type { CellJob, ContainersAfterTest, TroubledContainer, UpOutcome } from "../../worker/protocol";

const quotedLines = 3;

/** The cluster's state before any of the user's containers ran. Dispose of it when the test has ended. */
export interface Baseline extends Disposable {
  /** Whether a framework has contacted Mesos since. Undefined if that was not observed. */
  readonly contact: (() => Promise<Contact>) | undefined;
  /** Set if the user's containers did not become healthy. */
  readonly failure: UpOutcome | undefined;
}

export function hasUserContainers({ containers }: ClusterPlan): boolean {
  return containers.some(({ role }) => role === "user");
}

/**
 * Starts the user's containers as the first part of the test. A scheduler among them is then the test's framework, and
 * a recording that has begun sees its subscription.
 * @param afterFault resolves to true once a drill's fault, which may have hit a starting container, is undone
 */
export async function startForTest(
  { change, test }: CellJob,
  signal: AbortSignal,
  say: (text: string) => void,
  afterFault?: () => Promise<boolean>,
): Promise<Baseline> {
  const plan = located(change.after.plan);
  const earlier = await recordEarlier(change.after.plan, { isFresh: true, signal });
  const release = (): void => earlier[Symbol.dispose]();
  try {
    const contact = test.framework === false ? undefined : await observeContact(plan.readiness);
    let failure = await startUserContainers(plan, signal, say);
    if ((await afterFault?.()) === true) failure = await startUserContainers(plan, signal, say);
    return { contact, failure, [Symbol.dispose]: release };
  } catch (error) {
    release();
    throw error;
  }
}

/** Inspects the user's containers once, and quotes the logs of those that are in trouble. Never rejects. */
export async function observeAfterTest(
  plan: ClusterPlan,
  faults: readonly IntendedFault[],
  secrets: SecretFilter,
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
      return [{ key: node.key, trouble, lastLines: lastLines.map((line) => secrets.text(line)) }];
    });
    return { troubled };
  } catch (error) {
    return { gap: secrets.text(errorMessage(error)) };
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
