import { quoteLines } from "../../../engine/container-log";
import { inspectContainers } from "../../../engine/docker-queries";
import type { DockerContainer } from "../../../engine/docker-types";
import { errorMessage } from "../../../engine/error-message";
import { linkOf, withHosts } from "../../../engine/hosts";
import type { SecretFilter } from "../../../plan/hidden/filter";
import type { ClusterPlan, ReadinessNode } from "../../../plan/types";
import { bridgeOf } from "../../../plan/user-places";
import { observeContact } from "../../cluster/contact";
import { startUserContainers } from "../../cluster/prove-again";
import { recordEarlier } from "../../drills/earlier";
import type { ForwardedPort } from "../../exchange/recording";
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
  readonly forwarded: readonly ForwardedPort[];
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
    const forwarded = failure === undefined && test.record !== false ? await forwardedPorts(plan) : [];
    return { contact, failure, forwarded, [Symbol.dispose]: release };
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
    const troubled = await eachUserContainer(located(plan), async (node, { State }, engine) => {
      const trouble = troubleIn(State);
      if (trouble === undefined) return [];
      const lastLines = (await quoteLines(node, quotedLines, engine)).map((line) => secrets.text(line));
      const faulted = faults.some(({ nodes }) => nodes.includes(node.key));
      return [{ key: node.key, ...trouble, faulted, lastLines }];
    });
    return { troubled };
  } catch (error) {
    return { gap: secrets.text(errorMessage(error)) };
  }
}

/** Returns undefined for a container that runs well, or that has exited with 0 because its work is done. */
export function troubleIn({
  Status: status,
  ExitCode: code,
  OOMKilled: outOfMemory,
  Health: health,
}: DockerContainer["State"]): Pick<TroubledContainer, "exitCode" | "outOfMemory"> | undefined {
  const hasEnded = status === "exited" || status === "dead";
  // Docker also calls a container unhealthy once it has exited.
  const isWell = !outOfMemory && (hasEnded ? code === 0 : health?.Status !== "unhealthy");
  return isWell ? undefined : { exitCode: hasEnded ? code : undefined, outOfMemory };
}

/** On an ssh host, Docker rewrites the destination of a tunnel's packets before a capture sees them. */
async function forwardedPorts(plan: ClusterPlan): Promise<ForwardedPort[]> {
  const bridge = bridgeOf(plan);
  if (bridge === undefined) return [];
  return eachUserContainer(plan, ({ host, user }, { NetworkSettings }) => {
    const address = NetworkSettings.Networks?.[bridge.name]?.IPAddress ?? "";
    return address === "" ? [] : (user?.ports ?? []).map(([port]) => ({ host, address, port }));
  });
}

/** All of the user's containers are on one host. */
async function eachUserContainer<T>(
  { readiness }: ClusterPlan,
  work: (node: ReadinessNode, container: DockerContainer, engine: string | undefined) => T[] | Promise<T[]>,
): Promise<T[]> {
  const nodes = readiness.nodes.filter(({ role }) => role === "user");
  const host = nodes[0]?.host ?? "";
  const hosts = readiness.hosts.filter(({ key }) => key === host);
  return withHosts(hosts, async (links) => {
    const { engine } = linkOf(links, host);
    const names = nodes.map(({ container }) => container);
    const inspected = await inspectContainers(names, { engine });
    const results = nodes.map(async (node) => {
      const container = inspected.find(({ Name }) => Name === `/${node.container}`);
      return container === undefined ? [] : await work(node, container, engine);
    });
    return (await Promise.all(results)).flat();
  });
}
