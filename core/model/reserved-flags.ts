import type { MesosRole } from "../mesos/flags/flags";

/**
 * Flags that are reserved for mesos-matrix, each with advice on what to do instead. Users can
 * override every other flag that we set.
 */
export const RESERVED: Readonly<Record<MesosRole, Readonly<Record<string, string>>>> = {
  master: {
    ...addressFlags(),
    zk: "remove it: the masters get the ZooKeeper addresses from zookeeper:",
    quorum: "remove it: the quorum is derived from masters: { count: ... }",
    cluster: "write name: instead",
  },
  agent: {
    ...addressFlags(),
    master: "remove it: the agents get the ZooKeeper addresses from zookeeper:",
    resources: "write resources: in the group below agents:",
    attributes: "write attributes: in the group below agents:",
  },
};

function addressFlags(): Readonly<Record<string, string>> {
  const address = "remove it: every container has an address of its own, which is its hostname too";
  return {
    ip: address,
    hostname: address,
    advertise_ip: address,
    advertise_port: address,
    ip_discovery_command: address,
    port: "remove it: masters listen on 5050 and agents on 5051 at addresses of their own",
    work_dir: "remove it: it is a volume that lives as long as the cluster",
  };
}
