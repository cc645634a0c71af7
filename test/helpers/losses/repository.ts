// A user's git repository with one cluster, which is either a cluster file or a stack of their own program.
import { consentIn, withConsent } from "../consent";
import assert from "node:assert/strict";
import { mkdirSync, rmSync, symlinkSync } from "node:fs";
import * as path from "node:path";
import type { PreviewReport } from "../../../automation/preview/report";
import { run } from "../../lab/run";
import { withCompose } from "../compose-project";
import { type Ended, root, Scratch, start, succeeds } from "../harness";
import { robot } from "../registry";
import { now } from "../team";
import type { Forecast } from "./judge";

export type Tool = "mesos-matrix up" | "pulumi up";

const program =
  'const { Cluster, readStackSettings } = require("mesos-matrix");\nexports.master = new Cluster("mesos", readStackSettings()).leaderUrl;\n';

export class Repository implements Disposable {
  readonly #folder = new Scratch();
  readonly #backend = new Scratch();
  readonly #file: string;
  #tree = root;

  /** @param name the name of the stack, and of its cluster unless the settings give another */
  constructor(
    private readonly tool: Tool,
    private readonly name: string,
  ) {
    this.#file = tool === "pulumi up" ? `Pulumi.${name}.yaml` : "cluster.yaml";
    this.#git("init", "--quiet");
    if (tool !== "pulumi up") return;
    this.use();
    this.addFiles({
      ".gitignore": "node_modules\n",
      "package.json": '{ "main": "index.js" }',
      "Pulumi.yaml": "name: infra\nruntime: { name: nodejs, options: { typescript: false } }\n",
      "index.js": program,
    });
  }

  /** Runs the next commands with the mesos-matrix in another folder, or with this one again. */
  use(tree = root): void {
    this.#tree = tree;
    if (this.tool !== "pulumi up") return;
    const modules = this.#folder.at("node_modules");
    rmSync(modules, { recursive: true, force: true });
    mkdirSync(modules);
    symlinkSync(tree, path.join(modules, "mesos-matrix"));
    symlinkSync(path.join(tree, "node_modules", "@pulumi"), path.join(modules, "@pulumi"));
  }

  addFiles(files: Readonly<Record<string, string>>): void {
    for (const [name, text] of Object.entries(files)) this.#folder.file(name, text);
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
    // This compiles the library, which Pulumi would not do.
    if (this.#tree !== root) await succeeds(this.#cli("--version"));
    if (this.tool === "pulumi up") await succeeds(this.#pulumi("stack", "init"));
    await succeeds(this.up());
  }

  /** Previews the file's changes since the last commit, as a pull request does. */
  async previewAgainstCommit(): Promise<Forecast> {
    return { ...(await this.#preview(this.#file, "--against", "HEAD")), isInspected: false };
  }

  async previewAgainstDeployed(): Promise<Forecast> {
    return { ...(await this.#preview(...this.#subject())), isInspected: true };
  }

  /** Previews the deployed cluster as JSON, with an exit code that shows changes and dangers. */
  detailedPreview(): Promise<Ended> {
    return this.#cli("preview", ...this.#subject(), "--json", "--detailed-exitcode");
  }

  /** @param flags for `mesos-matrix up`. `pulumi up` gets the consent that it asks for. */
  up(...flags: string[]): Promise<Ended> {
    return this.tool === "pulumi up"
      ? withConsent((...consent) => this.#pulumi("up", ...now, ...consent))
      : this.#cli("up", this.#file, "--quiet", ...flags);
  }

  async upWithSavedPlan(): Promise<Ended> {
    const file = this.#backend.at("plan.json");
    const preview = () => succeeds(this.#pulumi("preview", "--save-plan", file));
    const consent = consentIn(await preview());
    if (consent !== undefined) {
      await succeeds(this.#pulumi("config", "set", "mesos-matrix:confirm", consent));
      assert.doesNotMatch(await preview(), /mesos-matrix:confirm=/);
    }
    return this.#pulumi("up", ...now, "--plan", file);
  }

  start(): Promise<Ended> {
    return this.#cli("start", this.name);
  }

  destroy(): Promise<Ended> {
    return this.tool === "pulumi up" ? this.#pulumi("destroy", ...now) : this.#cli("down", this.name);
  }

  [Symbol.dispose](): void {
    this.#folder[Symbol.dispose]();
    this.#backend[Symbol.dispose]();
  }

  async #preview(...args: string[]): Promise<Omit<Forecast, "isInspected">> {
    return forecastOf(JSON.parse(await succeeds(this.#cli("preview", ...args, "--json"))) as PreviewReport);
  }

  #subject(): string[] {
    return this.tool === "pulumi up" ? ["--stack", this.name] : [this.#file];
  }

  #cli(...args: string[]): Promise<Ended> {
    return this.#run(["bin/mesos-matrix", ...args]);
  }

  #pulumi(...args: string[]): Promise<Ended> {
    return this.#run(["bin/pulumi", ...args, "--stack", this.name, "--non-interactive"]);
  }

  #run([program = "", ...args]: readonly string[]): Promise<Ended> {
    const env = { PULUMI_BACKEND_URL: `file://${this.#backend.path}`, PULUMI_CONFIG_PASSPHRASE: "test" };
    return start([path.relative(root, path.join(this.#tree, program)), ...args], {
      cwd: this.#folder.path,
      env: { ...env, ...withCompose(), REGISTRY_PASSWORD: robot.password },
      seconds: 900,
    }).ended;
  }

  #git(...args: string[]): void {
    run("git", "-C", this.#folder.path, "-c", "user.name=test", "-c", "user.email=test@localhost", ...args);
  }
}

export function forecastOf({ cluster }: PreviewReport): Omit<Forecast, "isInspected"> {
  assert.ok(cluster, "the preview is about a cluster");
  return {
    losses: cluster.changes.flatMap(({ losses }) => losses),
    kept: cluster.changes.flatMap(({ kept }) => kept),
  };
}

/** Finds the warning about deleted data in the output of `pulumi up`. */
export function dataWarningIn(output: string): string | undefined {
  return /warning: (?:(?!warning: )[^])*?data-deleted[^]*?(?=\n\s*\n|warning: |$)/.exec(output)?.[0];
}
