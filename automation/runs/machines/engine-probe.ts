// An engine with a full or stalled disk still answers pings. Only a container shows whether it works.
import { randomUUID } from "node:crypto";
import { docker, DockerError, type DockerOptions, DockerTimeoutError } from "../../../core/engine/docker";

export interface EngineFault {
  readonly hangs: boolean;
  readonly why: string;
}

const failure = "cannot write";

/** Writes 8 MB to a volume and to the container's own layer, with nothing but the shell. */
const script = `{ printf %8000000s . >/probe/a && printf %8000000s . >/a; } || echo ${failure}`;

/**
 * Runs a small container, and returns what is wrong with the engine. A missing or unusable image is not its fault.
 * @param image the id of an image that should have a shell
 */
export async function probeEngine(
  image: string,
  options: Pick<DockerOptions, "engine" | "signal"> & { readonly timeout: number },
): Promise<EngineFault | undefined> {
  const name = `mesos-matrix-probe-${randomUUID()}`;
  const how = { ...options, detached: true };
  const settings = ["--rm", "--name", name, "--user", "0", "--network", "none", "--volume", "/probe"];
  const ofImage = /No such image|Unable to find image|image not known/i;
  try {
    const create = ["create", ...settings, "--entrypoint", "sh", image, "-c", script];
    if ((await docker(create, { ...how, ignoreError: ofImage })) === "") return undefined;
    const output = await docker(["start", "--attach", name], { ...how, ignoreError: /\S/ });
    return output.includes(failure)
      ? { hangs: false, why: "its containers cannot write to its disk, which may be full" }
      : undefined;
  } catch (error) {
    if (!(error instanceof DockerError)) throw error;
    await docker(["rm", "--force", "--volumes", name], { ...how, signal: undefined, timeout: 3 }).catch(
      () => undefined,
    );
    return error instanceof DockerTimeoutError || options.signal?.aborted === true
      ? { hangs: true, why: "its Docker engine hangs when it runs a container" }
      : { hangs: false, why: `it cannot create a container (${error.message})` };
  }
}
