// Removes what a test run has left, after the runner has killed its processes. Anything that the run's ledger and
// state folders do not name may be someone else's, and stays.
import { existsSync, globSync, readFileSync, rmSync } from "node:fs";
import * as path from "node:path";
import { docker } from "../../core/engine/docker";
import { cli, root, Scratch } from "./harness";
import { sweep } from "../lab/lab";
import { tolerant } from "../lab/run";
import { recorded, runFolder } from "./ledger";
import { isRoot } from "./needs";

const kinds = ["container", "network", "volume"] as const;

/** Lists the engine's objects of one kind, each with the cluster that it belongs to, if any. */
async function objects(kind: (typeof kinds)[number]): Promise<{ name: string; cluster: string }[]> {
  const format = `{{.${kind === "container" ? "Names" : "Name"}}} {{.Label "mesos-matrix.cluster"}}`;
  const text = await docker([kind, "ls", ...(kind === "container" ? ["--all"] : []), "--format", format]);
  return [...text.matchAll(/^(\S+) (.*)$/gm)].map(([, name = "", cluster = ""]) => ({ name, cluster }));
}

async function removeClusters(ours: (name: string) => boolean): Promise<void> {
  const all = (await Promise.all(kinds.map(objects))).flat();
  // With an empty state folder, no dead process's lock is in the way.
  using state = new Scratch();
  for (const name of new Set(all.map(({ cluster }) => cluster).filter(ours))) {
    const { code, stderr } = await cli(["down", name, "--without-state"], {
      env: { XDG_STATE_HOME: state.path },
    });
    process.stderr.write(code === 0 ? `clean-up: removed the cluster ${name}\n` : stderr);
    if (code !== 0) process.exitCode = 1;
  }
}

/** Removes the objects that tests created themselves, such as a registry's container. */
async function removeOtherObjects(ours: (name: string) => boolean): Promise<void> {
  for (const kind of kinds) {
    const names = (await objects(kind)).map(({ name }) => name).filter(ours);
    if (names.length === 0) continue;
    await docker([kind, "rm", ...(kind === "container" ? ["--force", "--volumes"] : []), ...names]);
    process.stderr.write(`clean-up: removed the ${kind} ${names.join(", ")}\n`);
  }
}

function removeFolder(folder: string): void {
  const mounts = (): string[] =>
    process.platform === "linux"
      ? (readFileSync("/proc/self/mounts", "utf8").match(/ \/\S+/g) ?? [])
          .map((target) => target.trim())
          .filter((target) => target.startsWith(`${folder}/`))
      : [];
  for (const target of mounts().toReversed()) tolerant("umount", target);
  // Deleting through a mount that is still there could delete files that are not ours.
  if (mounts().length === 0) tolerant("rm", "-rf", "--", folder);
}

async function main(): Promise<void> {
  const names = recorded("names");
  const folders = recorded("folders");
  const stacks = [...folders, ...(runFolder === undefined ? [] : [runFolder])]
    .flatMap((cwd) => globSync("{.,*,*/*}/mesos-matrix/stacks/*", { cwd }))
    .map((folder) => path.basename(folder));
  const ours = (name: string): boolean => stacks.includes(name) || names.some((one) => name.includes(one));
  await removeClusters(ours);
  await removeOtherObjects(ours);
  if (isRoot) sweep();
  for (const name of names) rmSync(path.join(root, `Pulumi.${name}.yaml`), { force: true });
  folders.filter((folder) => existsSync(folder)).forEach(removeFolder);
}

void main();
