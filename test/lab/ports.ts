import { spawn } from "node:child_process";
import { once } from "node:events";
import * as path from "node:path";
import { packageRoot } from "../../core/system/paths";
import { finish } from "./run";

const program = path.join(packageRoot, "test", "lab", "ports.js");

/**
 * Listens on the given ports on all addresses of a network namespace, until the returned object is disposed
 * of.
 */
export async function listeners(namespace: string, ports: readonly number[]): Promise<AsyncDisposable> {
  const argv = ["netns", "exec", namespace, process.execPath, program, "listen", ...ports.map(String)];
  const child = spawn("ip", argv, { stdio: ["pipe", "pipe", "inherit"] });
  await once(child.stdout, "data");
  return {
    async [Symbol.asyncDispose]() {
      const ended = once(child, "exit");
      child.stdin.end();
      await ended;
    },
  };
}

/**
 * Returns the ports of `address` that are reachable from the namespace. Scans all 65,535 ports by default.
 */
export function openPorts(
  namespace: string,
  address: string,
  ports: readonly number[] = [],
): Promise<number[]> {
  return answer(namespace, ["scan", address, ...ports.map(String)]);
}

/** Returns all listening TCP ports in the namespace. */
export async function listeningPorts(namespace: string): Promise<number[]> {
  const { code, stdout, stderr } = await finish(["ip", "netns", "exec", namespace, "ss", "-Htln"]);
  if (code !== 0) throw new Error(stderr);
  const ports = [...stdout.matchAll(/:(\d+)\s+\S+\s*$/gm)].map(([, port]) => Number(port));
  return [...new Set(ports)].sort((a, b) => a - b);
}

/**
 * Tries for up to 30 seconds to connect to each port from the namespace. Returns the unreachable ports with
 * their errors.
 */
export function closedPorts(namespace: string, address: string, ports: readonly number[]): Promise<string[]> {
  return answer(namespace, ["knock", address, ...ports.map(String)]);
}

async function answer<T>(namespace: string, args: readonly string[]): Promise<T> {
  const argv = ["ip", "netns", "exec", namespace, process.execPath, program, ...args];
  const { code, stdout, stderr } = await finish(argv, { seconds: 280 });
  if (code !== 0) throw new Error(stderr);
  return JSON.parse(stdout) as T;
}
