import type { ReadinessNode, ReadinessPlan } from "../model/plan";
import { docker } from "../engine/docker";
import { linkOf, withHosts } from "../connection/host-links";
import { judge } from "../readiness/judge";
import { observe } from "../observation/observe";
import { waitFor } from "../base/wait";

/** How long to wait for a restarted master to come back and for a new leader to be elected. */
const waitOptions = { timeoutSeconds: 60, pauseMilliseconds: 200 };

/**
 * Moves leadership to a master that will remain, before other masters are removed. This is needed because only the
 * leader is guaranteed to have the complete registry: it catches up when elected and takes part in every write
 * (apache/mesos src/log/coordinator.cpp). Each departing master is restarted, which moves it to the back of the
 * election queue. The current leader is restarted last.
 * @param plan the plan of the running cluster
 * @param going keys of the departing masters
 * @returns whether a remaining master is now the leader
 */
export function handOver(
  plan: ReadinessPlan,
  going: ReadonlySet<string>,
  { signal, onProgress }: { readonly signal?: AbortSignal; readonly onProgress: (line: string) => void },
): Promise<boolean> {
  return withHosts(
    plan.hosts,
    async (links) => {
      const leader = async (): Promise<string | undefined> => {
        const { value } = await waitFor(async () => {
          const { missing, leader } = judge(await observe(plan, links, signal));
          return { state: missing.length === 0 ? "ready" : "waiting", value: leader?.key };
        }, waitOptions);
        return value;
      };
      const first = await leader();
      if (first === undefined || !going.has(first)) return first !== undefined;
      onProgress(`handing leadership over from ${first} to a remaining master`);
      const last = ({ key }: ReadinessNode): number => Number(key === first);
      let now: string | undefined = first;
      for (const { container, host } of plan.nodes
        .filter(({ key }) => going.has(key))
        .toSorted((a, b) => last(a) - last(b))) {
        await docker(["restart", "-t", "1", container], { engine: linkOf(links, host).engine });
        now = await leader();
      }
      return now !== undefined && !going.has(now);
    },
    signal,
  );
}
