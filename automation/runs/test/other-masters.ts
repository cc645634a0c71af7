// Finds the user's containers that run a Mesos master of their own, by what they do rather than by their names.
import { setTimeout as pause } from "node:timers/promises";
import { containerProcesses } from "../../../core/engine/docker-queries";
import { dockerStream } from "../../../core/engine/docker";
import { errorMessage } from "../../../core/base/errors";
import { announcedMaster, isMasterProcess } from "../../../core/mesos/master-signs";
import type { ClusterPlan, ReadinessNode } from "../../../core/model/plan";
import { usableName } from "../../../core/validation/container-names";
import type { OtherMasters } from "../../observation/evidence/facts";
import { onTheirHost } from "./user-containers";

export interface MasterWatch extends AsyncDisposable {
  /** @param readsLogs whether to search the logs too, for a master that has another name or ran only briefly */
  readonly end: (readsLogs: boolean) => Promise<OtherMasters>;
}

/** Each look costs a `ps` and one of the 256 events that an engine remembers, so the pauses grow. In milliseconds. */
const pauses = { first: 1000, longest: 60_000 };
const logSeconds = 60;

/** Lists the containers' processes from time to time, because a test may start a master, and stop it again. */
export function watchOtherMasters(plan: ClusterPlan): MasterWatch {
  const stop = new AbortController();
  const found = new Set<string>();
  const look = async ({ key, container }: ReadinessNode, engine: string | undefined): Promise<void> => {
    // A container may exit at any moment. Its log remains.
    const processes = await containerProcesses(container, { engine }).catch(() => []);
    if (processes.some(isMasterProcess)) found.add(key);
  };
  const watching = onTheirHost(plan, async (nodes, engine) => {
    const lookAtAll = (): Promise<unknown> => Promise.all(nodes.map((node) => look(node, engine)));
    await lookAtAll();
    for (
      let wait = pauses.first;
      !stop.signal.aborted && found.size === 0;
      wait = Math.min(wait * 1.5, pauses.longest)
    ) {
      await pause(wait, undefined, { signal: stop.signal }).catch(() => undefined);
      await lookAtAll();
    }
  }).then(() => undefined, errorMessage);
  const finish = (): Promise<string | undefined> => {
    stop.abort();
    return watching;
  };
  return {
    end: async (readsLogs) => {
      const gap = await finish();
      if (found.size > 0 || !readsLogs || gap !== undefined) return { names: writtenNames(found, plan), gap };
      return mastersInLogs(plan);
    },
    [Symbol.asyncDispose]: async () => {
      await finish();
    },
  };
}

async function mastersInLogs(plan: ClusterPlan): Promise<OtherMasters> {
  // A test may print the log of one of our masters.
  const ours = plan.readiness.nodes.flatMap(({ role, address, port }) =>
    role === "master" ? `${address}:${port}` : [],
  );
  const found = new Set<string>();
  const gaps: string[] = [];
  const missed = (error: unknown): void => void gaps.push(errorMessage(error));
  const read = ({ key, container }: ReadinessNode, engine: string | undefined): Promise<unknown> => {
    const onLine = (line: string): void => {
      const address = announcedMaster(line);
      if (address !== undefined && !ours.includes(address)) found.add(key);
    };
    return dockerStream(["logs", container], { engine, both: true, timeout: logSeconds, onLine }).catch(
      missed,
    );
  };
  await onTheirHost(plan, (nodes, engine) => Promise.all(nodes.map((node) => read(node, engine)))).catch(
    missed,
  );
  // The verdict reports a container that the test has removed anyway.
  return { names: writtenNames(found, plan), gap: gaps.find((why) => !/no such container/i.test(why)) };
}

/** A service such as `master` has another key in a cluster, but the remedy needs its name in the Compose file. */
function writtenNames(keys: ReadonlySet<string>, { containers }: ClusterPlan): string[] {
  return containers
    .filter(({ key }) => keys.has(key))
    .map(({ key, aliases }) => aliases?.find((alias) => usableName(alias) === key) ?? key);
}
