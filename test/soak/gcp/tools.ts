import { load } from "../../helpers/load";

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
