import { execFileSync } from "node:child_process";
import * as fs from "node:fs";
import * as os from "node:os";
import * as path from "node:path";
import { preview } from "../../../automation/preview/preview";
import { root } from "../../helpers/harness";
import type { PreviewReport } from "../../../automation/preview/report";

/** A real git repository, in a temporary folder that also has room for clones and outside files. */
export class Repository {
  readonly scratch = fs.realpathSync(fs.mkdtempSync(path.join(os.tmpdir(), "preview test-")));
  readonly top = path.join(this.scratch, "project");

  constructor(files: Readonly<Record<string, string>> = {}) {
    fs.mkdirSync(this.top);
    this.git("init", "--quiet", "--initial-branch=main", "--template=");
    for (const [name, text] of Object.entries(files)) this.write(name, text);
  }

  git(...args: string[]): string {
    const settings = [
      "user.name=t",
      "user.email=t@localhost",
      "protocol.file.allow=always",
      "maintenance.auto=false",
    ];
    return execFileSync("git", [...settings.flatMap((setting) => ["-c", setting]), ...args], {
      cwd: this.top,
      env: { ...process.env, GIT_CONFIG_GLOBAL: "/dev/null" },
      stdio: "pipe",
      encoding: "utf8",
    }).trim();
  }

  commit(): this {
    this.git("add", "--all");
    this.git("commit", "--quiet", "--allow-empty", "-m", "change");
    return this;
  }

  /** Returns a file's absolute path, and creates its folder. */
  at(name: string): string {
    const file = path.resolve(this.top, name);
    fs.mkdirSync(path.dirname(file), { recursive: true });
    return file;
  }

  write(name: string, text: string): void {
    fs.writeFileSync(this.at(name), text);
  }

  move(from: string, to: string): void {
    fs.renameSync(this.at(from), this.at(to));
  }

  link(name: string, target: string): void {
    this.remove(name);
    fs.symlinkSync(target, this.at(name));
  }

  remove(name: string): void {
    fs.rmSync(this.at(name), { recursive: true, force: true });
  }

  /** Runs a preview in a folder, which is relative to the repository. */
  async preview(file: string, against: string | undefined = "HEAD", folder = "."): Promise<PreviewReport> {
    const cwd = process.cwd();
    process.chdir(path.resolve(this.top, folder));
    try {
      return await preview({
        file,
        against,
        yes: false,
        onProgress: () => undefined,
        signal: new AbortController().signal,
      });
    } finally {
      process.chdir(cwd);
    }
  }

  [Symbol.dispose](): void {
    fs.rmSync(this.scratch, { recursive: true });
  }
}

/** The three kinds of config, each with its usual file name. */
export const configNames = {
  cluster: "cluster.yaml",
  matrix: "matrix.yaml",
  stack: "Pulumi.dev.yaml",
} as const;
export type ConfigKind = keyof typeof configNames;

/** Writes a cluster with Marathon as one of the three kinds of config. */
export function configText(kind: ConfigKind, keys: object, top: object = {}): string {
  const version = kind === "matrix" ? {} : { version: "1.8.1" };
  const cluster = {
    mesos: { ...version, image: "apache" },
    marathon: { version: "1.7.216", image: "simulator" },
    ...keys,
  };
  const head = { apiVersion: "mesos-matrix/v1", name: "shop" };
  const documents = {
    cluster: { ...head, kind: "Cluster", cluster },
    matrix: { ...head, kind: "Matrix", cluster, axes: { mesos: ["1.8.1"] }, test: { command: ["true"] } },
    stack: { config: { "mesos-matrix:cluster": cluster } },
  };
  return `${JSON.stringify({ ...documents[kind], ...top }, null, 2)}\n`;
}

/** Commits a Pulumi project with the stack `dev`, whose program has `code` after its imports. Its packages are ours. */
export function programRepository(code: string, files: Readonly<Record<string, string>> = {}): Repository {
  const repository = new Repository({
    ".gitignore": "node_modules\n",
    "package.json": "{}",
    "Pulumi.yaml": "name: shop\nruntime: { name: nodejs, options: { typescript: false } }\n",
    [configNames.stack]: configText("stack", {}),
    "index.js": programText(code),
    ...files,
  }).commit();
  repository.link("node_modules/mesos-matrix", root);
  repository.link("node_modules/@pulumi", path.join(root, "node_modules/@pulumi"));
  return repository;
}

export function programText(code: string): string {
  return `const pulumi = require("@pulumi/pulumi");
const { Cluster, GcpHosts, clusterSpec, prepareCluster, readClusterFile, readStackSettings } = require("mesos-matrix");
${code}\n`;
}

export function appText(mem: number): string {
  return `{\n  "id": "/web",\n  "cmd": "sleep 900",\n  "cpus": 0.1,\n  "mem": ${mem}\n}\n`;
}
