import { LABEL } from "./labels";
import type { ContainerPlan } from "./plan";

/** Whether a cluster runs real Mesos or the simulator. Custom images count as real. */
export type MesosKind = "real" | "simulated";

/** Determines from the image name whether a master or agent runs real Mesos or the simulator. */
export function kindOfImage(reference: string): MesosKind {
  return /(?:^|\/)mesos-matrix\/simulator:/.test(reference) ? "simulated" : "real";
}

export function mesosKind(containers: readonly Pick<ContainerPlan, "role" | "labels">[]): MesosKind {
  const nodes = containers.filter(({ role }) => role === "master" || role === "agent");
  return nodes.some(({ labels }) => kindOfImage(labels[LABEL.image] ?? "") === "simulated")
    ? "simulated"
    : "real";
}
