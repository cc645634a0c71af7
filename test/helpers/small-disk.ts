import { execFileSync } from "node:child_process";
import { appendFileSync, rmSync } from "node:fs";
import { spareLocksFolder, unlessDiskFull } from "../../core/system/full-disk";
import { Scratch } from "./harness";
import { withEnv } from "./with-env";

const bytes = 16 * 1024 * 1024;

/** A file system for a state folder, which a test can fill. Needs root. */
export class SmallDisk extends Scratch {
  constructor() {
    super();
    execFileSync("mount", ["-t", "tmpfs", "-o", `size=${bytes}`, "tmpfs", this.path]);
  }

  fill(): void {
    unlessDiskFull(() => appendFileSync(this.at("filler"), Buffer.alloc(bytes)));
  }

  free(): void {
    rmSync(this.at("filler"), { force: true });
  }

  override [Symbol.dispose](): void {
    using _ = withEnv({ XDG_STATE_HOME: this.path });
    const locks = spareLocksFolder();
    if (locks !== undefined) rmSync(locks, { recursive: true });
    execFileSync("umount", ["--lazy", this.path]);
    super[Symbol.dispose]();
  }
}
