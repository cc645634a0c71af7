import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import * as os from "node:os";
import * as path from "node:path";
import type { ClusterSpec } from "../../core/model/spec/spec";
import { planChange } from "../../core/change/change";
import { removeLeftovers } from "../../core/inventory/engine-labels";
import type { ClusterPlan, ContainerPlan } from "../../core/model/plan";
import { docker } from "../../core/engine/docker";

/** A fault to inject into a container by overriding parts of its plan. */
export interface Fault {
  /** Rewrites the planned arguments. */
  readonly argv?: (argv: readonly string[]) => readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  readonly image?: string;
  readonly entrypoint?: string;
  /** Options for `docker create`. */
  readonly options?: readonly string[];
  /** A Docker network to join. If set, the cluster's network and the planned address are not used. */
  readonly network?: string;
  /** The key of another node whose volume this container mounts instead of its own volume. */
  readonly volumeOf?: string;
}

/**
 * A cluster whose containers are started with the docker client instead of Pulumi, so that a test can inject
 * faults.
 */
export class PlantedCluster implements AsyncDisposable {
  readonly folder = mkdtempSync(path.join(os.tmpdir(), "mesos-matrix-test-"));

  private constructor(
    readonly spec: ClusterSpec,
    readonly plan: ClusterPlan,
  ) {}

  static async of(spec: ClusterSpec, run: string): Promise<PlantedCluster> {
    const ownership = { run, cell: spec.name, expires: undefined };
    const {
      after: { plan },
    } = await planChange(spec, {
      deployed: undefined,
      ownership,
      reportOnly: true,
      onProgress: () => undefined,
      signal: undefined,
    });
    const cluster = new PlantedCluster(spec, plan);
    const { network, labels } = plan;
    const args =
      network === undefined ? [] : ["--subnet", network.subnet, "--gateway", network.gateway, network.name];
    await docker(["network", "create", ...labelArgs(labels), ...args]);
    return cluster;
  }

  /** Starts one node's container, such as `master-1`, optionally with an injected fault. */
  async start(key: string, fault: Fault = {}): Promise<void> {
    const container = this.#container(key);
    const { name, address, network } = container;
    const own = network === "cluster" ? ["--network", this.plan.network?.name ?? "", "--ip", address] : [];
    const env = Object.entries({ ...container.env, ...fault.env }).flatMap(([k, v]) => [
      "--env",
      `${k}=${v}`,
    ]);
    const program = fault.entrypoint === undefined ? container.entrypoint : [fault.entrypoint];
    const [entrypoint, ...args] = program;
    await docker([
      "create",
      "--name",
      name,
      ...(fault.network === undefined ? [...own, "--hostname", key] : ["--network", fault.network]),
      "--restart",
      // Limit how often a faulty container restarts. Endless restarts would use so much CPU that the masters
      // would lose their ZooKeeper sessions.
      Object.keys(fault).length === 0 ? "on-failure" : "on-failure:3",
      ...labelArgs(container.labels),
      ...env,
      ...(fault.network === undefined ? container.publish : []).flatMap(({ port }) => [
        "--publish",
        `127.0.0.1::${port}`,
      ]),
      ...(await this.#mounts(container, fault)),
      ...(entrypoint === undefined ? [] : ["--entrypoint", entrypoint]),
      ...(fault.options ?? []),
      fault.image ?? container.image,
      ...args,
      ...(fault.argv?.(container.argv) ?? container.argv),
    ]);
    for (const upload of container.uploads) {
      const file = path.join(this.folder, "upload");
      writeFileSync(file, "content" in upload ? upload.content : "");
      await docker(["cp", file, `${name}:${upload.path}`]);
    }
    await docker(["start", name]);
  }

  async #mounts({ key, mounts }: ContainerPlan, { volumeOf }: Fault): Promise<string[]> {
    const args: string[] = [];
    for (const { path: target } of mounts) {
      const volume = `${this.spec.name}-${volumeOf ?? key}-planted`;
      await docker(["volume", "create", ...labelArgs(this.plan.labels), volume]);
      args.push("--volume", `${volume}:${target}`);
    }
    return args;
  }

  #container(key: string): ContainerPlan {
    const found = this.plan.containers.find((container) => container.key === key);
    if (found === undefined) throw new Error(`the plan has no ${key}`);
    return found;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    rmSync(this.folder, { recursive: true, force: true });
    const left = await removeLeftovers(this.spec.name);
    if (left.length > 0) throw new Error(`left: ${left.join(", ")}`);
  }
}

function labelArgs(labels: Readonly<Record<string, string>>): string[] {
  return Object.entries(labels).flatMap(([name, value]) => ["--label", `${name}=${value}`]);
}
