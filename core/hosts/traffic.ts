// Pure.
import type { WantedPorts } from "../placement/addresses-and-ports";
import type { PortsOf } from "../model/inputs";
import type { Role } from "../model/plan";

/** Lists which roles connect to each port of each role. The ports are in the same order as in `defaultPorts`. */
const callers: Readonly<Partial<Record<Role, readonly (readonly Role[])[]>>> = {
  zookeeper: [["master", "agent", "marathon", "mesos-dns", "leader-proxy"], ["zookeeper"], ["zookeeper"]],
  master: [["master", "agent", "marathon", "mesos-dns", "leader-proxy"]],
  "leader-proxy": [["agent"]],
  agent: [["master"]],
  // Marathon has two ports: its HTTP API, and a libprocess port that receives connections from the leading master.
  marathon: [["marathon", "load-balancer"], ["master"]],
};

/** A port on one host that another host must be able to reach. */
export interface Traffic {
  /** The keys of the connecting host and the listening host. */
  readonly from: string;
  readonly to: string;
  readonly port: number;
  /** The key of the container that listens on the port. */
  readonly container: string;
}

/** The distinct host-to-host connections that the cluster needs. */
export function trafficOf(
  containers: readonly Pick<WantedPorts, "key" | "host" | "role">[],
  ports: Readonly<Record<string, PortsOf>>,
): Traffic[] {
  const hosts = [...new Set(containers.map(({ host }) => host))];
  return containers.flatMap(({ key, host: to, role }) =>
    (ports[key]?.listen ?? []).flatMap((port, i) => {
      const roles = callers[role]?.[i] ?? [];
      const calls = (from: string): boolean =>
        from !== to && containers.some((one) => one.host === from && roles.includes(one.role));
      return hosts.filter(calls).map((from): Traffic => ({ from, to, port, container: key }));
    }),
  );
}
