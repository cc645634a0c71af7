import * as path from "node:path";
import { LABEL } from "../../../core/model/labels";
import type { MountSpec } from "../../../core/model/spec/spec";
import type { ClusterPlan } from "../../../core/model/plan";
import { bindMountArgs, docker, isMissingBindSource } from "../../../core/engine/docker";
import { PreconditionError } from "../../../core/base/errors";
import { testAddress } from "../../clusters/access/access";
import { copyBack, copyInto, forwardMarkerFiles } from "./test-files-copy";
import { reclaimFiles } from "./test-files-owner";
import type { Copy } from "../../../core/images/copies/cluster-copy";

/** The settings of a test's container. */
export interface TestContainer {
  readonly plan: ClusterPlan;
  /** The image id. */
  readonly image: string;
  readonly command: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  /** The names of the variables in `env` that hold secrets, and so must not be passed on the command line. */
  readonly secret: readonly string[];
  /** The test's working directory and output folder, which are mounted at the same paths in the container. */
  readonly folders: { readonly source: string; readonly out: string };
  /** The user's additional mounts. */
  readonly mounts: readonly MountSpec[];
  /** Set on another machine, which cannot mount this one's folders. */
  readonly remote?: RemoteFiles | undefined;
}

interface RemoteFiles {
  readonly copies: readonly Copy[];
  /** The mounts that exist only for this test, such as its keys. They are copied into its container. */
  readonly temporary: readonly MountSpec[];
}

/** A test's container that has been created. */
export interface CreatedContainer {
  readonly name: string;
  /** Makes the files that the test wrote available to the user. Call this after the test. Returns any warnings. */
  collectFiles(): Promise<string[]>;
  remove(): Promise<void>;
}

/**
 * Creates the container, on the cluster's own network if it has one. If the engine cannot see this machine's folders
 * (for example, when a CI job runs in a container), they are copied instead of mounted.
 */
export async function createTestContainer(
  container: TestContainer,
  signal: AbortSignal,
): Promise<CreatedContainer> {
  const { plan, env, secret, folders, remote } = container;
  const hidden = Object.fromEntries(secret.map((name) => [name, env[name] ?? ""]));
  const name = `${plan.cluster}-test`;
  const mounts = allMounts(container);
  const create = (bound: readonly MountSpec[]): Promise<string> =>
    docker(createArgs(name, container, bound), { signal, timeout: 120, env: hidden });
  const created = (collect: () => Promise<string[]>): CreatedContainer => ({
    name,
    remove: async () => {
      await docker(["rm", "--force", "--volumes", name]);
    },
    collectFiles: async () => {
      // Stop the container first, because after a timeout it may still be running and writing files.
      await docker(["stop", "-t", "0", name]);
      return collect();
    },
  });
  const since = Date.now();
  try {
    if (remote === undefined) {
      await create(mounts);
      return created(() => reclaimFiles(container.image, mounts, since));
    }
  } catch (error) {
    if (!isMissingBindSource(error)) throw error;
  }
  const goesInside = (mount: MountSpec): boolean =>
    remote === undefined || mount.source === folders.out || remote.temporary.includes(mount);
  const outside = mounts.filter((mount) => !goesInside(mount));
  await create(remote === undefined ? [] : await inCopies(outside, remote.copies));
  // Exclude the run's folder, which may be inside the project. Its logs are still growing, and must not be
  // overwritten when files are copied back.
  const needed = [folders.out, env.MESOS_MATRIX_CLUSTER_FILE];
  const wanted = (file: string): boolean =>
    needed.includes(file) || !file.startsWith(`${path.dirname(folders.out)}/`);
  for (const mount of mounts.filter(goesInside)) await copyInto(name, mount, wanted, signal);
  const stopForwarding = forwardMarkerFiles(name, folders.out, signal);
  return created(async () => {
    const warnings = stopForwarding();
    await copyBack(name, folders.out);
    return warnings;
  });
}

async function inCopies(mounts: readonly MountSpec[], copies: readonly Copy[]): Promise<MountSpec[]> {
  // The code for copies takes long to load, and only another machine needs it.
  const { pathInCopies } = await import("../../../core/images/copies/cluster-copy.js");
  return mounts.map((mount) => ({ ...mount, source: pathInCopies(mount.source, copies) ?? mount.source }));
}

function allMounts({ folders, mounts }: Pick<TestContainer, "folders" | "mounts">): MountSpec[] {
  const own = [folders.source, folders.out].map((folder) => ({
    source: folder,
    target: folder,
    readOnly: false,
  }));
  return [...own, ...mounts];
}

/** The arguments of `docker create`. */
function createArgs(name: string, container: TestContainer, mounts: readonly MountSpec[]): string[] {
  const { plan, image, env, secret, folders } = container;
  const [program = "", ...args] = container.command;
  if (folders.source === "/")
    throw new PreconditionError("test.image: the folder / cannot be mounted\nrun this from another folder");
  const labels = { ...plan.labels, [LABEL.role]: "test", [LABEL.node]: "test" };
  const address = testAddress(plan);
  const network = plan.network?.name ?? "host";
  // The resolver of a cluster on other hosts is reachable only there.
  const resolver = plan.network && plan.containers.find(({ role }) => role === "resolver")?.address;
  return [
    "create",
    ...["--name", name, "--network", network, ...(address === undefined ? [] : ["--ip", address])],
    ...(resolver === undefined ? [] : ["--dns", resolver]),
    ...Object.entries(labels).flatMap(([key, value]) => ["--label", `${key}=${value}`]),
    ...mounts.flatMap(bindMountArgs),
    ...["--workdir", folders.source],
    ...Object.entries(env).flatMap(([key, value]) => [
      "--env",
      secret.includes(key) ? key : `${key}=${value}`,
    ]),
    // The command's first word overrides the image's entrypoint.
    ...["--entrypoint", program, image, ...args],
  ];
}
