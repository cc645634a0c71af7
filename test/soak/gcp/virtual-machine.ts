import { type ChildProcess, spawn } from "node:child_process";
import { cpSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import { finish, run } from "../../lab/run";
import { installGuest } from "./guest";
import { labBase, tools } from "./tools";
import { gateway, type Port, rigFolder, type Vpc } from "./vpc";

/**
 * A Debian 12 virtual machine with its own kernel, GRUB and systemd. QEMU emulates it in software, so KVM is
 * not required.
 */
export class VirtualMachine {
  readonly #folder = path.join(rigFolder(), "vm");
  #qemu: ChildProcess | undefined;

  constructor(
    readonly name: string,
    readonly vpc: Vpc,
    readonly port: Port,
  ) {}

  /** The virtual machine's serial console output across all boots. */
  get console(): string {
    return readFileSync(this.#file("console"), "utf8");
  }

  async start(): Promise<void> {
    await this.#createDisk();
    this.vpc.ip("tuntap", "add", this.port.device, "mode", "tap");
    this.vpc.attach(this.port);
    this.#boot();
  }

  stop(): void {
    this.#qemu?.kill("SIGKILL");
  }

  #file(name: string): string {
    return path.join(this.#folder, name);
  }

  /**
   * Starts QEMU, and restarts it whenever the guest reboots, because QEMU's built-in reset hangs when GRUB is
   * loaded as the kernel.
   */
  #boot(): void {
    const qemu = [
      ...["qemu-system-x86_64", "-accel", "tcg", "-m", "2G", "-display", "none", "-no-reboot"],
      ...[
        "-chardev",
        `file,id=console,path=${this.#file("console")},append=on`,
        "-serial",
        "chardev:console",
      ],
      // QEMU loads only GRUB, which then reads the configuration that update-grub has written to the disk.
      ...["-kernel", this.#file("root/grub.img")],
      ...["-drive", `file=${this.#file("disk")},format=raw,if=virtio,cache=unsafe`],
      ...["-nic", `tap,model=virtio-net-pci,ifname=${this.port.device},script=no,downscript=no`],
    ];
    this.#qemu = spawn("ip", ["netns", "exec", this.vpc.router, ...qemu], {
      stdio: ["ignore", "inherit", "inherit"],
    });
    this.#qemu.once("exit", (code) => {
      if (code === 0) this.#boot();
    });
  }

  async #createDisk(): Promise<void> {
    const [root = "", upper, work] = ["root", "upper", "work"].map((name) => this.#file(name));
    for (const name of ["root", "upper", "work"]) mkdirSync(this.#file(name), { recursive: true });
    const layers = `lowerdir=${tools.boot}:${tools.image}:${labBase.system},upperdir=${upper},workdir=${work}`;
    run("mount", "-t", "overlay", "overlay", "-o", layers, root);
    installGuest(root, this.name, this.port.internal);
    cpSync(path.join(root, "usr/lib/grub/i386-pc"), path.join(root, "boot/grub/i386-pc"), {
      recursive: true,
    });
    for (const [file, lines] of Object.entries(systemFiles(this.port.internal)))
      writeFileSync(path.join(root, file), `${lines.join("\n")}\n`);
    run("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", path.join(root, "etc/ssh/ssh_host_ed25519_key"));
    run("chroot", root, "systemctl", "enable", "systemd-networkd", "startup-script");
    run("chroot", root, "systemctl", "mask", "rc-local", "apt-daily.timer", "apt-daily-upgrade.timer");
    run(
      "chroot",
      root,
      "grub-mkimage",
      "-O",
      "i386-pc",
      "-p",
      "(hd0)/boot/grub",
      "-o",
      "/grub.img",
      "biosdisk",
      "ext2",
    );
    const { code, stderr } = await finish(
      ["mke2fs", "-q", "-t", "ext4", "-d", root, this.#file("disk"), "4G"],
      { seconds: 300 },
    );
    if (code !== 0) throw new Error(stderr);
  }
}

function systemFiles(ip: string): Record<string, readonly string[]> {
  return {
    "etc/fstab": ["/dev/vda / ext4 rw 0 0"],
    "etc/default/grub": ["GRUB_TIMEOUT=0", 'GRUB_CMDLINE_LINUX="console=ttyS0"', "GRUB_TERMINAL=console"],
    "boot/grub/grub.cfg": ["linux /vmlinuz root=/dev/vda console=ttyS0", "initrd /initrd.img", "boot"],
    "etc/systemd/network/vpc.network": [
      ...["[Match]", "Name=en*", "[Network]", `Address=${ip}/32`],
      ...["[Route]", `Gateway=${gateway}`, "GatewayOnLink=yes"],
    ],
    // Run the startup script as Google does: from a one-shot systemd unit, once the network is up.
    "etc/systemd/system/startup-script.service": [
      ...["[Unit]", "Wants=network-online.target", "After=network-online.target"],
      ...["[Service]", "Type=oneshot", "KillMode=process", "ExecStart=/etc/rc.local"],
      ...["[Install]", "WantedBy=multi-user.target"],
    ],
  };
}
