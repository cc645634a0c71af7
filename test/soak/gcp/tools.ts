import { createRequire } from "node:module";
import * as path from "node:path";
import { packageRoot } from "../../../core/system/paths";

const load = (file: string): unknown => createRequire(__filename)(path.join(packageRoot, file));

/**
 * The paths of the tools that the setup script cached for these tests (see packages/toolchain/rigs/gcp.js).
 */
export const tools = (
  load("packages/toolchain/rigs/gcp.js") as {
    gcpRig: () => Record<"bridge" | "providers" | "python" | "image" | "boot", string>;
  }
).gcpRig();

export const { labBase } = load("packages/toolchain/rigs/lab-base.js") as { labBase: { system: string } };

export const { pulumiEnvironment } = load("core/launch/environment.js") as {
  pulumiEnvironment: () => Record<string, string> | undefined;
};
