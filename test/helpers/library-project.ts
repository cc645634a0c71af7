import assert from "node:assert/strict";
import { symlinkSync } from "node:fs";
import * as path from "node:path";
import { plansIn } from "../../core/inventory/stored-plans";
import type { StackState } from "../../core/pulumi/state";
import { listContainers } from "../../core/engine/docker-queries";
import type { ClusterPlan } from "../../core/model/plan";
import { type Ended, root, type Running, Scratch, start, succeeded } from "./harness";
import { settings as usual } from "./library-stack";

/** The module that `require("mesos-matrix")` loads. */
export const library = require.resolve("mesos-matrix");

/** A user's Pulumi project with one `Cluster`, and a backend of its own. */
export class Project extends Scratch {
  /** The resource options of the cluster. */
  options: object = {};

  constructor(readonly cluster: string) {
    super();
    this.file("Pulumi.yaml", "name: shop\nruntime: { name: nodejs, options: { typescript: false } }\n");
    symlinkSync(path.join(root, "node_modules"), this.at("node_modules"));
  }

  start(...args: string[]): Running {
    // The project lacks our package, and another test may point the shared state folder's link at one that it then deletes.
    const env = { PULUMI_BACKEND_URL: `file://${this.path}`, MESOS_MATRIX_PACKAGE: root };
    return start(["bin/pulumi", "--non-interactive", ...args], { env, cwd: this.path, seconds: 400 });
  }

  must(...args: string[]): Promise<string> {
    return succeeds(this.start(...args));
  }

  /** Writes the program. The cluster's `timings` come from another resource, as a host's address would. */
  write(settings: object): void {
    const all = JSON.stringify({ name: this.cluster, ...usual, ...settings });
    const lines = [
      'const source = new (require("@pulumi/command").local.Command)("source", { create: "printf fast" });',
      `const cluster = new (require(${JSON.stringify(library)}).Cluster)("ci", { ...${all}, timings: source.stdout }, ${JSON.stringify(this.options)});`,
      "const { masterUrls, scheme, caCertificate, login } = cluster;",
      "exports.client = { masterUrls, scheme, caCertificate, login };",
    ];
    this.file("index.js", lines.join("\n"));
  }

  update(settings: object, ...options: string[]): Running {
    this.write(settings);
    return this.start("up", "--yes", "--skip-preview", ...options);
  }

  async state(): Promise<{ deployment: StackState }> {
    return JSON.parse(await this.must("stack", "export")) as { deployment: StackState };
  }

  async load(state: object): Promise<void> {
    await this.must("stack", "import", "--file", this.file("state.json", JSON.stringify(state)));
  }

  async plan(): Promise<ClusterPlan | undefined> {
    return plansIn((await this.state()).deployment.resources ?? [])[0]?.plan;
  }

  /** The masters' version in the stored plan. */
  async plannedVersion(): Promise<string | undefined> {
    return (await this.plan())?.readiness.nodes.find(({ role }) => role === "master")?.version;
  }

  /** The ids of the cluster's containers on the engine, by node. */
  async ids(): Promise<Record<string, string>> {
    const found = await listContainers({
      label: [`mesos-matrix.cluster=${this.cluster}`, "mesos-matrix.node"],
    });
    return Object.fromEntries(found.map(({ labels, id }) => [labels["mesos-matrix.node"] ?? "", id]));
  }
}

export async function fails({ ended }: Running, reason: RegExp): Promise<Ended> {
  const end = await ended;
  assert.notEqual(end.code, 0, end.stdout);
  assert.match(end.stdout + end.stderr, reason);
  return end;
}

export async function succeeds({ ended }: Running): Promise<string> {
  return (await succeeded(ended)).stdout;
}
