import { spawn } from "node:child_process";
import * as path from "node:path";
import { root, type Ended } from "./harness";

/** Runs a command in a folder, with the environment of a user who has not cloned this repository. */
export function outside(
  cwd: string,
  argv: readonly string[],
  env: Record<string, string> = {},
  seconds = 580,
): Promise<Ended> {
  const [program = "", ...args] = argv;
  const folders = (process.env.PATH ?? "").split(path.delimiter).filter((folder) => !folder.startsWith(root));
  const runnerVariable = /^(MESOS_MATRIX_|PULUMI_|NODE_COMPILE_CACHE$)/;
  const shell = Object.fromEntries(
    Object.entries(process.env).filter(([name]) => !runnerVariable.test(name)),
  );
  const child = spawn(program, args, {
    cwd,
    env: { ...shell, PATH: folders.join(path.delimiter), ...env },
    stdio: ["ignore", "pipe", "pipe"],
  });
  let stdout = "";
  let stderr = "";
  child.stdout.setEncoding("utf8").on("data", (chunk: string) => (stdout += chunk));
  child.stderr.setEncoding("utf8").on("data", (chunk: string) => (stderr += chunk));
  const timer = setTimeout(() => {
    stderr += `\nthe test killed ${program} after ${seconds} s\n`;
    child.kill("SIGKILL");
  }, seconds * 1000);
  return new Promise((resolve, reject) => {
    child.once("error", reject);
    child.once("close", (code) => {
      clearTimeout(timer);
      resolve({ code, stdout, stderr });
    });
  });
}
