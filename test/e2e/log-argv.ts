import { ChildProcess } from "node:child_process";
import { appendFileSync, readFileSync } from "node:fs";

/*
 * Loaded into every Node process through NODE_OPTIONS. It appends to $ARGV_LOG the command line of each program that
 * the process starts, and those of the process and its ancestors, which include Pulumi's plugins and their shells.
 */

function log(line: string): void {
  appendFileSync(process.env.ARGV_LOG ?? "", `${line}\n`);
}

function logWithAncestors(pid: string): void {
  let command: string;
  let parent: string;
  try {
    command = readFileSync(`/proc/${pid}/cmdline`, "utf8");
    parent = /^PPid:\s*(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, "utf8"))?.[1] ?? "0";
  } catch {
    // The ancestor has just exited, or this is the top of the process tree.
    return;
  }
  log(command.replaceAll("\0", " "));
  logWithAncestors(parent);
}

logWithAncestors("self");

const prototype = ChildProcess.prototype as unknown as { spawn: (options: { args: string[] }) => unknown };
const { spawn } = prototype;
prototype.spawn = function (options) {
  log(options.args.join(" "));
  return spawn.call(this, options);
};
