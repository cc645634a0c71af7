import { execFile } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import * as os from "node:os";
import * as path from "node:path";
import { packageRoot } from "../../core/system/paths";
import { LABEL } from "../../core/plan/labels";

/** A Docker socket that does not exist, so that a test cannot reach a real engine by accident. */
const nowhere = "unix:///nowhere/docker.sock";

/**
 * Puts the fake docker client in `folder` first on the PATH, and points DOCKER_HOST away from the real
 * engine.
 * @returns a function that restores the environment
 */
export function useFakeDocker(folder: string): () => void {
  const { PATH = "", DOCKER_HOST } = process.env;
  Object.assign(process.env, { PATH: `${folder}:${PATH}`, DOCKER_HOST: nowhere });
  return () => {
    process.env.PATH = PATH;
    if (DOCKER_HOST === undefined) delete process.env.DOCKER_HOST;
    else process.env.DOCKER_HOST = DOCKER_HOST;
  };
}

/**
 * Returns branches for the `case "$*"` statement of a fake docker client. The branches respond to `container
 * inspect` and `network inspect` as if every requested name existed.
 */
export function inspected(labels: Readonly<Record<string, string>> = {}): string {
  const common = { Id: "%s", Created: "2026-01-31T12:00:00Z" };
  const rest = { State: { Status: "running" }, Config: { Labels: labels }, NetworkSettings: {}, Mounts: [] };
  const container = JSON.stringify({ ...common, Name: "/%s", ...rest });
  const network = JSON.stringify({ ...common, Name: "%s" });
  const all = `shift 2; echo "[$(for name; do printf "$format\\n" "$name" "$name"; done | paste -sd, -)]"`;
  return `"container inspect"*) format='${container}'; ${all} ;;
  "network inspect"*) format='${network}'; ${all} ;;`;
}

/** A container of the cluster `c`. Its image is named after it. */
export interface FakeNode {
  readonly key: string;
  readonly role: string;
  /** Set if it has exited. */
  readonly exitCode?: number;
  /** The ports on 127.0.0.1, by the container's own. */
  readonly ports?: Readonly<Record<number, number>>;
}

/** Returns branches for the `case "$*"` statement of a fake docker client whose engine has only these containers. */
export function engineWith(nodes: readonly FakeNode[]): string {
  const all = nodes.map(({ key, role, exitCode, ports = {} }) => ({
    ...{ Id: `c-${key}`, Name: `/c-${key}`, Image: `image-of-${key}`, Created: "2026-01-31T12:00:00Z" },
    State: { Status: exitCode === undefined ? "running" : "exited", ExitCode: exitCode ?? 0 },
    Config: { Labels: { [LABEL.cluster]: "c", [LABEL.node]: key, [LABEL.role]: role } },
    HostConfig: {},
    NetworkSettings: {
      Ports: Object.fromEntries(
        Object.entries(ports).map(([own, at]) => [`${own}/tcp`, [{ HostPort: `${at}` }]]),
      ),
    },
  }));
  return `*name=*) ;;
  "container ls"*) printf '%s\\n' ${all.map(({ Id }) => Id).join(" ")} ;;
  "container inspect"*) echo '${JSON.stringify(all)}' ;;`;
}

/** A fake docker client written in shell, with helpers that run mesos-matrix against it. */
export class FakeDocker {
  readonly folder = mkdtempSync(path.join(os.tmpdir(), "mesos-matrix-docker-"));

  constructor(script: string) {
    writeFileSync(path.join(this.folder, "docker"), `#!/bin/sh\n${script}`, { mode: 0o755 });
  }

  /** Writes a cluster's local metadata file, as `up` does before it creates the stack. */
  record(name: string, plan: object = { containers: [], hosts: [], readiness: { nodes: [] } }): void {
    const folder = path.join(this.folder, "mesos-matrix", "stacks", name);
    mkdirSync(folder, { recursive: true });
    const record = {
      schema: 1,
      name,
      target: "local",
      engine: nowhere,
      hasStack: false,
      mesos: "1.11.0",
      ownership: { run: "0a1b2c3d" },
      plan,
    };
    writeFileSync(path.join(folder, "cluster.json"), JSON.stringify(record));
  }

  run(
    ...words: readonly string[]
  ): Promise<{ readonly code: unknown; readonly stdout: string; readonly stderr: string }> {
    const main = path.join(packageRoot, "dist/automation/cli/main.js");
    const env = {
      ...process.env,
      PATH: `${this.folder}:${process.env.PATH ?? ""}`,
      XDG_STATE_HOME: this.folder,
      PULUMI_BACKEND_URL: `file://${path.join(this.folder, "mesos-matrix", "pulumi")}`,
      TMPDIR: this.folder,
      DOCKER_HOST: nowhere,
    };
    return new Promise((resolve) => {
      execFile(
        process.execPath,
        [main, ...words],
        { env, cwd: this.folder, timeout: 20_000 },
        (error, stdout, stderr) => resolve({ code: error === null ? 0 : error.code, stdout, stderr }),
      );
    });
  }

  /** Runs `work` in this process, with the fake client in place of the real one. */
  async here(work: () => Promise<void>): Promise<void> {
    const restore = useFakeDocker(this.folder);
    try {
      await work();
    } finally {
      restore();
    }
  }

  [Symbol.dispose](): void {
    rmSync(this.folder, { recursive: true });
  }
}
