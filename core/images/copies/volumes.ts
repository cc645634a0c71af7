// Another machine cannot mount this one's files, so its engine keeps copies of them in volumes. A container mounts a
// copy by its path there, because a volume cannot stand for a single file.
import * as os from "node:os";
import { shortDigest } from "../../base/short-digest";
import { waitUntil } from "../../base/wait";
import { docker } from "../../engine/docker";
import { engineRequest } from "../../engine/docker-api";
import { listContainers } from "../../engine/docker-queries";
import type { DockerVolume } from "../../engine/docker-types";
import type { Labels } from "../../model/labels";
import { baseImage } from "../debian-base";
import type { PullOptions } from "../registry/pull";

/** The name of the copy in its volume. */
export const nameInVolume = "copy";

/** The timeout for sending or duplicating one copy, in seconds. */
export const transferTimeout = 1800;

export const copyLabel = {
  /** The run that has sent the files. Only volumes that belong to no cluster have it. */
  run: "mesos-matrix.sent-by",
  /** The path of a cluster's copy on this machine. */
  top: "mesos-matrix.copied-path",
  /** Set if the volume also has the folder `original`, from which a reset restores the copy. */
  restorable: "mesos-matrix.restorable",
  /** The `sourceId` of that original, so that a later run can start from it. */
  original: "mesos-matrix.original-of",
} as const;

/** The run or cluster with which a volume is removed. */
export interface VolumeOwner {
  /** The start of its volumes' names. */
  readonly prefix: string;
  readonly labels: Labels;
}

export function sourceId(top: string): string {
  return shortDigest(`${os.hostname()} ${top}`);
}

export async function createVolume(name: string, labels: Labels): Promise<DockerVolume> {
  return JSON.parse(
    await engineRequest("POST", "/volumes/create", { Name: name, Labels: labels }),
  ) as DockerVolume;
}

/** Also removes the containers that use the volumes, because a script outlives a client that was interrupted. */
export async function removeVolumes(names: readonly string[]): Promise<void> {
  if (names.length === 0) return;
  const listUsers = async (): Promise<string[]> =>
    (await listContainers({ volume: names })).map(({ id }) => id);
  const users = await listUsers();
  if (users.length > 0) {
    await docker(["rm", "--force", ...users], {
      detached: true,
      ignoreError: /no such|already in progress/i,
    });
    await waitUntil(listUsers, (left) => left.length === 0, { timeoutSeconds: 30, pauseMilliseconds: 200 });
  }
  await docker(["volume", "rm", "--force", ...names], { detached: true, timeout: 120 });
}

/** The arguments of a `docker run` that gives a shell script the volume `to` at `/to`, and `from` at `/from`. */
export async function scriptOnVolumes(
  script: string,
  { from, to }: { readonly from?: string | undefined; readonly to?: string },
  options: PullOptions,
): Promise<string[]> {
  return [
    ...["run", "--rm", "--interactive", "--network", "none", "--log-driver", "none"],
    ...(from === undefined ? [] : ["--volume", `${from}:/from:ro`]),
    ...(to === undefined ? [] : ["--volume", `${to}:/to`]),
    ...[await baseImage(options), "sh", "-ec", script],
  ];
}

/** Runs a script as `scriptOnVolumes` describes it, and returns its output. */
export async function runScript(
  script: string,
  volumes: Parameters<typeof scriptOnVolumes>[1],
  options: PullOptions,
): Promise<string> {
  const args = await scriptOnVolumes(script, volumes, options);
  return docker(args, { timeout: transferTimeout, signal: options.signal });
}

/** Lists entries of a copy for `xargs -0` or `tar --null`. */
export function nullSeparated(names: readonly string[], folder = nameInVolume): Buffer {
  return Buffer.from(names.map((name) => `${folder}${name === "" ? "" : `/${name}`}\0`).join(""));
}
