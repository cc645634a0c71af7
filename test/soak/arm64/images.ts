import { appendFileSync, cpSync, mkdirSync } from "node:fs";
import * as path from "node:path";
import { foreignBase, localBase } from "../../../core/images/debian-base";
import { x86 } from "../../../core/images/platform";
import { packageRoot } from "../../../core/system/paths";
import { docker } from "../../../core/engine/docker";
import { defaultZookeeper } from "../../../core/mesos/services/zookeeper";
import { Scratch } from "../../helpers/harness";
import { loadImage, pack } from "../../helpers/image-archive";
import { rig } from "./rig";

const searchPath = "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin";

/** Gives an engine Debian for arm64. */
export function loadDebian(name: string, engine: string): Promise<void> {
  const config = { Env: [searchPath], Cmd: ["bash"] };
  return loadImage({ name, architecture: "arm64", layers: [rig.base], config }, engine);
}

/** Copies images from this machine's engine to another. */
export async function copyImages(names: readonly string[], engine: string): Promise<void> {
  using scratch = new Scratch();
  const archive = scratch.at("images.tar");
  await docker(["save", "--output", archive, ...names], { timeout: 600 });
  await docker(["load", "--input", archive], { engine, timeout: 600 });
}

/**
 * Gives an arm64 engine an image of Apache's, and stand-ins for the images that it would pull from Docker Hub: Debian
 * for both processors, Node and ZooKeeper.
 */
export async function stockArm64(apache: string, engine: string): Promise<void> {
  await copyImages([localBase, apache], engine);
  await docker(["tag", localBase, foreignBase(x86)], { engine });
  await loadDebian(localBase, engine);
  using scratch = new Scratch();
  const node = await pack(rig.node, scratch.at("node.tar"), ["--transform=s,^,usr/local/,", "bin/node"]);
  const library = await pack(
    rig.libatomic,
    scratch.at("library.tar"),
    ["so.1", "so.1.2.0"].map((ending) => `usr/lib/aarch64-linux-gnu/libatomic.${ending}`),
  );
  const config = { Env: [searchPath], Cmd: ["node"] };
  await loadImage(
    { name: "node:26-bookworm-slim", architecture: "arm64", layers: [rig.base, library, node], config },
    engine,
  );
  await loadZookeeper(scratch.path, engine);
}

/** Does what images/zookeeper/Dockerfile does, without running anything. */
async function loadZookeeper(work: string, engine: string): Promise<void> {
  const ours = path.join(work, "zookeeper");
  for (const name of ["conf", "data"]) mkdirSync(path.join(ours, name), { recursive: true });
  const scripts = path.join(packageRoot, "images", "zookeeper");
  cpSync(scripts, path.join(ours, "opt/mesos-matrix"), { recursive: true });
  cpSync(path.join(scripts, "zkCli.sh"), path.join(ours, "usr/local/bin/zkCli.sh"));
  for (const [file, line] of Object.entries({
    passwd: "zookeeper:x:999:999::/:/bin/false",
    group: "zookeeper:x:999:",
  })) {
    cpSync(path.join(rig.zookeeper, "etc", file), path.join(ours, "etc", file));
    appendFileSync(path.join(ours, "etc", file), `${line}\n`);
  }
  const layers = [
    await pack(rig.zookeeper, path.join(work, "0.tar")),
    await pack(ours, path.join(work, "1.tar")),
  ];
  const config = {
    Env: [`${searchPath}:/usr/lib/jvm/java-17-openjdk-arm64/bin`],
    Entrypoint: ["sh", "/opt/mesos-matrix/entrypoint.sh"],
  };
  await loadImage({ name: `zookeeper:${defaultZookeeper}`, architecture: "arm64", layers, config }, engine);
}
