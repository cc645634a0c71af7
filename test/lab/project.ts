import { cpSync, existsSync, mkdirSync, readdirSync, symlinkSync } from "node:fs";
import * as path from "node:path";
import { apacheImage } from "../../core/images/sources/apache/apache";
import { zookeeperImage } from "../../core/images/sources/zookeeper";
import { packageRoot } from "../../core/system/paths";
import { quietOptions } from "../helpers/harness";
import { CurrentMachine } from "./current-machine";
import type { Release } from "./host";
import { run } from "./run";

const packages = "/opt/node_modules";

/** A shell prefix that changes to the copied project and adds its Node to the PATH. */
export const inProject = "cd project && PATH=$PWD/tools:$PATH &&";

/**
 * Boots an emulated developer machine with a copy of the compiled project. node_modules is mounted read-only,
 * which avoids an `npm ci`.
 */
export function startWithProject(release: Release): Promise<CurrentMachine> {
  return startWith(release, (project) => {
    copy(
      [
        "package.json",
        "core/launch",
        "images",
        "core/hosts/scripts",
        "packages/toolchain",
        "test/fixtures/clients",
        "test/helpers/build-tools/requirements",
        "dist",
      ],
      project,
    );
    symlinkSync(packages, path.join(project, "node_modules"));
  });
}

/**
 * Boots an emulated developer machine with a copy of the project's sources. The programs in bin/ work there,
 * and compile the sources when they first run.
 */
export function startWithClone(release: Release): Promise<CurrentMachine> {
  return startWith(release, (project) => {
    const files = run(
      "git",
      "-C",
      packageRoot,
      "ls-files",
      "-z",
      "--cached",
      "--others",
      "--exclude-standard",
    ).split("\0");
    copy(
      [...files.filter((name) => name !== "" && existsSync(path.join(packageRoot, name))), "dist"],
      project,
    );
    // Create a writable node_modules folder, because the compile step puts its lock file there.
    mkdirSync(path.join(project, "node_modules"));
    for (const name of readdirSync(path.join(packageRoot, "node_modules")).filter(
      (one) => !one.startsWith(".mesos-matrix"),
    ))
      symlinkSync(path.join(packages, name), path.join(project, "node_modules", name));
  });
}

/**
 * Copies the Mesos and ZooKeeper images to the lab machine, because they take minutes to build.
 * `npm run test:soak current` builds them on the lab machine instead.
 */
export async function loadSlowImages(machine: CurrentMachine, version: string): Promise<void> {
  const [mesos, zookeeper] = await Promise.all([
    apacheImage(version, quietOptions),
    zookeeperImage({ version: undefined }, quietOptions),
  ]);
  const names = await machine.must(`${inProject} node dist/test/lab/image-names.js ${version}`);
  const labNames = JSON.parse(names) as Record<"mesos" | "zookeeper", string>;
  await machine.load({ [mesos.reference]: labNames.mesos, [zookeeper.reference]: labNames.zookeeper });
}

async function startWith(release: Release, fill: (project: string) => void): Promise<CurrentMachine> {
  const machine = await CurrentMachine.start(release, { [packages]: path.join(packageRoot, "node_modules") });
  try {
    fill(machine.file("project"));
    cpSync(process.execPath, machine.file("project/tools/node"));
    await machine.handOver();
    await machine.must(`${inProject} node packages/toolchain/setup.js --only pulumi,state,base-image`);
    return machine;
  } catch (error) {
    await machine[Symbol.asyncDispose]();
    throw error;
  }
}

function copy(names: readonly string[], project: string): void {
  for (const name of names)
    cpSync(path.join(packageRoot, name), path.join(project, name), { recursive: true });
}
