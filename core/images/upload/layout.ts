// Describes a saved image in the one format from which both of Docker's image stores let us omit layers: an OCI layout
// that also has Docker's manifest.json. See https://github.com/opencontainers/image-spec/blob/main/image-layout.md.
import { createHash } from "node:crypto";

export interface Layout {
  /** The image's layers, lowest first. A blob's digest differs from its `diffId` if the blob is compressed. */
  readonly layers: readonly { readonly diffId: string; readonly blob: string }[];
  /** The path of each blob in the saved archive, by digest. */
  readonly blobs: Readonly<Record<string, string>>;
  /** The contents of the remaining files, by path. */
  readonly texts: Readonly<Record<string, string>>;
}

/** The output of `docker save`. */
export interface SavedFiles {
  /** The size of each regular file, by path. */
  readonly sizes: ReadonlyMap<string, number>;
  readonly read: (file: string) => string;
}

interface SavedManifest {
  readonly Config: string;
  readonly RepoTags: readonly string[] | null;
  readonly Layers: readonly string[];
}

/** @throws Error if the archive does not hold exactly one complete image */
export function layoutOf(saved: SavedFiles): Layout {
  const { sizes, read } = saved;
  const [manifest, ...others] = JSON.parse(read("manifest.json")) as SavedManifest[];
  if (manifest === undefined || others.length > 0) throw new Error("docker save did not write one image");
  const diffIds = (JSON.parse(read(manifest.Config)) as { rootfs: { diff_ids: string[] } }).rootfs.diff_ids;
  if (!sizes.has("oci-layout")) return converted(saved, manifest, diffIds);
  // Keep every file as it is, because containerd's store derives the image's id from them.
  const files = [...sizes.keys()];
  const isBlob = (file: string): boolean => file.startsWith("blobs/sha256/");
  const digestAt = (file = ""): string => file.replace("blobs/sha256/", "sha256:");
  return checked({
    layers: diffIds.map((diffId, i) => ({ diffId, blob: digestAt(manifest.Layers[i]) })),
    blobs: Object.fromEntries(files.filter(isBlob).map((file) => [digestAt(file), file])),
    texts: Object.fromEntries(files.filter((file) => !isBlob(file)).map((file) => [file, read(file)])),
  });
}

/**
 * Lists the blobs that an engine needs. It can reuse a layer only if all the layers below are the same too.
 * @param present the layers of each image that the engine has
 */
export function missingBlobs({ layers, blobs }: Layout, present: readonly (readonly string[])[]): string[] {
  const shared = present.reduce((most, other) => {
    const first = layers.findIndex(({ diffId }, i) => other[i] !== diffId);
    return Math.max(most, first === -1 ? layers.length : first);
  }, 0);
  return Object.keys(blobs).filter((digest) => {
    const last = layers.findLastIndex(({ blob }) => blob === digest);
    return last === -1 || last >= shared;
  });
}

export function blobPath(digest: string): string {
  return `blobs/${digest.replace(":", "/")}`;
}

/**
 * Converts the format of Docker 24 and older, which containerd's store accepts only with all its layers. The new
 * manifest equals the one that containerd would write, so the image gets the same id as if it were sent whole.
 */
function converted({ sizes, read }: SavedFiles, saved: SavedManifest, diffIds: readonly string[]): Layout {
  // A repeated layer is saved as a link to its first copy.
  const blobs = Object.fromEntries(
    saved.Layers.flatMap((file, i) => (sizes.has(file) ? [[diffIds[i] ?? "", file] as const] : [])),
  );
  const texts: Record<string, string> = {};
  const add = (mediaType: string, text: string): { mediaType: string; digest: string; size: number } => {
    const digest = `sha256:${createHash("sha256").update(text).digest("hex")}`;
    texts[blobPath(digest)] = text;
    return { mediaType, digest, size: Buffer.byteLength(text) };
  };
  const config = add("application/vnd.docker.container.image.v1+json", read(saved.Config));
  const layers = diffIds.map((digest) => ({
    mediaType: "application/vnd.docker.image.rootfs.diff.tar",
    digest,
    size: sizes.get(blobs[digest] ?? ""),
  }));
  const mediaType = "application/vnd.docker.distribution.manifest.v2+json";
  const manifest = add(mediaType, JSON.stringify({ schemaVersion: 2, mediaType, config, layers }));
  const named = (saved.RepoTags ?? []).map((tag) => ({
    ...manifest,
    annotations: { "io.containerd.image.name": fullName(tag) },
  }));
  texts["index.json"] = JSON.stringify({
    schemaVersion: 2,
    manifests: named.length > 0 ? named : [manifest],
  });
  texts["oci-layout"] = JSON.stringify({ imageLayoutVersion: "1.0.0" });
  texts["manifest.json"] = JSON.stringify([
    { Config: blobPath(config.digest), RepoTags: saved.RepoTags, Layers: diffIds.map(blobPath) },
  ]);
  return checked({ layers: diffIds.map((diffId) => ({ diffId, blob: diffId })), blobs, texts });
}

function checked(layout: Layout): Layout {
  // Digests become file names, and the archive may come from another host.
  if (!Object.keys(layout.blobs).every((digest) => /^sha256:[0-9a-f]{64}$/.test(digest)))
    throw new Error("docker save wrote an unknown kind of digest");
  if (!layout.layers.every(({ blob }) => blob in layout.blobs))
    throw new Error("docker save left out a layer");
  return layout;
}

/** Adds the parts of a name that Docker implies, and containerd does not. */
function fullName(tag: string): string {
  if (!tag.includes("/")) return `docker.io/library/${tag}`;
  return /^(?:localhost|[^/]*[.:][^/]*)\//.test(tag) ? tag : `docker.io/${tag}`;
}
