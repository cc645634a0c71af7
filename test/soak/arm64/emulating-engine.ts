import { spawn, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync } from "node:fs";
import { rm } from "node:fs/promises";
import * as path from "node:path";
import { docker } from "../../../core/engine/docker";
import { waitFor } from "../../../core/base/wait";
import { rig, script } from "./rig";

/** An x86-64 engine that emulates arm64: the mirror image of a Mac. It runs in a user namespace. */
export class EmulatingEngine {
  readonly #folder = mkdtempSync("/var/tmp/mesos-matrix-emulating-");
  readonly address = `unix://${this.#folder}/docker.sock`;
  readonly #children: ChildProcess[] = [];

  async start(): Promise<void> {
    const argv = [rig.emulators, "aarch64", script("engine.sh"), this.#folder];
    const holder = spawn(script("with-emulator.sh"), argv, { stdio: ["pipe", "pipe", "inherit"] });
    this.#children.push(holder);
    await Promise.race([once(holder.stdout, "data"), once(holder, "exit")]);
    // Builds need Debian's packages. Like the engine, slirp4netns exits when its standard input closes.
    const network = [
      "--configure",
      "--mtu=65520",
      "--disable-host-loopback",
      "--exit-fd=0",
      String(holder.pid),
      "tap0",
    ];
    this.#children.push(spawn("slirp4netns", network, { stdio: ["pipe", "ignore", "ignore"] }));
    await answers(this.address, holder, () => readFileSync(path.join(this.#folder, "log"), "utf8"));
  }

  async stop(): Promise<void> {
    const running = this.#children.filter(({ exitCode }) => exitCode === null);
    const ended = running.map((child) => once(child, "exit"));
    for (const child of running) child.stdin?.end();
    await Promise.all(ended);
    await rm(this.#folder, { recursive: true, force: true, maxRetries: 10 });
  }
}

/** Waits until an engine answers. Fails with its log if its process ends first. */
export async function answers(engine: string, process: ChildProcess, log: () => string): Promise<void> {
  const { value } = await waitFor(
    async () => {
      const value = await docker(["version"], { engine }).then(
        () => true,
        () => false,
      );
      return { state: value || process.exitCode !== null ? "ready" : "waiting", value };
    },
    { timeoutSeconds: 1200, pauseMilliseconds: 3000 },
  );
  if (!value) throw new Error(`the engine did not start:\n${log().slice(-4000)}`);
}
