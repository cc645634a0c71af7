import { spawn, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { copyFileSync, mkdtempSync, readFileSync } from "node:fs";
import { rm } from "node:fs/promises";
import * as path from "node:path";
import { localBase } from "../../../core/images/debian-base";
import { docker } from "../../../core/engine/docker";
import { freePort } from "../../helpers/free-port";
import { finish } from "../../lab/run";
import { answers } from "./emulating-engine";
import { rig, script } from "./rig";

/**
 * An arm64 machine with a Docker engine, which QEMU emulates in software. Like the virtual machine of a Mac, it is
 * reached only through the engine's API. It cannot open connections to anything.
 */
export class VirtualMachine {
  readonly #folder = mkdtempSync("/var/tmp/mesos-matrix-arm64-");
  #qemu: ChildProcess | undefined;
  /** The engine's address, once the machine has started. */
  address = "";

  /** @param stock loads images into the engine that it is given */
  async start(stock: (engine: string) => Promise<void>): Promise<void> {
    await must("cp", "--archive", "--reflink=auto", rig.system, this.#file("root"));
    copyFileSync(script("guest.sh"), this.#file("root/guest.sh"));
    await this.#stock(stock);
    await must("mke2fs", "-q", "-t", "ext4", "-d", this.#file("root"), this.#file("disk"), "6G");
    const port = await freePort();
    this.address = `tcp://127.0.0.1:${port}`;
    const qemu = [
      ...["qemu-system-aarch64", "-machine", "virt", "-cpu", "cortex-a72", "-smp", "1", "-m", "3G"],
      ...[
        "-accel",
        "tcg,tb-size=1024",
        "-display",
        "none",
        "-no-reboot",
        "-serial",
        `file:${this.#file("console")}`,
      ],
      ...["-kernel", path.join(rig.system, "vmlinuz")],
      ...[
        "-append",
        "root=/dev/nvme0n1 rootwait rw init=/guest.sh panic=-1 quiet mitigations=off nowatchdog",
      ],
      // The kernel has a built-in driver for NVMe, so it needs no initial file system.
      ...["-drive", `id=disk,file=${this.#file("disk")},format=raw,if=none,cache=unsafe`],
      ...["-device", "nvme,drive=disk,serial=disk"],
      ...["-netdev", `user,id=net,restrict=on,hostfwd=tcp:127.0.0.1:${port}-:2375`],
      ...["-device", "virtio-net-pci,netdev=net,romfile="],
    ];
    this.#qemu = spawn("setpriv", ["--pdeathsig", "KILL", "nice", "-n", "10", ...qemu], {
      stdio: ["ignore", "inherit", "inherit"],
    });
    await answers(this.address, this.#qemu, () => readFileSync(this.#file("console"), "utf8"));
  }

  /** Registers qemu-x86_64 with the machine's kernel, or removes it, as Docker's binfmt installer does. */
  async setEmulation(on: boolean): Promise<void> {
    const formats = "/proc/sys/fs/binfmt_misc";
    const register = on ? `cat /usr/lib/binfmt.d/qemu-x86_64.conf >${formats}/register` : "";
    const container = ["--rm", "--privileged", "--network", "none", "--volume", "/:/machine", localBase];
    await docker(
      ["run", ...container, "chroot", "/machine", "sh", "-ec", `echo -1 >${formats}/status; ${register}`],
      {
        engine: this.address,
        timeout: 600,
      },
    );
  }

  async stop(): Promise<void> {
    if (this.#qemu?.kill("SIGKILL") === true) await once(this.#qemu, "exit");
    await rm(this.#folder, { recursive: true, force: true, maxRetries: 10 });
  }

  /** Fills the machine's data folder with a native engine, because unpacking layers is slow inside the machine. */
  async #stock(stock: (engine: string) => Promise<void>): Promise<void> {
    const engine = `unix://${this.#file("docker.sock")}`;
    const daemon = spawn(
      // Use a separate network namespace, because an engine with `--bridge none` would delete another engine's bridge.
      "unshare",
      [
        ...["--net", "--mount", "sh", "-ec", 'mount -t tmpfs tmpfs /run; exec "$@"', "sh"],
        ...["dockerd", "--host", engine, "--data-root", this.#file("root/var/lib/docker")],
        ...["--bridge", "none", "--iptables=false", "--storage-driver", "overlay2"],
      ],
      { stdio: "ignore" },
    );
    const ended = once(daemon, "exit");
    try {
      await answers(engine, daemon, () => "");
      await stock(engine);
    } finally {
      daemon.kill();
      await ended;
    }
  }

  #file(name: string): string {
    return path.join(this.#folder, name);
  }
}

async function must(...argv: readonly string[]): Promise<void> {
  const { code, stderr } = await finish(argv, { seconds: 900 });
  if (code !== 0) throw new Error(stderr);
}
