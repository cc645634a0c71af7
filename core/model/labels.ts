/**
 * The labels on a cluster's containers, networks and volumes. They must never be renamed, because clusters created by
 * earlier releases use them.
 */
export const LABEL = {
  run: "mesos-matrix.run",
  cluster: "mesos-matrix.cluster",
  cell: "mesos-matrix.cell",
  /** Tells a cluster from others of the same name (see identity.ts). */
  id: "mesos-matrix.id",
  /** The user, machine and stack that created the cluster. Only for messages. */
  creator: "mesos-matrix.creator",
  /** ISO time after which the cluster may be removed. */
  expires: "mesos-matrix.expires",
  /** The process that is responsible for removing the cluster. */
  owner: "mesos-matrix.owner",
  /**
   * Marks an empty volume that serves only as a record that the user chose to keep the cluster or extend its lifetime.
   */
  lease: "mesos-matrix.lease",
  /** The remaining labels are set only on containers. */
  role: "mesos-matrix.role",
  node: "mesos-matrix.node",
  image: "mesos-matrix.image",
  /** The ports that the container uses on the host's network. */
  ports: "mesos-matrix.ports",
} as const;

/** The role of a volume in which a cluster on another machine has its own copy of a mounted file or folder. */
export const copyRole = "copy";

/** The labels on everything that belongs to the cluster. */
export type Labels = Readonly<Record<string, string>>;

/** Converts labels to the list format that the Docker provider expects. */
export function labelList(labels: Readonly<Record<string, string>>): { label: string; value: string }[] {
  return Object.entries(labels).map(([label, value]) => ({ label, value }));
}
