import { spawn } from "node:child_process";
import * as path from "node:path";
import { endOf, root, type Ended } from "./harness";

/** Runs a command in a folder, with the environment of a user who has not cloned this repository. */
export async function outside(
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
  let note = "";
  const timer = setTimeout(() => {
    note = `\nthe test killed ${program} after ${seconds} s\n`;
    child.kill("SIGKILL");
  }, seconds * 1000);
  const ended = await endOf(child).finally(() => clearTimeout(timer));
  return { ...ended, stderr: ended.stderr + note };
}
