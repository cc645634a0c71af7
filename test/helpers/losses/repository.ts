// A user's git repository with one cluster, which is either a cluster file or a stack of their own program.
import assert from "node:assert/strict";
import { mkdirSync, symlinkSync } from "node:fs";
import * as path from "node:path";
import type { PreviewReport } from "../../../automation/preview/report";
import { run } from "../../lab/run";
import { succeeds } from "../../lab/workstation";
import { withCompose } from "../compose-project";
import { type Ended, root, Scratch, start } from "../harness";
import { robot } from "../registry";
import { now } from "../team";
import type { Forecast } from "./judge";

export type Tool = "mesos-matrix up" | "pulumi up";

const program =
  'const { Cluster, readStackSettings } = require("mesos-matrix");\nnew Cluster("mesos", readStackSettings());\n';

export class Repository implements Disposable {
  readonly #folder = new Scratch();
  readonly #backend = new Scratch();
  readonly #file: string;

  /** @param name the name of the stack, and of its cluster unless the settings give another */
  constructor(
    private readonly tool: Tool,
    private readonly name: string,
  ) {
    this.#file = tool === "pulumi up" ? `Pulumi.${name}.yaml` : "cluster.yaml";
    this.#git("init", "--quiet");
    if (tool !== "pulumi up") return;
    const modules = path.join(this.#folder.path, "node_modules");
    mkdirSync(modules);
    symlinkSync(root, path.join(modules, "mesos-matrix"));
    symlinkSync(path.join(root, "node_modules", "@pulumi"), path.join(modules, "@pulumi"));
    this.addFiles({
      ".gitignore": "node_modules\n",
      "package.json": '{ "main": "index.js" }',
      "Pulumi.yaml": "name: infra\nruntime: { name: nodejs, options: { typescript: false } }\n",
      "index.js": program,
    });
  }

  addFiles(files: Readonly<Record<string, string>>): void {
    for (const [name, text] of Object.entries(files)) {
      mkdirSync(path.dirname(path.join(this.#folder.path, name)), { recursive: true });
      this.#folder.file(name, text);
    }
  }

  write(cluster: object): void {
    const document =
      this.tool === "pulumi up"
        ? { config: { "mesos-matrix:cluster": cluster } }
        : { apiVersion: "mesos-matrix/v1", kind: "Cluster", name: this.name, cluster };
    this.#folder.file(this.#file, JSON.stringify(document, null, 2));
  }

  commit(): void {
    this.#git("add", "--all");
    this.#git("commit", "--quiet", "--allow-empty", "--message", "Change the cluster");
  }

  async create(): Promise<void> {
    if (this.tool === "pulumi up") await succeeds(this.#pulumi("stack", "init"));
    await succeeds(this.up());
  }

  /** Previews the file's changes since the last commit, as a pull request does. */
  async previewAgainstCommit(): Promise<Forecast> {
    return { ...(await this.#preview(this.#file, "--against", "HEAD")), isInspected: false };
  }

  async previewAgainstDeployed(): Promise<Forecast> {
    const subject = this.tool === "pulumi up" ? ["--stack", this.name] : [this.#file];
    return { ...(await this.#preview(...subject)), isInspected: true };
  }

  /** @param flags for `mesos-matrix up` */
  up(...flags: string[]): Promise<Ended> {
    return this.tool === "pulumi up"
      ? this.#pulumi("up", ...now)
      : this.#cli("up", this.#file, "--quiet", ...flags);
  }

  destroy(): Promise<Ended> {
    return this.tool === "pulumi up" ? this.#pulumi("destroy", ...now) : this.#cli("down", this.name);
  }

  [Symbol.dispose](): void {
    this.#folder[Symbol.dispose]();
    this.#backend[Symbol.dispose]();
  }

  async #preview(...args: string[]): Promise<Omit<Forecast, "isInspected">> {
    const report = JSON.parse(await succeeds(this.#cli("preview", ...args, "--json"))) as PreviewReport;
    assert.ok(report.cluster, "the preview is about a cluster");
    const { changes } = report.cluster;
    return {
      losses: changes.flatMap(({ losses }) => losses),
      kept: changes.flatMap(({ kept }) => kept),
    };
  }

  #cli(...args: string[]): Promise<Ended> {
    return this.#run(["bin/mesos-matrix", ...args]);
  }

  #pulumi(...args: string[]): Promise<Ended> {
    return this.#run(["bin/pulumi", ...args, "--stack", this.name, "--non-interactive"]);
  }

  #run(argv: readonly string[]): Promise<Ended> {
    const env = { PULUMI_BACKEND_URL: `file://${this.#backend.path}`, PULUMI_CONFIG_PASSPHRASE: "test" };
    return start(argv, {
      cwd: this.#folder.path,
      env: { ...env, ...withCompose(), REGISTRY_PASSWORD: robot.password },
      seconds: 900,
    }).ended;
  }

  #git(...args: string[]): void {
    run("git", "-C", this.#folder.path, "-c", "user.name=test", "-c", "user.email=test@localhost", ...args);
  }
}
