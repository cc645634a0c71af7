import * as path from "node:path";
import type { RegistrySpec } from "../../../core/model/spec/spec";
import type { WorkOptions } from "../../../core/engine/docker";
import { errorMessage } from "../../../core/base/errors";
import type { Recorder } from "../exchange/recording";
import { packageRoot } from "../../../core/system/paths";
import { baseImage, packageFunctions } from "../../../core/images/debian-base";
import { buildOnce, type BuildContext } from "../../../core/images/build/build-once";
import { registryOf } from "../../../core/images/registry/look-up";
import type { Registry } from "../../../core/model/spec/image-references";

const folder = path.join(packageRoot, "images", "recorder");

/** A run goes on without a record rather than wait longer than this for a package mirror. */
const buildSeconds = 300;

/** Returns the image that captures a master's traffic, or why it is unavailable. Never rejects. */
export async function prepareRecorder(
  registry: RegistrySpec | undefined,
  options: WorkOptions & { readonly platform?: string | undefined; readonly registry?: Registry | undefined },
): Promise<Recorder> {
  const timeout = AbortSignal.timeout(buildSeconds * 1000);
  const signal = AbortSignal.any([timeout, ...(options.signal === undefined ? [] : [options.signal])]);
  try {
    const limited = {
      onProgress: options.onProgress,
      signal,
      registry: options.registry ?? registryOf(registry),
    };
    const base = await baseImage(limited, options.platform);
    const { id, reference } = await buildOnce(recorderContext(base), limited);
    return { image: { id, reference } };
  } catch (error) {
    const why = timeout.aborted ? `timed out after ${buildSeconds} s` : errorMessage(error);
    return { unavailable: `the recorder image cannot be built (${mainLine(why)})` };
  }
}

/** @param base the id of the base image */
export function recorderContext(base: string): BuildContext {
  const files = Object.fromEntries(
    ["Dockerfile", "collect.sh", "record.pl"].map((name) => [name, path.join(folder, name)]),
  );
  return { name: "recorder", files: { ...files, ...packageFunctions }, args: { BASE: base } };
}

/** Picks apt's error from a build's output, if there is one. */
function mainLine(text: string): string {
  const lines = text.split("\n").map((line) => line.trim());
  return lines.findLast((line) => line.startsWith("E: ")) ?? lines[0] ?? "";
}
