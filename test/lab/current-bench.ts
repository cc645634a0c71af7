// Runs `npm run bench` as a non-root user on an emulated host with the newest Docker. bench/main.ts starts
// this script.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { shellWord } from "../../core/base/shell";
import { inProject, loadSlowImages, startWithClone } from "./project";
import { run } from "./run";

async function main(args: readonly string[]): Promise<number> {
  // Handle Ctrl-C, so that this process can remove the emulated host before it exits.
  const interrupted = new AbortController();
  for (const signal of ["SIGINT", "SIGTERM"]) process.on(signal, () => interrupted.abort());
  process.stderr.write("booting the lab's current machine\n");
  await using machine = await startWithClone("testing");
  process.stderr.write("installing Compose, and loading the images\n");
  // Copy this machine's apt proxy and mirror settings, as the setup script does.
  const keys = ["http::Proxy", "Check-Valid-Until", "Check-Date"].map((key) => `Acquire::${key}`);
  machine.host.write("/etc/apt/apt.conf.d/90mirror", run("apt-config", "dump", ...keys));
  const install = "apt-get update && apt-get install --yes --no-install-recommends docker-compose";
  const installed = await machine.host.exec(["sh", "-c", install], { seconds: 600 });
  if (installed.code !== 0) throw new Error(`Compose could not be installed:\n${installed.stderr}`);
  await loadSlowImages(machine, "1.11.0");
  const script = `${inProject} exec node bench/run.js --engine local ${args.map(shellWord).join(" ")}`;
  const [program = "", ...rest] = machine.command(script);
  const child = spawn(program, rest, { stdio: ["ignore", "inherit", "inherit"], signal: interrupted.signal });
  const [code] = (await once(child, "close").catch(() => [null])) as [number | null];
  return code ?? 130;
}

void main(process.argv.slice(2)).then((code) => (process.exitCode = code));
