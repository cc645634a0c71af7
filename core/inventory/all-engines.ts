import type { SshHostPlan } from "../model/plan";
import { DockerError, NoEngineError } from "../engine/docker";
import { HostError, SshLink, lacksKey } from "../ssh/link";
import { where } from "../ssh/login";
import { recordedHosts } from "../records/host-record";

/** The address of a Docker engine and the host that it runs on. Both are undefined for the local engine. */
export interface HostEngine {
  readonly engine: string | undefined;
  readonly host: SshHostPlan | undefined;
}

export interface UnreachableHost {
  readonly host: SshHostPlan;
  /** The problem and its remedy. */
  readonly why: string;
  /** Set if the host has answered, and the login failed on a key. */
  readonly lacksKey?: true;
}

/** The results from the Docker engines that responded, and the errors from those that did not. */
export interface AllEnginesResult<T> {
  readonly found: readonly T[];
  readonly unreachable: readonly UnreachableHost[];
}

/**
 * Queries the local Docker engine and the engine on each of the cluster's hosts. An unreachable host does not
 * affect the other queries.
 */
export function onEngines<T>(
  cluster: string,
  ask: (engine: HostEngine) => Promise<T>,
): Promise<AllEnginesResult<T>> {
  return onHosts(recordedHosts(cluster), ask, true);
}

/** Queries the engines of the given hosts, and the local engine too if `here` is set. */
export async function onHosts<T>(
  hosts: readonly SshHostPlan[],
  ask: (engine: HostEngine) => Promise<T>,
  here: boolean,
): Promise<AllEnginesResult<T>> {
  const unreachable: UnreachableHost[] = [];
  const [own, ...others] = await Promise.all([
    here ? ask({ engine: undefined, host: undefined }).then((one) => [one]) : [],
    ...hosts.map(async (host) => {
      let link: SshLink;
      try {
        link = await SshLink.open(host);
      } catch (error) {
        if (!(error instanceof HostError)) throw error;
        unreachable.push({ host, why: error.message, ...(lacksKey(error) && { lacksKey: true }) });
        return [];
      }
      try {
        return [await ask({ engine: link.engine, host })];
      } catch (error) {
        if (!(error instanceof DockerError)) throw error;
        const why = error instanceof NoEngineError ? "its Docker engine does not answer" : error.message;
        unreachable.push({ host, why: `${where(host)}: ${why}` });
        return [];
      } finally {
        await link.close();
      }
    }),
  ]);
  return { found: [...own, ...others.flat()], unreachable };
}
