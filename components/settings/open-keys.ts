// The settings that no schema describes, because they are passed to Marathon or merged into a Compose file first.
// eslint-disable-next-line import/no-cycle -- these types and the generated ones contain each other
import type { Container, ContainerVolume } from "./cluster.generated";

/** An app or a group, with the keys of Marathon's API. */
export interface App {
  /** The id in Marathon, such as `/web`. */
  readonly id: string;
  readonly [key: string]: unknown;
}

/** Changes to a service of a Compose file. Null unsets a key. */
export type ServiceChanges = {
  readonly [Key in keyof Container | "network_mode" | "pid" | "ipc" | "privileged"]?:
    | (Key extends keyof Container ? Container[Key] : never)
    | (Key extends "volumes" ? readonly (string | ContainerVolume | RemovedVolume)[] : never)
    | null;
};

/** Removes a volume from a service of a Compose file. */
export interface RemovedVolume {
  /** The volume's path in the container. */
  readonly target: string;
  /** Always null. */
  readonly source: null;
}
