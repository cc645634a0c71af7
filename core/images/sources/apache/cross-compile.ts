import { randomUUID } from "node:crypto";
import * as path from "node:path";
import { docker } from "../../../engine/docker";
import { baseImage } from "../../debian-base";
import { buildOnce } from "../../engine-images";
import type { ImageOptions } from "../../registry/look-up";

/** The files of images/mesos that do not affect the compiled programs. */
const notCompiled = /^(?:tasks|page|release)\//;

/**
 * Compiles our programs for x86-64 in a container of another platform, and copies them into a build context.
 * A multi-stage build cannot do this, because the legacy builder allows only one platform per build.
 * @param files the files of images/mesos, by name
 */
export async function crossCompile(
  files: Readonly<Record<string, string>>,
  platform: string,
  context: string,
  options: ImageOptions,
): Promise<void> {
  const sources = Object.entries(files).filter(([name]) => !notCompiled.test(name));
  const { id } = await buildOnce(
    {
      name: "apache-compiler",
      files: { ...Object.fromEntries(sources), Dockerfile: files["Dockerfile.cross"] ?? "" },
      args: { BASE: await baseImage(options, platform) },
    },
    options,
  );
  const container = `mesos-matrix-copy-${randomUUID()}`;
  try {
    await docker(["create", "--name", container, "--network", "none", id, "true"], { timeout: 120 });
    const copy = ["cp", `${container}:/compiled.tar`, path.join(context, "compiled.tar")];
    await docker(copy, { timeout: 120, signal: options.signal });
  } finally {
    await docker(["rm", "--force", container]).catch(() => undefined);
  }
}
