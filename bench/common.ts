import { execFile } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import * as path from "node:path";
import { promisify } from "node:util";
import { packageRoot } from "../core/system/paths";
import { parseCluster } from "../core/config/cluster/cluster-file";
import type { ClusterSpec } from "../core/model/spec/spec";

export const execute = promisify(execFile);
export const limits = { cwd: packageRoot, timeout: 900_000, maxBuffer: 2 ** 26 };

export const cliProgram = path.join(packageRoot, "bin", "mesos-matrix");

/** Runs `mesos-matrix` to completion. */
export function cli(...args: string[]): Promise<{ stdout: string; stderr: string }> {
  return execute(cliProgram, args, limits);
}

/** Returns the text of a cluster or matrix file. It is written as JSON, which is valid YAML. */
export function text(kind: string, content: object): string {
  return JSON.stringify({ apiVersion: "mesos-matrix/v1", kind, ...content });
}

/** Builds a cluster file from these settings, parses it, and returns the resulting cluster spec. */
export function specOf(name: string, cluster: object): ClusterSpec {
  return parseCluster(text("Cluster", { name, cluster }), "bench", { defaultName: name });
}

export function progress(line: string): void {
  process.stderr.write(`${line}\n`);
}

/** Formats a Markdown table row. */
export function row(...fields: string[]): string {
  return `| ${fields.join(" | ")} |`;
}

/** Creates a temporary folder that is removed at the end of the scope. */
export function scratchFolder(): Disposable & { readonly path: string } {
  const folder = mkdtempSync(path.join(tmpdir(), "mesos-matrix-bench-"));
  return { path: folder, [Symbol.dispose]: () => rmSync(folder, { recursive: true, force: true }) };
}

/** Prints the error that ended a benchmark, and sets the exit code. */
export function reportFailure(error: unknown): void {
  progress(error instanceof Error ? (error.stack ?? error.message) : String(error));
  process.exitCode = 1;
}
