import type { ImageSource, MastersSpec } from "../../model/spec/spec";
import type { MesosRole } from "../../mesos/flags/flags";
import { MissingImageError } from "../registry/failures";
import { installTreeImage } from "./install-tree/install-tree";
import { apacheImage } from "./apache/apache";
import { clusterdImage } from "./clusterd";
import { debImage } from "./deb";
import type { ImageAnswer, FoundImage, ImageOptions } from "../registry/look-up";
import { ownImage, prefersTwin } from "./user-image";
import { simulatorImage } from "./simulator";
import { vendorsImage } from "./vendor";

/**
 * Finds, loads or builds the Mesos image for a role and version. If the version has no image, this uses the
 * image of another tag that points to the same commit.
 * @throws PreconditionError if neither tag has an image
 */
export async function mesosImage(
  { image, version, twin }: Pick<MastersSpec, "image" | "version" | "twin">,
  role: MesosRole,
  options: ImageOptions,
): Promise<ImageAnswer> {
  if (image.kind === "simulator") return simulatorImage(version, options);
  const own = (): Promise<FoundImage> => realImage(image, role, version, options);
  if (twin === undefined || twin.image.kind === "simulator") return { ...(await own()), env: {} };
  const other = twin.image;
  const twins = async (): Promise<FoundImage> => ({
    ...(await realImage(other, role, twin.version, options)),
    sameCommitAs: twin.version,
  });
  if (image.kind !== "custom") return { ...(await (prefersTwin(image, other) ? twins() : own())), env: {} };
  const found = await own().catch(async (error: unknown) => {
    if (!(error instanceof MissingImageError)) throw error;
    return twins().catch((second: unknown) => {
      throw second instanceof MissingImageError ? error : second;
    });
  });
  return { ...found, env: {} };
}

function realImage(
  source: Exclude<ImageSource, { kind: "simulator" }>,
  role: MesosRole,
  version: string,
  options: ImageOptions,
): Promise<FoundImage> {
  switch (source.kind) {
    case "apache":
      return apacheImage(version, options);
    case "clusterd":
      return clusterdImage(source, version, options);
    case "deb":
      return debImage(source, options);
    case "installTree":
      return installTreeImage(source, role, version, options);
    case "mesosphere":
    case "redjack":
    case "mesos":
      return vendorsImage(source, role, version, options);
    case "custom":
    case "archive":
    case "build":
      return ownImage(source, options);
  }
}
