import { randomUUID } from "node:crypto";
import { mkdirSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import { localBase } from "../core/images/debian-base";
import { buildReference } from "../core/images/build/build-once";
import { inspectBuiltImage, findImage } from "../core/images/engine-images";
import { recorderContext } from "../automation/observation/recorder/image";
import { docker } from "../core/engine/docker";

const slow = { timeout: 300 };

/** A copy of the base image that no build has seen. Disposal removes it, with everything that was built on it. */
export interface NewBase extends AsyncDisposable {
  readonly reference: string;
  /** Removes the images that were built on it. */
  readonly clear: () => Promise<void>;
}

/** No image or cached layer matches the copy, so a build starts from nothing although the engine keeps its images. */
export async function newBase(folder: string): Promise<NewBase> {
  const id = randomUUID();
  const reference = `mesos-matrix/bench-base:${id}`;
  const label = `mesos-matrix-bench=${id}`;
  const context = path.join(folder, id);
  mkdirSync(context);
  // The recorder's image has no base, but gets a copy of this file.
  const steps = [`FROM ${localBase}`, `LABEL ${label}`, `RUN echo bench-${id}:x:64999: >>/etc/group`];
  writeFileSync(path.join(context, "Dockerfile"), steps.join("\n"));
  await docker(["build", "--quiet", "--force-rm", "--tag", reference, context], slow);
  // An image that has a container is not pruned.
  const keeper = (await docker(["create", reference, "true"])).trim();
  const recorder = buildReference(recorderContext((await inspectBuiltImage(reference)).id));
  const clear = async (): Promise<void> => {
    if ((await findImage(recorder)) !== undefined) await docker(["rmi", recorder], slow);
    await docker(["image", "prune", "--all", "--force", "--filter", `label=${label}`], slow);
  };
  return { reference, clear, [Symbol.asyncDispose]: () => docker(["rm", keeper]).then(clear) };
}
