import { LABEL } from "../model/labels";
import type { ContainerSummary } from "./docker-queries";

/** Finds an image that can run a script. ZooKeeper and Mesos need a shell themselves, but other images may have none. */
export function imageWithShell(containers: readonly ContainerSummary[]): string | undefined {
  return containers.find(({ labels }) => ["zookeeper", "master", "agent"].includes(labels[LABEL.role] ?? ""))
    ?.imageId;
}
