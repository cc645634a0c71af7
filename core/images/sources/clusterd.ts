import { existsSync } from "node:fs";
import * as path from "node:path";
import { isLoopback } from "../../validation/image-rules";
import { referencesFor } from "../../model/spec/image-references";
import type { ClusterdSource } from "../../model/spec/spec";
import { PreconditionError } from "../../base/errors";
import { clusterdKey, clusterdPackages, clusterdVersions } from "../../mesos/images/clusterd";
import { packageRoot } from "../../system/paths";
import { BuildError } from "../build/build-error";
import { buildOnce } from "../build/build-once";
import { unavailable } from "../registry/failures";
import { found, isFailed, lookUp, type FoundImage, type ImageOptions } from "../registry/look-up";

/** When install.sh fails, it prints the reason on a line that starts with this prefix. */
const reasonMark = "!!! ";

/**
 * Builds the image of a Clusterd release from the publisher's packages or a mirror, unless the engine already has it.
 * @throws PreconditionError if the image is unavailable
 */
export async function clusterdImage(
  source: ClusterdSource,
  version: string,
  options: ImageOptions,
): Promise<FoundImage> {
  const published = clusterdPackages(version);
  if (published === undefined) {
    throw new PreconditionError(
      `image: clusterd has no Mesos ${version}\nit has ${clusterdVersions().join(", ")}`,
    );
  }
  const { key = clusterdKey, packages = published.packages, base = published.base } = source;
  const isAddress = key.includes("://");
  if (!isAddress && !existsSync(key)) {
    throw new PreconditionError(
      `clusterd: there is no key ${path.resolve(key)}\nthe publisher's is at ${clusterdKey}`,
    );
  }
  const addresses = [packages.split(" ")[0] ?? "", ...(isAddress ? [key] : [])];
  const folder = path.join(packageRoot, "images", "clusterd");
  const names = ["Dockerfile", "prepare.sh", "docker.sh", "install.sh"];
  try {
    const image = await buildOnce(
      {
        name: "clusterd",
        files: {
          ...Object.fromEntries(names.map((name) => [name, path.join(folder, name)])),
          ...(isAddress ? {} : { key }),
        },
        args: {
          BASE: await baseOf(base, options),
          RELEASE: version,
          PACKAGES: packages,
          KEY: isAddress ? key : "",
        },
        network: addresses.some((address) => isLoopback(new URL(address).hostname)) ? "host" : undefined,
      },
      options,
    );
    return found(image.reference, image, "build");
  } catch (error) {
    if (!(error instanceof BuildError)) throw error;
    const reason = error.failure.output.find((line) => line.startsWith(reasonMark))?.slice(reasonMark.length);
    const why = reason === undefined ? error.details : ` ${reason}`;
    throw new PreconditionError(`image: clusterd: ${version} cannot be built:${why}`, { cause: error });
  }
}

async function baseOf(reference: string, options: ImageOptions): Promise<string> {
  const answer = await lookUp(referencesFor(reference, options.registry), { ...options, refresh: false });
  if (!isFailed(answer)) return answer.id;
  const remedy = "name another image of that system: image: { clusterd: { base: ... } }";
  throw await unavailable(answer, options, remedy, `image: clusterd is built on ${reference}: `);
}
