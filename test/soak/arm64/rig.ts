import * as path from "node:path";
import { packageRoot } from "../../../core/system/paths";
import { load } from "../../helpers/load";

/** The files that the set-up step `arm64` has prepared. */
export const { arm64Rig: rig } = load("packages/toolchain/rigs/arm64.js") as {
  arm64Rig: Readonly<Record<"emulators" | "base" | "system" | "zookeeper" | "node" | "libatomic", string>>;
};

export function script(name: string): string {
  return path.join(packageRoot, "test/soak/arm64", name);
}
