// Says once what each kind of container holds, and where. Everything that a preview says about losses follows from this
// table and from the steps of the update.
import type { Role, VolumePlan } from "../../model/plan";
import type { Holding } from "../../model/losses";

/** Where a holding is stored. A restart ends the process, a recreation also the container, and a deletion the volume. */
export const places = ["process", "container", "volume"] as const;

export type StoragePlace = (typeof places)[number];

/**
 * The registry and ZooKeeper's data are missing here, because a node holds only a replica (replicas.ts). Marathon keeps
 * its state in ZooKeeper.
 */
const table: Readonly<Record<Role, Readonly<Partial<Record<StoragePlace, readonly Holding[]>>>>> = {
  agent: {
    // Source: apache/mesos docs/agent-recovery.md.
    process: ["tasks-without-checkpoints"],
    container: ["tasks"],
    // Source: apache/mesos src/slave/paths.hpp.
    volume: ["agent-id", "sandboxes", "reservations", "persistent-volumes"],
  },
  user: { container: ["files"], volume: ["volume"] },
  zookeeper: {},
  master: {},
  marathon: {},
  // An agent is recreated whenever its proxy is, so the agent's row covers the Docker tasks.
  "docker-proxy": {},
  "leader-proxy": {},
  "mesos-dns": {},
  resolver: {},
  "load-balancer": {},
};

export function heldIn(role: Role, place: StoragePlace): readonly Holding[] {
  return table[role][place] ?? [];
}

/** An agent's disk has only the files of persistent volumes. The work_dir has the record of them, and of its reservation. */
export function heldInVolume({ role, disk }: VolumePlan): readonly Holding[] {
  return disk === undefined ? heldIn(role, "volume") : ["persistent-volumes"];
}
