// Another machine cannot mount this one's files, so its engine keeps copies of them in volumes. A container mounts a
// copy by its path there, because a volume cannot stand for a single file. Docker does not count such a mount as a use
// of the volume (seen with 20.10).
import * as os from "node:os";
import { isError, PreconditionError } from "../../base/errors";
import { shortDigest } from "../../base/short-digest";
import { waitUntil } from "../../base/wait";
import { docker, DockerError, NoEngineError } from "../../engine/docker";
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
  const tryOnce = async (): Promise<DockerError | undefined> => {
    const users = (await listContainers({ volume: names })).map(({ id }) => id);
    if (users.length > 0)
      await docker(["rm", "--force", ...users], {
        detached: true,
        ignoreError: /no such|already in progress/i,
      });
    return docker(["volume", "rm", "--force", ...names], { detached: true, timeout: 120 }).then(
      () => undefined,
      (error: unknown) => {
        // The engine is still creating or removing such a container.
        if (error instanceof DockerError && /in use|being used/.test(error.message)) return error;
        throw error;
      },
    );
  };
  const { value: failure } = await waitUntil(tryOnce, (error) => error === undefined, {
    timeoutSeconds: 30,
    pauseMilliseconds: 200,
  });
  if (failure !== undefined) throw failure;
}

/** The arguments of a `docker run` that gives a shell script the volumes `to` and `from` and the host's folder `parent`, each at `/NAME`. */
export async function scriptOnVolumes(
  script: string,
  {
    from,
    to,
    parent,
  }: { readonly from?: string | undefined; readonly to?: string; readonly parent?: string },
  options: PullOptions,
): Promise<string[]> {
  return [
    ...["run", "--rm", "--interactive", "--network", "none", "--log-driver", "none"],
    ...(from === undefined ? [] : ["--volume", `${from}:/from:ro`]),
    ...(to === undefined ? [] : ["--volume", `${to}:/to`]),
    ...(parent === undefined ? [] : ["--volume", `${parent}:/parent`]),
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

/** Words a failure of the engine or of the user's files. */
export function explained(top: string, error: unknown): unknown {
  if (!isError(error) || error instanceof NoEngineError) return error;
  if (!(error instanceof DockerError) && !("syscall" in error)) return error;
  return new PreconditionError(`${top} cannot be copied to the machine: ${error.message}`, { cause: error });
}
