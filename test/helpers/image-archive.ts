import { createHash } from "node:crypto";
import { createReadStream, symlinkSync } from "node:fs";
import { docker } from "../../core/engine/docker";
import { finish } from "../lab/run";
import { Scratch } from "./harness";

export interface HandMadeImage {
  readonly name: string;
  readonly architecture: string;
  /** Archives of the layers, lowest first. */
  readonly layers: readonly string[];
  readonly config: object;
}

/** Loads an image for any processor into an engine. `docker import` cannot set the processor in Docker 20.10. */
export async function loadImage(
  { name, architecture, layers, config }: HandMadeImage,
  engine?: string,
): Promise<void> {
  using scratch = new Scratch();
  const rootfs = { type: "layers", diff_ids: await Promise.all(layers.map(digestOf)) };
  const description = { architecture, os: "linux", created: "2026-01-01T00:00:00Z", config, rootfs };
  const names = layers.map((_, i) => `${i}.tar`);
  for (const [i, layer] of layers.entries()) symlinkSync(layer, scratch.at(`${i}.tar`));
  scratch.file("config.json", JSON.stringify(description));
  const manifest = [{ Config: "config.json", RepoTags: [name], Layers: names }];
  scratch.file("manifest.json", JSON.stringify(manifest));
  const archive = scratch.at("image");
  await pack(scratch.path, archive, [
    "--dereference",
    "--hard-dereference",
    "manifest.json",
    "config.json",
    ...names,
  ]);
  await docker(["load", "--input", archive], { engine, timeout: 600 });
}

/** Writes a tar archive of a folder, and returns its path. */
export async function pack(
  folder: string,
  archive: string,
  args: readonly string[] = ["."],
): Promise<string> {
  const { code, stderr } = await finish(["tar", "-C", folder, "-cf", archive, ...args], { seconds: 600 });
  if (code !== 0) throw new Error(stderr);
  return archive;
}

async function digestOf(file: string): Promise<string> {
  const hash = createHash("sha256");
  for await (const chunk of createReadStream(file)) hash.update(chunk as Buffer);
  return `sha256:${hash.digest("hex")}`;
}
