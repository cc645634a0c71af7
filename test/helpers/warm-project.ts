import assert from "node:assert/strict";
import { readdirSync } from "node:fs";
import * as path from "node:path";
import type { KnownCluster } from "../../core/inventory/known-clusters";
import { allWarm, readWarm, warmStatus } from "../../core/records/warm-record";
import { caretakerLock } from "../../automation/clusters/warm/caretaker";
import { lockHolderOf } from "../../core/system/lock-file";
import type { CellResult } from "../../automation/report/run-report";
import { type Ended, patient, reportOf, type Running, Scratch, start } from "./harness";
import { matrixFile } from "./matrix-file";
import { until } from "./until";
import { withEnv } from "./with-env";

/**
 * Settings for a cluster that includes every component in which a test can leave state behind (see
 * messy-test.ts). Marathon is simulated.
 */
export const fullCluster = {
  masters: { flags: patient },
  agents: [{ containerizers: "docker,mesos", resources: "cpus:2;mem:1024;disk:1024" }],
  marathon: { version: "1.4.13", image: "simulator" },
  apps: [{ id: "/from-the-file", cmd: "sleep 3600", cpus: 0.1, mem: 32 }],
};

export const messyTest = [process.execPath, path.join(__dirname, "../fixtures/programs/messy-test.js")];

/** A user's project with its own state folder, so that `down --warm` removes only this project's clusters. */
export class Project implements AsyncDisposable {
  readonly scratch = new Scratch();
  readonly env: Record<string, string> = { XDG_STATE_HOME: this.scratch.at("state") };
  readonly state = this.scratch.at("state", "mesos-matrix");

  write(matrix: Parameters<typeof matrixFile>[0]): void {
    this.scratch.file("matrix.yaml", matrixFile(matrix));
  }

  start(...args: string[]): Running {
    return start(["bin/mesos-matrix", ...args], { env: this.env, cwd: this.scratch.path, seconds: 800 });
  }

  cli(...args: string[]): Promise<Ended> {
    return this.start(...args).ended;
  }

  /** Runs the matrix with `--reuse`, expects it to pass, and returns its cells. */
  async run(...options: string[]): Promise<[CellResult, ...CellResult[]]> {
    const { code, stdout, stderr } = await this.cli("run", "matrix.yaml", "--reuse", "--json", ...options);
    assert.notEqual(stdout, "", stderr);
    const { cells } = reportOf(stdout);
    assert.equal(code, 0, cells.flatMap(({ reason, testTail }) => [reason, ...testTail]).join("\n"));
    return cells as [CellResult, ...CellResult[]];
  }

  async listed(cluster: string | undefined): Promise<KnownCluster | undefined> {
    const all = JSON.parse((await this.cli("ls", "--json")).stdout) as KnownCluster[];
    return all.find(({ name }) => name === cluster);
  }

  /** Returns the names of the clusters that this project keeps running for reuse. */
  clusters(): string[] {
    return this.inState(allWarm).map(({ name }) => name);
  }

  /**
   * Waits for a cluster to reach a state. It reads the state file, because running a command could itself
   * change the state.
   */
  async reaches(cluster: string | undefined, state: string): Promise<void> {
    await until(
      `${cluster} is ${state}`,
      () => this.inState(() => readWarm(cluster ?? ""))?.state === state || undefined,
      180,
    );
  }

  /**
   * Returns the pid of a process that belongs to a reusable cluster. "holder" selects the process that is
   * using the cluster. "caretaker" selects the background process that resets the cluster and eventually
   * removes it.
   */
  async pid(cluster: string | undefined, of: "holder" | "caretaker"): Promise<number> {
    const name = cluster ?? "";
    const find = (): number | undefined =>
      (of === "holder" ? warmStatus(name)?.claim : lockHolderOf(caretakerLock(name)))?.pid;
    return until(`the ${of} of ${name}`, () => this.inState(find));
  }

  /** Lists the files and folders in the state folder that are named after a cluster. */
  filesOf(cluster = ""): string[] {
    return readdirSync(this.state, { recursive: true, encoding: "utf8" }).filter((file) =>
      file.includes(cluster),
    );
  }

  /** Calls a function that reads the project's state folder. */
  inState<T>(read: () => T): T {
    using _state = withEnv(this.env);
    return read();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.cli("down", "--warm");
    this.scratch[Symbol.dispose]();
  }
}
