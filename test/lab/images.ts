import { spawn } from "node:child_process";
import { createHash } from "node:crypto";
import { cpSync, existsSync, mkdirSync, readdirSync, renameSync, rmSync } from "node:fs";
import * as path from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { localBase } from "../../core/images/debian-base";
import { withBuildLock } from "../../core/images/one-builder";
import { apacheImage } from "../../core/images/sources/apache/apache";
import { loadBalancerImage } from "../../core/images/sources/load-balancer";
import { mesosDnsImage } from "../../core/images/sources/mesos-dns";
import { resolverImage } from "../../core/images/sources/helper-images";
import { simulatorImage } from "../../core/images/sources/simulator";
import { zookeeperImage } from "../../core/images/sources/zookeeper";
import { docker } from "../../core/engine/docker";
import { quietOptions } from "../helpers/harness";
import { load } from "../helpers/load";
import { run } from "./run";

const { cacheDir } = load("core/launch/layout.js") as {
  cacheDir: string;
};

/**
 * The real Mesos releases that are preloaded on lab hosts: the oldest, an intermediate release and the
 * newest.
 */
export const labReleases = ["1.4.3", "1.7.3", "1.11.0"];

/**
 * Returns the images that test clusters need, and builds any that are missing. All emulated hosts use the
 * same images, so that they can share one preloaded Docker data folder.
 */
export async function clusterImages(): Promise<string[]> {
  const images = await Promise.all([
    ...labReleases.map((release) => apacheImage(release, quietOptions)),
    simulatorImage("1.11.0", quietOptions),
    zookeeperImage({ version: undefined }, quietOptions),
    mesosDnsImage({ version: "0.6.0", image: { kind: "go" } }, "1.7.3", quietOptions),
    resolverImage(quietOptions),
    loadBalancerImage({ version: undefined, image: { kind: "haproxy" } }, quietOptions),
  ]);
  return [...images.map(({ reference }) => reference), localBase];
}

/**
 * Returns a Docker data folder preloaded with images from this machine's engine. It is built once per set of
 * images, and lab hosts share its layers.
 * @param references image names
 */
export async function imageStore(references: readonly string[]): Promise<string> {
  const ids = await docker(["image", "inspect", "--format", "{{.Id}}", ...references]);
  const folder = path.join(
    cacheDir,
    "lab",
    `images-${createHash("sha256").update(ids).digest("hex").slice(0, 12)}`,
  );
  await withBuildLock(folder, quietOptions, async () => {
    if (existsSync(folder)) return;
    const draft = `${folder}.${process.pid}`;
    mkdirSync(draft, { recursive: true });
    try {
      await fill(draft, references);
      // The lock does not reach a run with another state folder, which may have been quicker.
      if (!existsSync(folder)) renameSync(draft, folder);
    } finally {
      rmSync(draft, { recursive: true, force: true });
    }
    removeOthers(folder);
  });
  return folder;
}

/**
 * Copies the preloaded data folder `store` into a stopped engine's data folder. Layers are hard-linked, and
 * mutable files are copied.
 */
export function stock(data: string, store: string): void {
  for (const part of readdirSync(store)) {
    const from = path.join(store, part);
    const to = path.join(data, part);
    if (part === "overlay2") run("cp", "--archive", "--link", from, to);
    else cpSync(from, to, { recursive: true, preserveTimestamps: true });
  }
}

/** Loads images into a Docker data folder, using a temporary engine without networking. */
async function fill(data: string, references: readonly string[]): Promise<void> {
  const work = path.join("/run", `mesos-matrix-store-${process.pid}`);
  mkdirSync(work, { recursive: true });
  const engine = `unix://${work}/docker.sock`;
  const daemon = spawn(
    // Use a separate network namespace, because an engine with `--bridge none` would delete another engine's
    // bridge.
    "unshare",
    [
      ...["--net", "dockerd"],
      ...["--host", engine, "--data-root", data, "--exec-root", `${work}/exec`, "--pidfile", `${work}/pid`],
      ...["--bridge", "none", "--iptables=false"],
    ],
    { stdio: "ignore" },
  );
  const ended = new Promise((resolve) => daemon.once("exit", resolve));
  try {
    for (let i = 0; i < 600 && !(await answers(engine)); i++) await pause(100);
    const archive = path.join(work, "images.tar");
    await docker(["save", "--output", archive, ...references], { timeout: 300 });
    await docker(["load", "--quiet", "--input", archive], { engine, timeout: 300 });
  } finally {
    daemon.kill();
    await ended;
    rmSync(work, { recursive: true, force: true });
  }
}

async function answers(engine: string): Promise<boolean> {
  return docker(["version"], { engine }).then(
    () => true,
    () => false,
  );
}

/** Removes the outdated image stores next to `folder`. */
function removeOthers(folder: string): void {
  const home = path.dirname(folder);
  for (const name of readdirSync(home)) {
    const other = path.join(home, name);
    if (/^images-[0-9a-f]+$/.test(name) && other !== folder) rmSync(other, { recursive: true, force: true });
  }
}
