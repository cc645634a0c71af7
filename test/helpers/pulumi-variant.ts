import { mkdirSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import { load } from "./load";

/**
 * Makes `folder` a root of Pulumi whose CLI is a variant that only tests use. It finds the language host of the usual CLI.
 * @returns the folder
 */
export function pulumiVariant(variant: "s3Pulumi" | "cloudPulumi", folder: string): string {
  const { goBinaryPath } = load("packages/toolchain/pulumi-builds/go-build.js") as {
    goBinaryPath: (binary: unknown) => string;
  };
  const { binaries } = load("packages/toolchain/pulumi-builds/binaries.js") as {
    binaries: Record<string, unknown>;
  };
  const usual = path.join(process.env.MESOS_MATRIX_PULUMI_ROOT ?? "", "bin");
  mkdirSync(path.join(folder, "bin"), { recursive: true });
  const wrapper = `#!/bin/sh\nPATH=$PATH:'${usual}' exec '${goBinaryPath(binaries[variant])}' "$@"\n`;
  writeFileSync(path.join(folder, "bin", "pulumi"), wrapper, { mode: 0o755 });
  return folder;
}
