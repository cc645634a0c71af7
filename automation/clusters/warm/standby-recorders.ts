// Starting and removing recorder containers takes longer than many tests, so a reset starts idle ones for the next test
// to run its captures in. An idle recorder captures nothing. It has the cluster's label, so it is removed with the cluster.
import { engineRequest } from "../../../core/engine/docker-api";
import { inspectContainers } from "../../../core/engine/docker-queries";
import type { DockerContainer } from "../../../core/engine/docker-types";
import { LABEL } from "../../../core/model/labels";
import { hasBlueprint } from "./blueprint";

/** Identifies an idle recorder. */
export interface Standby {
  readonly cluster: string;
  /** The id of the recorder's image. */
  readonly image: string;
  /** `host`, or `container:` and the name of a master's container. */
  readonly network: string;
}

/** Does nothing if the container exists. Never rejects, because a test can start a container of its own. */
export async function startStandby(standby: Standby): Promise<void> {
  const { cluster, image, network } = standby;
  const name = nameOf(standby);
  const settings = {
    Image: image,
    Cmd: ["--wait"],
    Labels: { [LABEL.cluster]: cluster, [LABEL.role]: "recorder" },
    HostConfig: {
      NetworkMode: network,
      // An engine that remaps user ids refuses the host's network without this.
      UsernsMode: network === "host" ? "host" : "",
      CapDrop: ["ALL"],
      CapAdd: ["NET_RAW", "SETUID", "SETGID"],
      ReadonlyRootfs: true,
      LogConfig: { Type: "none" },
    },
  };
  await engineRequest("POST", `/containers/create?name=${name}`, settings)
    .then(() => engineRequest("POST", `/containers/${name}/start`, undefined))
    .catch(() => undefined);
}

/** Returns the name of the idle recorder, unless it is missing, busy or out of date. */
export async function findStandby(standby: Standby): Promise<string | undefined> {
  if (!hasBlueprint(standby.cluster)) return undefined;
  const names = [nameOf(standby), ...standby.network.split(":").slice(1)];
  const found = await inspectContainers(names);
  const [own, master] = found;
  if (own?.State.Status !== "running" || found.length < names.length) return undefined;
  // A master that has restarted has a new network namespace.
  const isStale = own.Image !== standby.image || (master !== undefined && startOf(master) > startOf(own));
  return isStale || (own.ExecIDs ?? []).length > 0 ? undefined : names[0];
}

export function isStandby(cluster: string, container: string): boolean {
  return container.startsWith(`${cluster}.recorder.`);
}

function startOf({ State }: DockerContainer): number {
  return Date.parse(State.StartedAt);
}

function nameOf({ cluster, network }: Standby): string {
  return `${cluster}.recorder.${network.replace(`container:${cluster}-`, "")}`;
}
